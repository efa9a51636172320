import type { Instance } from '../../../model/inventory.ts';
import { statement } from '../../../model/statement.ts';
import type { GuardCheck } from '../../../model/verdict.ts';
import { gracefulExitCodes } from '../../knowledge/exits.ts';
import { findMissingDependency, inSyncCountOf } from '../../monitor/dependencies.ts';
import { topologyOf } from '../../monitor/topology.ts';
import { failedCheck, passedCheck } from '../check.ts';
import type { GuardContext } from '../guard-input.ts';
import { hasLastStartFailed, recoveryBatchSize } from '../recovery-pace.ts';
import { stoppedWithEngine } from '../stopped-with-engine.ts';
import { onlyRestoresCapacity } from '../waivers.ts';

/*
 * Limits that pace recovery from an outage: dependencies start first, batches grow while they succeed, and workloads
 * that may have been stopped on purpose need approval.
 */

/** Retry interval while a dependency is down. */
const retryMs = 2_000;

/** A workload starts only once its dependencies are up: a worker without its brokers would only fail again. */
export function checkDependenciesUp(context: GuardContext): GuardCheck {
  const name = 'limits.needs';
  if (!onlyRestoresCapacity(context)) return passedCheck(name, statement('gives-nothing-back'));
  const topology = topologyOf(context.facts.inventory);
  for (const workload of context.blast.workloads) {
    const lack = findMissingDependency(topology, workload);
    if (lack === null) continue;
    const why =
      lack.kind === 'workload'
        ? statement('needs-workload', { workload, needed: lack.id })
        : statement('needs-quorum', { workload, group: lack.id, inSync: lack.inSync, quorum: lack.quorum });
    return failedCheck(name, 'deny', 'GUARD_NEEDS', why, retryMs);
  }
  return passedCheck(name, statement('needs-met'));
}

/**
 * Limits how many instances start at once. Members needed to restore a quorum are exempt, because they only help
 * together.
 */
export function checkRecoveryPace(context: GuardContext): GuardCheck {
  const name = 'limits.recovery';
  const { facts, policy, plan, nowMs, blast } = context;
  if (!onlyRestoresCapacity(context)) return passedCheck(name, statement('gives-nothing-back'));
  const topology = topologyOf(facts.inventory);
  const canWait = (id: string) =>
    !(topology.groupsOfInstance.get(id) ?? []).some((group) => inSyncCountOf(group, topology) < group.quorum);
  const count = blast.instances.filter(canWait).length;
  const most = recoveryBatchSize(facts.history, policy.limits.recovery.atFirst, nowMs);
  if (count > 1 && hasLastStartFailed(facts.history, plan, nowMs)) {
    return failedCheck(name, 'ask', 'GUARD_ELSEWHERE', statement('first-group-failed', { count }));
  }
  const why = statement('started-at-once', { count, most });
  return count <= most ? passedCheck(name, why) : failedCheck(name, 'deny', 'GUARD_TARGETS_AT_ONCE', why);
}

/** Replicas that exit within this time of each other count as stopped together. */
const togetherMs = 60_000;

/**
 * Requires approval to start a workload whose replicas all shut down gracefully, as that may have been deliberate.
 * Workloads that stopped with their engine or machine are exempt.
 */
export function checkDeliberateShutdown(context: GuardContext): GuardCheck {
  const name = 'limits.orderlyStop';
  if (!onlyRestoresCapacity(context)) return passedCheck(name, statement('gives-nothing-back'));
  const topology = topologyOf(context.facts.inventory);
  const stopped = context.blast.workloads.find((id) => {
    const members = topology.instancesOfWorkload.get(id) ?? [];
    return members.length > 1 && stoppedTogether(members) && !members.every((one) => stoppedWithEngine(one, topology));
  });
  if (stopped === undefined) return passedCheck(name, statement('not-stopped-as-a-whole'));
  return failedCheck(name, 'ask', 'GUARD_ORDERLY_STOP', statement('stopped-as-a-whole', { workload: stopped }));
}

function stoppedTogether(members: readonly Instance[]): boolean {
  const ends = members.map(({ state, exits }) => (state === 'stopped' ? exits.at(-1) : undefined));
  if (!ends.every((end) => end !== undefined && gracefulExitCodes.has(end.code))) return false;
  const times = ends.map((end) => end!.atMs);
  return Math.max(...times) - Math.min(...times) <= togetherMs;
}
