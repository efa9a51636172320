import { existsSync } from 'node:fs';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { WrittenStepRequest } from '../../model/plans/written-repair.ts';
import { until } from './fixture/until.ts';
import { openDriver } from './kubernetes/capacity-apis.ts';
import {
  type AppOptions,
  adminShell,
  appManifest,
  exampleDir,
  kubeconfig,
  kubeconfigWith,
  TestNamespace,
} from './kubernetes/cluster.ts';
import {
  applied,
  callOf,
  commandStep,
  crashDuring,
  fileStep,
  preflighted,
  prepared,
  previewed,
  readBack,
  undoOf,
  variableStep,
} from './written/steps.ts';

const wasUp = existsSync(kubeconfig);
beforeAll(async () => void (wasUp || (await adminShell(`${exampleDir}/up`))), 3_600_000);
afterAll(async () => void (wasUp || (await adminShell(`${exampleDir}/down`))));

const chart = (flags: string) => adminShell(`helm template agent charts/homeostat ${flags}`);
const configText = 'password = correct-horse-9-staple\nmode = broken\n';

/** A workload with a ConfigMap, and an agent that has only the chart's permissions to read. */
async function openSite(opened: AsyncDisposableStack, runs: string, more: AppOptions = {}) {
  const space = opened.use(await TestNamespace.create());
  const container = {
    readinessProbe: undefined,
    env: [{ name: 'LEVEL', value: '1' }],
    envFrom: [{ configMapRef: { name: 'variables' } }],
    volumeMounts: [{ name: 'config', mountPath: '/etc/app' }],
  };
  const volumes = [{ name: 'config', configMap: { name: 'config', items: [{ key: 'main', path: 'app.conf' }] } }];
  const pod = { volumes, nodeSelector: { 'kubernetes.io/hostname': 'node-1' } };
  const map = (name: string, data: object) => ({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name }, data });
  await space.apply(
    map('config', { main: configText }),
    map('variables', { SIZE: '1' }),
    appManifest({ replicas: 1, runs, container, pod, ...more }),
  );
  const install = async (flags: string) =>
    space.kubectl('apply -f -', await chart(`-n ${space.name} --set namespaces={${space.name}} ${flags}`));
  await install('-s templates/rights.yaml');
  const token = await space.kubectl('create token agent');
  const settings = { kubeconfig: kubeconfigWith({ token }), namespaces: [space.name], kubelets: 'none' };
  const driver = opened.adopt(await openDriver('kubernetes', settings), ({ close }) => close());
  const id = `${space.name}/app`;
  const pods = async () => JSON.parse(await space.kubectl('get pods -o json')).items;
  return {
    ...{ space, settings, id, pods, actuator: driver.actuator },
    instances: async () => (await driver.see(id)).instances ?? [],
    grant: () =>
      install(`--set mode=propose --set writtenRepairNamespaces={${space.name}} -s templates/written-repairs.yaml`),
  };
}

test('the chart grants the permissions only when asked, and never while observing', async () => {
  expect(await chart('--set policy.extends=autonomous@2 --set writeNamespaces=all')).not.toContain('pods/exec');
  expect(await chart('--set writtenRepairNamespaces={shop}')).not.toContain('pods/exec');
  expect(await chart('--set mode=propose --set writtenRepairNamespaces={shop}')).toMatch(/command\.run/);
  await expect(chart("--set 'writtenRepairNamespaces={*}'")).rejects.toThrow('Namespaces');
});

test.concurrent('a command and settings reach a running pod once the chart allows them', async () => {
  await using opened = new AsyncDisposableStack();
  const { space, id, actuator, instances, grant } = await openSite(opened, 'sleep 999');
  await space.kubectl('rollout status --timeout=180s deployments');
  const codeOf = async (request: WrittenStepRequest) => {
    const preview = await previewed(actuator, request);
    return preview.ok ? 'ok' : preview.code;
  };
  const slot = (await instances())[0]!.id;
  const spec = await prepared(actuator, commandStep(slot, `echo "it's $LEVEL" '$SIZE'; grep mode /etc/app/app.conf`));
  expect(await preflighted(actuator, spec)).toEqual({
    status: 'refused',
    detail: expect.stringContaining('pods/exec'),
  });
  expect(await adminShell(`${spec.params.command.byHand}`)).toBe("it's 1 $SIZE\nmode = broken");
  expect(await codeOf(commandStep(slot, 'wget http://elsewhere/'))).toBe('WRITTEN_UNKNOWN_HOST');
  expect(await codeOf(commandStep(slot, 'true', { user: 'other' }))).toBe('WRITTEN_INVALID');
  expect(await codeOf(fileStep(id, '/etc/app/main', 'broken', 'ok'))).toBe('WRITTEN_INVALID');
  await grant();
  await until('the role is in force', 30_000, async () => (await preflighted(actuator, spec)).status === 'possible');
  expect(await applied(actuator, callOf(spec))).toMatchObject({
    status: 'ok',
    evidence: ["it's 1 $SIZE", 'mode = broken'],
  });

  const edit = await prepared(actuator, fileStep(id, '/etc/app/app.conf', 'broken', 'ok'));
  expect([JSON.stringify(edit).includes('horse'), edit.params.setting.applies]).toEqual([false, 'nothing']);
  expect(await applied(actuator, callOf(edit))).toMatchObject({ status: 'ok' });
  await until('the pod sees the edit', 30_000, async () =>
    /mode = ok/.test(JSON.stringify(await applied(actuator, callOf(spec)))),
  );
  expect(await applied(actuator, callOf(undoOf(edit)))).toMatchObject({ status: 'ok' });
  expect(await space.get('configmap/config', '.data.main')).toBe(configText.trim());

  const declared = async () => [
    await space.get('deployment/app', '.spec.template.spec.containers[0].env'),
    await space.get('configmap/variables', '.data'),
  ];
  const before = await declared();
  for (const [name, value] of [
    ['LEVEL', null],
    ['SIZE', '2'],
    ['ADDED', '2'],
  ] as const) {
    const setting = await prepared(actuator, variableStep(id, name, value));
    const call = callOf(setting);
    expect([await preflighted(actuator, setting), await declared()]).toEqual([{ status: 'possible' }, before]);
    expect((await readBack(actuator, call)).status).toBe('refused');
    expect(await applied(actuator, call)).toMatchObject({ status: 'ok' });
    expect((await readBack(actuator, call)).status).toBe('ok');
    expect(await declared()).not.toEqual(before);
    expect(await applied(actuator, callOf(undoOf(setting)))).toMatchObject({ status: 'ok' });
    expect(await declared()).toEqual(before);
  }
});

test.concurrent('a privileged pod gets no command and no setting', async () => {
  await using opened = new AsyncDisposableStack();
  // No node takes it, so it never runs.
  const shape = { container: { securityContext: { privileged: true } }, pod: { nodeSelector: { type: 'none' } } };
  const { id, actuator, instances } = await openSite(opened, 'true', shape);
  const { id: slot } = await until('it has a pod', 60_000, async () => (await instances())[0] ?? null);
  for (const step of [commandStep(slot, 'true'), variableStep(id, 'LEVEL', '2')])
    expect(await previewed(actuator, step)).toMatchObject({ code: 'WRITTEN_NOT_CONFINED' });
});

test.concurrent('a crash-looping pod gets a copy, which goes also after a crash of the agent', {
  timeout: 600_000,
}, async () => {
  await using opened = new AsyncDisposableStack();
  const { settings, actuator, instances, pods, grant } = await openSite(opened, 'exit 1');
  await grant();
  await until(
    'it keeps crashing',
    120_000,
    async () => (await pods())[0]?.status.containerStatuses?.[0].restartCount > 0,
  );
  const slot = (await instances())[0]!.id;
  const inCopy = (script: string) =>
    until('the container is down', 60_000, async () => {
      const spec = await prepared(actuator, commandStep(slot, script));
      return spec.params.command.inCopy ? callOf(spec) : null;
    });
  const images = async () =>
    (await pods()).map(({ spec }: { spec: { containers: { image: string }[] } }) => spec.containers[0]?.image);
  const declared = await images();
  const answer = await applied(actuator, await inCopy('echo $LEVEL$SIZE; grep mode /etc/app/app.conf'));
  expect(answer).toMatchObject({ status: 'ok', evidence: ['11', 'mode = broken'] });
  expect(await images()).toEqual(declared);

  const call = await inCopy('sleep 50');
  await crashDuring('kubernetes', settings, call, () =>
    until('the copy exists', 180_000, async () => (await pods()).length === 2),
  );
  const [original, copy] = await pods();
  expect([original.status.containerStatuses[0].state.running, copy.metadata.labels]).toEqual([
    undefined,
    { 'homeostat.dev/temporary': 'true' },
  ]);
  expect((await instances()).map((one) => one.id)).toEqual([slot]);
  expect((await readBack(actuator, call)).status).toBe('unknown');
  await until(
    'the copy is gone and the original is back',
    180_000,
    async () => {
      actuator.cleanUp?.(console.error);
      return String(await images()) === String(declared);
    },
    undefined,
    3_000,
  );
});
