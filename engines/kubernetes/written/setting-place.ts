import { posix } from 'node:path';
import { phrase } from '../../../model/messages/language.ts';
import { holds } from '../../../model/refusals/host-control.ts';
import { refusedStep } from '../../shared/written/refused-step.ts';
import { variableProblems } from '../../shared/written/variable-edit.ts';
import { type FetchedKubeObject, hasHttpStatus } from '../action-call.ts';
import { fetchPatchTarget } from '../patch/dry-run.ts';
import { valueAtPath } from '../paths.ts';
import type { PodContainer, PodSpec } from '../pod-setup.ts';
import { allContainersOf, type KubeStepAccess } from './step-checks.ts';

/** Where a variable or a file is declared. */
export interface SettingPlace {
  /** Finds it again, also once it has no value. */
  readonly id: string;
  readonly found: FetchedKubeObject;
  readonly value: string | null;
  /** A copy of the object with another value. */
  withValue(value: string | null): object;
}

/** The container of a workload's template that a setting is for. */
export interface SettingSubject {
  readonly workload: FetchedKubeObject;
  readonly container: PodContainer;
}

const problems = {
  notMounted: phrase('{0} is not mounted from a ConfigMap in the container {1}. Use a command for a file in a volume'),
  generated: phrase('Kubernetes sets {0}, or its ConfigMap lacks the key. A person must change it'),
};

export const templateSpecOf = (workload: object) => valueAtPath(workload, ['spec', 'template', 'spec']) as PodSpec;

/** @param index where the variable goes if the container does not have it */
function inTemplate({ workload, container }: SettingSubject, name: string, index: number): SettingPlace {
  const at = container.env?.findLastIndex((one) => one.name === name) ?? -1;
  const entry = container.env?.[at];
  if (entry?.valueFrom) throw refusedStep('WRITTEN_INVALID', problems.generated, name);
  return {
    id: `env/${entry ? at : index}`,
    found: workload,
    value: entry ? (entry.value ?? '') : null,
    withValue(value) {
      const after = structuredClone(workload.object);
      const entries = value === null ? [] : [value === '' ? { name } : { name, value }];
      const env = (container.env ?? []).toSpliced(entry ? at : index, entry ? 1 : 0, ...entries);
      const edited = allContainersOf(templateSpecOf(after)).find((one) => one.name === container.name)!;
      if (env.length > 0) Object.assign(edited, { env });
      else Reflect.deleteProperty(edited, 'env');
      return after;
    },
  };
}

/** Null if the ConfigMap does not exist. */
async function inConfigMap(access: KubeStepAccess, { workload }: SettingSubject, name: string, key: string) {
  const ref = { kind: 'ConfigMap', namespace: workload.object.metadata.namespace ?? null, name };
  const found = await fetchPatchTarget(access, ref).catch((error) =>
    hasHttpStatus(error, 404) ? null : Promise.reject(error),
  );
  if (found === null) return null;
  const { data = {} } = found.object as { readonly data?: Readonly<Record<string, string>> };
  const { [key]: _, ...others } = data;
  return {
    id: `data/${name}/${key}`,
    found,
    value: Object.hasOwn(data, key) ? (data[key] ?? null) : null,
    withValue: (value) => ({ ...found.object, data: value === null ? others : { ...data, [key]: value } }),
  } satisfies SettingPlace;
}

/** The declaration that is in force. A new variable goes into the template. */
export async function placeOfVariable(
  access: KubeStepAccess,
  subject: SettingSubject,
  name: string,
): Promise<SettingPlace> {
  const { env = [], envFrom = [] } = subject.container;
  const entry = env.findLast((one) => one.name === name);
  const { secretKeyRef, configMapKeyRef: { name: map, key = '' } = {} } = entry?.valueFrom ?? {};
  if (secretKeyRef) throw refusedStep('WRITTEN_NOT_SHOWN', variableProblems.secret, name);
  const imported = envFrom.flatMap(({ prefix = '', configMapRef }) =>
    configMapRef && name.startsWith(prefix) ? { map: configMapRef.name, key: name.slice(prefix.length) } : [],
  );
  for (const source of entry ? (map ? [{ map, key }] : []) : imported.toReversed()) {
    const place = await inConfigMap(access, subject, source.map, source.key);
    if (place && (entry || place.value !== null)) return place;
  }
  return inTemplate(subject, name, env.length);
}

/** @param id of the place that a preview has found */
export async function placeOfVariableAgain(access: KubeStepAccess, subject: SettingSubject, name: string, id: string) {
  const [kind, first = '', key = ''] = id.split('/');
  return kind === 'env' ? inTemplate(subject, name, Number(first)) : inConfigMap(access, subject, first, key);
}

/** The key of a ConfigMap that a container sees at a path. The kubelet never updates a file that `isFixed`. */
export async function placeOfFile(access: KubeStepAccess, subject: SettingSubject, path: string) {
  const { container, workload } = subject;
  const [mount] = (container.volumeMounts ?? [])
    .filter(({ mountPath }) => holds(posix.resolve('/', mountPath), path))
    .sort((a, b) => b.mountPath.length - a.mountPath.length);
  const volume = templateSpecOf(workload.object).volumes?.find(({ name }) => name === mount?.name);
  const maps = [volume?.configMap, ...(volume?.projected?.sources ?? []).map(({ configMap }) => configMap)];
  const below = posix.join(mount?.subPath ?? '', posix.relative(posix.resolve('/', mount?.mountPath ?? ''), path));
  for (const map of maps.toReversed()) {
    const key = map?.items ? map.items.find((item) => posix.normalize(item.path) === below)?.key : below;
    const place = map && key ? await inConfigMap(access, subject, map.name, key) : null;
    if (place && place.value !== null) return { ...place, value: place.value, isFixed: Boolean(mount?.subPath) };
  }
  throw refusedStep('WRITTEN_INVALID', problems.notMounted, path, container.name);
}
