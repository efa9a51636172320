import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import type { EngineActionResponse } from '../../agent/ports.ts';
import { systemTime } from '../../daemon/system-clock.ts';
import { checkKubernetes } from '../../engines/kubernetes/check.ts';
import { scanKubernetes } from '../../engines/kubernetes/scan.ts';
import type { ActionSpec } from '../../model/actions.ts';
import { canRun } from '../servers/availability.ts';
import { startAgent } from './fixture/agent.ts';
import { siteWithIntegration } from './fixture/integration-site.ts';
import { isNightly } from './fixture/nightly.ts';
import { type FakeStrimzi, startFakeStrimzi } from './kubernetes/strimzi.ts';

const rollKey = 'strimzi.io/manual-rolling-update';
const formatAnswer = ({ status, detail }: EngineActionResponse) => `${status}: ${detail}`;
const restart = (n: number): ActionSpec => ({
  name: 'instance.restart',
  target: { kind: 'instance', id: `kafka/main-pool-${n}` },
  params: { graceMs: 0 },
});

describe.runIf(canRun('kubernetes'))('a real API server with an imitation of Strimzi', () => {
  let strimzi: FakeStrimzi;
  beforeAll(async () => {
    strimzi = await startFakeStrimzi();
  }, 300_000);
  afterAll(() => strimzi?.stop());
  const vetoes = async () => (await strimzi.see()).objections!.map(({ instanceId, code }) => `${instanceId} ${code}`);

  test('a missing pod is detected, and a PodDisruptionBudget of 0 vetoes only while the pod is missing', async () => {
    expect(await vetoes()).toEqual([]);
    await strimzi.remove('main-pool-2');
    const { workloads, instances } = await strimzi.see();
    expect(workloads).toMatchObject([{ id: 'kafka/main-pool', desired: 3, role: 'storage' }]);
    expect(instances).toHaveLength(2);
    expect(await vetoes()).toEqual([0, 1].map((n) => `kafka/main-pool-${n} DISRUPTION_BUDGET`));
    await strimzi.reconcile();
    expect(await vetoes()).toEqual([]);
  });

  test('a drain that would stop at a pod under two budgets is vetoed, and changes nothing', async () => {
    const { post, kubectl } = strimzi;
    await post('/api/v1/nodes', { metadata: { name: 'shared' } });
    const ownerReferences = [{ apiVersion: 'apps/v1', kind: 'ReplicaSet', name: 'web', uid: '1', controller: true }];
    const spec = { nodeName: 'shared', containers: [{ name: 'web', image: 'web' }] };
    const budget = {
      selector: { matchLabels: { name: 'b' } },
      minAvailable: 0,
      unhealthyPodEvictionPolicy: 'AlwaysAllow',
    };
    onTestFinished(() => void kubectl('delete pod/a pod/b pdb/a pdb/b node/shared --force --ignore-not-found'));
    for (const name of ['a', 'b']) {
      await post('/api/v1/namespaces/kafka/pods', { metadata: { name, labels: { name }, ownerReferences }, spec });
      kubectl(`patch pod ${name} --subresource=status -p {"status":{"phase":"Running"}}`);
      await post('/apis/policy/v1/namespaces/kafka/poddisruptionbudgets', { metadata: { name }, spec: budget });
    }
    const drain = { name: 'node.drain', target: { kind: 'node', id: 'shared' }, params: { graceMs: 0 } } as const;
    expect(await vetoes()).toEqual([expect.stringContaining('OVERLAPPING_BUDGETS')]);
    expect(formatAnswer((await strimzi.act(drain)).answer)).toMatch(/^refused: .*kafka\/b .*more than one/);
    expect(kubectl('get pod/a node/shared -o json')).not.toMatch(/deletionTimestamp|unschedulable/);
    kubectl('delete pdb a');
    expect(await vetoes()).toEqual([]);
    expect((await strimzi.act(drain)).answer.status).toBe('ok');
  });

  test('a restart is requested once, and completes only when the Strimzi operator has rolled the pod', async () => {
    const before = await strimzi.pod('main-pool-0');
    const first = await strimzi.act(restart(0), before.metadata.uid);
    expect(formatAnswer(first.answer)).toMatch(/^unknown: .*waiting for Strimzi/);
    const asked = await strimzi.pod('main-pool-0');
    expect(asked.metadata).toMatchObject({ uid: before.metadata.uid, annotations: { [rollKey]: 'true' } });
    const second = await strimzi.act(restart(0), before.metadata.uid);
    expect((await second.readBack(301_000)).status, 'another decision’s request stands').toBe('partial');
    expect(await strimzi.pod('main-pool-0')).toEqual(asked);
    expect(formatAnswer(await first.readBack())).toMatch(/^unknown/);
    expect(formatAnswer(await first.readBack(301_000, false))).toMatch(
      /^partial: Strimzi has not rolled .*5 min.*annotate pod/,
    );

    await strimzi.reconcile();
    expect(formatAnswer(await first.readBack())).toMatch(/^ok/);
    expect(formatAnswer((await strimzi.act(restart(0), before.metadata.uid)).answer)).toMatch(
      /^refused: .*already been replaced/,
    );
    expect((await strimzi.pod('main-pool-0')).metadata.annotations).toBeUndefined();
  });

  test('nothing is requested while reconciliation is paused', async () => {
    const { metadata } = await strimzi.pod('main-pool-1');
    strimzi.kubectl('annotate kafka main strimzi.io/pause-reconciliation=true');
    const { answer, readBack } = await strimzi.act(restart(1), metadata.uid);
    strimzi.kubectl('annotate kafka main strimzi.io/pause-reconciliation-');
    expect(formatAnswer(answer)).toMatch(/^refused: .*reconciliation of Kafka kafka\/main is paused/);
    expect(formatAnswer(await readBack())).toMatch(/^refused/);
    expect((await strimzi.pod('main-pool-1')).metadata).toEqual(metadata);
  });

  test('a pod that cannot start is not annotated', async () => {
    const { metadata, status } = await strimzi.pod('main-pool-1');
    const setState = (value: unknown) => {
      const patch = JSON.stringify([{ op: 'add', path: '/status/containerStatuses/0/state', value }]);
      strimzi.kubectl(`patch pod main-pool-1 --subresource=status --type=json -p ${patch}`);
    };
    setState({ waiting: { reason: 'CrashLoopBackOff' } });
    const { answer } = await strimzi.act(restart(1), metadata.uid);
    setState(status.containerStatuses![0]!.state);
    expect(formatAnswer(answer)).toMatch(/^refused: .*CrashLoopBackOff/);
    expect((await strimzi.pod('main-pool-1')).metadata.annotations).toBeUndefined();
  });

  test('a request that has timed out is withdrawn, so that the pod is not rolled later', async () => {
    const { metadata } = await strimzi.pod('main-pool-1');
    const { readBack } = await strimzi.act(restart(1), metadata.uid);
    expect((await readBack(301_000)).status).toBe('refused');
    await strimzi.reconcile();
    const after = (await strimzi.pod('main-pool-1')).metadata;
    expect([after.uid, after.annotations]).toEqual([metadata.uid, undefined]);
  });

  test.each([
    ['times out', 301_000, 'cordon', 'partial'],
    ['is called off', 0, 'uncordon', 'refused'],
  ])('a drain that %s restores the annotation', async (_, ageMs, command, status) => {
    strimzi.kubectl(`annotate --overwrite pod main-pool-2 ${rollKey}=false`);
    const { readBack } = await strimzi.act({
      name: 'node.drain',
      target: { kind: 'node', id: 'node-2' },
      params: { graceMs: 0 },
    });
    expect((await strimzi.pod('main-pool-2')).metadata.annotations).toMatchObject({ [rollKey]: 'true' });
    strimzi.kubectl(`${command} node-2`);
    expect((await readBack(ageMs)).status).toBe(status);
    expect((await strimzi.pod('main-pool-2')).metadata.annotations).toEqual({ [rollKey]: 'false' });
  });

  test('a drain also goes through the Strimzi operator', async () => {
    const target = { kind: 'node', id: 'node-2' } as const;
    const { answer, readBack } = await strimzi.act({ name: 'node.drain', target, params: { graceMs: 0 } });
    expect(formatAnswer(answer)).toBe('unknown: waiting for Strimzi to roll kafka/main-pool-2');
    expect((await strimzi.pod('main-pool-2')).metadata.deletionTimestamp).toBeUndefined();
    expect(formatAnswer(await readBack())).toMatch(/^unknown/);
    await strimzi.reconcile();
    expect(formatAnswer(await readBack())).toMatch(/^ok/);
  });

  if (isNightly)
    test('a rolling restart by the agent waits for the operator', async () => {
      const agent = await startAgent(
        await siteWithIntegration({ kind: 'kubernetes', kubeconfig: strimzi.kubeconfig, kubelets: 'none' }),
      );
      onTestFinished(agent.stop, 30_000);
      await agent.untilReady();
      expect(await agent.cli('restart', 'kafka/main-pool', '--why', 'an upgrade')).toMatchObject({ code: 0 });
      const { decisionId } = await agent.untilRecord('action', 90_000, ({ state }) => state === 'unknown');
      expect(agent.records('outcome').filter((one) => one.decisionId === decisionId)).toEqual([]);
      await strimzi.reconcile();
      const outcome = await agent.untilRecord('outcome', 90_000, (one) => one.decisionId === decisionId);
      expect(outcome, agent.timeline()).toMatchObject({ result: 'succeeded' });
      await agent.stop();
      await strimzi.reconcile();
    }, 300_000);

  test('a workload that a Kubernetes operator owns is not changed, even without the controller flag on its owner reference', async () => {
    const ownedBy = (apiVersion: string, kind: string, controller = false) => ({
      ownerReferences: [{ apiVersion, kind, name: 'main', uid: 'a', controller }],
    });
    const owners = {
      exporter: ownedBy('kafka.strimzi.io/v1beta2', 'Kafka'),
      flink: ownedBy('flink.apache.org/v1beta1', 'FlinkDeployment'),
      'old-flink': { annotations: { 'flinkdeployment.flink.apache.org/generation': '2' } },
      spark: ownedBy('sparkoperator.k8s.io/v1beta2', 'SparkApplication', true),
      'spark-cluster': ownedBy('spark.apache.org/v1', 'SparkCluster'),
      free: {},
    };
    const answersOf = async (name: string, toVersion: string) => {
      const target = { kind: 'workload', id: `kafka/${name}` } as const;
      const specs: ActionSpec[] = [
        { name: 'workload.rollback', target, params: { toVersion } },
        { name: 'workload.scale', target, params: { to: 5 } },
        { name: 'workload.set-resources', target, params: { cpuCores: null, memoryBytes: 2 ** 30 } },
        { name: 'workload.restart', target, params: {} },
        { name: 'workload.pause-rollout', target, params: {} },
      ];
      const answers: string[] = [];
      for (const spec of specs) answers.push(formatAnswer((await strimzi.act(spec)).answer));
      return answers;
    };
    for (const [name, metadata] of Object.entries(owners)) {
      const expected = expect.stringMatching(name === 'free' ? /^ok/ : /^refused: the operator of /);
      expect(await answersOf(name, await strimzi.deploy(name, metadata)), name).toEqual(Array(5).fill(expected));
    }
    expect(await answersOf('main-pool', 'any')).toEqual(
      Array(5).fill(expect.stringMatching(/^refused: .*StrimziPodSet/)),
    );
  });

  test('the chart grants access to Flink and Spark resources only on request, and write access only with a matching policy rule', () => {
    const granted = (...values: string[]) => {
      const chart = join(import.meta.dirname, '../../charts/homeostat');
      const args = ['template', chart, '-s', 'templates/rights.yaml', ...values.flatMap((one) => ['--set', one])];
      const roles = execFileSync(strimzi.helm, args, { encoding: 'utf8', stdio: 'pipe' });
      return [...roles.matchAll(/\[((?:flink|spark)\w+)\], verbs: \[(.*)\]/g)].map(([, of, verbs]) => `${of} ${verbs}`);
    };
    const rule = (action: string) => [
      'mode=guarded,writeNamespaces=all',
      `policy.rules[0].actions={${action}},policy.rules[0].effect=ask`,
    ];
    const [both, toSee] = [
      'engineOperators={flink,spark}',
      ['flinkdeployments list', 'flinksessionjobs list', 'sparkapplications list'],
    ];
    expect(granted('mode=autonomous')).toEqual([]);
    expect([granted(both), granted(both, ...rule('workload.scale'))]).toEqual([toSee, toSee]);
    expect(granted(both, ...rule('job.enlarge'))).toEqual([...toSee, 'sparkapplications create, patch']);
    expect(() => granted('engineOperators={storm}')).toThrow('storm is not flink, spark, cluster-api or karpenter');
  });

  test('doctor names the missing permissions, and the chart grants them where Strimzi is installed', async () => {
    const kubeconfig = strimzi.kubeconfigOf('homeostat');
    const doctor = async () =>
      (await checkKubernetes({ kubeconfig }, { namespaces: ['kafka'], kubelets: 'none' }, AbortSignal.timeout(60_000)))
        .map(({ says }) => says)
        .join('\n');
    const grant = (...more: string[]) => {
      const chart = ['homeostat', join(import.meta.dirname, '../../charts/homeostat'), '-n', 'kafka'];
      const args = [
        'template',
        ...chart,
        '-s',
        'templates/rights.yaml',
        '--set',
        'mode=guarded,writeNamespaces=all',
        ...more,
      ];
      strimzi.kubectl(
        'auth reconcile -f -',
        execFileSync(strimzi.helm, args, { encoding: 'utf8' }).split(/^---$/m).slice(2).join('---'),
      );
    };
    expect(await doctor()).toContain('strimzipodsets');
    grant();
    await expect.poll(doctor, { timeout: 30_000 }).not.toContain('strimzipodsets');
    expect(await doctor()).toContain('patch pods in kafka, get kafkas in kafka');
    expect(await doctor()).toContain('list kafkas in kafka');
    const failing = { type: 'NotReady', status: 'True', reason: 'TimeoutException', lastTransitionTime: new Date(0) };
    strimzi.kubectl(`patch kafka main --type=merge -p ${JSON.stringify({ status: { conditions: [failing] } })}`);
    const scan = () =>
      scanKubernetes({ kubeconfig }, ['kafka'], { ...systemTime, signal: AbortSignal.timeout(60_000) } as never);
    expect((await scan()).notes.join()).toContain('kafkas.kafka.strimzi.io');
    grant('--api-versions', 'core.strimzi.io/v1beta2');
    await expect.poll(doctor, { timeout: 30_000 }).not.toMatch(/patch pods|(get|list) kafka/);
    const { notes, conditions } = await scan();
    expect(notes.join()).not.toContain('strimzi');
    expect(conditions.map(({ reason }) => reason)).toContain('TimeoutException');
  });

  test('Strimzi 1.0 serves only v1, which is used after an upgrade', async () => {
    await strimzi.upgrade();
    await expect
      .poll(async () => (await strimzi.see()).workloads!.find(({ id }) => id === 'kafka/main-pool')?.generation, {
        timeout: 30_000,
      })
      .toBeDefined();
    const { metadata } = await strimzi.pod('main-pool-1');
    expect(formatAnswer((await strimzi.act(restart(1), metadata.uid)).answer)).toMatch(
      /^unknown: .*waiting for Strimzi/,
    );
  });
});
