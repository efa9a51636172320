import { gunzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { compilePolicy } from '../../agent/policy/policy-reader.ts';
import { exportIncident } from '../../daemon/replay/export-incident.ts';
import { linesOf, Recorder } from '../../daemon/replay/recorder.ts';
import { isValidObservation } from '../../daemon/validate-observations.ts';
import type { Incident } from '../../model/incident.ts';
import type { Observation } from '../../model/observation.ts';
import { SimulationKernel } from '../../sim/twin/kernel/kernel.ts';

const startMs = Date.UTC(2026, 0, 5);
const about = { source: 'docker', observedAtMs: startMs, entity: { kind: 'instance', id: 'api-1' } } as const;
const line: Observation = {
  ...about,
  kind: 'log',
  severity: 'error',
  text: 'postgres://app:hunter2secret@db/app refused 203.0.113.9',
};
const event: Observation = {
  ...about,
  kind: 'event',
  name: 'person.acted',
  attributes: { person: 'maria@example.org', DB_PASSWORD: 'swordfish' },
};
const options = {
  clusterId: 'shop',
  integrations: [],
  slos: [],
  playbooks: [],
  someoneCanAnswer: true,
  rehearses: true,
  advice: null,
};
const exported = (recorder: Recorder, openedAtMs: number) =>
  exportIncident({ id: 'INC-0001', openedAtMs, resolvedAtMs: null } as unknown as Incident, recorder.chunks(), options);

test('an export keeps ids, but no secret, address or person', async () => {
  const recorder = new Recorder(new SimulationKernel(startMs));
  recorder.add({ source: 'docker', observations: [line, event] });
  const text = gunzipSync(Buffer.from((await exported(recorder, startMs))?.content ?? '', 'base64')).toString();
  expect(text).toMatch(/api-1.*refused/);
  expect(text).not.toMatch(/hunter2|203\.0|maria|swordfish/);
});

test('an export hides each line of a private key and an encoded address, but not the lines after them', async () => {
  const recorder = new Recorder(new SimulationKernel(startMs));
  const key = ['-----BEGIN PRIVATE KEY-----', 'MADEUP/kQ==', '-----END PRIVATE KEY-----'];
  for (const text of [...key, 'GET /reset?to=MADEUP%40example.org'])
    recorder.add({ source: 'docker', observations: [{ ...line, text }] });
  const text = gunzipSync(Buffer.from((await exported(recorder, startMs))?.content ?? '', 'base64')).toString();
  expect(text).toContain('GET /reset?to=[email]');
  expect(text).not.toContain('MADEUP');
});

test('an export keeps counts of work, and tells their reporters apart without their addresses', async () => {
  const recorder = new Recorder(new SimulationKernel(startMs));
  const measure = { name: 'jobs_total', source: 'metric', unit: 'jobs' } as const;
  const work = { ...about, kind: 'work', measure, fromMs: startMs - 15_000, good: 3, bad: 1 } as const;
  const observations = ['203.0.113.8:80|api', '203.0.113.9:80|api'].map((reporter) => ({ ...work, reporter }));
  recorder.add({ source: 'docker', observations });
  const text = gunzipSync(Buffer.from((await exported(recorder, startMs))?.content ?? '', 'base64')).toString();
  const kept = JSON.parse(text.split('\n')[1] ?? '').observations.filter(isValidObservation);
  expect(kept).toMatchObject([work, work]);
  expect(kept[0].reporter).not.toBe(kept[1].reporter);
  expect(text).not.toContain('203.0');
});

test('a flood of log lines is counted, and leaves room for events', () => {
  const recorder = new Recorder(new SimulationKernel(startMs), { keptBytes: 10_000, charsPerMinute: 10_000 });
  for (const seen of [...Array(100).fill(line), event]) recorder.add({ source: 'docker', observations: [seen] });
  expect(recorder.chunks()[0]?.omitted).toBeGreaterThan(50);
  expect(recorder.chunks().flatMap(linesOf).at(-1)).toContain('person.acted');
});

test('the oldest observations give way, and their incident can no longer be exported', async () => {
  const kernel = new SimulationKernel(startMs);
  const recorder = new Recorder(kernel, { keptBytes: 1_000, charsPerMinute: 10_000 });
  kernel.every(60_000, startMs, () => recorder.add({ source: 'docker', observations: [event] }));
  kernel.runUntilMs(startMs + 1_200_000);
  expect(await exported(recorder, startMs)).toBeNull();
  expect(await exported(recorder, kernel.nowMs())).toMatchObject({ toMs: kernel.nowMs(), omitted: 0 });
});

test('a source with more samples than fit leaves room for the others, and is recorded again once it fits', () => {
  let nowMs = startMs;
  const recorder = new Recorder({ nowMs: () => nowMs } as never, { keptBytes: 100_000, charsPerMinute: 10_000 });
  for (const count of [200, 200, 1, 1]) {
    const sample = { ...event, kind: 'metric', observedAtMs: nowMs } as never;
    for (const source of [...Array(count).fill('large'), 'small']) recorder.add({ source, observations: [sample] });
    nowMs += 60_000;
  }
  const sources = recorder.chunks().map((chunk) => [...new Set(linesOf(chunk).map((text) => JSON.parse(text).source))]);
  expect(sources).toEqual([['large'], ['small'], ['small'], ['large', 'small']]);
  expect(recorder.chunks()[1]?.omitted).toBe(200);
});

test('an export has only the labels that the agent, the policy or a placement rule reads', async () => {
  const read = { 'homeostat.surge': 'true', tier: 'gold', 'a.io/team': 'shop', stage: 'live', app: 'api' };
  const labels = { ...read, 'proxy.users': 'admin:swordfish', working_dir: '/home/maria' };
  const placement = { antiAffinity: [{ topologyKey: 'zone', labels: [{ key: 'app', operator: 'Exists' }] }] };
  const when = 'target.labels["a.io/team"] == "shop" && target.labels.stage == "live"';
  const rules = [
    { id: 'gold', actions: ['*'], effect: 'deny', match: { labels: { tier: 'gold' } }, when, why: 'Too risky.' },
  ];
  const compiled = compilePolicy(
    JSON.stringify({ version: 1, name: 'p', timezone: 'UTC', extends: 'ask@2', rules }),
    'policy.yaml',
  );
  if (!compiled.ok) throw new Error(JSON.stringify(compiled.problems));
  const recorder = new Recorder(new SimulationKernel(startMs));
  const seen = { ...about, kind: 'inventory', part: { instances: [{ labels, placement }] } };
  recorder.add({ source: 'docker', observations: [seen as unknown as Observation] });
  const incident = { id: 'INC-0001', openedAtMs: startMs, resolvedAtMs: null } as unknown as Incident;
  const recording = await exportIncident(incident, recorder.chunks(), options, compiled.policy);
  const [head = '', batch = ''] = String(gunzipSync(Buffer.from(recording?.content ?? '', 'base64'))).split('\n');
  expect(JSON.parse(batch).observations[0].part.instances).toEqual([{ labels: read, placement }]);
  expect(JSON.parse(head).omittedLabels).toHaveLength(2);
});
