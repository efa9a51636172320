import { type ChildProcess, fork } from 'node:child_process';
import { extname } from 'node:path';
import { inferenceTimeoutMs, type OwnModel } from '../../model/prediction/own-model.ts';
import type { TimeSource } from '../system-clock.ts';
import { runWithTimeout } from '../with-timeout.ts';
import type { OnnxReply } from './process.ts';

const loadWithinMs = 60_000;
const runWithinMs = 5_000;
const backoffMs = 600_000;
/** Memory limit of a model process: 512 MiB, in WebAssembly pages. */
const memoryPages = 8_192;

/** An ONNX file with its expected hash. */
interface RunnerFile {
  readonly file: string;
  readonly sha256: string;
  readonly task: OwnModel['task'];
}

/**
 * Runs one ONNX model in a child process. In a thread, its CPU and memory would count against the agent's `ownLimits`
 * and slow the control loop.
 */
export class OnnxRunner {
  readonly #model: RunnerFile;
  readonly #time: TimeSource;
  readonly #onProblem: (problem: string) => void;
  #child: ChildProcess | null = null;
  #last: Promise<number[] | null> = Promise.resolve(null);
  #backoffUntilMs = 0;
  #open = 0;
  #hasReportedInvalid = false;

  constructor(model: RunnerFile, time: TimeSource, onProblem: (problem: string) => void) {
    this.#model = model;
    this.#time = time;
    this.#onProblem = onProblem;
  }

  get isBusy(): boolean {
    return this.#open > 0;
  }

  /**
   * Trial run before first use, on an input of all ones.
   * @returns why the model cannot be used, or null
   */
  async tryOut(inputs: number): Promise<string | null> {
    const reply = await this.#ask(new Array(inputs).fill(1));
    return 'problem' in reply ? reply.problem : null;
  }

  /** Runs inferences sequentially. Requests past their deadline are dropped, so the queue stays bounded. */
  run(input: readonly number[]): Promise<number[] | null> {
    const { clock } = this.#time;
    const untilMs = clock.nowMs() + inferenceTimeoutMs;
    this.#open += 1;
    this.#last = this.#last
      .then(() => (this.#isBackingOff() || clock.nowMs() > untilMs ? null : this.#answer(input)))
      .finally(() => (this.#open -= 1));
    return this.#last;
  }

  stop(): void {
    this.#backOff(Number.POSITIVE_INFINITY);
  }

  #backOff(forMs: number): void {
    this.#backoffUntilMs = this.#time.clock.nowMs() + forMs;
    this.#child?.kill('SIGKILL');
    this.#child = null;
  }

  #isBackingOff(): boolean {
    return this.#time.clock.nowMs() < this.#backoffUntilMs;
  }

  #ask(input: readonly number[]): Promise<OnnxReply> {
    const withinMs = this.#child === null ? loadWithinMs : runWithinMs;
    return runWithTimeout(this.#time, withinMs, () => this.#exchange(input)).catch((error: Error) => ({
      problem: error.message,
    }));
  }

  async #answer(input: readonly number[]): Promise<number[] | null> {
    const reply = await this.#ask(input);
    if (this.#isBackingOff()) return null;
    if ('problem' in reply) {
      this.#onProblem(`${reply.problem}; retrying in ${backoffMs / 60_000} minutes`);
      this.#backOff(backoffMs);
      return null;
    }
    const isValid = (value: number) =>
      Number.isFinite(Math.fround(value)) && (this.#model.task === 'forecast' || (value >= 0 && value <= 1));
    if (reply.output.every(isValid)) return reply.output;
    // Keep the model running: it may divide by zero on one series and work on the others.
    if (!this.#hasReportedInvalid)
      this.#onProblem('it returned a non-finite value or an invalid probability; such results are ignored');
    this.#hasReportedInvalid = true;
    return null;
  }

  #exchange(input: readonly number[]): Promise<OnnxReply> {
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
