import { once } from 'node:events';
import { copyFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { canRun } from '../servers/availability.ts';
import { type ControlPlane, startControlPlane } from '../servers/controllers/control-plane.ts';
import { builtController, installCrds } from '../servers/controllers/published.ts';
import type { AgentProcess } from './fixture/agent.ts';
import {
  announceTraffic,
  deploymentPath,
  incidentEntities,
  startWarmingDaemon,
  untilMatches,
  untilReplicas,
} from './fixture/warm-ups.ts';
import { openDriver } from './kubernetes/capacity-apis.ts';

const scaledObjects = '/apis/keda.sh/v1alpha1/namespaces/default/scaledobjects';
const stuckId = 'ScaledObject/default/frozen';
const backlogs: Record<string, number> = { frozen: 5, paused: 5, busy: 5 };
const queues = createServer(({ url = '' }, response) =>
  response.end(JSON.stringify({ backlog: backlogs[url.slice(1)] ?? 0 })),
);
const queuePort = () => (queues.address() as AddressInfo).port;
let plane: ControlPlane;
let keda: ReturnType<ControlPlane['startController']>;
let agent: AgentProcess;

async function createWorker(name: string, spec: object = {}, annotations: object = {}): Promise<void> {
  const template = { metadata: { labels: { name } }, spec: { containers: [{ name: 'app', image: 'app:1' }] } };
  await plane.post(deploymentPath(''), {
    metadata: { name },
    spec: { replicas: 0, selector: { matchLabels: { name } }, template },
  });
  const metadata = { url: `http://127.0.0.1:${queuePort()}/${name}`, valueLocation: 'backlog', targetValue: '10' };
  await plane.post(scaledObjects, {
    apiVersion: 'keda.sh/v1alpha1',
    kind: 'ScaledObject',
    metadata: { name, annotations },
    spec: {
      scaleTargetRef: { name },
      pollingInterval: 3,
      cooldownPeriod: 5,
      triggers: [{ type: 'metrics-api', metadata }],
      ...spec,
    },
  });
}

/** An admission policy under which nobody may scale this Deployment. */
function forbidScaling(name: string): void {
  const head = { apiVersion: 'admissionregistration.k8s.io/v1', metadata: { name } };
  const rule = {
    apiGroups: ['apps'],
    apiVersions: ['v1'],
    operations: ['UPDATE'],
    resources: ['deployments/scale'],
    resourceNames: [name],
  };
  plane.apply(
    {
      ...head,
      kind: 'ValidatingAdmissionPolicy',
      spec: { matchConstraints: { resourceRules: [rule] }, validations: [{ expression: 'false' }] },
    },
    { ...head, kind: 'ValidatingAdmissionPolicyBinding', spec: { policyName: name, validationActions: ['Deny'] } },
  );
}

async function declared(name: string) {
  const { spec, metadata } = await plane.get(`${scaledObjects}/${name}`);
  return { spec, annotations: metadata.annotations ?? {} };
}

async function start(): Promise<void> {
  const program = join(builtController('keda'), 'bin/operator');
  await once(queues.listen(0, '127.0.0.1'), 'listening');
  plane = await startControlPlane();
  forbidScaling('frozen');
  await plane.addNode('node-1');
  await installCrds(plane, 'keda');
  for (const name of ['frozen', 'busy', 'worker']) await createWorker(name);
  await createWorker('paused', {}, { 'autoscaling.keda.sh/paused-scale-out': 'true' });
  await createWorker('idle', { idleReplicaCount: 0, minReplicaCount: 2 });
  await createWorker('steady', { minReplicaCount: 2 });
  const { folder } = plane.certificate();
  copyFileSync(join(folder, 'tls.crt'), join(folder, 'ca.crt'));
  const env = { WATCH_NAMESPACE: '', POD_NAMESPACE: 'default', KEDA_CLUSTER_OBJECT_NAMESPACE: 'default' };
  keda = plane.startController(program, [`--cert-dir=${folder}`], { env, reach: [queuePort()] });
  await untilReplicas(plane, 'busy', 1).catch((cause) => Promise.reject(new Error(keda.log(), { cause })));
  agent = await startWarmingDaemon(plane, { worker: {}, paused: {}, idle: {} });
}

async function restoresBounds(): Promise<void> {
  const driver = await openDriver('kubernetes', { kubeconfig: plane.kubeconfig, kubelets: 'none' });
  const [target, before] = [{ kind: 'workload', id: 'default/steady' } as const, await declared('steady')];
  const autoscaler = async () =>
    (await plane.get('/apis/autoscaling/v2/namespaces/default/horizontalpodautoscalers/keda-hpa-steady')).spec;
  try {
    for (const [to, minReplicas] of [
      [4, 4],
      [3, 2],
    ] as const) {
      expect(await driver.act({ name: 'workload.scale', target, params: { to } })).toMatch(/^ok/);
      await untilMatches(autoscaler, { minReplicas });
    }
    for (const ceiling of [120, 100]) {
      expect(await driver.act({ name: 'workload.set-autoscaler', target, params: { floor: 2, ceiling } })).toMatch(
        /^ok/,
      );
      await untilMatches(autoscaler, { maxReplicas: ceiling });
    }
    expect(await declared('steady')).toEqual(before);
  } finally {
    await driver.close();
  }
}

describe.runIf(canRun('kubernetes'))('the daemon beside the real KEDA operator', () => {
  beforeAll(start, 3_600_000);
  afterAll(() => Promise.try(() => plane?.stop()).finally(() => queues.close()), 60_000);

  test('scaling from and to zero is no incident', async () => {
    for (const count of [1, 0]) {
      backlogs.worker = count;
      await untilReplicas(plane, 'worker', count);
    }
    expect(incidentEntities(agent).filter((id) => id !== stuckId)).toEqual([]);
  });

  test('announced traffic warms what KEDA would start, and the absent minimum is restored', async () => {
    const before = await declared('worker');
    await announceTraffic(agent, true);
    expect((await plane.get(deploymentPath('worker'))).status.readyReplicas).toBe(1);
    await announceTraffic(agent, false);
    await untilReplicas(plane, 'worker', 0);
    expect(await declared('worker')).toEqual(before);
    expect(new Set(agent.records('plan').map(({ cause }) => cause.entity.id))).toEqual(new Set(['default/worker']));
  });

  test('raised bounds reach the HPA, and return to what the owner declared', restoresBounds);

  test('an active ScaledObject whose Deployment stays at zero is the only incident', async () => {
    const { id } = await agent.untilRecord(
      'incident',
      360_000,
      ({ entity, severity }) => entity.id === stuckId && severity === 3,
    );
    const { stdout } = await agent.cli('incident', 'show', id);
    for (const text of ['NoProgress', 'Active=True', 'KEDAScaleTargetActivationFailed']) expect(stdout).toContain(text);
    expect(incidentEntities(agent)).toEqual([stuckId]);
  }, 420_000);
});
