import { availableParallelism } from 'node:os';
import { extname } from 'node:path';
import { setFlagsFromString } from 'node:v8';
import { parentPort, Worker } from 'node:worker_threads';

/*
 * Runs independent tasks on worker threads. Results come back in task order, so the number of threads affects only the
 * run time.
 */

interface TaskMessage<Task> {
  readonly index: number;
  readonly task: Task;
}

interface ResultMessage<Result> {
  readonly index: number;
  readonly result: Result;
}

/** The URL of a worker file next to the given module, with the same extension (source or compiled). */
export function siblingWorkerUrl(moduleUrl: string, name: string): URL {
  return new URL(`./${name}${extname(moduleUrl)}`, moduleUrl);
}

/**
 * Runs every task on a pool of threads.
 * @param shared passed to every thread once, as its `workerData`
 * @param onResult called as results come in, in no particular order
 * @throws the first error of any thread, after terminating the others
 */
export async function runOnWorkerPool<Task, Result>(
  file: URL,
  shared: unknown,
  tasks: readonly Task[],
  onResult: (result: Result) => void,
): Promise<Result[]> {
  // Each new fault invalidates optimized code, and V8's slowest compiler would take a quarter of the CPU time. Keep it
  // for the hottest functions. Every core has a worker, so parallel garbage collection only adds overhead.
  setFlagsFromString('--invocation-count-for-turbofan=30000');
  setFlagsFromString('--no-parallel-scavenge');
  const results: Result[] = [];
  const threads = Array.from(
    { length: Math.min(availableParallelism(), tasks.length) },
    () => new Worker(file, { workerData: shared }),
  );
  let next = 0;
  const work = (thread: Worker) =>
    new Promise<void>((resolve, reject) => {
      const sendNext = () => {
        const index = next++;
        if (index < tasks.length) thread.postMessage({ index, task: tasks[index]! } satisfies TaskMessage<Task>);
        else resolve();
      };
      thread.once('error', reject);
      thread.on('message', ({ index, result }: ResultMessage<Result>) => {
        results[index] = result;
        onResult(result);
        sendNext();
      });
      sendNext();
    });
  try {
    await Promise.all(threads.map(work));
  } finally {
    await Promise.all(threads.map((thread) => thread.terminate()));
  }
  return results;
}

/** Called once in a worker file: runs tasks until the pool terminates the thread. */
export function serveWorkerPoolTasks<Task, Result>(perform: (task: Task) => Result): void {
  parentPort!.on('message', ({ index, task }: TaskMessage<Task>) => {
    parentPort!.postMessage({ index, result: perform(task) } satisfies ResultMessage<Result>);
  });
}
