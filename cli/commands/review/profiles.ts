import { existsSync, renameSync } from 'node:fs';
import { basename, dirname } from 'node:path';
import type { Config } from '../../../config/config.ts';
import { deleteInYaml, setInYaml } from '../../../config/edit-yaml.ts';
import { parseProfile, profileFilesIn } from '../../../config/profile-files.ts';
import { reviewableProfileFiles } from '../../../config/reviewed-texts.ts';
import { t } from '../../../model/messages/language.ts';
import { whyNotFaithful } from '../../../model/refusals/shown-text.ts';
import { CliError, exitCodes } from '../../io.ts';
import { localPersonId } from '../../local-person.ts';
import { readUserFile } from '../../user-file.ts';
import { changedMeanwhile } from './decide-command.ts';
import { replaceFile, writeConfig } from './replace-file.ts';
import type { Outcome, ReviewSession } from './session.ts';
import { signAccepted } from './signature.ts';

/* The profiles that were drafted from live samples. */

export interface ProfileItem {
  readonly kind: 'profile';
  readonly name: string;
  readonly state: 'draft' | 'accepted';
  readonly workloads: readonly string[];
  readonly file: string;
  readonly text: string;
}

/** @throws CliError */
function validProfile(text: string, file: string) {
  const parsed = parseProfile(text, file);
  if (!parsed.ok) throw new CliError(exitCodes.usage, parsed.problems);
  return parsed.value;
}

export const listDraftedProfiles = (config: Config): ProfileItem[] =>
  reviewableProfileFiles(config)
    .sort()
    .flatMap((file) => {
      const text = readUserFile(file);
      const { draft } = validProfile(text, file);
      if (draft === undefined) return [];
      const [name, state] = [`profile:${basename(dirname(file))}`, draft.confirmed ? 'accepted' : 'draft'] as const;
      return { kind: 'profile', name, state, workloads: draft.workloads, file, text };
    });

/** Replaces the text that was shown. It returns false, and writes nothing, if the file has changed since. */
export function replaceProfile({ file, text: shown }: ProfileItem, text: string): boolean {
  if (!existsSync(file) || readUserFile(file) !== shown) return false;
  validProfile(text, file);
  replaceFile(file, text);
  return true;
}

export const whyProfileNotAcceptable = ({ text }: ProfileItem) => whyNotFaithful(text.replaceAll('\r\n', '\n'));

export function acceptProfile(session: ReviewSession, item: ProfileItem): Outcome {
  const confirmed = setInYaml(item.text, ['draft', 'confirmed'], true);
  const problem = whyProfileNotAcceptable(item);
  if (problem === null && replaceProfile(item, setInYaml(confirmed, ['draft', 'confirmedBy'], localPersonId())))
    return signAccepted(session, item.name);
  return { name: item.name, result: 'waiting', problem: problem ?? changedMeanwhile() };
}

/** The file is kept under another name. The agent refuses a folder without a profile, so such a one is no longer named. */
export function declineProfile(session: ReviewSession, { name, state, file }: ProfileItem): Outcome {
  const config = session.config();
  const emptied = (config.profiles ?? []).findIndex((folder) => profileFilesIn(folder).join() === file);
  if (emptied >= 0) writeConfig(session.io, deleteInYaml(readUserFile(config.file), ['profiles', emptied]));
  renameSync(file, `${file}.rejected`);
  const notes = [t`Its text is kept in ${`${file}.rejected`}.`];
  return { name, result: state === 'accepted' ? 'revoked' : 'rejected', notes };
}
