import { beforeAll, expect, test } from 'vitest';
import { actuatorContract } from '../../contract/actuator-contract.ts';
import { type CapacityApis, type CapacityDriver, capacityContractFixture } from './capacity-apis.ts';

const target = (name: string) => ({ kind: 'workload', id: `default/${name}` }) as const;
const warm = (name: string, to: number) =>
  ({ name: 'workload.keep-warm', target: target(name), params: { to } }) as const;
const knative = (name: string) => `autoscaling.knative.dev/${name}`;
const triggers = [{ type: 'kafka', metadata: { topic: 'orders' } }];

let [apis, driver] = [] as unknown as [CapacityApis, CapacityDriver];

const seen = async (name: string) => (await driver.see()).workloads!.find(({ id }) => id === target(name).id)!;

function deploy(name: string, metadata: object = {}) {
  const template = { metadata: { labels: { app: name } }, spec: { containers: [{ name: 'app', image: 'app:1' }] } };
  return apis.make(
    'Deployment',
    { name, ...metadata },
    { spec: { replicas: 0, selector: { matchLabels: { app: name } }, template } },
  );
}

async function revision(name: string, annotations: object) {
  const owner = (kind: string, name: string, uid: string) => [
    { apiVersion: 'serving.knative.dev/v1', kind, name, uid, controller: true },
  ];
  const labels = { 'serving.knative.dev/service': 'fn' };
  const { metadata } = await apis.make('Revision', {
    name,
    labels,
    annotations,
    ownerReferences: owner('Configuration', 'fn', 'c'),
  });
  await deploy(`${name}-deployment`, { labels, ownerReferences: owner('Revision', name, metadata.uid) });
}

async function scaled(name: string, spec: object = {}, metadata: object = {}) {
  await deploy(name);
  await apis.make('ScaledObject', { name, ...metadata }, { spec: { scaleTargetRef: { name }, triggers, ...spec } });
}

export function serverlessTests(started: () => CapacityApis, kubernetes: () => CapacityDriver): void {
  beforeAll(async () => {
    [apis, driver] = [started(), kubernetes()];
    await scaled('contract');
  });

  const minimum = async () => Number((await apis.get('ScaledObject', 'contract')).spec.minReplicaCount ?? 0);
  actuatorContract('serverless', () => ({
    ...capacityContractFixture(driver),
    effective: async () => warm('contract', (await minimum()) + 1),
    onUnknownTarget: warm('none', 1),
    generation: async () => (await seen('contract')).generation!,
    mark: async () => String(await minimum()),
  }));

  onKnative();
  onKeda();
  onKnativeDefaults();
}

function onKnative(): void {
  const annotationsOf = async (name: string) => (await apis.get('Revision', name)).metadata.annotations;

  test('Knative: the Revision is raised within its max-scale, and a process that knows nothing restores it', async () => {
    await revision('fn-1', { [knative('max-scale')]: '3', [knative('scale-down-delay')]: '1m30s' });
    await revision('fn-2', { [knative('minScale')]: '0' });
    const traffic = [
      { revisionName: 'fn-1', percent: 80 },
      { revisionName: 'fn-2', percent: 20 },
      { revisionName: 'fn-2', tag: 'next' },
    ];
    await apis.make('Route', { name: 'fn' }, { status: { traffic } });
    expect(await driver.act(warm('fn-1-deployment', 4))).toMatch(/^refused: .*at most 3 replicas/);
    for (const to of [1, 2]) expect(await driver.act(warm('fn-1-deployment', to))).toMatch(/^ok/);
    expect((await seen('fn-1-deployment')).serverless).toEqual({
      platform: 'Knative',
      serviceId: 'default/fn',
      trafficShare: 0.8,
      ownerMin: 0,
      warm: 2,
      max: 3,
      idleAfterMs: 180_000,
    });
    // Any other annotation would be copied into the pod template.
    expect(Object.keys((await annotationsOf('fn-1'))!).every((key) => key.startsWith(knative('')))).toBe(true);
    const next = await apis.open('kubernetes', { kubelets: 'none' });
    expect(await next.act(warm('fn-1-deployment', 0)).finally(next.close)).toMatch(/^ok/);
    expect(await annotationsOf('fn-1')).toEqual({
      [knative('max-scale')]: '3',
      [knative('scale-down-delay')]: '1m30s',
    });
  });

  test('Knative: a minimum that an operator changed during the warm-up stays', async () => {
    await driver.act(warm('fn-2-deployment', 1));
    await apis.set('Revision', 'fn-2', { '/metadata/annotations/autoscaling.knative.dev~1minScale': '5' });
    expect((await seen('fn-2-deployment')).serverless).toMatchObject({ ownerMin: 5, isOverridden: true });
    expect(await driver.act(warm('fn-2-deployment', 6))).toMatch(/^refused: .*changed during the warm-up/);
    expect(await driver.act(warm('fn-2-deployment', 0))).toMatch(/^ok/);
    expect(await annotationsOf('fn-2')).toEqual({ [knative('minScale')]: '5' });
  });
}

function onKeda(): void {
  test('KEDA: the ScaledObject is restored as it was, even if it was paused meanwhile', async () => {
    await scaled('queue', { maxReplicaCount: 4 });
    expect(await driver.act(warm('queue', 2))).toMatch(/^ok/);
    expect((await apis.get('ScaledObject', 'queue')).spec.minReplicaCount).toBe(2);
    await apis.set('ScaledObject', 'queue', { '/metadata/annotations/autoscaling.keda.sh~1paused': 'true' });
    expect(await driver.act(warm('queue', 0))).toMatch(/^ok/);
    const { spec, metadata } = await apis.get('ScaledObject', 'queue');
    expect([spec, metadata.annotations]).toEqual([
      { scaleTargetRef: { name: 'queue' }, triggers, maxReplicaCount: 4 },
      { 'autoscaling.keda.sh/paused': 'true' },
    ]);
  });

  test.each([
    ['paused', { minReplicaCount: 2 }, { annotations: { 'autoscaling.keda.sh/paused-replicas': '0' } }],
    ['idle-count', { idleReplicaCount: 0, minReplicaCount: 2 }, {}],
    ['managed', {}, { labels: { 'kustomize.toolkit.fluxcd.io/name': 'apps' } }],
  ])('KEDA: %s is not warmed up', async (blocked, spec, metadata) => {
    await scaled(blocked, spec, metadata);
    expect((await seen(blocked)).serverless).toMatchObject({ blocked });
    expect(await driver.act(warm(blocked, 3))).toMatch(/^refused/);
    expect((await apis.get('ScaledObject', blocked)).metadata.generation).toBe(1);
  });

  test('zero replicas are no fault, and the Deployment is never scaled', async () => {
    await scaled('steady', { minReplicaCount: 2 });
    expect((await seen('steady')).serverless).toBeUndefined();
    for (const name of ['queue', 'paused', 'fn-1-deployment'])
      expect(await driver.act({ name: 'workload.scale', target: target(name), params: { to: 2 } })).toMatch(
        /^refused: \w+ sets the replica count/,
      );
    expect((await driver.see()).conditions).toEqual([]);
  });
}

function onKnativeDefaults(): void {
  test('Knative: a warm-up never lowers the cluster’s minimum, and leaves it in force', async () => {
    await revision('fn-3', {});
    await apis.set('Deployment', 'fn-3-deployment', { '/spec/replicas': 3 });
    expect(await driver.act(warm('fn-3-deployment', 2))).toMatch(/^refused: .*config-autoscaler/);
    expect(await driver.act(warm('fn-3-deployment', 3))).toMatch(/^ok/);
    expect(await driver.act(warm('fn-3-deployment', 0))).toMatch(/^ok/);

    await apis.post('/api/v1/namespaces', { metadata: { name: 'knative-serving' } });
    await apis.post('/api/v1/namespaces/knative-serving/configmaps', {
      metadata: { name: 'config-autoscaler' },
      data: { _example: '# '.repeat(5_000), 'min-scale': '3', 'max-scale': '5', 'stable-window': '2m' },
    });
    await expect
      .poll(async () => (await seen('fn-3-deployment')).serverless, { timeout: 30_000 })
      .toMatchObject({ ownerMin: 3, max: 5, idleAfterMs: 150_000 });
    expect((await seen('fn-2-deployment')).serverless).toMatchObject({ ownerMin: 5 });
    expect(await driver.act(warm('fn-3-deployment', 3))).toMatch(/^refused: .*minimum of 3/);
    expect(await driver.act(warm('fn-3-deployment', 6))).toMatch(/^refused: .*at most 5/);
    for (const to of [4, 0]) expect(await driver.act(warm('fn-3-deployment', to))).toMatch(/^ok/);
    expect((await apis.get('Revision', 'fn-3')).metadata.annotations ?? {}).toEqual({});
  });
}
