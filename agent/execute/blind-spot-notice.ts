import { entityKey } from '../../model/entity.ts';
import type { Incident } from '../../model/incident.ts';
import { phrase } from '../../model/messages/language.ts';
import { statement, templated } from '../../model/statement.ts';
import { hourMs, minuteMs } from '../../model/time.ts';
import type { AgentNotification } from '../core.ts';
import { blindSpotPagesAfterMs, isBlindSpot } from '../knowledge/blind-spots.ts';
import type { Knowledge } from '../knowledge/knowledge.ts';

const keyPrefix = 'blind-';

export const isBlindSpotNotice = ({ key }: { readonly key?: string }): boolean => key?.startsWith(keyPrefix) === true;

/** Lets the neighbours that lose their telemetry a little later join the incident first. */
const gatherMs = 30_000;
/** An engine that is slow by fits and starts opens many short incidents. */
const repeatAfterMs = hourMs;
const signalsShownMax = 5;

/** The notice of lost telemetry, which wakes nobody. Null if it is not due, or a recent one covers it. */
export function blindSpotNotice(knowledge: Knowledge, incident: Incident, nowMs: number): AgentNotification | null {
  const { id, entity, title, openedAtMs, signalIds } = incident;
  const ageMs = nowMs - openedAtMs;
  if (ageMs < gatherMs || ageMs >= blindSpotPagesAfterMs || !isBlindSpot(knowledge, incident)) return null;
  const raised = signalIds.flatMap((signalId) => knowledge.signals.get(signalId) ?? []);
  const source = raised.find((signal) => signal.entity.kind === 'cluster')?.metric;
  const key = `${keyPrefix}${entityKey(entity)}${source ? `/${source}` : ''}`;
  const covers = (sentKey = '') => sentKey === key || (!source && sentKey.startsWith(`${keyPrefix}cluster/`));
  const isTold = knowledge.notifications
    .values()
    .some((sent) => sent.some(({ note, raisedAtMs }) => covers(note.key) && nowMs - raisedAtMs < repeatAfterMs));
  if (isTold || raised.length === 0) return null;
  const text = [
    ...raised
      .slice(0, signalsShownMax)
      .map((signal) => statement('about', { what: signal.entity.id, why: signal.explanation })),
    templated(
      phrase('Faults there may go unnoticed. This pages if it lasts {0} min.'),
      blindSpotPagesAfterMs / minuteMs,
    ),
    statement('command', { command: `homeostat incident show ${id}` }),
  ];
  return { kind: 'notice', severity: 4, title, text, incidentId: id, decisionId: null, reason: null, key };
}
