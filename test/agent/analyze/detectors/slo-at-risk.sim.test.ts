import { expect, test } from 'vitest';
import { createAgentState } from '../../../../agent/agent-state.ts';
import { forecastStepMs, forecastStepsPerDay } from '../../../../agent/analyze/predict/models/step-history.ts';
import type { CoreInput } from '../../../../agent/core.ts';
import { parsePolicy } from '../../../../agent/guard/parse-policy.ts';
import { step } from '../../../../agent/loop.ts';
import type { Instance } from '../../../../model/inventory.ts';
import type { TrustLevel } from '../../../../model/observation.ts';
import type { Slo } from '../../../../model/telemetry/slo.ts';
import { between } from '../../../fixtures/between.ts';
import { seededNoise } from '../algorithms/synthetic.ts';
import { startMs, workerInstance } from './analysis-harness.ts';

const entity = { kind: 'queue', id: 'orders' } as const;
const metric = 'queue.oldest_age';
const policyText =
  '{ version: 1, name: t, mode: observe, timezone: UTC, rules: [], people: { oncall: { users: ["unix:maria"] } } }';

/** Runs the whole loop once a minute, on a queue whose oldest message has been 18 to 22 s old for a day. */
function afterSteadyDay(objective: Pick<Slo, 'direction' | 'bound'>, trust: TrustLevel = 'engine') {
  const parsed = parsePolicy(policyText, 'policy.yaml');
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.problems));
  const slos = [{ id: 'fresh', entity, metric, target: 0.99, windowMs: 86_400_000, ...objective }];
  const options = { clusterId: 't', slos, playbooks: [], integrations: [], someoneCanAnswer: false, rehearses: false };
  const agent = createAgentState({ ...options, advice: null }, parsed.policy);
  const noise = seededNoise(1);
  let nowMs = startMs;
  const pass = (minutes: number, moreMs = 0, state: Instance['state'] = 'running') => {
    for (let minute = 0; minute < minutes; minute++) {
      nowMs += forecastStepMs;
      const origin = { source: 'engine', observedAtMs: nowMs };
      const queues = [{ id: entity.id, kind: 'stream', consumerPaused: false } as const];
      const part = { queues, instances: [{ ...workerInstance('worker-1'), state }] };
      const sample = { entity, name: metric, unit: 'ms', value: 18_000 + 4_000 * noise() + moreMs };
      step(agent, nowMs, [
        { type: 'observed', source: 'engine', trust: 'engine', observations: [{ kind: 'inventory', ...origin, part }] },
        {
          type: 'observed',
          source: 'engine',
          trust,
          observations: [{ kind: 'metric', type: 'gauge', ...origin, ...sample }],
        },
      ]);
    }
  };
  pass(forecastStepsPerDay + 100);
  const { knowledge } = agent;
  return {
    pass,
    send: (input: CoreInput) => step(agent, nowMs + 1, [input]),
    incidents: () => [...knowledge.incidents.values()],
    signals: () => [...knowledge.signals.values()].filter((one) => one.entity.kind === 'queue'),
  };
}

const below = { direction: 'below', bound: 50_000 } as const;

test.each([
  ['rises', below, 9_000],
  ['falls', { direction: 'above', bound: 1_000 } as const, -9_000],
])(
  'an SLI that %s too little for the fast detectors opens an incident, until an operator marks it as not an incident',
  (_, slo, moreMs) => {
    const queue = afterSteadyDay(slo);
    queue.pass(3, -moreMs);
    expect(queue.signals().map(({ kind }) => kind)).toContain('unusual');
    queue.pass(30);
    expect(queue.incidents()).toEqual([]);

    queue.pass(3, moreMs);
    expect(queue.incidents()).toMatchObject([{ severity: 4, signalIds: [`slo-at-risk:queue/orders:${metric}`] }]);
    const { explanation } = queue.signals().find(({ kind }) => kind === 'slo-at-risk')!;
    expect(explanation).toMatchObject({
      code: 'level-unusual',
      values: {
        numbers: {
          unit: 'ms',
          usual: { low: between(10_000, 20_000), high: between(20_000, 30_000), of: 'hour-of-day' },
          peers: null,
        },
      },
    });
    queue.pass(30);
    expect(queue.incidents()).toMatchObject([{ state: 'resolved' }]);

    const command = {
      type: 'feedback',
      incidentId: 'INC-0001',
      says: 'not-an-incident',
      cause: null,
      why: '',
    } as const;
    queue.send({
      type: 'command',
      request: { idempotencyKey: 'k', person: { id: 'unix:maria', via: 'cli' }, command },
    });
    queue.pass(3, moreMs);
    expect(queue.signals().map(({ kind }) => kind)).toContain('slo-at-risk');
    expect(queue.incidents()).toHaveLength(1);
  },
);

test("an SLI from a queried server also opens an incident, with that server's trust", () => {
  const queue = afterSteadyDay(below, 'queried');
  queue.pass(3, 9_000);
  expect(queue.incidents()).toMatchObject([{ trust: 'queried', signalIds: [expect.stringContaining('slo-at-risk')] }]);
});

test('an anomaly far from the objective is shown but opens no incident', () => {
  const queue = afterSteadyDay({ ...below, bound: 600_000 });
  queue.pass(3, 9_000);
  expect(queue.signals().map(({ kind }) => kind)).toContain('unusual');
  expect(queue.incidents()).toEqual([]);
});

test('a long-term anomaly neither duplicates nor prolongs an incident from the fast detectors', () => {
  const queue = afterSteadyDay(below);
  queue.pass(3, 9_000, 'paused');
  queue.pass(3);
  expect(queue.signals().map(({ kind }) => kind)).toContain('unusual');
  expect(queue.incidents()).toMatchObject([{ entity: { id: 'worker-1' }, state: 'resolved' }]);
});
