import { expect, test } from 'vitest';
import { isUnhandled } from '../../../agent/execute/paging-rule.ts';
import type { Incident } from '../../../model/incident.ts';
import { incident } from '../../views/records.ts';
import { Line } from '../pipeline/line.ts';

const { agent } = new Line().harness.run(6);
const { monitor } = agent;
const queriedOnly = monitor.integrations.map((one) => ({ ...one, trust: 'queried' as const }));
const stall = { severity: 3, trust: 'queried', entity: { kind: 'queue', id: 'shipping' } } as const;

const needsPerson = (change: Partial<Incident>, integrations = monitor.integrations) =>
  isUnhandled({ ...agent, monitor: { ...monitor, integrations } }, { ...incident, ...stall, ...change }, 0);

test.each([
  ['a SEV3 of a stage', true, {}],
  ['a warning', false, { severity: 4 }],
  ['pushed telemetry', false, { trust: 'pushed' }],
  ['another entity', false, { entity: { kind: 'node', id: 'a' } }],
] as const)('without an engine, %s pages: %s', (_, pages, change) => {
  expect(needsPerson(change, queriedOnly)).toBe(pages);
});

test('beside an engine it does not apply', () => {
  expect(needsPerson({})).toBe(false);
});
