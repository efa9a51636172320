import { flinkChangeDeadlineMinutes } from '../../shared/flink-reconciliation.ts';
import type { FlinkResourceHistory } from './managed-job.ts';
import { type FlinkResource, hasPendingSpec } from './resources.ts';

const changeWithinMs = flinkChangeDeadlineMinutes * 60_000;
/**
 * How long a failed run is counted among a job's attempts. A Flink session cluster lists ended runs for the same time.
 */
const failuresCountForMs = 3_600_000;

interface TrackedResource {
  readonly changingSinceMs: number | null;
  /** When each failed run was last seen. */
  readonly failures: ReadonlyMap<string, number>;
}

/** Tracks each Flink resource over time, since its status shows only the current state. */
export class FlinkResourceHistoryTracker {
  #seen = new Map<string, TrackedResource>();
  #nowMs = 0;

  observe(resources: readonly FlinkResource[], nowMs: number): void {
    const next = (resource: FlinkResource): TrackedResource => {
      const before = this.#seen.get(resource.metadata.uid);
      const { state, jobId, startTime } = resource.status.jobStatus ?? {};
      const failures = new Map([...(before?.failures ?? [])].filter(([, atMs]) => nowMs - atMs < failuresCountForMs));
      if (state === 'FAILED') failures.set(`${jobId}@${startTime}`, nowMs);
      return { failures, changingSinceMs: hasPendingSpec(resource) ? (before?.changingSinceMs ?? nowMs) : null };
    };
    this.#seen = new Map(resources.map((one) => [one.metadata.uid, next(one)]));
    this.#nowMs = nowMs;
  }

  /**
   * Returns a resource's recent failures, and whether a change to it is in progress.
   * @param deployment the FlinkDeployment that a session job runs in; upgrading it also interrupts the job
   */
  of(resource: FlinkResource, deployment = resource): FlinkResourceHistory {
    const [own, cluster] = [resource, deployment].map(({ metadata }) => this.#seen.get(metadata.uid));
    const sinceMs = own?.changingSinceMs ?? cluster?.changingSinceMs ?? null;
    return {
      change: sinceMs === null ? 'none' : this.#nowMs - sinceMs < changeWithinMs ? 'under-way' : 'overdue',
      failures: own?.failures.size ?? 0,
    };
  }
}
