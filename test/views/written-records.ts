import type { ActionSpec } from '../../model/actions.ts';
import type { Plan } from '../../model/plan.ts';
import type { WrittenClaims } from '../../model/plans/written-repair.ts';
import type { AgentRecord } from '../../model/record.ts';
import { verbatimStatement } from '../../model/statement.ts';
import type { Verdict } from '../../model/verdict.ts';
import { commandIn } from '../agent/guard/written-action.ts';
import * as base from './records.ts';

export const writtenHash = '5eed1234abcd5678';

/** It has markup of every front end, two spaces in a row, and a number with a unit. */
export const script = `psql -c "UPDATE  jobs SET note = '<b>&amp;</b> *5 min* \`x\` _y_' WHERE id > 7" → done`;

export const commandStep = (text = script, more = {}): ActionSpec =>
  commandIn('worker-3', { script: text, container: 'worker-3', runsAs: 'postgres', ...more });

export function writtenPlan(actions = [commandStep()], claims: Partial<WrittenClaims> = {}): Plan {
  const written = { kind: 'repair', purposes: actions.map(() => 'Frees the jobs'), mayLose: '', ...claims } as const;
  return {
    ...base.plan,
    kind: 'proposal',
    playbook: 'proposal',
    origin: 'model',
    risk: 'high',
    planHash: writtenHash,
    steps: actions.map((action, index) => ({ ...base.plan.steps[0]!, id: `step-${index + 1}`, action, predict: null })),
    proposal: { source: 'model', by: null, reason: null, model: 'fake', written, steps: [], clears: [] },
  };
}

/** An incident whose written plan waits for approval. */
export const writtenRecords = (plan = writtenPlan()): AgentRecord[] => [
  base.signal,
  base.incident,
  base.diagnosis,
  plan,
  base.verdict,
  { ...base.approval, planHash: plan.planHash },
];

/** The same incident, but the guard denies the plan with this code. */
export function deniedWrittenRecords(plan: Plan, code: Verdict['checks'][number]['code']): AgentRecord[] {
  const why = verbatimStatement('it may not');
  const check = { name: 'rule', ok: false, effect: 'deny', why, code, retryAfterMs: null } as const;
  const verdict: Verdict = { ...base.verdict, effect: 'deny', why, checks: [check], approval: null };
  return [base.signal, { ...base.incident, state: 'planned' }, base.diagnosis, plan, verdict];
}

/** Four commands of the greatest length. */
export const longPlan = (): Plan =>
  writtenPlan([1, 2, 3, 4].map((step) => commandStep(`${'echo filler; '.repeat(45)}end-of-step-${step}`)));
