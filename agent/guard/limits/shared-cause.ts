import type { ActionSpec } from '../../../model/actions.ts';
import type { Instance } from '../../../model/inventory.ts';
import { stated } from '../../../model/statement.ts';
import type { Check } from '../../../model/verdict.ts';
import type { PastAction } from '../../knowledge/track-record.ts';
import { dependenciesOf, downDependencyOf, readyReplicasOf, restartGroupMax } from '../../monitor/shared-cause.ts';
import { type Topology, topologyOf } from '../../monitor/topology.ts';
import { refused } from '../check.ts';
import type { Judged } from '../guard-input.ts';

/* An action must be able to reach the cause (docs/adr/0049). These limits only appear in a verdict where they refuse. */

const name = 'limits.sharedCause';
/** When to check again, ms. */
const againMs = 2_000;
/** Time for readiness probes to notice that a dependency has started, ms. */
const reconnectMs = 45_000;
/** A restart that failed this long before a replica turned unready may have met the same cause, ms. */
const sameCauseMs = 5 * 60_000;

export function checkSharedCause(judged: Judged): Check[] {
  const topology = topologyOf(judged.facts.inventory);
  const targets = judged.actions.flatMap((action) => unreadyTarget(action, topology, judged));
  const ofRestarts = [...Map.groupBy(targets, ({ workloadId }) => workloadId)].flatMap(
    ([workload, { length }]) => refuseRestarts(workload, length, topology, judged) ?? [],
  );
  return [...ofRestarts, ...judged.actions.flatMap((action) => refuseRollback(action, topology))].slice(0, 1);
}

/** Members of a replica group are left to its quorum: one may only become ready together with the next. */
function unreadyTarget({ name, target }: ActionSpec, topology: Topology, { facts }: Judged): Instance[] {
  const instance = name === 'instance.restart' ? topology.instances.get(target.id) : undefined;
  if (instance?.state !== 'running' || topology.groupsOfInstance.has(instance.id)) return [];
  return facts.unhealthyInstances.has(instance.id) ? [instance] : [];
}

function refuseRestarts(workload: string, count: number, topology: Topology, judged: Judged): Check | null {
  const all = topology.instancesOfWorkload.get(workload) ?? [];
  const unready = all.filter(({ id }) => judged.facts.unhealthyInstances.has(id)).length;
  // One replica that differs from its ready peers has a cause of its own.
  if (unready === 1 && all.length > 1) return null;
  const about = { workload, unready, replicas: all.length };
  const down = downDependencyOf(topology, workload);
  if (down !== undefined) {
    const why = stated('dependency-down', { ...about, dependency: down.id, desired: down.desired });
    return refused(name, 'deny', 'GUARD_SHARED_CAUSE', why);
  }
  const back = dependenciesOf(topology, workload).find(({ id }) => hasJustStarted(id, topology, judged));
  if (back !== undefined)
    return refused(name, 'deny', 'GUARD_NEEDS', stated('dependency-just-back', { dependency: back.id }), againMs);
  const tried = all.length > 1 ? lastGroup(workload, topology, judged) : [];
  const instances = tried.map(({ target }) => target.id);
  if (tried.length > 0 && instances.every((id) => judged.facts.unhealthyInstances.has(id))) {
    return tried[0]!.outcome === null
      ? refused(name, 'deny', 'GUARD_IN_FLIGHT', stated('first-restart-unverified', { instances }), againMs)
      : refused(name, 'ask', 'GUARD_SHARED_CAUSE', stated('restart-did-not-help', { ...about, instances }));
  }
  const most = restartGroupMax(all);
  if (count <= most) return null;
  return refused(name, 'deny', 'GUARD_SHARED_CAUSE', stated('restart-group-too-large', { ...about, count, most }));
}

function hasJustStarted(workloadId: string, topology: Topology, { nowMs }: Judged): boolean {
  const ready = readyReplicasOf(topology, workloadId);
  return ready.length > 0 && ready.every(({ startedAtMs }) => Math.abs(nowMs - (startedAtMs ?? 0)) < reconnectMs);
}

/** The restarts of the last other plan that tried the same on this workload, against what may be the same cause. */
function lastGroup(workloadId: string, { instances }: Topology, { facts, plan }: Judged): PastAction[] {
  const tried = facts.history.filter((past) => {
    const instance = instances.get(past.target.id);
    if (past.by !== 'agent' || past.name !== 'instance.restart' || instance?.workloadId !== workloadId) return false;
    if (past.decisionId === plan.decisionId || past.cause !== plan.cause.kind) return false;
    // A success says nothing about what began after it, unless it has not lasted beside replicas that stayed unready.
    if (past.outcome === 'succeeded') return past.atMs >= facts.causeSinceMs;
    // The plan broke off, and this call had no effect.
    if (past.outcome === 'error' && (instance.startedAtMs ?? past.atMs) < past.atMs) return false;
    return past.incidentId === plan.incidentId || past.atMs >= facts.causeSinceMs - sameCauseMs;
  });
  return tried.filter(({ decisionId }) => decisionId === tried.at(-1)!.decisionId);
}

function refuseRollback({ name, target, params }: ActionSpec, { workloads }: Topology): Check[] {
  const workload = workloads.get(target.id);
  if (name !== 'workload.rollback' || workload?.sameDefect === undefined) return [];
  if (params.toVersion !== workload.previousVersion) return [];
  const why = stated('rollback-cannot-help', { workload: workload.id, defect: workload.sameDefect });
  return [refused('limits.sameDefect', 'deny', 'GUARD_SAME_DEFECT', why)];
}
