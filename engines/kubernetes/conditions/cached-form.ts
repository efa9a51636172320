import { redactObjectSecrets } from '../../../model/secrets/in-objects.ts';
import { knownSecrets } from '../../../model/secrets/known-secrets.ts';
import { learnObjectSecrets, learnSettingSecrets } from '../../../model/secrets/learn-secrets.ts';
import type { KubeCollectionName } from '../collections.ts';
import { configMapHostDigests } from '../config-map-hosts.ts';
import { internByKey } from '../interned.ts';
import type { KubernetesObject, Pod } from '../objects.ts';
import { trimKubeObjectForCache } from '../slim.ts';
import { withoutHold } from '../written/pod-hold.ts';
import { hostAddressesInConfigValue } from './addresses.ts';
import { expandListField, firstValueAtFieldPath, locateFields } from './field-paths.ts';
import type { CachedConfigMap, DeclaredPodSpec, KubeLabels, PodSpec } from './shapes.ts';

/**
 * Reduces a Kubernetes object to what the cache stores. That is the trimmed object plus its pod spec or ConfigMap data,
 * with secrets redacted, and from then on known by their value.
 */
export function toCachedKubeObject(name: KubeCollectionName, given: KubernetesObject): KubernetesObject {
  const whole = name === 'pods' ? withoutHold(given as Pod) : given;
  const object = trimKubeObjectForCache(name, whole);
  if (name !== 'pods' && name !== 'events')
    for (const shown of [whole.metadata.name, whole.metadata.namespace]) knownSecrets.addPublicName(shown ?? '');
  if (name === 'configmaps') return cachedConfigMap(object);
  if (name === 'pods') return { ...object, declared: declaredOf(sharedPart(whole)) } as KubernetesObject;
  const template = ['spec.template', 'spec.jobTemplate.spec.template', 'data.spec.template']
    .map((path) => firstValueAtFieldPath<object>(whole, path))
    .find(Boolean);
  return template ? ({ ...object, data: undefined, declared: declaredOf(template) } as KubernetesObject) : object;
}

/**
 * A pod's spec without fields that differ per pod, such as `nodeName`. Pods of one template can then share one copy in
 * memory.
 */
function sharedPart(pod: KubernetesObject): object {
  const {
    nodeName: _node,
    hostname: _host,
    ...spec
  } = firstValueAtFieldPath<Record<string, unknown>>(pod, 'spec') ?? {};
  if (pod.metadata.ownerReferences?.[0]?.kind === 'DaemonSet') delete spec.affinity;
  return { spec };
}

const limits = { addresses: 50, textLength: 4_000, keys: 200, valueLength: 1_000, dataLength: 4_000 } as const;

function declaredOf(template: object): DeclaredPodSpec {
  const json = JSON.stringify(template).replace(/kube-api-access-\w{5}/g, 'kube-api-access');
  return internByKey(`declared ${json}`, () => parseDeclared(json));
}

function parseDeclared(json: string): DeclaredPodSpec {
  const { metadata, spec } = JSON.parse(json, (_, value) =>
    typeof value === 'string' && value.length > limits.textLength ? value.slice(0, limits.textLength) : value,
  );
  learnObjectSecrets(spec);
  const declared = {
    ...(redactObjectSecrets({ metadata, spec }, '') as DeclaredPodSpec),
    addresses: addressesOf(spec),
  };
  // Labels are not redacted, whatever their names, because selectors must match them.
  if (metadata?.labels) Object.assign(declared.metadata!, { labels: metadata.labels });
  if (spec?.nodeSelector) Object.assign(declared.spec, { nodeSelector: spec.nodeSelector });
  return declared;
}

function addressesOf(spec: PodSpec): DeclaredPodSpec['addresses'] {
  const values = [
    ...locateFields(spec, 'containers|initContainers.env.value'),
    ...locateFields(spec, 'containers|initContainers.args|command').flatMap(expandListField),
    ...locateFields(spec, 'containers.readinessProbe.exec.command').flatMap(expandListField),
  ];
  const found = values.flatMap(({ path, value, parent }) => {
    const isVariable = path.endsWith('.value');
    // In commands and arguments, ignore a value that is only a name without a port or scheme: it is probably a program,
    // not a host.
    const addresses = hostAddressesInConfigValue(isVariable ? String(parent.name) : '', String(value)).filter(
      ({ host }) => isVariable || host !== value,
    );
    return addresses.map((one) => ({ ...one, path }));
  });
  return structuredClone(found.slice(0, limits.addresses));
}

function cachedConfigMap(object: KubernetesObject): CachedConfigMap {
  const {
    metadata,
    data = {},
    binaryData = {},
  } = object as KubernetesObject & { data?: KubeLabels; binaryData?: KubeLabels };
  const entries = Object.entries(data).filter(([, value]) => !value.startsWith('-----BEGIN'));
  for (const [key, value] of entries.slice(0, limits.keys)) learnSettingSecrets(key, value);
  let remainingChars: number = limits.dataLength;
  const starts = entries.slice(0, limits.keys).flatMap(([key, value]) => {
    const start = value.slice(0, Math.max(0, Math.min(remainingChars, limits.valueLength)));
    remainingChars -= start.length;
    return start === '' ? [] : [[key, redactObjectSecrets(start, key)]];
  });
  const addresses = entries.slice(0, limits.keys).flatMap(([key, value]) =>
    hostAddressesInConfigValue(key, value.slice(0, 4 * limits.textLength)).map((one) => ({
      ...one,
      path: `data.${key}`,
    })),
  );
  // Clone the result, because a sliced string would keep the whole original value in memory.
  return structuredClone({
    metadata: { ...metadata, annotations: {} },
    keys: [...Object.keys(data), ...Object.keys(binaryData)],
    data: Object.fromEntries(starts),
    addresses: addresses.slice(0, limits.addresses),
    hosts: configMapHostDigests(entries.slice(0, limits.keys)),
  });
}
