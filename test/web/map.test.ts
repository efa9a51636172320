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
  const agent = {
    ...fakeAgent([{ ...incident, entity: ref(faulty) }]),
    inventory: () => stack,
    traffic: (keys: readonly string[] = []) => ({
      components: keys.map((key) => ({ key, figures: ['12/s', '40 % errors'] })),
      edges: [{ from: 'workload/nginx', to: 'workload/api', figures: ['7/s'] }],
    }),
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

test('every box and edge shows the rates that are known, and the way to the fault is bold', () => {
  const markup = mapOf('db');
  expect(markup.match(/aria-label="\S+ [^"]*12\/s · 40\s% errors"/g)).toHaveLength(6);
  expect(markup.match(/<text class="flow"[^>]*>[^<]*/g)).toEqual([expect.stringContaining('7/s')]);
  expect(markup.match(/<path class="fault"/g)).toHaveLength(4);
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
