import { closestMatch } from '../../../config/closest-match.ts';
import { commandState, type ListedCommand, listCommands } from '../../../config/commands/acceptance.ts';
import { t } from '../../../model/messages/language.ts';
import { CliError, notFoundError } from '../../io.ts';
import { acceptCommand, type CommandOutcome, declineCommand, whyNotAcceptable } from './decide-command.ts';
import { acceptPath, declinePath, listPaths, type PathItem, whyPathNotAcceptable } from './paths.ts';
import {
  acceptProfile,
  declineProfile,
  listDraftedProfiles,
  type ProfileItem,
  whyProfileNotAcceptable,
} from './profiles.ts';
import { loadPolicy } from './repair-rules.ts';
import { type RoleItem, undecidedRoles } from './roles.ts';
import type { Outcome, ReviewSession } from './session.ts';

/* Everything that the owner decides, under one name each. */

export interface CommandItem {
  readonly kind: 'command';
  readonly name: string;
  /** A `suspect` probe is accepted, and the running agent doubts it. */
  readonly state: ReturnType<typeof commandState> | 'suspect';
  readonly listed: ListedCommand;
}

/** What is accepted or rejected. A role is chosen instead. */
export type Entry = CommandItem | PathItem | ProfileItem;
export type ReviewItem = Entry | RoleItem;

export const isWaiting = ({ state }: ReviewItem): boolean => state !== 'accepted' && state !== 'declined';

/** Inspections come before the repairs that may need them. */
export function listEntries(session: ReviewSession, suspects: readonly string[] = []): Entry[] {
  const config = session.config();
  const commands = listCommands(session.commands()).map((listed): CommandItem => {
    const [{ name }, state] = [listed.entry, commandState(listed)];
    return {
      kind: 'command',
      name,
      state: state === 'accepted' && suspects.includes(name) ? 'suspect' : state,
      listed,
    };
  });
  return [...listDraftedProfiles(config), ...listPaths(config), ...commands];
}

/** A role matters only to a policy that lets evidence stand in for an approver. */
export async function listRoles(session: ReviewSession): Promise<{ roles: RoleItem[]; notes: string[] }> {
  const config = session.config();
  const usesProof = loadPolicy(config).rules.some(({ evidence }) => evidence === 'proven');
  if (!usesProof && config.guessedRoles === undefined) return { roles: [], notes: [] };
  const scanned = await session.scan();
  return scanned instanceof CliError
    ? { roles: [], notes: [t`The roles were not checked: ${scanned.message}`] }
    : { roles: undecidedRoles(config, scanned), notes: [] };
}

/** A profile may be named without its prefix. */
export function entryNamed(entries: readonly Entry[], name: string, flag: string): Entry {
  const found = [name, `profile:${name}`].flatMap((wanted) => entries.filter((entry) => entry.name === wanted))[0];
  if (found) return found;
  const near = closestMatch(
    name,
    entries.map((entry) => entry.name),
  );
  const hint = name.startsWith('role:')
    ? t`set a role with ${`--role ${name.slice('role:'.length)}=ROLE`}`
    : near === null
      ? t`homeostat review --list prints the names`
      : t`did you mean ${near}?`;
  throw notFoundError(flag, t`no entry is named ${name}`, hint);
}

export function whyEntryNotAcceptable(session: ReviewSession, entry: Entry): string | null {
  if (entry.kind === 'command') return whyNotAcceptable(session, entry.listed);
  return entry.kind === 'path' ? whyPathNotAcceptable(entry) : whyProfileNotAcceptable(entry);
}

export async function acceptEntry(session: ReviewSession, entry: Entry, unattended: boolean): Promise<CommandOutcome> {
  if (entry.kind === 'command') return acceptCommand(session, entry.listed, unattended);
  return entry.kind === 'path' ? acceptPath(session, entry) : acceptProfile(session, entry);
}

export function declineEntry(session: ReviewSession, entry: Entry): Outcome {
  if (entry.kind === 'command') return declineCommand(session, entry.name);
  return entry.kind === 'path' ? declinePath(session, entry) : declineProfile(session, entry);
}
