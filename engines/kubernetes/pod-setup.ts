import { posix } from 'node:path';
import type { EngineQuerySubject } from '../../agent/integration.ts';
import {
  type ContainerFacts,
  type ContainerSetup,
  isHostCapability,
  type ProgramSetup,
} from '../../model/investigation/container-setup.ts';
import type { HostAccess } from '../../model/refusals/host-control.ts';
import { redactObjectSecrets } from '../../model/secrets/in-objects.ts';
import { learnObjectSecrets } from '../../model/secrets/learn-secrets.ts';
import type { KubernetesApi } from '../shared/kube-api.ts';
import { kubeCollectionPath } from './collections.ts';

interface MountedConfigMap {
  readonly name: string;
  readonly items?: readonly { readonly key: string; readonly path: string }[];
}

export interface PodContainer {
  readonly name: string;
  readonly image?: string;
  readonly imagePullPolicy?: string;
  readonly restartPolicy?: string;
  readonly volumeDevices?: readonly { readonly name: string }[];
  readonly command?: readonly string[];
  readonly args?: readonly string[];
  readonly securityContext?: {
    readonly privileged?: boolean;
    readonly runAsUser?: number;
    readonly capabilities?: { readonly add?: string[] };
  };
  readonly env?: readonly {
    readonly name: string;
    readonly value?: string;
    readonly valueFrom?: Readonly<
      Record<string, { readonly name?: string; readonly key?: string; readonly fieldPath?: string }>
    >;
  }[];
  readonly envFrom?: readonly { readonly prefix?: string; readonly configMapRef?: { readonly name: string } }[];
  readonly volumeMounts?: readonly {
    readonly name: string;
    readonly mountPath: string;
    readonly subPath?: string;
    readonly readOnly?: boolean;
  }[];
}

interface PodVolume {
  readonly name: string;
  readonly hostPath?: { readonly path: string };
  readonly configMap?: MountedConfigMap;
  readonly projected?: { readonly sources?: readonly { readonly configMap?: MountedConfigMap }[] };
}

export interface PodSpec {
  readonly hostPID?: boolean;
  readonly securityContext?: { readonly runAsUser?: number };
  readonly containers: readonly PodContainer[];
  readonly initContainers?: readonly PodContainer[];
  readonly volumes?: readonly PodVolume[];
}

type ConfigMapReader = (name: string) => Promise<Readonly<Record<string, string>>>;

/** Kubernetes mounts the service account's token and certificate there, in every pod. */
const serviceAccountFolder = '/var/run/secrets/';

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
  const { spec } = pod as { spec: PodSpec };
  const { containers, volumes = [] } = spec;
  learnObjectSecrets(containers);
  const maps = new Map<string, ReturnType<ConfigMapReader>>();
  const dataOf: ConfigMapReader = (map) =>
    maps.getOrInsertComputed(map, async () => {
      const path = kubeCollectionPath('configmaps', namespace, map);
      const { data = {} } = (await api.request({ path, signal }).catch(() => ({}))) as {
        data?: Record<string, string>;
      };
      learnObjectSecrets(data);
      return data;
    });
  const mounts = containers.flatMap(({ name: container, volumeMounts = [] }) =>
    volumeMounts.map((mount) => ({ ...mount, container, ...volumes.find((volume) => volume.name === mount.name) })),
  );
  const files = mounts.flatMap(({ configMap, projected, mountPath, subPath, container }) =>
    [configMap, ...(projected?.sources ?? []).map((source) => source.configMap)].map(async (map) => {
      if (map === undefined || mountPath.startsWith(serviceAccountFolder)) return [];
      const data = await dataOf(map.name);
      return (map.items ?? Object.keys(data).map((key) => ({ key, path: key })))
        .filter(({ key, path }) => Object.hasOwn(data, key) && (subPath ?? path) === path)
        .map(({ key, path }) => ({
          path: subPath ? mountPath : posix.join(mountPath, path),
          text: String(redactObjectSecrets(data[key], key)),
          source: `ConfigMap ${namespace}/${map.name}, key ${key}`,
          ...(container !== containers[0]?.name && { container }),
        }));
    }),
  );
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
    containers: await Promise.all(containers.map((container) => factsOf(container, spec, dataOf))),
    ...podHostAccessOf(spec),
  };
}

/** The setup of a pod's main container. */
export async function readPodProgram(...request: Parameters<typeof readPodSetup>): Promise<ProgramSetup> {
  const { containers: [container] = [], files } = await readPodSetup(...request);
  if (container === undefined) throw new Error('the pod has no container');
  return { container, files: files.filter((file) => file.container === undefined) };
}

/** What a pod's containers may do to their node. */
export function podHostAccessOf({ containers, volumes = [], hostPID }: PodSpec): HostAccess {
  return {
    privileges: [
      ...(hostPID ? ['hostPID'] : []),
      ...containers.flatMap(({ securityContext: { privileged, capabilities } = {} }) =>
        privileged ? 'privileged' : (capabilities?.add ?? []).filter(isHostCapability),
      ),
    ],
    hostMounts: containers
      .flatMap(({ volumeMounts = [] }) => volumeMounts)
      .flatMap(({ name, readOnly }) => {
        const hostPath = volumes.find((volume) => volume.name === name)?.hostPath;
        return hostPath ? { path: hostPath.path, isWritable: !readOnly } : [];
      }),
  };
}

async function factsOf(container: PodContainer, spec: PodSpec, dataOf: ConfigMapReader): Promise<ContainerFacts> {
  const { name, image = '', command = [], args = [], env = [], envFrom = [], volumeMounts = [] } = container;
  const variable = (key: string, value: string, map?: string) => ({
    name: key,
    value: String(redactObjectSecrets(value, key)),
    ...(map && { from: `ConfigMap ${map}` }),
  });
  const own = env.map(async ({ name: key, value = '', valueFrom }) => {
    const { name: map, key: entry = '' } = valueFrom?.configMapKeyRef ?? {};
    if (map !== undefined) return variable(key, (await dataOf(map))[entry] ?? '', map);
    if (valueFrom === undefined) return variable(key, value);
    return { name: key, value: valueFrom.secretKeyRef ? '[secret]' : '(set by Kubernetes)' };
  });
  const imported = envFrom.map(async ({ prefix = '', configMapRef: map }) =>
    Object.entries(map ? await dataOf(map.name) : {})
      .filter(([key]) => env.every((one) => one.name !== prefix + key))
      .map(([key, value]) => variable(prefix + key, value, map?.name)),
  );
  const userId = container.securityContext?.runAsUser ?? spec.securityContext?.runAsUser;
  return {
    name,
    image,
    command: (redactObjectSecrets([...command, ...args], 'command') as string[]).join(' '),
    user: userId === undefined ? null : String(userId),
    mounts: volumeMounts
      .filter(({ mountPath }) => !mountPath.startsWith(serviceAccountFolder))
      .map(({ name: volume, mountPath, readOnly }) => {
        const fields = Object.keys(spec.volumes?.find((one) => one.name === volume) ?? {});
        const kind = fields.find((field) => field !== 'name') ?? 'volume';
        const isWritable = !readOnly && !/^(configMap|secret|projected|downwardAPI)$/.test(kind);
        return { path: mountPath, kind, isWritable };
      }),
    variables: [...(await Promise.all(own)), ...(await Promise.all(imported)).flat()],
  };
}
