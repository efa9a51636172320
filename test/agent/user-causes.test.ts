import { expect, test } from 'vitest';
import type { UserCause } from '../../model/conditions/user-cause.ts';
import type { TrustLevel } from '../../model/observation.ts';
import { FaultyCluster, testCondition } from './faulty-cluster.ts';

const declared = {
  layer: 'configuration',
  severity: 1,
  holdDownMs: 10_000,
  runbook: 'https://wiki.example/r',
} as const;
const causes: UserCause[] = [
  {
    ...declared,
    id: 'pool-exhausted',
    title: '* has no free connection',
    log: { contains: ['POOL', 'exhausted'], atLeast: 3, withinMs: 60_000 },
  },
  { ...declared, id: 'ledger-drift', title: 'The ledger of * drifts', alert: 'LedgerDrift' },
  {
    ...declared,
    id: 'cert-stale',
    title: '* was not renewed',
    status: { kind: 'Certificate', conditionType: 'Ready', status: 'False' },
  },
];
const started = () => new FaultyCluster({ causes }).run(10);

function log(faulty: FaultyCluster, text: string, count: number, trust: TrustLevel = 'engine'): FaultyCluster {
  for (let i = 0; i < count; i += 1) {
    const entity = { kind: 'instance', id: `shop/web-${1 + (i % 2)}` } as const;
    const line = { kind: 'log', source: 'engine', observedAtMs: faulty.nowMs, entity, severity: 'info', text } as const;
    faulty.observe(line, trust).run(10);
  }
  return faulty;
}

test('a log signature opens one suspected incident for the workload, pages, and resolves when the lines stop', () => {
  const faulty = log(started(), 'pool exhausted for password=hunter2', 12);
  expect(faulty.incidents()).toMatchObject([
    { severity: 3, title: 'shop/web has no free connection', causes: [{ kind: 'pool-exhausted', suspected: true }] },
  ]);
  expect(faulty.pages).toEqual([expect.stringMatching(/wiki.example.*pool exhausted for password=\[secret\]/s)]);
  expect(JSON.stringify(faulty.records)).not.toContain('hunter2');
  expect(faulty.actions).toEqual([]);
  expect(faulty.run(90).incidents()).toMatchObject([{ resolution: 'recovered' }]);
});

test('too few lines, and lines with only a part of the signature, open nothing', () => {
  expect(log(log(started(), 'pool exhausted', 2), 'pool is ready', 8).incidents()).toEqual([]);
});

test('pushed lines keep their trust', () => {
  const { agent } = log(started(), 'pool exhausted', 6, 'pushed');
  expect([...agent.knowledge.incidents.values()]).toMatchObject([{ trust: 'pushed', severity: 3 }]);
});

test('an alert names its cause, and keeps its trust', () => {
  const faulty = started();
  const labels = { alertname: 'LedgerDrift', severity: 'critical', node: 'node-1' };
  const details = { summary: 'off by 12', runbookUrl: null, query: null, endedAtMs: null, silencedBy: [] };
  const alerts = [{ fingerprint: 'f', labels, startedAtMs: faulty.nowMs, ...details }];
  faulty
    .observe({ kind: 'alerts', source: 'hook', observedAtMs: faulty.nowMs, alerts, silences: null }, 'pushed')
    .run(90);
  expect(faulty.incidents()).toMatchObject([
    { severity: 3, title: 'The ledger of node-1 drifts', causes: [{ kind: 'ledger-drift' }] },
  ]);
  expect(faulty.agent.knowledge.incidents.get('INC-0001')!.trust).toBe('pushed');
  expect(faulty.show()).toContain('off by 12');
  expect(faulty.sent).toMatchObject([{ kind: 'notice' }]);
});

test('a status cause that an integration reports has the declared title and severity', () => {
  const faulty = started().report(testCondition('cert-stale', { kind: 'resource', id: 'Certificate/shop/tls' }));
  expect(faulty.run(20).incidents()).toMatchObject([{ severity: 1, title: 'Certificate/shop/tls was not renewed' }]);
});
