import { expect, test } from 'vitest';
import type { Decision } from '../../../agent/knowledge/knowledge-types.ts';
import { alreadyTried } from '../../../agent/plan/vetoes/already-tried.ts';
import type { ActionSpec } from '../../../model/actions.ts';
import type { ClusterEvent } from '../../../model/observation.ts';
import { actionOn, planFor, testCluster } from '../guard/fixture.ts';
import { keptBy } from './veto-fixture.ts';

const planOf = (spec: ActionSpec, cooldownMs = 120_000) => planFor([spec], testCluster(), { cooldownMs });
const shed = (ratio: number) => actionOn('traffic.shed', 'gateway', { ratio });
const drain = (n: number) => actionOn('node.drain', `node-${n}`);

/** A decision of another incident that ended at time 0. With an error, its action only partly took effect. */
function ended(spec: ActionSpec, result: 'succeeded' | 'failed' | 'error'): Decision {
  const actions = new Map([['A-1', { spec, state: 'answered', ok: result !== 'error' }]]);
  return {
    id: 'D-1',
    plan: { ...planOf(spec), incidentId: 'INC-9' },
    actions,
    outcome: { atMs: 0, result, why: {} },
  } as unknown as Decision;
}

const isOffered = (past: Decision[], spec: ActionSpec, nowMs: number, events: ClusterEvent[] = []) =>
  keptBy(alreadyTried, [planOf(spec)], { attempts: past, nowMs }, { monitor: { events } }).length === 1;

test('failed shedding is repeated only a cooldown after its outcome, and after five minutes at the latest', () => {
  const past = [ended(shed(0.5), 'failed')];
  expect([1_000, 119_999, 120_000].map((ms) => isOffered(past, shed(0.3), ms))).toEqual([false, false, true]);
  expect(keptBy(alreadyTried, [planOf(shed(0.5), 3_600_000)], { attempts: past, nowMs: 300_000 })).toHaveLength(1);
});

test('a success, another target and a restart do not wait', () => {
  const restart = actionOn('instance.restart', 'worker-1');
  expect(isOffered([ended(shed(0.5), 'succeeded')], shed(0.5), 1)).toBe(true);
  expect(isOffered([ended(drain(1), 'failed')], drain(2), 1)).toBe(true);
  expect(isOffered([ended(restart, 'failed')], restart, 1)).toBe(true);
});

test('after two partial drains, the next one waits for a node to open', () => {
  const past = [ended(drain(1), 'error'), ended(drain(2), 'error')];
  expect(isOffered(past.slice(1), drain(3), 9)).toBe(true);
  expect(isOffered(past, drain(3), 9)).toBe(false);
  expect(isOffered(past, drain(3), 9, [{ name: 'node.uncordoned', observedAtMs: 5 } as ClusterEvent])).toBe(true);
});
