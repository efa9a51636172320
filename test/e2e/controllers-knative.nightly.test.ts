import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { canRun } from '../servers/availability.ts';
import { type ControlPlane, startControlPlane } from '../servers/controllers/control-plane.ts';
import { startKnative } from '../servers/controllers/knative.ts';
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

const serving = '/apis/serving.knative.dev/v1/namespaces/default';
const stuckId = 'Service/default/unrouted';
let plane: ControlPlane;
let knative: Awaited<ReturnType<typeof startKnative>>;
let agent: AgentProcess;

const createService = (name: string, ofRevision: object = {}, annotations: object = {}) =>
  plane.post(`${serving}/services`, {
    apiVersion: 'serving.knative.dev/v1',
    kind: 'Service',
    metadata: { name, annotations },
    spec: { template: { metadata: { annotations: ofRevision }, spec: { containers: [{ image: 'dev.local/app:1' }] } } },
  });

const readinessOf = async (name: string) =>
  (await plane.get(`${serving}/services/${name}`)).status.conditions.find(
    ({ type }: { type: string }) => type === 'Ready',
  );

/** A Service whose ingress class has no controller. Its conditions are then made an hour old, which Knative keeps. */
async function createStuckService(): Promise<void> {
  await createService('unrouted', {}, { 'networking.knative.dev/ingress-class': 'absent' });
  await untilMatches(() => readinessOf('unrouted'), { status: 'Unknown', reason: 'IngressNotConfigured' });
  const lastTransitionTime = new Date(Date.now() - 3_600_000).toISOString();
  for (const path of ['routes', 'services'].map((plural) => `${serving}/${plural}/unrouted/status`)) {
    const { conditions } = (await plane.get(path)).status;
    await plane.set(path, { '/status/conditions': conditions.map((one: object) => ({ ...one, lastTransitionTime })) });
  }
}

/** A Service whose first Revision never started, and whose second serves. The failed one stays for days. */
async function createMendedService(): Promise<void> {
  const { podStatus } = plane.kubelet;
  plane.kubelet.podStatus = (pod) => (pod.metadata.name.startsWith('mended-00001') ? null : podStatus(pod));
  await createService('mended', { 'serving.knative.dev/progress-deadline': '2s' });
  await untilMatches(() => readinessOf('mended'), { status: 'False' });
  await plane.set(`${serving}/services/mended`, { '/spec/template/metadata/annotations': {} });
  await untilMatches(() => readinessOf('mended'), { status: 'True' });
  await untilReplicas(plane, 'mended-00001-deployment', 0);
}

async function respectsBounds(): Promise<void> {
  // The daemon would end a warm-up that its policy does not list.
  await agent.stop();
  const driver = await openDriver('kubernetes', { kubeconfig: plane.kubeconfig, kubelets: 'none' });
  const warm = (name: string, to: number) =>
    driver.act({
      name: 'workload.keep-warm',
      target: { kind: 'workload', id: `default/${name}-deployment` },
      params: { to },
    });
  try {
    expect(await warm('fn-00001', 1)).toMatch(/^refused: .*in no Route/);
    const minimum = { '/metadata/annotations/autoscaling.knative.dev~1min-scale': '4' };
    await expect(plane.set(`${serving}/revisions/bounded-00001`, minimum)).rejects.toThrow(/activation-scale/);
    expect(await warm('bounded-00001', 4)).toMatch(/^refused: .*at most 3/);
    await plane.set('/api/v1/namespaces/knative-serving/configmaps/config-autoscaler', { '/data/min-scale': '2' });
    await untilReplicas(plane, 'bounded-00001-deployment', 2);
    expect(await warm('bounded-00001', 1)).toMatch(/^refused: .*minimum of 2/);
    expect(await warm('bounded-00001', 3)).toMatch(/^ok/);
    await untilReplicas(plane, 'bounded-00001-deployment', 3);
    expect(await warm('bounded-00001', 0)).toMatch(/^ok/);
    await untilReplicas(plane, 'bounded-00001-deployment', 2);
  } finally {
    await driver.close();
  }
}

describe.runIf(canRun('kubernetes'))('the daemon beside the real Knative Serving', () => {
  beforeAll(async () => {
    plane = await startControlPlane();
    await plane.addNode('node-1');
    knative = await startKnative(plane);
    await untilMatches(() => createService('fn'), { kind: 'Service' });
    await createService('bounded', { 'autoscaling.knative.dev/activation-scale': '3' });
    await createMendedService();
    await createStuckService();
    agent = await startWarmingDaemon(plane, { fn: { load: 'requests' } });
  }, 3_600_000);
  afterAll(() => Promise.try(() => knative?.stop()).finally(() => plane?.stop()), 60_000);

  test('scaling to and from zero and a new Revision are no incident', async () => {
    for (const count of [0, 1]) {
      knative.requests.set('fn-00001', count);
      await untilReplicas(plane, 'fn-00001-deployment', count);
    }
    await plane.set(`${serving}/services/fn`, { '/spec/template/spec/containers/0/image': 'dev.local/app:2' });
    knative.requests.clear();
    for (const name of ['fn-00001', 'fn-00002']) await untilReplicas(plane, `${name}-deployment`, 0);
    expect(await readinessOf('fn')).toMatchObject({ status: 'True' });
    expect(incidentEntities(agent).filter((id) => id !== stuckId)).toEqual([]);
  });

  test('announced traffic warms the routed Revision without a rollout, and it is restored exactly', async () => {
    const declared = async () => ({
      annotations: (await plane.get(`${serving}/revisions/fn-00002`)).metadata.annotations,
      template: (await plane.get(deploymentPath('fn-00002-deployment'))).spec.template,
    });
    const before = await declared();
    await announceTraffic(agent, true);
    expect((await plane.get(deploymentPath('fn-00002-deployment'))).status.readyReplicas).toBe(1);
    expect((await declared()).template).toEqual(before.template);
    await announceTraffic(agent, false);
    await untilReplicas(plane, 'fn-00002-deployment', 0);
    expect(await declared()).toEqual(before);
  });

  test('a Service whose ingress is not configured is the only incident, until it is', async () => {
    const { id } = await agent.untilRecord('incident', 90_000, ({ entity }) => entity.id === stuckId);
    const { stdout } = await agent.cli('incident', 'show', id);
    for (const text of ['IngressNotConfigured', 'service.serving.knative.dev/unrouted']) expect(stdout).toContain(text);
    await plane.set(`${serving}/services/unrouted`, {
      '/metadata/annotations/networking.knative.dev~1ingress-class': 'istio.ingress.networking.knative.dev',
    });
    await agent.untilRecord('incident', 240_000, (one) => one.id === id && one.resolvedAtMs !== null);
    expect(incidentEntities(agent)).toEqual([stuckId]);
  });

  test('a warm-up respects the webhook’s bounds, and leaves the cluster’s minimum in force', respectsBounds);
});
