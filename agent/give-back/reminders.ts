import type { OutstandingChange } from '../../model/changes/outstanding-change.ts';
import type { DecisionId } from '../../model/entity.ts';
import { phrase } from '../../model/messages/language.ts';
import type { Plan } from '../../model/plan.ts';
import { type Statement, statement, templated } from '../../model/statement.ts';
import { dayMs, hourMs, weekMs } from '../../model/time.ts';
import type { StepLog } from '../step-log.ts';
import { changeControlRecord } from './state.ts';

const listedMax = 10;

function sendNotice(log: StepLog, title: Statement, text: readonly Statement[], decisionId: DecisionId | null): void {
  const about = { incidentId: null, decisionId, reason: null, key: decisionId ?? 'outstanding' };
  log.requests.push({ type: 'notify', note: { kind: 'notice', severity: 4, title, text, ...about } });
}

export function announceApprovalRequest(log: StepLog, { summary, decisionId }: Plan): void {
  sendNotice(log, summary, [statement('command', { command: `homeostat approve ${decisionId}` })], decisionId);
}

function isReminderDue({ review, sinceMs, remindedAtMs }: OutstandingChange, nowMs: number): boolean {
  if (review === undefined || review.endsBy === 'expiry' || review.endsBy === 'capacity') return false;
  if (remindedAtMs === undefined) return nowMs - sinceMs >= (review.endsBy === 'operator' ? hourMs : dayMs);
  return nowMs - remindedAtMs >= (remindedAtMs - sinceMs < weekMs ? dayMs : weekMs);
}

/** Sends one notice about all the changes whose reminder is due: daily at first, and weekly after a week. */
export function remindOfChanges(log: StepLog, changes: readonly OutstandingChange[], nowMs: number): void {
  const due = changes.filter((change) => isReminderDue(change, nowMs));
  if (due.length === 0) return;
  const lines = due.map(({ spec, review }) =>
    statement('about', { what: statement('action', { spec }), why: review!.why }),
  );
  log.note(...due.map((change, index) => changeControlRecord('change-reminded', change, nowMs, lines[index]!)));
  const text = [...lines.slice(0, listedMax), statement('command', { command: 'homeostat outstanding ls' })];
  sendNotice(log, templated(phrase('Changes by the agent that are still in force: {0}'), changes.length), text, null);
}
