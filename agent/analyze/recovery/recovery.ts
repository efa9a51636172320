import type { ReportedCondition } from '../../../model/conditions/condition.ts';
import { memberDownType } from '../../../model/conditions/member-down.ts';
import { type EntityRef, entityKey, isSameEntity } from '../../../model/entity.ts';
import { type InventoryPart, isInstanceReady, onlyRuntimeManaged } from '../../../model/inventory.ts';
import { type Signal, signalTraits } from '../../../model/signal.ts';
import { statement } from '../../../model/statement.ts';
import { isInInventory } from '../../monitor/inventory-index.ts';
import { isSourceSilent } from '../../monitor/monitor.ts';
import { snapshotListsEntity } from '../../monitor/owners.ts';
import { instancesToDetectMassLossMin } from '../detectors/data-quality.ts';
import { stageRecovery } from '../pipeline/stage-recovery.ts';
import type { AnalysisContext } from '../signals/finding.ts';
import {
  analysisContextFor,
  type RecoveryMeasurementsBySource,
  type RecoveryStatus,
  readyAndDesiredReplicas,
  tracksOfSignal,
} from './measurements.ts';
import { checkTelemetryRecovery } from './telemetry.ts';

/** After an agent start, history-based detectors and engines need this long to detect a fault again. */
export const warmUpMs = 90_000;
const historyBasedKinds: ReadonlySet<Signal['kind']> = new Set([
  'crash-looping',
  'leader-flapping',
  'data-frozen',
  'trend-to-limit',
  'log-new',
  'activity-stopped',
  'suspect-probe',
  'work-pauses',
  'new-errors',
  'alert',
  'condition',
]);

/**
 * Checks whether the subject of a signal has recovered. A cleared signal is not enough: detectors also go quiet without
 * data, after an agent restart, and while a replacement starts (docs/adr/0050).
 * @param workloadIds the workloads of the signal's incident
 */
export function checkSignalRecovery(
  all: RecoveryMeasurementsBySource,
  signal: Signal,
  workloadIds: readonly string[],
): RecoveryStatus {
  const context = analysisContextFor(all, signal);
  if (context === null) return statement('awaits-inventory');
  // Only the security detector decides when an intrusion is over, regardless of its host's state.
  if (signal.condition?.security !== undefined)
    return tracksOfSignal(all, signal).has(signal.id)
      ? statement('awaits-condition', { entity: signal.entity.id, kind: signal.kind })
      : 'recovered';
  const source = silentSourceOf(context, signal);
  if (source !== undefined) return statement('awaits-source', { source, entity: signal.entity.id });
  if (signal.condition?.type === memberDownType.id) return memberRecovery(context, signal.condition);
  const subject = stageRecovery(context, signal) ?? subjectRecovery(context, signal, workloadIds);
  if (subject !== null && typeof subject !== 'string') return subject;
  // The entity has not recovered if a detector sees the problem again, even if the problem has not yet lasted long
  // enough to raise a signal.
  const isFound = tracksOfSignal(all, signal).has(signal.id);
  const isReported = context.inventory.complaints?.some(
    (one) => one.kind === signal.kind && isSameEntity(one.entity, signal.entity),
  );
  if (isFound || isReported || isStillReported(context, signal) || isStillLogged(context, signal))
    return statement('awaits-condition', { entity: signal.entity.id, kind: signal.kind });
  if (subject !== null) return subject;
  const measured = checkTelemetryRecovery(all, context, signal);
  if (measured !== 'recovered') return measured;
  const { beganAtMs } = context.monitor;
  const needsHistory = historyBasedKinds.has(signal.kind) || signal.explanation.code === 'complaint';
  const isWarmingUp = signal.sinceMs < (beganAtMs ?? 0) && Math.abs(context.nowMs - (beganAtMs ?? 0)) < warmUpMs;
  return needsHistory && isWarmingUp ? statement('awaits-warm-up', { forMs: warmUpMs }) : 'recovered';
}

/**
 * Checks whether a member that was down is back. Disappearing from the engine's list is not enough, because engines
 * eventually drop dead members.
 */
function memberRecovery({ monitor }: AnalysisContext, { source, object }: ReportedCondition): RecoveryStatus {
  if (!monitor.integrations.some(({ name }) => name === source)) return 'removed';
  const identities = monitor.rawParts.get(source)?.part.identities;
  const endpoint = identities?.find(({ entity }) => entity.id === object.name)?.endpoint;
  if (endpoint?.isUp) return 'recovered';
  if (endpoint?.isRetired || endpoint?.isElastic) return 'removed';
  return statement('awaits-state', { entity: object.name, state: 'stopped' });
}

/**
 * True if the source still reports the signal's condition. After an agent restart, a condition can be reported but not
 * yet raised.
 */
function isStillReported({ monitor }: AnalysisContext, { condition }: Signal): boolean {
  const reported = condition && monitor.parts.get(condition.source)?.part.conditions;
  return reported?.some(({ key }) => key === condition!.key) ?? false;
}

/** Errors raise no signal while a replica starts, so a restart would seem to end them. */
function isStillLogged({ monitor, nowMs }: AnalysisContext, { condition, entity }: Signal): boolean {
  if (condition?.type !== 'errors-logged') return false;
  const errors = monitor.programs.services.get(entityKey(entity))?.errors.ongoing(nowMs);
  return errors?.isNew === true && errors.isPersistent();
}

function mentions(part: InventoryPart, entity: EntityRef): boolean {
  return (
    snapshotListsEntity(part, entity) ||
    [...(part.identities ?? []), ...(part.complaints ?? [])].some((one) => isSameEntity(one.entity, entity))
  );
}

/**
 * Finds a source that should report on the signal's entity but has gone silent. If a source has never reported, the
 * kinds of entity that it manages decide.
 */
function silentSourceOf({ monitor, inventory, nowMs }: AnalysisContext, signal: Signal): string | undefined {
  const { kind, entity, metric, explanation, trust } = signal;
  const silent = monitor.integrations.filter(
    ({ name, owns }) => owns.length > 0 && isSourceSilent(monitor, name, nowMs),
  );
  const reporter = monitor.integrations.find(({ name }) => name === signal.condition?.source)?.name;
  if (reporter !== undefined && isSourceSilent(monitor, reporter, nowMs)) return reporter;
  if (kind === 'data-stale' && entity.kind === 'cluster') return silent.find(({ name }) => name === metric)?.name;
  if (entity.kind === 'cluster') return undefined;
  return silent.find(({ name, owns, trust: level }) => {
    if (level !== 'engine' && trust === undefined) return false;
    const part = monitor.parts.get(name)?.part;
    if (part !== undefined) return mentions(part, entity);
    return explanation.code === 'complaint' || (owns.includes(entity.kind) && !isInInventory(entity, inventory));
  })?.name;
}

/**
 * Checks in the inventory whether the signal's entity has recovered or was removed. Returns null if the inventory alone
 * cannot tell.
 */
function subjectRecovery(
  context: AnalysisContext,
  signal: Signal,
  workloadIds: readonly string[],
): RecoveryStatus | null {
  const { inventory, topology, monitor } = context;
  const { entity, explanation, trust } = signal;
  if (explanation.code === 'instances-unlisted') {
    const [instances, workloads] = [onlyRuntimeManaged(inventory.instances), onlyRuntimeManaged(inventory.workloads)];
    if (instances.length + workloads.length === 0) return statement('awaits-instances');
    return 2 * instances.length > explanation.values.before ? null : 'removed';
  }
  // Resources are not in the inventory and are known only through their conditions.
  if (entity.kind === 'resource') return null;
  if (entity.kind === 'instance') {
    const instance = topology.instances.get(entity.id);
    if (instance !== undefined)
      return isInstanceReady(instance) ? null : workloadsRecovery(context, [instance.workloadId]);
    if (workloadIds.length > 0) return workloadsRecovery(context, workloadIds);
  }
  if (entity.kind === 'workload' && workloadIds.includes(entity.id)) {
    const recovery = workloadsRecovery(context, [entity.id]);
    // A workload that is only known by its telemetry has no replicas to count.
    const isUncounted = recovery === 'removed' && trust !== undefined && topology.workloads.has(entity.id);
    return recovery === 'recovered' || isUncounted ? null : recovery;
  }
  if (isInInventory(entity, inventory)) return stateRecovery(context, entity);
  // If an entity is known only from telemetry, its absence does not mean that it was removed. Its telemetry may just
  // have stopped.
  const wasListed = trust === undefined || (signalTraits[signal.kind].from === 'engine' && signal.kind !== 'condition');
  return wasListed && !monitor.parts.values().some(({ part }) => mentions(part, entity)) ? 'removed' : null;
}

export function workloadsRecovery(
  { topology, monitor, nowMs }: AnalysisContext,
  ids: readonly string[],
): RecoveryStatus {
  const all = ids.map((id) => readyAndDesiredReplicas(topology, id));
  const short = all.find(({ ready, desired }) => ready < desired);
  if (short !== undefined) return statement('awaits-replicas', short);
  if (all.some(({ desired }) => desired > 0)) return 'recovered';
  // An inventory that suddenly lists nothing is more likely broken than correct.
  const isBlind =
    onlyRuntimeManaged(topology.inventory.workloads).length === 0 &&
    monitor.baselineInstances(nowMs) >= instancesToDetectMassLossMin;
  return isBlind ? statement('awaits-instances') : 'removed';
}

function stateRecovery({ topology }: AnalysisContext, { kind, id }: EntityRef): RecoveryStatus | null {
  const state =
    kind === 'job' ? topology.jobs.get(id)?.state : kind === 'node' ? topology.nodes.get(id)?.state : undefined;
  if (state === 'stopped' || state === 'parked') return 'removed';
  if (state === 'succeeded') return 'recovered';
  return state === undefined || state === 'running' || state === 'ready'
    ? null
    : statement('awaits-state', { entity: id, state });
}
