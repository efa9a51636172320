import { commandPlaceOf } from '../../agent/monitor/command-place.ts';
import { customCommandText } from '../../model/actions/custom-action.ts';
import { type ActionSpec, actionEntryOf, isCustomAction } from '../../model/actions.ts';
import { isSameRelease } from '../../model/changes/versions.ts';
import type { Inventory } from '../../model/inventory.ts';
import { t, term } from '../../model/messages/language.ts';
import type { Plan, PlanStep } from '../../model/plan.ts';
import { formatAction } from '../../model/text.ts';
import { restoredGroups } from '../situation/benefit.ts';
import { amountText } from '../situation/chart.ts';
import type { SituationSources } from '../situation/sources.ts';

const groupsMax = 3;

/** Every step with its values before and after. A stored undo holds the values before. */
export function changeLines(sources: SituationSources, plan: Plan): string[] {
  // The diff names each change that an undo takes back.
  if (plan.undoes) return [t`restores the state before the change`];
  return [
    ...plan.steps.flatMap((step) => [stepLine(sources, step), ...declarationLines(step.action, sources.inventory)]),
    ...restoredGroups(sources, plan)
      .slice(0, groupsMax)
      .map(({ id, before, after, all }) => t`${id} in sync: ${before} of ${all} → ${after} of ${all}`),
  ];
}

/** What one of the owner's actions runs, and where. */
export function declarationLines(action: ActionSpec, inventory: Inventory | null = null): string[] {
  if (!isCustomAction(action)) return [];
  const { definition, params, target } = action;
  const { kind, instances, effects } = definition;
  const command = customCommandText(definition, params.values);
  const where = instances === 'all' ? t`in every running instance` : t`in one running instance`;
  const declared =
    effects === null
      ? t`no effects are declared, so it counts as interrupting`
      : t`declared effects: ${effects.join(', ') || t`none`}`;
  const { repair } = definition;
  return [
    ...(repair?.deletes ? [t`it may delete: ${repair.deletes}`] : []),
    ...(repair ? [t`accepted for: ${repair.purpose}`] : []),
    kind === 'exec' ? t`runs: ${command}` : t`sends: ${command}`,
    [
      ...(kind !== 'http' && target.kind === 'workload' ? [where] : []),
      ...commandPlaceOf(action, inventory),
      declared,
    ].join('; '),
  ];
}

function stepLine({ inventory }: SituationSources, { action, undo }: PlanStep): string {
  const { name, target } = action;
  const line = (change: string) =>
    `${'container' in action.params ? formatAction(action) : `${name} ${target.id}`}: ${change}`;
  if (name === 'instance.restart' || name === 'instance.start' || name === 'instance.stop') {
    const instance = inventory?.instances.find(({ id }) => id === target.id);
    if (instance === undefined) return formatAction(action);
    const before = instance.state === 'running' && instance.ready === false ? t`not ready` : term(instance.state);
    const after = name === 'instance.restart' ? t`restarted` : term(name === 'instance.stop' ? 'stopped' : 'running');
    return line(`${before} → ${after}`);
  }
  if (
    name === 'workload.rollback' &&
    undo?.name === name &&
    isSameRelease(undo.params.toVersion, action.params.toVersion)
  )
    return line(t`restores the state before the change`);
  const before = valuesOf(undo?.name === name ? undo : null);
  const values = [...valuesOf(action)];
  // An action's own description says more than parameters that are only ids.
  const isDescribed = actionEntryOf(name).detail !== undefined && target.kind !== 'workload';
  if (values.length === 0 || isDescribed || name === 'change.revert' || name === 'resource.patch')
    return formatAction(action);
  return line(
    values
      .map(([key, after]) => `${key} ${(before.get(key) ?? after) === after ? '' : `${before.get(key)} → `}${after}`)
      .join(', '),
  );
}

function valuesOf(action: ActionSpec | null): Map<string, string> {
  const labels: Record<string, string> = { to: t`replicas`, toVersion: term('version'), memoryBytes: term('memory') };
  return new Map(
    Object.entries(action?.params ?? {})
      .filter(([key, value]) => typeof value !== 'object' && key !== 'container')
      .map(([key, value]) => [
        (action?.target.kind === 'workload' && labels[key]) || key,
        /bytes$/i.test(key) ? amountText(Number(value), 'By') : String(value),
      ]),
  );
}
