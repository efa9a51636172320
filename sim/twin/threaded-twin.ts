import { extname } from 'node:path';
import { Worker } from 'node:worker_threads';
import type { Twin } from '../../agent/ports.ts';
import type { Plan, Rehearsal } from '../../model/plan.ts';
import type { ClusterSnapshot } from '../../model/simulation/cluster-snapshot.ts';
import { statement } from '../../model/statement.ts';

export interface TwinRequest {
  readonly number: number;
  readonly plans: readonly Plan[];
  readonly snapshot: ClusterSnapshot;
}

export interface TwinReply {
  readonly number: number;
  readonly rehearsals: readonly Rehearsal[];
}

/**
 * Rehearses in a worker thread, so that the control loop never waits for it. If the thread fails, pending requests get
 * `cannot-rehearse`, and the next request starts a new thread.
 */
export function threadedTwin(): Twin {
  const waiting = new Map<number, { plans: readonly Plan[]; done: (rehearsals: readonly Rehearsal[]) => void }>();
  let thread: Worker | null = null;
  let asked = 0;
  const failed = (error: Error) => {
    thread = null;
    for (const { plans, done } of waiting.values())
      done(plans.map(() => ({ status: 'cannot-rehearse', why: statement('twin-failed', { detail: error.message }) })));
    waiting.clear();
  };
  const start = () => {
    const worker = new Worker(new URL(`./worker${extname(import.meta.url)}`, import.meta.url), {
      resourceLimits: { maxYoungGenerationSizeMb: 6 },
    });
    worker.on('error', failed);
    worker.on('message', ({ number, rehearsals }: TwinReply) => {
      waiting.get(number)?.done(rehearsals);
      waiting.delete(number);
    });
    // Do not let the worker keep the daemon alive. This must come after adding listeners, which would undo `unref`.
    worker.unref();
    return worker;
  };
  return {
    rehearse(plans, snapshot, done) {
      const number = asked++;
      waiting.set(number, { plans, done });
      thread ??= start();
      thread.postMessage({ number, plans, snapshot } satisfies TwinRequest);
    },
  };
}
