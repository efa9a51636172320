import { type CustomActionName, isCustomActionName } from '../../model/actions/custom-action.ts';
import { type ActionName, actionEntryOf, builtInActionNames } from '../../model/actions.ts';
import { matchesGlob } from '../../model/strings/glob.ts';

/**
 * The actions that any of the names or patterns cover. A restriction binds all of them.
 * @param custom the owner's actions that a pattern may cover
 */
export function actionsMatching(patterns: readonly string[], custom: readonly CustomActionName[] = []): ActionName[] {
  const names = new Set([...builtInActionNames, ...custom, ...patterns.filter(isCustomActionName)]);
  return [...names].filter((name) => patterns.some((pattern) => matchesGlob(name, pattern)));
}

/** The actions that a rule may allow. A pattern leaves out those that must be named, and those of later catalogues. */
export function actionsGrantedBy(patterns: readonly string[], catalogueVersion: number): ActionName[] {
  return actionsMatching(patterns).filter((name) => {
    const { since, namedOnly } = actionEntryOf(name);
    return patterns.includes(name) || (since <= catalogueVersion && !namedOnly);
  });
}

/** One pattern for each family of actions, such as `instance.*`. */
export const actionFamilyPatterns = [...new Set(builtInActionNames.map((name) => `${name.split('.')[0]}.*`))];

/** A name or pattern for the owner's actions, which is valid whatever the configuration declares. */
export const customActionPattern = /^custom\.[a-z*][a-z0-9*-]*$/;
