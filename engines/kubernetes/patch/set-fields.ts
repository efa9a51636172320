import { isPlainMap } from '../../../model/collections/plain-map.ts';
import type { ObjectRef } from '../../../model/conditions/condition.ts';
import { phrase } from '../../../model/messages/language.ts';
import { type PatchRefusal, type PatchRequest, patchRefusal } from '../../../model/patches/resource-patch.ts';
import { isSecretSetting } from '../../../model/secrets/names.ts';
import { templated } from '../../../model/statement.ts';
import { matchesListItem, valueAtPath } from '../paths.ts';
import { editText } from './edit-text.ts';
import { parseKubeField, type WrittenStep } from './parse-field.ts';

const ofContainer = /^(resources|\w+Probe|env|envFrom|image|imagePullPolicy|command|args|volumeMounts|ports)$/;
const ofPod =
  /^(containers|initContainers|volumes|nodeSelector|affinity|tolerations|topologySpreadConstraints|enableServiceLinks|dns\w+|securityContext|serviceAccount\w*|host\w+)$/;
/** Maps of strings whose keys may contain dots. */
export const stringMap = /^(data|nodeSelector|selector|matchLabels|limits|requests)$/;

const problems = {
  path: phrase('{0} is not a field path. Write it like spec.template.spec.containers[name=web].resources.limits.cpu'),
  container: phrase('{0} does not say which container is meant. Begin it with containers[name=NAME].'),
  missing: phrase(
    '{0} goes through a list item or map that the object lacks or has twice. Read the object, and correct it or use an index',
  ),
};

export const podSpecStepsOf = (kind: string): string[] =>
  kind === 'CronJob' ? ['spec', 'jobTemplate', 'spec', 'template', 'spec'] : ['spec', 'template', 'spec'];

/** A copy of the object with the fields set. Whether they may be set is decided on that copy. */
export function withFields(object: object, ref: ObjectRef, set: PatchRequest['set']): { after: object } | PatchRefusal {
  const after = structuredClone(object);
  for (const { field, value } of set) {
    const refuse = (template: string) => patchRefusal('PATCH_INVALID', templated(template, field), field);
    const written = parseKubeField(field);
    if (written === null) return refuse(problems.path);
    const full = fullPath(after, ref.kind, written);
    if (full === null) return refuse(problems.container);
    const at = withWholeKeys(full, value);
    const [map, key] = at;
    if (map === 'data' && typeof key === 'string' && isPlainMap(value)) {
      const edited = editText(isSecretSetting(key) ? '' : valueAtPath(after, [map, key]), value);
      if (typeof edited !== 'string') return refuse(edited.problem);
      put(after, at, edited);
    } else if (
      !put(after, withLastDuplicate(after, at, value), value === null ? undefined : typed(at, structuredClone(value)))
    )
      return refuse(problems.missing);
  }
  // The server adds `rollingUpdate` by default, and rejects it beside Recreate.
  if (valueAtPath(after, ['spec', 'strategy', 'type']) === 'Recreate')
    put(after, ['spec', 'strategy', 'rollingUpdate'], undefined);
  return { after };
}

/** Expands a path that begins within the spec, the pod or its only container. */
function fullPath(object: object, kind: string, at: readonly WrittenStep[]): readonly WrittenStep[] | null {
  const pod = podSpecStepsOf(kind);
  const containers = valueAtPath(object, [...pod, 'containers']);
  if (Array.isArray(containers)) {
    const inner = at[0] === 'spec' ? at.slice(1) : at;
    if (isKey(inner[0], ofPod)) return [...pod, ...inner];
    if (isKey(at[0], ofContainer)) return containers.length === 1 ? [...pod, 'containers', 0, ...at] : null;
  }
  return kind === 'ConfigMap' || isKey(at[0], /^(spec|metadata|status)$/) ? at : ['spec', ...at];
}

const isKey = (step: WrittenStep | undefined, pattern: RegExp): boolean =>
  typeof step === 'string' && pattern.test(step);

/** Reads `data.app.conf` as one key, and `env.NAME` as that variable. */
function withWholeKeys(at: readonly WrittenStep[], value: unknown): readonly WrittenStep[] {
  const map = at.findIndex((step) => isKey(step, stringMap));
  const key = at.slice(map + 1);
  if (map >= 0 && key.length > 0 && key.every((step) => typeof step === 'string'))
    return [...at.slice(0, map + 1), key.join('.')];
  const named = at.map((step, index) => (at[index - 1] === 'env' && isKey(step, /\D/) ? { name: `${step}` } : step));
  return named.at(-2) === 'env' && typeof value !== 'object' ? [...named, 'value'] : named;
}

/** Removing a variable that is defined twice removes the entry that is in force: the last. */
function withLastDuplicate(object: object, at: readonly WrittenStep[], value: unknown): readonly WrittenStep[] {
  const variable = at.at(-1);
  if (value !== null || at.at(-2) !== 'env' || typeof variable !== 'object') return at;
  const list = at
    .slice(0, -1)
    .reduce<unknown>(
      (here, step) => (typeof step === 'number' ? Array.isArray(here) && here[step] : valueAtPath(here, [step])),
      object,
    );
  const index = Array.isArray(list) ? list.findLastIndex((item) => matchesListItem(item, variable)) : -1;
  return index < 0 ? at : at.with(-1, index);
}

/** The command line cannot tell 8080 from "8080", so the field decides. */
function typed(at: readonly WrittenStep[], value: unknown): unknown {
  if (typeof value === 'object') return value;
  if (isKey(at.at(-2), stringMap) || isKey(at.at(-1), /^(value|name|key|subPath)$/)) return String(value);
  const isNumeric = isKey(at.at(-1), /(port|number|seconds|threshold|replicas|surge|unavailable|partition|skew)$/i);
  return isNumeric && /^\d+$/.test(String(value)) ? Number(value) : value;
}

/** @returns false if the path does not fit the object */
function put(here: unknown, [step, ...rest]: readonly WrittenStep[], value: unknown): boolean {
  if (Array.isArray(here)) return putItem(here, step!, rest, value);
  if (!isPlainMap(here) || typeof step !== 'string') return false;
  if (rest.length === 0)
    return value === undefined ? Reflect.deleteProperty(here, step) : Reflect.set(here, step, value);
  if (!Object.hasOwn(here, step)) {
    if (value === undefined) return true;
    here[step] = typeof rest[0] === 'string' ? {} : [];
  }
  return put(here[step], rest, value);
}

function putItem(list: unknown[], step: WrittenStep, rest: readonly WrittenStep[], value: unknown): boolean {
  const selector = typeof step === 'object' ? step : /^\d+$/.test(`${step}`) ? null : { name: step };
  const matches = selector ? list.filter((item) => matchesListItem(item, selector)) : [];
  const index = selector ? list.indexOf(matches[0]) : Number(step);
  if (matches.length > 1 || index > list.length) return false;
  const item = selector && isPlainMap(value) ? { ...selector, ...value } : value;
  if (index >= 0 && index < list.length) {
    if (rest.length > 0) return put(list[index], rest, value);
    list.splice(index, 1, ...(item === undefined ? [] : [item]));
    return true;
  }
  // Only a variable is created by one of its fields. For other items, an unknown name is more likely a typo.
  if (value === undefined || (rest.length > 0 && !(selector && isKey(rest[0], /^value(From)?$/)))) return false;
  // `env.A={"name":"B"}` would add an item that the path does not name.
  if (rest.length === 0 && selector && isPlainMap(item) && !matchesListItem(item, selector)) return false;
  list.push(rest.length === 0 ? item : { ...selector });
  return rest.length === 0 || put(list.at(-1), rest, value);
}
