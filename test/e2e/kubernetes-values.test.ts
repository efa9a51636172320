import { cpSync, mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { beforeAll, describe, expect, test } from 'vitest';
import { parse, parseAllDocuments } from 'yaml';
import { parsePolicy } from '../../agent/guard/parse-policy.ts';
import { parseConfig } from '../../config/config.ts';
import { readProfiles } from '../../config/profile-files.ts';
import { builtInIntegrations } from '../../daemon/integrations.ts';
import { chartMemoryBytes } from '../../engines/kubernetes/install/helm-installer.ts';
import { lookPermissions } from '../../model/investigation/look.ts';
import { application, clusterWith, prometheus } from '../cli/init-cluster.ts';
import { canRun } from '../servers/availability.ts';
import { adminShell, exampleDir, repositoryRoot } from './kubernetes/cluster.ts';
import { testReviewedValues } from './kubernetes/reviewed-values.ts';

const template = 'helm template homeostat charts/homeostat -n homeostat';

async function render(command: string) {
  const objects = parseAllDocuments(await adminShell(command)).map((document) => document.toJS());
  const named = (kind: string, name = 'homeostat') =>
    objects.find((object) => object.kind === kind && object.metadata.name === name);
  /** The namespaces in which a verb or resource is granted; `*` for all. */
  const grantedIn = (pattern: RegExp) => [
    ...new Set(
      objects
        .filter(({ rules = [] }) => pattern.test(JSON.stringify(rules)))
        .map(({ metadata }) => metadata.namespace ?? '*'),
    ),
  ];
  const { data } = named('ConfigMap');
  return { named, grantedIn, config: configOf(data['homeostat.yaml']), policy: policyOf(data['policy.yaml']) };
}

/** Renders with the command that `init` prints. */
async function renderInit({ init }: Awaited<ReturnType<typeof clusterWith>>, flags: string) {
  const { command } = JSON.parse((await init(`${flags} -o json`)).stdout).install;
  return render(`IMAGE=homeostat:1; ${command.replace('helm install', 'helm template')}`);
}

function configOf(text: string) {
  const parsed = parseConfig(text, '/etc/homeostat/homeostat.yaml', { kinds: builtInIntegrations });
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.problems));
  return parsed.config;
}

function policyOf(text: string) {
  const parsed = parsePolicy(text, 'policy.yaml');
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.problems));
  const { mode, limits, writtenLimits, ownRequest, rules } = parsed.policy;
  const written = [...writtenLimits];
  return { mode, limits, written, ownRequest, people: parse(text).people, rules: rules.map(({ id }) => id) };
}

const beyondReading = /"(create|patch|delete|secrets|pods\/exec)"/;

describe.runIf(canRun('kubernetes'))('the chart, rendered by Helm without a cluster', () => {
  beforeAll(async () => void (await adminShell(`command -v helm || ${exampleDir}/build helm`)), 3_600_000);

  test.each(['observe', 'ask', 'guarded', 'autonomous', 'stateless'])(
    'the values of init --policy %s give that policy, with writes in the applications alone',
    async (name) => {
      const cluster = await clusterWith(application('shop'), application('on'), application('kube-system'));
      const { policy, grantedIn } = await renderInit(cluster, `--policy ${name} --looks`);
      expect(policy).toEqual(policyOf(cluster.read('policy.yaml')));
      for (const granted of [beyondReading, /pods\/exec/, /pods\/eviction/])
        expect(grantedIn(granted)).toEqual(name === 'observe' ? [] : ['on', 'shop']);
      expect(grantedIn(/nodes\/stats/)).toEqual(['*']);
    },
  );

  test('the pod gets what init has discovered, and the profiles', async () => {
    const cluster = await clusterWith(application('shop'), prometheus('monitoring'));
    const { folder, read } = cluster;
    for (const name of ['a', 'b'])
      cpSync(join(repositoryRoot, 'profiles/redis'), join(folder, 'out/profiles', name), { recursive: true });
    const { config, named } = await renderInit(cluster, '--prometheus localhost:9090 --learn --looks');
    expect(config.integrations.map(({ settings }) => settings)).toMatchObject([
      { kubelets: 'direct', namespaces: [], grantedNamespaces: ['shop'], looks: lookPermissions },
      { url: 'http://metrics.monitoring.svc:80', alertsAreSymptoms: true, watchCounters: true, findLimits: true },
    ]);
    const { slis, slos } = configOf(read('homeostat.yaml'));
    expect(config).toMatchObject({ slis, slos });
    expect(parse(named('ConfigMap').data['homeostat.yaml'])).toMatchObject({
      slis: [{ metric: 'served_total' }],
      slos: [{ id: 'shop-web-ok' }],
    });

    const { containers, volumes } = named('Deployment').spec.template.spec;
    const { name, items } = volumes.at(-1).configMap;
    for (const { key, path } of items) {
      const file = join(folder, containers[0].volumeMounts.at(-1).mountPath, path);
      mkdirSync(dirname(file), { recursive: true });
      writeFileSync(file, named('ConfigMap', name).data[key]);
    }
    const mounted = readProfiles((config.profiles ?? []).map((path) => join(folder, path)));
    expect(mounted).toMatchObject({ profiles: [{ name: 'a' }, { name: 'b' }] });
  });

  testReviewedValues();

  test('a cluster without an application gets no write permissions', async () => {
    const { grantedIn } = await renderInit(await clusterWith(), '--policy autonomous --llm anthropic');
    expect(grantedIn(beyondReading)).toEqual([]);
  });

  test.each([
    ['--prometheus localhost:9090', 'config.integrations[0].url is empty'],
    ['--llm ollama --model m', 'config.llm.baseUrl is empty'],
  ])('the local address of %s is not installed', async (flags, error) => {
    await expect(renderInit(await clusterWith(application('shop')), flags)).rejects.toThrow(error);
  });

  test.each([
    ['mode=observe', chartMemoryBytes / 2 ** 20],
    ['resources.limits.memory=1.5Gi', 1382],
    ['resources.limits.memory=2G', 1716],
    ['resources.limits.memory=1073741824', 921],
    ['resources.limits=null', 1024],
    ['config.ownLimits.memory=300MiB', 300],
  ])('with %s, the agent’s own memory limit is %d MiB', async (value, mebibytes) => {
    expect((await render(`${template} --set ${value}`)).config.ownLimits.memoryBytes).toBe(mebibytes * 2 ** 20);
  });

  test.each([
    ['mode=autonomous', []],
    ['policy.extends=autonomous@2', []],
    ['mode=autonomous,execNamespaces={a}', ['a']],
    ['mode=autonomous,namespaces={a}', ['a']],
    ['mode=autonomous,writeNamespaces={a}', ['a']],
    ['mode=autonomous,writeNamespaces=all', ['*']],
  ])('%s grants writes in %j', async (value, namespaces) => {
    expect((await render(`${template} --set '${value}'`)).grantedIn(beyondReading)).toEqual(namespaces);
  });

  test('an upgrade is refused if the agent would lose its write permissions unnoticed', async () => {
    await expect(render(`${template} --is-upgrade --set mode=guarded`)).rejects.toThrow('writeNamespaces is not set');
    for (const value of ['mode=observe', 'mode=guarded,namespaces={a}', 'mode=guarded,writeNamespaces={a}'])
      expect((await render(`${template} --is-upgrade --set '${value}'`)).named('Deployment')).toBeDefined();
  });

  test.each([
    ['mode=guarded', '127.0.0.1', false],
    ['config.api.tls.certFile=a,config.api.tls.keyFile=b', '0.0.0.0', true],
    ['config.api.host=0.0.0.0', '0.0.0.0', true],
  ])('with %s, the API listens on %s, and has a Service: %s', async (value, host, isExposed) => {
    const { config, named } = await render(`${template} --set ${value}`);
    const { readinessProbe } = named('Deployment').spec.template.spec.containers[0];
    expect([config.api.host, named('Service') !== undefined, 'tcpSocket' in readinessProbe]).toEqual([
      host,
      isExposed,
      isExposed,
    ]);
  });

  test.each([
    ['writeNamespaces=shop', 'or a list'],
    ['writeNamespaces=', 'or a list'],
    ['writeNamespaces={*}', 'not the name of a namespace'],
    ['writeNamespaces={a},namespaces={b}', 'not in namespaces'],
    ['writeNamespaces={a},execNamespaces={b}', 'not in writeNamespaces'],
    ['writeNamespaces={a},undoNamespaces={b}', 'not in writeNamespaces'],
    ['profiles.a.version=1', 'the text of a profile.yaml'],
    ['image=', 'image is empty'],
    ['serviceMonitor.enabled=true,serviceMonitor.tokenSecret.name=a', 'in clear text'],
    ['config.integrations[0].kind=otlp', 'in clear text'],
  ])('%s is refused', async (value, error) => {
    await expect(render(`${template} --set '${value}'`)).rejects.toThrow(error);
  });
});
