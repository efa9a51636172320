import type { History } from './managed-job.ts';
import { type FlinkResource, isChanging } from './resources.ts';

/** Three times the time that Flink allows a savepoint by default. */
const changeWithinMs = 30 * 60_000;
/** As long as a session cluster lists a failed run. */
const failuresCountForMs = 3_600_000;

interface Seen {
  readonly changingSinceMs: number | null;
  /** When each run that has failed was last seen. */
  readonly failures: ReadonlyMap<string, number>;
}

/** The status of a resource shows only the present: this follows each over time. */
export class Histories {
  #seen = new Map<string, Seen>();
  #nowMs = 0;

  see(resources: readonly FlinkResource[], nowMs: number): void {
    const next = (resource: FlinkResource): Seen => {
      const before = this.#seen.get(resource.metadata.uid);
      const { state, jobId, startTime } = resource.status.jobStatus ?? {};
      const failures = new Map([...(before?.failures ?? [])].filter(([, atMs]) => nowMs - atMs < failuresCountForMs));
      if (state === 'FAILED') failures.set(`${jobId}@${startTime}`, nowMs);
      return { failures, changingSinceMs: isChanging(resource) ? (before?.changingSinceMs ?? nowMs) : null };
    };
    this.#seen = new Map(resources.map((one) => [one.metadata.uid, next(one)]));
    this.#nowMs = nowMs;
  }

  /** @param deployment of a session job, whose upgrade interrupts the job as well */
  of(resource: FlinkResource, deployment = resource): History {
    const [own, cluster] = [resource, deployment].map(({ metadata }) => this.#seen.get(metadata.uid));
    const sinceMs = own?.changingSinceMs ?? cluster?.changingSinceMs ?? null;
    return {
      change: sinceMs === null ? 'none' : this.#nowMs - sinceMs < changeWithinMs ? 'under-way' : 'overdue',
      failures: own?.failures.size ?? 0,
    };
  }
}
