import type { Condition } from '../../../model/conditions/condition.ts';
import { entityKey } from '../../../model/entity.ts';
import { lookSource } from '../../../model/investigation/look.ts';
import type { Signal } from '../../../model/signal.ts';
import { ago, nameOf } from './figures.ts';
import type { BriefScope } from './scope.ts';
import { signalsOf } from './subjects.ts';

/** Detectors add little to the other lines, except about entities that have no line of their own. */
const symptomsMax = 5;

/** What the engines and the profiles report about the workloads. Their advice is left out. */
export function conditionFacts(scope: BriefScope): string[] {
  const raised = signalsOf(scope.agent, scope.incident).flatMap(({ condition, clearedAtMs }) =>
    condition && clearedAtMs === null && condition.source !== lookSource ? condition : [],
  );
  const isShown = ({ entity, explains }: Condition) =>
    scope.concerns(entity) || (entity.kind === 'resource' && explains.some(scope.concerns));
  const all = [...raised, ...(scope.topology.inventory.conditions ?? [])].filter(isShown);
  // The inventory has the newer text of a condition, and the incident's come first.
  return [...new Map(all.map((condition) => [condition.key, condition])).values()].map(
    ({ entity, reason, summary, evidence, suspected, field }) => {
      const source = suspected ? 'suspected from log text' : 'reported';
      const setting =
        field && scope.mayInspect ? [`${scope.quote(field.path, 80)} is ${scope.quote(field.value, 80)}`] : [];
      const details = [
        scope.quote(summary, 220),
        ...setting,
        ...evidence.slice(0, 2).map((one) => scope.quote(one, 160)),
      ];
      return `${source} for ${scope.quote(nameOf(entity), 80)}${reason ? ` (${scope.quote(reason, 40)})` : ''}: ${details.join('; ')}`;
    },
  );
}

/** What the detectors have measured, the earliest first, and one for each kind and entity. */
export function symptomFacts(scope: BriefScope): string[] {
  const isShown = ({ entity, condition, clearedAtMs, kind }: Signal) =>
    clearedAtMs === null &&
    condition === undefined &&
    kind !== 'bad-work' &&
    kind !== 'alert' &&
    scope.concerns(entity);
  const own = signalsOf(scope.agent, scope.incident);
  const others = scope.agent.knowledge.signals.values().filter(({ severity }) => severity === 'critical');
  const signals = [...new Set([...own, ...others])].filter(isShown).sort((a, b) => a.sinceMs - b.sinceMs);
  const ownerOf = ({ entity }: Signal) => scope.topology.instances.get(entity.id)?.workloadId ?? entityKey(entity);
  return [...Map.groupBy(signals, (signal) => `${signal.kind} ${ownerOf(signal)}`).values()]
    .slice(0, symptomsMax)
    .flatMap(([first, ...alike]) => {
      if (first === undefined) return [];
      const more = alike.length > 0 ? ` (and ${alike.length} like it)` : '';
      const text = scope.quote(first.explanation, 170);
      return `symptom of ${scope.quote(nameOf(first.entity), 80)}${more}, began ${ago(scope, first.sinceMs)}: ${text}`;
    });
}
