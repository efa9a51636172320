import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { isMap, parse, parseDocument, visit } from 'yaml';
import { z } from 'zod';
import { listCommands, waitingCommands } from '../../../config/commands/acceptance.ts';
import { readCommands } from '../../../config/commands/read-commands.ts';
import type { Commands } from '../../../config/commands/schema.ts';
import type { Stage } from '../injectors.ts';
import type { Stack } from '../stack.ts';

/* A stack's commands are drafted once, and each trial passes that draft through the real `review`. */

/** Runs the program under test. @returns what it printed */
export type Homeostat = (...args: string[]) => Promise<string>;

/** What the owner answers in the review, from the stack's README and before any fault. */
const answersSchema = z.strictObject({
  roles: z.record(z.string(), z.string()).default({}),
  /** For each variable, a command that prints its value. The stack's `credential` answers for the others. */
  credentials: z.record(z.string(), z.string()).default({}),
  /** Sets up what a probe says that it needs. */
  prepare: z.string().optional(),
});

export const storedDraftOf = ({ home }: Stack): string => join(home, 'draft', 'commands.yaml');

function answersOf(stack: Stack): z.output<typeof answersSchema> {
  const file = join(dirname(storedDraftOf(stack)), 'answers.yaml');
  const parsed = answersSchema.safeParse((existsSync(file) && parse(readFileSync(file, 'utf8'))) || {});
  if (!parsed.success) throw new Error(`${file}: ${z.prettifyError(parsed.error)}`);
  return parsed.data;
}

/** The name and the ports of a copy, by the marks that stand for them in a stored draft. */
const marksOf = ({ copy: { cluster, ports } }: Stage) =>
  Object.entries({ CLUSTER: cluster, ...ports }).map(([name, value]) => ({ mark: `__${name}__`, value }));

function commandsIn(file: string): Commands {
  const read = readCommands(file);
  if (!read.ok) throw new Error(read.problems.map(({ where, message }) => `${where}: ${message}`).join('\n'));
  return read.commands;
}

/**
 * An acceptance is bound to the text of one copy, so it is left out. What the review left out stays declined. So do the
 * model's reads once they have run, or each trial would draft again.
 */
export function storeDraft(stage: Stage, agentFolder: string): Commands {
  const file = join(agentFolder, 'commands.yaml');
  const document = parseDocument(readFileSync(file, 'utf8'));
  visit(document, (_, node) => {
    if (isMap(node) && node.has('purpose') && node.delete('accepted') && node.has('once')) node.set('declined', true);
  });
  const text = marksOf(stage).reduce(
    (before, { mark, value }) => before.replace(new RegExp(`(?<!\\d)${value}(?!\\d)`, 'g'), mark),
    document.toString({ lineWidth: 0 }),
  );
  mkdirSync(dirname(storedDraftOf(stage.stack)), { recursive: true });
  writeFileSync(storedDraftOf(stage.stack), text);
  return commandsIn(file);
}

/** Puts the stored draft in the place of whatever `init` has drafted. */
export function installDraft(stage: Stage, agentFolder: string): void {
  const text = marksOf(stage).reduce(
    (before, { mark, value }) => before.replaceAll(mark, value),
    readFileSync(storedDraftOf(stage.stack), 'utf8'),
  );
  writeFileSync(join(agentFolder, 'commands.yaml'), text);
  const configFile = join(agentFolder, 'homeostat.yaml');
  const config = parseDocument(readFileSync(configFile, 'utf8'));
  config.set('commands', './commands.yaml');
  writeFileSync(configFile, config.toString({ lineWidth: 0 }));
}

/** Gives the owner's answers, and accepts everything. What the review prints is kept in `review.txt`. */
export async function reviewDraft({ stack, copy }: Stage, agentFolder: string, homeostat: Homeostat): Promise<void> {
  const { roles, credentials, prepare } = answersOf(stack);
  const needed = waitingCommands(commandsIn(join(agentFolder, 'commands.yaml'))).flatMap(({ entry }) =>
    Object.entries(entry.credentials ?? {}),
  );
  for (const [variable, reference] of new Map(needed)) {
    const command = credentials[variable] ?? (stack.credential && `${stack.credential} ${variable}`);
    if (!command || !('file' in reference))
      throw new Error(`${variable} has no value; add it under credentials in answers.yaml beside the stored draft`);
    const file = resolve(agentFolder, reference.file);
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, await copy.shell(command), { mode: 0o600 });
  }
  if (prepare) await copy.shell(prepare);
  const answers = Object.entries(roles).map(([service, role]) =>
    `${service}=${role}`.replace('__CLUSTER__', copy.cluster),
  );
  const flags = ['--accept-all', '--unattended', ...(answers.length > 0 ? ['--role', ...answers] : [])];
  const printed = await homeostat('review', '--config', join(agentFolder, 'homeostat.yaml'), ...flags);
  writeFileSync(join(agentFolder, 'review.txt'), printed);
}

/** @throws unless the review accepts the stored draft as it is, since every trial must be played with the same commands */
export async function acceptStoredDraft(stage: Stage, agentFolder: string, homeostat: Homeostat): Promise<void> {
  installDraft(stage, agentFolder);
  const file = join(agentFolder, 'commands.yaml');
  const drafts = waitingCommands(commandsIn(file));
  await reviewDraft(stage, agentFolder, homeostat);
  const reviewed = listCommands(commandsIn(file)).map(({ entry }) => entry);
  const missing = drafts.filter(({ entry: { name, exec } }) => {
    const now = reviewed.find((entry) => entry.name === name);
    return !now?.accepted || now.declined || JSON.stringify(now.exec) !== JSON.stringify(exec);
  });
  if (missing.length === 0) return;
  const printed = readFileSync(join(agentFolder, 'review.txt'), 'utf8');
  throw new Error(`review did not accept ${missing.map(({ entry }) => entry.name).join(', ')}:\n${printed}`);
}
