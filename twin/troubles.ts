import type { ClusterPicture } from '../model/picture.ts';
import type { Plan } from '../model/plan.ts';
import { type Statement, stated } from '../model/statement.ts';
import { type Calibrated, calibrate } from './calibrate.ts';
import type { FlowModel } from './flow-model.ts';
import { withHotKey } from './hot-key.ts';

/** The model with the trouble in it that a plan is for, where flows alone do not show it. */
export function withTrouble(model: FlowModel, picture: ClusterPicture, { cause, steps }: Plan): Calibrated {
  const orElse = (found: FlowModel | null, why: Statement): Calibrated =>
    found === null ? { ok: false, why } : { ok: true, model: found };
  const targetOf = (name: string) => steps.find(({ action }) => action.name === name)?.action.target.id;
  const rolledBack = targetOf('workload.rollback');
  if (rolledBack !== undefined)
    return orElse(withFormerVersion(model, picture, rolledBack), stated('former-version-unknown'));
  if (cause.kind === 'hot-key') return orElse(withHotKey(model, picture), stated('keys-unknown'));
  if (cause.kind === 'poison-message') return orElse(withStuckMessage(model), stated('messages-unknown'));
  const cleared = targetOf('storage.reclaim');
  if (cleared !== undefined) return orElse(withReclaimable(model, cleared), stated('disks-unknown'));
  return { ok: true, model };
}

/** The message that the engine names is the oldest: its partition has stood for as long as that has waited. */
function withStuckMessage(model: FlowModel): FlowModel | null {
  const queues = model.queues.map((queue, q) => {
    const isStuck = model.inventory.queues[q]!.stuckMessageId !== undefined && queue.partitions !== null;
    return isStuck ? { ...queue, stuckFromMs: -queue.ageMs, efficiency: 1 } : queue;
  });
  if (queues.every(({ stuckFromMs }) => stuckFromMs > 0)) return null;
  // The reader that chokes on it only looks slow.
  const instances = model.instances.map((one) =>
    one.consumes !== -1 && queues[one.consumes]!.stuckFromMs <= 0 ? { ...one, perStep: one.soundPerStep } : one,
  );
  return { ...model, instances, queues };
}

function withReclaimable(model: FlowModel, nodeId: string): FlowModel | null {
  const isFilling = model.nodes.some(({ id, growthPerStep }) => id === nodeId && growthPerStep > 0);
  return isFilling ? { ...model, assumptions: [...model.assumptions, stated('written-is-reclaimed')] } : null;
}

/** Steps before the first start of a new version in which the old one was on its way out. */
const leavingSteps = 2;

/** What the members could do before the first of them got the new version; null where that is too long ago. */
function withFormerVersion(model: FlowModel, picture: ClusterPicture, workloadId: string): FlowModel | null {
  const { inventory, atMs, stepMs, steps } = picture;
  const version = inventory.workloads.find(({ id }) => id === workloadId)?.version;
  const ageMs = new Map(
    inventory.instances
      .filter((one) => one.workloadId === workloadId && one.version === version)
      .map(({ id, startedAtMs, exits }) => [id, atMs - (startedAtMs ?? exits[0]?.atMs ?? atMs)]),
  );
  const asOf = steps - Math.ceil(Math.max(...ageMs.values()) / stepMs) - leavingSteps;
  const before = ageMs.size > 0 && asOf > 0 ? calibrate(picture, asOf) : null;
  const former = before?.ok ? before.model.instances.find(({ id }) => ageMs.has(id)) : undefined;
  if (former === undefined || former.consumes === -1 || former.soundPerStep === 0) return null;
  // What holds its readers back is the new version: that goes with it, and never by itself.
  const { efficiency } = model.queues[former.consumes]!;
  const instances = model.instances.map((one) => {
    const slowForMs = ageMs.get(one.id);
    const perStep = one.perStep * efficiency;
    const isNew = slowForMs !== undefined;
    return isNew ? { ...one, perStep, soundPerStep: perStep, formerPerStep: former.soundPerStep, slowForMs } : one;
  });
  const queues = model.queues.with(former.consumes, { ...model.queues[former.consumes]!, efficiency: 1 });
  return { ...model, instances, queues, assumptions: [...model.assumptions, stated('former-version-works')] };
}
