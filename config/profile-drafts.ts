import { hasSameItems } from '../model/collections/same-data.ts';
import { readTextOrProblem } from './files/read-text.ts';
import type { Profile } from './profile.ts';
import { parseProfile, profilesInOrder } from './profile-files.ts';

/**
 * Returns a function that gives these profiles with each drafted one as its file is now, because a review confirms, edits or
 * removes it while the agent runs. An unchanged answer is the same object.
 */
export function followDrafts(profiles: readonly Profile[]): () => readonly Profile[] {
  const lastRead = new Map<Profile, { readonly text: string; readonly profile: Profile }>();
  function present(first: Profile): Profile | [] {
    const [last, read] = [lastRead.get(first), readTextOrProblem(first.file)];
    if (!read.ok) return [];
    if (read.text === last?.text) return last.profile;
    const parsed = parseProfile(read.text, first.file);
    // A file that is being edited may be invalid for a moment.
    const profile = parsed.ok ? { ...parsed.value, name: first.name, file: first.file } : (last?.profile ?? first);
    lastRead.set(first, { text: read.text, profile });
    return profile;
  }
  let before = profiles;
  return () => {
    const now = profilesInOrder(profiles.flatMap((one) => (one.draft ? present(one) : one)));
    if (!hasSameItems(now, before)) before = now;
    return before;
  };
}
