import { join } from 'node:path';
import { parse, stringify } from 'yaml';
import { packageRoot } from '../../../config/package-root.ts';
import { infrastructureName } from '../../../model/cluster/infrastructure.ts';
import type { Installation, Installer, InstallRequest } from '../../../model/cluster/installer.ts';
import { t } from '../../../model/messages/language.ts';
import { shellQuote } from '../../../model/strings/shell-quote.ts';
import type { KubeClusterAccess } from '../../shared/kube-connect.ts';
import type { KubeObjects } from '../cluster-cache.ts';
import { type KubernetesObject, kubeIdOf } from '../objects.ts';
import { systemNamespace } from '../patch/allowed-fields.ts';
import { prometheusUrlsIn, urlInCluster } from './prometheus-services.ts';
import { valuesFileName } from './values-file.ts';

interface ScannedCluster extends KubeClusterAccess {
  readonly cluster: KubeObjects;
  /** Empty if all namespaces could be read. */
  readonly watched: readonly string[];
}

/** The keys of the written configuration that differ inside the cluster. */
interface WrittenConfig {
  readonly integrations: readonly { readonly kind: string; readonly url?: string; readonly looks?: boolean }[];
  readonly llm?: { readonly baseUrl: string; readonly writesRepairs?: boolean };
}

/** Also the name of its namespace. */
export const release = 'homeostat';
/** The chart gives the agent 90 % of its container's 512 MiB. */
export const chartMemoryBytes = 460 * 2 ** 20;
const keySecret = 'homeostat-llm';
/** Add-ons often have service accounts with cluster-wide permissions, which a patched workload could use. */
const addOnNamespace = /^(monitoring|observability|logging|prometheus|keda|velero|local-path-storage)$|-operators?$/;

export function helmInstaller(scanned: ScannedCluster): Installer {
  const { cluster } = scanned;
  const workloads = (['deployments', 'statefulsets', 'strimzipodsets', 'cronjobs', 'jobs'] as const)
    .flatMap((name): KubernetesObject[] => cluster.all(name))
    .filter((workload) => !infrastructureName.test(kubeIdOf(workload)));
  const inUse = [...new Set(workloads.flatMap(({ metadata }) => metadata.namespace ?? []))].sort();
  // No Role can be created in a namespace that is being deleted.
  const leaving = cluster
    .all('namespaces')
    .flatMap(({ metadata }) => (metadata.deletionTimestamp ? metadata.name : []));
  return {
    fileName: valuesFileName,
    namespaces: [...new Set([...inUse, ...cluster.all('namespaces').map(({ metadata }) => metadata.name)])],
    applicationNamespaces: inUse.filter(
      (name) => !systemNamespace.test(name) && !addOnNamespace.test(name) && !leaving.includes(name),
    ),
    memoryBytes: chartMemoryBytes,
    prepare: (request) => installationOf(scanned, request),
  };
}

const without = (from: object, ...keys: string[]) =>
  Object.fromEntries(Object.entries(from).filter(([key]) => !keys.includes(key)));

function installationOf(scanned: ScannedCluster, request: InstallRequest): Installation {
  const { file, writeNamespaces, keyVariable, profileTexts } = request;
  const config: WrittenConfig = parse(request.configText);
  const policy: { mode?: string; extends?: string; limits?: object } = parse(request.policyText);
  const own = config.integrations.find(({ kind }) => kind === 'kubernetes');
  const named = config.integrations.filter((entry) => entry !== own);
  const { integrations, notes } = metricsInCluster(scanned.cluster, named, request);
  const llm = config.llm && { ...config.llm, baseUrl: urlInCluster(config.llm.baseUrl, []) ?? '' };
  const secretKeyRef = { name: keySecret, key: 'key', optional: true };
  const values = {
    mode: policy.mode,
    ...(scanned.watched.length > 0 && { namespaces: scanned.watched }),
    writeNamespaces,
    ...(policy.extends && { undoNamespaces: writeNamespaces.filter((name) => !systemNamespace.test(name)) }),
    ...(own?.looks && { execNamespaces: writeNamespaces }),
    // Null removes the chart's default. As a written limit, that would make every undo of a bad release ask.
    policy: { ...without(policy, 'version', 'mode'), limits: { personQuiet: null, ...policy.limits } },
    ...(!policy.extends && { omitDefaultLimits: true }),
    kubernetes: without(own ?? {}, 'kind', 'kubeconfig', 'context'),
    config: { ...without(config, 'version', 'stateDir', 'policy', 'profiles', 'commands'), integrations, llm },
    ...(keyVariable && { env: [{ name: keyVariable, valueFrom: { secretKeyRef } }] }),
    profiles: profileTexts,
  };
  const head = t`Values for the Helm chart, without secrets. Reference: docs/guides/kubernetes.md`;
  const createKey = `kubectl -n ${release} create secret generic ${keySecret} --from-literal "key=$${keyVariable}"`;
  return {
    // Helm reads YAML 1.1, in which a name such as `on` needs quotes.
    text: `# ${head}\n${stringify(values, { version: '1.1', lineWidth: 0, aliasDuplicateObjects: false })}`,
    command: helmCommand(['install'], scanned, file),
    notes: [
      writeNamespaces.length > 0
        ? t`The chart grants write permissions only in: ${writeNamespaces.join(', ')} (\`writeNamespaces\`).`
        : t`No application was found, so the chart grants no write permissions. Add its namespace to \`writeNamespaces\`.`,
      notes,
      llm?.baseUrl === '' ? addressNote('config.llm.baseUrl') : [],
      llm?.writesRepairs
        ? t`Pages show the model's commands for you to run. To let the agent run one that you approve, add its namespace to \`writtenRepairNamespaces\`, whose permissions can read every Secret there.`
        : [],
      keyVariable ? t`The pod reads the model's API key when it starts, from: ${createKey}` : [],
    ].flat(),
  };
}

const addressNote = (key: string): string =>
  t`Before you install, set \`${key}\` in the values to an address that pods can reach.`;

/** An address that cannot be told stays empty, which the chart refuses. */
function metricsInCluster(
  cluster: KubeObjects,
  named: WrittenConfig['integrations'],
  { impliedMetrics }: InstallRequest,
) {
  const servers = prometheusUrlsIn(cluster);
  const integrations =
    impliedMetrics && servers.length === 1
      ? servers.map((url) => ({ ...impliedMetrics, url }))
      : named.map((entry) => ({ ...entry, url: (entry.url && urlInCluster(entry.url, servers)) ?? '' }));
  const notes = integrations.map(({ url }, index) =>
    url ? t`In the cluster, the agent reads Prometheus at ${url}.` : addressNote(`config.integrations[${index}].url`),
  );
  if (servers.length > 0 && !integrations.some(({ url }) => url))
    notes.push(t`Prometheus servers in the cluster: ${servers.join(', ')}.`);
  if (servers.length > 0 && impliedMetrics)
    notes.push(
      t`No metrics were read. To discover queues, SLOs and profiles from them, run \`kubectl port-forward\` and add --prometheus.`,
    );
  return { integrations, notes };
}

/** It names the scanned cluster, which need not be the shell's current one. */
export function helmCommand(verb: readonly string[], { kubeconfig, context }: KubeClusterAccess, file: string): string {
  const chart = join(packageRoot(), 'charts', 'homeostat');
  return [
    // Unlike Helm's flag, the variable takes a list of files.
    kubeconfig ? `KUBECONFIG=${shellQuote(kubeconfig)}` : [],
    shellQuote(['helm', ...verb, release, chart, '-n', release, '--create-namespace', '-f', file]),
    context ? shellQuote(['--kube-context', context]) : [],
    '--set "image=$IMAGE" --wait',
  ]
    .flat()
    .join(' ');
}
