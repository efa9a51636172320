import { expect, test } from 'vitest';
import { createAnalysis } from '../../agent/analyze/analysis-state.ts';
import { createKnowledge } from '../../agent/knowledge/knowledge.ts';
import { ingestCollectedObservations } from '../../agent/monitor/ingest.ts';
import { createMonitor } from '../../agent/monitor/monitor.ts';
import { buildPrometheusSnapshot } from '../../collectors/prometheus/snapshot.ts';
import { SeriesSearch } from '../../daemon/series-search.ts';
import { containerHistory } from '../../engines/docker/history.ts';
import { toDockerInventory } from '../../engines/docker/inventory.ts';
import type { EntityRef, IncidentId } from '../../model/entity.ts';
import type { Incident } from '../../model/incident.ts';
import type { SeriesDeviation, SeriesSearchRequest } from '../../model/investigation/inspection.ts';
import { ownerReadAccess } from '../../views/investigation.ts';
import { publicReadAccess } from '../../views/query/read-access.ts';
import { composeContainer } from '../engines/docker/container.ts';

const startMs = 1_000_000_000;
const deviation = { series: 'sent_total', isRate: true, baseline: 2, value: 0, score: 9 };
const workload = (name: string): EntityRef => ({ kind: 'workload', id: `shop-${name}` });

/** Docker runs these services, and Prometheus scrapes all but `db`. */
function searching(answer: () => SeriesDeviation[] = () => [deviation]) {
  const monitor = createMonitor({
    clusterId: 'shop',
    integrations: [
      { name: 'engine', trust: 'engine', owns: ['node', 'workload', 'instance'], actions: [] },
      { name: 'metrics', trust: 'queried', owns: [], actions: [] },
    ],
  });
  const names = ['api', 'mailer'];
  const containers = [
    ...names.map((name) => composeContainer(name)),
    composeContainer('db', { config: { Cmd: ['postgres'] } }),
    composeContainer('pg-exporter', { config: { Cmd: ['postgres_exporter'], Env: ['URL=postgresql://db'] } }),
  ];
  const up = [...names, 'pg-exporter'].map((job) => ({
    labels: { job, instance: `${job}:80` },
    atMs: startMs,
    value: 1,
  }));
  const info = { name: 'host', cpuCores: 1, memoryBytes: 1, labels: {}, upSinceMs: null };
  const parts = {
    metrics: buildPrometheusSnapshot(new Map([['up', up]])).part,
    engine: toDockerInventory({ info, containers }, containerHistory()),
  };
  for (const [source, part] of Object.entries(parts))
    ingestCollectedObservations(monitor, startMs, [{ kind: 'inventory', source, observedAtMs: startMs, part }]);
  const knowledge = createKnowledge();
  const [asked, problems]: [string[], string[]] = [[], []];
  const searcher = async ({ instanceId }: SeriesSearchRequest) => {
    asked.push(instanceId);
    return answer();
  };
  const search = new SeriesSearch(
    new Map([['metrics', searcher]]),
    (problem) => problems.push(problem),
    (found) => ingestCollectedObservations(monitor, startMs, [found]),
  );
  return {
    asked,
    problems,
    monitor,
    found: (reader = ownerReadAccess) => search.foundFor('INC-0001', reader),
    at: (seconds: number) =>
      search.searchNext({ knowledge, monitor, analysis: createAnalysis(), options: {} }, startMs + 1_000 * seconds),
    open(entity: EntityRef, id: IncidentId = 'INC-0001') {
      const incident = {
        id,
        entity,
        title: {},
        openedAtMs: startMs,
        resolvedAtMs: null,
        severity: 2,
        signalIds: ['a'],
      };
      knowledge.incidents.set(id, incident as unknown as Incident);
    },
  };
}

test('nothing is searched without an incident', async () => {
  const { asked, at } = searching();
  await at(0);
  expect(asked).toEqual([]);
});

test("every scraped workload of the application is searched, and the results reach the agent's monitor", async () => {
  const { asked, at, open, monitor } = searching();
  open(workload('api'));
  await at(0);
  expect(asked.toSorted()).toEqual(['api:80', 'mailer:80', 'pg-exporter:80']);
  expect(monitor.deviations.get('workload/shop-mailer')?.found).toEqual([deviation]);
});

test('an incident is searched ever more seldom', async () => {
  const { asked, at, open } = searching();
  open(workload('api'));
  const searchedAt: number[] = [];
  for (let seconds = 0; seconds <= 3_600; seconds += 5) {
    await at(seconds);
    if (asked.splice(0).length > 0) searchedAt.push(seconds);
  }
  expect(searchedAt.slice(0, 6)).toEqual([0, 15, 30, 60, 120, 180]);
  expect(searchedAt.filter((seconds) => seconds > 1_800)).toEqual([2_400, 3_000, 3_600]);
});

test("a server's series are those of its exporter", async () => {
  const { at, open, found } = searching();
  open(workload('db'));
  await at(0);
  expect(found()).toMatchObject([{ ...deviation, entity: 'workload/shop-db' }]);
});

test('incidents take turns', async () => {
  const { asked, at, open } = searching();
  open(workload('api'));
  open(workload('mailer'), 'INC-0002');
  for (const seconds of [0, 1]) await at(seconds);
  expect(asked).toHaveLength(3);
  await at(5);
  expect(asked).toHaveLength(6);
});

test('series are redacted and escaped, and only for a reader who may inspect the suspect', async () => {
  const { at, open, found } = searching(() => [{ ...deviation, series: 'up{url="smtp://a:hunter2@b\u001b"}' }]);
  open(workload('api'));
  await at(0);
  expect(found()).toMatchObject([{ value: 0, series: expect.stringMatching(/\[secret\]@b\\u\{1b\}/) }]);
  expect(found(publicReadAccess('viewer'))).toEqual([]);
  expect(found({ ...ownerReadAccess, mayInspect: false })).toEqual([]);
  expect(found({ ...ownerReadAccess, mayRead: () => false })).toEqual([]);
});

test('failed queries are reported once for an incident', async () => {
  const { asked, problems, at, open, found } = searching(() => {
    throw new Error('too large');
  });
  open(workload('api'));
  for (const seconds of [0, 10, 15]) await at(seconds);
  expect([asked.length, problems.length, found()]).toEqual([6, 1, []]);
});
