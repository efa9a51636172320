import { expect, test } from 'vitest';
import { createAgentState } from '../../agent/agent-state.ts';
import { entityOfModelKey, expireEntities } from '../../agent/expire-entities.ts';
import { createKnowledge } from '../../agent/knowledge/knowledge.ts';
import { step } from '../../agent/loop.ts';
import { mapInventoryPartIds } from '../../agent/monitor/rename.ts';
import { StepLog } from '../../agent/step-log.ts';
import type { Observation } from '../../model/observation.ts';
import type { Slo } from '../../model/telemetry/slo.ts';
import { dayMs, hourMs, minuteMs } from '../../model/time.ts';
import { startAgent } from '../agent/fixture.ts';
import { noonMs, testCluster } from '../agent/guard/fixture.ts';
import { ReportHarness } from '../agent/report-harness.ts';
import { walkObjectGraph } from '../campaign/object-graph.ts';

const { options, guard } = new ReportHarness().agent;
const { clusterId: _, version: __, observedAtMs: ___, ...cluster } = testCluster();
const metrics = { instance: 'memory.usage', node: 'cpu.utilization', queue: 'queue.depth' } as const;

/** The loop on a cluster in which every name begins with a prefix. */
class Run {
  nowMs = noonMs;
  slos: readonly Slo[] = [];
  readonly stored = new Map<string, string>();
  readonly journalled = new Set<string>();
  agent = createAgentState(options, guard.policy);

  restart(): this {
    this.agent = createAgentState(
      { ...options, slos: this.slos },
      guard.policy,
      createKnowledge(),
      new Map(this.stored),
    );
    return this;
  }

  /** Samples come with steps of up to a minute. Without a prefix, the collector is down. */
  watch(prefix: string | null, forMs: number, everyMs = 10 * minuteMs): this {
    const part = mapInventoryPartIds(cluster, (_kind, id) => `${prefix}-${id}`);
    for (const untilMs = this.nowMs + forMs; this.nowMs < untilMs;) {
      this.nowMs += everyMs;
      const seen = { source: 'engine', observedAtMs: this.nowMs };
      const observations: Observation[] = [{ kind: 'inventory', ...seen, part }];
      for (const kind of everyMs > minuteMs ? [] : (['instance', 'node', 'queue'] as const)) {
        const entity = { kind, id: part[`${kind}s`]![0]!.id };
        const value = 0.3 + Math.sin(this.nowMs) / 100;
        observations.push({ kind: 'metric', ...seen, entity, name: metrics[kind], unit: '1', type: 'gauge', value });
        observations.push({ kind: 'log', ...seen, entity, severity: 'info', text: 'ready' });
      }
      const { records, requests } = step(
        this.agent,
        this.nowMs,
        prefix === null ? [] : [{ type: 'observed', source: 'engine', trust: 'engine', observations }],
      );
      for (const { type } of records) this.journalled.add(type);
      for (const request of requests) {
        if (request.type === 'keep-model') this.stored.set(request.key, request.text);
        if (request.type === 'forget-model') this.stored.delete(request.key);
      }
    }
    return this;
  }

  storedKinds(): string[] {
    return [...new Set(this.stored.keys().flatMap((key) => /\w+(?=\/retired-)/.exec(key) ?? []))].sort();
  }
}

const learned = () => new Run().watch('retired', 25 * minuteMs, 30_000);

test('routine forecasts and cards stay out of the journal, and are known after a restart', () => {
  const run = learned();
  const { forecasts, models } = run.agent.knowledge;
  expect(forecasts.size).toBe(3);
  expect([run.journalled.has('forecast'), run.journalled.has('model-card')]).toEqual([false, false]);
  run.stored.set('latest forecast node/a:b', '{"type":');
  const { knowledge } = run.restart().agent;
  expect([...knowledge.forecasts.keys(), ...knowledge.models.keys()]).toEqual([...forecasts.keys(), ...models.keys()]);
});

test('nothing in the agent or its store names an entity that is long gone', async () => {
  const run = learned();
  for (const key of ['disk retired-1', 'capacity serverless/retired-1']) run.stored.set(key, '[]');
  run.restart().watch('retired', 15 * minuteMs, 30_000);
  expect(run.watch('new', 14 * dayMs).stored.has('disk retired-1')).toBe(true);
  run.watch('new', 2 * dayMs).watch('new', 15 * minuteMs, 30_000);
  expect(run.storedKinds()).toEqual([]);
  const { found } = await walkObjectGraph({ agent: run.agent, control: 'retired-1' }, (text) =>
    text.includes('retired-'),
  );
  // The model changes are a bounded history, not keyed by an entity.
  expect(found).toEqual(['.agent.knowledge.modelChanges.series', '.control']);
});

test('only absence that the source confirms counts, and it adds up across restarts', () => {
  const run = learned()
    .watch('new', 2 * minuteMs, 5_000)
    .watch(null, dayMs)
    .restart()
    .watch(null, dayMs);
  run.nowMs += 730 * dayMs;
  expect(run.watch('new', 5 * hourMs).storedKinds()).toEqual(['instance', 'node', 'queue']);
  expect(
    run
      .restart()
      .watch('new', 2 * hourMs)
      .storedKinds(),
  ).toEqual(['node', 'queue']);
});

test('an entity that returns, even without metrics, starts its grace period anew', () => {
  const run = learned()
    .watch('new', 5 * hourMs)
    .watch('retired', 7 * hourMs)
    .watch('new', 5 * hourMs);
  expect(run.storedKinds()).toContain('instance');
});

test('a restart does not refill an error budget', () => {
  const run = new Run();
  const entity = { kind: 'queue', id: `a-${cluster.queues[0]!.id}` } as const;
  run.slos = [
    { id: 'depth', entity, metric: metrics.queue, direction: 'below', bound: 0.1, target: 0.99, windowMs: dayMs },
  ];
  run
    .restart()
    .watch('a', 2 * minuteMs, 5_000)
    .restart()
    .watch('a', 5_000, 5_000);
  expect(run.agent.analysis.slos[0]!.badMs).toBeGreaterThanOrEqual(100_000);
});

test.each([
  ['node/10.0.0.1:9100:disk.usage{volume=C:}', { kind: 'node', id: '10.0.0.1:9100' }],
  ['latest forecast-card instance/shop/web-1:memory.usage', { kind: 'instance', id: 'shop/web-1' }],
  ['capacity node-group/spot', { kind: 'node-group', id: 'spot' }],
  ['security baseline', null],
])('finds the entity of the model key %s', (key, entity) => {
  expect(entityOfModelKey(key)).toEqual(entity);
});

test('the planner and the guard forget an incident a day after its end', () => {
  const running = startAgent();
  running.runForMs(10 * minuteMs);
  const { agent } = running.shell;
  const keptAfter = (ms: number) => {
    expireEntities(agent, new StepLog(agent.knowledge), running.world.clock.nowMs() + ms);
    return [agent.planner.byIncident, agent.planner.sloLostAtPlanMs, agent.guard.factsRead].map(({ size }) => size > 0);
  };
  expect(keptAfter(23 * hourMs)).toEqual([true, true, true]);
  expect(keptAfter(25 * hourMs)).toEqual([false, false, false]);
});
