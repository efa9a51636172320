import { type ChildProcess, fork } from 'node:child_process';
import { homedir } from 'node:os';
import { join } from 'node:path';

type Answer<Result> = { result: Result } | { error: NodeJS.ErrnoException };

/** Both heaps trade memory for CPU. Every core has a job, so V8's helper threads do not pay. */
const v8Flags = ['--min-semi-space-size=64', '--no-parallel-scavenge', '--invocation-count-for-turbofan=30000'];

const startChild = (file: string, nodeOptions: readonly string[]): ChildProcess =>
  fork(file, {
    execArgv: [...process.execArgv, ...v8Flags, ...nodeOptions],
    env: {
      NODE_COMPILE_CACHE: join(homedir(), '.cache/homeostat/replay'),
      GOGC: '400',
      GOMAXPROCS: '1',
      ...process.env,
    },
  });

function ask<Result>(child: ChildProcess, job: { readonly name: string }): Promise<Result> {
  return new Promise((resolve, reject) => {
    const onExit = () => reject(new Error(`${job.name}: the replay exited with ${child.signalCode ?? child.exitCode}`));
    child.once('exit', onExit).once('message', (answer: Answer<Result>) => {
      child.off('exit', onExit);
      if ('result' in answer) resolve(answer.result);
      else reject(Object.assign(new Error(), answer.error));
    });
    child.send(job, (error) => error && reject(error));
  });
}

/** Called by the file that a pool starts. */
export function serveJobs<Job extends { readonly name: string }>(run: (job: Job) => unknown): void {
  process.on('message', async (job: Job) => {
    try {
      process.send?.({ result: await run(job) });
    } catch (caught) {
      const error = caught as NodeJS.ErrnoException;
      process.send?.({ error: { ...error, message: `${job.name}: ${error.message}` } });
    }
  });
}

/** A replay replaces its process's clock, so jobs run in processes. These are kept, since they are slow to warm up. */
export class ProcessPool<Job extends { readonly name: string }, Result> implements Disposable {
  readonly #children: ChildProcess[] = [];
  readonly #size: number;
  readonly #start: () => ChildProcess;

  constructor(file: string, size: number, nodeOptions: readonly string[] = []) {
    this.#size = size;
    this.#start = () => startChild(file, nodeOptions);
  }

  /**
   * Begins with the last job, so put the longest there.
   * @returns the results in the order of `jobs`
   */
  async run(jobs: readonly Job[], onResult?: (result: Result, job: Job) => void): Promise<Result[]> {
    while (this.#children.length < Math.min(this.#size, jobs.length)) this.#children.push(this.#start());
    const results: Result[] = [];
    const waiting = [...jobs.entries()].reverse().values();
    const lanes = this.#children.map(async (child) => {
      for (const [index, job] of waiting) {
        const result = await ask<Result>(child, job);
        results[index] = result;
        onResult?.(result, job);
      }
    });
    for (const lane of await Promise.allSettled(lanes)) if (lane.status === 'rejected') throw lane.reason;
    return results;
  }

  [Symbol.dispose](): void {
    for (const child of this.#children) if (child.connected) child.disconnect();
  }
}

export function failureText(error: unknown): string {
  const { message, code, syscall, path } = error as NodeJS.ErrnoException;
  return code === 'ENOENT' && syscall?.startsWith('spawn') ? `${path} is not on PATH; install it` : message;
}
