import { describe, expect, test } from 'vitest';
import type { Workload } from '../../../model/inventory.ts';
import type { Plan } from '../../../model/plan.ts';
import {
  actionOn,
  type GuardCase,
  planFor,
  policyWith,
  testApproval,
  testCluster,
  testInstance,
  testStep,
  verdictFor,
} from './fixture.ts';

describe('a plan that is not due', () => {
  const waiting = (mayAsk: boolean) => ({ waits: { until: 'resource.due(target, "leak")', mayAsk } });

  test('does not run unattended, and does once it is due', () => {
    expect(verdictFor({ plan: waiting(true) })).toBe('deny due');
    expect(verdictFor()).toMatch(/^auto/);
  });

  test('asks only when the failure is near, and runs once approved', () => {
    expect(verdictFor({ plan: waiting(false), mode: 'propose' })).toBe('deny due');
    expect(verdictFor({ plan: waiting(true), mode: 'propose' })).toBe('ask mode');
    expect(verdictFor({ plan: waiting(true), mode: 'propose', approval: testApproval() })).toMatch(/^auto/);
  });
});

describe('limits.volumeMax', () => {
  const enlargeTo = (bytes: number, limits = {}) =>
    verdictFor({
      actions: [actionOn('storage.enlarge', 'worker-1', { volumeId: 'data', bytes })],
      policy: policyWith(limits, '  - { id: grow, effect: auto, actions: [storage.enlarge], why: test }'),
    });

  test('allows a size up to the ceiling, and denies one byte more', () => {
    expect(enlargeTo(2 ** 30, { volumeMax: '2GiB' })).toMatch(/^auto/);
    expect(enlargeTo(2 ** 31, { volumeMax: '2GiB' })).toMatch(/^auto/);
    expect(enlargeTo(2 ** 31 + 1, { volumeMax: '2GiB' })).toBe('deny limits.volumeMax');
  });

  test('leaves the size to the rules if it is not set', () => {
    expect(enlargeTo(2 ** 40)).toMatch(/^auto/);
  });
});

describe('a second replica beside an only one', () => {
  const strict = { targetsAtOnce: '1', capacityAtOnce: '0.5', keepHealthy: '{}' };
  const scale = actionOn('workload.scale', 'web', { to: 2 });
  const restart = actionOn('instance.restart', 'web-1');

  function surge(own: Partial<Workload>, { facts, ...given }: GuardCase = {}, afterwards = true): string {
    const base = testCluster();
    const web: Workload = { id: 'web', role: 'worker', desired: 1, version: 'v1', previousVersion: null, labels: {} };
    const inventory = testCluster({
      workloads: [...base.workloads, { ...web, ...own }],
      instances: [...base.instances, testInstance('web-1', 'web', 'node-1')],
    });
    const plan: Partial<Plan> = {
      cause: { kind: 'memory-leak', entity: restart.target, confidence: 0.9, signals: 1 },
      steps: [
        testStep(scale, { until: ['true'], undo: actionOn('workload.scale', 'web', { to: 1 }) }),
        testStep(restart, { id: 's2' }),
      ],
      verification: { ...planFor([restart]).verification, ...(afterwards && { afterwards: 'undo' }) },
    };
    return verdictFor({
      actions: [scale, restart],
      plan,
      facts: { inventory, ...facts },
      policy: policyWith(strict),
      ...given,
    });
  }

  test('asks if nothing shows that the workload tolerates it', () => {
    expect(surge({})).toBe('ask limits.allowSurge');
    expect(surge({}, { policy: policyWith({ ...strict, allowSurge: '[api]' }) })).toBe('ask limits.allowSurge');
  });

  test('runs if a label, the policy, an autoscaler or its past shows that', () => {
    expect(surge({ labels: { 'homeostat.surge': 'true' } })).toMatch(/^auto/);
    expect(surge({}, { policy: policyWith({ ...strict, allowSurge: '["w*"]' }) })).toMatch(/^auto/);
    expect(surge({ autoscaler: { floor: 1, ceiling: 3, limitedSinceMs: null } })).toMatch(/^auto/);
    expect(surge({}, { facts: { ranSeveral: new Set(['web']) } })).toMatch(/^auto/);
  });

  test('is denied if the owner rules it out, or the workload holds data', () => {
    const facts = { ranSeveral: new Set(['web']) };
    expect(surge({ labels: { 'homeostat.dev/surge': 'false' } }, { facts })).toBe('deny limits.allowSurge');
    expect(surge({ role: 'storage' }, { facts })).toBe('deny limits.allowSurge');
  });

  test('is not added while another plan runs, but is removed', () => {
    const own = { labels: { 'homeostat.surge': 'true' } };
    const facts = {
      inFlight: [{ ...planFor([actionOn('instance.restart', 'worker-1')]), decisionId: 'D-9' as const }],
    };
    expect(surge(own, { facts })).toBe('deny limits.targetsAtOnce');
    expect(surge(own, { facts, purpose: 'undo' })).toMatch(/^auto/);
  });

  test('counts as a target of its own if it stays', () => {
    expect(surge({ labels: { 'homeostat.surge': 'true' } }, {}, false)).toBe('deny limits.targetsAtOnce');
  });
});
