import { changeActions } from './actions/change.ts';
import { containmentActions } from './actions/containment.ts';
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
import type { EntityKind, EntityRef } from './entity.ts';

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
};

export type ActionName = keyof typeof entries;

type ParamsOf<Name extends ActionName> = ReturnType<(typeof entries)[Name]['sample']>;

export type ActionParams = {
  [Name in ActionName]: keyof ParamsOf<Name> extends never ? Record<string, never> : ParamsOf<Name>;
};

/** An action's name together with its target and parameters. */
export type ActionSpec = {
  [Name in ActionName]: { readonly name: Name; readonly target: EntityRef; readonly params: ActionParams[Name] };
}[ActionName];

export type ActionCatalogueEntry = ActionEntry<object, ActionName | null>;

/**
 * The definitions of all actions, by name. The types do not check parameters here, so pass an entry's functions only
 * that action's own parameters.
 */
export const actionCatalogue: Readonly<Record<ActionName, ActionCatalogueEntry>> = entries;

/** The actions that the simulator supports in every cluster. */
export const simulatedActions = (Object.keys(actionCatalogue) as ActionName[]).filter(
  (name) => actionCatalogue[name].simulated === undefined,
);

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
  return actionCatalogue[name].sets?.(params) ?? {};
}

/** An action that sets replicas, with another count. */
export const withReplicas = (spec: ActionSpec, to: number) => ({ ...spec, params: { to } }) as ActionSpec;

/**
 * Whether an action affects entities of a kind in any of these ways. It is for past actions, whose effects cannot be
 * computed from today's inventory.
 */
export function actionDoes(name: ActionName | null, kind: EntityKind, ...how: readonly EffectKind[]): boolean {
  if (name === null || !Object.hasOwn(actionCatalogue, name)) return false;
  const { effects, targetKind, otherTargetKind } = actionCatalogue[name];
  const byKind: Partial<Record<EntityKind, readonly EffectKind[]>> = effects;
  const isTarget = kind === targetKind || kind === otherTargetKind;
  return how.some((one) => (isTarget && effects.target.includes(one)) || byKind[kind]?.includes(one));
}

/** Whether an action sets this value, for past actions whose parameters are not at hand. */
export function actionSets(name: ActionName | null, setting: keyof Settings): boolean {
  const entry = name === null ? undefined : actionCatalogue[name];
  return entry?.sets?.(entry.sample({ to: null, count: 1, bytes: null }))[setting] !== undefined;
}

/** Whether an action targets one instance and leaves it running. */
export function bringsInstanceUp(name: ActionName | null): boolean {
  return (
    actionDoes(name, 'instance', 'starts', 'interrupts', 'reconnects') &&
    actionCatalogue[name!].targetKind === 'instance'
  );
}

export const isPagingAction = (name: ActionName | null): boolean => actionDoes(name, 'cluster', 'pages');
