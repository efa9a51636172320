import type { Outcome, OutcomeResult } from '../../model/outcome.ts';
import { isPatching } from '../../model/plan.ts';
import { type Statement, stated } from '../../model/statement.ts';
import { wasInterrupted } from '../knowledge/exits.ts';
import { measuredClaims } from './claims.ts';
import { stepOf, type Turn } from './execution.ts';

/** How long a target stays in quarantine unless a person releases it, ms: a year. */
const quarantineMs = 365 * 24 * 3_600_000;

/** Ends an execution whose effects were taken back, or could not be. */
export function endUndone(turn: Turn, undone: Outcome['undone'], undoWhy: Statement | null): void {
  const { failure, achieved } = turn.execution;
  if (achieved !== null && undone !== 'undo-failed') {
    finish(turn, 'succeeded', undone, achieved);
    return;
  }
  const undo = undoWhy === null ? [] : [stated('undo-ended', { why: undoWhy })];
  const all = [...(failure === null ? [] : [failure.why]), ...undo];
  finish(turn, failure?.result ?? 'error', undone, all.length === 1 ? all[0]! : stated('each', { all }));
}

/** Ends a plan that a person stopped, or whose target a person changed: what was done stays as it is, for them to judge. */
export function endStopped(turn: Turn): void {
  const { applied, undoneSteps, plan, stopWhy, failure } = turn.execution;
  const done = applied.length;
  const stopped = stated('stopped-after-steps', { done, steps: plan.steps.length, why: stopWhy ?? '' });
  const why = failure === null ? stopped : stated('each', { all: [failure.why, stopped] });
  finish(turn, done === 0 ? 'error' : 'inconclusive', undoneSteps > 0 ? 'undone' : 'not-needed', why);
}

/**
 * Writes the one outcome of a decision. Everything but a success reaches a person, and where effects are left that
 * could be neither confirmed nor taken back, the targets are quarantined: held until a person releases them. A playbook
 * may want the same where nobody can say whether it helped.
 */
export function finish(turn: Turn, result: OutcomeResult, undone: Outcome['undone'], why: Statement): void {
  const { execution, executions, context, records } = turn;
  const { decisionId, incidentId } = execution.plan;
  executions.running.delete(decisionId);
  records.push({
    type: 'outcome',
    decisionId,
    incidentId,
    atMs: context.nowMs,
    result,
    undone,
    saidWas: measuredClaims(execution, context),
    why,
  });
  if (result === 'succeeded' || execution.actionsSent === 0 || wasInterrupted({ why })) return;
  // A rollout retries, rolls back and pages by itself.
  if (isPatching(execution.plan)) return;
  // Where people took over, they are on it: their quiet time is enough.
  const isUnsure = result === 'inconclusive' && execution.stopWhy === null;
  const isLeftAlone = isUnsure && execution.plan.verification.inconclusive === 'hold';
  if (undone === 'undo-failed' || isLeftAlone) quarantine(turn, why);
  page(turn, result, undone, why);
}

function quarantine({ execution, context, records }: Turn, why: Statement): void {
  const { decisionId, incidentId } = execution.plan;
  const left = [...execution.applied, execution.stepIndex].map((index) => stepOf({ ...execution, stepIndex: index }));
  // A page leaves nothing behind: holding the cluster because one may not have arrived would end all mending.
  const changes = left.filter(({ action }) => action.name !== 'person.page');
  const targets = new Map(changes.map(({ action }) => [`${action.target.kind}/${action.target.id}`, action.target]));
  for (const entity of targets.values()) {
    records.push({
      type: 'control',
      atMs: context.nowMs,
      event: 'held',
      person: null,
      entity,
      decisionId,
      incidentId,
      mode: null,
      untilMs: context.nowMs + quarantineMs,
      why: stated('quarantined', { why }),
    });
  }
}

function page({ execution, requests }: Turn, result: OutcomeResult, undone: Outcome['undone'], why: Statement) {
  const { decisionId, incidentId, playbook, summary } = execution.plan;
  const title = stated('plan-ended', { decision: decisionId, result, undone, summary });
  const severity = undone === 'undo-failed' ? 1 : result === 'failed' ? 3 : 2;
  const reason = { rule: playbook, code: 'PLAN_NOT_SUCCEEDED' } as const;
  requests.push({ type: 'notify', note: { severity, title, text: [why], incidentId, decisionId, reason } });
}
