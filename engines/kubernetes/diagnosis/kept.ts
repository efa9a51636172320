import type { CollectionName } from '../collections.ts';
import { redact } from '../history/redact.ts';
import { interned } from '../interned.ts';
import type { KubernetesObject } from '../objects.ts';
import { slim } from '../slim.ts';
import { addressesInValue } from './addresses.ts';
import { itemsOf, locate, valueAt } from './paths.ts';
import type { ConfigMap, Declared, Labels, PodSpec } from './shapes.ts';

/** What is kept of an object: its slim form, and for the diagnosis its pod spec or its data with secrets redacted. */
export function kept(name: CollectionName, whole: KubernetesObject): KubernetesObject {
  const object = slim(name, whole);
  if (name === 'configmaps') return keptConfigMap(object);
  if (name === 'pods') return { ...object, declared: declaredOf(sharedPart(whole)) } as KubernetesObject;
  const template = ['spec.template', 'spec.jobTemplate.spec.template', 'data.spec.template']
    .map((path) => valueAt<object>(whole, path))
    .find(Boolean);
  return template ? ({ ...object, data: undefined, declared: declaredOf(template) } as KubernetesObject) : object;
}

/** Without what differs between the pods of one template, so that they share one copy. */
function sharedPart(pod: KubernetesObject): object {
  const { nodeName: _node, hostname: _host, ...spec } = valueAt<Record<string, unknown>>(pod, 'spec') ?? {};
  if (pod.metadata.ownerReferences?.[0]?.kind === 'DaemonSet') delete spec.affinity;
  return { spec };
}

const limits = { addresses: 50, textLength: 4_000, keys: 200, valueLength: 1_000, dataLength: 4_000 } as const;

function declaredOf(template: object): Declared {
  const json = JSON.stringify(template).replace(/kube-api-access-\w{5}/g, 'kube-api-access');
  return interned(`declared ${json}`, () => parseDeclared(json));
}

function parseDeclared(json: string): Declared {
  const { metadata, spec } = JSON.parse(json, (_, value) =>
    typeof value === 'string' && value.length > limits.textLength ? value.slice(0, limits.textLength) : value,
  );
  const declared = { ...(redact({ metadata, spec }, '') as Declared), addresses: addressesOf(spec) };
  // A label is not a secret, whatever it is called, and selectors must match it.
  if (metadata?.labels) Object.assign(declared.metadata!, { labels: metadata.labels });
  if (spec?.nodeSelector) Object.assign(declared.spec, { nodeSelector: spec.nodeSelector });
  return declared;
}

function addressesOf(spec: PodSpec): Declared['addresses'] {
  const values = [
    ...locate(spec, 'containers|initContainers.env.value'),
    ...locate(spec, 'containers|initContainers.args|command').flatMap(itemsOf),
    ...locate(spec, 'containers.readinessProbe.exec.command').flatMap(itemsOf),
  ];
  const found = values.flatMap(({ path, value, parent }) => {
    const isVariable = path.endsWith('.value');
    // A bare word in a command is a program.
    const addresses = addressesInValue(isVariable ? String(parent.name) : '', String(value)).filter(
      ({ host }) => isVariable || host !== value,
    );
    return addresses.map((one) => ({ ...one, path }));
  });
  return structuredClone(found.slice(0, limits.addresses));
}

function keptConfigMap(object: KubernetesObject): ConfigMap {
  const { metadata, data = {}, binaryData = {} } = object as KubernetesObject & { data?: Labels; binaryData?: Labels };
  const entries = Object.entries(data).filter(([, value]) => !value.startsWith('-----BEGIN'));
  let room: number = limits.dataLength;
  const starts = entries.slice(0, limits.keys).flatMap(([key, value]) => {
    const start = value.slice(0, Math.max(0, Math.min(room, limits.valueLength)));
    room -= start.length;
    return start === '' ? [] : [[key, redact(start, key)]];
  });
  const addresses = entries
    .slice(0, limits.keys)
    .flatMap(([key, value]) =>
      addressesInValue(key, value.slice(0, 4 * limits.textLength)).map((one) => ({ ...one, path: `data.${key}` })),
    );
  // A slice would keep the whole value alive, so it is copied.
  return structuredClone({
    metadata: { ...metadata, annotations: {} },
    keys: [...Object.keys(data), ...Object.keys(binaryData)],
    data: Object.fromEntries(starts),
    addresses: addresses.slice(0, limits.addresses),
  });
}
