import type { Condition } from '../../model/conditions/condition.ts';
import type { InventoryPart } from '../../model/inventory.ts';
import { phrase } from '../../model/messages/language.ts';
import { pipelineConditionTypes } from '../../model/pipeline/condition-types.ts';
import { templated } from '../../model/statement.ts';
import { minuteMs } from '../../model/time.ts';
import { oldestQueuedMessageAgeMs } from '../cluster/queues.ts';
import type { SimClusterState, SimQueue } from '../cluster/state.ts';

const lossReportedMs = 2 * minuteMs;

/** Adds what a broker's integration reports about retention: records that are about to expire, and those that have. */
export function withSimRetention(part: InventoryPart, { queues, kernel }: SimClusterState): InventoryPart {
  const conditions = [...queues.values()].flatMap((queue) => conditionsOf(queue, kernel.nowMs()));
  return conditions.length === 0 ? part : { ...part, conditions: [...(part.conditions ?? []), ...conditions] };
}

function conditionsOf(queue: SimQueue, nowMs: number): Condition[] {
  const { id, retention } = queue;
  if (retention === null) return [];
  const { limitMs, expired, expiredAtMs } = retention;
  const about = (type: string) => ({
    type,
    key: `${type}/${id}`,
    entity: { kind: 'queue', id } as const,
    explains: [],
    object: { kind: 'Topic', namespace: null, name: id },
    reason: null,
    field: { path: 'retention.ms', value: String(limitMs) },
    evidence: [],
    confidence: 0.9,
  });
  const found: Condition[] = [];
  const leftMs = Math.max(0, limitMs - oldestQueuedMessageAgeMs(queue, nowMs));
  if (leftMs < limitMs / 2) {
    const summary = templated(phrase('unread messages of {0} expire within {1} min'), id, Math.ceil(leftMs / minuteMs));
    found.push({ ...about(pipelineConditionTypes.expiring.id), summary, dueAtMs: nowMs + leftMs });
  }
  if (expired > 0 && nowMs - expiredAtMs < lossReportedMs) {
    const summary = templated(phrase('{0} messages of {1} expired unread'), expired, id);
    found.push({ ...about(pipelineConditionTypes.lost.id), summary, loss: { count: expired } });
  }
  return found;
}
