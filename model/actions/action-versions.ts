import { actionCatalogue, type BuiltInActionName } from '../actions.ts';

/**
 * The version of the action catalogue that introduced each action. A policy's `"*"` allows only the actions that exist
 * in the version that the policy names. Never add an action to a released version, or an upgrade would allow it
 * silently (docs/adr/0052).
 */
export const catalogueVersionByAction: Readonly<Record<BuiltInActionName, number>> = Object.fromEntries(
  Object.entries(actionCatalogue).map(([name, { since }]) => [name, since]),
) as Record<BuiltInActionName, number>;

export const newestActionCatalogueVersion = Math.max(...Object.values(catalogueVersionByAction));

/**
 * The catalogue version that `"*"` grants in a policy without `actionCatalogue`. Raising it would silently widen
 * existing policies.
 */
export const defaultActionCatalogueVersion = 2;

/** Lists the actions added after a catalogue version, except those that a wildcard never grants. */
export function actionsAddedAfter(version: number): BuiltInActionName[] {
  return (Object.keys(catalogueVersionByAction) as BuiltInActionName[]).filter(
    (name) => catalogueVersionByAction[name] > version && !actionCatalogue[name].namedOnly,
  );
}
