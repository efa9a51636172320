import { isPlainMap } from '../../../model/collections/plain-map.ts';
import { redactedFileLines } from '../../../model/secrets/file-lines.ts';
import { redactObjectSecrets } from '../../../model/secrets/in-objects.ts';
import { isSecretSetting } from '../../../model/secrets/names.ts';
import { isPersonalSetting } from '../../../model/secrets/personal-fields.ts';
import { withoutSecrets } from '../../../model/secrets/secret-patterns.ts';
import type { KubeEvent, KubernetesObject } from '../objects.ts';
import { isCommentOrBlank } from '../patch/file-settings.ts';
import { formatKubeFieldPath, type KubeFieldPathStep, valueAtPath } from '../paths.ts';

/** A longer value is split, so that the limit on one tool result does not cut it. */
const valueCharsMax = 340;
const annotationCharsMax = 200;
/** Annotations in which tools keep a copy of the object, with its secrets in a form that redaction may miss. */
const copyAnnotation = /last-applied|original|objectset\.rio|previous-config/i;
/** Fields that explain no fault. */
const noise =
  /^(terminationMessageP(ath|olicy)|last(Probe|Update|Heartbeat)Time|containerID|imageID|(host|pod|cluster)IPs|images|caBundle|uid|(machine|boot)ID|systemUUID|creationTimestamp|revisionHistoryLimit)$/;

const withoutNoise = (value: object): object =>
  JSON.parse(JSON.stringify(value, (key, inner) => (noise.test(key) ? undefined : inner)));

/** An object as `PATH: JSON` lines, without secrets. The paths are those that a patch takes. */
export function kubeObjectLines(object: KubernetesObject): { declared: string[]; status: string[] } {
  const {
    apiVersion: _version,
    kind: _kind,
    metadata,
    status,
    data,
    binaryData,
    ...rest
  } = object as KubernetesObject & Record<string, unknown>;
  const annotations = Object.entries(metadata.annotations ?? {})
    .filter(([key]) => !copyAnnotation.test(key))
    .map(([key, value = '']) => [key, value.length > annotationCharsMax ? `[${value.length} characters]` : value]);
  const declared = withoutNoise({
    metadata: {
      ...Object.fromEntries(
        ['labels', 'deletionTimestamp', 'finalizers'].map((key) => [key, valueAtPath(metadata, [key])]),
      ),
      ownerReferences: metadata.ownerReferences?.map(({ kind, name }) => ({ kind, name })),
      ...(annotations.length > 0 && { annotations: Object.fromEntries(annotations) }),
    },
    ...rest,
    ...(isPlainMap(binaryData) && { binaryData: Object.keys(binaryData) }),
  });
  const lines = (tree: object) =>
    Object.entries(redactObjectSecrets(tree, '') as object).flatMap(([key, value]) => linesOf(value, [key]));
  // In a spec, `key` names an entry. In a ConfigMap it holds one.
  const entries = isPlainMap(data) && { data: { ...data, ...('key' in data && { key: '[secret]' }) } };
  return { declared: lines({ ...declared, ...entries }), status: lines(withoutNoise({ status })) };
}

/** The entries of a ConfigMap as `FILE:LINE "TEXT"`, without comments and secrets. */
export function kubeFileLines(object: KubernetesObject): string[] {
  return Object.entries(valueAtPath(object, ['data']) ?? {}).flatMap(([key, text]) =>
    (isSecretSetting(key) || isPersonalSetting(key, String(text))
      ? ['[secret]']
      : redactedFileLines(String(text))
    ).flatMap((line, index) => (isCommentOrBlank(line) ? [] : `${key}:${index + 1} ${JSON.stringify(line)}`)),
  );
}

function linesOf(value: unknown, at: readonly KubeFieldPathStep[]): string[] {
  const line = (part: unknown) => `${formatKubeFieldPath(at)}: ${JSON.stringify(part)}`;
  if (isShort(value)) return [line(value)];
  if (typeof value === 'string') return pack(value.match(/[^\n]{1,300}\n?|\n/g)!).map((part) => line(part.join('')));
  const isList = Array.isArray(value);
  const { short = [], long = [] } = Object.groupBy(Object.entries(value as object), ([, inner]) =>
    isShort(inner) ? 'short' : 'long',
  );
  const stepOf = (key: string, inner: unknown) =>
    isList && isPlainMap(inner) && typeof inner.name === 'string' ? { name: inner.name } : key;
  return [
    ...pack(short).map((part) => line(isList ? part.map(([, inner]) => inner) : Object.fromEntries(part))),
    ...long.flatMap(([key, inner]) => linesOf(inner, [...at, stepOf(key, inner)])),
  ];
}

const isShort = (value: unknown) => JSON.stringify(value).length <= valueCharsMax;

function pack<Item>(items: readonly Item[]): Item[][] {
  const parts: Item[][] = [];
  for (const item of items) {
    const last = parts.at(-1);
    if (last !== undefined && isShort([...last, item])) last.push(item);
    else parts.push([item]);
  }
  return parts;
}

const summaryFields = [
  ...[
    'replicas',
    'type',
    'selector',
    'ports',
    'schedule',
    'suspend',
    'nodeName',
    'taints',
    'minReplicas',
    'maxReplicas',
    'storageClassName',
    'volumeName',
  ].map((key) => ['spec', key]),
  ...['phase', 'readyReplicas', 'numberReady', 'active', 'failed', 'succeeded', 'disruptionsAllowed'].map((key) => [
    'status',
    key,
  ]),
  ['metadata', 'deletionTimestamp'],
  ['metadata', 'labels'],
];

/** One line for a list: the object's state, and what selects it or is selected by it. */
export function kubeObjectSummary(object: KubernetesObject): string {
  const data = valueAtPath(object, ['data']);
  const containers = (valueAtPath(object, ['status', 'containerStatuses']) ?? []) as object[];
  const unready = containers
    .filter((one) => !valueAtPath(one, ['ready']))
    .map((one) => valueAtPath(one, ['state', 'waiting', 'reason']) ?? valueAtPath(one, ['name']));
  const summary = {
    ...(unready.length > 0 && { unready }),
    ...(isPlainMap(data) && { entries: Object.keys(data) }),
    ...Object.fromEntries(summaryFields.map((at) => [at[1], valueAtPath(object, at)])),
  };
  return JSON.stringify(redactObjectSecrets(summary, ''));
}

/** One line for each distinct event, oldest first. Events that differ only in the pod that they name are counted. */
export function kubeEventLines(events: readonly KubeEvent[], ownName: string): string[] {
  const timeOf = ({ lastTimestamp, eventTime }: KubeEvent) => lastTimestamp ?? eventTime ?? '';
  const groups = Map.groupBy(
    events.toSorted((a, b) => timeOf(a).localeCompare(timeOf(b))),
    ({ reason, message = '' }) =>
      `${reason} ${message.replace(/-[b-df-hj-np-tv-z2-9]{5}(?![a-z\d])|\([\da-f-]{36}\)/g, '')}`,
  );
  return [...groups.values()]
    .map((alike) => {
      const { involvedObject: about, type, reason, message = '' } = alike.at(-1)!;
      const where = about.name === ownName ? '' : ` (${about.kind} ${about.name})`;
      return `${timeOf(alike.at(-1)!)} ${type} ${reason}: ${withoutSecrets(message)}${where}${alike.length > 1 ? ` × ${alike.length}` : ''}`;
    })
    .sort();
}
