import type { ActionSpec } from '../../model/actions.ts';
import { statement } from '../../model/statement.ts';
import type { TwinCalibrationResult } from './calibrate.ts';
import { callPathOf, removesReplicas, workloadOfTarget } from './dependencies.ts';
import type { FlowModel, TwinInstance, WorkerPool } from './flow-model.ts';

/** Sets what the workers of each pool do once a plan has restarted, added or rolled them back. */
export function withPoolRemedies(model: FlowModel, actions: readonly ActionSpec[]): TwinCalibrationResult {
  if (model.queues.every(({ pool }) => pool === undefined)) return { ok: true, model };
  const { inventory } = model;
  const actionsOn = (ids: readonly string[]) =>
    actions.filter(({ target }) => ids.includes(workloadOfTarget(inventory, target) ?? ''));
  const assumptions = [...model.assumptions];
  const instances = [...model.instances];
  const queues = [...model.queues];
  for (const [q, queue] of model.queues.entries()) {
    const { id, pool, readers } = queue;
    if (pool === undefined) continue;
    const workloads = [...new Set(readers.map((i) => instances[i]!.workloadId))];
    const own = actionsOn(workloads);
    const isImpaired = pool.state !== 'keeps-up' && pool.state !== 'saturated';
    // What a change to a dependency, or to the workers' resources, does for them is unknown.
    const unknown = [
      ...actionsOn(workloads.flatMap((workloadId) => callPathOf(inventory, workloadId).slice(1))),
      ...own.filter(({ name }) => name === 'workload.set-resources'),
    ];
    if (isImpaired && unknown.length > 0)
      return {
        ok: false,
        why: statement('readers-held-back', { queue: id, ratio: pool.doneEach / pool.healthyEach || 0 }),
      };
    const renews = own.some(({ name }) => name === 'instance.restart' || name === 'workload.rollback');
    const isCapped = pool.state === 'blocked' || (pool.state === 'stalled' && !renews);
    const working = readers.filter((i) => instances[i]!.works).length;
    if (isCapped) queues[q] = { ...queue, limitPerStep: pool.doneEach * working };
    const removes = own.some((action) => removesReplicas(inventory, action));
    if (removes && pool.isAssumed) queues[q] = { ...queue, pool: { ...pool, isAssumed: false } };
    const speeds = speedsOf(pool, renews, removes);
    const isReverted = isImpaired && own.some(({ name }) => name === 'workload.rollback');
    for (const i of readers)
      instances[i] = { ...instances[i]!, ...speeds, ...(isReverted && { formerPerStep: pool.healthyEach }) };
    const perS = (1_000 * speeds.healthyPerStep) / model.stepMs;
    assumptions.push(
      isCapped ? statement('workers-wait', { queue: id }) : statement('worker-finishes', { queue: id, perS }),
    );
  }
  return { ok: true, model: { ...model, instances, queues, assumptions } };
}

function speedsOf(
  { state, doneEach, healthyEach, provenEach }: WorkerPool,
  renews: boolean,
  removes: boolean,
): Pick<TwinInstance, 'perStep' | 'healthyPerStep'> {
  // Assumed capacity never justifies taking a worker away.
  if (removes && state === 'keeps-up') return { perStep: provenEach, healthyPerStep: provenEach };
  return { perStep: doneEach, healthyPerStep: renews || state === 'idle' ? healthyEach : doneEach };
}
