import { exhaustionOfSignal } from '../../../model/prediction/signal.ts';
import type { AgentRecord } from '../../../model/record.ts';
import { messagesOf } from '../../leaks/journal.ts';
import { engines } from '../engines.ts';
import type { Recording } from '../recording.ts';
import { harmStartOf } from '../trials/scores.ts';
import type { ReplayJob } from './replay-process.ts';

/** The times are before the load's first bad second, and negative after it. */
export interface SlowFaultScore {
  /** When an incident first said that a resource runs out in the culprit, or in a service that it calls. */
  readonly predictedAheadMs: number | null;
  /** When a notice or a page first said so. */
  readonly toldAheadMs: number | null;
  readonly title: string | null;
}

export function scoreSlowFault(
  { stack, truth }: Pick<ReplayJob, 'stack' | 'truth'>,
  { cluster, account, faultsAtMs, endsAtMs }: Pick<Recording, 'cluster' | 'account' | 'faultsAtMs' | 'endsAtMs'>,
  journal: readonly AgentRecord[],
): SlowFaultScore {
  const faultAtMs = Math.min(...faultsAtMs);
  const harmAtMs = harmStartOf(account, faultAtMs) ?? endsAtMs;
  // A client's leak of connections runs out in its server.
  const services = truth.culprits.flatMap((culprit) => [culprit, ...(stack.services[culprit]?.calls ?? [])]);
  const isConcerned = (id: string) =>
    services.includes(stack.queues[id] ?? engines[stack.engine].serviceOf(cluster, id));
  const since = journal.filter(({ atMs }) => atMs >= faultAtMs);
  const predictions = since
    .filter((record) => record.type === 'signal')
    .filter((signal) => exhaustionOfSignal(signal) !== undefined && isConcerned(signal.entity.id));
  const incident = since.find(
    (record) => record.type === 'incident' && predictions.some(({ id }) => record.signalIds.includes(id)),
  );
  const message = messagesOf(journal).find(
    ({ atMs, exhaustedIds }) => atMs >= faultAtMs && predictions.some(({ entity }) => exhaustedIds.includes(entity.id)),
  );
  return {
    predictedAheadMs: incident ? harmAtMs - incident.atMs : null,
    toldAheadMs: message ? harmAtMs - message.atMs : null,
    title: message?.title ?? null,
  };
}
