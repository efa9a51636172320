import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { parseAllDocuments, stringify } from 'yaml';
import type { KubeActionCall } from '../../engines/kubernetes/action-call.ts';
import { diffKubeFields } from '../../engines/kubernetes/history/diff.ts';
import { fieldsToRestore } from '../../engines/kubernetes/history/restore.ts';
import { reconcilingOwnerOf } from '../../engines/kubernetes/owners.ts';
import { PullRequestTracker } from '../../engines/kubernetes/pull-requests.ts';
import { KubeReconcilers } from '../../engines/kubernetes/sources/reconcilers.ts';
import { canRun } from '../servers/availability.ts';
import { startFakeGitHost } from '../servers/fake-git-host.ts';
import { adminShell } from './kubernetes/cluster.ts';

/* Git, Helm and Kustomize are real. The Git hosts' APIs, and the objects of Argo CD and Flux, are stand-ins. */

type Files = Record<string, string>;

const deployment = (image: string, port: string) => `apiVersion: apps/v1
kind: Deployment
metadata:
  name: web
  namespace: shop
spec:
  template:
    spec:
      containers:
        - name: app
          image: ${image}
          env:
            - name: PORT
              value: "${port}"
`;
const chart = {
  'apps/chart/Chart.yaml': 'apiVersion: v2\nname: web\nversion: 1.0.0\n',
  'apps/chart/templates/web.yaml': deployment('web:{{ .Values.tag }}', '{{ .Values.port }}'),
};
const release = (name: string, values: object) =>
  stringify({ kind: 'HelmRelease', metadata: { name }, spec: { values } });

const ofArgo = { annotations: { 'argocd.argoproj.io/tracking-id': 'shop:apps/Deployment:shop/web' } };
const application = (path: string, selfHeal = true) => ({
  applications: { metadata: { name: 'shop' }, spec: { source: { path }, syncPolicy: { automated: { selfHeal } } } },
});
const fluxLabels = (tool: string, name: string) => ({
  labels: { [`${tool}.toolkit.fluxcd.io/name`]: name, [`${tool}.toolkit.fluxcd.io/namespace`]: 'flux-system' },
});
const helmRelease = (mode: string) => ({
  helmreleases: { metadata: { name: 'web', ...fluxLabels('kustomize', 'apps') }, spec: { driftDetection: { mode } } },
  kustomizations: { metadata: { name: 'apps' }, spec: { path: './apps/releases' } },
});

const forms: Record<
  string,
  { files: (tag: string, port: string) => Files; render: string; marks: object; reconcilers: object }
> = {
  'plain YAML': {
    files: (tag, port) => ({ 'apps/web/web.yaml': deployment(`web:${tag}`, port) }),
    render: 'cat apps/web/web.yaml',
    marks: ofArgo,
    reconcilers: application('apps/web'),
  },
  Kustomize: {
    files: (newTag, value) => ({
      'apps/base/web.yaml': deployment('web', '1'),
      'apps/base/kustomization.yaml': 'resources: [web.yaml]\n',
      'apps/prod/kustomization.yaml': stringify({
        resources: ['../base'],
        images: [{ name: 'web', newTag }],
        patches: [
          {
            target: { name: 'web' },
            patch: JSON.stringify([{ op: 'replace', path: '/spec/template/spec/containers/0/env/0/value', value }]),
          },
        ],
      }),
    }),
    render: 'kubectl kustomize apps/prod',
    marks: ofArgo,
    reconcilers: application('apps/prod'),
  },
  'Helm values': {
    files: (tag, port) => ({ ...chart, 'apps/chart/values.yaml': stringify({ tag, port }) }),
    render: 'helm template web apps/chart',
    marks: ofArgo,
    reconcilers: application('apps/chart'),
  },
  'a HelmRelease': {
    files: (tag, port) => ({ ...chart, 'apps/releases/web.yaml': release('web', { tag, port }) }),
    render: "sed -n '/values:/,$p' apps/releases/web.yaml | sed '1d; s/^ *//' | helm template web apps/chart -f -",
    marks: fluxLabels('helm', 'web'),
    reconcilers: helmRelease('enabled'),
  },
};

const apiWith = (objects: object) => ({
  async request({ path }: { path: string }) {
    return {
      items: Object.entries(objects).flatMap(([plural, object]) => (path.includes(`/${plural}?`) ? object : [])),
    };
  },
});

/** A repository in which one commit broke `web` and changed another application, and a later one changed a third. */
async function brokenRepository(name: string, host: 'github' | 'gitlab', alsoBroken: Files = {}) {
  const { files, render, marks, reconcilers } = forms[name]!;
  const folder = mkdtempSync(join(tmpdir(), 'gitops-'));
  const { project, repository, close } = await startFakeGitHost(host);
  onTestFinished(close);
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const shell = (lines: string) => adminShell(`cd ${folder}; ${lines}`);
  const logs = new Map<string, string[]>();
  const commit = async (changed: Iterable<readonly [string, string]>) => {
    for (const [path, text] of changed) {
      mkdirSync(dirname(join(folder, path)), { recursive: true });
      writeFileSync(join(folder, path), text);
      project.main.set(path, text);
    }
    const id = await shell(
      'git init -q; git add .; git -c user.name=t -c user.email=t@example.com commit -qm change; git rev-parse HEAD',
    );
    project.commits.set(id, new Map(project.main));
    return parseAllDocuments(await shell(render))[0]!.toJS();
  };
  const other = (tag: string) => ({ 'apps/releases/cart.yaml': release('cart', { tag }) });
  const good = await commit(Object.entries({ ...files('v1', '8025'), ...other('c1') }));
  const bad = await commit(Object.entries({ ...files('v2', '8026'), ...other('c2'), ...alsoBroken }));
  await commit([['apps/docs/notes.md', 'later']]);
  for (const path of ['apps/web', 'apps/web/web.yaml', 'apps/prod', 'apps/chart', 'apps/releases'])
    logs.set(path, (await shell(`git log --format=%H -- ${path}`)).split('\n'));
  project.log = (path) => logs.get(path ?? '') ?? [];
  const object = { ...bad, metadata: { ...bad.metadata, ...marks } };
  const edit = {
    path: '/web',
    object,
    fields: fieldsToRestore(object, diffKubeFields(good, bad), 'before'),
    words: 'Undo',
    goesBackBeforeMs: 0,
  };
  const call = {
    actionId: 'D-1.1',
    incidentId: 'INC-1',
    signal: new AbortController().signal,
    sent: {},
    api: apiWith(reconcilers),
  };
  const tracker = new PullRequestTracker([{ ...repository, owns: ['shop', 'web'] }], {
    store: { read: () => null, write: () => {} },
    clock: { nowMs: () => 0 },
  });
  const open = () => tracker.open(call as unknown as KubeActionCall, edit, reconcilingOwnerOf(object)!);
  return { project, good, bad, commit, open };
}

describe.runIf(canRun('kubernetes'))('an undo under GitOps', () => {
  const cases = Object.keys(forms).flatMap((name) =>
    (['github', 'gitlab'] as const).map((host) => [name, host] as const),
  );

  test.each(cases)('the proposed commit of %s on %s renders to the last good objects', async (name, host) => {
    const { project, good, bad, commit, open } = await brokenRepository(name, host);
    expect(bad).not.toEqual(good);
    await open();
    const proposed = project.branches.get(project.pulls[0]!.branch)!;
    expect(proposed.get('apps/releases/cart.yaml')).toContain('c2');
    expect(await commit(new Map(proposed))).toEqual(good);
  });

  test('a file that somebody has changed again is left alone', async () => {
    const { project, commit, open } = await brokenRepository('Helm values', 'github');
    await commit([['apps/chart/values.yaml', 'tag: v2\nport: "8026"\nmore: 1\n']]);
    await expect(open()).rejects.toThrow('has been changed again');
    expect(project.pulls).toEqual([]);
  });

  test('a commit that also added a protection is not reverted', async () => {
    const { open } = await brokenRepository('Helm values', 'github', {
      'apps/chart/values.yaml': 'tag: v2\nport: "8026"\ntls: required\n',
    });
    await expect(open()).rejects.toThrow('may remove a protection');
  });

  test.each([
    ['Argo CD with selfHeal', ofArgo, application('apps'), true],
    ['Argo CD without it', ofArgo, application('apps', false), false],
    ['a HelmRelease with drift detection', fluxLabels('helm', 'web'), helmRelease('enabled'), true],
    ['a HelmRelease without it', fluxLabels('helm', 'web'), helmRelease('disabled'), false],
    ['a reconciler that cannot be read', ofArgo, {}, true],
  ])('whether %s reverts a direct write', async (_, marks, objects, reverts) => {
    const access = { api: apiWith(objects), signal: new AbortController().signal };
    expect(
      await new KubeReconcilers().refresh(
        access as never,
        { metadata: { name: 'web', namespace: 'shop', ...marks } } as never,
      ),
    ).toBe(reverts);
  });
});

describe.runIf(canRun('kubernetes'))('the chart', () => {
  const render = async (values: string) =>
    parseAllDocuments(
      await adminShell(
        `helm template agent charts/homeostat -n homeostat --set mode=propose,writeNamespaces=all ${values}`,
      ),
    ).map((document) => document.toJS());
  const writesOf = (
    objects: { kind: string; metadata: { namespace?: string }; rules?: { resources: string[]; verbs: string[] }[] }[],
    verb: string,
  ) =>
    objects.flatMap(({ metadata, rules = [] }) =>
      rules
        .filter(({ verbs }) => verbs.includes(verb))
        .flatMap(({ resources }) => resources.map((name) => `${metadata.namespace ?? '*'}/${name}`)),
    );

  test('grants an undo only in the named namespaces, and the removal of a protection only on request', async () => {
    const [plain, undoing, wider] = await Promise.all(
      ['', '--set undoNamespaces={shop}', '--set undoNamespaces={shop},policy.limits.undoProtections=true'].map(render),
    );
    const added = (verb: string, more = undoing!) =>
      writesOf(more, verb).filter((right) => !writesOf(plain!, verb).includes(right));
    expect(added('create')).toContain('shop/deployments');
    expect(
      [...added('create'), ...added('patch'), ...added('list')].filter((right) => !right.startsWith('shop/')),
    ).toEqual([]);
    expect(added('delete')).toEqual([]);
    expect(added('delete', wider)).toEqual(['shop/networkpolicies', 'shop/resourcequotas', 'shop/limitranges']);
    expect([plain, undoing].map((objects) => JSON.stringify(objects).includes('change.revert'))).toEqual([false, true]);
    await expect(render('--set undoNamespaces={kube-system}')).rejects.toThrow('system namespace');
  });
});
