import { expect, test } from 'vitest';
import { describeIncidentForPage } from '../../../agent/execute/page-details.ts';
import { checkVetoes } from '../../../agent/guard/limits/vetoes.ts';
import { planShowsRelapse } from '../../../agent/knowledge/relapse.ts';
import { toCachedCustomResource } from '../../../engines/kubernetes/conditions/health/cached-status.ts';
import { strimziTopicsOf } from '../../../engines/kubernetes/strimzi/topics.ts';
import type { Outcome } from '../../../model/outcome.ts';
import { objectMeta } from '../../engines/kubernetes/objects.ts';
import { FaultyCluster, shopWorkload, testCondition } from '../faulty-cluster.ts';
import { guardContextFor } from '../guard/expected-checks.ts';
import { actionOn, planFor } from '../guard/fixture.ts';

test('extending the retention of another topic is no relapse', () => {
  const extending = (topic: string) =>
    planFor([
      {
        name: 'queue.extend-retention',
        target: { kind: 'queue', id: 'orders' },
        params: { topic, setting: 'retention.ms', limit: 1e7 },
      },
    ]);
  const plan = extending('a');
  const outcome = { result: 'succeeded', atMs: plan.atMs - 1_000 } as Outcome;
  expect(['a', 'b'].map((topic) => planShowsRelapse({ plan, outcome }, extending(topic)))).toEqual([true, false]);
});

test('a page quotes a forecast only while it is reported', () => {
  const faulty = new FaultyCluster()
    .report(testCondition('records-expiring', shopWorkload('web'), { dueAtMs: 1 }))
    .run(90);
  const page = () =>
    JSON.stringify(
      [...faulty.agent.knowledge.incidents.values()].map((incident) =>
        describeIncidentForPage(faulty.agent, incident, faulty.nowMs, { next: [] }),
      ),
    );
  expect(page()).not.toContain('is no longer reported');
  faulty.report().run(5);
  expect(page()).toContain('is no longer reported');
});

test.each([
  ['orders', {}, 'deny'],
  ['orders', { 'strimzi.io/managed': 'false' }, 'auto'],
  ['orders', { 'strimzi.io/pause-reconciliation': 'true' }, 'auto'],
  ['payments', {}, 'auto'],
])('beside a KafkaTopic for %s with %j, extending orders is %s', (topicName, annotations, effect) => {
  const metadata = { ...objectMeta('topic', { annotations }), resourceVersion: '1' };
  const resource = {
    apiVersion: 'kafka.strimzi.io/v1',
    kind: 'KafkaTopic',
    metadata,
    status: { topicName, conditions: [] },
  };
  const managedTopics = strimziTopicsOf([toCachedCustomResource(resource)]);
  const params = { topic: 'orders', setting: 'retention.ms', limit: 1e7 };
  const context = guardContextFor({ actions: [actionOn('queue.extend-retention', 'orders', params)] });
  const facts = { ...context.facts, inventory: { ...context.facts.inventory, managedTopics } };
  expect(checkVetoes({ ...context, facts }).effect).toBe(effect);
});
