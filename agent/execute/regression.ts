import { bringsInstanceUp, isCustomAction, leavesInService, settingsOf } from '../../model/actions.ts';
import type { Instance, Inventory } from '../../model/inventory.ts';
import type { Plan } from '../../model/plan.ts';
import { type Statement, statement } from '../../model/statement.ts';
import { withAllCallees, withAllCallers } from '../analyze/services/service-graph.ts';
import { disruptionOf } from '../guard/disruption.ts';
import { indexInventory } from '../monitor/inventory-index.ts';
import { topologyOf } from '../monitor/topology.ts';
import type { ClusterHealth } from './cluster-snapshot.ts';
import { type Execution, type ExecutionTransitionContext, reasonWithDetail } from './execution.ts';
import { healthScopeOf } from './judge-trial.ts';
import { isRollback } from './plan-purpose.ts';
import { finishExecution } from './record-outcome.ts';
import { secondFaultOf } from './trial-evidence.ts';
import { failExecution } from './undo.ts';

/*
 * Detects proposed plans that make the cluster less healthy than it was before their first step. Playbook plans are not
 * checked this way, because playbooks are reviewed in advance.
 */

/** How long a regression must last, so that one bad scrape does not trigger an undo, in ms. */
const confirmMs = 10_000;
/** How long a step is watched before the next one begins, ms. */
const observationMs = 15_000;
/**
 * An SLO has regressed if it is violated and its metric is this many times worse than the trend before the plan
 * predicted.
 */
const regressedFactor = 2;

/** Undoes a proposed (non-playbook) plan that has made the cluster less healthy. */
export function undoProposalIfRegressed(turn: ExecutionTransitionContext): void {
  const { execution, context } = turn;
  const { plan, purpose, phase, applied } = execution;
  if (plan.proposal === undefined || purpose !== 'apply' || (phase !== 'checking' && phase !== 'verifying')) return;
  const now = context.health?.(plan) ?? null;
  // After an agent restart, the first health reading becomes the baseline.
  if (execution.actionsSent === 0 || execution.healthBefore === null) execution.healthBefore = now;
  if (now === null || applied.length === 0) return;
  const why = regressionOf(execution, execution.healthBefore!, withoutUnrelatedSlos(turn, now));
  execution.regressedAtMs = why === null ? null : (execution.regressedAtMs ?? context.nowMs);
  if (why === null || context.nowMs - (execution.regressedAtMs ?? context.nowMs) < confirmMs) return;
  // Other changes can overload a dependency, and are undone. A rollback or a restart brings only what ran before.
  const bringsNothingNew = plan.steps.every(({ action }) => isRollback(action) || bringsInstanceUp(action.name));
  const scope = bringsNothingNew ? healthScopeOf(context) : null;
  const secondFault = scope && execution.goal && secondFaultOf(plan, execution.goal, scope);
  if (secondFault) finishExecution(turn, 'inconclusive', 'not-needed', secondFault);
  else failExecution(turn, { result: 'failed', why: reasonWithDetail('STEP_REGRESSED', why) });
}

/**
 * Pauses between the steps of a proposed (non-playbook) plan, so that harm from one step shows before the next begins.
 * @returns whether the next step must keep waiting
 */
export function awaitObservationPeriod({ execution, context }: ExecutionTransitionContext): boolean {
  const { plan, purpose, stepIndex, applied, lastEffectAtMs, regressedAtMs } = execution;
  if (plan.proposal === undefined || purpose !== 'apply' || applied.length === 0 || applied.includes(stepIndex))
    return false;
  if (regressedAtMs === null && context.nowMs >= lastEffectAtMs + observationMs) return false;
  execution.stepBeganAtMs = context.nowMs;
  execution.nextAtMs = Math.max(context.nowMs + 2_000, lastEffectAtMs + observationMs);
  return true;
}

/**
 * The targets of a person's rollback and their direct neighbors; null for any other plan. Its undo would deploy the
 * rejected release again, which a fault elsewhere does not justify.
 */
function workloadsNearOrderedRollback({ proposal, steps }: Plan, inventory: Inventory): Set<string> | null {
  if (proposal?.source !== 'person' || steps.some(({ action }) => !isRollback(action))) return null;
  const { instances } = indexInventory(inventory);
  const targets = steps.map(({ action }) => action.target.id);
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

/** A restart cannot reach a service that neither calls its target nor is called by it. */
function withoutUnrelatedSlos(
  { execution: { plan, goal }, context }: ExecutionTransitionContext,
  health: ClusterHealth,
): ClusterHealth {
  const analyzed = context.telemetry?.analysis.context;
  if (!analyzed || !goal || !plan.steps.every(({ action }) => bringsInstanceUp(action.name))) return health;
  const related = withAllCallers(analyzed.topology, goal.changedIds).union(
    withAllCallees(analyzed.topology, goal.changedIds),
  );
  const unrelated = analyzed.slos.filter(({ entity }) => entity.kind === 'workload' && !related.has(entity.id));
  return { ...health, slos: new Map([...health.slos].filter(([id]) => !unrelated.some((slo) => slo.id === id))) };
}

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
