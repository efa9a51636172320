import type { MemberIndex, StreamLayout } from '../../../model/cluster/layout.ts';
import { sum } from '../../../model/statistics.ts';
import {
  type DataPlacementSimulation,
  type LayoutActionHandlers,
  type MemberLiveness,
  memberLivenessOf,
  type SimulatedMemberProcess,
} from './layout-model.ts';

/** Assumed fraction of time that a job's tasks are busy, if it was not measured. */
const defaultBusyRatio = 0.5;

/** Models a streaming job. Losing any worker rewinds it to its last checkpoint, from which it reprocesses its input. */
export class StreamJobModel implements DataPlacementSimulation {
  unserved = 0;
  readonly #job: { -readonly [Key in keyof StreamLayout]: StreamLayout[Key] };
  /** Number of task slots needed to keep up with the job's input. */
  readonly #needsSlots: number;
  #wantsSlots: number;
  #deployLeftMs = 0;
  #checkpointAgeMs: number;

  constructor(layout: StreamLayout) {
    this.#job = { ...layout };
    this.#needsSlots = Math.max(0.01, layout.busyRatio ?? defaultBusyRatio) * layout.parallelism;
    this.#wantsSlots = layout.parallelism;
    this.#checkpointAgeMs = layout.sinceCheckpointMs;
  }

  readonly actions: LayoutActionHandlers = {
    'job.rescale': (_, { params }) => {
      if (!('parallelism' in params) || this.#job.state !== 'running') return false;
      this.#wantsSlots = params.parallelism;
      return true;
    },
    'job.restart': () => this.#hasEnded() && this.#rewind(this.#job.sinceCheckpointMs, 'running'),
    'job.restore': () => this.#rewind(this.#job.sinceSavepointMs, 'running'),
    'job.stop': () => {
      if (this.#job.state !== 'running' || this.#job.checkpointEveryMs === null) return false;
      this.#job.sinceSavepointMs = 0;
      return this.#rewind(0, 'stopped');
    },
  };

  advance(processes: readonly SimulatedMemberProcess[], dtMs: number, loadFactor: number): void {
    const job = this.#job;
    const liveness = memberLivenessOf(processes, job);
    job.behindMs += dtMs;
    if (job.coordinator !== null && !liveness.works(job.coordinator) && !this.#hasEnded())
      this.#rewind(job.sinceCheckpointMs, 'failed');
    if (job.state === 'running') this.#schedule(liveness, dtMs);
    const reads = job.state === 'running' && job.runsOn.length > 0 && this.#deployLeftMs <= 0;
    if (reads) {
      // Back-pressure: all tasks run at the speed of the slowest.
      const speed = Math.min(...job.runsOn.map((member) => processes[member]!.speed));
      this.#read((speed * job.parallelism) / (this.#needsSlots * loadFactor), dtMs);
    }
    this.unserved = !reads || job.behindMs > job.lateAfterMs ? 1 : 0;
  }

  /** Simulates an internal error: the job keeps restarting from a checkpoint that reproduces the fault. */
  fail(): void {
    this.#rewind(this.#job.sinceCheckpointMs, 'looping');
  }

  layout(): StreamLayout {
    return { ...this.#job };
  }

  #schedule({ works, isGivenUp }: MemberLiveness, dtMs: number): void {
    const job = this.#job;
    this.#deployLeftMs -= dtMs;
    if (!job.runsOn.every(works)) this.#rewind(job.sinceCheckpointMs, 'running');
    const workers = [...job.slots.keys()].filter((member) => job.slots[member]! > 0);
    // Deployment to dead workers keeps failing until the engine declares them dead.
    if (!workers.every((member) => works(member) || isGivenUp(member))) return;
    const slotsOf = (members: readonly MemberIndex[]) => sum(members.map((member) => job.slots[member]!));
    const living = workers.filter(works);
    const parallelism = Math.min(this.#wantsSlots, slotsOf(living));
    if (parallelism < job.parallelismMin || (job.runsOn.length > 0 && parallelism === job.parallelism)) return;
    this.#rewind(job.sinceCheckpointMs, 'running');
    job.runsOn = living.filter((_, i) => slotsOf(living.slice(0, i)) < parallelism);
    job.parallelism = parallelism;
    this.#deployLeftMs = job.deployMs;
  }

  /**
   * Processes input for `dtMs`, and takes a checkpoint if one is due.
   * @param pace processing rate relative to the input rate
   */
  #read(pace: number, dtMs: number): void {
    const job = this.#job;
    const readMs = Math.min(job.behindMs, pace * dtMs);
    job.busyRatio = readMs / (pace * dtMs);
    job.behindMs -= readMs;
    job.sinceCheckpointMs += readMs;
    job.sinceSavepointMs += readMs;
    this.#checkpointAgeMs += dtMs;
    if (job.checkpointEveryMs === null || this.#checkpointAgeMs < job.checkpointEveryMs) return;
    job.sinceCheckpointMs = 0;
    this.#checkpointAgeMs = 0;
  }

  #rewind(byMs: number, state: StreamLayout['state']): true {
    const job = this.#job;
    job.behindMs += byMs;
    job.sinceSavepointMs = Math.max(0, job.sinceSavepointMs - byMs);
    Object.assign(job, { state, sinceCheckpointMs: 0, runsOn: [], busyRatio: null });
    return true;
  }

  #hasEnded(): boolean {
    return this.#job.state === 'failed' || this.#job.state === 'stopped';
  }
}
