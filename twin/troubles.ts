import type { ClusterPicture } from '../model/picture.ts';
import type { Plan } from '../model/plan.ts';
import { type Statement, stated } from '../model/statement.ts';
import type { Calibrated } from './calibrate.ts';
import type { FlowModel } from './flow-model.ts';
import { withFormerVersion } from './former-version.ts';
import { withHotKey } from './hot-key.ts';

/** The model with the trouble in it that a plan is for, where flows alone do not show it. */
export function withTrouble(model: FlowModel, picture: ClusterPicture, { cause, steps }: Plan): Calibrated {
  const orElse = (found: FlowModel | null, why: Statement): Calibrated =>
    found === null ? { ok: false, why } : { ok: true, model: found };
  const targetOf = (name: string) => steps.find(({ action }) => action.name === name)?.action.target.id;
  const rolledBack = targetOf('workload.rollback');
  if (rolledBack !== undefined) return withFormerVersion(model, picture, rolledBack);
  if (cause.kind === 'hot-key') return orElse(withHotKey(model, picture), stated('keys-unknown'));
  if (cause.kind === 'poison-message') return orElse(withStuckMessage(model), stated('messages-unknown'));
  if (cause.kind === 'packet-loss' && model.instances.every(({ link }) => link === undefined))
    return { ok: false, why: stated('about', { what: cause.kind, why: stated('packet-loss-unknown') }) };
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
