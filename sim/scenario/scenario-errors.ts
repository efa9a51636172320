import { closestMatch, sortBySimilarity } from '../../config/closest-match.ts';
import type { ValidationError } from '../../config/document.ts';
import { formatFieldPath } from '../../config/field-path.ts';
import type { EntityKind } from '../../model/entity.ts';
import { t } from '../../model/messages/language.ts';
import { findEntityOfAnyKind, type KnownClusterEntities } from './cluster-outline.ts';

export type ScenarioPath = readonly PropertyKey[];

/** Maximum number of names listed in a hint. */
const namesShown = 12;

/** Error for a value that conflicts with others. The message starts with the field's name. */
export function invalidValueError(path: ScenarioPath, message: string, hint: string): ValidationError {
  return { code: 'SCENARIO_INVALID', path, message: `${formatFieldPath(path)}: ${message}`, hint };
}

/** Error for a reference to a name that does not exist. */
export function unknownReferenceError(path: ScenarioPath, message: string, hint: string): ValidationError {
  return { code: 'SCENARIO_REFERENCE', path, message: `${formatFieldPath(path)}: ${message}`, hint };
}

/** Hint that lists the known names, closest first, and how many are omitted. */
export function knownNamesHint(name: string, known: readonly string[]): string {
  const near = closestMatch(name, known);
  const shown = sortBySimilarity(name, known).slice(0, namesShown);
  const rest = known.length > shown.length ? t` and ${known.length - shown.length} more` : '';
  return t`${near === null ? '' : t`did you mean ${near}? `}known: ${shown.join(', ') || t`none`}${rest}`;
}

/** Error for a name that must be an entity of one of `kinds`, but is of another kind or does not exist. */
export function unknownEntityError(
  name: string,
  { kinds, path, who }: { readonly kinds: readonly EntityKind[]; readonly path: ScenarioPath; readonly who: string },
  { ids }: KnownClusterEntities,
): ValidationError {
  const hint = knownNamesHint(
    name,
    kinds.flatMap((kind) => ids[kind]),
  );
  const other = findEntityOfAnyKind(ids, name);
  if (other === null) return unknownReferenceError(path, t`there is no ${joinWithOr(kinds)} ${name}`, hint);
  const message = t`${who} ${withArticle(joinWithOr(kinds))}, and ${name} is ${withArticle(other.kind)}`;
  return unknownReferenceError(path, message, hint);
}

/** Formats a list as `node, zone or site`. */
export function joinWithOr(kinds: readonly string[]): string {
  return kinds.length < 2 ? kinds.join('') : t`${kinds.slice(0, -1).join(', ')} or ${kinds.at(-1)}`;
}

export function withArticle(noun: string): string {
  return /^[aeiou]/.test(noun) ? t`an ${noun}` : t`a ${noun}`;
}
