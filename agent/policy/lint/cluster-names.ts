import { closestMatch } from '../../../config/closest-match.ts';
import { idsNamed } from '../../../model/cluster/entity-alias.ts';
import { memoizeWeak } from '../../../model/collections/memoize.ts';
import type { Inventory } from '../../../model/inventory.ts';
import { t } from '../../../model/messages/language.ts';
import { matchesGlob, matchesIdGlob } from '../../../model/strings/glob.ts';
import { allEntities } from '../../monitor/find-entities.ts';
import { matchesNamePattern } from '../capacity-schema.ts';
import type { Policy } from '../policy.ts';
import { namespaceOfWorkload } from '../selector-subjects.ts';
import { type Comparison, comparisonsIn } from './formula.ts';
import { nearestValueHint } from './invalid-values.ts';
import { conditionFormulaOf, selectorFormulaOf } from './rule-formula.ts';

/** A name in a policy that only the cluster can confirm. */
interface ClusterName {
  /** The rule or setting that has it. */
  readonly usedBy: string;
  /** `namespace`, `workload`, `id`, `node`, `zone`, `site` or `labels.KEY`. */
  readonly field: string;
  readonly name: string;
  readonly isNegated?: boolean;
  readonly matches: (actual: string, name: string) => boolean;
}

export const clusterNamesIn = memoizeWeak(({ rules, capacity, limits }: Policy): ClusterName[] => [
  ...rules.flatMap((rule) =>
    [conditionFormulaOf(rule), selectorFormulaOf(rule.match ?? {}, 'reached')]
      .flatMap((formula) => comparisonsIn(formula))
      .flatMap((comparison) => clusterNameOf(`rules.${rule.id}`, comparison)),
  ),
  ...workloadNames('limits.workloads', Object.keys(limits.workloads ?? {})),
  ...workloadNames('limits.allowDowntime', limits.allowDowntime ?? []),
  ...Object.keys(capacity?.workloads ?? {}).map((name) => ({
    usedBy: 'capacity.workloads',
    field: 'workload',
    name,
    matches: matchesNamePattern,
  })),
]);

function workloadNames(usedBy: string, names: readonly string[]): ClusterName[] {
  return names
    .filter((name) => name !== '*')
    .map((name) => ({ usedBy, field: 'workload', name, matches: matchesIdGlob }));
}

function clusterNameOf(
  usedBy: string,
  { op, variable, value: name, isNegated }: Comparison & { isNegated: boolean },
): ClusterName[] {
  const [, subject, field] =
    /^(target|reached)\.(namespace|workload|id|node|zone|site|labels\..+)$/.exec(variable) ?? [];
  // A rule that protects the agent's own workload is right even if the agent does not watch that namespace.
  if (field === undefined || typeof name !== 'string' || name === '' || name === 'homeostat') return [];
  const isLabel = field.startsWith('labels.');
  if (isLabel) return [{ usedBy, field, name, matches: op === 'glob' ? matchesGlob : Object.is }];
  return [
    { usedBy, field, name, isNegated, matches: op === 'glob' && subject === 'target' ? matchesGlob : matchesIdGlob },
  ];
}

/** The names in a policy that match nothing in the cluster. They may only be absent for now, so nothing is restricted. */
export function unknownClusterNames(policy: Policy, inventory: Inventory): { message: string; hint: string }[] {
  return clusterNamesIn(policy).flatMap(({ usedBy, field, name, matches, isNegated }) => {
    const known = valuesOf(field, inventory);
    if (known.some((actual) => matches(actual, name))) return [];
    const kinds = field === 'id' ? (['workload', 'instance'] as const) : field === 'workload' ? ([field] as const) : [];
    const [id] = kinds.flatMap((kind) => idsNamed([inventory], kind, name));
    if (id !== undefined) {
      const isDenial = policy.rules.some((rule) => `rules.${rule.id}` === usedBy && rule.effect === 'deny');
      const message = t`${usedBy}: "${name}" is an alias, which restricts but never grants or exempts`;
      return isDenial && !isNegated ? [] : [{ message, hint: t`did you mean "${id}"?` }];
    }
    const message = t`${usedBy}: nothing in the cluster has ${field} "${name}"`;
    if (field.startsWith('labels.') && known.length === 0) {
      const key = closestMatch(field.slice('labels.'.length), [...labelValues(inventory).keys()]);
      if (key !== null) return [{ message, hint: t`did you mean "${key}"?` }];
    }
    // A flag such as `protected: "true"` is there to be set when somebody needs it.
    if (name === 'true' && known.every((value) => value === 'false')) return [];
    const asWritten = new Set(known.map((id) => id.split('/').slice(-name.split('/').length).join('/')));
    const hint = known.length === 0 ? t`correct the condition, or remove it` : nearestValueHint(name, [...asWritten]);
    return [{ message, hint }];
  });
}

function valuesOf(field: string, inventory: Inventory): string[] {
  if (field.startsWith('labels.')) return [...(labelValues(inventory).get(field.slice('labels.'.length)) ?? [])];
  if (field === 'namespace') return inventory.workloads.map(namespaceOfWorkload).filter(Boolean);
  return allEntities(inventory).flatMap(({ kind, id }) => (field === 'id' || field === kind ? [id] : []));
}

const labelValues = memoizeWeak(({ nodes, workloads, instances }: Inventory) => {
  const byKey = new Map<string, Set<string>>();
  for (const { labels } of [...nodes, ...workloads, ...instances]) {
    for (const [key, value] of Object.entries(labels)) byKey.set(key, (byKey.get(key) ?? new Set<string>()).add(value));
  }
  return byKey;
});
