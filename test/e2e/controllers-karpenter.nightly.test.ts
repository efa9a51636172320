import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { canRun } from '../servers/availability.ts';
import { type ControlPlane, startControlPlane } from '../servers/controllers/control-plane.ts';
import { inNodePool, kwokCoreHour, kwokNodePool, kwokPriceLabel, startKarpenter } from './controllers/karpenter.ts';
import {
  appOnNodes,
  deploymentPath,
  nodeCapacityPolicy,
  nodeWaitMs,
  untilCondition,
  untilOutcomeOf,
  untilReplicasReady,
} from './controllers/node-autoscalers.ts';
import { until } from './fixture/until.ts';
import { startLoad } from './kubernetes/capacity.ts';
import { hpaManifest } from './kubernetes/cluster.ts';

let plane: ControlPlane;

const listOf = (path: string, pool: string) => plane.list(`${path}?labelSelector=karpenter.sh/nodepool=${pool}`);
const claimsPath = '/apis/karpenter.sh/v1/nodeclaims';
const nodesOf = (pool: string) => listOf('/api/v1/nodes', pool);
const placeholderJobs = () => plane.list('/apis/batch/v1/jobs');
const coresOf = async (pool: string) =>
  (await nodesOf(pool)).map(({ status }) => Number(status.capacity.cpu)).sort((a, b) => a - b);
const priceOf = async (pool: string) =>
  (await nodesOf(pool)).reduce((sum, { metadata }) => sum + Number(metadata.labels![kwokPriceLabel]), 0);
const untilCores = (pool: string, cores: number[]) =>
  until(
    `${pool} has nodes of [${cores}] cores`,
    nodeWaitMs,
    async () => `${await coresOf(pool)}` === `${cores}`,
    () => plane.kubectl(['get', 'nodeclaims,pods']),
    1_000,
  );

const karpenter = () => ({ kind: 'karpenter', kubeconfig: plane.kubeconfig, placeholders: { namespace: 'default' } });

async function startDaemon(more: object[], capacity: object = {}) {
  const integrations = [{ kind: 'kubernetes', kubeconfig: plane.kubeconfig, kubelets: 'none' }, ...more];
  const agent = await plane.startDaemon({ integrations }, nodeCapacityPolicy(capacity));
  onTestFinished(agent.kill);
  return agent;
}

describe.runIf(canRun('kubernetes'))('beside the real Karpenter', { timeout: 900_000, retry: 0 }, () => {
  beforeAll(async () => {
    plane = await startControlPlane();
    await plane.addNode('system');
    await startKarpenter(plane);
  }, 3_600_000);
  afterAll(() => plane?.stop());

  test('scaling from zero, a drifted node and consolidation open no incident, with or without the integration', async () => {
    plane.apply(...kwokNodePool('slow', { joinsAfter: '70s' }));
    const agents = await Promise.all([startDaemon([]), startDaemon([karpenter()])]);
    plane.apply(...appOnNodes('batch', 15, inNodePool('slow')));
    const claim = await until('a NodeClaim', nodeWaitMs, async () => (await listOf(claimsPath, 'slow'))[0] ?? null);
    expect(await agents[0].cli('scan')).toMatchObject({
      code: 0,
      stdout: expect.stringContaining(claim.metadata.name),
    });
    await untilReplicasReady(plane, 'batch', 15);

    plane.apply(...kwokNodePool('slow'));
    await plane.set('/apis/karpenter.sh/v1/nodepools/slow', {
      '/spec/template/metadata': { labels: { image: 'new' } },
    });
    await until('the node is replaced', nodeWaitMs, async () =>
      (await nodesOf('slow')).every(({ metadata }) => metadata.labels!.image),
    );
    await plane.set(deploymentPath('batch'), { '/spec/replicas': 1 });
    await untilCores('slow', [2]);
    plane.kubectl(['delete', 'deployment,service', 'batch']);
    await untilCores('slow', []);
    expect(agents.flatMap((agent) => agent.records('incident'))).toEqual([]);
  });

  describe('on a pool with nodes of 2 and 64 cores, a sale that needs 8 more cores', reservations);

  test('a pool at its limit and machines that never join are reported, without advice to move the pods', async () => {
    plane.apply(...kwokNodePool('fixed', { limits: { cpu: '1' } }), ...kwokNodePool('lost', { joinsAfter: '9h' }));
    const agent = await startDaemon([karpenter()], { nodes: { joinWithin: '40s' } });
    plane.apply(...['fixed', 'lost'].flatMap((name) => appOnNodes(name, 1, inNodePool(name))));
    const { condition } = await untilCondition(agent, 'pod-unschedulable', 'fixed');
    expect(JSON.stringify(condition!.evidence)).toContain('exceed limits');
    expect(condition!.fix!.command).toContain('describe');

    const { id } = await untilCondition(agent, 'node-never-joined', 'lost');
    const isCleared = () => agent.records('signal').some((one) => one.id === id && one.clearedAtMs !== null);
    // Karpenter does this itself after a fixed 15 min.
    plane.apply(...kwokNodePool('lost', { joinsAfter: '60s' }));
    plane.kubectl(['delete', 'nodeclaims', '-l', 'karpenter.sh/nodepool=lost']);
    await until('the next machine registers', nodeWaitMs, async () => (await nodesOf('lost')).length > 0);
    expect(isCleared()).toBe(false);
    await until('the fault ends', nodeWaitMs, isCleared, agent.timeline);
  });
});

async function startBeforeSale(spendPerHour: number) {
  const load = await startLoad(80);
  onTestFinished(async () => void (await load[Symbol.asyncDispose]()));
  const series = [{ name: 'requests', of: { kind: 'workload', id: 'default/web' }, query: 'sum(shop_requests)' }];
  return startDaemon([karpenter(), { kind: 'prometheus', url: load.url, every: '1s', series }], {
    workloads: { web: { mode: 'recommend', load: 'requests', perMember: 100 } },
    events: [{ why: 'sale', at: new Date(Date.now() + 300_000).toISOString(), lasts: '1h', load: '9x' }],
    nodes: { mode: 'act', spendPerHour, groups: { mixed: { ceiling: 20, coreHour: kwokCoreHour } } },
  });
}

/** The pool costs 3.3 an hour, and 8 cores 0.4. They do not fit on a node of 8, so Karpenter buys 16 for 0.8. */
function reservations(): void {
  beforeAll(async () => {
    plane.apply(
      ...kwokNodePool('mixed', { consolidationPolicy: 'WhenEmpty' }),
      ...appOnNodes('large', 1, inNodePool('mixed'), 63),
    );
    await untilReplicasReady(plane, 'large', 1);
    plane.apply(...appOnNodes('web', 1, inNodePool('mixed')), hpaManifest('web', 1, 9));
    await untilReplicasReady(plane, 'web', 1);
    await untilCores('mixed', [2, 64]);
  }, 900_000);

  test('is denied if even one core would pass the spending ceiling', async () => {
    const agent = await startBeforeSale(3.34);
    await until(
      'a denial',
      nodeWaitMs,
      () => JSON.stringify(agent.records('verdict')).includes('GUARD_SPENDING'),
      agent.timeline,
    );
    expect(await placeholderJobs()).toEqual([]);
  });

  test('is released if the machine that Karpenter chose passes the ceiling', async () => {
    const allow = (requirement: object) =>
      plane.set('/apis/karpenter.sh/v1/nodepools/mixed', {
        '/spec/template/spec/requirements': [{ key: 'node.kubernetes.io/instance-type', ...requirement }],
      });
    await allow({ operator: 'In', values: ['s-2x', 's-64x'] });
    onTestFinished(async () => void (await allow({ operator: 'Exists' })));
    const agent = await startBeforeSale(4.2);
    const { nodeGroup } = await agent.untilRecord(
      'capacity',
      nodeWaitMs,
      (one) => one.nodeGroup?.overspent !== undefined,
    );
    expect(nodeGroup!.overspent!.perHour).toBeCloseTo(6.5);
    await untilCores('mixed', [2, 64]);
    expect(await placeholderJobs()).toEqual([]);
  });

  test('gets one more node at the reported price, and the replicas take it without buying another', async () => {
    const agent = await startBeforeSale(4.2);
    expect(await untilOutcomeOf(agent, 'node-group.reserve')).toMatchObject({ result: 'succeeded' });
    const template = { spec: { containers: [{ resources: { requests: { cpu: '1' } } }] } };
    expect(await placeholderJobs()).toMatchObject([{ spec: { parallelism: 8, template } }]);
    const { nodeGroup } = await agent.untilRecord(
      'capacity',
      nodeWaitMs,
      (one) => one.nodeGroup?.bought?.cpuCores === 16,
    );
    expect(nodeGroup!.costPerHour!.money).toBeCloseTo(await priceOf('mixed'));

    await plane.set(deploymentPath('web'), { '/spec/replicas': 9 });
    await untilReplicasReady(plane, 'web', 9);
    await until('the release', nodeWaitMs, async () => (await placeholderJobs()).length === 0, agent.timeline);
    expect(await coresOf('mixed')).toEqual([2, 16, 64]);
    expect(agent.records('incident')).toEqual([]);
  });
}
