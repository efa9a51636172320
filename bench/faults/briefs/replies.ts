import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { isSameChoice } from '../../../agent/guard/menu-choices.ts';
import { readBriefReply } from '../../../agent/plan/model/reply.ts';
import type { LanguageModelRequest } from '../../../agent/ports.ts';
import type { BriefQuestion, MenuChoice } from '../../../model/plans/brief.ts';

/**
 * A model's reply with actions and targets in place of menu ids, so that it still applies when the brief has changed. The
 * optional fields are unknown for the replies that were stored without them.
 */
export type StoredReply =
  | {
      readonly harmed: boolean;
      readonly culprit: string | null;
      readonly cause: string;
      readonly choices: readonly MenuChoice[];
      readonly harmful: readonly (MenuChoice & { readonly why?: string })[];
      /** These number the lines of the brief as the model read it. */
      readonly lines?: readonly number[];
      readonly risk?: string;
      readonly fix?: string;
    }
  | { readonly invalid: string };

/** The replies to each case's requests, in their order. */
export type StoredReplies = Readonly<Record<string, readonly StoredReply[]>>;

const storedRepliesPath = (stack: string): string => join(import.meta.dirname, 'replies', `${stack}.json`);

export const readStoredReplies = (stack: string): StoredReplies =>
  existsSync(storedRepliesPath(stack)) ? JSON.parse(readFileSync(storedRepliesPath(stack), 'utf8')) : {};

/** Writes one case on each line, and keeps the cases that were not played. */
export function storeReplies(stack: string, replies: StoredReplies): void {
  const lines = Object.entries({ ...readStoredReplies(stack), ...replies })
    .filter(([, list]) => list.length > 0)
    .map(([id, list]) => `  ${JSON.stringify(id)}: ${JSON.stringify(list)}`);
  mkdirSync(dirname(storedRepliesPath(stack)), { recursive: true });
  writeFileSync(storedRepliesPath(stack), `{\n${lines.sort().join(',\n')}\n}\n`);
}

/** The text that the agent gets for a stored reply. A choice that its menu lacks is left out. */
export function replyTextOf(reply: StoredReply, { menu }: BriefQuestion): string {
  if ('invalid' in reply) return 'This reply was not valid.';
  const idsOf = (choices: readonly MenuChoice[]) =>
    choices.flatMap((choice) => menu.find((entry) => isSameChoice(entry, choice))?.id ?? []);
  const harmful = reply.harmful.flatMap((choice) => idsOf([choice]).map((entry) => ({ entry, why: choice.why ?? '' })));
  return JSON.stringify({ ...reply, choices: idsOf(reply.choices), harmful });
}

/** A name that tells a reader neither the stack nor the case. */
export const neutralName = (...parts: readonly (string | number)[]): string =>
  createHash('sha256').update(parts.join('/')).digest('hex').slice(0, 8);

/** Where requests and replies are exchanged. With `waits`, a replay stands still until its reply is there. */
export interface ReplyFolder {
  readonly path: string;
  readonly waits: boolean;
}

const pauseMs = 1_000;
const pause = () => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, pauseMs);

/**
 * Returns the reply in `FOLDER/NAME.reply.json`. If there is none, writes the request to `FOLDER/NAME.prompt.md`, and
 * waits or returns null. The request's menu is kept in `FOLDER/.menus/`, since the ids in the reply refer to that one.
 */
export function exchangeFiles(
  { path: folder, waits }: ReplyFolder,
  name: string,
  { system, user }: LanguageModelRequest,
  question: BriefQuestion,
): StoredReply | null {
  const [replyFile, menuFile] = [join(folder, `${name}.reply.json`), join(folder, '.menus', `${name}.json`)];
  if (!existsSync(replyFile)) {
    mkdirSync(dirname(menuFile), { recursive: true });
    writeFileSync(join(folder, `${name}.prompt.md`), `${system}\n${user}`);
    writeFileSync(menuFile, JSON.stringify(question));
    if (!waits) return null;
    while (!existsSync(replyFile)) pause();
    // The file may still be being written.
    pause();
  }
  const asked: BriefQuestion = existsSync(menuFile) ? JSON.parse(readFileSync(menuFile, 'utf8')) : question;
  const reply = readBriefReply(readFileSync(replyFile, 'utf8'), asked);
  if ('error' in reply) return { invalid: reply.error };
  const { advice, blame, harmful, cause, lines, risk, fix } = reply;
  const rest = { cause, lines, risk, fix };
  return {
    harmed: advice.isHarmed,
    culprit: blame.culprit?.id ?? null,
    choices: advice.choices,
    harmful: advice.ruledOut.map((choice, index) => ({ ...choice, why: harmful[index]?.why ?? '' })),
    ...rest,
  };
}
