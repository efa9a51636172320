import { randomUUID } from 'node:crypto';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { stringify } from 'yaml';
import type { ActionSpec } from '../../model/actions.ts';
import { actionOn } from '../agent/guard/fixture.ts';
import { canRun } from '../servers/availability.ts';
import { startFakeGitHost } from '../servers/fake-git-host.ts';
import { startKubeApiServer } from '../servers/kube-apiserver.ts';
import { openDriver } from './kubernetes/capacity-apis.ts';

/* On a real API server without controllers, so that only the actuator could change an object. */

const opened = new AsyncDisposableStack();
const gitHost = opened.use(new AsyncDisposableStack());
let server: Awaited<ReturnType<typeof startKubeApiServer>>;
let git: Awaited<ReturnType<typeof startFakeGitHost>>;
let driver: Awaited<ReturnType<typeof openDriver>>;

const kubectl = (args: string, input?: string) => server.kubectl([...args.split(' '), '-n', 'shop'], input);
const create = (object: object) => JSON.parse(kubectl('create -o json -f -', JSON.stringify(object)));
const everything = () => [kubectl('get deploy,ds,pvc,events -o json'), git.project.pulls.length];

function controller(kind: string, name: string, image: string, metadata: object = {}) {
  const template = { metadata: { labels: { app: name } }, spec: { containers: [{ name: 'app', image }] } };
  return {
    apiVersion: 'apps/v1',
    kind,
    metadata: { name, ...metadata },
    spec: { selector: { matchLabels: { app: name } }, template },
  };
}

/** A Deployment at `app:2` that Argo CD owns, with the ReplicaSet of `app:1`. */
function release(name: string, imageInGit: string): void {
  const annotations = { 'argocd.argoproj.io/tracking-id': `shop:apps/Deployment:shop/${name}` };
  const { apiVersion, kind, metadata } = create(controller('Deployment', name, 'app:2', { annotations }));
  const ownerReferences = [{ apiVersion, kind, name, uid: metadata.uid, controller: true }];
  create(controller('ReplicaSet', name, 'app:1', { ownerReferences, labels: { 'pod-template-hash': 'old' } }));
  git.project.main.set(`apps/${name}.yaml`, stringify(controller('Deployment', name, imageInGit)));
}

const call = { actionId: 'D-1.0', incidentId: 'INC-1', epoch: 0, generation: null, timeoutMs: 60_000 } as const;
const preflight = (spec: ActionSpec) => new Promise((done) => driver.actuator.preflight?.({ ...call, spec }, done));
const rollBack = (name: string) => actionOn('workload.rollback', `shop/${name}`, { toVersion: 'app:1 (old)' });
const scale = (name: string) => actionOn('workload.scale', `shop/${name}`, { to: 2 });
const enlarge = (volumeId: string) => actionOn('storage.enlarge', 'shop/db-1', { volumeId, bytes: 2 ** 31 });

describe.runIf(canRun('kubernetes'))('a preflight', { retry: 0 }, () => {
  beforeAll(async () => {
    server = opened.adopt(await startKubeApiServer(), ({ stop }) => stop());
    git = gitHost.adopt(await startFakeGitHost('github'), ({ close }) => close());
    kubectl('create namespace shop');
    create(controller('Deployment', 'web', 'app:1'));
    create(controller('DaemonSet', 'shipper', 'app:1'));
    release('plain', 'app:2');
    release('overlaid', 'app');
    const spec = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } };
    const owner = {
      apiVersion: 'postgresql.cnpg.io/v1',
      kind: 'Cluster',
      name: 'db',
      uid: randomUUID(),
      controller: true,
    };
    for (const metadata of [{ name: 'unbound' }, { name: 'owned', ownerReferences: [owner] }])
      create({ apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata, spec });
    const settings = { kubeconfig: server.kubeconfig, kubelets: 'none', repositories: [git.repository] };
    driver = opened.adopt(await openDriver('kubernetes', settings), ({ close }) => close());
  }, 3_600_000);
  afterAll(() => opened.disposeAsync());

  test.each([
    ['a rollback of an image that an overlay sets', rollBack('overlaid'), /no plain manifest/],
    ['scaling another kind', scale('shipper'), /supports no other kind/],
    ['a claim that an operator owns', enlarge('owned'), /the operator of/],
    ['what the server rejects', enlarge('unbound'), /bound claims/],
  ])('refuses %s, as the action does', async (_, spec, reason) => {
    expect(await preflight(spec)).toEqual({ status: 'refused', detail: expect.stringMatching(reason) });
    expect(await driver.act(spec)).toMatch(reason);
  });

  test.each([scale('web'), actionOn('workload.restart', 'shop/web'), rollBack('plain')])(
    'passes $name, and changes nothing',
    async (spec) => {
      const before = everything();
      expect(await preflight(spec)).toEqual({ status: 'possible' });
      expect(everything()).toEqual(before);
      expect(await driver.act(spec)).toMatch(/^ok/);
      expect(everything()).not.toEqual(before);
    },
  );

  test('does not take a Git host that is down for a refusal', async () => {
    await gitHost.disposeAsync();
    expect(await preflight(rollBack('overlaid'))).toMatchObject({ status: 'unknown' });
  });
});
