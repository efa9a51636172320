import { changeActions } from './actions/change.ts';
import { containmentActions } from './actions/containment.ts';
import { customActionEntry } from './actions/custom.ts';
import {
  assumedCustomAction,
  type CustomActionDefinition,
  type CustomActionName,
  type CustomValues,
  isCustomActionName,
} from './actions/custom-action.ts';
import { dataActions } from './actions/data.ts';
import { dataEngineActions } from './actions/data-engine.ts';
import type { EffectKind, Settings } from './actions/effects.ts';
import type { ActionEntry } from './actions/entry.ts';
import { instanceActions } from './actions/instance.ts';
import { nodeActions } from './actions/node.ts';
import { nodeGroupActions } from './actions/node-group.ts';
import { overrideActions } from './actions/overrides.ts';
import { pageActions } from './actions/page.ts';
import { patchActions } from './actions/patch.ts';
import { resourceActions } from './actions/resource.ts';
import { workloadActions } from './actions/workload.ts';
import { writtenActions } from './actions/written.ts';
import type { EntityKind, EntityRef } from './entity.ts';
import { translated } from './messages/language.ts';

export type { CapacityEffect, RiskClass } from './actions/entry.ts';

const entries = {
  ...instanceActions,
  ...workloadActions,
  ...nodeActions,
  ...dataActions,
  ...dataEngineActions,
  ...pageActions,
  ...changeActions,
  ...patchActions,
  ...nodeGroupActions,
  ...containmentActions,
  ...overrideActions,
  ...resourceActions,
  ...writtenActions,
};

export type BuiltInActionName = keyof typeof entries;
export type ActionName = BuiltInActionName | CustomActionName;

type ParamsOf<Name extends BuiltInActionName> = ReturnType<(typeof entries)[Name]['sample']>;

export type ActionParams = {
  [Name in BuiltInActionName]: keyof ParamsOf<Name> extends never ? Record<string, never> : ParamsOf<Name>;
} & { [Name in CustomActionName]: CustomActionSpec['params'] };

export type BuiltInActionSpec = {
  [Name in BuiltInActionName]: { readonly name: Name; readonly target: EntityRef; readonly params: ActionParams[Name] };
}[BuiltInActionName];

export interface CustomActionSpec {
  readonly name: CustomActionName;
  readonly target: EntityRef;
  /** The owner's parameters are kept apart, so that none is mistaken for a built-in one of the same name. */
  readonly params: { readonly values: CustomValues };
  readonly definition: CustomActionDefinition;
}

/** An action's name together with its target and parameters. */
export type ActionSpec = BuiltInActionSpec | CustomActionSpec;

export const isCustomAction = (spec: ActionSpec): spec is CustomActionSpec =>
  'definition' in spec && isCustomActionName(spec.name);

/** An action without target and parameters. Only the owner's actions have a definition. */
export interface ActionType {
  readonly name: ActionName;
  readonly definition?: CustomActionDefinition | undefined;
}

/** The name is enough for a built-in action. */
export type ActionRef = ActionName | ActionType;

export type ActionCatalogueEntry = ActionEntry<object, ActionName | null>;

/**
 * The definitions of the built-in actions, by name. The types do not check parameters here, so pass an entry's functions
 * only that action's own parameters.
 */
export const actionCatalogue: Readonly<Record<BuiltInActionName, ActionEntry<object, BuiltInActionName | null>>> =
  entries;

export const builtInActionNames = Object.keys(actionCatalogue) as BuiltInActionName[];

/** The built-in actions that a playbook or a proposer may name. The others come only from an integration's preview. */
export const nameableActionNames = builtInActionNames.filter((name) => !Object.hasOwn(writtenActions, name));

export const isBuiltInActionName = (name: string): name is BuiltInActionName => Object.hasOwn(actionCatalogue, name);

/** False for an action of another release, and for an owner's action that lacks its definition. */
export const isKnownAction = (spec: ActionSpec): boolean => isBuiltInActionName(spec.name) || isCustomAction(spec);

export function actionTypeOf(action: ActionRef): ActionType {
  if (typeof action === 'string') return { name: action };
  return { name: action.name, ...(action.definition && { definition: action.definition }) };
}

/** @param params as the action's entry describes them */
export function actionSpecOf(action: ActionRef, target: EntityRef, params: object): ActionSpec {
  const type = actionTypeOf(action);
  return { ...type, target, params: type.definition ? { values: params } : params } as ActionSpec;
}

/** An action's parameters, as its entry describes them. */
export const entryParamsOf = (spec: ActionSpec): object => (isCustomAction(spec) ? spec.params.values : spec.params);

/** Null if the action is neither built in nor declared. */
export function actionRefOf(name: string, declared: readonly CustomActionDefinition[] | null): ActionType | null {
  if (isBuiltInActionName(name)) return { name };
  const definition = declared?.find((known) => known.name === name);
  return definition === undefined ? null : { name: definition.name, definition };
}

/** The entry of any action. One whose definition is not at hand is taken to interrupt its target, irreversibly. */
export function actionEntryOf(action: ActionRef): ActionCatalogueEntry {
  const name = typeof action === 'string' ? action : action.name;
  if (isBuiltInActionName(name)) return actionCatalogue[name];
  return customActionEntry(actionTypeOf(action).definition ?? assumedCustomAction(name));
}

/** The action that undoes this one; null if there is none. */
export function inverseTypeOf(action: ActionType): ActionType | null {
  const { inverse } = actionEntryOf(action);
  return inverse && actionTypeOf({ name: inverse, definition: action.definition?.undo ?? undefined });
}

/** What an action did, such as `Restarted worker-3`. */
export function actionDoneText(action: ActionType, target: string): string {
  return translated(actionEntryOf(action).done)
    .replace('{0}', action.name)
    .replace('*', () => target);
}

/** The actions that the simulator supports in every cluster. */
export const simulatedActions = builtInActionNames.filter((name) => actionCatalogue[name].simulated === undefined);

/**
 * For an action that stopped halfway, returns the half that took effect and the action that reverses it. For example, a
 * half-done restart is a stop, and a start reverses it. Null if the action has no halves.
 */
export function halfDoneActionAndUndo(
  action: ActionSpec,
): { readonly action: ActionSpec; readonly undo: ActionSpec } | null {
  if (action.name !== 'instance.restart') return null;
  const { target, params } = action;
  return { action: { name: 'instance.stop', target, params }, undo: { name: 'instance.start', target, params: {} } };
}

/** Whether all actions only page on-call, and so change nothing in the cluster. */
export function areAllPagingActions(actions: readonly ActionSpec[]): boolean {
  return actions.length > 0 && actions.every(({ name }) => name === 'person.page');
}

/** The values that an action sets on its target. */
export function settingsOf({ name, params }: ActionSpec): Settings {
  return actionEntryOf(name).sets?.(params) ?? {};
}

/** Whether these are the values of a rollback or an undo. */
export const goesBack = ({ version, revert }: Settings): boolean =>
  version !== undefined || revert?.restore === 'before';

/** An action that sets replicas, with another count. */
export const withReplicas = (spec: ActionSpec, to: number) => ({ ...spec, params: { to } }) as ActionSpec;

/**
 * Whether an action affects entities of a kind in any of these ways. It is for past actions, whose effects cannot be
 * computed from today's inventory.
 */
export function actionDoes(action: ActionRef | null, kind: EntityKind, ...how: readonly EffectKind[]): boolean {
  if (action === null || (typeof action === 'string' && !isBuiltInActionName(action))) return false;
  const { effects, targetKind, otherTargetKind } = actionEntryOf(action);
  const byKind: Partial<Record<EntityKind, readonly EffectKind[]>> = effects;
  const isTarget = kind === targetKind || kind === otherTargetKind;
  return how.some((one) => (isTarget && effects.target.includes(one)) || byKind[kind]?.includes(one));
}

/** Whether an action sets this value, for past actions whose parameters are not at hand. */
export function actionSets(name: ActionName | null, setting: keyof Settings): boolean {
  const entry = name === null ? undefined : actionEntryOf(name);
  return entry?.sets?.(entry.sample({ to: null, count: 1, bytes: null }))[setting] !== undefined;
}

/** Whether an action targets one instance and leaves it running. */
export function bringsInstanceUp(name: ActionName | null): boolean {
  return (
    name !== null &&
    actionDoes(name, 'instance', 'starts', 'interrupts', 'reconnects') &&
    actionEntryOf(name).targetKind === 'instance'
  );
}

export const isPagingAction = (name: ActionName | null): boolean => actionDoes(name, 'cluster', 'pages');

/** Whether an action is a restart, a page, or an owner's action that does no more than interrupt. */
export function leavesInService(action: ActionSpec): boolean {
  if (isCustomAction(action)) return !actionDoes(action, 'instance', 'stops', 'restricts', 'destroys-state');
  return (
    isPagingAction(action.name) || (action.target.kind === 'instance' && actionDoes(action, 'instance', 'interrupts'))
  );
}
