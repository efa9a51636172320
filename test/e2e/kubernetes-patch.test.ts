import { randomUUID } from 'node:crypto';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { parse, stringify } from 'yaml';
import type { ActionCall, Actuator, EngineActionResponse } from '../../agent/ports.ts';
import { systemTime } from '../../daemon/system-clock.ts';
import { kubernetesIntegration } from '../../engines/kubernetes/integration.ts';
import { parsePatchText } from '../../model/patches/parse-patch.ts';
import {
  type AcceptedPatchPreview,
  type PatchPreview,
  type PatchRequest,
  patchActionOf,
} from '../../model/patches/resource-patch.ts';
import { canRun } from '../servers/availability.ts';
import { startFakeGitHost } from '../servers/fake-git-host.ts';
import { startKubeApiServer } from '../servers/kube-apiserver.ts';
import { until } from './fixture/until.ts';

/* The actuator's side of `resource.patch`, on a real API server without controllers. */

const opened = new AsyncDisposableStack();
let server: Awaited<ReturnType<typeof startKubeApiServer>>;
let git: Awaited<ReturnType<typeof startFakeGitHost>>;
let actuator: Actuator;

const kubectl = (args: string, input?: string) => server.kubectl([...args.split(' '), '-n', 'shop'], input);
const specOf = (name: string) => JSON.parse(kubectl(`get deploy ${name} -o json`)).spec;

function deployment(name: string, more: object = {}, annotations: object = {}) {
  const [labels, env] = [{ app: name }, ['A', 'B', 'C'].map((one) => ({ name: one, value: '1' }))];
  const template = { metadata: { labels }, spec: { containers: [{ name: 'app', image: 'app:1', env, ...more }] } };
  return {
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: { name, annotations },
    spec: { selector: { matchLabels: labels }, template },
  };
}

const reading = (key: string) => ({ env: [{ name: 'X', valueFrom: { configMapKeyRef: { name: 'settings', key } } }] });
const owned = deployment('owned', {}, { 'argocd.argoproj.io/tracking-id': 'shop:apps/Deployment:shop/owned' });

const preview = (object: string, ...set: string[]) =>
  new Promise<PatchPreview>((done) => actuator.previewPatch!(parsePatchText(object, set) as PatchRequest, done));

/** Waits until the watch has seen what the patch needs. */
const accepted = (...given: Parameters<typeof preview>) =>
  until(given.join(' '), 60_000, () => preview(...given).then((found) => found.ok && found));

async function run(previewed: AcceptedPatchPreview, to: 'before' | 'after' = 'after'): Promise<string> {
  const spec = patchActionOf(previewed, to);
  const call = {
    actionId: randomUUID(),
    incidentId: 'INC-1',
    spec,
    epoch: 1,
    generation: null,
    timeoutMs: 60_000,
  } as ActionCall;
  const { status } = await new Promise<EngineActionResponse>((done) => actuator.apply(call, done));
  expect(await new Promise((done) => actuator.readBack(call, 0, done))).toMatchObject({ status });
  return status;
}

describe.runIf(canRun('kubernetes'))('a patch', { retry: 0 }, () => {
  beforeAll(async () => {
    server = opened.adopt(await startKubeApiServer(), ({ stop }) => stop());
    git = opened.adopt(await startFakeGitHost('github'), ({ close }) => close());
    git.project.main.set('apps/owned.yaml', stringify(owned, { aliasDuplicateObjects: false }));
    kubectl('create namespace shop');
    kubectl('create configmap settings --from-literal=level=info --from-literal=size=1');
    const plain = ['undone', 'raced', 'forged', 'released'].map((name) => deployment(name));
    const items = [...plain, owned, deployment('logger', reading('level')), deployment('pool', reading('size'))];
    kubectl('create -f -', JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));
    const settings = { kubeconfig: server.kubeconfig, kubelets: 'none', repositories: [git.repository] };
    const context = { ...systemTime, kept: { read: () => null, write: () => {} }, pathOf: String };
    const open = await kubernetesIntegration.open(kubernetesIntegration.settings.parse(settings), context as never);
    if (!open.ok) throw new Error(JSON.stringify(open));
    actuator = open.actuator!;
    open.collector.start(
      () => {},
      () => {},
    );
    opened.defer(() => open.collector.stop());
  }, 3_600_000);
  afterAll(() => opened.disposeAsync());

  test('is previewed without a change, shows what the server stores, and is undone exactly', async () => {
    const before = specOf('undone');
    const patch = await accepted('deploy/shop/undone', 'resources.limits.memory=1024Mi', 'env.B=null', 'env.D=4');
    expect(patch.patch.diff.map(({ after }) => after)).toEqual([null, '{"name":"D","value":"4"}', '{"memory":"1Gi"}']);
    expect([specOf('undone'), patch.patch.surgeIds]).toEqual([before, ['shop/undone']]);
    expect(await run(patch)).toBe('ok');
    expect(specOf('undone').template.spec.containers[0].env).toMatchObject([
      { name: 'A' },
      { name: 'C' },
      { name: 'D' },
    ]);
    expect([await run(patch, 'before'), specOf('undone')]).toEqual(['ok', before]);
  });

  test('survives a change of status, but overwrites no change of the spec', async () => {
    const [first, second] = [
      await accepted('deploy/shop/raced', 'env.A=2'),
      await accepted('deploy/shop/raced', 'env.B=2'),
    ];
    kubectl('patch deploy raced --subresource=status -p {"status":{"replicas":1}}');
    expect([await run(first), await run(second)]).toEqual(['ok', 'refused']);
    kubectl('set env deploy/raced A=3');
    expect(await run(first, 'before')).toBe('refused');
  });

  test.each([
    { field: 'spec.template.spec.hostPID', before: null, after: 'true' },
    { field: 'spec.template.spec.containers[name=app].resources.limits', before: null, after: '{"cpu":"64"}' },
  ])('is refused if its diff is swapped for $field', async (forged) => {
    const honest = await accepted('deploy/shop/forged', 'env.A=2');
    expect(await run({ ...honest, patch: { ...honest.patch, diff: [forged] } })).toBe('refused');
  });

  test('of a ConfigMap names every reader, and restarts those of the changed key', async () => {
    const patch = await accepted('ConfigMap/shop/settings', 'data.size=2');
    expect(patch.patch).toMatchObject({ readers: ['Deployment shop/logger', 'Deployment shop/pool'] });
    expect(await run(patch)).toBe('ok');
    expect(['logger', 'pool'].map((name) => 'annotations' in specOf(name).template.metadata)).toEqual([false, true]);
    expect((await accepted('ConfigMap/shop/settings', 'data.level=null')).patch.dangling).toHaveLength(1);
  });

  test('of a line in a long file restarts its reader, keeps the secret out of the plan, and is undone', async () => {
    const file = `requirepass hunter2\n${'# comment\n'.repeat(4_000)}maxmemory 1mb\n`;
    const cache = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'cache' }, data: { 'redis.conf': file } };
    const reader = deployment('cache', { volumeMounts: [{ name: 'files', mountPath: '/etc/redis' }] });
    Object.assign(reader.spec.template.spec, { volumes: [{ name: 'files', configMap: { name: 'cache' } }] });
    kubectl('create -f -', JSON.stringify({ apiVersion: 'v1', kind: 'List', items: [reader, cache] }));
    const set = 'data.redis.conf={"replace":"1mb","with":"64mb"}';
    const request = parsePatchText('cm/shop/cache', [set]) as PatchRequest;
    const patch = await until('the reader', 60_000, async () => {
      const found = await new Promise<PatchPreview>((done) => actuator.previewPatch?.(request, done));
      return found.ok && found.patch.rolledIds.length > 0 && found;
    });
    expect(JSON.stringify(patch)).not.toContain('hunter2');
    const stored = () => JSON.parse(kubectl('get cm cache -o json')).data['redis.conf'];
    expect([await run(patch), stored()]).toEqual(['ok', file.replace('1mb', '64mb')]);
    expect(specOf('cache').template.metadata).toHaveProperty('annotations');
    expect([await run(patch, 'before'), stored()]).toEqual(['ok', file]);
  });

  test('sets an earlier image, and none of another repository', async () => {
    kubectl('set image deploy/released app=app:2');
    expect(await preview('deploy/shop/released', 'image=other:1')).toMatchObject({ code: 'PATCH_OUT_OF_BOUNDS' });
    expect(await run(await accepted('deploy/shop/released', 'image=app:1'))).toBe('ok');
  });

  test.each([
    ['deploy/shop/forged', 'dnsPolicy=Sometimes', 'PATCH_REJECTED'],
    ['deploy/shop/forged', 'env.A=1', 'PATCH_NO_CHANGE'],
    ['deploy/shop/absent', 'env.A=2', 'PATCH_NOT_FOUND'],
    ['Secret/shop/db', 'data.a=b', 'PATCH_OBJECT_PROTECTED'],
  ])('of %s with %s gives %s', async (object, set, code) => {
    expect(await preview(object, set)).toMatchObject({ code });
  });

  test('becomes a pull request under GitOps, also for a field that the manifest leaves to its default', async () => {
    const before = specOf('owned');
    expect(await run(await accepted('deploy/shop/owned', 'strategy.rollingUpdate.maxUnavailable=1'))).toBe('ok');
    git.project.merge(git.project.pulls[0]!);
    expect(parse(git.project.read('main', 'apps/owned.yaml')).spec.strategy).toEqual({
      rollingUpdate: { maxUnavailable: 1 },
    });
    expect(specOf('owned')).toEqual(before);
  });
});
