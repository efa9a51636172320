import { mkdtempDisposableSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { parse, parseAllDocuments } from 'yaml';
import { parsePolicy } from '../../../agent/guard/parse-policy.ts';
import { checkKubernetes } from '../../../engines/kubernetes/check.ts';
import { type KubernetesAction, kubernetesActions } from '../../../engines/kubernetes/permissions.ts';
import type { ActionSpec } from '../../../model/actions.ts';
import { programPath } from '../fixture/program.ts';
import { openKubernetesDriver } from './actions.ts';
import {
  adminShell,
  appManifest,
  hpaManifest,
  jobManifest,
  kubeconfigWith,
  pvcManifests,
  repositoryRoot,
  TestNamespace,
} from './cluster.ts';

/** The permissions of reverts, patches and isolation are opt-in. */
const grantedByMode = kubernetesActions.filter(
  (name) => !/^(change|command|setting)\.|^resource\.|isolate$|warm$|^evidence\./.test(name),
);
const onNodes = ['node.cordon', 'node.drain', 'node.uncordon'] as const;
const cases: readonly [mode: string, inOneNamespace: boolean, refused: readonly KubernetesAction[]][] = [
  ['observe', false, kubernetesActions],
  ['propose', false, [...onNodes, 'job.restart', 'storage.enlarge']],
  ['guarded', false, ['storage.enlarge']],
  ['autonomous', false, []],
  ['autonomous', true, onNodes],
];

/** Creates a target for every action. */
async function createTargets(space: TestNamespace): Promise<void> {
  const node = (name: string, unschedulable: boolean) => ({
    apiVersion: 'v1',
    kind: 'Node',
    metadata: { name, labels: { own: space.name } },
    spec: { unschedulable },
  });
  const late = jobManifest({
    marks: { idempotent: 'true' },
    spec: { activeDeadlineSeconds: 1 },
    pod: { nodeSelector: { no: 'such' } },
  });
  const nodes = [node(`${space.name}-open`, false), node(`${space.name}-shut`, true)];
  await space.start(
    appManifest(),
    appManifest({ name: 'scaled' }),
    hpaManifest('scaled', 2, 4),
    late,
    ...pvcManifests(space, true),
    ...nodes,
  );
  await space.start(appManifest({ container: { image: 'app:2' } }));
  await space.apply(appManifest({ name: 'scaled', spec: { paused: true } }));
  await space.kubectl('wait --for=condition=Failed --timeout=60s job/nightly');
  await space.kubectl('wait --for=jsonpath={.status.phase}=Bound --timeout=60s pvc/data');
}

async function everyAction(space: TestNamespace, kubeconfig: string): Promise<Record<string, string>> {
  using driver = await openKubernetesDriver(space, kubeconfig);
  const { instances, workloads } = await driver.see();
  const { id, generation } = instances.find(({ workloadId }) => workloadId.endsWith('/scaled'))!;
  const [target, scaled, pod] = [driver.workload(), driver.workload('scaled'), { kind: 'instance', id } as const];
  const node = (name: string) => ({ kind: 'node', id: `${space.name}-${name}` }) as const;
  const specs: ActionSpec[] = [
    { name: 'instance.restart', target: pod, params: { graceMs: 0 } },
    {
      name: 'workload.rollback',
      target,
      params: { toVersion: workloads.find((one) => one.id === target.id)!.previousVersion! },
    },
    { name: 'workload.scale', target, params: { to: 3 } },
    { name: 'workload.set-resources', target, params: { cpuCores: 0.25, memoryBytes: 2 ** 28 } },
    { name: 'workload.restart', target, params: {} },
    { name: 'workload.pause-rollout', target, params: {} },
    { name: 'workload.resume-rollout', target: scaled, params: {} },
    { name: 'workload.set-autoscaler', target: scaled, params: { floor: 1, ceiling: 6 } },
    { name: 'storage.enlarge', target: pod, params: { volumeId: 'data', bytes: 2 ** 26 } },
    { name: 'node.cordon', target: node('open'), params: {} },
    { name: 'node.drain', target: node('open'), params: { graceMs: 0 } },
    { name: 'node.uncordon', target: node('shut'), params: {} },
    { name: 'job.restart', target: { kind: 'job', id: `${space.name}/nightly` }, params: {} },
  ];
  const answers: Record<string, string> = {};
  for (const spec of specs)
    answers[spec.name] = await driver.act(spec, spec.name === 'instance.restart' ? generation : null);
  return answers;
}

export function permissionTests(): void {
  test.each(cases)(
    'mode %s (in one namespace: %s) may do what it allows, and the server refuses the rest',
    async (mode, inOne, refused) => {
      await using space = await TestNamespace.create();
      await using after = new AsyncDisposableStack();
      after.defer(async () => void (await adminShell(`kubectl delete nodes -l own=${space.name}`)));
      await createTargets(space);
      const values = `--set mode=${mode} --set nodeSelector.no=such ${inOne ? `--set 'namespaces={${space.name}}'` : '--set writeNamespaces=all'}`;
      await adminShell(`helm install homeostat charts/homeostat -n ${space.name} ${values}`);
      const kubeconfig = kubeconfigWith({ token: await space.kubectl('create token homeostat') });

      const answerTo = (name: KubernetesAction) =>
        refused.includes(name) ? /^refused \w+: forbidden .* is forbidden: User/ : /^ok ok: (?!.*already)/;
      expect(await everyAction(space, kubeconfig)).toEqual(
        Object.fromEntries(grantedByMode.map((name) => [name, expect.stringMatching(answerTo(name))])),
      );
      for (const never of [
        'get secrets',
        'delete configmap any',
        'delete pod any',
        'get --raw /api/v1/nodes/node-1/proxy/pods',
      ])
        await expect(space.kubectl(`--kubeconfig ${kubeconfig} ${never}`)).rejects.toThrow('Forbidden');
      const { 'policy.yaml': policy } = parse(await space.get('configmap/homeostat', '.data'));
      expect(parsePolicy(policy, 'policy.yaml')).toMatchObject({ ok: true, policy: { mode } });
    },
  );

  test('the values of init permit actions in the application’s namespace alone, and kubelet metrics', async () => {
    await using space = await TestNamespace.create();
    await using home = await TestNamespace.create();
    await using after = new AsyncDisposableStack();
    after.defer(async () => void (await adminShell(`kubectl delete nodes -l own=${space.name}`)));
    const { path } = after.use(mkdtempDisposableSync(join(tmpdir(), 'values-')));
    await createTargets(space);
    await adminShell(`${programPath()} init ${path} --kubeconfig "$KUBECONFIG" --policy ask --looks --write-namespaces ${space.name}
      helm install homeostat charts/homeostat -n ${home.name} -f ${path}/helm-values.yaml --set nodeSelector.no=such,persistence.enabled=false`);
    after.defer(async () => void (await adminShell(`helm uninstall homeostat -n ${home.name}`)));
    const kubeconfig = kubeconfigWith({ token: await home.kubectl('create token homeostat') });

    const answers = Object.entries(await everyAction(space, kubeconfig));
    expect(answers.flatMap(([name, answer]) => (answer.startsWith('ok') ? [] : name))).toEqual(onNodes);
    for (const request of ['patch deployments', 'create services', 'create pods --subresource exec']) {
      const canI = `--kubeconfig ${kubeconfig} auth can-i ${request} || true`;
      expect([await space.kubectl(canI), await home.kubectl(canI)]).toEqual(['yes', 'no']);
    }
    const watched = { namespaces: [], grantedNamespaces: [space.name], kubelets: 'direct' } as const;
    const findings = await checkKubernetes({ kubeconfig }, watched, AbortSignal.timeout(60_000));
    expect(findings.filter(({ result }) => result !== 'ok')).toEqual([]);
  });

  test('the lines of doctor grant what is missing', async ({ expect }) => {
    await using space = await TestNamespace.create();
    await space.kubectl('create serviceaccount reader');
    const access = { kubeconfig: kubeconfigWith({ token: await space.kubectl('create token reader') }) };
    const check = () =>
      checkKubernetes(access, { namespaces: [space.name], kubelets: 'direct' }, AbortSignal.timeout(60_000));
    const results = async () => (await check()).map(({ result }) => result);
    expect(await results()).toEqual(['ok', 'FAIL', 'WARN', 'ok', 'ok', 'ok', 'ok']);
    for (const { fix } of await check()) await adminShell(fix ?? '');
    await expect.poll(results, { timeout: 60_000 }).toEqual(Array(7).fill('ok'));
    expect((await check()).map(({ fix }) => fix)).toEqual(Array(7).fill(null));
  });

  test('the chart takes volumes, sidecars and a ServiceMonitor, and accepts its Service’s names', async () => {
    const values = {
      config: { api: { host: '0.0.0.0', hosts: ['ops.example.com'] } },
      extraVolumes: [{ name: 'ca', configMap: { name: 'ca' } }],
      extraVolumeMounts: [{ name: 'ca', mountPath: '/etc/ca' }],
      sidecars: [{ name: 'signer', image: 'signer:1' }],
      serviceMonitor: { enabled: true, tokenSecret: { name: 'metrics' } },
    };
    const flags = Object.entries(values).map(([key, value]) => `--set-json '${key}=${JSON.stringify(value)}'`);
    const made = parseAllDocuments(await adminShell(`helm template ops charts/homeostat -n watch ${flags.join(' ')}`));
    const of = (kind: string) => made.map((one) => one.toJS()).find((one) => one.kind === kind);
    const names = ['ops', 'ops.watch', 'ops.watch.svc', 'ops.watch.svc.cluster.local', 'ops.example.com'];
    expect(parse(of('ConfigMap').data['homeostat.yaml']).api.hosts).toEqual(names);
    const { containers, volumes } = of('Deployment').spec.template.spec;
    expect([containers[0].volumeMounts.at(-1), containers[1], volumes.at(-1)]).toEqual([
      ...values.extraVolumeMounts,
      ...values.sidecars,
      ...values.extraVolumes,
    ]);
    expect(of('ServiceMonitor').spec).toMatchObject({
      selector: { matchLabels: of('Service').metadata.labels },
      endpoints: [
        {
          authorization: { credentials: { name: 'metrics', key: 'token' } },
          relabelings: [{ replacement: 'homeostat-ops' }],
        },
      ],
    });
  });

  test('the pod has the ids that are given, or none where the platform assigns them', async () => {
    const idsWith = async (value: string) =>
      (await adminShell(`helm template homeostat charts/homeostat --set ${value}`)).match(/(runAsUser|fsGroup): .*/g);
    expect(await idsWith('runAsUser=1000680000')).toEqual(['runAsUser: 1000680000', 'fsGroup: 65532']);
    expect(await idsWith('platformAssignsIds=true')).toBeNull();
  });

  test('a preset gives a short policy, and the permissions of its mode', async () => {
    const render = (values: string) => adminShell(`helm template homeostat charts/homeostat --set ${values}`);
    const asking = await render('policy.extends=ask@2,writeNamespaces=all');
    const [policy] = parseAllDocuments(asking).flatMap((made) => made.toJS()?.data?.['policy.yaml'] ?? []);
    expect(parsePolicy(policy, 'policy.yaml')).toMatchObject({ policy: { mode: 'propose', preset: 'ask@2' } });
    expect(asking).toMatch(/\[configmaps\].*patch/);
    expect(asking).not.toMatch(/\[networkpolicies\].*patch/);
    expect(await render('policy.extends=ask@2,mode=observe')).not.toMatch(/verbs.*patch/);
  });

  test('the plain manifests are what the chart makes', async () => {
    const [, command, ...lines] = readFileSync(join(repositoryRoot, 'charts/homeostat.yaml'), 'utf8')
      .trim()
      .split('\n');
    // Helm's versions differ in the blank lines between documents.
    expect((await adminShell(command!.slice(2))).split('\n').filter(Boolean)).toEqual(lines.filter(Boolean));
  });
}
