import { expect, test } from 'vitest';
import { incidentCalibrationCases, isObservedFailure } from '../../../agent/knowledge/calibration-cases.ts';
import { applyRecordToKnowledge, createKnowledge } from '../../../agent/knowledge/knowledge.ts';
import type { Incident } from '../../../model/incident.ts';
import type { Signal } from '../../../model/signal.ts';
import { diagnosis, incident, signal, startMs } from '../../views/records.ts';

test.each([
  ['a minute after a crash is unconfirmed', 60_000, {}, { grade: 'aftermath', held: null }],
  ['ten minutes after it is no aftermath', 600_000, {}, { grade: 'opinion', held: null }],
  ['a minute after what anybody may push is none', 60_000, { trust: 'pushed' }, { grade: 'opinion', held: null }],
] as const)('a backlog that clears without a diagnosed cause %s', (_what, afterMs, overrides, claim) => {
  const knowledge = createKnowledge();
  const backlog: Signal = { ...signal, id: 'backlog-growing:queue/orders', kind: 'backlog-growing' };
  const later: Incident = { ...incident, id: 'INC-0002', openedAtMs: startMs + afterMs, signalIds: [backlog.id] };
  for (const [raised, opened] of [
    [signal, { ...incident, ...overrides }],
    [backlog, later],
  ] as const) {
    const resolvedAtMs = opened.openedAtMs + 10_000;
    for (const record of [raised, opened, diagnosis]) applyRecordToKnowledge(knowledge, record);
    applyRecordToKnowledge(knowledge, { ...raised, clearedAtMs: resolvedAtMs });
    applyRecordToKnowledge(knowledge, { ...opened, resolvedAtMs });
  }
  expect(incidentCalibrationCases(knowledge, later)).toMatchObject([claim]);
});

test.each([
  ['killed-for-memory:instance/a', true],
  ['level-high:workload/shop:call.failures (queried)', true],
  ['level-high:workload/shop:call.duration', false],
  ['multivariate:instance/a', false],
  ['data-stale:instance/a', false],
  ['changed:workload/shop', false],
])('the signal %s is an observed failure: %s', (id, isFailure) => {
  expect(isObservedFailure(id)).toBe(isFailure);
});
