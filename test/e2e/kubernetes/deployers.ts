import { execFileSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import type { ActionCall, EngineActionResponse } from '../../../agent/ports.ts';
import { systemTime } from '../../../daemon/system-clock.ts';
import { kubernetesIntegration } from '../../../engines/kubernetes/integration.ts';
import { KubeDriftTracker } from '../../../engines/kubernetes/sources/drift-tracker.ts';
import { kubernetesStorePart } from '../../../engines/kubernetes/store-parts.ts';
import { connectToKubernetes } from '../../../engines/shared/kube-connect.ts';
import type { Workload } from '../../../model/inventory.ts';
import { parsePatchText } from '../../../model/patches/parse-patch.ts';
import { type PatchPreview, type PatchRequest, patchActionOf } from '../../../model/patches/resource-patch.ts';
import { kubeObjects } from '../../servers/controllers/objects.ts';
import { startKubeApiServer } from '../../servers/kube-apiserver.ts';
import { until } from '../fixture/until.ts';

type Server = Awaited<ReturnType<typeof startKubeApiServer>>;
type Integration = Awaited<ReturnType<typeof openIntegration>>;

const commands = {
  helm: 'helm upgrade --install NAME CHART',
  'helm-client-side': 'helm upgrade --install NAME CHART --server-side=false',
  'server-side': 'kubectl apply --server-side -f FILE',
  'client-side': 'kubectl apply -f FILE',
};
export type DeployTool = keyof typeof commands;

type Values = Partial<Record<'image' | 'memory' | 'probe' | 'strategy' | 'initContainers', unknown>>;

function manifestOf(name: string, values: Values) {
  const { image = 'app:1', memory = '128Mi', probe = { httpGet: { port: 80 } }, strategy, initContainers } = values;
  const labels = { app: name };
  const env = [{ name: 'MODE', value: 'a' }];
  const containers = [{ name: 'app', image, env, resources: { limits: { memory } }, readinessProbe: probe }];
  const spec = {
    replicas: 2,
    strategy,
    selector: { matchLabels: labels },
    template: { metadata: { labels }, spec: { initContainers, containers } },
  };
  return { apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name }, spec };
}

/** A team's chart or manifest of one Deployment in the namespace `shop`. */
export function teamSource({ folder, programs, kubeconfig }: Server, tool: DeployTool, name: string) {
  const chart = join(folder, name);
  const file = join(chart, 'templates/app.yaml');
  mkdirSync(join(chart, 'templates'), { recursive: true });
  writeFileSync(join(chart, 'Chart.yaml'), 'apiVersion: v2\nname: app\nversion: 1.0.0\n');
  const run = (command: string) => {
    const [program = '', ...args] = command
      .split(' ')
      .map((word) => ({ NAME: name, CHART: chart, FILE: file })[word] ?? word);
    execFileSync(join(programs, program), [...args, '-n', 'shop'], {
      env: { HOME: folder, KUBECONFIG: kubeconfig },
      stdio: 'pipe',
    });
  };
  const deploy = (values: Values, command = commands[tool]) => {
    writeFileSync(file, JSON.stringify(manifestOf(name, values), null, 1));
    run(command);
  };
  const isHelm = tool.startsWith('helm');
  const owner = isHelm ? `Helm release shop/${name}` : commands[tool].replace(' -f FILE', '');
  return { name, owner, deploy, rollBack: () => (isHelm ? run('helm rollback NAME') : deploy({})) };
}

async function openIntegration(kubeconfig: string) {
  let stored = 'null';
  const read = () => JSON.parse(stored);
  const write = (value: unknown) => {
    stored = JSON.stringify(value);
  };
  const settings = kubernetesIntegration.settings.parse({ kubeconfig, kubelets: 'none' });
  const open = await kubernetesIntegration.open(settings, {
    ...systemTime,
    kept: { read, write },
    pathOf: String,
  } as never);
  if (!open.ok) throw new Error(JSON.stringify(open));
  const { collector, actuator } = open;
  await new Promise((listed) =>
    collector.start(
      (batch) => batch.some(({ kind }) => kind === 'inventory') && listed(null),
      () => {},
    ),
  );
  const api = await connectToKubernetes({ kubeconfig, context: undefined });
  /** As a restarted agent would find it. */
  const driftOf = async (id: string) => {
    const tracker = new KubeDriftTracker(kubernetesStorePart({ read, write: () => {} }, 'drifts'));
    await tracker.follow(api);
    return tracker.all().find(({ actionId }) => actionId === id)?.state;
  };
  return { collector, actuator: actuator!, driftOf };
}

function repairsOf({ collector, actuator, driftOf }: Integration, id: string) {
  const target = { kind: 'workload', id } as const;
  const callOf = (spec: object) =>
    ({
      actionId: randomUUID(),
      incidentId: 'INC-1',
      spec,
      epoch: 1,
      generation: null,
      timeoutMs: 60_000,
    }) as ActionCall;
  const apply = async (spec: object) => {
    const call = callOf(spec);
    const answer = await new Promise<EngineActionResponse>((done) => actuator.apply(call, done));
    expect(answer.status, answer.detail).toBe('ok');
    return { ...answer, drift: () => driftOf(call.actionId) };
  };
  const preview = (...set: string[]) =>
    new Promise<PatchPreview>((done) =>
      actuator.previewPatch!(parsePatchText(`deploy/${id}`, set) as PatchRequest, done),
    );
  const readWorkload = () =>
    new Promise<Workload | undefined>((done) =>
      collector.readFacts!({ entities: [target], timeoutMs: 30_000 } as never, (facts) => {
        const [seen] = facts.ok ? facts.observations : [];
        done(seen?.kind === 'inventory' ? seen.part.workloads?.find((workload) => workload.id === id) : undefined);
      }),
    );
  return {
    preview,
    workload: () => until(id, 60_000, async () => (await readWorkload()) ?? false),
    act: (name: string, params: object) => apply({ name, target, params }),
    readBack: (name: string, params: object) =>
      new Promise((done) => actuator.readBack(callOf({ name, target, params }), 0, done)),
    async patch(...set: string[]) {
      const found = await preview(...set);
      if (!found.ok) throw new Error(JSON.stringify(found));
      const applied = await apply(patchActionOf(found, 'after'));
      return { ...applied, source: found.patch.source, undo: () => apply(patchActionOf(found, 'before')) };
    },
  };
}

function liveDeployment(objects: Awaited<ReturnType<typeof kubeObjects>>, name: string) {
  const apps = '/apis/apps/v1/namespaces/shop';
  const read = () => objects.get(`${apps}/deployments/${name}`);
  let revision = 0;
  return {
    read,
    async values() {
      const { replicas, template } = (await read()).spec;
      const [{ image, resources }] = template.spec.containers;
      return { image, memory: resources.limits.memory, replicas };
    },
    /** Records the current template, as the Deployment controller would. */
    async addReplicaSet() {
      const { metadata, spec } = await read();
      revision += 1;
      await objects.post(`${apps}/replicasets`, {
        metadata: {
          name: `${name}-${revision}`,
          labels: { 'pod-template-hash': `${revision}` },
          annotations: { 'deployment.kubernetes.io/revision': `${revision}` },
          ownerReferences: [{ apiVersion: 'apps/v1', kind: 'Deployment', name, uid: metadata.uid, controller: true }],
        },
        spec: { selector: spec.selector, template: spec.template },
      });
    },
  };
}

export async function startDeployers() {
  const opened = new AsyncDisposableStack();
  const server = opened.adopt(await startKubeApiServer(), ({ stop }) => stop());
  const kubectl = (args: string) => server.kubectl([...args.split(' '), '-n', 'shop']);
  const open = async (kubeconfig: string) =>
    opened.adopt(await openIntegration(kubeconfig), ({ collector }) => collector.stop());
  kubectl('create namespace shop');
  const objects = await kubeObjects(server.kubeconfig);
  const admin = await open(server.kubeconfig);
  let count = 0;
  return {
    server,
    kubectl,
    stop: () => opened.disposeAsync(),
    async install(tool: DeployTool, integration = admin) {
      const name = `web${++count}`;
      const app = {
        ...teamSource(server, tool, name),
        ...liveDeployment(objects, name),
        ...repairsOf(integration, `shop/${name}`),
      };
      app.deploy({});
      await app.workload();
      return app;
    },
    async scaleOnlyAgent() {
      const rules = [
        { apiGroups: ['*'], resources: ['*'], verbs: ['get', 'list', 'watch'] },
        { apiGroups: ['apps'], resources: ['deployments/scale'], verbs: ['patch'] },
      ];
      await objects.post('/apis/rbac.authorization.k8s.io/v1/clusterroles', { metadata: { name: 'scaler' }, rules });
      kubectl('create clusterrolebinding scaler --clusterrole=scaler --user=limited');
      return open(server.limitedKubeconfig);
    },
  };
}
