import { actionDoes } from '../../../model/actions.ts';
import type { Instance } from '../../../model/inventory.ts';
import { statement } from '../../../model/statement.ts';
import type { GuardCheck } from '../../../model/verdict.ts';
import { actionsBefore } from '../../knowledge/attempts.ts';
import type { ActionHistoryEntry } from '../../knowledge/track-record.ts';
import {
  concurrentRestartsMax,
  dependenciesOf,
  downDependencyOf,
  readyReplicasOf,
} from '../../monitor/shared-cause.ts';
import { type Topology, topologyOf } from '../../monitor/topology.ts';
import { failedCheck } from '../check.ts';
import { affectedIds, type Effect } from '../effects.ts';
import type { GuardContext } from '../guard-input.ts';

/*
 * Name of the check that refuses restarts which cannot help, for example because a dependency is down (docs/adr/0018).
 */

const name = 'limits.sharedCause';
const retryMs = 2_000;
/** Time for readiness probes to notice that a dependency has started, ms. */
const reconnectMs = 45_000;
/**
 * An unsuccessful restart within this time before the current fault began is assumed to have been for the same cause.
 */
const sameCauseMs = 5 * 60_000;

export function checkSharedCause(context: GuardContext): GuardCheck[] {
  const topology = topologyOf(context.facts.inventory);
  const targets = affectedIds(context.targets, 'instance', 'interrupts').flatMap((id) =>
    unreadyTarget(id, topology, context),
  );
  const ofRestarts = [...Map.groupBy(targets, ({ workloadId }) => workloadId)].flatMap(
    ([workload, replicas]) => refuseRestarts(workload, replicas, topology, context) ?? [],
  );
  return [...ofRestarts, ...context.targets.flatMap((target) => refuseRollback(target, topology))].slice(0, 1);
}

/**
 * The running but unhealthy instance that an action restarts, if any. Replica group members are skipped, because the
 * quorum limit covers them.
 */
function unreadyTarget(id: string, topology: Topology, { facts }: GuardContext): Instance[] {
  const instance = topology.instances.get(id);
  if (instance?.state !== 'running' || topology.groupsOfInstance.has(instance.id)) return [];
  return facts.unhealthyInstances.has(instance.id) ? [instance] : [];
}

function refuseRestarts(
  workload: string,
  targets: readonly Instance[],
  topology: Topology,
  context: GuardContext,
): GuardCheck | null {
  const all = topology.instancesOfWorkload.get(workload) ?? [];
  const unready = all.filter(({ id }) => context.facts.unhealthyInstances.has(id)).length;
  // Allow the restart if only one replica is unready, because the cause is then not common to the whole workload.
  if (unready === 1 && all.length > 1) return null;
  const about = { workload, unready, replicas: all.length };
  const down = downDependencyOf(topology, workload);
  if (down !== undefined) {
    const why = statement('dependency-down', { ...about, dependency: down.id, desired: down.desired });
    return failedCheck(name, 'deny', 'GUARD_SHARED_CAUSE', why);
  }
  const back = dependenciesOf(topology, workload).find(({ id }) =>
    mayBeReconnecting(targets, readyReplicasOf(topology, id), context),
  );
  if (back !== undefined)
    return failedCheck(
      name,
      'deny',
      'GUARD_NEEDS',
      statement('dependency-just-back', { dependency: back.id }),
      retryMs,
    );
  const tried = all.length > 1 ? lastRestartBatch(workload, topology, context) : [];
  const instances = tried.map(({ target }) => target.id);
  if (tried.length > 0 && instances.every((id) => context.facts.unhealthyInstances.has(id))) {
    return tried[0]!.outcome === null
      ? failedCheck(name, 'deny', 'GUARD_IN_FLIGHT', statement('first-restart-unverified', { instances }), retryMs)
      : failedCheck(name, 'ask', 'GUARD_SHARED_CAUSE', statement('restart-did-not-help', { ...about, instances }));
  }
  const count = targets.length;
  const most = concurrentRestartsMax(all);
  if (count <= most) return null;
  return failedCheck(
    name,
    'deny',
    'GUARD_SHARED_CAUSE',
    statement('restart-group-too-large', { ...about, count, most }),
  );
}

/** @param ready the ready replicas of a dependency */
function mayBeReconnecting(
  targets: readonly Instance[],
  ready: readonly Instance[],
  { facts, nowMs }: GuardContext,
): boolean {
  const startsMs = ready.map(({ startedAtMs }) => startedAtMs ?? 0);
  // What still answered after the dependency had started, and then froze, is not waiting for it.
  const frozeLater =
    targets.every(({ id }) => facts.unresponsiveInstances?.has(id)) && facts.causeSinceMs > Math.max(...startsMs);
  return !frozeLater && ready.length > 0 && startsMs.every((atMs) => Math.abs(nowMs - atMs) < reconnectMs);
}

/** The workload's restarts by the most recent earlier plan, if that plan may have addressed the same cause. */
function lastRestartBatch(
  workloadId: string,
  { instances }: Topology,
  { facts, plan }: GuardContext,
): ActionHistoryEntry[] {
  const tried = actionsBefore(plan, facts.history, { by: 'agent', cause: plan.cause.kind }).filter((entry) => {
    const instance = instances.get(entry.target.id);
    const isRestart = entry.target.kind === 'instance' && actionDoes(entry.name, 'instance', 'interrupts');
    if (!isRestart || instance?.workloadId !== workloadId) return false;
    // Count a successful restart only if it happened after the current cause began.
    if (entry.outcome === 'succeeded') return entry.atMs >= facts.causeSinceMs;
    // Skip a restart that never happened because its plan was aborted.
    if (entry.outcome === 'error' && (instance.startedAtMs ?? entry.atMs) < entry.atMs) return false;
    return entry.incidentId === plan.incidentId || entry.atMs >= facts.causeSinceMs - sameCauseMs;
  });
  return tried.filter(({ decisionId }) => decisionId === tried.at(-1)!.decisionId);
}

function refuseRollback({ entity, sets }: Effect, { workloads }: Topology): GuardCheck[] {
  const workload = workloads.get(entity.id);
  if (workload?.sameDefect === undefined) return [];
  if (sets.version !== workload.previousVersion) return [];
  const why = statement('rollback-cannot-help', { workload: workload.id, defect: workload.sameDefect });
  return [failedCheck('limits.sameDefect', 'deny', 'GUARD_SAME_DEFECT', why)];
}
