import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { stringify } from 'yaml';
import type { EngineActionResponse } from '../../../agent/ports.ts';
import { systemTime } from '../../../daemon/system-clock.ts';
import { KubeChangeHistory } from '../../../engines/kubernetes/history/change-history.ts';
import { KubeRevertCandidates } from '../../../engines/kubernetes/history/change-list.ts';
import { kubernetesActuator } from '../../../engines/kubernetes/kubernetes-actuator.ts';
import { PullRequestTracker } from '../../../engines/kubernetes/pull-requests.ts';
import type { KubernetesApi } from '../../../engines/shared/kube-api.ts';
import { connectToKubernetes } from '../../../engines/shared/kube-connect.ts';
import type { Condition } from '../../../model/conditions/condition.ts';
import { verbatimStatement } from '../../../model/statement.ts';
import { startFakeGitHost } from '../../servers/fake-git-host.ts';
import { isNightly } from '../fixture/nightly.ts';
import { until } from '../fixture/until.ts';
import { appManifest, hpaManifest, kubeconfig, serveReadyScript, TestNamespace } from './cluster.ts';
import { type KubernetesTestAgent, startKubernetesAgent } from './start-agent.ts';

const service = (name: string, metadata: object = {}) => ({
  apiVersion: 'v1',
  kind: 'Service',
  metadata: { name, ...metadata },
  spec: { selector: { app: name }, ports: [{ port: 80, targetPort: 8080 }] },
});
const settings = (data: object) => ({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'settings' }, data });
const readsSettings = { envFrom: [{ configMapRef: { name: 'settings' } }] };
const set = (space: TestNamespace, object: string, path: string, value: unknown) =>
  space.kubectl(`patch ${object} --type=json -p '${JSON.stringify([{ op: 'replace', path, value }])}'`);

interface RevertOptions {
  readonly meddle?: (api: KubernetesApi) => KubernetesApi;
  readonly repositories?: ConstructorParameters<typeof PullRequestTracker>[0];
}

/**
 * Applies `change` to one object, blames a fault of the workload `app` on it, and returns an actuator that can revert
 * it.
 */
async function changed(
  space: TestNamespace,
  kind: string,
  name: string,
  change: () => Promise<unknown>,
  options: RevertOptions = {},
) {
  const { meddle = (api) => api, repositories = [] } = options;
  const get = async (what: string) => JSON.parse(await space.kubectl(`get ${what} -o json --show-managed-fields`));
  const history = new KubeChangeHistory();
  for (const one of (await get('deployments,services,configmaps')).items) history.seen(one.kind, one);
  await change();
  const recordChange = async () => history.record(kind, null, await get(`${kind}/${name}`), Date.now());
  await recordChange();
  const object = { kind, namespace: space.name, name };
  const entity = { kind: 'workload', id: `${space.name}/app` } as const;
  const about = {
    type: 'test',
    key: 'test',
    reason: null,
    summary: verbatimStatement('test'),
    evidence: [],
    confidence: 1,
  };
  const condition: Condition = { ...about, entity, explains: [], object, change: history.of(object)[0]! };
  const reverts = new KubeRevertCandidates(history, systemTime.clock);
  const { id: changeId, entity: target, rolledIds } = reverts.offer([condition])[0]!;
  const api = await connectToKubernetes({ kubeconfig });
  const pullRequests = new PullRequestTracker(repositories, {
    ...systemTime,
    store: { read: () => null, write: () => {} },
  });
  const actuator = kubernetesActuator({ open: async () => meddle(api), podInSlot: () => null, pullRequests, reverts });
  let number = 0;
  return {
    authors: () => recordChange().then(() => history.of(object).map(({ by }) => by)),
    /** Runs the revert, reads it back, and returns `STATUS READ-BACK-STATUS: DETAIL`. */
    async restore(restore: 'before' | 'after'): Promise<string> {
      number += 1;
      const spec = {
        name: 'change.revert',
        target,
        params: { changeId, restore, rollouts: rolledIds.length },
      } as const;
      const call = {
        actionId: `D-${number}.1`,
        incidentId: 'INC-1',
        spec,
        epoch: 1,
        generation: null,
        timeoutMs: 60_000,
      } as const;
      const { status, detail } = await new Promise<EngineActionResponse>((done) => actuator.apply(call, done));
      const back = await new Promise<EngineActionResponse>((done) => actuator.readBack(call, 0, done));
      return `${status} ${back.status}: ${detail}`;
    },
  };
}

/** Runs `around` for the first write that is not a dry run. */
function atFirstWrite(around: (send: () => Promise<unknown>) => Promise<unknown>): RevertOptions {
  let isFirst = true;
  const meddle = (api: KubernetesApi): KubernetesApi => ({
    ...api,
    request(request) {
      if (!isFirst || request.method !== 'PATCH' || request.path.includes('dryRun')) return api.request(request);
      isFirst = false;
      return around(() => api.request(request));
    },
  });
  return { meddle };
}

export function revertActionTests(): void {
  test('only the changed fields are restored, in place, and the undo sets them again', async () => {
    await using space = await TestNamespace.create();
    await space.apply(
      appManifest({ replicas: 0, container: { env: ['A', 'B', 'C'].map((name) => ({ name, value: '1' })) } }),
    );
    const change = await changed(space, 'Deployment', 'app', () => space.kubectl('set env deployment/app A=2 B- D=1'));
    await space.kubectl('set env deployment/app C=3');
    const env = async () => (await space.kubectl('set env deployment/app --list')).split('\n').slice(1).join(' ');
    expect(await change.restore('before')).toMatch(/^ok ok: .*Revert change/);
    expect(await env()).toBe('A=1 B=1 C=3');
    expect(await change.restore('after')).toMatch(/^ok ok: .*Reapply change/);
    expect(await env()).toBe('A=2 C=3 D=1');
  });

  test('a revert that only removes a field is recorded as the agent’s own', async () => {
    await using space = await TestNamespace.create();
    await space.apply(settings({ A: '1' }));
    const change = await changed(space, 'ConfigMap', 'settings', () => space.apply(settings({ A: '1', B: '2' })));
    expect(await change.restore('before')).toMatch(/^ok ok/);
    expect(await change.authors()).toEqual(['homeostat', 'pipeline']);
  });

  test('a field that was changed again is left alone, also between the read and the write', async () => {
    await using space = await TestNamespace.create();
    await space.apply(settings({ A: '1' }));
    const meanwhile = atFirstWrite((send) => space.apply(settings({ A: '3' })).then(send));
    const change = await changed(space, 'ConfigMap', 'settings', () => space.apply(settings({ A: '2' })), meanwhile);
    expect(await change.restore('before')).toMatch(/^refused refused: .*has been modified/);
    expect(await change.restore('before')).toMatch(/^refused refused: data.A of ConfigMap .* has changed since/);
    expect(await space.get('configmap/settings', '.data.A')).toBe('3');
  });

  test('the failing reader of a ConfigMap is restarted; after a lost answer the read-back tells that it was not', async () => {
    await using space = await TestNamespace.create();
    const readers = ['app', 'other'].map((name) => appManifest({ name, replicas: 0, container: readsSettings }));
    await space.apply(settings({ A: '1' }), ...readers);
    const lost = atFirstWrite((send) => send().then(() => Promise.reject(new Error('connection reset'))));
    const change = await changed(space, 'ConfigMap', 'settings', () => space.apply(settings({ A: '2' })), lost);
    expect(await change.restore('before')).toMatch(/^unknown partial/);
    expect(await change.restore('before')).toMatch(/^ok ok: .*restarted \S+\/app$/);
    expect(await space.get('deployments', '.items[*].metadata.generation')).toBe('2 1');
  });

  test('what Argo CD owns is reverted by a pull request of one line', async () => {
    await using space = await TestNamespace.create();
    const { project, repository, close } = await startFakeGitHost('github');
    using _ = { [Symbol.dispose]: close };
    const owned = service('app', {
      annotations: { 'argocd.argoproj.io/tracking-id': `${repository.owns[0]}:/Service:app` },
    });
    await space.apply(owned);
    project.main.set('apps/app.yaml', stringify(owned).replace('8080', '9090'));
    const sync = () => set(space, 'service/app', '/spec/ports/0/targetPort', 9090);
    const change = await changed(space, 'Service', 'app', sync, { repositories: [repository] });
    expect(await change.restore('before')).toMatch(/^ok ok: .*proposed in/);
    expect(await space.get('service/app', '.spec.ports[0].targetPort')).toBe('9090');
    project.merge(project.pulls[0]!);
    expect(project.read('main', 'apps/app.yaml')).toBe(stringify(owned));
  });
}

interface Fault {
  readonly healthy: readonly object[];
  /** The field that is changed, as an object and a JSON pointer. */
  readonly field: readonly [object: string, pointer: string];
  readonly to: unknown;
  /** Set for ConfigMap faults, because pods read a ConfigMap only at startup. */
  readonly restartsPods?: true;
  readonly nightly?: true;
}

const web = (more: object = {}) =>
  appManifest({ runs: serveReadyScript, replicas: 1, container: { ports: [{ containerPort: 8080 }] }, ...more });
const ingress = {
  apiVersion: 'networking.k8s.io/v1',
  kind: 'Ingress',
  metadata: { name: 'app' },
  spec: { defaultBackend: { service: { name: 'app', port: { number: 80 } } } },
};
const client = appManifest({
  name: 'client',
  replicas: 1,
  runs: 'while sleep 2; do nc -w 2 $APP_SERVICE_HOST 80 </dev/null && touch /ready || rm -f /ready; done & exec httpd -f -p 8080 -h /',
});

const faults: Readonly<Record<string, Fault>> = {
  'a Service selector': {
    healthy: [service('app'), web(), ingress],
    field: ['service/app', '/spec/selector/app'],
    to: 'ap',
  },
  'an Ingress back end': {
    healthy: [service('app'), web(), ingress],
    field: ['ingress/app', '/spec/defaultBackend/service/name'],
    to: 'ap',
  },
  'a targetPort': {
    healthy: [service('app'), web(), ingress],
    field: ['service/app', '/spec/ports/0/targetPort'],
    to: 9090,
    nightly: true,
  },
  'a ConfigMap value that is read at start': {
    healthy: [
      settings({ MODE: 'fast' }),
      web({ runs: '[ "$MODE" = fast ] && touch /ready; exec httpd -f -p 8080 -h /', container: readsSettings }),
    ],
    field: ['configmap/settings', '/data/MODE'],
    to: 'fsat',
    restartsPods: true,
    nightly: true,
  },
  'a dependency scaled to zero': {
    healthy: [service('app'), web(), client],
    field: ['deployment/app', '/spec/replicas'],
    to: 0,
    nightly: true,
  },
  'the target of an autoscaler': {
    healthy: [web(), hpaManifest('app', 1, 1)],
    field: ['hpa/app', '/spec/scaleTargetRef/name'],
    to: 'ap',
    nightly: true,
  },
};

const policy = stringify({
  version: 1,
  name: 'reverts',
  mode: 'guarded',
  timezone: 'UTC',
  people: { oncall: { users: ['token:local'] } },
  approval: { from: ['oncall'] },
  // Relaxed limits, because the faults run concurrently.
  limits: { targetsAtOnce: 10, changeBudget: { perCluster: '20 per 1h' }, storm: { unhealthyOver: '90%' } },
  rules: [
    { id: 'revert', effect: 'ask', actions: ['change.revert'], why: 'It is a test.' },
    { id: 'page', effect: 'auto', actions: ['person.page'], why: 'It is a test.' },
  ],
});

const withinMs = 480_000;

async function fieldOf(space: TestNamespace, [object, pointer]: Fault['field']): Promise<unknown> {
  const whole = JSON.parse(await space.kubectl(`get ${object} -o json`));
  return pointer
    .split('/')
    .slice(1)
    .reduce((here, key) => here[key], whole);
}

async function expectRepaired(
  agent: KubernetesTestAgent,
  space: TestNamespace,
  { field, to, restartsPods }: Fault,
): Promise<void> {
  const seen = <Found>(what: string, probe: () => Found | undefined) =>
    until(
      `${what}: ${agent.stateDir} ${space.name}`,
      withinMs,
      () => probe() ?? null,
      () => '',
      1_000,
    );
  const before = await fieldOf(space, field);
  await set(space, ...field, to);
  if (restartsPods) await space.kubectl('delete pods --all');
  const isOwn = (id: string) =>
    agent
      .records('plan')
      .some(({ decisionId, steps }) => decisionId === id && steps[0]!.action.target.id.includes(space.name));
  const { id, planHash } = await seen('an approval request', () =>
    agent.records('approval').find((one) => isOwn(one.id)),
  );
  expect((await agent.cli('why', id)).stdout).toContain(String(to));
  expect(await fieldOf(space, field)).toBe(to);
  expect(await agent.cli('approve', id, '--confirm', id, '--plan', planHash)).toMatchObject({ code: 0 });
  const outcome = await seen('the outcome', () => agent.records('outcome').find(({ decisionId }) => decisionId === id));
  expect(outcome).toMatchObject({ result: 'succeeded' });
  expect(await fieldOf(space, field)).toBe(before);
  await space.kubectl('wait --for=condition=Available --timeout=5s deployments --all');
  const isAfter = ({ atMs }: { atMs: number }) =>
    atMs >= agent.records('action').find((one) => one.decisionId === id)!.atMs;
  const manualChanges = agent
    .records('control')
    .filter(({ event, entity }) => event === 'person-change-seen' && entity?.id.includes(space.name));
  expect(manualChanges.filter(isAfter)).toEqual([]);
}

export function changeFaultTests(): void {
  const selected = Object.entries(faults).filter(([, { nightly }]) => isNightly || !nightly);
  const spaces = new Map<string, TestNamespace>();
  let agent: KubernetesTestAgent;
  beforeAll(async () => {
    for (const [name] of selected) spaces.set(name, await TestNamespace.create());
    await Promise.all(selected.map(([name, { healthy }]) => spaces.get(name)!.start(...healthy)));
    agent = await startKubernetesAgent(
      { namespaces: [...spaces.values()].map(({ name }) => name), kubelets: 'none' },
      [],
      {
        policy,
      },
    );
  }, withinMs);
  afterAll(async () => {
    await Promise.all([agent, ...spaces.values()].map((one) => one?.[Symbol.asyncDispose]()));
  });
  describe('with an approval', { concurrent: true, timeout: 2 * withinMs }, () => {
    test.each(selected)('%s is reverted, and the recovery verified', (name, fault) =>
      expectRepaired(agent, spaces.get(name)!, fault),
    );
  });
}
