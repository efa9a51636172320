import { randomUUID } from 'node:crypto';
import { clearLine, createInterface, cursorTo, type Interface } from 'node:readline';
import { readEventStream } from '../../../api/read-progress.ts';
import type { Config } from '../../../config/config.ts';
import { type Language, setLanguage, t } from '../../../model/messages/language.ts';
import { commandsOf } from '../../../views/commands/table.ts';
import { loadConfig } from '../../config-file.ts';
import { noDaemonError, streamFromDaemon } from '../../daemon-client.ts';
import { CliError, type CliIo, exitCodes, textLayoutOf } from '../../io.ts';
import { printProblems } from '../../problems.ts';
import { followRequests } from './follow-requests.ts';

/** Beyond the bot's own limit, so that the bot refuses a cut line, and within the API's limit on a body. */
const sentCharsMax = 4_000;

/** `homeostat chat`. A refusal is a reply like any other, so only an agent that cannot be reached fails it. */
export async function chatCommand(io: CliIo): Promise<number> {
  const config = loadConfig(io);
  const conversation = randomUUID();
  const terminal: Terminal = { prompt: null };
  const requests = followRequests(config, (message, reply) => {
    // A result may come while the user types.
    if (terminal.prompt !== null) {
      clearLine(io.streams.stderr, 0);
      cursorTo(io.streams.stderr, 0);
    }
    printReply(io, message, reply);
    terminal.prompt?.prompt(true);
  });
  const send = (text: string) =>
    exchange(io, config, { text: text.slice(0, sentCharsMax), conversation }, requests.add);
  if (io.ask !== null) await converse(io, send, terminal);
  else for await (const line of createInterface({ input: io.streams.stdin })) if (line.trim() !== '') await send(line);
  for (const line of await requests.end(io.ask === null)) io.log(line);
  return exitCodes.done;
}

interface Terminal {
  /** Null unless it takes input. */
  prompt: Interface | null;
}

function printReply(io: CliIo, message: string, reply: string): void {
  io.out(io.json ? JSON.stringify({ message, reply }) : reply);
}

async function converse(io: CliIo, send: (text: string) => Promise<void>, terminal: Terminal): Promise<void> {
  await send('status');
  io.log(`\n${t`Ask a question or give a command. "help" lists them, Tab completes, Ctrl-D leaves.`}\n`);
  const names = commandsOf('chat').map(({ name }) => `${name} `);
  const completer = (typed: string): [string[], string] => [names.filter((name) => name.startsWith(typed)), typed];
  const lines = createInterface({ input: io.streams.stdin, output: io.streams.stderr, completer });
  terminal.prompt = lines;
  lines.once('close', () => {
    terminal.prompt = null;
  });
  lines.prompt();
  for await (const line of lines) {
    if (/^(exit|quit)$/.test(line.trim())) break;
    try {
      if (line.trim() !== '') await send(line).then(() => io.log(''));
    } catch (error) {
      // The session outlives a restart of the agent.
      if (!(error instanceof CliError)) throw error;
      printProblems(io, error.problems);
    }
    terminal.prompt?.prompt();
  }
  lines.close();
}

type Reply = { readonly text: string; readonly language: Language; readonly follows?: string };

async function exchange(
  io: CliIo,
  config: Config,
  message: { text: string; conversation: string },
  follow: (decisionId: string, message: string) => void,
): Promise<void> {
  const { width } = textLayoutOf(io);
  const body = { ...message, ...(Number.isFinite(width) && !io.json && { width }) };
  const reached = await streamFromDaemon(config, '/v1/chat', body, async (response) => {
    let hasReplied = false;
    for await (const { text, language, follows } of readEventStream<Reply>(response)) {
      hasReplied = true;
      setLanguage(language);
      printReply(io, message.text, text);
      if (follows !== undefined) follow(follows, message.text);
    }
    if (!hasReplied) throw new Error(t`the agent did not reply; "status" shows whether anything changed`);
  });
  if (reached === null) throw noDaemonError(config);
}
