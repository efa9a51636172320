import type { Plan } from '../../model/plan.ts';
import type { ClusterSnapshot } from '../../model/simulation/cluster-snapshot.ts';
import { type Statement, statement } from '../../model/statement.ts';
import type { TwinCalibrationResult } from './calibrate.ts';
import type { FlowModel } from './flow-model.ts';
import { withHotKey } from './hot-key.ts';
import { withPreviousVersion } from './previous-version.ts';

/**
 * Adds the fault that a plan addresses to the twin's model, if throughput metrics alone do not reveal it, as with a hot
 * key or a poison message.
 */
export function withModelledFault(
  model: FlowModel,
  snapshot: ClusterSnapshot,
  { cause, steps }: Plan,
): TwinCalibrationResult {
  const orElse = (found: FlowModel | null, why: Statement): TwinCalibrationResult =>
    found === null ? { ok: false, why } : { ok: true, model: found };
  const targetOf = (name: string) => steps.find(({ action }) => action.name === name)?.action.target.id;
  if (cause.kind === 'planned-give-back') return { ok: true, model: withLastingLoad(model) };
  const rolledBack = targetOf('workload.rollback');
  if (rolledBack !== undefined) return withPreviousVersion(model, snapshot, rolledBack);
  if (cause.kind === 'hot-key') return orElse(withHotKey(model, snapshot), statement('keys-unknown'));
  if (cause.kind === 'poison-message') return orElse(withStuckMessage(model), statement('messages-unknown'));
  if (cause.kind === 'packet-loss' && model.instances.every(({ link }) => link === undefined))
    return { ok: false, why: statement('about', { what: cause.kind, why: statement('packet-loss-unknown') }) };
  const cleared = targetOf('storage.reclaim');
  if (cleared !== undefined) return orElse(withReclaimable(model, cleared), statement('disks-unknown'));
  return { ok: true, model };
}

/**
 * Marks a partition as blocked by a poison message. That message is the queue's oldest, so its age tells when the
 * blockage began.
 */
function withStuckMessage(model: FlowModel): FlowModel | null {
  const queues = model.queues.map((queue, q) => {
    const isStuck = model.inventory.queues[q]!.stuckMessageId !== undefined && queue.partitions !== null;
    return isStuck ? { ...queue, stuckFromMs: -queue.ageMs, efficiency: 1 } : queue;
  });
  if (queues.every(({ stuckFromMs }) => stuckFromMs > 0)) return null;
  // The consumer that fails on the poison message only appears to be slow.
  const instances = model.instances.map((one) =>
    one.consumes !== -1 && queues[one.consumes]!.stuckFromMs <= 0 ? { ...one, perStep: one.healthyPerStep } : one,
  );
  return { ...model, instances, queues };
}

/** A give-back must fit the present load. It neither counts on a surge ending, nor waits for a past one to return. */
function withLastingLoad(model: FlowModel): FlowModel {
  const queues = model.queues.map((queue) => ({
    ...queue,
    arrivals: { ...queue.arrivals, before: queue.arrivals.level },
  }));
  return { ...model, queues };
}

function withReclaimable(model: FlowModel, nodeId: string): FlowModel | null {
  const isFilling = model.nodes.some(({ id, growthPerStep }) => id === nodeId && growthPerStep > 0);
  return isFilling ? { ...model, assumptions: [...model.assumptions, statement('written-is-reclaimed')] } : null;
}
