import { stringify } from 'yaml';
import { type ListedCommand, undecided } from '../../../config/commands/acceptance.ts';
import { commandsSchema } from '../../../config/commands/schema.ts';
import { parseDocumentWithSchema } from '../../../config/document.ts';
import { probePathSchema } from '../../../config/sli.ts';
import { t, translated } from '../../../model/messages/language.ts';
import { CliError, exitCodes, usageError } from '../../io.ts';
import { printProblems } from '../../problems.ts';
import { replaceEntry, writtenEntry } from './commands-file.ts';
import { credentialFromAnswer, missingCredentials } from './credentials.ts';
import type { CommandItem, Entry } from './items.ts';
import { type PathItem, replacePath } from './paths.ts';
import { replaceProfile } from './profiles.ts';
import type { ReviewSession } from './session.ts';
import type { Terminal } from './terminal.ts';

/* The owner's changes to an entry. Each is saved as a draft, which is then shown again. */

/** Opens the editor until `save` takes its text. A text with an error is kept for the next attempt. */
async function editUntilValid(
  session: ReviewSession,
  terminal: Terminal,
  first: string,
  save: (text: string) => boolean,
) {
  for (let text = terminal.edit(first); text !== null && text !== first; text = terminal.edit(text)) {
    try {
      if (!save(text)) terminal.say(t`The file has changed meanwhile, so your edit was not saved.`);
      return;
    } catch (error) {
      if (!(error instanceof CliError)) throw error;
      printProblems(session.io, error.problems);
      if ((await terminal.choose({ e: t`edit again`, d: t`discard the edit` })) === 'd') return;
    }
  }
}

function parsedEntry({ kind, entry: { name } }: ListedCommand, text: string): ListedCommand {
  // What spans entries is checked when the file is written.
  const schema = commandsSchema.shape[kind].out.element;
  const parsed = parseDocumentWithSchema(text, name, { schema, prefix: 'COMMANDS' });
  if (!parsed.ok) throw new CliError(exitCodes.usage, parsed.problems);
  if (parsed.value.name !== name) throw usageError(name, t`the name cannot be changed here`, `name: ${name}`);
  return undecided({ kind, entry: parsed.value });
}

/** @returns the name that the entry has afterwards */
async function editPath(session: ReviewSession, terminal: Terminal, item: PathItem): Promise<string> {
  const path = await terminal.ask(t`Path, such as /orders (Enter to keep it):`);
  const [issue] = probePathSchema.safeParse(path).error?.issues ?? [];
  if (path !== '' && issue) terminal.say(`${path}: ${translated(issue.message)}`);
  return issue ? item.name : replacePath(session, item, path);
}

/** @returns the name that the entry has afterwards */
export async function editEntry(session: ReviewSession, terminal: Terminal, entry: Entry): Promise<string> {
  if (entry.kind === 'path') return editPath(session, terminal, entry);
  if (entry.kind === 'profile')
    await editUntilValid(session, terminal, entry.text, (text) => replaceProfile(entry, text));
  else {
    const { listed } = entry;
    await editUntilValid(
      session,
      terminal,
      stringify(writtenEntry(undecided(listed).entry), { lineWidth: 0 }),
      (text) => replaceEntry(session.config().commands!, listed, parsedEntry(listed, text)),
    );
  }
  return entry.name;
}

/** Asks where each missing credential is kept. It never asks for a value. */
export async function askForCredentials(session: ReviewSession, terminal: Terminal, { listed }: CommandItem) {
  const credentials = { ...listed.entry.credentials };
  for (const { variable } of missingCredentials(session, listed.entry)) {
    const answer = await terminal.ask(
      session.installed.exists
        ? t`Secret that holds ${variable}, in the agent's namespace, as NAME/KEY (Enter to go back):`
        : t`Path of a file that holds ${variable}, not the value itself (Enter to go back):`,
    );
    if (answer === '') break;
    const credential = credentialFromAnswer(session, answer);
    if (credential) credentials[variable] = credential;
    else
      terminal.say(session.installed.exists ? t`Write it like ${'shop-probe/password'}.` : t`There is no such file.`);
  }
  replaceEntry(session.config().commands!, listed, { ...listed, entry: { ...listed.entry, credentials } });
}
