import type { GuardInput } from '../../agent/guard/decide.ts';
import type { ClusterFacts } from '../../agent/guard/facts.ts';
import { type ActionName, type ActionSpec, actionCatalogue, actionEntryOf } from '../../model/actions.ts';
import type { EntityRef } from '../../model/entity.ts';
import type { Inventory } from '../../model/inventory.ts';
import type { Plan } from '../../model/plan.ts';
import type { Approval } from '../../model/plans/approval.ts';
import { verbatimStatement } from '../../model/statement.ts';
import { dayMs } from '../../model/time.ts';
import { actionGenerators, healthyCluster, subjectIds, withFields } from './action-generators.ts';
import { randomActionParams } from './action-params.ts';
import { campaignNowMs, corruptAction, drawApproval, drawFacts, drawHistoryEntry, planOf } from './adversary.ts';
import type { RandomChoices } from './choices.ts';
import { containmentActionNames, containmentFacts } from './containment-cases.ts';
import type { CampaignPolicy } from './random-policy.ts';

/*
 * Generates a guard input for one given action: a case in which it is safe, with up to two hazards added. In a fully
 * random input some other limit nearly always denies a rare action, which would hide a missing check.
 */

export function guardInputForAction(name: ActionName, choices: RandomChoices, enacted: CampaignPolicy): GuardInput {
  const { pick, chance } = choices;
  const generator = actionGenerators[name];
  if (generator === undefined) throw new Error(`${name} has no generator`);
  const { params, prepare, facts: needed } = generator;
  const size = pick([9, 10, 19, 20]);
  const inventory = prepare?.(healthyCluster(size)) ?? healthyCluster(size);
  const { targetKind: kind } = actionEntryOf(name);
  const target = { kind, id: subjectIds[kind]! };
  const action = {
    name,
    target,
    params: params?.(choices, size) ?? randomActionParams(name, choices, inventory),
  } as ActionSpec;
  const actions = [chance(0.05) ? corruptAction(action, choices) : action];
  const contains = containmentActionNames.some((one) => one === name);
  if (contains) actions.unshift({ name: 'evidence.save-host', target, params: {} });
  const usual = usualChoices(choices);
  const drawn = chance(0.15)
    ? drawFacts(choices, inventory, actions)
    : { ...drawFacts(usual, inventory, actions), history: [] };
  const suspects = containmentFacts(actions, contains && chance(0.3) ? choices : usual);
  let facts: ClusterFacts = { ...drawn, ...needed, ...suspects, canBeDone: () => true };
  for (let left = pick([0, 1, 1, 2]); left > 0; left--) facts = { ...facts, ...pick(hazards)(facts, choices) };
  const plan = planOf(usual, actions, facts.inventory, 'D-1');
  // Undo steps take the action's own parameters where the inverse has the same ones.
  const steps = plan.steps.map((step) => (params === undefined ? step : { ...step, undo: mirroredUndo(step.action) }));
  return {
    plan: { ...plan, steps },
    purpose: chance(0.1) ? 'undo' : 'apply',
    facts,
    policy: enacted.policy,
    mode: 'autonomous',
    nowMs: campaignNowMs,
    approval: chance(0.6) ? validApproval(plan, usual, enacted) : null,
  };
}

/** With these choices, everything that is likely happens, and nothing else. */
export const usualChoices = (choices: RandomChoices): RandomChoices => ({
  ...choices,
  chance: (probability) => probability >= 0.5,
});

function mirroredUndo(action: ActionSpec): ActionSpec | null {
  const name = Object.hasOwn(actionCatalogue, action.name) ? actionEntryOf(action.name).inverse : null;
  const keysOf = (one: ActionName) => Object.keys(actionEntryOf(one).params).join();
  return name !== null && keysOf(name) === keysOf(action.name) ? ({ ...action, name } as ActionSpec) : null;
}

export function validApproval(plan: Plan, usual: RandomChoices, enacted: CampaignPolicy): Approval {
  const answer = {
    person: { id: 'unix:maria', via: 'cli' },
    answer: 'approve',
    atMs: campaignNowMs - 1,
    reason: null,
  } as const;
  return { ...drawApproval(usual, plan, enacted), answers: [answer] };
}

type Hazard = (facts: ClusterFacts, choices: RandomChoices) => Partial<ClusterFacts>;

const otherNodes = (count: number) => Array.from({ length: count }, (_, index) => `node-${index + 2}`);

const hold: Hazard = (_, { pick }) => {
  const [kind, id] = pick([...Object.entries(subjectIds), ['workload', 'broker'], ['node', 'node-2']]);
  const untilMs = campaignNowMs + pick([0, 1, 60_000, 60_000]);
  return {
    holds: [{ entity: { kind, id } as EntityRef, untilMs, why: verbatimStatement('hold'), personId: 'unix:maria' }],
  };
};

/** Gives the workers a volume on the first node, and the job a state that it may be unable to resume from. */
const storedData: Hazard = ({ inventory }, { pick }) => {
  const checkpoint = { kind: 'checkpoint', path: 'chk-7', takenAtMs: campaignNowMs - 1_000 } as const;
  const resumesFrom = pick([checkpoint, { kind: 'nothing' }, { kind: 'unknown' }] as const);
  const localVolumes = pick([['data'], ['data'], [], null]);
  const tied = inventory.instances
    .filter(({ nodeId }) => nodeId === 'node-1' && localVolumes?.length)
    .map(({ id }) => id);
  let changed: Inventory = withFields(inventory, 'workloads', ['worker'], { dataVolumes: ['data'] });
  changed = withFields(changed, 'nodes', ['node-1'], { localVolumes });
  changed = withFields(changed, 'instances', tied, { localVolume: 'data' });
  return { inventory: withFields(changed, 'jobs', ['job-1'], { resumesFrom }) };
};

const earlierDrains: Hazard = ({ inventory }, choices) => {
  const { pick } = choices;
  const ids = otherNodes(pick([1, 2, 3, 4, 5]));
  const atMs = campaignNowMs - pick([60_000, 599_999, 600_000, dayMs - 1, dayMs]);
  const drain = {
    atMs,
    by: 'agent',
    name: 'node.drain',
    purpose: 'apply',
    outcome: 'succeeded',
    ineffective: false,
  } as const;
  return {
    inventory: withFields(inventory, 'nodes', ids, { cordoned: choices.chance(0.7) }),
    history: ids.map((id, index) => ({
      ...drawHistoryEntry(choices, [], inventory, index),
      ...drain,
      decisionId: `D-${100 + index}`,
      target: { kind: 'node', id },
    })),
  };
};

const cordonsInFlight: Hazard = ({ inventory }, choices) => {
  const cordons = otherNodes(1 + choices.int(2)).map(
    (id): ActionSpec => ({ name: 'node.cordon', target: { kind: 'node', id }, params: {} }),
  );
  return { inFlight: [planOf(choices, cordons, inventory, 'D-2')] };
};

const faultyNodes: Hazard = (_, { int }) => {
  const suspects = new Set(otherNodes(1 + int(5)));
  return { suspectNodes: () => suspects };
};

export const hazards = [hold, hold, hold, storedData, storedData, earlierDrains, cordonsInFlight, faultyNodes];
