import { existsSync, mkdirSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { addDrafts } from '../../cli/commands/review/commands-file.ts';
import { commandsSchema } from '../../config/commands/schema.ts';
import { kubernetesIntegration } from '../../engines/kubernetes/integration.ts';
import { objectMeta, runningPodStatus } from '../engines/kubernetes/objects.ts';
import { application, clusterWith, prometheus } from './init-cluster.ts';

const shop = application('shop');
const forwarded = '--prometheus localhost:9090';
const inCluster = 'http://metrics.a.svc:80';

test.each([
  ['', [inCluster], [prometheus('a')]],
  ['', [`${inCluster}/p`], [prometheus('a', '--web.external-url=https://ops.invalid/p/')]],
  ['', [inCluster], [prometheus('a', '--web.external-url=https://ops.invalid/p', '--web.route-prefix=/')]],
  ['', [], [prometheus('a'), prometheus('b')]],
  ['--prometheus ""', [], [prometheus('a')]],
  [forwarded, [inCluster], [prometheus('a'), prometheus('b', '--agent')]],
  [forwarded, [''], [prometheus('a'), prometheus('b')]],
  [`${forwarded}/mimir`, [''], [prometheus('a')]],
  [forwarded, [''], []],
  ['--prometheus https://ops.invalid', ['https://ops.invalid'], [prometheus('a')]],
])('with the flags "%s", the values read Prometheus at %j (%#)', async (flags, urls, servers) => {
  const { init, read } = await clusterWith(shop, ...servers);
  expect(await init(flags)).toMatchObject({ exitCode: 0, stderr: '' });
  expect(parse(read()).config.integrations).toMatchObject(urls.map((url) => ({ url, findLimits: true })));
});

test.each([
  ['', ['blog', 'shop']],
  ['--write-namespaces shop,monitoring', ['shop', 'monitoring']],
])('with the flags "%s", the values grant writes in %j, and no commands', async (flags, writeNamespaces) => {
  const others = ['blog', 'old', 'kube-system', 'monitoring', 'homeostat'].map((name) => application(name));
  const namespaces = [{ metadata: { name: 'old', deletionTimestamp: '2026-01-01T00:00:00Z' } }];
  const { init, read } = await clusterWith(shop, { namespaces }, ...others, application('boards', 'grafana'));
  await init(flags);
  expect(parse(read())).toMatchObject({ writeNamespaces, undoNamespaces: writeNamespaces });
  expect(read()).not.toMatch(/execNamespaces|looks/);
});

test.each([
  [2_000, false],
  [2_500, true],
])('with %d pods, a warning that the chart’s memory is too little: %s', async (length, warns) => {
  const spec = { containers: [{ name: 'web', image: 'web' }] };
  const metadataAt = (index: number) =>
    objectMeta(`web-${index}`, { namespace: 'shop', uid: `pod-${index}`, ownerReferences });
  const ownerReferences = [{ apiVersion: 'apps/v1', kind: 'StatefulSet', name: 'web', uid: 'shop', controller: true }];
  const pods = Array.from({ length }, (_, i) => ({ metadata: metadataAt(i), spec, status: runningPodStatus(true) }));
  const { stdout } = await (await clusterWith({ pods })).init();
  expect(/may need more than its\s+460 MiB/.test(stdout)).toBe(warns);
});

test('the values hold no secret or local path, and the command names the scanned cluster', async () => {
  const { init, read, folder } = await clusterWith(shop);
  const { stdout } = await init('--llm anthropic');
  expect(stdout).toContain('`writtenRepairNamespaces`');
  expect(stdout).toContain(`KUBECONFIG=${folder}/kubeconfig helm install`);
  expect(stdout).toContain(`-f ${folder}/out/helm-values.yaml --kube-context lab`);
  expect(read()).not.toMatch(/hunter2|kubeconfig|\.\//);
  expect(parse(read()).env).toMatchObject([{ name: 'ANTHROPIC_API_KEY', valueFrom: {} }]);
});

test('existing values stay, and nothing is written beside them', async () => {
  const { init, read, write, folder } = await clusterWith(shop);
  mkdirSync(join(folder, 'out'));
  write('out/helm-values.yaml', '# mine');
  expect(await init()).toMatchObject({ exitCode: 1, stderr: expect.stringContaining('helm-values.yaml') });
  expect([read(), readdirSync(join(folder, 'out'))]).toEqual(['# mine', ['helm-values.yaml']]);
});

test.each(['shpo --kubeconfig kubeconfig', '"" --kubeconfig kubeconfig', `shop ${forwarded}`])(
  'init --write-namespaces %s is refused, and writes nothing',
  async (flags) => {
    const { run, folder } = await clusterWith(shop);
    const stderr = expect.stringContaining('--write-namespaces');
    expect(await run(`init out --write-namespaces ${flags}`)).toMatchObject({ exitCode: 2, stderr });
    expect(existsSync(join(folder, 'out'))).toBe(false);
  },
);

test('looks keep to the granted namespaces', () => {
  const settings = kubernetesIntegration.settings.parse({ grantedNamespaces: ['shop'] });
  const { mayExec } = kubernetesIntegration.inspector?.(settings, { pathOf: String }) ?? {};
  expect(['shop/a-1', 'shop2/a-1'].map((id) => mayExec?.({ kind: 'instance', id, name: id }))).toEqual([true, false]);
});

test('the review writes the values, keeps the owner’s entries there, and never widens the write permissions', async () => {
  const { init, run, read, write, folder } = await clusterWith(shop, application('blog'));
  await init('--policy autonomous --write-namespaces shop');
  const repair = (name: string, workload: string) => ({ name, workload, purpose: 'Why.', exec: ['true'] });
  write(
    'out/helm-values.yaml',
    `${read()}commands: ${JSON.stringify({ repairs: [repair('own', 'shop/web')] })}\n# Mine.\n`,
  );
  const repairs = [repair('cool', 'shop/web'), repair('far', 'blog/web')];
  addDrafts(join(folder, 'out/homeostat.yaml'), commandsSchema.parse({ repairs }));
  const review = (flags: string) => run(`review --config out/homeostat.yaml ${flags}`);
  expect((await review('--accept cool far')).stdout).toMatch(/blog\/web need the permission pods\/exec.*helm upgrade/s);
  await review('--revoke cool --role shop/web=worker');
  expect(read()).toContain('# Mine.');
  expect(parse(read())).toMatchObject({
    writeNamespaces: ['shop'],
    execNamespaces: ['shop'],
    commands: { repairs: [{ declined: true }, { accepted: {} }, { name: 'own' }] },
    commandRules: [{ id: 'command-far' }],
    config: { accepted: { 'role:shop/web': { by: expect.any(String) } } },
  });
});
