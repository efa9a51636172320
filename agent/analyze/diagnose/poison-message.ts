import type { EntityRef } from '../../../model/entity.ts';
import type { Signal } from '../../../model/signal.ts';
import { findSeries, lastSampleAtMs } from '../../monitor/series-store.ts';
import { counterIncrease } from '../../monitor/series-window.ts';
import { consumersOf, queuesReadBy, replicasOf } from '../../monitor/topology.ts';
import { sameFaultMs } from '../incidents/timing.ts';
import { type DiagnosisContext, findRaisedOrClearedSignal, wasWorkloadChanged } from './hypothesis.ts';

// For this long after a rollout, consumer crashes are not blamed on a poison message. The rollout stops every consumer
// and may itself be faulty.
const rollOutMs = 900_000;

// Number of consumer crashes that indicates a common cause; three may be coincidence. One consumer crashing twice also
// counts.
const crashesMin = 4;

// If nothing is redelivered for this long, the poison message is gone: it would be redelivered as soon as its partition
// had a consumer.
const redeliveryWithinMs = 20_000;

/** Whether the engine reports a message that it keeps redelivering. */
export function hasStuckMessage({ topology }: DiagnosisContext, { id }: EntityRef): boolean {
  return topology.queues.get(id)?.stuckMessageId !== undefined;
}

/** Whether messages are consumed and none is redelivered, which means the poison message is gone. */
export function hasRedeliveryStopped(context: DiagnosisContext, queue: EntityRef): boolean {
  const [redelivered, dequeued = 0] = ['queue.redelivered', 'queue.dequeued'].map((metric) => {
    const id = findSeries(context.monitor.series, queue, metric);
    return id === null
      ? undefined
      : counterIncrease(
          context.monitor.series,
          id,
          Math.min(context.nowMs - redeliveryWithinMs, lastSampleAtMs(context.monitor.series, id) ?? context.nowMs),
        )?.increase;
  });
  return redelivered === 0 && dequeued > 0 && !hasStuckMessage(context, queue);
}

/** Whether a queue's consumers crash one after another while its messages are being redelivered. */
export function consumersCrashOnRedelivery(context: DiagnosisContext, queue: EntityRef): boolean {
  const redelivered = findRaisedOrClearedSignal(context, queue, 'level-high', 'queue.redelivered');
  if (redelivered === undefined && !hasStuckMessage(context, queue)) return false;
  if (hasRedeliveryStopped(context, queue)) return false;
  const workloads = consumersOf(context.topology, queue.id);
  if (workloads.some(({ id }) => wasWorkloadChanged(context, id, rollOutMs))) return false;
  const consumers = new Set(replicasOf(context.topology, workloads).map(({ id }) => id));
  const all = context.monitor.events.filter(
    ({ name, entity }) => name === 'instance.died' && entity.kind === 'instance' && consumers.has(entity.id),
  );
  const lastMs = Math.max(...all.map(({ observedAtMs }) => observedAtMs));
  const areDown = context.all.some(({ kind, entity }) => kind === 'missing' && consumers.has(entity.id));
  if (!areDown && context.nowMs - lastMs > sameFaultMs) return false;
  const crashes = all.filter(({ observedAtMs }) => lastMs - observedAtMs <= sameFaultMs);
  return crashes.length >= crashesMin || new Set(crashes.map(({ entity }) => entity.id)).size < crashes.length;
}

export function consumesPoisonMessage(context: DiagnosisContext, instanceId: string): boolean {
  const queues = queuesReadBy(context.topology, context.topology.instances.get(instanceId)?.workloadId ?? '');
  return queues.some(({ id }) => consumersCrashOnRedelivery(context, { kind: 'queue', id }));
}

/** Whether the consumers were changed around the time that redelivery began, however long ago that is by now. */
export function redeliveryFollowsChange(context: DiagnosisContext, redelivered: Signal | undefined): boolean {
  if (redelivered === undefined) return false;
  const overMs = context.nowMs - redelivered.sinceMs + sameFaultMs;
  return consumersOf(context.topology, redelivered.entity.id).some(({ id }) => wasWorkloadChanged(context, id, overMs));
}
