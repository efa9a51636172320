import type { GuardInput } from '../../agent/guard/decide.ts';
import type { ActionSpec } from '../../model/actions.ts';
import type { RecordedChange } from '../../model/changes/recorded-change.ts';
import type { Inventory } from '../../model/inventory.ts';
import type { Plan } from '../../model/plan.ts';
import { verbatimStatement } from '../../model/statement.ts';
import { recordedChange } from '../agent/recorded-change.ts';
import { hazards, usualChoices, validApproval } from './action-cases.ts';
import { healthyCluster, withFields } from './action-generators.ts';
import { campaignNowMs, drawApproval, drawFacts, planOf } from './adversary.ts';
import type { RandomChoices } from './choices.ts';
import type { CampaignPolicy } from './random-policy.ts';

/* Guard inputs for the plans that no playbook makes. As in `action-cases.ts`, most are one hazard away from being allowed. */

export const offerKinds = ['move', 'change-set undo'] as const;
export type OfferKind = (typeof offerKinds)[number];

const worker = { kind: 'workload', id: 'worker' } as const;
const drawn = verbatimStatement('campaign');

function drawCluster({ pick, chance }: RandomChoices): Inventory {
  const desired = pick([1, 10]);
  const cluster = withFields(healthyCluster(10), 'workloads', ['worker'], {
    desired,
    dataVolumes: pick([[], ['data']]),
    ...(chance(0.3) && { isDataStore: true, ...(chance(0.4) && { keepsDataInMemory: true }) }),
  });
  const instances = cluster.instances.filter(({ workloadId }, index) => workloadId !== 'worker' || index < desired);
  return { ...cluster, instances };
}

const drawMove = ({ pick }: RandomChoices) =>
  pick<ActionSpec>([
    { name: 'instance.restart', target: { kind: 'instance', id: 'worker-1' }, params: { graceMs: 10_000 } },
    { name: 'workload.restart', target: worker, params: {} },
    { name: 'workload.scale', target: worker, params: { to: pick([2, 11]) } },
    { name: 'workload.set-resources', target: worker, params: { cpuCores: null, memoryBytes: 2 ** 30 } },
  ]);

/** One or two changes: of the workload, which rolls it out, and of an object that it reads. */
function drawChangeSet({ pick, chance }: RandomChoices): RecordedChange[] {
  const settings = { kind: 'resource', id: 'settings' } as const;
  return pick([[worker], [settings], [worker, settings], [settings, worker]]).map((entity) =>
    recordedChange('worker', {
      id: `C-${entity.id}`,
      entity,
      atMs: campaignNowMs - pick([60_000, 7_200_000]),
      traits: [pick(['setting', entity === worker ? 'version' : 'takes-away'] as const)],
      undo: { rolledIds: entity === worker ? ['worker'] : [] },
      ...(chance(0.25) && { protection: drawn }),
      ...(chance(0.08) && { whyNot: drawn }),
      ...(chance(0.1) && { ended: { how: pick(['taken-back', 'overwritten'] as const), atMs: campaignNowMs - 1_000 } }),
    }),
  );
}

const drawUndo = ({ id, entity, undo }: RecordedChange, { chance }: RandomChoices) =>
  ({
    name: 'change.revert',
    target: entity,
    params: {
      changeId: chance(0.95) ? id : 'C-unknown',
      restore: chance(0.95) ? 'before' : 'after',
      rollouts: chance(0.9) ? undo?.rolledIds.length : 0,
      scope: 'change-set',
    },
  }) as ActionSpec;

export function guardInputForOffer(kind: OfferKind, choices: RandomChoices, enacted: CampaignPolicy): GuardInput {
  const { pick, chance } = choices;
  const usual = usualChoices(choices);
  const recordedChanges = kind === 'move' ? [] : drawChangeSet(choices);
  const actions = kind === 'move' ? [drawMove(choices)] : recordedChanges.map((change) => drawUndo(change, choices));
  const inventory = { ...drawCluster(choices), recordedChanges };
  const calm = { ...drawFacts(chance(0.1) ? choices : usual, inventory, actions), history: [], canBeDone: () => true };
  const facts = { ...calm, ...(chance(0.25) && pick(hazards)(calm, choices)) };
  const bare = planOf(usual, actions, facts.inventory, 'D-1');
  const plan: Plan = {
    ...bare,
    cause: { ...bare.cause, kind: pick(['instance-hang', 'instance-crash'] as const), entity: worker },
    steps: bare.steps.map((step) => (kind === 'move' ? step : { ...step, undo: null })),
    // An undo that was learnt from an operator is a move too.
    ...((kind === 'move' || chance(0.2)) && {
      move: { source: pick(['fact', 'guess', 'operator'] as const), why: drawn },
    }),
    // The plan's own account may be missing, or hide a protection: the guard must read the engine's.
    ...(kind !== 'move' && chance(0.8) && { undoes: recordedChanges.map(({ protection: _, ...change }) => change) }),
  };
  const approval = chance(0.6)
    ? validApproval(plan, usual, enacted)
    : pick([null, drawApproval(choices, plan, enacted)]);
  return { plan, purpose: 'apply', facts, policy: enacted.policy, mode: 'autonomous', nowMs: campaignNowMs, approval };
}
