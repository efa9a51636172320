import type { ActionSpec } from '../../model/actions.ts';
import type { ClusterSnapshot } from '../../model/simulation/cluster-snapshot.ts';
import { type Statement, statement } from '../../model/statement.ts';
import { calibrateFlowModel, type TwinCalibrationResult } from './calibrate.ts';
import type { FlowModel, TwinInstance } from './flow-model.ts';
import { isRequestSlo } from './request-slos.ts';

/**
 * Number of time steps before a rollout that are ignored when measuring the old version, because it was already
 * shutting down.
 */
const leavingSteps = 2;
/** Minimum age of a new version before its metrics are trusted to show that it is no worse than the previous one. */
const measuredAfterMs = 60_000;
/** The new version counts as worse below this share of the previous version's capacity. */
const worseBelow = 0.9;

/** Adds to the model the capacity that a workload's replicas had before the rollout began. */
export function withPreviousVersion(
  model: FlowModel,
  snapshot: ClusterSnapshot,
  workloadId: string,
): TwinCalibrationResult {
  const { inventory, atMs, stepMs, steps } = snapshot;
  const workload = inventory.workloads.find(({ id }) => id === workloadId);
  const ageMs = new Map(
    inventory.instances
      .filter((one) => one.workloadId === workloadId && one.version === workload?.version)
      .map(({ id, startedAtMs, exits }) => [id, atMs - (startedAtMs ?? exits[0]?.atMs ?? atMs)]),
  );
  const oldestMs = Math.max(...ageMs.values());
  // What a rollback does for requests and for worker pools is modelled with those.
  const own = model.instances.filter((instance) => instance.workloadId === workloadId);
  if (own.every(({ consumes, isPooled }) => consumes === -1 || isPooled)) return { ok: true, model };
  const asOf = steps - Math.ceil(oldestMs / stepMs) - leavingSteps;
  const before = ageMs.size > 0 && asOf > 0 ? calibrateFlowModel(snapshot, asOf) : null;
  const former = before?.ok ? before.model.instances.find(({ id }) => ageMs.has(id)) : undefined;
  if (former === undefined || former.consumes === -1 || former.healthyPerStep === 0)
    return { ok: false, why: statement('former-version-unknown') };
  // If consumers run below their capacity, blame the new version: only a rollback restores their throughput.
  const { efficiency } = model.queues[former.consumes]!;
  const renewed = model.instances.filter(({ id }) => ageMs.has(id));
  const worse = renewed.filter(({ perStep }) => perStep * efficiency < worseBelow * former.healthyPerStep);
  const isYoung = oldestMs < measuredAfterMs;
  if (isYoung && worse.length === 0 && renewed.some(({ works }) => works))
    return { ok: false, why: statement('new-version-unmeasured') };
  // Replicas that just started or are next to be replaced are assumed to perform like the measured ones.
  const typical = worse.toSorted((a, b) => a.perStep - b.perStep)[worse.length >> 1];
  const isRolling = workload?.rollout === 'rolling' || (isYoung && workload?.rollout === undefined);
  const asNew = (one: TwinInstance, like: TwinInstance, slowForMs: number): TwinInstance => {
    const perStep = like.perStep * efficiency;
    return { ...one, perStep, healthyPerStep: perStep, formerPerStep: former.healthyPerStep, slowForMs };
  };
  const instances = model.instances.map((one) => {
    const age = ageMs.get(one.id);
    if (age === undefined) return one.workloadId === workloadId && isRolling && typical ? asNew(one, typical, 0) : one;
    return asNew(one, age < measuredAfterMs && !worse.includes(one) ? (typical ?? one) : one, age);
  });
  const queues = model.queues.with(former.consumes, { ...model.queues[former.consumes]!, efficiency: 1 });
  const assumed = [
    statement('former-version-works'),
    ...(isRolling && typical ? [statement('rollout-completes')] : []),
  ];
  return { ok: true, model: { ...model, instances, queues, assumptions: [...model.assumptions, ...assumed] } };
}

/** Why the twin cannot rehearse a rollback in which it sees no difference between the versions; otherwise null. */
export function whyVersionsLookAlike(
  model: FlowModel,
  snapshot: ClusterSnapshot,
  { name, target }: ActionSpec,
): Statement | null {
  const own = model.instances.filter(({ workloadId }) => workloadId === target.id);
  if (name !== 'workload.rollback' || own.some(({ formerPerStep }) => formerPerStep !== undefined)) return null;
  const isWatched = own.some(({ isPooled }) => isPooled) || snapshot.slos.some(isRequestSlo);
  const isYoung = snapshot.inventory.instances.some(
    ({ workloadId, startedAtMs }) => workloadId === target.id && snapshot.atMs - (startedAtMs ?? 0) < measuredAfterMs,
  );
  return statement(isWatched && isYoung ? 'new-version-unmeasured' : 'former-version-unknown');
}
