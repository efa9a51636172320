import { existsSync } from 'node:fs';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { checkExecPermission } from '../../engines/kubernetes/check.ts';
import { runInPods } from '../../engines/kubernetes/run-command.ts';
import { connectToKubernetes } from '../../engines/shared/kube-connect.ts';
import type { InstanceCommand } from '../../model/actions/custom-action.ts';
import { callOf, declared } from '../custom-actions/fixture.ts';
import { cacheOfObjects } from '../engines/kubernetes/objects.ts';
import { until } from './fixture/until.ts';
import {
  adminShell,
  appManifest,
  exampleDir,
  kubeconfig,
  kubeconfigWith,
  TestNamespace,
} from './kubernetes/cluster.ts';

const wasUp = existsSync(kubeconfig);
beforeAll(async () => void (wasUp || (await adminShell(`${exampleDir}/up`))), 3_600_000);
afterAll(async () => void (wasUp || (await adminShell(`${exampleDir}/down`))));

const chart = (flags: string) => adminShell(`helm template agent charts/homeostat ${flags}`);

test('the chart grants pods/exec only when asked, and never while observing', async () => {
  expect(await chart('--set mode=autonomous')).not.toContain('pods/exec');
  expect(await chart('--set execNamespaces={shop}')).not.toContain('pods/exec');
  expect(await chart('--set config.actions[0].name=reload')).toContain('custom.reload');
  await expect(chart("--set 'execNamespaces={*}'")).rejects.toThrow('execNamespaces');
});

test('commands and signals reach a real pod with the role of the chart', { timeout: 300_000 }, async () => {
  await using space = await TestNamespace.create();
  const runs = 'trap "echo reloaded" HUP; touch /ready; httpd -p 8080 -h /; while :; do sleep 1; done';
  await space.start(appManifest({ replicas: 1, runs }));
  await space.kubectl('create serviceaccount agent');
  const access = { kubeconfig: kubeconfigWith({ token: await space.kubectl('create token agent') }) };
  const [workloadId, signal] = [`${space.name}/app`, AbortSignal.timeout(120_000)];
  const [pod] = JSON.parse(await space.kubectl('get pods -o json')).items;
  const api = await connectToKubernetes(access);
  const call = {
    ...callOf(declared().spec('fix', workloadId)),
    api,
    signal,
    notAfterMs: Infinity,
    sent: { count: 0, isOpen: false },
  };
  const run = (what: InstanceCommand['run'], more = {}) =>
    runInPods(
      call,
      { run: what, instances: 'all', timeoutMs: 30_000, ...more },
      { members: () => [{ pod, workloadId, id: 'app-0', version: null }], objects: () => cacheOfObjects({}) },
    );
  expect(await checkExecPermission(access, workloadId, signal)).toMatchObject({ result: 'FAIL' });
  expect(await run({ exec: ['true'] })).toMatchObject({ status: 'refused' });

  await space.kubectl(
    'apply -f -',
    await chart(`-n ${space.name} --set mode=propose --set execNamespaces={${space.name}} -s templates/exec.yaml`),
  );
  await until(
    'the role is in force',
    30_000,
    async () => (await checkExecPermission(access, workloadId, signal)) === null,
  );
  expect(await run({ exec: ['echo', 'a b+&', '$HOME'] })).toMatchObject({ status: 'ok', evidence: ['a b+& $HOME'] });
  expect(await run({ exec: ['sh', '-c', 'echo no >&2; exit 3'] })).toMatchObject({
    status: 'partial',
    evidence: ['no'],
  });
  expect(await run({ exec: ['seq', '300000'] })).toMatchObject({ status: 'ok' });
  expect(await run({ exec: ['missing'] })).toMatchObject({ status: 'refused' });
  expect(await run({ exec: ['true'] }, { container: 'other' })).toMatchObject({ status: 'refused' });
  expect(await run({ exec: ['sleep', '60'] }, { timeoutMs: 1_000 })).toMatchObject({ status: 'unknown' });
  expect(await run({ signal: 'SIGKILL' })).toMatchObject({ status: 'refused' });
  expect(await run({ exec: ['grep', '-q', 'reloaded', '/proc/1/cmdline'] })).toMatchObject({ status: 'ok' });
  expect(await run({ signal: 'SIGHUP' })).toMatchObject({ status: 'ok' });
  await until('the signal is handled', 30_000, async () => (await space.kubectl('logs deployment/app')) === 'reloaded');
});
