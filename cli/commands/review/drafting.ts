import { type ListedCommand, undecided } from '../../../config/commands/acceptance.ts';
import { isForDrafting } from '../../../config/commands/schema.ts';
import { correctCommand, draftCommands } from '../../../daemon/drafts/commands/draft-commands.ts';
import { t } from '../../../model/messages/language.ts';
import { type CliIo, textLayoutOf } from '../../io.ts';
import { addDrafts, noteDraftedFor, replaceEntry } from './commands-file.ts';
import { wrapped } from './entry-text.ts';
import { serviceNamed } from './roles.ts';
import type { Outcome, ReviewSession } from './session.ts';

/** How often the model corrects one entry in a review. */
export const correctionsMax = 2;

export const sayTo = (io: CliIo, text: string): void => io.log(wrapped('', text, textLayoutOf(io).width).join('\n'));

/**
 * Drafts commands beside those that the file has.
 * @param services all if empty
 * @returns the names of the new entries
 */
export async function draftEntries(session: ReviewSession, services: readonly string[]): Promise<string[]> {
  const { io } = session;
  const say = (text: string) => sayTo(io, text);
  const [config, scanned] = [session.config(), await session.requireScan()];
  const workloads = services.map((name) => serviceNamed(scanned, name, '--draft').id);
  const { commands, notes, tokens, images, hasRead } = await draftCommands(config, io.integrations, {
    workloads: workloads.length > 0 ? workloads : undefined,
    present: session.commands(),
    onProgress: say,
  });
  const names = addDrafts(config.file, commands, hasRead).map(({ entry }) => entry.name);
  noteDraftedFor(config.file, images);
  await session.installed.update();
  for (const note of notes) say(note);
  if (tokens > 0) say(t`The model used ${tokens} tokens.`);
  say(
    names.length > 0 ? t`New drafts: ${names.length}. None runs before it is accepted.` : t`Nothing new was drafted.`,
  );
  if (config.llm === null) say(t`Without \`llm\`, only programs that a profile knows get drafts.`);
  return names;
}

/**
 * Lets the model draft again if the owner has just accepted something that it asked to read.
 * @returns the names of the new entries
 */
export async function draftAfterReads(session: ReviewSession, outcomes: readonly Outcome[]): Promise<string[]> {
  const reads = session.commands().inspections.filter(isForDrafting);
  const hasRead = outcomes.some(
    ({ name, result }) => result === 'accepted' && reads.some((read) => read.name === name),
  );
  return hasRead && session.config().llm?.writesRepairs ? draftEntries(session, []) : [];
}

/** Lets the model correct an entry that failed, and writes the result as a draft. Null if there is none. */
export async function correctEntry(
  session: ReviewSession,
  failed: ListedCommand,
  { lines = [], problem }: Outcome,
): Promise<ListedCommand | null> {
  const [{ io }, config] = [session, session.config()];
  if (config.llm === null) return null;
  const { model, baseUrl, writesRepairs } = config.llm;
  const [name, server] = [failed.entry.name, `${model} (${new URL(baseUrl).origin})`];
  sayTo(
    io,
    writesRepairs
      ? t`Asking ${server} to correct ${name}. It is sent the redacted output.`
      : t`Asking ${server} to correct ${name}.`,
  );
  const corrected = await correctCommand(config, io.integrations, failed, { lines, problem }, session.commands());
  return corrected && replaceEntry(config.commands!, failed, undecided(corrected)) ? undecided(corrected) : null;
}
