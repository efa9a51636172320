import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { z } from 'zod';
import { openApiDocument } from '../../api/openapi.ts';
import { frozenLines, frozenReleases, newestRelease, startAgent, unpackRelease } from './fixture.ts';
import { announcedRemovals, isFieldAnnounced, isNameAnnounced } from './removals.ts';
import { type JsonFieldTypes, jsonFieldsIn, ownMetricsIn, releaseProbes } from './surface.ts';

const bench = unpackRelease(newestRelease);
let agent: Awaited<ReturnType<typeof startAgent>>;
const current = new Map<string, JsonFieldTypes>();

beforeAll(async () => {
  // Start with empty state, because old records would supply fields that the current code does not write.
  rmSync(join(bench.folder, '.homeostat'), { recursive: true });
  // The CLI queries backwards from the wall clock, so start shortly before now.
  agent = await startAgent(bench, Date.now() - 120_000);
  await agent.until('/v1/status', '"succeeded"');
  await agent.until('/v1/approvals', '"planHash"');
  for (const probe of releaseProbes) {
    const output = probe.startsWith('/')
      ? await agent.call(probe)
      : (await agent.during(bench.run(`${probe} -o json`))).stdout;
    current.set(probe, jsonFieldsIn(output, 'any'));
  }
});

afterAll(async () => {
  await agent.close();
  await bench.remove();
});

test('every JSON field of the newest release keeps its type, unless the changelog announces its removal', () => {
  const broken = frozenLines('fields.jsonl').flatMap((line) => {
    const [probe, path, fields] = JSON.parse(line) as [string, string, JsonFieldTypes[string]];
    if (isNameAnnounced(`command ${probe}`, announcedRemovals)) return [];
    // A list may be empty in this run. If the list's field itself is gone, the check of its parent fails.
    const found = current.get(probe)![path] ?? (path === '$' ? {} : fields);
    const fits = (key: string, type: string) =>
      key in found
        ? found[key] === type || [type, found[key]].includes('null')
        : isFieldAnnounced(`${path}.${key}`, announcedRemovals);
    return Object.entries(fields).flatMap(([key, type]) =>
      fits(key, type) ? [] : `${probe}: ${path}.${key} (${type})`,
    );
  });
  expect(broken).toEqual([]);
});

test('every self-monitoring metric of the newest release exists, unless the changelog announces its removal', async () => {
  const frozen = frozenLines('names.txt').filter(
    (name) => name.startsWith('own-metric') && !isNameAnnounced(name, announcedRemovals),
  );
  expect(ownMetricsIn(await agent.call('/metrics'))).toEqual(expect.arrayContaining(frozen));
});

const { paths, components } = JSON.parse(
  JSON.stringify(openApiDocument()).replaceAll('#/components/schemas/', '#/$defs/'),
);
const schemaOf = (path: string, method: string) =>
  paths[path][method].responses[200].content['application/json']?.schema;

function violations(schema: object, answer: string): unknown[] {
  return z.fromJSONSchema({ ...schema, $defs: components.schemas }).safeParse(JSON.parse(answer)).error?.issues ?? [];
}

async function expectReadsToFit({ call }: typeof agent, hasRestarted = false): Promise<void> {
  // Only an open incident has candidate actions.
  const open = JSON.parse(await call('/v1/status')).openIncidents.map(({ id }: { id: string }) => id);
  for (const path of Object.keys(paths).filter((one) => paths[one].get && schemaOf(one, 'get'))) {
    const ids: string[] = path.endsWith('/moves') ? open : path.includes('incidents') ? ['INC-0001'] : ['D-1', 'D-2'];
    const query = { '/v1/look': '?tool=incidents', '/v1/forecasts': '' }[path] ?? '?entity=worker-3';
    for (const url of new Set(ids.map((id) => path.replace('{id}', id) + query))) {
      // Observations are kept only in memory.
      if (hasRestarted && path.endsWith('{id}/recording')) expect.soft(await call(url)).toContain('RECORDING_GONE');
      else expect.soft(violations(schemaOf(path, 'get'), await call(url)), url).toEqual([]);
    }
  }
}

test('every JSON response in openapi.json names its fields', () => {
  const all = Object.keys(paths).flatMap((path) =>
    Object.keys(paths[path]).map((method) => [path, schemaOf(path, method)]),
  );
  expect(all.filter(([, schema]) => schema && Object.keys(schema.properties ?? {}).length === 0)).toEqual([]);
  expect(violations(schemaOf('/v1/incidents', 'get'), '{"incidents":[{"id":1}]}')).not.toEqual([]);
});

test('real responses fit openapi.json', async () => {
  await expectReadsToFit(agent);
  const posts = {
    '/v1/incidents/{id}/override': {},
    '/v1/incidents/{id}/own': {},
    '/v1/tickets': {},
    '/v1/hooks/alertmanager': { version: '4', groupKey: 'g', status: 'firing', alerts: [] },
    '/v1/otlp/v1/metrics': { resourceMetrics: [] },
  };
  for (const [path, body] of Object.entries(posts)) {
    const answer = await agent.call(path.replace('{id}', 'INC-0001'), body);
    expect.soft(violations(schemaOf(path, 'post'), answer), `${path}: ${answer}`).toEqual([]);
  }
  expect(violations(components.schemas.Problem, await agent.call('/v1/decisions/D-999'))).toEqual([]);
});

test.each(frozenReleases)('responses from the journal of release %s fit openapi.json', async (release) => {
  const old = unpackRelease(release);
  onTestFinished(old.remove);
  const upgraded = await startAgent(old, Date.now());
  onTestFinished(upgraded.close);
  await upgraded.until('/readyz', '"ready"');
  await expectReadsToFit(upgraded, true);
});
