import type { ProcessExit } from '../../../model/cluster/inventory-terms.ts';
import { listChanges } from '../../../model/collections/list-changes.ts';
import { memoizeWeak } from '../../../model/collections/memoize.ts';
import type { EntityRef } from '../../../model/entity.ts';
import {
  type Instance,
  type InstanceState,
  type Inventory,
  isInstanceReady,
  onlyRuntimeManaged,
  type Workload,
} from '../../../model/inventory.ts';
import type { EventName } from '../../../model/observation.ts';
import type { Signal } from '../../../model/signal.ts';
import { type Statement, statement } from '../../../model/statement.ts';
import { isReplicaCatchingUp } from '../../monitor/catching-up.ts';
import { eventsAbout } from '../../monitor/event-queues.ts';
import { indexInventory, isInInventory } from '../../monitor/inventory-index.ts';
import { startTimeOf } from '../../monitor/start-time.ts';
import type { Topology } from '../../monitor/topology.ts';
import { servicesBehind } from '../services/service-graph.ts';
import type { AnalysisContext, Finding } from '../signals/finding.ts';
import { pendingReasonStatement } from './engine-reported-faults.ts';

/** Remembers the instances seen so far, so that findings can name an instance after the engine stops listing it. */
export class KnownInstances extends Map<string, KnownInstance> {
  /** The instance list from the previous check. While the list is unchanged, the map needs no update. */
  listed: readonly Instance[] = [];
  listedAtMs = 0;
  /** The entries that are no longer listed. */
  readonly gone = new Map<string, KnownInstance>();

  override delete(id: string): boolean {
    this.gone.delete(id);
    return super.delete(id);
  }
}

interface KnownInstance {
  workloadId: string;
  /** When the instance was last listed; infinite while it still is. */
  lastSeenMs: number;
  /** When its state was last unknown, for example during a network partition; 0 if never. */
  unknownAtMs: number;
  /** The start time of its latest run that was seen ready. */
  readyRunAtMs?: number | null;
}

// Grace period after a start before an instance's health check counts.
const startGraceMs = 10_000;
// An instance that has been gone for longer than this is forgotten.
const forgetAfterMs = 3_600_000;
const stillListed = Number.POSITIVE_INFINITY;

/** Findings from engine-reported instance state: stopped, killed, paused, disconnected, not ready or missing. */
export function findInstanceStates(context: AnalysisContext, known: KnownInstances): Finding[] {
  const { instances } = context.inventory;
  if (instances !== known.listed) relist(known, context);
  known.listedAtMs = context.nowMs;
  const findings = unhealthyOf(instances).flatMap((instance) => {
    if (instance.state === 'unknown') known.get(instance.id)!.unknownAtMs = context.nowMs;
    return statesOf(context, instance);
  });
  return [...findings, ...findMissingMembers(context, known)];
}

/**
 * Returns the unhealthy containers, pods and units. Servers known only from a data engine's member list are skipped;
 * they raise `member-down` instead.
 */
const unhealthyOf = memoizeWeak((instances: readonly Instance[]) =>
  onlyRuntimeManaged(instances).filter(
    ({ state, networkAttached, ready, unreadyByDesign }) =>
      !unreadyByDesign && (state !== 'running' || !networkAttached || ready === false),
  ),
);

function relist(known: KnownInstances, { inventory, topology }: AnalysisContext): void {
  for (const [id, { lastSeenMs }] of known.gone) if (known.listedAtMs - lastSeenMs > forgetAfterMs) known.delete(id);
  const { added, removed } = listChanges(known.listed, inventory.instances);
  for (const { id } of removed) {
    const last = known.get(id);
    if (last?.lastSeenMs !== stillListed || topology.instances.has(id)) continue;
    last.lastSeenMs = known.listedAtMs;
    known.gone.set(id, last);
  }
  for (const instance of onlyRuntimeManaged(added)) {
    const { id, workloadId } = instance;
    known.gone.delete(id);
    const last = known.get(id) ?? { workloadId, lastSeenMs: stillListed, unknownAtMs: 0 };
    last.workloadId = workloadId;
    last.lastSeenMs = stillListed;
    if (isInstanceReady(instance)) last.readyRunAtMs = instance.startedAtMs;
    known.set(id, last);
  }
  known.listed = inventory.instances;
}

/** Workloads that have fewer instances than desired, or have instances that are terminating or evicted. */
const mayBeShort = memoizeWeak((instancesOfWorkload: Topology['instancesOfWorkload']) =>
  memoizeWeak((workloads: readonly Workload[]) =>
    workloads.filter(({ id, desired }) => {
      const members = instancesOfWorkload.get(id) ?? [];
      return members.length < desired || members.some(({ state }) => isLeaving.has(state));
    }),
  ),
);

/**
 * Finds workloads with fewer instances than desired, in any state, and names the missing ones if they were seen before.
 */
function findMissingMembers({ topology, nowMs }: AnalysisContext, known: KnownInstances): Finding[] {
  // A terminating instance still counts during its grace period, because not every engine starts a replacement before
  // it exits.
  const isPresent = ({ state, graceEndsAtMs = 0 }: Instance) => !isLeaving.has(state) || nowMs < graceEndsAtMs;
  const suspects = mayBeShort(topology.instancesOfWorkload)(topology.inventory.workloads);
  return suspects.flatMap(({ id, desired, pending, rollout, awaitsReadiness }): Finding[] => {
    const there = (topology.instancesOfWorkload.get(id) ?? []).filter(isPresent).length;
    // The engine has its own reason for not creating them, so they were not removed.
    if (there >= desired || pending !== undefined || rollout === 'rolling' || awaitsReadiness) return [];
    const unlisted: string[] = [];
    known.forEach(({ workloadId, lastSeenMs }, name) => {
      if (lastSeenMs !== stillListed && workloadId === id && nowMs - lastSeenMs <= forgetAfterMs) unlisted.push(name);
    });
    const gone = unlisted.slice(-(desired - there));
    const explanation = statement('members-exist', { there, desired, gone });
    const entity = { kind: 'workload', id } as const;
    const finding = { kind: 'members-missing', entity, metric: null, sinceMs: null, score: 10, explanation } as const;
    return [{ ...finding, severity: 'critical', model: 'inventory' }];
  });
}

const isLeaving: ReadonlySet<InstanceState> = new Set(['terminating', 'evicted']);

function statesOf(context: AnalysisContext, instance: Instance): Finding[] {
  const { id } = instance;
  switch (instance.state) {
    case 'stopped':
      return instance.stoppedBy !== 'operator' && isShort(context, instance.workloadId)
        ? stoppedFindings(context, instance)
        : [];
    case 'paused':
      return [instanceFinding(context, 'paused', id, 'critical', statement('frozen'), 'instance.paused')];
    case 'unknown':
      if (context.topology.nodes.get(instance.nodeId ?? '')?.isUnreachable) return [];
      return [instanceFinding(context, 'not-ready', id, 'warning', statement('state-unknown'), null)];
    case 'pending':
      if (instance.pending?.awaitedNode !== undefined) return [];
      return [instanceFinding(context, 'pending', id, 'critical', pendingReasonStatement(instance.pending), null)];
    case 'terminating':
      return [instanceFinding(context, 'stuck-terminating', id, 'warning', statement('ends-not'), null)];
    case 'starting':
    // Crash loops are reported by `findCrashLoops`.
    case 'crash-looping':
    // An evicted instance is reported by `findMissingMembers` until it is replaced.
    case 'evicted':
      return [];
    case 'running':
      break;
  }
  const findings: Finding[] = [];
  if (!instance.networkAttached) {
    findings.push(
      instanceFinding(context, 'unreachable', id, 'critical', statement('network-detached'), 'network.disconnected'),
    );
  }
  const startedAtMs = startTimeOf(context.monitor, instance, context.nowMs);
  const settled = startedAtMs === null || context.nowMs - startedAtMs >= startGraceMs;
  if (instance.ready === false && settled && !isReplicaCatchingUp(context.monitor, id, context.nowMs)) {
    findings.push(
      instanceFinding(context, 'not-ready', id, 'critical', statement('health-check-fails'), 'instance.health-changed'),
    );
  }
  return findings;
}

/** The last exit of a stopped instance; undefined if it is running or the engine reports no exit. */
export function lastExitOfStoppedInstance(instance: Instance | undefined): ProcessExit | undefined {
  return instance?.state === 'stopped' ? instance.exits.at(-1) : undefined;
}

function stoppedFindings(context: AnalysisContext, instance: Instance): Finding[] {
  const { workloadId, memoryLimitBytes: limitBytes } = instance;
  const last = lastExitOfStoppedInstance(instance);
  const [running, desired] = [runningOf(context, workloadId), desiredOf(context, workloadId)];
  const stopped = statement('stopped', { exitCode: last?.code ?? null, running, desired });
  const found = instanceFinding(context, 'missing', instance.id, 'critical', stopped, 'instance.died');
  // If the instance exited before the agent started, date the finding from that exit. The agent then does not wait
  // again before it reacts.
  const wasDead = found.sinceMs === null && last !== undefined && last.atMs < (context.monitor.beganAtMs ?? 0);
  const missing = wasDead ? { ...found, sinceMs: last.atMs } : found;
  if (last?.reason !== 'out-of-memory') return [missing];
  const killed = statement('killed-at-memory-limit', { limitBytes });
  return [
    missing,
    instanceFinding(context, 'killed-for-memory', instance.id, 'critical', killed, 'instance.killed-for-memory'),
  ];
}

/** Whether fewer instances run than desired. A stopped instance that is no longer needed is not missing. */
function isShort(context: AnalysisContext, workloadId: string): boolean {
  return runningOf(context, workloadId) < desiredOf(context, workloadId);
}

function desiredOf(context: AnalysisContext, workloadId: string): number {
  return context.topology.workloads.get(workloadId)?.desired ?? 0;
}

function runningOf(context: AnalysisContext, workloadId: string): number {
  const members = context.topology.instancesOfWorkload.get(workloadId) ?? [];
  return members.filter(({ state }) => state !== 'stopped' && !isLeaving.has(state)).length;
}

function instanceFinding(
  context: AnalysisContext,
  kind: Finding['kind'],
  instanceId: string,
  severity: Signal['severity'],
  explanation: Statement,
  event: EventName | null,
): Finding {
  const entity: EntityRef = { kind: 'instance', id: instanceId };
  const sinceMs = event === null ? null : lastEventMs(context, instanceId, event);
  return { kind, entity, metric: null, sinceMs, score: 10, severity, model: 'inventory', explanation };
}

/** Returns when the engine last reported this event for the instance; null if it did not. */
function lastEventMs(context: AnalysisContext, instanceId: string, name: EventName): number | null {
  const event = eventsAbout(context.monitor, instanceId).findLast(
    (e) => e.name === name && e.entity.kind === 'instance',
  );
  return event?.observedAtMs ?? null;
}

/** A metrics server goes on listing what an engine has seen deleted. */
export function isKnownToEngine(observed: Topology, entity: EntityRef, engine: Inventory): boolean {
  const wasDeleted = (id: string) =>
    !indexInventory(engine).workloads.has(id) &&
    engine.recordedChanges?.some(
      ({ verb, ended, workloadIds }) => verb === 'deleted' && !ended && workloadIds.includes(id),
    );
  return isInInventory(entity, engine) || servicesBehind(observed, entity).some(wasDeleted);
}
