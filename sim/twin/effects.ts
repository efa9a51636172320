import type { ActionName, ActionSpec } from '../../model/actions.ts';
import { containerOf } from '../../model/cluster/containers.ts';
import { oneAtATime } from '../../model/cluster/rollout-pace.ts';
import type { Plan } from '../../model/plan.ts';
import { leavesCordonedNode } from '../../model/plans/state-after.ts';
import { type Statement, statement } from '../../model/statement.ts';
import { hasFreeDisk, simulateInstanceDown, simulateInstanceUp } from './advance.ts';
import type { SimulatedClusterState } from './branch.ts';
import { instancesStrandedBy } from './downtime.ts';
import type { FlowModel, TwinInstance } from './flow-model.ts';
import type { SampledScenario } from './sampled-scenario.ts';

/** A change to the simulated cluster at a given time, which models part of an action. */
export interface SimulatedIntervention {
  readonly atMs: number;
  readonly change: (branch: SimulatedClusterState) => void;
}

/** How long an action takes, and the changes that it makes to the simulated cluster. */
interface ActionEffect {
  readonly tookMs: number;
  readonly interventions: readonly SimulatedIntervention[];
}

type EffectModel = (spec: ActionSpec, context: EffectContext) => ActionEffect;

interface EffectContext {
  /** Whether the action is undone once it has helped. */
  readonly isTemporary: boolean;
  readonly model: FlowModel;
  readonly scenario: SampledScenario;
  readonly atMs: number;
}

/** Duration of an API call that the engine answers immediately. */
const callMs = 500;
/** Duration of a graceful stop. */
const stopMs = 1_500;
/** Interval between instances in a rolling change. */
const rollEveryMs = 4_000;

/** Why the twin cannot model an action; null if it can. */
export function whyActionNotModelled({ name, target }: ActionSpec, model: FlowModel): Statement | null {
  const why = notModelled[name] ?? (name in effects ? undefined : statement('effect-unknown'));
  if (why !== undefined) return statement('about', { what: name, why });
  const known = {
    instance: model.instances,
    node: model.nodes,
    queue: model.queues,
    'replica-group': model.groups,
    workload: model.inventory.workloads,
  };
  const list = Object.hasOwn(known, target.kind) ? known[target.kind as keyof typeof known] : [];
  return list.some(({ id }) => id === target.id)
    ? null
    : statement('twin-misses-target', { target: `${target.kind}/${target.id}` });
}

const notModelled: Readonly<Partial<Record<ActionName, Statement>>> = {
  'person.page': statement('changes-nothing-by-itself'),
  'replica.rebalance': statement('leader-cost-unknown'),
  'job.restart': statement('jobs-unknown'),
  'job.stop': statement('jobs-unknown'),
};

/**
 * Converts a plan's actions, run one after another, into timed changes to the simulated cluster. The twin must have a
 * model for every action.
 */
export function interventionsOf(plan: Plan, model: FlowModel, scenario: SampledScenario): SimulatedIntervention[] {
  let atMs = scenario.delayMs;
  const isTemporary = plan.verification.afterwards === 'undo';
  return plan.steps
    .flatMap(({ action }) => {
      const effect = effects[action.name]?.(action, { isTemporary, model, scenario, atMs }) ?? none;
      atMs += effect.tookMs;
      return effect.interventions;
    })
    .sort((a, b) => a.atMs - b.atMs);
}

const none: ActionEffect = { tookMs: callMs, interventions: [] };
const once = (atMs: number, change: SimulatedIntervention['change'], tookMs = callMs): ActionEffect => ({
  tookMs,
  interventions: [{ atMs, change }],
});

const effects: Readonly<Partial<Record<ActionName, EffectModel>>> = {
  'instance.restart': replaced,
  'instance.stop': ({ target }, context) => {
    const i = indexOf(context.model, target.id);
    return once(context.atMs, (branch) => simulateInstanceDown(branch, i, Number.POSITIVE_INFINITY), stopMs);
  },
  'instance.start': ({ target }, context) => {
    const i = indexOf(context.model, target.id);
    return once(context.atMs, (branch) => {
      if (branch.upFromMs[i] === Number.POSITIVE_INFINITY)
        simulateInstanceUp(branch, context.model.instances[i]!, i, context.atMs + context.scenario.startMs[i]!);
    });
  },
  'instance.reconnect-network': ({ target }, context) => {
    const i = indexOf(context.model, target.id);
    return once(context.atMs, (branch) => {
      branch.upFromMs[i] = Math.min(branch.upFromMs[i]!, context.atMs + context.scenario.startMs[i]! / 2);
      branch.perStep[i] = Math.max(branch.perStep[i]!, context.model.instances[i]!.healthyPerStep);
    });
  },
  'workload.scale': scaled,
  'workload.set-resources': resourced,
  'workload.rollback': rolledBack,
  'storage.reclaim': ({ target }, { model, atMs }) =>
    once(atMs, (branch) => {
      const n = model.nodes.findIndex(({ id }) => id === target.id);
      branch.freeBytes[n] = Math.max(0, branch.freeBytes[n]!) + model.nodes[n]!.grownBytes;
    }),
  'queue.quarantine-message': ({ target }, { model, atMs }) =>
    once(atMs, (branch) => {
      branch.stuckFromMs[model.queues.findIndex(({ id }) => id === target.id)] = Number.POSITIVE_INFINITY;
    }),
  'node.cordon': () => none,
  'node.uncordon': () => none,
  'node.unpark': () => ({ ...none, tookMs: 30_000 }),
  'node.drain': drained,
  'node.reboot': ({ target }, context) =>
    restarted(context, (one) => one.nodeId === target.id, 0, context.scenario.rebootMs),
  'node.park': ({ target }, context) =>
    once(context.atMs, (branch) => {
      for (const [i, one] of context.model.instances.entries())
        if (one.nodeId === target.id) simulateInstanceDown(branch, i, Number.POSITIVE_INFINITY);
    }),
  'replica.transfer-leader': ({ target }, context) => {
    const g = context.model.groups.findIndex(({ id }) => id === target.id);
    return once(context.atMs, (branch) => transferLeadership(branch, context, g));
  },
  'queue.pause-consumer': ({ target }, { model, atMs }) =>
    once(atMs, (branch) => setPaused(model, branch, target.id, 1)),
  'queue.resume-consumer': ({ target }, { model, atMs }) =>
    once(atMs, (branch) => setPaused(model, branch, target.id, 0)),
  'traffic.shed': (spec, { isTemporary, model, atMs }) =>
    once(atMs, (branch) => {
      if (spec.name !== 'traffic.shed') return;
      const keeps = 1 - Math.min(1, Math.max(0, spec.params.ratio));
      for (const [q, queue] of model.queues.entries())
        if (queue.writers.some((i) => model.instances[i]!.workloadId === spec.target.id)) {
          branch.loadFactor[q] = keeps;
          branch.untilDrained[q] = isTemporary ? 1 : 0;
        }
    }),
};

function graceOf(params: ActionSpec['params']): number {
  return 'graceMs' in params ? params.graceMs : 0;
}

function indexOf(model: FlowModel, id: string): number {
  return model.instances.findIndex((one) => one.id === id);
}

/**
 * Restarts the matching instances at once, as a drain or reboot does. A stuck process ignores the stop signal and is
 * killed after the grace period.
 */
function restarted(
  context: EffectContext,
  concerns: (one: TwinInstance) => boolean,
  graceMs: number,
  downMs = 0,
): ActionEffect {
  const { model, scenario, atMs } = context;
  const indexes = [...model.instances.keys()].filter((i) => concerns(model.instances[i]!));
  const stopsMs =
    downMs > 0 ? 0 : Math.max(stopMs, ...indexes.map((i) => (model.instances[i]!.holdsMessages ? graceMs : 0)));
  const tookMs = stopsMs + downMs + Math.max(0, ...indexes.map((i) => scenario.startMs[i]!));
  return once(
    atMs,
    (branch) => {
      for (const i of indexes) {
        simulateInstanceDown(branch, i, Number.POSITIVE_INFINITY);
        simulateInstanceUp(branch, context.model.instances[i]!, i, atMs + stopsMs + downMs + scenario.startMs[i]!);
      }
    },
    tookMs,
  );
}

/** Models the restart of one instance. If that takes it off a cordoned node, its packet loss ends. */
function replaced({ target, params }: ActionSpec, context: EffectContext): ActionEffect {
  const effect = restarted(context, (one) => one.id === target.id, graceOf(params));
  const { instances, nodes } = context.model.inventory;
  const instance = instances.find(({ id }) => id === target.id);
  if (!instance || !leavesCordonedNode(instance) || !nodes.find(({ id }) => id === instance.nodeId)?.cordoned)
    return effect;
  const change = (branch: SimulatedClusterState) => {
    branch.lossy[indexOf(context.model, target.id)] = 0;
  };
  return { ...effect, interventions: [...effect.interventions, { atMs: context.atMs, change }] };
}

/**
 * Models a node drain as a restart of the node's instances elsewhere, which also ends their packet loss. Those with a
 * local volume stay down.
 */
function drained(spec: ActionSpec, context: EffectContext): ActionEffect {
  const stranded = instancesStrandedBy(spec, context.model.inventory);
  const isMoved = (one: TwinInstance) => one.nodeId === spec.target.id && !stranded.has(one.id);
  const { tookMs, interventions } = restarted(context, isMoved, graceOf(spec.params));
  const change = (branch: SimulatedClusterState) => {
    for (const [i, one] of context.model.instances.entries()) {
      if (isMoved(one)) branch.lossy[i] = 0;
      if (stranded.has(one.id)) simulateInstanceDown(branch, i, Number.POSITIVE_INFINITY);
    }
  };
  return { tookMs, interventions: [...interventions, { atMs: context.atMs, change }] };
}

/** Models scaling. A scale-up starts all the new instances at once; a scale-down stops the newest ones. */
function scaled(spec: ActionSpec, context: EffectContext): ActionEffect {
  if (spec.name !== 'workload.scale') return none;
  const { model, scenario, atMs } = context;
  const own = [...model.instances.keys()].filter((i) => model.instances[i]!.workloadId === spec.target.id);
  return once(atMs, (branch) => {
    for (const [rank, i] of own.entries()) {
      const isNew = model.instances[i]!.nodeId === '';
      // An autoscaler was faster.
      if (model.instances[i]?.isAdded && Number.isFinite(branch.upFromMs[i]) && model.autoscalers.length > 0) continue;
      if (rank >= spec.params.to) simulateInstanceDown(branch, i, Number.POSITIVE_INFINITY);
      else if (isNew) simulateInstanceUp(branch, context.model.instances[i]!, i, atMs + scenario.startMs[i]!);
    }
  });
}

/** Models a rollback at the pace of the workload's strategy. The new instances have the previous version's throughput. */
function rolledBack({ target }: ActionSpec, { model, scenario, atMs }: EffectContext): ActionEffect {
  const { atOnce } = model.inventory.workloads.find(({ id }) => id === target.id)?.pace ?? oneAtATime;
  const replicas = [...model.instances.entries()].filter(
    ([, { workloadId, formerPerStep, isAdded }]) => workloadId === target.id && formerPerStep !== undefined && !isAdded,
  );
  let tookMs = 0;
  const interventions = replicas.map(([i, replica], rank): SimulatedIntervention => {
    const former = { ...replica, healthyPerStep: replica.formerPerStep ?? 0, healthyGrowthPerStep: 0 };
    const batchMs = stopMs + (scenario.startMs[i] ?? 0);
    tookMs = (Math.floor(rank / Math.max(1, atOnce)) + 1) * batchMs;
    const readyMs = atMs + tookMs;
    // With a surge, the old instance serves until its replacement is ready. Only an old process is up from 0.
    const upFromMs = atOnce === 0 && replica.works ? 1 : readyMs;
    const change = (branch: SimulatedClusterState) => {
      simulateInstanceDown(branch, i, upFromMs);
      simulateInstanceUp(branch, former, i, upFromMs);
    };
    return { atMs: atOnce === 0 ? readyMs : readyMs - batchMs, change };
  });
  return { tookMs, interventions };
}

function resourced(spec: ActionSpec, { model, atMs }: EffectContext): ActionEffect {
  if (spec.name !== 'workload.set-resources') return none;
  const { cpuCores, container = null } = spec.params;
  const limits = new Map(
    model.inventory.instances.map((instance) => [
      instance.id,
      (containerOf(instance, container) ?? instance).cpuLimitCores,
    ]),
  );
  return once(
    atMs,
    (branch) => {
      for (const [i, one] of model.instances.entries()) {
        const had = limits.get(one.id) ?? null;
        if (one.workloadId === spec.target.id && cpuCores !== null && had !== null)
          branch.perStep[i]! *= cpuCores / had;
      }
    },
    rollEveryMs,
  );
}

/** A planned leader transfer is modelled as a tenth of the failover time. */
function transferLeadership(branch: SimulatedClusterState, { model, scenario, atMs }: EffectContext, g: number): void {
  const group = model.groups[g]!;
  const next = group.members.find(
    (i) => i !== branch.leader[g] && branch.upFromMs[i]! <= atMs && hasFreeDisk(model, branch, i),
  );
  if (next === undefined) return;
  branch.leader[g] = next;
  branch.servesFromMs[g] = Math.max(branch.servesFromMs[g]!, atMs + scenario.failoverMs[g]! / 10);
}

function setPaused(model: FlowModel, branch: SimulatedClusterState, queueId: string, paused: 0 | 1): void {
  branch.paused[model.queues.findIndex(({ id }) => id === queueId)] = paused;
}
