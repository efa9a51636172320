import type { CauseLayer, ConditionType } from '../../../model/conditions/condition.ts';
import { phrase } from '../../../model/messages/language.ts';

/**
 * On the layer `job`, the built-in `consumer-stall` or `load-surge` still holds, because restarting or adding consumers
 * can help. A lower layer explains them away, so that their playbooks do not run.
 */
const table = {
  'transaction-hanging': ['workload', phrase('An open transaction blocks *')],
  'transactions-possibly-aborted': ['workload', phrase('* is stalled, or its input is aborted transactions')],
  'consumer-denied': ['configuration', phrase('An ACL denies * access')],
  'consumer-throttled': ['configuration', phrase('A client quota throttles *')],
  'consumer-evicted': ['workload', phrase('Members of * keep dropping out before they commit')],
  'consumer-never-committed': ['workload', phrase('* has never committed an offset')],
  'rebalance-storm': ['workload', phrase('* keeps rebalancing')],
  'rebalance-stuck': ['workload', phrase('* is stuck in a rebalance')],
  'partitions-unassigned': ['workload', phrase('* leaves partitions without a consumer')],
  'subscriptions-differ': ['configuration', phrase('Members of * subscribe to different topics')],
  'static-member-absent': ['job', phrase('A static member of * holds partitions and does not read them')],
  'consumer-member-hung': ['job', phrase('A member of * hangs')],
  'partition-stuck': ['job', phrase('* is stuck at one offset of a partition')],
  'consumer-member-slow': ['workload', phrase('A member of * is slow')],
  'assignment-uneven': ['workload', phrase('The partitions of * are assigned unevenly')],
  'partition-hot': ['workload', phrase('A hot partition overloads *')],
  'partitions-too-few': ['configuration', phrase('* has more members than partitions')],
  'consumer-input-rose': ['job', phrase('The input of * rose above what it reads')],
  'consumer-members-left': ['job', phrase('* lost members and falls behind')],
  'consumer-too-slow': ['job', phrase('* reads more slowly than records arrive')],
  'offsets-rewound': ['workload', phrase('The offsets of * moved backwards')],
  'offset-beyond-end': ['workload', phrase('An offset of * is beyond the log end')],
  'topic-missing': ['configuration', phrase('* subscribes to a topic that does not exist')],
  'topic-recreated': ['configuration', phrase('A topic of * was deleted and created again')],
  'partitions-offline': ['storage', phrase('Partitions of * have no leader')],
  'partitions-under-min-isr': ['storage', phrase('Partitions of * have too few in-sync replicas')],
  'coordinator-unavailable': ['storage', phrase('The group coordinator of * is unavailable')],
  'produce-rejected': ['configuration', phrase('Brokers reject writes to *')],
  'producer-throttled': ['configuration', phrase('A client quota throttles the writes of *')],
  'consumer-stopped-early': ['workload', phrase('* stopped committing right after it began')],
} as const satisfies Record<string, readonly [CauseLayer, string]>;

export type ConsumerConditionId = keyof typeof table;

/** They have no hold-down, because the analysis reports only what has lasted. */
export const consumerConditionTypes: readonly ConditionType[] = Object.entries(table).map(([id, [layer, title]]) => ({
  id,
  title,
  layer,
  severity: 3,
  holdDownMs: 0,
}));
