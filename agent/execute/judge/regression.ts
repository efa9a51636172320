import { bringsInstanceUp, isCustomAction, leavesInService, settingsOf } from '../../../model/actions.ts';
import type { Instance, Inventory } from '../../../model/inventory.ts';
import type { Plan } from '../../../model/plan.ts';
import { chooserOf } from '../../../model/plans/chooser.ts';
import type { WorkBefore } from '../../../model/plans/work-before.ts';
import { type Statement, statement } from '../../../model/statement.ts';
import { totalWork } from '../../../model/telemetry/sli.ts';
import { withAllCallees, withAllCallers, withAllConnected } from '../../analyze/services/service-graph.ts';
import { disruptionOf } from '../../guard/disruption.ts';
import { indexInventory } from '../../monitor/inventory-index.ts';
import { applicationOf } from '../../monitor/slis/applications.ts';
import { topologyOf } from '../../monitor/topology.ts';
import type { Execution, ExecutionTransitionContext } from '../execution.ts';
import { actionsOf, isMachine, isRollback } from '../plan-purpose.ts';
import { secondFaultOf } from './attempt-evidence.ts';
import type { ClusterHealth } from './cluster-snapshot.ts';
import { healthScopeOf } from './read-attempt.ts';

/*
 * Detects proposed plans that make the cluster less healthy than it was before their first step. Playbook plans are not
 * checked this way, because playbooks are reviewed in advance.
 */

/**
 * An SLO has regressed if it is violated and its metric is this many times worse than the trend before the plan
 * predicted.
 */
const regressedFactor = 2;

export interface Regression {
  readonly why: Statement;
  /** A fault of a dependency that explains it instead. */
  readonly secondFault: Statement | null;
}

/** What has gone wrong within a plan's reach since its first step. */
export function readRegression(
  turn: ExecutionTransitionContext,
  before: ClusterHealth,
  now: ClusterHealth,
): Regression | null {
  const { execution, context } = turn;
  const { plan, goal } = execution;
  const why = regressionOf(execution, withinReach(turn, before), withoutLaggingSlos(turn, withinReach(turn, now)));
  if (why === null) return null;
  // Other changes can overload a dependency, and are undone. A rollback or a restart brings only what ran before.
  const bringsNothingNew = plan.steps.every(({ action }) => isRollback(action) || bringsInstanceUp(action.name));
  const scope = bringsNothingNew ? healthScopeOf(context) : null;
  return { why, secondFault: scope && goal && secondFaultOf(plan, goal, scope) };
}

/**
 * The targets of a person's rollback and their direct neighbors; null for any other plan. Its undo would deploy the
 * rejected release again, which a fault elsewhere does not justify.
 */
function workloadsNearOrderedRollback(plan: Plan, inventory: Inventory): Set<string> | null {
  if (chooserOf(plan) !== 'person' || plan.steps.some(({ action }) => !isRollback(action))) return null;
  const { instances } = indexInventory(inventory);
  const targets = plan.steps.map(({ action }) => action.target.id);
  const links = inventory.edges.map(({ from, to }) =>
    [from, to].map(({ kind, id }) => (kind === 'instance' ? (instances.get(id)?.workloadId ?? id) : id)),
  );
  return new Set([...targets, ...links.filter((ends) => ends.some((id) => targets.includes(id))).flat()]);
}

/** An undo brings back what ran before, and so reaches only its dependencies and their callers; null for any other plan. */
function workloadsReachedByUndo({ undoes, blastRadius }: Plan, inventory: Inventory): Set<string> | null {
  if (!undoes?.every(({ entity }) => entity.kind === 'workload')) return null;
  const topology = topologyOf(inventory);
  const needed = withAllCallees(topology, [...undoes.map(({ entity }) => entity.id), ...blastRadius.workloads]);
  return withAllCallers(topology, [...needed]);
}

/**
 * A change of workloads reaches their applications, and what is connected with them. Of the SLOs, a restart reaches
 * only those of its callers and dependencies.
 */
function withinReach(
  { execution: { plan, goal }, context }: ExecutionTransitionContext,
  health: ClusterHealth,
): ClusterHealth {
  const analyzed = context.telemetry?.analysis.context;
  const actions = actionsOf(plan);
  if (!analyzed || !goal?.changedIds.length || actions.some(({ target }) => isMachine(target))) return health;
  const { monitor, topology } = analyzed;
  const applications = goal.changedIds.map((id) => applicationOf(monitor, id));
  const connected = withAllConnected(topology, goal.changedIds);
  const isReached = (id: string) => connected.has(id) || applications.includes(applicationOf(monitor, id));
  const inLine = withAllCallers(topology, goal.changedIds).union(withAllCallees(topology, goal.changedIds));
  const onlyRestarts = actions.every(({ name }) => bringsInstanceUp(name));
  const otherSlos = analyzed.slos.filter(
    ({ entity }) => entity.kind === 'workload' && !(onlyRestarts ? inLine.has(entity.id) : isReached(entity.id)),
  );
  const others = health.inventory.instances.filter(
    ({ id, workloadId }) => health.unhealthy.has(id) && !isReached(workloadId),
  );
  return {
    ...health,
    unhealthy: health.unhealthy.difference(new Set(others.map(({ id }) => id))),
    slos: new Map([...health.slos].filter(([id]) => !otherSlos.some((slo) => slo.id === id))),
  };
}

/**
 * Leaves out the SLOs of workloads that did hardly any good work before the plan. Their windows are still filling with that harm, so
 * they go on rising after a cure, and the counts judge that work instead.
 */
function withoutLaggingSlos(
  { execution: { goal }, context }: ExecutionTransitionContext,
  health: ClusterHealth,
): ClusterHealth {
  const byWorkload = Map.groupBy(goal?.workBefore ?? [], ({ sli }) => sli.workloadId);
  const lagging = (context.telemetry?.analysis.context?.slos ?? []).filter(
    ({ entity }) => entity.kind === 'workload' && byWorkload.get(entity.id)?.every(didHardlyAnyWork),
  );
  return { ...health, slos: new Map([...health.slos].filter(([id]) => !lagging.some((slo) => slo.id === id))) };
}

/** A count that is worked out from rates is seldom exactly 0. */
const didHardlyAnyWork = ({ fault }: WorkBefore): boolean =>
  fault !== undefined && fault.counts.good <= 0.1 * totalWork(fault.counts);

function regressionOf({ plan, applied }: Execution, before: ClusterHealth, now: ClusterHealth): Statement | null {
  const actions = applied.map((index) => plan.steps[index]!.action);
  const taken = new Set(actions.flatMap((action) => disruptionOf(action, before.inventory).instanceIds));
  const existing = indexInventory(before.inventory).instances;
  // A fresh replacement is someone else's deploy, unless the plan can start a rollout that it does not name.
  const mayDeploy = actions.some(
    (action) => isCustomAction(action) || action.target.kind === 'resource' || settingsOf(action).fields,
  );
  const isNew = ({ id, version, generation, state, restarts }: Instance) => {
    const old = existing.get(id);
    if (old === undefined) return true;
    const isFresh = restarts === 0 && (state === 'starting' || state === 'running');
    return !mayDeploy && isFresh && (old.version !== version || old.generation !== generation);
  };
  const hasExited = ({ id, state, startedAtMs }: Instance) =>
    state === 'stopped' &&
    startedAtMs !== null &&
    startedAtMs !== existing.get(id)?.startedAtMs &&
    actions.some((action) => leavesInService(action) && action.target.id === id);
  // A patch is watched for minutes, in which some instance elsewhere in a large cluster always fails.
  const namespace = settingsOf(actions[0]!).fields?.patch.object.namespace;
  const isNear = (id: string) => !namespace || (id.split('/').at(-2) ?? namespace) === namespace;
  const watched =
    workloadsNearOrderedRollback(plan, before.inventory) ?? workloadsReachedByUndo(plan, before.inventory);
  // Instances that the plan restarts or adds are unready for a while, so they count as harmed only if they crash.
  const harmed = now.inventory.instances
    .filter(({ workloadId }) => watched?.has(workloadId) ?? true)
    .filter(({ id }) => isNear(id) && (taken.has(id) || !now.takenByOthers.has(id)))
    .filter(({ id }) => now.unhealthy.has(id) && !before.unhealthy.has(id) && !before.affected.has(id))
    .filter(
      (instance) =>
        instance.state === 'crash-looping' || hasExited(instance) || (!isNew(instance) && !taken.has(instance.id)),
    );
  if (harmed.length > [...before.unhealthy.difference(now.unhealthy)].filter(isNear).length)
    return statement('more-unhealthy', {
      instances: harmed.slice(0, 5).map(({ id }) => id),
      before: before.unhealthy.size,
      now: now.unhealthy.size,
    });
  for (const [slo, { level }] of now.slos) {
    const earlier = before.slos.get(slo);
    if (earlier === undefined) continue;
    const expected = earlier.level + Math.max(0, earlier.slopePerMs) * (now.atMs - before.atMs);
    if (level > Math.max(1, regressedFactor * expected)) return statement('slo-regressed', { slo, level, expected });
  }
  return null;
}
