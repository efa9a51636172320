import { type ChildProcess, fork } from 'node:child_process';
import { extname } from 'node:path';
import { answerWithinMs, type OwnModel } from '../../model/own-model.ts';
import { inTime } from '../in-time.ts';
import type { Time } from '../system-clock.ts';
import type { Reply } from './process.ts';

const loadWithinMs = 60_000;
const runWithinMs = 5_000;
const restMs = 600_000;
/** 512 MiB. */
const memoryPages = 8_192;

/** One ONNX file with the hash that it must have. */
interface RunnerFile {
  readonly file: string;
  readonly sha256: string;
  readonly task: OwnModel['task'];
}

/** One model in a process of its own: what a thread uses would count against `ownLimits`, which slow the tick. */
export class Runner {
  readonly #model: RunnerFile;
  readonly #time: Time;
  readonly #tell: (problem: string) => void;
  #child: ChildProcess | null = null;
  #last: Promise<number[] | null> = Promise.resolve(null);
  #restsUntilMs = 0;
  #open = 0;
  #toldNonsense = false;

  constructor(model: RunnerFile, time: Time, tell: (problem: string) => void) {
    this.#model = model;
    this.#time = time;
    this.#tell = tell;
  }

  get isBusy(): boolean {
    return this.#open > 0;
  }

  /** Before anything else is asked of it: runs it on so many ones. @returns why it cannot be used, or null */
  async tryOut(inputs: number): Promise<string | null> {
    const reply = await this.#ask(new Array(inputs).fill(1));
    return 'problem' in reply ? reply.problem : null;
  }

  /** One after the other. What nobody waits for any more is dropped, so that no queue grows. */
  run(input: readonly number[]): Promise<number[] | null> {
    const { clock } = this.#time;
    const untilMs = clock.nowMs() + answerWithinMs;
    this.#open += 1;
    this.#last = this.#last
      .then(() => (this.#rests() || clock.nowMs() > untilMs ? null : this.#answer(input)))
      .finally(() => (this.#open -= 1));
    return this.#last;
  }

  stop(): void {
    this.#rest(Number.POSITIVE_INFINITY);
  }

  #rest(forMs: number): void {
    this.#restsUntilMs = this.#time.clock.nowMs() + forMs;
    this.#child?.kill('SIGKILL');
    this.#child = null;
  }

  #rests(): boolean {
    return this.#time.clock.nowMs() < this.#restsUntilMs;
  }

  #ask(input: readonly number[]): Promise<Reply> {
    const withinMs = this.#child === null ? loadWithinMs : runWithinMs;
    return inTime(this.#time, withinMs, () => this.#exchange(input)).catch((error: Error) => ({
      problem: error.message,
    }));
  }

  async #answer(input: readonly number[]): Promise<number[] | null> {
    const reply = await this.#ask(input);
    if (this.#rests()) return null;
    if ('problem' in reply) {
      this.#tell(`${reply.problem}; retrying in ${restMs / 60_000} minutes`);
      this.#rest(restMs);
      return null;
    }
    const isSound = (value: number) =>
      Number.isFinite(Math.fround(value)) && (this.#model.task === 'forecast' || (value >= 0 && value <= 1));
    if (reply.output.every(isSound)) return reply.output;
    // It may divide by zero on one series and do well on the others.
    if (!this.#toldNonsense)
      this.#tell('it returned a non-finite value or an invalid probability; such results are ignored');
    this.#toldNonsense = true;
    return null;
  }

  #exchange(input: readonly number[]): Promise<Reply> {
    const { file, sha256, task } = this.#model;
    this.#child ??= fork(new URL(`./process${extname(import.meta.url)}`, import.meta.url), [file, sha256, task], {
      env: {},
      execArgv: [`--wasm-max-mem-pages=${memoryPages}`],
      serialization: 'advanced',
      stdio: 'ignore',
    });
    const child = this.#child;
    for (const event of ['message', 'error', 'exit']) child.removeAllListeners(event);
    return new Promise((resolve, reject) => {
      child.on('message', resolve).on('error', reject);
      child.on('exit', (code, signal) => resolve({ problem: `its process exited (${signal ?? code})` }));
      child.send(input);
    });
  }
}
