import { type ActionName, actionCatalogue } from './actions.ts';

/**
 * The version of the action catalogue that introduced each action. A released version never gets another action: a wildcard in
 * a policy grants the actions of one version, so that an upgrade grants nothing (docs/adr/0052).
 */
export const actionSince: Readonly<Record<ActionName, number>> = Object.fromEntries(
  Object.entries(actionCatalogue).map(([name, { since }]) => [name, since]),
) as Record<ActionName, number>;

export const newestCatalogue = Math.max(...Object.values(actionSince));

/** What `"*"` grants in a policy without `actionCatalogue`. Raising it would widen policies that nobody has changed. */
export const defaultCatalogue = 2;

/** Actions that a later version than this one introduced, and that its wildcard would grant. */
export function actionsAfter(version: number): ActionName[] {
  return (Object.keys(actionSince) as ActionName[]).filter(
    (name) => actionSince[name] > version && !actionCatalogue[name].namedOnly,
  );
}
