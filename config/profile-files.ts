import { globSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { t } from '../model/messages/language.ts';
import type { Problem } from '../model/problem.ts';
import { parseDocumentWithSchema } from './document.ts';
import { readTextOrProblem } from './files/read-text.ts';
import { packageRoot } from './package-root.ts';
import { isUnconfirmed, type Profile, profileSchema } from './profile.ts';

type LoadedProfiles =
  | { readonly ok: true; readonly profiles: readonly Profile[] }
  | { readonly ok: false; readonly problems: readonly Problem[] };

let builtIn: readonly Profile[] | undefined;

export function builtInProfiles(): readonly Profile[] {
  if (builtIn !== undefined) return builtIn;
  const loaded = readProfiles([join(packageRoot(), 'profiles')]);
  if (!loaded.ok) throw new Error(`the built-in profile ${loaded.problems[0]?.where} is invalid; reinstall Homeostat`);
  builtIn = loaded.profiles;
  return builtIn;
}

/** The profiles in these folders, then the built-in ones whose names they do not take. Earlier profiles win. */
export function loadProfiles(folders: readonly string[] = []): LoadedProfiles {
  const own = readProfiles(folders);
  if (!own.ok) return own;
  const kept = builtInProfiles().filter(({ name }) => !own.profiles.some((profile) => profile.name === name));
  return { ok: true, profiles: profilesInOrder([...own.profiles, ...kept]) };
}

/** Like `loadProfiles`, for callers that leave the reporting of errors to `run` and `doctor`. */
export function usableProfiles(folders?: readonly string[]): readonly Profile[] {
  const loaded = loadProfiles(folders);
  return loaded.ok ? loaded.profiles : builtInProfiles();
}

const rankOf = (profile: Profile): number => (isUnconfirmed(profile) ? 2 : Number(profile.generic));

/** The first profile that reads a metric keeps it, so an unconfirmed draft gets only what no other reads. */
export const profilesInOrder = (profiles: readonly Profile[]) => profiles.toSorted((a, b) => rankOf(a) - rankOf(b));

export const parseProfile = (text: string, file: string) =>
  parseDocumentWithSchema(text, file, { schema: profileSchema, prefix: 'PROFILE' });

export const profileFilesIn = (folder: string): string[] =>
  globSync(['profile.yaml', '*/profile.yaml'], { cwd: folder }).map((file) => join(folder, file));

/** Reads every `NAME/profile.yaml` in these folders, and reports all errors at once. */
export function readProfiles(folders: readonly string[]): LoadedProfiles {
  const profiles: Profile[] = [];
  const problems: Problem[] = [];
  for (const folder of folders) {
    const files = profileFilesIn(folder);
    if (files.length === 0) {
      const hint = t`add NAME/profile.yaml there, or correct \`profiles\``;
      problems.push({ code: 'PROFILE_MISSING', message: t`no profile found`, where: folder, hint });
    }
    for (const file of files.sort()) {
      const read = readTextOrProblem(file);
      const parsed = read.ok ? parseProfile(read.text, file) : read;
      if (parsed.ok) profiles.push({ ...parsed.value, name: basename(dirname(file)), file });
      else problems.push(...parsed.problems);
    }
  }
  return problems.length > 0 ? { ok: false, problems } : { ok: true, profiles: profilesInOrder(profiles) };
}
