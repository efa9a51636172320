import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { t } from '../../../model/messages/language.ts';
import { type CliIo, textLayoutOf } from '../../io.ts';
import { PromptAborted } from '../../problems.ts';
import { wrapped } from './entry-text.ts';

/** Ends the interactive review, after `q`, Ctrl-C or Ctrl-D. */
export class ReviewEnded extends Error {
  readonly isInterrupted: boolean;

  constructor(isInterrupted: boolean) {
    super('the review has ended');
    this.isInterrupted = isInterrupted;
  }
}

/** Long enough for the terminal to deliver what has been typed already. */
const typedAheadMs = 30;

/** The questions of an interactive review. */
export class Terminal {
  readonly width: number;
  readonly #io: CliIo;

  constructor(io: CliIo) {
    this.#io = io;
    this.width = Math.min(120, textLayoutOf(io).width);
  }

  show(lines: readonly string[]): void {
    if (lines.length > 0) this.#io.log(lines.join('\n'));
  }

  say(...paragraphs: readonly string[]): void {
    this.show(paragraphs.flatMap((text) => wrapped('', text, this.width)));
  }

  /** @throws ReviewEnded */
  async ask(question: string): Promise<string> {
    await this.#dropTypedAhead();
    const lines = wrapped('', question, this.width - 1);
    this.show(lines.slice(0, -1));
    try {
      return await this.#io.ask!(`${lines.at(-1)} `);
    } catch (error) {
      if (!(error instanceof PromptAborted)) throw error;
      this.show(['']);
      throw new ReviewEnded(true);
    }
  }

  /**
   * Asks until the answer is one of the letters, or its whole word. Enter alone chooses nothing.
   * @throws ReviewEnded
   */
  async choose<Key extends string>(choices: Partial<Record<Key, string>>): Promise<Key> {
    const offered = Object.entries<string | undefined>({ ...choices, q: t`quit` }).filter(([, word]) => word);
    for (;;) {
      const answer = (await this.ask(`${offered.map(([key, word]) => `${key} ${word}`).join('  ')} >`)).toLowerCase();
      const [key] = offered.find((choice) => choice.includes(answer)) ?? [];
      if (key === 'q') throw new ReviewEnded(false);
      if (key !== undefined) return key as Key;
      this.say(t`Type one of these letters, and then Enter.`);
    }
  }

  /** A key that was pressed during a trial must not answer for an entry that nobody has seen yet. */
  async #dropTypedAhead(): Promise<void> {
    const { stdin } = this.#io.streams;
    if (!stdin.setRawMode) return;
    let isInterrupted = false;
    const drop = (typed: Buffer | string) => {
      isInterrupted ||= String(typed).includes('\x03');
    };
    stdin.setRawMode(true).on('data', drop).resume();
    await sleep(typedAheadMs);
    stdin.off('data', drop).setRawMode(false).pause();
    if (isInterrupted) throw new ReviewEnded(true);
  }

  /**
   * Lets a step that records an answer finish after a first Ctrl-C. A second one ends the program.
   * @throws ReviewEnded after that step
   */
  async finishing<Result>(step: () => Promise<Result>): Promise<Result> {
    let isInterrupted = false;
    const defer = () => {
      isInterrupted = true;
      this.say(t`Saving this answer first.`);
    };
    process.once('SIGINT', defer);
    const result = await step().finally(() => process.off('SIGINT', defer));
    if (isInterrupted) throw new ReviewEnded(true);
    return result;
  }

  /** Null if the editor failed, or was left with an error on purpose. */
  edit(text: string): string | null {
    const editor = this.#io.env.VISUAL || this.#io.env.EDITOR || 'vi';
    const folder = mkdtempSync(join(tmpdir(), 'homeostat-review-'));
    const file = join(folder, 'entry.yaml');
    try {
      writeFileSync(file, text);
      // As for git, the variable may hold arguments.
      const { status } = spawnSync('sh', ['-c', `${editor} "$1"`, 'sh', file], { stdio: 'inherit' });
      if (status === 0) return readFileSync(file, 'utf8');
      this.say(t`The editor ${editor} failed, so nothing has changed. EDITOR names another one.`);
      return null;
    } finally {
      rmSync(folder, { recursive: true, force: true });
    }
  }
}
