import { expect, test } from 'vitest';
import type { Inventory } from '../../model/inventory.ts';
import { situationOf } from '../../views/situation/situation.ts';
import { situationSourcesOf } from '../../views/situation/sources.ts';
import { mapScreen } from '../../web/screens/map.ts';
import { fakeAgent } from '../api/fixture.ts';
import { incident, inventory } from '../views/records.ts';

const ref = (id: string) => ({ kind: 'workload', id }) as const;
const links = [
  ['nginx', 'api'],
  ['api', 'db'],
  ['nginx', 'db'],
  ['api', 'cache'],
  ['api', 'mail'],
  ['worker', 'db'],
  ['worker', 'cache'],
  ['worker', 'mail'],
  ['db-exporter', 'db'],
] as const;

function mapOf(faulty: string, query = {}): string {
  const stack: Inventory = {
    ...inventory,
    workloads: [...new Set(links.flat())].flatMap((id) =>
      inventory.workloads.slice(0, 1).map((first) => ({ ...first, id, desired: 0 })),
    ),
    edges: links.map(([from, to]) => ({ kind: 'depends-on', from: ref(from), to: ref(to) })),
  };
  const unmeasured = { demandPerS: NaN, durationMs: NaN, active: NaN, blocked: NaN, cpuRatio: NaN };
  const agent = {
    ...fakeAgent([{ ...incident, entity: ref(faulty) }]),
    inventory: () => stack,
    vitals: () => ({ ...unmeasured, donePerS: 12, failedRatio: 0.4, tailMs: 900 }),
  };
  return mapScreen({
    ...situationSourcesOf(agent),
    agent,
    situation: situationOf(agent),
    names: new Map(),
    about: '',
    query,
  }).markup;
}

test('monitoring is hidden unless it is asked for or at fault', () => {
  const maps = [mapOf('db'), mapOf('db', { monitoring: 'show' }), mapOf('db-exporter')];
  expect(maps.map((markup) => markup.includes('db-exporter'))).toEqual([false, true, true]);
});

test('rate, errors and latency are shown from the fault up to where work enters', () => {
  const measured = mapOf('db').matchAll(/aria-label="(\S+) [^"]*12\/s · 40\s% errors · p95 900\sms"/g);
  expect([...measured].map(([, name]) => name).sort()).toEqual(['api', 'db', 'nginx', 'worker']);
});

test('no edge runs through a box', () => {
  const markup = mapOf('db');
  const numbersIn = (pattern: RegExp) => [...markup.matchAll(pattern)].map((found) => found.slice(1).map(Number));
  const boxes = numbersIn(/x="([\d.]+)" y="([\d.]+)" width="(\d+)" height="(\d+)"/g);
  const points = numbersIn(/[ML](\d+),(\d+)(?=L(\d+),(\d+))/g).flatMap(([x = 0, y = 0, toX = 0, toY = 0]) =>
    [0.1, 0.3, 0.5, 0.7, 0.9].map((share) => ({ x: x + share * (toX - x), y: y + share * (toY - y) })),
  );
  expect([boxes.length, points.length > 0]).toEqual([6, true]);
  for (const [left = 0, top = 0, width = 0, height = 0] of boxes)
    expect(points.filter(({ x, y }) => x > left && x < left + width && y > top && y < top + height)).toEqual([]);
});
