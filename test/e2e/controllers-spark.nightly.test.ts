import { expect, onTestFinished, test } from 'vitest';
import { backdateWrites } from '../servers/controllers/backdate-writes.ts';
import { startControlPlane } from '../servers/controllers/control-plane.ts';
import { runJavaPods } from '../servers/controllers/java-pods.ts';
import { runningStatus } from '../servers/controllers/kubelet.ts';
import type { TestObject } from '../servers/controllers/objects.ts';
import { sparkJars, startSparkOperator } from '../servers/controllers/spark-operator.ts';
import { startDataEngineAgent } from './fixture/flink-agent.ts';

/*
 * A real control plane, Spark operator, webhook, spark-submit and agent. The application that is enlarged has a real
 * driver, which creates the executors' pods. No executor runs: the test decides how each ends.
 */

const applications = '/apis/sparkoperator.k8s.io/v1beta2/namespaces/default/sparkapplications';
const pods = '/api/v1/namespaces/default/pods';
const patiently = { timeout: 180_000, interval: 2_000 };

const application = (name: string, spec: object = {}) => ({
  apiVersion: 'sparkoperator.k8s.io/v1beta2',
  kind: 'SparkApplication',
  metadata: { name, annotations: { 'homeostat.dev/idempotent': 'true' } },
  spec: {
    type: 'Java',
    sparkVersion: '4.3.0',
    image: 'spark',
    mainClass: 'SparkDriver',
    mainApplicationFile: 'local:///job.jar',
    driver: {},
    executor: {},
    ...spec,
  },
});

/** Its limit equals its request: 4096 MiB and a tenth, rounded down. Twice that is 1 MiB short for twice the heap. */
const hungry = application('hungry', {
  driver: { labels: { runs: 'java' } },
  executor: { memory: '4g', memoryLimit: '4505m', deleteOnTermination: false },
  sparkConf: { 'spark.executor.maxNumFailures': '1' },
});

function exited(pod: TestObject, exitCode: number) {
  const terminated = { exitCode, reason: exitCode ? 'Error' : 'Completed', finishedAt: new Date().toISOString() };
  const container = { ...runningStatus(pod).containerStatuses[0], ready: false, started: false, state: { terminated } };
  return { phase: exitCode ? 'Failed' : 'Succeeded', conditions: [], containerStatuses: [container] };
}

async function startCluster() {
  const plane = await startControlPlane();
  onTestFinished(plane.stop, 60_000);
  await plane.addNode('node-1');
  await startSparkOperator(plane);
  const drivers = runJavaPods(plane, 'runs=java', sparkJars(), 'SparkDriver', 'spark.properties');
  onTestFinished(drivers.stop);
  plane.kubelet.podStatus = (pod) => {
    if (pod.status.phase !== 'Running') return pod.status.phase === 'Pending' ? runningStatus(pod) : null;
    // 52 is Spark's exit code for an OutOfMemoryError.
    if (pod.spec.containers[0].resources.requests.memory === '4505Mi') return exited(pod, 52);
    const code = /^exit code (\d+)$/m.exec(drivers.logOf(pod))?.[1];
    return code ? exited(pod, Number(code)) : null;
  };
  return plane;
}

test('a starved application is enlarged, a stuck rerun is reported, and the others open no incident', async () => {
  const plane = await startCluster();
  const untilState = (name: string, state: string) =>
    expect
      .poll(async () => (await plane.get(`${applications}/${name}`)).status?.applicationState, patiently)
      .toMatchObject({ state });
  for (const one of [hungry, application('stuck'), application('long'), application('queued', { suspend: true })])
    await expect.poll(() => plane.post(applications, one), patiently).toBeDefined();
  await untilState('stuck', 'RUNNING');
  // The operator waits for the old driver to go.
  await plane.set(`${pods}/stuck-driver`, { '/metadata/finalizers': ['example.com/hold'] });
  await plane.set(`${applications}/stuck`, { '/spec/arguments': ['again'] });
  for (const [name, state] of Object.entries({ stuck: 'PENDING_RERUN', long: 'RUNNING', queued: 'SUSPENDED' })) {
    await untilState(name, state);
    await backdateWrites(plane, `${applications}/${name}`);
  }

  const { kubeconfig } = plane;
  const agent = await startDataEngineAgent(plane.folder, [
    { kind: 'kubernetes', kubeconfig, kubelets: 'none' },
    { kind: 'spark', kubernetes: { kubeconfig } },
  ]);
  const { decisionId } = await agent.untilRecord('action', 240_000, ({ spec }) => spec.name === 'job.enlarge');
  await plane.set(`${pods}/long-driver/status`, { '/status': exited(await plane.get(`${pods}/long-driver`), 0) });
  await untilState('long', 'COMPLETED');
  await expect
    .poll(() => plane.list(`${pods}?labelSelector=spark-role=executor&fieldSelector=status.phase=Running`), patiently)
    .toMatchObject([
      { spec: { containers: [{ resources: { requests: { memory: '9011Mi' }, limits: { memory: '9011Mi' } } }] } },
    ]);
  const outcome = await agent.untilRecord('outcome', 360_000, (one) => one.decisionId === decisionId);
  expect(outcome, agent.timeline()).toMatchObject({ result: 'succeeded' });
  await agent.untilRecord(
    'signal',
    120_000,
    (one) => /NoProgress/.test(JSON.stringify(one)) && one.entity.id.endsWith('/stuck'),
  );
  await agent.untilRecord('incident', 180_000, ({ entity, state }) => /hungry/.test(entity.id) && state === 'resolved');
  expect(agent.records('incident').filter(({ entity }) => !/hungry|stuck/.test(entity.id))).toEqual([]);
}, 3_600_000);
