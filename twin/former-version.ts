import type { ClusterPicture } from '../model/picture.ts';
import { stated } from '../model/statement.ts';
import { type Calibrated, calibrate } from './calibrate.ts';
import type { FlowInstance, FlowModel } from './flow-model.ts';

/** Steps before the first start of a new version in which the old one was on its way out. */
const leavingSteps = 2;
/** A version that is younger than this, and looks like the one before, may not have been scraped yet. */
const measuredAfterMs = 60_000;
/** Below this share of what the version before could do, the new one is measured to be worse. */
const worseBelow = 0.9;

/** The model with what a workload's replicas could do before the first of them got the new version. */
export function withFormerVersion(model: FlowModel, picture: ClusterPicture, workloadId: string): Calibrated {
  const { inventory, atMs, stepMs, steps } = picture;
  const workload = inventory.workloads.find(({ id }) => id === workloadId);
  const ageMs = new Map(
    inventory.instances
      .filter((one) => one.workloadId === workloadId && one.version === workload?.version)
      .map(({ id, startedAtMs, exits }) => [id, atMs - (startedAtMs ?? exits[0]?.atMs ?? atMs)]),
  );
  const oldestMs = Math.max(...ageMs.values());
  const asOf = steps - Math.ceil(oldestMs / stepMs) - leavingSteps;
  const before = ageMs.size > 0 && asOf > 0 ? calibrate(picture, asOf) : null;
  const former = before?.ok ? before.model.instances.find(({ id }) => ageMs.has(id)) : undefined;
  if (former === undefined || former.consumes === -1 || former.soundPerStep === 0)
    return { ok: false, why: stated('former-version-unknown') };
  // What holds its readers back is the new version: that goes with it, and never by itself.
  const { efficiency } = model.queues[former.consumes]!;
  const renewed = model.instances.filter(({ id }) => ageMs.has(id));
  const worse = renewed.filter(({ perStep }) => perStep * efficiency < worseBelow * former.soundPerStep);
  const isYoung = oldestMs < measuredAfterMs;
  if (isYoung && worse.length === 0 && renewed.some(({ works }) => works))
    return { ok: false, why: stated('new-version-unmeasured') };
  // Replicas that were just started, or are next in line, will do as those that have been measured.
  const typical = worse.toSorted((a, b) => a.perStep - b.perStep)[worse.length >> 1];
  const isRolling = workload?.rollout === 'rolling' || (isYoung && workload?.rollout === undefined);
  const asNew = (one: FlowInstance, like: FlowInstance, slowForMs: number): FlowInstance => {
    const perStep = like.perStep * efficiency;
    return { ...one, perStep, soundPerStep: perStep, formerPerStep: former.soundPerStep, slowForMs };
  };
  const instances = model.instances.map((one) => {
    const age = ageMs.get(one.id);
    if (age === undefined) return one.workloadId === workloadId && isRolling && typical ? asNew(one, typical, 0) : one;
    return asNew(one, age < measuredAfterMs && !worse.includes(one) ? (typical ?? one) : one, age);
  });
  const queues = model.queues.with(former.consumes, { ...model.queues[former.consumes]!, efficiency: 1 });
  const assumed = [stated('former-version-works'), ...(isRolling && typical ? [stated('rollout-completes')] : [])];
  return { ok: true, model: { ...model, instances, queues, assumptions: [...model.assumptions, ...assumed] } };
}
