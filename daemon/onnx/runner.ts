import { type ChildProcess, fork } from 'node:child_process';
import { createHash } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { extname } from 'node:path';
import type { Inference } from '../../agent/ports.ts';
import type { Config } from '../../config/config.ts';
import { answerWithinMs, type OwnModel, symptomOrder } from '../../model/own-model.ts';
import { inTime } from '../in-time.ts';
import type { Time } from '../system-clock.ts';
import type { Reply } from './process.ts';
import { hasOnnxRuntime, onnxRuntimeMissing } from './runtime.ts';

const loadWithinMs = 60_000;
const runWithinMs = 5_000;
const restMs = 600_000;
/** 512 MiB. */
const memoryPages = 8_192;

export interface OpenModels extends Inference {
  readonly models: readonly OwnModel[];
  close(): void;
}

/** Starts people's own models. Whatever is wrong with one is told, and keeps nothing else from running. */
export async function openOwnModels(
  configured: Config['models'],
  time: Time,
  onProblem: (problem: string) => void,
): Promise<OpenModels> {
  const runners = new Map<string, Runner>();
  const lacksRuntime = configured.length > 0 && !hasOnnxRuntime();
  if (lacksRuntime) onProblem(`${onnxRuntimeMissing.says}; ${onnxRuntimeMissing.fix}`);
  for (const { file, ...given } of lacksRuntime ? [] : configured) {
    const tell = (problem: string) => onProblem(`${given.name} (${file}): ${problem}`);
    const sha256 = await digestOf(file).catch((error: Error) => void tell(error.message));
    if (sha256 === undefined) continue;
    const inputs = given.task === 'forecast' ? given.minutes : symptomOrder.length;
    const model = { ...given, name: `${given.name}@${sha256.slice(0, 8)}`, inputs };
    runners.set(model.name, new Runner(model, [file, sha256, model.task], time, tell));
  }
  // So that a file that does not fit is told now, and not when there is history enough for it.
  for (const runner of runners.values()) void runner.run(new Array(runner.model.inputs).fill(1));
  return {
    models: [...runners.values()].map(({ model }) => model),
    infer: (model, input, done) => void runners.get(model)!.run(input).then(done),
    close() {
      for (const runner of runners.values()) runner.rest(Number.POSITIVE_INFINITY);
    },
  };
}

async function digestOf(file: string): Promise<string> {
  const hash = createHash('sha256');
  for await (const chunk of createReadStream(file)) hash.update(chunk);
  return hash.digest('hex');
}

/** One model in a process of its own: what a thread uses would count against `ownLimits`, which slow the tick. */
class Runner {
  readonly model: OwnModel;
  readonly #args: readonly string[];
  readonly #time: Time;
  readonly #tell: (problem: string) => void;
  #child: ChildProcess | null = null;
  #last: Promise<number[] | null> = Promise.resolve(null);
  #restsUntilMs = 0;
  #toldNonsense = false;

  constructor(model: OwnModel, args: readonly string[], time: Time, tell: (problem: string) => void) {
    this.model = model;
    this.#args = args;
    this.#time = time;
    this.#tell = tell;
  }

  /** One after the other. What nobody waits for any more is dropped, so that no queue grows. */
  run(input: readonly number[]): Promise<number[] | null> {
    const { clock } = this.#time;
    const untilMs = clock.nowMs() + answerWithinMs;
    this.#last = this.#last.then(() => (this.#rests() || clock.nowMs() > untilMs ? null : this.#answer(input)));
    return this.#last;
  }

  rest(forMs: number): void {
    this.#restsUntilMs = this.#time.clock.nowMs() + forMs;
    this.#child?.kill('SIGKILL');
    this.#child = null;
  }

  #rests(): boolean {
    return this.#time.clock.nowMs() < this.#restsUntilMs;
  }

  async #answer(input: readonly number[]): Promise<number[] | null> {
    const withinMs = this.#child === null ? loadWithinMs : runWithinMs;
    const reply = await inTime(this.#time, withinMs, () => this.#exchange(input)).catch((error: Error) => ({
      problem: error.message,
    }));
    if (this.#rests()) return null;
    if ('problem' in reply) {
      this.#tell(`${reply.problem}; it is tried again in ${restMs / 60_000} minutes`);
      this.rest(restMs);
      return null;
    }
    const isSound = (value: number) =>
      Number.isFinite(Math.fround(value)) && (this.model.task === 'forecast' || (value >= 0 && value <= 1));
    if (reply.output.every(isSound)) return reply.output;
    // It may divide by zero on one series and do well on the others.
    if (!this.#toldNonsense) this.#tell('it gave what is not finite, or no probability; such answers are left out');
    this.#toldNonsense = true;
    return null;
  }

  #exchange(input: readonly number[]): Promise<Reply> {
    this.#child ??= fork(new URL(`./process${extname(import.meta.url)}`, import.meta.url), this.#args, {
      env: {},
      execArgv: [`--wasm-max-mem-pages=${memoryPages}`],
      serialization: 'advanced',
      stdio: 'ignore',
    });
    const child = this.#child;
    for (const event of ['message', 'error', 'exit']) child.removeAllListeners(event);
    return new Promise((resolve, reject) => {
      child.on('message', resolve).on('error', reject);
      child.on('exit', (code, signal) => resolve({ problem: `its process ended (${signal ?? code})` }));
      child.send(input);
    });
  }
}
