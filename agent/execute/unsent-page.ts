import { controlRecord } from '../../model/record.ts';
import { stated } from '../../model/statement.ts';
import type { Notice } from '../core.ts';
import type { Knowledge } from '../knowledge/knowledge.ts';
import type { Monitor } from '../monitor/monitor.ts';
import type { StepLog } from '../step-log.ts';

/**
 * Records, once per incident, a page that was due while no receiver is configured. It is no `call` record, which says that a
 * receiver took it: the page stays due, and is sent once there is one.
 */
export function recordUnsentPage(
  { knowledge, monitor }: { readonly knowledge: Knowledge; readonly monitor: Pick<Monitor, 'integrations'> },
  log: StepLog,
  { incidentId, decisionId, title, text: [why = title] }: Notice,
  nowMs: number,
): void {
  if (monitor.integrations.some(({ actions }) => actions.includes('person.page'))) return;
  if (knowledge.controls.some((one) => one.event === 'page-unsent' && one.incidentId === incidentId)) return;
  log.note({ ...controlRecord('page-unsent', nowMs, stated('no-receiver', { why })), incidentId, decisionId });
}
