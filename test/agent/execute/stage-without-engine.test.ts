import { expect, test } from 'vitest';
import { isStageFaultWithoutEngine } from '../../../agent/execute/needs-operator.ts';
import { Line } from '../pipeline/line.ts';

const { monitor } = new Line().harness.run(6).agent;
const queriedOnly = monitor.integrations.map((one) => ({ ...one, trust: 'queried' as const }));
const stall = { severity: 3, trust: 'queried', entity: { kind: 'queue', id: 'shipping' } } as const;

test.each([
  ['a SEV3 of a stage', true, {}],
  ['a warning', false, { severity: 4 }],
  ['pushed telemetry', false, { trust: 'pushed' }],
  ['another entity', false, { entity: { kind: 'node', id: 'a' } }],
] as const)('without an engine, %s pages: %s', (_, pages, change) => {
  expect(isStageFaultWithoutEngine({ ...stall, ...change }, { ...monitor, integrations: queriedOnly })).toBe(pages);
});

test('beside an engine, or without a pipeline, it does not apply', () => {
  expect(isStageFaultWithoutEngine(stall, monitor)).toBe(false);
  expect(isStageFaultWithoutEngine(stall, { integrations: queriedOnly })).toBe(false);
});
