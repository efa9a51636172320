import { phrase } from '../../model/messages/language.ts';
import { templated } from '../../model/statement.ts';
import { minuteMs } from '../../model/time.ts';
import type { FlinkRunDetails } from './api.ts';
import { type FlinkFinding, restartLoopFinding } from './conditions.ts';
import { loopEndsAfterMs } from './job-faults.ts';

const steadyMsMax = 30 * minuteMs;

/**
 * Keeps the incident of a restart loop open until the job has run steadily. A checkpoint or a long delay between two
 * restarts ends `job-looping`, and must: that justifies restoring a savepoint, and this finding does not.
 */
export class LoopRecovery {
  #unsteadyAtMs: number | null = null;

  observe(isLooping: boolean, state: string, run: FlinkRunDetails): FlinkFinding | null {
    const [last, previous] = run.failures.filter(({ isOwn }) => isOwn);
    if (last === undefined || (!isLooping && this.#unsteadyAtMs === null)) return null;
    this.#unsteadyAtMs = Math.max(this.#unsteadyAtMs ?? 0, state === 'RESTARTING' ? run.now : last.atMs);
    const steadyMs = Math.max(loopEndsAfterMs, Math.min(steadyMsMax, 2 * (last.atMs - (previous ?? last).atMs)));
    if (!isLooping && run.now - this.#unsteadyAtMs >= steadyMs) this.#unsteadyAtMs = null;
    if (isLooping || this.#unsteadyAtMs === null) return null;
    return {
      type: 'flink-frequent-restarts',
      advice: phrase('The cause is unknown; the job’s exception history has the stack trace'),
      ...restartLoopFinding(run),
      summary: templated(
        phrase('It was in a restart loop and has not yet run steadily; it last failed with {0}'),
        last.root,
      ),
    };
  }
}
