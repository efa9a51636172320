import { type ActionSpec, settingsOf } from '../../../model/actions.ts';
import { memoizeWeakById } from '../../../model/collections/memoize.ts';
import { entityKey } from '../../../model/entity.ts';
import type { Inventory } from '../../../model/inventory.ts';
import { phrase } from '../../../model/messages/language.ts';
import { isExperiment, returnOf } from '../../../model/plans/experiment.ts';
import type { GrantKind } from '../../../model/plans/plan-evidence.ts';
import { shellQuote } from '../../../model/strings/shell-quote.ts';
import { isUndoEffect } from '../effects.ts';
import type { GuardInput } from '../guard-input.ts';
import { type ConditionTest, dangerous, met, unmet } from './evidence-case.ts';

/** These bind the plan itself in the same way, so they say nothing about its return. */
const checksOfMoment = ['terminating', 'stop', 'lease', 'holds', 'freshFacts'];

/** Every step can be taken back, and the guard would permit that. */
export const hasWayBack: ConditionTest = ({ plan, targets, topology, checksOfReturn }) => {
  const isRecorded = !targets.every(isUndoEffect) || isExperiment(plan, topology.inventory);
  if (!isRecorded || plan.steps.some((step) => step.commits || returnOf(step, plan) === null))
    return unmet(phrase('it could not be taken back'));
  const refusal = checksOfReturn().find(({ ok, name }) => !ok && !checksOfMoment.includes(name));
  return refusal
    ? dangerous(unmet(phrase('the guard would refuse to take it back: {0}: {1}'), refusal.name, refusal.why))
    : met(phrase('it is taken back unless work gets better'));
};

/** A failed return holds its target, and the hold is in the journal. No trial runs until an operator has released it. */
export const noReturnHasFailed: ConditionTest = ({ facts }) => {
  const hold = facts.holds.find(({ why }) => why.code === 'quarantined' && why.values.endsTrials);
  if (hold === undefined) return met(phrase('no change is left that could not be taken back'));
  const command = shellQuote(['homeostat', 'resume', entityKey(hold.entity)]);
  return unmet(
    phrase('a change of {0} could not be taken back; check it, and then run `{1}`'),
    hold.entity.id,
    command,
  );
};

/** What the guard would be asked once a plan had run, and had to be taken back. Rules then see the evidence that it ran on. */
export function inputOfReturn({ plan, facts, ...input }: GuardInput, kind: GrantKind): GuardInput {
  const steps = plan.steps.map((step) => ({ ...step, undo: returnOf(step, plan), isReturn: true }) as const);
  const inventory = plan.steps.reduce((before, { action }) => inventoryAfter(before, action), facts.inventory);
  const evidence = () => ({ kind, workloadIds: [], conditions: [] });
  return {
    ...input,
    purpose: 'undo',
    stepIds: steps.map(({ id }) => id),
    plan: { ...plan, steps },
    facts: { ...facts, inventory, evidence },
  };
}

function inventoryAfter(inventory: Inventory, action: ActionSpec): Inventory {
  const { replicas } = settingsOf(action);
  return replicas === undefined ? inventory : withReplicaCount(inventory, JSON.stringify([action.target.id, replicas]));
}

/** Each new inventory must be indexed, and the planner asks about the same sizes many times. */
const withReplicaCount = memoizeWeakById((inventory: Inventory, key): Inventory => {
  const [workloadId, desired]: [string, number] = JSON.parse(key);
  const members = inventory.instances.filter((instance) => instance.workloadId === workloadId);
  const added = members
    .slice(0, 1)
    .flatMap((model) =>
      Array.from({ length: desired - members.length }, (_, n) => ({ ...model, id: `${model.id}+${n}` })),
    );
  return {
    ...inventory,
    workloads: inventory.workloads.map((workload) =>
      workload.id === workloadId ? { ...workload, desired } : workload,
    ),
    instances: [...inventory.instances, ...added],
  };
});
