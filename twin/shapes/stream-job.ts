import type { Member, StreamLayout } from '../../model/layout.ts';
import { type Hands, type Process, type Shape, type Standing, standingOf, sumOf } from './shape.ts';

/** Of a job that has not been measured. */
const usualBusyRatio = 0.5;

/** A job that reads for ever. With any of its workers it loses all since its last checkpoint, and reads that again. */
export class StreamJob implements Shape {
  unserved = 0;
  readonly #job: { -readonly [Key in keyof StreamLayout]: StreamLayout[Key] };
  /** Slots that its input keeps busy. */
  readonly #needsSlots: number;
  #wantsSlots: number;
  #deployLeftMs = 0;
  #checkpointAgeMs: number;

  constructor(layout: StreamLayout) {
    this.#job = { ...layout };
    this.#needsSlots = Math.max(0.01, layout.busyRatio ?? usualBusyRatio) * layout.parallelism;
    this.#wantsSlots = layout.parallelism;
    this.#checkpointAgeMs = layout.sinceCheckpointMs;
  }

  readonly hands: Hands = {
    'job.rescale': (_, { params }) => {
      if (!('parallelism' in params) || this.#job.state !== 'running') return false;
      this.#wantsSlots = params.parallelism;
      return true;
    },
    'job.restart': () => this.#hasEnded() && this.#goBack(this.#job.sinceCheckpointMs, 'running'),
    'job.restore': () => this.#goBack(this.#job.sinceSavepointMs, 'running'),
    'job.stop': () => {
      if (this.#job.state !== 'running' || this.#job.checkpointEveryMs === null) return false;
      this.#job.sinceSavepointMs = 0;
      return this.#goBack(0, 'stopped');
    },
  };

  advance(processes: readonly Process[], dtMs: number, loadFactor: number): void {
    const job = this.#job;
    const standing = standingOf(processes, job);
    job.behindMs += dtMs;
    if (job.coordinator !== null && !standing.works(job.coordinator) && !this.#hasEnded())
      this.#goBack(job.sinceCheckpointMs, 'failed');
    if (job.state === 'running') this.#schedule(standing, dtMs);
    const reads = job.state === 'running' && job.runsOn.length > 0 && this.#deployLeftMs <= 0;
    if (reads) {
      // Back-pressure: all go at the pace of the slowest.
      const speed = Math.min(...job.runsOn.map((member) => processes[member]!.speed));
      this.#read((speed * job.parallelism) / (this.#needsSlots * loadFactor), dtMs);
    }
    this.unserved = !reads || job.behindMs > job.lateAfterMs ? 1 : 0;
  }

  /** Its engine starts it again and again, from a checkpoint that has the trouble in it. */
  fail(): void {
    this.#goBack(this.#job.sinceCheckpointMs, 'looping');
  }

  layout(): StreamLayout {
    return { ...this.#job };
  }

  #schedule({ works, isGivenUp }: Standing, dtMs: number): void {
    const job = this.#job;
    this.#deployLeftMs -= dtMs;
    if (!job.runsOn.every(works)) this.#goBack(job.sinceCheckpointMs, 'running');
    const workers = [...job.slots.keys()].filter((member) => job.slots[member]! > 0);
    // It is deployed to the dead again and again, until they are given up.
    if (!workers.every((member) => works(member) || isGivenUp(member))) return;
    const slotsOf = (members: readonly Member[]) => sumOf(members.map((member) => job.slots[member]!));
    const living = workers.filter(works);
    const parallelism = Math.min(this.#wantsSlots, slotsOf(living));
    if (parallelism < job.parallelismMin || (job.runsOn.length > 0 && parallelism === job.parallelism)) return;
    this.#goBack(job.sinceCheckpointMs, 'running');
    job.runsOn = living.filter((_, i) => slotsOf(living.slice(0, i)) < parallelism);
    job.parallelism = parallelism;
    this.#deployLeftMs = job.deployMs;
  }

  /** @param pace times as fast as its input comes */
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

  #goBack(byMs: number, state: StreamLayout['state']): true {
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
