import type { LogLine, SpanRecord, TrustLevel } from '../../model/observation.ts';
import type { Monitor } from './monitor.ts';
import { topologyOf } from './topology.ts';

/** Notes output from an instance whose node is not ready. Pushed output does not count, because it may be forged. */
export function noteSignOfLife(
  { inventory, signsOfLife }: Monitor,
  { entity, observedAtMs }: LogLine | SpanRecord,
  trust: TrustLevel,
  nowMs: number,
): void {
  if (trust === 'pushed' || entity.kind !== 'instance' || inventory === null) return;
  const { instances, nodes } = topologyOf(inventory);
  const node = nodes.get(instances.get(entity.id)?.nodeId ?? '');
  if (node === undefined || node.state === 'ready') return;
  if (!signsOfLife.has(node.id)) for (const id of signsOfLife.keys()) if (!nodes.has(id)) signsOfLife.delete(id);
  signsOfLife.set(node.id, Math.min(nowMs, Math.max(observedAtMs, signsOfLife.get(node.id) ?? 0)));
}

/** Output from before an outage may be dated this much later, by a skewed clock or on delivery. */
const lateMs = 10_000;
const recentMs = 120_000;

/** Whether a node's instances have gone on writing logs or spans since it went down. */
export function showsSignsOfLife(
  { signsOfLife }: Monitor,
  nodeId: string,
  downSinceMs: number,
  nowMs: number,
): boolean {
  return (signsOfLife.get(nodeId) ?? 0) > Math.max(downSinceMs + lateMs, nowMs - recentMs);
}
