import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { systemTime } from '../../daemon/system-clock.ts';
import { scanKubernetes } from '../../engines/kubernetes/scan.ts';
import { canRun } from '../servers/availability.ts';
import { type ControlPlane, startControlPlane } from '../servers/controllers/control-plane.ts';
import {
  clusterApiPoolLabel,
  clusterApiVersion,
  machineDeployment,
  startClusterApi,
} from './controllers/cluster-api.ts';
import {
  appOnNodes,
  deploymentPath,
  nodeCapacityPolicy,
  nodeWaitMs,
  untilCondition,
  untilOutcomeOf,
  untilReplicasReady,
} from './controllers/node-autoscalers.ts';
import { startAgent } from './fixture/agent.ts';
import { until } from './fixture/until.ts';

let plane: ControlPlane;

const inPool = (name: string) => ({ [clusterApiPoolLabel]: name });
const machinesOf = (pool: string) =>
  plane.list(`/apis/${clusterApiVersion}/machines?labelSelector=${clusterApiPoolLabel}=${pool}`);
const namesOf = async (pool: string) => (await machinesOf(pool)).map(({ metadata }) => metadata.name);
const eventually = (what: string, holds: () => Promise<boolean>) =>
  until(what, nodeWaitMs, holds, () => plane.kubectl(['get', 'machines,nodes,pods']), 1_000);

async function untilReplaced(pool: string): Promise<void> {
  const old = await namesOf(pool);
  await eventually(`the Machines of ${pool} are replaced`, async () => {
    const names = await namesOf(pool);
    return names.length > 0 && !names.some((name) => old.includes(name));
  });
}

async function startDaemon(nodes: object = {}) {
  const { kubeconfig } = plane;
  const integrations = [
    { kind: 'kubernetes', kubeconfig, kubelets: 'none' },
    { kind: 'cluster-api', kubeconfig, cluster: 'prod' },
  ];
  const agent = await plane.startDaemon({ integrations }, nodeCapacityPolicy({ nodes }));
  onTestFinished(agent.kill);
  return agent;
}

/** What a scan would find if nothing changed for this long. */
async function findingsAfter(minutes: number) {
  const aheadMs = minutes * 60_000;
  const timer = {
    ...systemTime.timer,
    setAt: (atMs: number, run: () => void) => systemTime.timer.setAt(atMs - aheadMs, run),
  };
  const context = { clock: { nowMs: () => Date.now() + aheadMs }, timer, signal: AbortSignal.timeout(nodeWaitMs) };
  return (await scanKubernetes({ kubeconfig: plane.kubeconfig }, [], context as never)).conditions;
}

describe.runIf(canRun('kubernetes'))('beside the real Cluster API', { timeout: 900_000, retry: 0 }, () => {
  beforeAll(async () => {
    plane = await startControlPlane();
    await startClusterApi(plane);
    plane.apply(...machineDeployment('workers', 2, 0), ...appOnNodes('web', 8, inPool('workers')));
    await untilReplicasReady(plane, 'web', 8);
  }, 3_600_000);
  afterAll(() => plane?.stop());

  test('scaling from zero and a rolling update open no incident', async () => {
    const agent = await startDaemon();
    plane.apply(
      ...machineDeployment('slow', 1, 130),
      ...appOnNodes('batch', 1, inPool('slow')),
      ...machineDeployment('workers', 2, 10),
    );
    await untilReplaced('workers');
    await untilReplicasReady(plane, 'batch', 1);
    await untilReplicasReady(plane, 'web', 8);
    expect(agent.records('incident')).toEqual([]);
  });

  test('pending pods get a node, and when it is spare exactly the drained Machine goes', async () => {
    const agent = await startDaemon({ mode: 'act', downAfter: '10s', groups: { workers: { floor: 2, ceiling: 3 } } });
    await plane.set(deploymentPath('web'), { '/spec/replicas': 10 });
    expect(await untilOutcomeOf(agent, 'node-group.grow')).toMatchObject({ result: 'succeeded' });
    await untilReplicasReady(plane, 'web', 10);
    const grown = await namesOf('workers');

    await plane.set(deploymentPath('web'), { '/spec/replicas': 4 });
    expect(await untilOutcomeOf(agent, 'node-group.remove-node')).toMatchObject({ result: 'succeeded' });
    await eventually('the Machine is gone', async () => (await namesOf('workers')).length === 2);
    const drained = agent.records('action').find(({ spec }) => spec.name === 'node.drain')!.spec.target.id;
    expect(await namesOf('workers')).toEqual(grown.filter((name) => name !== drained));
    expect(agent.records('incident')).toEqual([]);
  });

  test('a Machine without progress is reported once, after its deadline, in its own words', async () => {
    plane.apply(...machineDeployment('stuck', 1, 99_999));
    await eventually('it waits for its Node', async () =>
      JSON.stringify(await machinesOf('stuck')).includes('Waiting for a Node'),
    );
    expect(await findingsAfter(35)).toEqual([]);
    const found = await findingsAfter(70);
    expect(found).toMatchObject([{ reason: 'NoProgress', object: { kind: 'Machine' } }]);
    expect(JSON.stringify(found)).toContain('Waiting for a Node');
    plane.kubectl(['delete', 'machinedeployment', 'stuck']);
  });

  test('Machines that a health check replaces before `joinWithin` are one incident, across a restart, until one joins', async () => {
    const agent = await startDaemon({ joinWithin: '90s' });
    const spec = {
      clusterName: 'prod',
      selector: { matchLabels: inPool('lost') },
      checks: { nodeStartupTimeoutSeconds: 50 },
    };
    plane.apply(...machineDeployment('lost', 1, 99_999), {
      apiVersion: clusterApiVersion,
      kind: 'MachineHealthCheck',
      metadata: { name: 'lost' },
      spec,
    });
    await untilCondition(agent, 'node-never-joined', 'lost');
    await agent.untilRecord('incident', nodeWaitMs, ({ entity }) => entity.kind === 'node-group');
    await agent.stop();
    onTestFinished((await startAgent(agent)).kill);
    await untilReplaced('lost');
    await untilReplaced('lost');
    expect(agent.records('incident').filter(({ state }) => state === 'resolved')).toEqual([]);

    plane.apply(...machineDeployment('lost', 1, 0));
    await agent.untilRecord('incident', nodeWaitMs, ({ state }) => state === 'resolved');
    expect(new Set(agent.records('incident').map(({ id }) => id)).size, agent.timeline()).toBe(1);
  });
});
