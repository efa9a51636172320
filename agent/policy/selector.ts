import { z } from 'zod';
import { workloadRoles } from '../../model/inventory.ts';
import { phrase } from '../../model/messages/language.ts';
import { matchesGlob, matchesIdGlob } from '../../model/strings/glob.ts';
import type { SelectorSubject } from './selector-subjects.ts';

const oneOrMore = <Item extends z.ZodType>(item: Item) =>
  z.union([item, z.array(item).min(1).max(100)]).transform((value) => [value].flat() as z.output<Item>[]);

const name = z.string().min(1).max(300);
// YAML reads `protected: true` as a boolean, while label values are always strings.
const labelValue = z.union([z.string().max(300), z.boolean(), z.int()]).transform(String);
/** Syntax of other tools, which would be compared literally and so never match: lists, negation, regular expressions, variables. */
const foreignSyntax = /^[!^]|[,|$?[\]{}]|\.[*+]$/;
const names = oneOrMore(name).refine(
  (all) => !all.some((one) => foreignSyntax.test(one)),
  phrase('takes a name or a list such as [a, b], with * as the only wildcard; to exclude a name, use when: with !='),
);
const hasKeys = (value: object) => Object.keys(value).length > 0;
const emptyMessage = phrase('is empty, so it would select everything; add a key, or remove it');

/** The `match:` of a policy rule or a playbook's trigger. */
export const selectorSchema = z
  .strictObject({
    namespace: names.optional().describe('namespace of the workload; `*` stands for any characters'),
    workload: names.optional().describe('the workload, such as `api`, `shop/api` or `shop/*`'),
    labels: z
      .record(name, oneOrMore(labelValue))
      .refine(hasKeys, emptyMessage)
      .optional()
      .describe('labels of the instance, its workload, or the node that is acted on; `"*"` is any value'),
    role: oneOrMore(z.enum(workloadRoles)).optional().describe('role of the workload'),
    holdsData: z
      .boolean()
      .optional()
      .describe(
        'it can write to a persistent volume, runs a known data store, or its role is broker, coordinator or storage',
      ),
    severity: oneOrMore(z.literal([1, 2, 3, 4]))
      .optional()
      .describe('severity of the incident, where 1 is the worst; 4 for a plan without an incident'),
  })
  .refine(hasKeys, { message: emptyMessage, when: ({ issues }) => issues.length === 0 });

export type TargetSelector = z.output<typeof selectorSchema>;

/** The severity of a plan that has no incident, such as planned scaling: the least urgent. */
export const severityWithoutIncident = 4;

/** Whether a selector holds for one subject; null if that depends on a fact that is unknown. */
export function selectorHolds(
  selector: TargetSelector,
  subject: SelectorSubject,
  severity: number | undefined,
): boolean | null {
  const results = [
    anyMatches(selector.namespace, subject.namespace, matchesIdGlob),
    workloadMatches(selector.workload, subject),
    anyMatches(selector.role, subject.role, Object.is),
    anyMatches(selector.holdsData === undefined ? undefined : [selector.holdsData], subject.holdsData, Object.is),
    anyMatches(selector.severity, severity ?? null, Object.is),
    ...Object.entries(selector.labels ?? {}).map(([key, patterns]) => labelMatches(subject, key, patterns)),
  ];
  if (results.includes(false)) return false;
  return results.includes(null) ? null : true;
}

/** A match by an alias counts as unknown, which restricts and never grants. */
function workloadMatches(patterns: readonly string[] | undefined, { workload, aliases }: SelectorSubject) {
  const byId = anyMatches(patterns, workload, matchesIdGlob);
  return byId === false && aliases?.some((alias) => anyMatches(patterns, alias, matchesIdGlob)) ? null : byId;
}

function anyMatches<Value>(
  wanted: readonly Value[] | undefined,
  value: Value | null,
  matches: (value: Value, wanted: Value) => boolean,
): boolean | null {
  if (wanted === undefined) return true;
  return value === null ? null : wanted.some((one) => matches(value, one));
}

/** Unknown if the instance and its workload disagree, or if the label may be on a workload that was not reported. */
function labelMatches({ labels, role }: SelectorSubject, key: string, patterns: readonly string[]): boolean | null {
  const results = labels
    .filter((set) => Object.hasOwn(set, key))
    .map((set) => patterns.some((pattern) => matchesGlob(set[key]!, pattern)));
  if (results.length === 0) return role === null ? null : false;
  return new Set(results).size === 1 ? results[0]! : null;
}

/** A selector on one line, such as `match: { namespace: staging, role: [worker, gateway] }`. */
export function formatSelector(selector: TargetSelector): string {
  return `match: ${formatValue(selector)}`;
}

function formatValue(value: unknown): string {
  if (Array.isArray(value)) return value.length === 1 ? String(value[0]) : `[${value.join(', ')}]`;
  if (typeof value !== 'object' || value === null) return String(value);
  const pairs = Object.entries(value).map(([key, inner]) => `${key}: ${formatValue(inner)}`);
  return `{ ${pairs.join(', ')} }`;
}
