import type { IntegrationStateStore } from '../../agent/ports.ts';
import type { EngineCondition } from '../../model/conditions/engine-condition.ts';
import type { FlinkCluster, FlinkRunDetails } from './api.ts';
import { isFlinkApplicationMode } from './deployment.ts';
import { type FlinkRunSummary, hasRunEnded } from './runs.ts';

/** The last run of a job that was seen with state. */
interface StatefulRun {
  readonly run: string;
  readonly seenAtMs: number;
  readonly checkpoint: { readonly id: number; readonly path: string } | null;
  /**
   * Set only if this run started without the job's state. It is the path of the checkpoint that the run should have
   * resumed from.
   */
  readonly lost?: string;
  /**
   * The spec revision that started this run. Set only with `upgradeMode: stateless`, in which a new revision is
   * expected to drop the state.
   */
  readonly revision?: string | undefined;
}

/** Flink lists an ended job for an hour, so a job that disappears sooner was lost rather than stopped. */
export const lostJobWindowMs = 50 * 60_000;
/**
 * How long a job's last stateful run is remembered. A week, because a JobManager restart may wait a whole weekend for
 * approval.
 */
const retentionMs = 7 * 24 * 3_600_000;
/** Flink caches checkpoint statistics for 3 s, so a job that just started may not show its restore yet. */
const settledMs = 5_000;
const writeEveryMs = 60_000;

const keyOf = (listed: FlinkRunSummary): string => `${listed.jid}@${listed['start-time']}`;

/** Detects a job that restarted without state after its JobManager lost the previous run. */
export class StateLossDetector {
  readonly #store: IntegrationStateStore;
  readonly #jobs: Map<string, StatefulRun>;
  #written = { digest: '[]', atMs: 0 };

  constructor(store: IntegrationStateStore) {
    this.#store = store;
    this.#jobs = new Map(store.read() as [string, StatefulRun][] | null);
  }

  /**
   * Returns a `job-state-lost` condition if the job restarted without its state. The condition clears when the job
   * resumes from saved state, is stopped, or gets a new savepoint.
   */
  observe(
    id: string,
    listed: FlinkRunSummary,
    run: FlinkRunDetails,
    cluster: FlinkCluster,
    statelessRevision?: string,
  ): EngineCondition[] {
    const before = this.#jobs.get(id);
    const isSettled = listed.state === 'RUNNING' && run.now - (listed['last-modification'] ?? 0) >= settledMs;
    const isSameRun = before?.run === keyOf(listed);
    if (hasRunEnded(listed) && !(listed.state === 'FAILED' && isFlinkApplicationMode(cluster))) this.#jobs.delete(id);
    else if (isSettled) {
      const isUpgrade = statelessRevision !== undefined && statelessRevision !== before?.revision;
      const lost = isSameRun ? before.lost : before && !isUpgrade ? lostBy(before, listed, run, cluster) : undefined;
      const revision = isSameRun ? before.revision : statelessRevision;
      const checkpoint = checkpointOf(run) ?? (isSameRun ? before.checkpoint : null);
      const isLost = lost !== undefined && run.latest.savepoint == null;
      this.#jobs.set(id, { run: keyOf(listed), seenAtMs: run.now, checkpoint, revision, ...(isLost && { lost }) });
    }
    const detail = this.#jobs.get(id)?.lost;
    return detail === undefined ? [] : [{ kind: 'job-state-lost', entity: { kind: 'job', id }, detail }];
  }

  /** Saves the tracked runs; call once per poll. If only checkpoints changed, it writes at most once a minute. */
  persist(nowMs: number): void {
    for (const [id, { seenAtMs }] of this.#jobs) if (nowMs - seenAtMs > retentionMs) this.#jobs.delete(id);
    const digest = JSON.stringify([...this.#jobs].map(([id, one]) => [id, one.run, one.lost, one.checkpoint === null]));
    if (
      digest === this.#written.digest &&
      (this.#jobs.size === 0 || Math.abs(nowMs - this.#written.atMs) < writeEveryMs)
    )
      return;
    this.#written = { digest, atMs: nowMs };
    this.#store.write([...this.#jobs]);
  }
}

/** A checkpoint of zero bytes shows that the job has no state to lose. */
export const isStatelessRun = ({ latest }: FlinkRunDetails): boolean => latest.completed?.state_size === 0;

function checkpointOf(run: FlinkRunDetails): StatefulRun['checkpoint'] {
  const last = run.latest.completed ?? run.latest.restored;
  return last == null || isStatelessRun(run) ? null : { id: last.id, path: last.external_path ?? `#${last.id}` };
}

function lostBy(
  before: StatefulRun,
  listed: FlinkRunSummary,
  { latest: { restored } }: FlinkRunDetails,
  cluster: FlinkCluster,
): string | undefined {
  const { checkpoint, seenAtMs } = before;
  // No state was lost if the run resumed from a savepoint, or from the last known checkpoint or a newer one. A lower
  // checkpoint id does mean loss: the run started empty, and its checkpoint numbering began again.
  if (restored != null && (restored.is_savepoint || restored.id >= (checkpoint?.id ?? 0))) return undefined;
  const gapMs = listed['start-time'] - seenAtMs;
  const hasVanished = !cluster.listed.some((one) => keyOf(one) === before.run);
  const isSuccessor = gapMs > 0 && (gapMs < lostJobWindowMs || isFlinkApplicationMode(cluster));
  return hasVanished && isSuccessor ? (before.lost ?? checkpoint?.path) : undefined;
}
