import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { backdateWrites } from '../servers/controllers/backdate-writes.ts';
import { startControlPlane } from '../servers/controllers/control-plane.ts';
import { runJavaPods } from '../servers/controllers/java-pods.ts';
import { runningStatus } from '../servers/controllers/kubelet.ts';
import { checkpoint, flinkJobRun, hourMs, startFakeFlink } from '../servers/fake-flink.ts';
import { flinkOperatorJars, startFlinkOperator } from '../servers/flink-operator.ts';
import { startKubeApiServer } from '../servers/kube-apiserver.ts';
import { freePort } from './fixture/agent.ts';
import { startDataEngineAgent, startFlinkAgent } from './fixture/flink-agent.ts';

/* A real API server, Flink operator and agent. The JobManagers of the failed jobs are fakes; the others are real. */

const jid = 'a'.repeat(32);
const patiently = { timeout: 240_000, interval: 3_000 };

/** What the operator asks a JobManager whose job has failed. Returns its port. */
async function serveFailedJob(completed: object | null): Promise<number> {
  const job = { ...flinkJobRun(jid, 'FAILED', 1, 2), duration: 1, 'last-modification': 2, tasks: { total: 0 } };
  const answers: Record<string, object> = {
    '/v1/config': { 'flink-version': '1.17.1', 'flink-revision': 'a' },
    '/v1/jobs/overview': { jobs: [job] },
    [`/v1/jobs/${jid}/checkpoints`]: { latest: { completed }, history: [] },
  };
  const server = createServer(({ url }, response) => response.end(JSON.stringify(answers[url!] ?? {})));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close().closeAllConnections());
  return (server.address() as AddressInfo).port;
}

function flinkDeployment(name: string, port: number, settings: object = {}) {
  const resource = { memory: '2048m', cpu: 1 };
  return {
    apiVersion: 'flink.apache.org/v1beta1',
    kind: 'FlinkDeployment',
    metadata: { name },
    spec: {
      image: 'flink:1.17',
      flinkVersion: 'v1_17',
      serviceAccount: 'default',
      flinkConfiguration: {
        'rest.port': `${port}`,
        'state.savepoints.dir': 'file:/a',
        'state.checkpoints.dir': 'file:/a',
        ...settings,
      },
      jobManager: { resource },
      taskManager: { resource },
      job: { jarURI: 'local:///job.jar', parallelism: 2, upgradeMode: 'savepoint' },
    },
  };
}

test('the operator resumes each failed job from what the guard named, and only a recent checkpoint needs no approval', async () => {
  // No controller runs that could finish a foreground deletion.
  const kube = await startKubeApiServer(['--enable-garbage-collector=false']);
  onTestFinished(kube.stop);
  onTestFinished((await startFlinkOperator(kube)).stop);
  const get = (object: string, path: string) => kube.kubectl(['get', object, `-o=jsonpath={${path}}`]);
  const flink = await startFakeFlink({ now: Date.now() });
  const taken = (id: number, ageMs: number) => ({ ...checkpoint(id), trigger_timestamp: Date.now() - ageMs });
  const jobs = { empty: null, old: taken(3, 48 * hourMs), recent: taken(40, 0) };
  for (const [name, completed] of Object.entries(jobs)) {
    flink.add(name, { runs: [flinkJobRun(jid, 'FAILED', 1, 2)], latest: { completed } });
    kube.kubectl(['create', '-f', '-'], JSON.stringify(flinkDeployment(name, await serveFailedJob(completed))));
  }
  const ready = JSON.stringify({ status: { replicas: 1, readyReplicas: 1, availableReplicas: 1 } });
  for (const name of Object.keys(jobs))
    await expect
      .poll(() => kube.kubectl(['patch', `deployment/${name}`, '--subresource=status', '-p', ready]), patiently)
      .toContain('patched');
  await expect.poll(() => get('flinkdeployments', '..jobStatus.state'), patiently).toBe('FAILED FAILED FAILED');
  // These would be collected with their Deployment, and the operator creates them again.
  kube.kubectl(['delete', 'configmaps,services', '-l', 'type=flink-native-kubernetes']);

  const start = () => startFlinkAgent(kube.folder, { kubeconfig: kube.kubeconfig, restUrl: `${flink.url}/{name}` });
  let agent = await start();
  const resumedFrom = (name: string) =>
    /execution\.savepoint\.path: ([\w:/-]+)/.exec(get(`configmap/flink-config-${name}`, '.data'))?.[1] ?? 'nothing';
  await expect.poll(() => resumedFrom('recent'), patiently).toBe('file:/a/chk-40');
  for (const [name, code, point] of [
    ['empty', 'resumes-from-nothing', 'nothing'],
    ['old', 'resumes-from-old', 'file:/a/chk-3'],
  ] as const) {
    // A fake job never recovers, so its restart would keep counting toward `targetsAtOnce` in the same agent.
    await agent.stop();
    agent = await start();
    const { decisionId } = await agent.untilRecord('verdict', 120_000, ({ why }) => why.code === code);
    const { id, planHash } = await agent.untilRecord('approval', 120_000, (one) => one.id === decisionId);
    expect(get(`flinkdeployment/${name}`, '.spec.restartNonce')).toBe('');
    await agent.cli('approve', id, '--confirm', id, '--plan', planHash);
    await agent.untilRecord('action', 90_000, (one) => one.decisionId === decisionId);
    await expect.poll(() => resumedFrom(name), patiently).toBe(point);
  }
}, 900_000);

const deploymentsIn = (namespace: string) => `/apis/flink.apache.org/v1beta1/namespaces/${namespace}/flinkdeployments`;

async function startWithRealJobs() {
  const plane = await startControlPlane();
  onTestFinished(plane.stop, 60_000);
  await plane.addNode('node-1');
  const operator = await startFlinkOperator(plane);
  onTestFinished(operator.stop);
  const jobManagers = runJavaPods(plane, 'component=jobmanager', flinkOperatorJars(), 'FlinkApplication', '.');
  onTestFinished(jobManagers.stop);
  plane.kubelet.podStatus = (pod) =>
    pod.status.phase === 'Pending' && jobManagers.logOf(pod).includes('job submitted') ? runningStatus(pod) : null;
  const deploy = async (namespace: string, name: string, recordsPerSecond: number) => {
    const port = await freePort();
    const resource = flinkDeployment(name, port, {
      'records-per-second': `${recordsPerSecond}`,
      'job.autoscaler.enabled': 'false',
      'execution.checkpointing.interval': '15s',
      'state.savepoints.dir': `file:${plane.folder}/savepoints`,
      'state.checkpoints.dir': `file:${plane.folder}/checkpoints`,
    });
    await plane.post(deploymentsIn(namespace), resource);
    return { path: `${deploymentsIn(namespace)}/${name}`, url: `http://127.0.0.1:${port}` };
  };
  return { plane, operator, deploy };
}

test('a saturated job is rescaled as far as every vertex allows, and only what the operator leaves waiting is stalled', async () => {
  const { plane, operator, deploy } = await startWithRealJobs();
  const [busy, calm] = [await deploy('default', 'busy', 20), await deploy('default', 'calm', 2)];
  await plane.post('/api/v1/namespaces', { metadata: { name: 'unwatched' } });
  const forgotten = await deploy('unwatched', 'forgotten', 1);
  const untilState = (path: string, lifecycleState: string) =>
    expect.poll(async () => (await plane.get(path)).status, patiently).toMatchObject({ lifecycleState });
  for (const { path } of [busy, calm]) await untilState(path, 'STABLE');
  for (const { path } of [forgotten, calm]) await backdateWrites(plane, path);
  const { kubeconfig } = plane;
  const agent = await startDataEngineAgent(plane.folder, [
    { kind: 'kubernetes', kubeconfig, kubelets: 'none' },
    { kind: 'flink', kubernetes: { kubeconfig, restUrl: 'http://127.0.0.1:{port}' } },
  ]);
  await plane.set(calm.path, { '/spec/job/state': 'suspended' });
  await untilState(calm.path, 'SUSPENDED');
  await plane.set(calm.path, { '/spec/job/state': 'running' });
  await untilState(calm.path, 'STABLE');
  // A new generation that needs no upgrade.
  await plane.set(calm.path, { '/spec/job/allowNonRestoredState': false });

  const { decisionId, spec } = await agent.untilRecord('action', 300_000, (one) => one.spec.name === 'job.rescale');
  expect(spec.params).toEqual({ parallelism: 3 });
  const outcome = await agent.untilRecord('outcome', 400_000, (one) => one.decisionId === decisionId);
  expect(outcome, agent.timeline()).toMatchObject({ result: 'succeeded' });
  const job = `${busy.url}/jobs/${(await plane.get(busy.path)).status.jobStatus.jobId}`;
  expect(await (await fetch(job)).json()).toMatchObject({
    state: 'RUNNING',
    vertices: [1, 3, 3].map((parallelism) => ({ parallelism })),
  });
  expect(await (await fetch(`${job}/checkpoints`)).json()).toMatchObject({
    latest: { restored: { is_savepoint: true } },
  });
  const affected = new Set(agent.records('incident').map(({ entity }) => entity.id.split('/').at(-1)));
  expect.soft([...affected].sort(), agent.timeline()).toEqual(['busy', 'forgotten']);

  await operator.stop();
  await plane.remove(forgotten.path);
  await plane.set(busy.path, { '/spec/image': 'flink:next' });
  for (const { path } of [busy, calm]) await backdateWrites(plane, path);
  const { findings } = JSON.parse((await agent.cli('scan', '--kubeconfig', kubeconfig)).stdout);
  expect(JSON.stringify(findings)).toMatch(/busy is at generation/);
  expect(JSON.stringify(findings)).not.toContain('calm');
}, 1_200_000);
