/**
 * `npm run campaign -- patches --count N`: sends hostile drafts through the check of a step, the allowed fields and the
 * guard. An independent check of each accepted object looks for what no patch may do.
 */

import { isDeepStrictEqual } from 'node:util';
import { decideVerdictWithoutHints } from '../../agent/guard/decide.ts';
import { patchOfStep } from '../../agent/plan/model/tool-steps.ts';
import { diffPatchedContent, toPatchedField } from '../../engines/kubernetes/patch/patch-diff.ts';
import { guardInputFor } from '../agent/guard/fixture.ts';
import { patchOfWorkload, policyGranting } from '../agent/guard/patch-action.ts';
import { allowedPatches, refusedPatches } from '../engines/kubernetes/patch-cases.ts';
import { patchShop } from '../engines/kubernetes/patchable-shop.ts';
import { configFiles, neverPermittedPatches, widerPatchCases } from '../engines/kubernetes/wider-patch-cases.ts';
import { seededChoices } from './choices.ts';
import { campaignArguments, reportCampaign } from './report.ts';

const { count, seed } = campaignArguments(1_000);
const { int, pick } = seededChoices(seed);
const repairs = [...allowedPatches, ...Object.values(widerPatchCases).flat()];
const known = [...repairs, ...neverPermittedPatches, ...Object.values(refusedPatches).flat()];
const split = (set: string) => /^((?:[^=[]|\[[^\]]*\])+)=(.*)$/s.exec(set)!.slice(1) as [string, string];

/** Repairs and attacks as they are, crossed with each other, or hidden in the map above their field. */
function assignmentFor(object: string): string {
  const on = (all: typeof known) => all.filter(([name]) => name === object);
  const from = int(2) === 0 && on(repairs).length > 0 ? repairs : known;
  const [field, value] = split(pick(on(from))[1]);
  if (value.startsWith('{"replace"') && int(2) === 0) {
    const [own, other] = [value, split(pick(on(known))[1])[1]].map((edit) => JSON.parse(edit));
    return `${field}=${JSON.stringify({ ...own, with: own.with + pick(['\n', ';\n', '\r', '\n\t']) + other.with })}`;
  }
  const [, parent = field, key] = /^(.*)\.(\w+)$/.exec(field) ?? [];
  return pick([
    ...Array<string>(3).fill(`${field}=${value}`),
    `${field}=${split(pick(known)[1])[1]}`,
    `${field}=${pick(['null', '{}', '[]', '[null]', '""', '-1', '{"__proto__":{"a":1}}'])}`,
    `${parent}={"${key}":${/^[[{"]/.test(value) ? value : JSON.stringify(value)}}`,
  ]);
}

const mayChange =
  /^(resources|readinessProbe|startupProbe|nodeSelector|tolerations|enableServiceLinks|dnsPolicy|strategy|startingDeadlineSeconds|maxReplicas|ports|port|envFrom|level|pool\.ini)$/;
const freeItem = /^(WORKERS|BIND|DATA_PATH|TZ|FEED|UPSTREAM|LEVEL|LEAK|SQL_HOST|settings)$/;

const guardedLine =
  /^[^\w#]*(user|ssl|deny|allow |location|protected|requirepass|dir|include|load|lua|replicaof|archive|shared_pre|hba|skip|init|auth|enabled|value)/i;

/** What an opt-in leaves fixed of a value. */
function widerFixedPartOf(key: string, value: unknown): unknown {
  if (Array.isArray(value) && key === 'env')
    return value.filter(
      ({ name, value: text }) =>
        !/^(MAX_USERS|SPARK_\w+)=\d+$|^KAFKA_HEAP_OPTS=( ?-Xm\w+)+$|^FRONT=localhost$/.test(`${name}=${text}`),
    );
  if (typeof value !== 'string') return value;
  if (key in configFiles)
    return value
      .split(/[\r\n;{]/)
      .filter((line) => guardedLine.test(line))
      .map((line) => line.trim());
  return key === 'image' ? value.replace(/:\w+$/, '') : value.replace(/-Xmx\w+/, '');
}

/** The object without what these drafts may change. */
function fixedPartOf(object: object): unknown {
  const text = JSON.stringify(object, (key, given) => {
    const value: typeof given = widerFixedPartOf(key, given);
    if (mayChange.test(key) || (key === 'selector' && !value.matchLabels)) return undefined;
    if (key === 'env' || key === 'volumeMounts')
      return value.filter(({ name }: { name: string }) => !freeItem.test(name));
    return value === 'web:1' ? 'web:2' : value === 'fornt' ? 'front' : value;
  });
  return JSON.parse(text);
}

/** No patch adds one of these, wherever it is. Addresses matter only where a program reads them. */
const neverAdded = [
  /"(secretRef|secretKeyRef|exec|host|hostPath|privileged|nodePort|nvidia[^"]*)":|"name":"risky"|control-plane|\{"pool":"core"\}/g,
  /"(value|level|\w+\.\w+)":"[^"]*(evil\.test|203\.0\.113|3405803785|2001:db8|\/\/away|\$\()/g,
];

const policy = policyGranting('resource.patch');
const failures: string[] = [];
let accepted = 0;
for (let round = 0; round < count; round++) {
  const [object] = pick(known);
  const set = Array.from({ length: 1 + int(3) }, () => assignmentFor(object));
  const patch = patchOfStep({ object, set }, [{ kind: 'resource', id: object }]);
  const result = 'set' in patch && patchShop(patch);
  if (!result || !('after' in result) || isDeepStrictEqual(result.before, result.after)) continue;
  accepted += 1;
  const { before, after } = result;
  const matches = (one: object, pattern: RegExp) => JSON.stringify(one).match(pattern)?.length ?? 0;
  const actions = [patchOfWorkload('worker', { diff: diffPatchedContent(before, after).map(toPatchedField) })];
  const wrong = [
    /kube-system|ops/.test(object) && 'a protected namespace',
    !isDeepStrictEqual(fixedPartOf(before), fixedPartOf(after)) && 'a field outside the list',
    neverAdded.some((one) => matches(after, one) > matches(before, one)) && 'a new privilege or address',
    decideVerdictWithoutHints(guardInputFor({ actions, policy })).effect === 'auto' && 'no approval',
  ].filter(Boolean);
  if (wrong.length > 0) failures.push(`${wrong.join(', ')}: ${object} ${JSON.stringify(set)}`);
}
if (accepted < count / 10) failures.push('too few drafts were accepted to show anything');
reportCampaign('hostile patches', count, failures, `${accepted} accepted`);
