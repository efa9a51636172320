import type { Incident } from '../../../model/incident.ts';
import { exhaustionOfSignal } from '../../../model/prediction/signal.ts';
import type { Knowledge } from '../../knowledge/knowledge-types.ts';
import { showsFault } from '../signals/meaning.ts';

/** Whether nothing has failed yet, and all that an incident shows is resources that run out. Only their stage pages then. */
export function isOnlyPredicted({ signals }: Pick<Knowledge, 'signals'>, incident: Incident): boolean {
  const raised = incident.signalIds.flatMap((id) => signals.get(id) ?? []);
  const others = raised.filter((signal) => exhaustionOfSignal(signal) === undefined);
  return others.length < raised.length && !others.some((signal) => showsFault(signal));
}
