import { posix } from 'node:path';
import type { EngineQuerySubject } from '../../agent/integration.ts';
import { type ContainerSetup, isHostCapability } from '../../model/investigation/container-setup.ts';
import { redactObjectSecrets } from '../../model/secrets/in-objects.ts';
import { learnObjectSecrets } from '../../model/secrets/learn-secrets.ts';
import type { KubernetesApi } from '../shared/kube-api.ts';
import { kubeCollectionPath } from './collections.ts';

interface MountedConfigMap {
  readonly name: string;
  readonly items?: readonly { readonly key: string; readonly path: string }[];
}

interface PodSpec {
  readonly hostPID?: boolean;
  readonly containers: readonly {
    readonly name: string;
    readonly securityContext?: { readonly privileged?: boolean; readonly capabilities?: { readonly add?: string[] } };
    readonly envFrom?: readonly { readonly configMapRef?: { readonly name: string } }[];
    readonly volumeMounts?: readonly {
      readonly name: string;
      readonly mountPath: string;
      readonly subPath?: string;
      readonly readOnly?: boolean;
    }[];
  }[];
  readonly volumes?: readonly {
    readonly name: string;
    readonly hostPath?: { readonly path: string };
    readonly configMap?: MountedConfigMap;
  }[];
}

const shownFields =
  /^(image|command|args|workingDir|ports|env|envFrom|resources|volumeMounts|securityContext|\w+Probe)$/;

/** Reads a pod and the ConfigMaps that it uses. It reads no Secret. */
export async function readPodSetup(
  api: KubernetesApi,
  { id, name }: EngineQuerySubject,
  signal: AbortSignal,
): Promise<ContainerSetup> {
  const [namespace = ''] = id.split('/');
  const pod = await api.request({ path: kubeCollectionPath('pods', namespace, name), signal });
  const { containers, volumes = [], hostPID } = (pod as { spec: PodSpec }).spec;
  learnObjectSecrets(containers);
  const dataOf = async (map: string): Promise<Readonly<Record<string, string>>> => {
    const path = kubeCollectionPath('configmaps', namespace, map);
    const { data = {} } = (await api.request({ path, signal }).catch(() => ({}))) as { data?: Record<string, string> };
    learnObjectSecrets(data);
    return data;
  };
  const mounts = containers
    .flatMap(({ volumeMounts = [] }) => volumeMounts)
    .map((mount) => ({ ...mount, ...volumes.find((volume) => volume.name === mount.name) }));
  const files = mounts.map(async ({ configMap, mountPath, subPath }) => {
    const data = configMap ? await dataOf(configMap.name) : {};
    return (configMap?.items ?? Object.keys(data).map((key) => ({ key, path: key })))
      .filter(({ key, path }) => Object.hasOwn(data, key) && (subPath ?? path) === path)
      .map(({ key, path }) => ({
        path: subPath ? mountPath : posix.join(mountPath, path),
        text: String(redactObjectSecrets(data[key], key)),
      }));
  });
  const settings = containers.map(async (container) => {
    const maps = (container.envFrom ?? []).flatMap(({ configMapRef }) =>
      configMapRef ? dataOf(configMapRef.name) : [],
    );
    const variables = (await Promise.all(maps)).flatMap((data) => Object.entries(data));
    const line = (key: string, value: unknown) => `${key}: ${JSON.stringify(redactObjectSecrets(value, key))}`;
    const fields = Object.entries(container).filter(([key]) => shownFields.test(key));
    return [
      `container ${container.name}`,
      ...fields.flatMap(([key, value]) => (key === 'env' ? [value].flat() : [value]).map((one) => line(key, one))),
      ...variables.map(([key, value]) => `env ${line(key, value)}`),
    ];
  });
  return {
    settings: (await Promise.all(settings)).flat(),
    processes: [],
    files: (await Promise.all(files)).flat(),
    privileges: [
      ...(hostPID ? ['hostPID'] : []),
      ...containers.flatMap(({ securityContext: { privileged, capabilities } = {} }) =>
        privileged ? 'privileged' : (capabilities?.add ?? []).filter(isHostCapability),
      ),
    ],
    hostMounts: mounts.flatMap(({ hostPath, readOnly }) => (hostPath ? { ...hostPath, isWritable: !readOnly } : [])),
  };
}
