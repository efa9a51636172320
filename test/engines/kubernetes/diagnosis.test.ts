import { hash } from 'node:crypto';
import { globSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { toCachedKubeObject } from '../../../engines/kubernetes/conditions/cached-form.ts';
import { logExcerptOf } from '../../../engines/kubernetes/conditions/log-lines.ts';
import type { Condition, ObjectRef } from '../../../model/conditions/condition.ts';
import { conditionLines } from '../../../model/conditions/condition-lines.ts';
import { hasPersistentErrors } from '../../../model/logs/error-lines.ts';
import { inventoryOfObjects, objectMeta } from './objects.ts';
import { diagnoseRecording, loadRecording } from './recorded.ts';

/** Twenty faults and seven healthy setups on the example's cluster, each in its own namespace. */
const recorded = loadRecording('faulty-cluster');
const conditions = diagnoseRecording(recorded);
const textOf = (condition: Condition | undefined) => (condition ? conditionLines(condition).join('\n') : '');
const about = (name: string, all = conditions) => all.find(({ object }) => object.name === name);

const faults: readonly (readonly [object: string, type: string, ...facts: string[]])[] = [
  ['gatehouse', 'service-misconfigured', 'failed calling webhook', 'vouchers'],
  ['daytime', 'autoscaler-failing', 'quoting-api', 'Deployment: quotes', 'Relevant field'],
  ['newsletter', 'reference-missing', 'mail-layouts'],
  ['reminders', 'container-crashing', 'SMTP_RELAY', 'CrashLoopBackOff'],
  ['settlement', 'run-failed', 'eod-drops'],
  ['seatmap', 'scaled-to-zero', 'itinerary', 'scale deployment/seatmap'],
  ['avatars', 'image-pull-failed', 'example:1.8-rc', 'app=docker.io/homeostat/example:1', 'Change:'],
  ['frontdoor', 'reference-missing', 'leaflet-web', 'brochure'],
  ['catalogue', 'container-crashing', 'Init container prepare', 'sku_alias'],
  ['indexer', 'container-oom-killed', '37Mi', '"memory":"74Mi"'],
  ['baseline-b', 'network-policy-blocks', 'picker', 'stockroom', 'tier=inner'],
  ['transcoder', 'pod-unschedulable', 'accelerator=vega-nine'],
  ['team-share', 'quota-exceeded', 'requests.cpu', 'thumbnails'],
  ['toggle-reader', 'rbac-denied', 'list configmaps', 'Role viewer', 'create role ', 'create rolebinding '],
  ['wishlist', 'probe-failing', '9137', '"port":8080'],
  ['ranker', 'pod-unschedulable', 'memory=640Gi'],
  ['payouts', 'reference-missing', 'Secret', 'bank-link'],
  ['tariffs', 'service-misconfigured', 'tariff-engine', '{"app":"tariffs"}'],
  ['geocoder', 'service-misconfigured', '8471', '"value":8417'],
  ['scans-data', 'volume-unavailable', 'quick-nvme', 'archiver'],
];

describe('the diagnosis of a recorded cluster', () => {
  test.each(faults)('explains %s as %s', (name, type, ...facts) => {
    expect(about(name)?.type).toBe(type);
    for (const fact of facts) expect(textOf(about(name))).toContain(fact);
  });

  test('reports each fault once, and nothing about the healthy setups', () => {
    expect(conditions).toHaveLength(faults.length);
  });

  test('ranks a workload without a ready pod above a rollout that is only stalled', () => {
    expect([about('reminders')?.severity, about('avatars')?.severity]).toEqual([2, 4]);
  });

  test('reports no missing reference for a kind that it cannot read', () => {
    const { services: _, ...objects } = recorded.objects;
    expect(about('frontdoor', diagnoseRecording({ ...recorded, objects }))).toBeUndefined();
  });

  test('blames neither a replica count of zero nor a NetworkPolicy while no caller fails', () => {
    const quiet = diagnoseRecording({ ...recorded, logs: {} });
    expect([about('seatmap', quiet), about('baseline-b', quiet)]).toEqual([undefined, undefined]);
  });

  test('names the memory limit where the runtime reports a SIGKILL without OOMKilled', () => {
    const objects = JSON.parse(JSON.stringify(recorded.objects).replaceAll('"OOMKilled"', '"Error"'));
    const found = about('indexer', diagnoseRecording({ ...recorded, objects }));
    expect(found?.type).toBe('container-crashing');
    expect(textOf(found)).toMatch(/limits\.memory = 37Mi.*probably reached its memory limit.*Relevant field/s);
  });

  test('marks a cause that is based only on log text as suspected', () => {
    expect(conditions.filter(({ suspected }) => suspected).map(({ type }) => type)).toEqual(['rbac-denied']);
  });

  test('proves the severity of a suspected cause only if its workload has no ready pod', () => {
    const denied = conditions.find(({ suspected }) => suspected);
    expect(denied).not.toHaveProperty('provenSeverity');
    const refusal =
      'ERROR pods is forbidden: User "system:serviceaccount:NS:default" cannot list resource "pods" in API group "" in the namespace "NS"';
    const text = refusal.replaceAll('NS', about('catalogue')?.object.namespace ?? '');
    const logs = JSON.parse(
      JSON.stringify(recorded.logs).replaceAll(
        'ERROR column sku_alias already exists',
        JSON.stringify(text).slice(1, -1),
      ),
    );
    expect(diagnoseRecording({ ...recorded, logs })).toContainEqual(
      expect.objectContaining({ suspected: true, provenSeverity: 2 }),
    );
  });

  test('reports a failing custom resource unless it is suspended, using the configured cause if there is one', () => {
    const metadata = {
      name: 'orders',
      namespace: 'data',
      uid: 'u',
      resourceVersion: '1',
      creationTimestamp: '2020-01-01T00:00:00Z',
    };
    const status = {
      conditions: [{ type: 'Ready', status: 'False', reason: 'NoQuorum', message: '1 of 3 brokers' }],
    } as const;
    const kafka = { kind: 'Kafka', apiVersion: 'kafka.example/v1', metadata, status };
    const found = (more: Parameters<typeof diagnoseRecording>[1]) =>
      diagnoseRecording({ ...recorded, objects: {} }, more);
    expect(textOf(found({ custom: [kafka] })[0])).toContain('Ready=False (NoQuorum): 1 of 3 brokers');
    expect(found({ custom: [{ ...kafka, spec: { suspend: true } }] })).toEqual([]);
    const statusCauses = [{ id: 'kafka-down', kind: 'Kafka', conditionType: 'Ready', status: 'False' }];
    expect(found({ custom: [kafka], statusCauses }).map(({ type }) => type)).toEqual(['kafka-down']);
  });
});

describe('the log of a ready pod', () => {
  const request = { owner: '', namespace: '', pod: '', container: '', previous: false, isFailing: false };
  /** Builds a log excerpt with one line every 5 s, ending now. */
  const logOf = (lineAt: (index: number) => string) => {
    const lines = Array.from(
      { length: 100 },
      (_, index) => `${new Date(5_000 * index).toISOString()} ${lineAt(index)}`,
    );
    return logExcerptOf(request, lines.join('\n'), 500_000);
  };

  test.each<[string, boolean, (index: number) => string]>([
    [
      'a steady known error among other lines',
      true,
      (i) => (i % 8 ? 'INFO served' : 'ERROR x509: certificate has expired'),
    ],
    ['steady unknown errors as JSON', true, () => '{"level":"error","msg":"ledger is out of balance"}'],
    ['errors that have stopped', false, (i) => (i < 60 ? 'ERROR connection refused' : 'INFO served')],
    ['errors that have just begun', false, (i) => (i > 94 ? 'ERROR connection refused' : 'INFO served')],
    ['error words at level INFO', false, () => 'INFO 0 errors, 2 requests timed out'],
    ['mistakes of clients', false, () => 'ERROR status=404 GET /favicon.ico'],
    ['retries that succeed', false, (i) => (i % 2 ? 'INFO retry succeeded' : 'WARN connection reset, retrying')],
  ])('with %s is a fault: %s', (_, isFault, lineAt) => expect(hasPersistentErrors(logOf(lineAt))).toBe(isFault));

  test('is stored with secrets redacted', () => {
    expect(JSON.stringify(logOf(() => 'ERROR postgres://app:hunter2@db:5432 password=hunter2'))).not.toContain(
      'hunter2',
    );
  });
});

test('a pod template and a ConfigMap are cached with their addresses but without their secrets', () => {
  const env = [
    { name: 'DB_PASSWORD', value: 'hunter2' },
    { name: 'DB_URL', value: 'postgres://app:hunter2@db:5432/shop' },
  ];
  const template = { spec: { containers: [{ name: 'app', env }] } };
  const data = Object.fromEntries(env.map(({ name, value }) => [name, value]));
  for (const object of [
    toCachedKubeObject('deployments', { metadata: {}, spec: { template } } as never),
    toCachedKubeObject('configmaps', { metadata: {}, data } as never),
  ]) {
    expect(JSON.stringify(object)).not.toContain('hunter2');
    expect(JSON.stringify(object)).toContain('"host":"db","port":5432');
  }
});

describe('the recorded fault cases of the end-to-end suite', () => {
  const found = diagnoseRecording(loadRecording('fault-cases'));
  const folder = join(import.meta.dirname, '../../e2e/kubernetes-cases');
  // The recording holds no custom resources.
  const names = globSync('*/case.json', { cwd: folder })
    .map(dirname)
    .filter((name) => name !== 'custom-resource-failing');

  test('a volume in another zone is blamed on the node selector, not on the name of the PVC', () => {
    expect(about('warehouse-db', found)?.field?.path).toBe('spec.template.spec.nodeSelector');
  });

  test('the fix is to recreate a Service whose deletion was observed, and otherwise names the address', () => {
    const fields = [{ path: 'metadata.name', before: '"shipping-rates"', after: null }];
    const changesOf = (object: ObjectRef) =>
      object.name === 'shipping-rates' ? [{ id: 'C-1', object, atMs: 0, by: null, fields, revertible: false }] : [];
    expect(textOf(about('basket', found))).toContain('Fix: Relevant field');
    expect(textOf(about('basket', diagnoseRecording(loadRecording('fault-cases'), { changesOf })))).toContain(
      'Fix: Recreate',
    );
  });

  test.each(names)('%s', (name) => {
    const { control, mustName } = JSON.parse(readFileSync(join(folder, name, 'case.json'), 'utf8'));
    const namespace = `t${hash('sha256', name).slice(0, 6)}x`;
    const own = found.filter(({ object }) => object.namespace === namespace);
    const text = own.map(textOf).join('\n').toLowerCase();
    expect(own.length === 0).toBe(control);
    expect(mustName.filter((group: string[]) => !group.some((word) => text.includes(word.toLowerCase())))).toEqual([]);
  });
});

test('a full quota is a warning only where a rollout needs an extra pod', () => {
  const quota = { metadata: objectMeta('seats'), status: { hard: { pods: '2' }, used: { pods: '2' } } };
  const warningsWith = (type: string) => {
    const spec = { strategy: { type }, template: { spec: { containers: [] } } };
    return inventoryOfObjects({
      resourcequotas: [quota],
      deployments: [{ metadata: objectMeta('app'), spec, status: {} }],
    }).warnings;
  };
  expect(warningsWith('RollingUpdate')).toMatchObject([{ kind: 'nearly-used' }]);
  expect(warningsWith('Recreate')).toEqual([]);
});

describe('a configured log signature', () => {
  const cause = { id: 'stock-slow', contains: ['STOCKROOM', 'timed out'], atLeast: 3, withinMs: 300_000 };
  const found = (more: object) =>
    diagnoseRecording(recorded, {}, [{ ...cause, ...more }]).filter(({ type }) => type === cause.id);

  test('is a suspected cause of the workload whose pod logs it', () => {
    expect(found({})).toMatchObject([{ object: { name: 'picker', container: 'app' }, suspected: true }]);
    expect(textOf(found({})[0])).toContain('timed out');
  });

  test('does not match if the lines are too few or too old', () => {
    expect([found({ atLeast: 101 }), found({ withinMs: 1 }), found({ contains: ['stockroom', 'ledger'] })]).toEqual([
      [],
      [],
      [],
    ]);
  });
});
