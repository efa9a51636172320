import { expect, test } from 'vitest';
import { createKnowledge } from '../../../agent/knowledge/knowledge.ts';
import { rejectionOf } from '../../../agent/knowledge/rejected-versions.ts';
import { StepLog } from '../../../agent/step-log.ts';
import type { ActionSpec } from '../../../model/actions.ts';
import type { DecisionId } from '../../../model/entity.ts';
import type { Plan } from '../../../model/plan.ts';
import * as sample from '../../views/records.ts';

const target = { kind: 'workload', id: 'worker' } as const;
const rollbackTo = (toVersion: string): ActionSpec => ({ name: 'workload.rollback', target, params: { toVersion } });

/** A plan that blames the running version, and that never runs. */
function rollbackPlan(decisionId: DecisionId, afterMs: number, running: string, to: string): Plan {
  const [step = expect.unreachable()] = sample.plan.steps;
  return {
    ...sample.plan,
    decisionId,
    atMs: sample.plan.atMs + afterMs,
    cause: { ...sample.plan.cause, kind: 'config-error', entity: target },
    steps: [{ ...step, action: rollbackTo(to), undo: rollbackTo(running) }],
  };
}

function standingsAfter(...plans: Plan[]) {
  const knowledge = createKnowledge();
  new StepLog(knowledge).note(sample.incident, ...plans);
  return ['v1', 'v2'].map((version) => rejectionOf(knowledge, rollbackTo(version))?.standing);
}

test('a blamed version that was replaced without a recorded deploy is not deployed again', () => {
  const plans = [rollbackPlan('D-1', 0, 'v2', 'v1'), rollbackPlan('D-2', 60_000, 'v1', 'v2')];
  expect(standingsAfter(...plans)).toEqual([undefined, 'bad']);
});

test('a blamed version that still runs is not yet known to be bad', () => {
  const plans = [rollbackPlan('D-1', 0, 'v2', 'v1'), rollbackPlan('D-2', 60_000, 'v2', 'v1')];
  expect(standingsAfter(...plans)).toEqual([undefined, undefined]);
});
