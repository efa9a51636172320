import { posix } from 'node:path';
import { phrase } from '../../../model/messages/language.ts';
import { correctSpellingOf } from '../conditions/advice/misspelling.ts';
import { firstValueAtFieldPath, locateFields } from '../conditions/field-paths.ts';
import type { CachedConfigMap, ContainerSpec, PodSpec } from '../conditions/shapes.ts';
import { declaredPodSpecOf } from '../conditions/workloads.ts';
import { valueAtPath } from '../paths.ts';
import type { ChangedValue, PatchBound, PatchToJudge } from './changed-values.ts';
import { podSpecStepsOf } from './set-fields.ts';
import { isExpandedIn, problemOfName, problemOfValue, settingProblems } from './setting-bounds.ts';

const problems = {
  volume: phrase('only the volumes of ConfigMaps and their mounts may change'),
  shadowed: phrase('a later variable of the same name overrides it'),
  covers: phrase('the mount would cover system files or another mount'),
  unknown: phrase('the ConfigMap or its key does not exist, or is too long to be checked'),
};

export const podSpecIn = (object: object, { ref }: PatchToJudge) =>
  valueAtPath(object, podSpecStepsOf(ref.kind)) as PodSpec;

const containersOf = (spec: PodSpec): ContainerSpec[] => [...spec.containers, ...(spec.initContainers ?? [])];

const configMapNamed = (name: unknown, { graph, ref }: PatchToJudge) =>
  graph.find<CachedConfigMap>({ kind: 'ConfigMap', namespace: ref.namespace, name: String(name) });

const firstProblem = (all: readonly (string | null)[]): string | null => all.find(Boolean) ?? null;

function problemOfVariable(name: string, container: object, spec: PodSpec, patch: PatchToJudge): string | null {
  const scripts = (spec.volumes ?? [])
    .flatMap(({ configMap }) => Object.entries(configMapNamed(configMap?.name, patch)?.data ?? {}))
    .flatMap(([key, text]) => (key.endsWith('sh') || text.startsWith('#!') ? text : []));
  const isPartOfHost = locateFields(container, 'env.value').some(({ value }) =>
    [`.$(${name})`, `$(${name}).`].some((part) => `${value}`.includes(part)),
  );
  if (isPartOfHost) return settingProblems.address;
  return problemOfName(name) ?? (isExpandedIn(container, name, scripts) ? settingProblems.expanded : null);
}

/** The owner meant this very object or key, so its content is not the proposer's choice. */
function correctsSpelling({ was, is }: ChangedValue, names: readonly string[]): boolean {
  return typeof was === 'string' && is !== undefined && !names.includes(was) && correctSpellingOf(was, names) === is;
}

const configMapNames = ({ graph, ref }: PatchToJudge): string[] =>
  graph.all('configmaps', ref.namespace).map(({ metadata }) => metadata.name);

/** The cache keeps at most this much of a value. */
const cachedCharsMax = 1_000;

function problemOfEntry(map: CachedConfigMap | undefined, key: string, patch: PatchToJudge): string | null {
  const value = map?.keys.includes(key) ? map.data[key] : undefined;
  return value === undefined || value.length >= cachedCharsMax
    ? problems.unknown
    : problemOfValue(key, '', value, patch);
}

export const variableBound: PatchBound = (change, patch) => {
  const [container, variable] = change.items;
  const problem = problemOfVariable(String(variable!.name), container!, podSpecIn(patch.after, patch), patch);
  if (problem !== null) return problem;
  const variables = locateFields(container, 'env').flatMap(({ value }) => value as NonNullable<ContainerSpec['env']>);
  if (variables.some(({ name, valueFrom }) => name === variable!.name && valueFrom?.secretKeyRef))
    return settingProblems.credential;
  if (change.is !== undefined && variables.findLast(({ name }) => name === variable!.name) !== variable)
    return problems.shadowed;
  if (change.at.at(-1) === 'value')
    return problemOfValue(`${variable!.name}`, `${change.was ?? ''}`, `${change.is ?? ''}`, patch);
  const source = firstValueAtFieldPath<{ name: string; key: string }>(variable, 'valueFrom.configMapKeyRef');
  if (source === undefined || change.is === undefined) return null;
  const map = configMapNamed(source.name, patch);
  const names = change.at.at(-1) === 'key' ? (map?.keys ?? []) : configMapNames(patch);
  return correctsSpelling(change, names) ? null : problemOfEntry(map, source.key, patch);
};

export const importedVariablesBound: PatchBound = (change, patch) => {
  if (correctsSpelling(change, configMapNames(patch))) return null;
  const [container, { prefix = '' } = {}] = change.items;
  const [was, is] = [configMapNamed(change.was, patch), configMapNamed(change.is, patch)];
  if (is === undefined) return problems.unknown;
  const spec = podSpecIn(patch.after, patch);
  return firstProblem([
    ...[...is.keys, ...(was?.keys ?? [])].map((key) => problemOfVariable(`${prefix}${key}`, container!, spec, patch)),
    ...is.keys.map((key) => problemOfEntry(is, key, patch)),
  ]);
};

export const systemPath =
  /^\/((usr\/(local\/)?)?(s?bin|lib\w*)|proc|sys|dev|root|(var\/)?run|etc\/(ld\.so|cron|profile|bash|ssl|pki|pam|ssh|sudo|passwd|group|shadow|hosts|resolv|nsswitch)[^/]*)(\/|$)|^\/(etc|usr|var)?$|\/\.|entrypoint|node_modules|site-packages/;

const programFolder = /^\/(app|opt|srv|home|usr\/(local|share|src)|(opt|usr\/src)\/app)$/;

const isWithin = (path: string, folder: string): boolean => `${path}/`.startsWith(`${folder}/`);
const mountedAt = (mountPath: unknown): string => posix.resolve('/', String(mountPath));

/** Whether a container may run a file at or below this path: as its program, or through an interpreter. */
function mayRun(container: object, path: string): boolean {
  const lines = ['command|args', 'readinessProbe|livenessProbe|startupProbe.exec.command']
    .concat('lifecycle.postStart|preStop.exec.command')
    .map((one) =>
      locateFields(container, one)
        .flatMap(({ value }) => value)
        .join(' '),
    );
  const run =
    /(?:^|[;&|]\s*|(?:\b(?:\w*sh|source|exec|python[\d.]*|node|perl|ruby|php|java)|\s\.) +(?:-\S+ +)*)([\w.-]*\/\S+)/gm;
  return (
    systemPath.test(path) ||
    lines
      .join('\n')
      .matchAll(run)
      .some(([, file]) => isWithin(file!, path) || posix.normalize(file!).startsWith(`${posix.basename(path)}/`))
  );
}

/** Whether the files of a volume are only read, wherever the pod mounts it. */
function problemOfFiles(spec: PodSpec, name: unknown, isLineEdit = false): string | null {
  const volume = spec.volumes?.find((one) => one.name === name);
  const mounts = containersOf(spec).flatMap((container) =>
    (container.volumeMounts ?? []).flatMap((one) => (one.name === name ? { container, ...one } : [])),
  );
  const source = (path: string) =>
    [path, `sources.configMap.${path}`].flatMap((one) => locateFields(volume, `configMap|projected.${one}`));
  const isExecutable = [...source('defaultMode'), ...source('items.mode')].some(({ value }) => Number(value) & 0o111);
  if (isExecutable || mounts.some(({ container, mountPath }) => mayRun(container, mountedAt(mountPath))))
    return settingProblems.executed;
  const paths = [...mounts.map(({ mountPath }) => mountPath), ...source('items.path').map(({ value }) => `${value}`)];
  // Unlike the variable `HTTP_PROXY`, the folder `/etc/haproxy` redirects nothing.
  const names = paths.map((path) => (isLineEdit ? posix.basename(path).replace(/proxy$/, '') : posix.basename(path)));
  return firstProblem(names.map((file) => problemOfName(`file_${file}`)));
}

function problemOfVolume(name: unknown, patch: PatchToJudge): string | null {
  return firstProblem(
    [patch.before, patch.after].flatMap((object) => {
      const spec = podSpecIn(object, patch);
      const source = spec.volumes?.find((one) => one.name === name)?.configMap;
      if (source === undefined) return problems.volume;
      return [problemOfFiles(spec, name), ...(configMapNamed(source.name, patch)?.keys ?? []).map(problemOfName)];
    }),
  );
}

export const volumeBound: PatchBound = (change, patch) => {
  const isName = change.at.at(-1) === 'name';
  if (isName && correctsSpelling(change, configMapNames(patch))) return null;
  const map = configMapNamed(change.is, patch);
  const ofContent = isName ? (map?.keys ?? ['']).map((key) => problemOfEntry(map, key, patch)) : [];
  return problemOfVolume(change.items[0]!.name, patch) ?? firstProblem(ofContent);
};

export const mountBound: PatchBound = ({ at, was, is, items: [container, mount] }, patch) => {
  const names = at.at(-1) === 'name' ? [was ?? is, is ?? was] : [mount!.name];
  const mounts = (path: string) => locateFields(containersOf(podSpecIn(patch.after, patch)), `volumeMounts.${path}`);
  if (mounts('name').length !== mounts('mountPath').length) return problems.volume;
  const path = mountedAt(mount!.mountPath);
  const covers = locateFields(container, 'volumeMounts.mountPath').some(
    ({ value, parent }) => parent !== mount && (isWithin(path, mountedAt(value)) || isWithin(mountedAt(value), path)),
  );
  if (at.at(-1) === 'mountPath' && is !== undefined && (covers || systemPath.test(path) || programFolder.test(path)))
    return problems.covers;
  return firstProblem(names.map((name) => problemOfVolume(name, patch)));
};

export const configMapEntryBound: PatchBound = ({ at, was = '', is = '' }, patch) => {
  const key = String(at[1]);
  return problemOfName(key) ?? problemOfValue(key, `${was}`, `${is}`, patch) ?? problemOfReaders(key, patch);
};

/** An entry is bound as each of its readers uses it. */
export function problemOfReaders(key: string, patch: PatchToJudge, isLineEdit = false): string | null {
  const { graph, ref } = patch;
  const refersToIt = (root: unknown, path: string) => locateFields(root, path).some(({ value }) => value === ref.name);
  const ofReaders = graph.workloadsIn(ref.namespace!).flatMap((workload) => {
    const { spec } = declaredPodSpecOf(workload);
    const volumes = (spec.volumes ?? []).filter(
      (one) => refersToIt(one, 'configMap.name') || refersToIt(one, 'projected.sources.configMap.name'),
    );
    const ofVariables = containersOf(spec).flatMap((container) =>
      [
        ...(container.env ?? []).flatMap(({ name, valueFrom }) =>
          refersToIt(valueFrom, 'configMapKeyRef.name') && valueFrom!.configMapKeyRef!.key === key ? name : [],
        ),
        ...(container.envFrom ?? []).flatMap((one) =>
          refersToIt(one, 'configMapRef.name') ? (one.prefix ?? '') + key : [],
        ),
      ].map((name) => problemOfVariable(name, container, spec, patch)),
    );
    return [...volumes.map(({ name }) => problemOfFiles(spec, name, isLineEdit)), ...ofVariables];
  });
  return firstProblem(ofReaders);
}
