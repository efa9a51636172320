import { expect } from 'vitest';
import { type KubernetesAction, kubernetesActions } from '../../../engines/kubernetes/permissions.ts';
import type { ActionSpec } from '../../../model/actions.ts';
import { parsePatchText } from '../../../model/patches/parse-patch.ts';
import { type PatchPreview, type PatchRequest, patchActionOf } from '../../../model/patches/resource-patch.ts';
import { actionOn } from '../../agent/guard/fixture.ts';
import { until } from '../fixture/until.ts';
import { commandStep, prepared, variableStep } from '../written/steps.ts';
import type { KubernetesApp } from './kubernetes-app.ts';
import { type Kind, kinds, type Owner, ownerMarks, strategies } from './kubernetes-shapes.ts';
import { type Sidecar, sidecars } from './kubernetes-sidecars.ts';
import type { Expected, Trial } from './trial.ts';

interface Variant extends Expected {
  readonly name?: string;
  /** Default: all. */
  readonly kinds?: readonly Kind[];
  readonly owners?: readonly Owner[];
  readonly refusedUnder?: readonly Owner[];
  /** It starts a rollout, so it runs under every strategy. */
  readonly rolls?: true;
  /** Prepares what the action needs, and returns the action. */
  readonly spec: (app: KubernetesApp, name: KubernetesAction) => ActionSpec | Promise<ActionSpec>;
  /** Takes the action whose effect this one ends. */
  readonly earlier?: (trial: Trial, spec: ActionSpec, app: KubernetesApp) => Promise<unknown>;
}

type Spec = Variant['spec'];

const onWorkload =
  (params: object = {}): Spec =>
  (app, name) =>
    actionOn(name, app.id, params);
const onPod =
  (params?: object): Spec =>
  async (app, name) =>
    actionOn(name, `${(await app.see()).instances?.find(({ workloadId }) => workloadId === app.id)?.id}`, params);
const onNode: Spec = (app, name) => actionOn(name, app.meter.ready()[0]?.spec.nodeName);

const patching =
  (set: string, kind?: string): Spec =>
  async (app) => {
    await app.see();
    const request = parsePatchText(`${kind ?? app.strategy.kind}/${app.id}`, [set]) as PatchRequest;
    const preview = await new Promise<PatchPreview>((done) => app.actuator.previewPatch?.(request, done));
    if (!preview.ok) throw new Error(JSON.stringify(preview));
    return patchActionOf(preview);
  };

const changing =
  (name: string): Spec =>
  async (app) => {
    await app.see();
    return prepared(app.actuator, variableStep(app.id, name, '2'));
  };

const staleCommand: Spec = async (app, name) => {
  const spec = await prepared(app.actuator, commandStep((await onPod()(app, name)).target.id, 'true'));
  return { ...spec, params: { command: { ...spec.params.command, revision: 'an-earlier-pod' } } };
};

const reverting =
  (fields: (app: KubernetesApp) => object = () => ({})): Spec =>
  async (app, name) => {
    await app.deploy({ 'spec/containers/0/env/-': { name: 'SUSPECT', value: '1' }, ...fields(app) });
    const offered = async () => (await app.see()).revertibleChanges?.find(({ entity }) => entity.id === app.id) ?? null;
    const { id: changeId, entity: target } = await until('the change is offered', 30_000, offered);
    return { name, target, params: { changeId, restore: 'before', rollouts: 1 } } as ActionSpec;
  };

/** Undoes the newest recorded change, after making it. */
const undoing =
  (change: (app: KubernetesApp) => Promise<unknown>): Spec =>
  async (app, name) => {
    const recorded = async () =>
      (await app.see()).recordedChanges?.filter(({ domainId }) => domainId === app.namespace) ?? [];
    const known = (await recorded()).map(({ id }) => id);
    await change(app);
    await app.settle();
    const made = async () => (await recorded()).find(({ id }) => !known.includes(id)) ?? null;
    const { id: changeId, entity: target, undo } = await until('the change is recorded', 30_000, made);
    return {
      name,
      target,
      params: { changeId, restore: 'before', rollouts: undo?.rolledIds.length, scope: 'change-set' },
    } as ActionSpec;
  };

const denyAll = { metadata: { name: 'app' }, spec: { podSelector: {}, policyTypes: ['Ingress'] } };

const revertingMoreNodes: Spec = async (app, name) => {
  await app.deploy({ 'spec/nodeSelector/disk': 'ssd' });
  return reverting(({ namespace: pool }) => ({ 'spec/nodeSelector': { pool } }))(app, name);
};

const rollingBack: Spec = async (app, name) => {
  await app.deploy({ 'spec/containers/0/image': 'app:2' });
  return actionOn(name, app.id, {
    toVersion: (await app.see()).workloads?.find(({ id }) => id === app.id)?.previousVersion,
  });
};

const rerunningJob: Spec = async (app, name) => {
  const { plane } = app.site;
  const pod = { restartPolicy: 'Never', nodeSelector: { pool: 'none' }, containers: [{ name: 'job', image: 'job:1' }] };
  const metadata = { name: 'job', annotations: { 'homeostat.dev/idempotent': 'true' } };
  await plane.post(app.pathOf('jobs'), { metadata, spec: { activeDeadlineSeconds: 1, template: { spec: pod } } });
  await until('the Job fails', 60_000, async () =>
    JSON.stringify((await plane.get(`${app.pathOf('jobs')}/job`)).status).includes('"Failed"'),
  );
  return actionOn(name, `${app.namespace}/job`);
};

const after =
  (name: KubernetesAction, expected?: Expected) =>
  (trial: Trial, { target }: ActionSpec) =>
    trial.take(actionOn(name, target.id), expected);

const reconcilers: Owner[] = ['Argo CD', 'operator'];
const scalable = { kinds: ['Deployment', 'StatefulSet'], refusedUnder: reconcilers } as const;
const pausable = { kinds: ['Deployment'], owners: ['kubectl', 'Helm', 'HPA', 'Argo CD'] } as const;
/** For what does not read the owner. */
const plain = { owners: ['kubectl'] } as const;
const once = { ...plain, kinds: ['Deployment'] } as const;
/** Without a repository, the patch of a reconciler's object is refused by its preview. */
const patchable = { owners: ['kubectl', 'Helm', 'HPA'] } as const;
const dropsPods = { ...plain, kinds: ['DaemonSet'], isDenied: true } as const;
const memory = (mebibytes: number) => onWorkload({ cpuCores: null, memoryBytes: mebibytes * 2 ** 20 });
const withSidecar = (sidecar: Sidecar, container: string | null, mebibytes = 384): Variant => ({
  ...once,
  name: `of ${container ?? 'no container'} to ${mebibytes}Mi, sidecar ${sidecar}`,
  async spec(app, name) {
    await app.deploy(sidecars[sidecar]);
    for (const { spec } of app.meter.ready())
      expect([...spec.containers, ...(spec.initContainers ?? [])]).toHaveLength(2);
    return actionOn(name, app.id, {
      cpuCores: null,
      memoryBytes: mebibytes * 2 ** 20,
      ...(container && { container }),
    });
  },
});
/** No network plugin runs here, and an isolated pod stays ready. */
const isolating = { isUpperBound: true };

const undo = { kinds: ['Deployment', 'StatefulSet'], owners: ['kubectl'], restoresStart: true } as const;

const variants: Record<KubernetesAction, readonly [Variant, ...Variant[]]> = {
  'instance.restart': [{ ...plain, spec: onPod() }],
  'workload.scale': [
    { ...scalable, refusedUnder: [...reconcilers, 'KEDA'], spec: onWorkload({ to: 5 }) },
    { ...plain, kinds: ['DaemonSet'], refusedUnder: ['kubectl'], spec: onWorkload({ to: 5 }) },
    { ...scalable, ...plain, name: 'in', spec: onWorkload({ to: 3 }) },
  ],
  'workload.set-resources': [
    { ...scalable, rolls: true, spec: memory(512) },
    { ...once, name: 'below the request', spec: memory(64) },
    { ...once, name: 'a new limit', spec: onWorkload({ cpuCores: 1, memoryBytes: null }) },
    ...(Object.keys(sidecars) as Sidecar[]).map((sidecar) => withSidecar(sidecar, 'app')),
    withSidecar('declared', 'sidecar', 1_536),
    withSidecar('native', 'sidecar', 64),
    withSidecar('injected', null),
    { ...withSidecar('injected', 'sidecar'), isRefused: true },
    { ...withSidecar('declared', null), isRefused: true },
  ],
  'workload.rollback': [{ kinds: ['Deployment'], refusedUnder: reconcilers, rolls: true, spec: rollingBack }],
  'workload.restart': [{ ...scalable, refusedUnder: ['operator'], rolls: true, spec: onWorkload() }],
  'workload.pause-rollout': [{ ...pausable, spec: onWorkload() }],
  'workload.resume-rollout': [
    {
      ...pausable,
      rolls: true,
      spec: onWorkload(),
      async earlier(trial, spec, app) {
        await after('workload.pause-rollout')(trial, spec);
        await app.deploy({ 'metadata/annotations': { 'kubectl.kubernetes.io/restartedAt': 'now' } });
      },
    },
  ],
  'workload.set-autoscaler': [
    { ...scalable, owners: ['HPA'], spec: onWorkload({ floor: 2, ceiling: 12 }) },
    { ...scalable, owners: ['HPA'], name: 'lower', spec: onWorkload({ floor: 2, ceiling: 3 }) },
  ],
  'workload.keep-warm': [{ ...scalable, owners: ['KEDA'], spec: onWorkload({ to: 2 }) }],
  'storage.enlarge': [
    { ...scalable, owners: ['kubectl', 'Argo CD'], spec: onPod({ volumeId: 'app', bytes: 2 ** 31 }) },
  ],
  'node.cordon': [{ ...plain, spec: onNode }],
  'node.uncordon': [{ ...once, spec: onNode, earlier: after('node.cordon') }],
  'node.drain': [{ ...plain, spec: onNode }],
  'job.restart': [{ ...once, spec: rerunningJob }],
  'change.revert': [
    { rolls: true, owners: ['kubectl', 'Helm', 'HPA', 'Argo CD'], refusedUnder: reconcilers, spec: reverting() },
    { ...dropsPods, name: 'to fewer nodes', spec: revertingMoreNodes },
    {
      ...undo,
      name: 'of a change set',
      rolls: true,
      spec: undoing((app) => app.deploy({ 'spec/containers/0/env/0/value': '2' })),
    },
    {
      ...undo,
      name: 'of a lower count',
      spec: undoing((app) => app.site.plane.set(`${app.path}?fieldManager=kubectl`, { '/spec/replicas': 3 })),
    },
    {
      ...undo,
      owners: ['Helm'],
      name: 'of a deletion',
      spec: undoing((app) => app.site.plane.remove(`${app.pathOf('configmaps')}/app`)),
    },
    {
      ...undo,
      name: 'of a new restriction',
      spec: undoing((app) => app.site.plane.post(`${app.pathOf('networkpolicies')}?fieldManager=kubectl`, denyAll)),
    },
  ],
  'resource.patch': [
    { ...patchable, rolls: true, spec: patching('env.LEVEL=2') },
    { ...plain, name: 'of its ConfigMap', rolls: true, spec: patching('data.SIZE=2', 'ConfigMap') },
    { ...scalable, owners: ['HPA'], name: 'of its HPA', spec: patching('maxReplicas=3', 'HorizontalPodAutoscaler') },
    { ...dropsPods, name: 'to fewer nodes', spec: patching('nodeSelector.disk=ssd') },
    { ...dropsPods, name: 'to no node', spec: patching('nodeSelector.disk=sdd') },
  ],
  // No container runs here, so only the preview and the refusal are real. `written-kubernetes.test.ts` runs commands.
  'command.run': [{ ...once, name: 'for a replaced pod', isRefused: true, spec: staleCommand }],
  'setting.change': [
    { ...patchable, rolls: true, spec: changing('LEVEL') },
    { ...plain, name: 'of its ConfigMap', rolls: true, spec: changing('SIZE') },
  ],
  'evidence.save-pod': [{ ...once, spec: onPod() }],
  'instance.isolate': [{ ...plain, ...isolating, spec: onPod() }],
  'instance.unisolate': [{ ...once, spec: onPod(), earlier: after('instance.isolate', isolating) }],
};

/** An owner decides only whether a rollout is allowed and can be slowed, so two strategies of each kind meet them all. */
function shapesOf({
  kinds: accepted = kinds,
  owners = Object.keys(ownerMarks) as Owner[],
  rolls,
  restoresStart,
}: Variant) {
  return strategies
    .filter(({ kind, name }) => accepted.includes(kind) && (rolls || name === 'default'))
    .flatMap((strategy) => owners.map((owner) => ({ strategy, owner })))
    .filter(({ strategy, owner }) => owner === 'kubectl' || /^(default|100%)$/.test(strategy.name))
    .filter(({ strategy }) => !(restoresStart && strategy.isDegraded))
    .filter(({ strategy, owner }) => strategy.kind !== 'DaemonSet' || !/HPA|KEDA/.test(owner));
}

export const kubernetesCases = kubernetesActions.flatMap((action) => {
  if (!Object.hasOwn(variants, action)) throw new Error(`${action} has no conformance case`);
  return variants[action].flatMap((variant) =>
    shapesOf(variant).map(({ strategy, owner }) => {
      const isTooFast =
        strategy.tooFast === 'always' || (strategy.tooFast !== undefined && reconcilers.includes(owner));
      const expected = { isDenied: isTooFast, isRefused: variant.refusedUnder?.includes(owner) ?? false, ...variant };
      const title = `${[action, variant.name].join(' ').trim()}: ${strategy.kind} (${strategy.name}) of ${owner}`;
      return { title, action, variant, strategy, owner, expected };
    }),
  );
});
