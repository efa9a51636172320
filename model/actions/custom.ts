import { memoizeWeak } from '../collections/memoize.ts';
import { phrase } from '../messages/language.ts';
import {
  type CustomActionDefinition,
  type CustomActionName,
  type CustomParameter,
  type CustomValues,
  customWordPatterns,
  defaultCustomValues,
  entityIdPattern,
  wordKindOf,
} from './custom-action.ts';
import type { EffectKind } from './effects.ts';
import type { ActionEntry } from './entry.ts';
import { type ActionParameter, choiceParam, integerParam } from './parameters.ts';

/** The catalogue entry of one of the owner's actions. */
export const customActionEntry = memoizeWeak(
  (definition: CustomActionDefinition): ActionEntry<CustomValues, CustomActionName | null> => {
    const { kind, params, undo, effects: declared } = definition;
    const effects = declared ?? ['interrupts'];
    const disrupts = effects.includes('interrupts') || effects.includes('stops');
    const destroys = effects.includes('destroys-state');
    const how: [EffectKind, ...EffectKind[]] = ['touches', ...effects];
    if (disrupts) how.push('destroys-evidence');
    const needsNoUndo = declared?.every((effect) => effect === 'interrupts' || effect === 'releases') ?? false;
    const mapParams = <Value>(map: (parameter: CustomParameter) => Value) =>
      Object.fromEntries(Object.entries(params).map(([name, parameter]) => [name, map(parameter)]));
    return {
      since: 0,
      namedOnly: true,
      simulated: false,
      targetKind: 'workload',
      // A request cannot be aimed at one instance.
      ...(kind !== 'http' && { otherTargetKind: 'instance' }),
      risk: destroys ? 'severe' : declared === null ? 'high' : 'low',
      capacity: effects.includes('stops') || effects.includes('restricts') ? 'takes' : 'neither',
      done: phrase('Ran {0} on *'),
      inverse: undo?.name ?? null,
      inverseReason: undo === null ? phrase('its declaration names no undo') : null,
      reversible: needsNoUndo || (declared !== null && undo !== null && !destroys),
      idempotency: 'never sent twice',
      params: mapParams(schemaOf),
      sample: () => mapParams(sampleOf),
      detail: (values) =>
        Object.entries(values)
          .map(([name, value]) => ` ${name}=${value}`)
          .join(''),
      takes(id, { instancesOfWorkload }, _values, targetKind) {
        // With `instances: one` the engine chooses, so each of them counts.
        const ids = targetKind === 'instance' ? [id] : (instancesOfWorkload.get(id) ?? []).map((member) => member.id);
        return {
          workloadIds: targetKind === 'instance' ? [] : [id],
          ...(disrupts ? { instanceIds: ids } : { touchedIds: ids }),
        };
      },
      effects: { target: how, instance: how },
      inverseParams: (_id, _cluster, values) =>
        undo && {
          ...defaultCustomValues(undo),
          ...Object.fromEntries(Object.entries(values).filter(([name]) => Object.hasOwn(undo.params, name))),
        },
    };
  },
);

function schemaOf(parameter: CustomParameter): ActionParameter {
  if ('oneOf' in parameter) return choiceParam(...parameter.oneOf);
  if ('idOf' in parameter) return { type: 'word', pattern: entityIdPattern };
  if (!('min' in parameter)) return { type: 'word', pattern: customWordPatterns[wordKindOf(parameter)] };
  const { min, max, default: value = min } = parameter;
  return [min, max, value].every(Number.isInteger) ? integerParam(min, max) : { type: 'number', min, max };
}

/** A value that a parameter allows. */
export function sampleOf(parameter: CustomParameter): string | number {
  if ('idOf' in parameter) return 'example';
  if ('oneOf' in parameter) return parameter.default ?? parameter.oneOf[0] ?? '';
  return 'min' in parameter ? (parameter.default ?? parameter.min) : '1';
}
