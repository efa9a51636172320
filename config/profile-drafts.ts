import { hasSameItems } from '../model/collections/same-data.ts';
import { readTextOrProblem } from './files/read-text.ts';
import type { Profile } from './profile.ts';
import { parseProfile, profilesInOrder } from './profile-files.ts';

/**
 * Returns a function that gives these profiles with each drafted one as its file is now, because a review confirms, edits or
 * removes it while the agent runs. An unchanged answer is the same object.
 */
export function followDrafts(profiles: readonly Profile[]): () => readonly Profile[] {
  const textOf = ({ file }: Profile) => {
    const read = readTextOrProblem(file);
    return read.ok ? read.text : null;
  };
  const drafts = profiles.filter(({ draft }) => draft);
  const lastRead = new Map(drafts.map((profile) => [profile, { text: textOf(profile), profile }]));
  function present(first: Profile): Profile | [] {
    const last = lastRead.get(first);
    if (last === undefined) return first;
    const text = textOf(first);
    if (text === null) return [];
    const parsed = text === last.text ? null : parseProfile(text, first.file);
    // A file that is being edited may be invalid for a moment.
    if (parsed?.ok) Object.assign(last, { text, profile: { ...parsed.value, name: first.name, file: first.file } });
    return last.profile;
  }
  let before = profiles;
  return () => {
    const now = profilesInOrder(profiles.flatMap(present));
    if (!hasSameItems(now, before)) before = now;
    return before;
  };
}
