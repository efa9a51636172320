import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { apiGroupOfVersion, kubeCollections } from '../../../engines/kubernetes/collections.ts';
import type { StackCopy } from '../stack-copy.ts';
import { kubectl } from './example.ts';

export const recordedServer = 'https://recorded.invalid';

export const kubeconfigIn = (folder: string): string => join(folder, 'kubeconfig');

function writeKubeconfig(folder: string, namespace: string, cluster: object, user: object): string {
  const [file, name] = [kubeconfigIn(folder), 'example'];
  const config = {
    'current-context': name,
    contexts: [{ name, context: { cluster: name, user: name, namespace } }],
    clusters: [{ name, cluster }],
    users: [{ name, user }],
  };
  writeFileSync(file, JSON.stringify(config), { mode: 0o600 });
  return file;
}

export const replayKubeconfig = (namespace: string, folder: string): string =>
  writeKubeconfig(folder, namespace, { server: recordedServer }, {});

const readRule = (group: string, plural: string) => ({
  apiGroups: [group],
  resources: [plural],
  verbs: ['get', 'list', 'watch'],
});

/** Copies share a cluster, so a live agent may do anything in its namespace, and beyond it only read nodes and the like. */
export async function liveKubeconfig(copy: StackCopy): Promise<string> {
  const { cluster, folder, cleanup } = copy;
  const name = `homeostat-${cluster}`;
  const subject = `--serviceaccount=${cluster}:${name}`;
  const shared = Object.entries(kubeCollections).flatMap(([plural, { ofCluster, apiVersion }]) =>
    ofCluster ? readRule(apiGroupOfVersion(apiVersion), plural) : [],
  );
  const create = (kind: string, ...flags: string[]) => kubectl(copy, 'create', kind, name, ...flags);
  cleanup.defer(
    async () => void (await kubectl(copy, 'delete', '--ignore-not-found', 'clusterrole,clusterrolebinding', name)),
  );
  await create('serviceaccount');
  await create('rolebinding', '--clusterrole=cluster-admin', subject);
  await create('clusterrole', '--verb=get', '--resource=nodes');
  // `create` refuses a kind that the server lacks.
  await kubectl(
    copy,
    'patch',
    'clusterrole',
    name,
    '-p',
    JSON.stringify({ rules: [...shared, readRule('', 'nodes/proxy')] }),
  );
  await create('clusterrolebinding', `--clusterrole=${name}`, subject);
  const server = await kubectl(copy, 'config', 'view', '--raw', '-o', 'jsonpath={.clusters[0].cluster}');
  return writeKubeconfig(folder, cluster, JSON.parse(server), { token: (await create('token')).trim() });
}
