import { formatEngineObjectRef } from '../conditions/condition.ts';
import { phrase } from '../messages/language.ts';
import { type Statement, statement, templated } from '../statement.ts';
import { isoTime } from '../text.ts';
import type { ChangeVerb, DescribedChange, SuspectChange } from './recorded-change.ts';

const headings: Readonly<Record<ChangeVerb, string>> = {
  created: phrase('{0} was created at {1} by {2}'),
  updated: phrase('{0} was changed at {1} by {2}'),
  recreated: phrase('{0} was deleted and created again at {1} by {2}'),
  deleted: phrase('{0} was deleted at {1} by {2}'),
};

/** Who changed what, and when. */
export function changeHeading({ object, verb, atMs, by }: Omit<DescribedChange, 'entity'>): Statement {
  const author = by ?? templated(phrase('an author that the engine does not record'));
  return templated(headings[verb], formatEngineObjectRef(object), isoTime(atMs), author);
}

/** The fields that differ. A creation or a deletion has none to show. */
export const shownFieldsOf = ({ verb, fields }: Pick<DescribedChange, 'verb' | 'fields'>) =>
  verb === 'created' || verb === 'deleted' ? [] : fields;

/** The names of the changed settings. The last name in a path, such as `DB` in `env[name=DB].value`, is the known one. */
export function changedSettingsOf(changes: readonly Pick<DescribedChange, 'verb' | 'fields'>[]): string[] {
  const names = changes.flatMap(shownFieldsOf).map(
    ({ path }) =>
      /(?:"(.+)"\]|([\w-]+)\]?)$/
        .exec(path.replace(/\.value$/, ''))
        ?.slice(1)
        .find(Boolean) ?? path,
  );
  return [...new Set(names)];
}

export const undoCommandOf = (id: string): string => `homeostat change undo ${id}`;

export const protectionWarning = (protection: Statement): Statement =>
  templated(phrase('the undo removes a protection: {0}'), protection);

/** A suspect with its diff, the evidence against it, and its undo. */
export function suspectChangeLines(suspect: SuspectChange): Statement[] {
  const { isLikely, why } = suspect;
  const fields = shownFieldsOf(suspect);
  const heading = isLikely ? phrase('Likely cause: {0}') : phrase('Also changed: {0}');
  return [
    templated(heading, changeHeading(suspect)),
    ...fields.map((field) => statement('field-change', field)),
    templated(phrase('  why: {0}'), why),
    ...undoLinesOf(suspect),
  ];
}

export function undoLinesOf({ id, setId, deploy, whyNot, protection }: SuspectChange): Statement[] {
  return [
    whyNot === null
      ? templated(phrase('  undo: {0}'), undoCommandOf(deploy ? setId : id))
      : templated(phrase('  no undo: {0}'), whyNot),
    ...(whyNot === null && protection ? [templated('  {0}', protectionWarning(protection))] : []),
  ];
}
