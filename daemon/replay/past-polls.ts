import type { Collector, SteppedTimeRange } from '../../agent/ports.ts';
import type { Observation } from '../../model/observation.ts';
import { SimulationKernel } from '../../sim/twin/kernel/kernel.ts';
import type { IntegrationPorts } from '../open-integrations.ts';
import { PendingWork } from './pending-work.ts';

export interface SourceBatch {
  readonly source: string;
  readonly observations: readonly Observation[];
  /** It came through the API, and not from a collector. */
  readonly isPushed?: boolean;
}

/** What the collectors emitted and reported at one step. */
export interface PastPoll {
  readonly atMs: number;
  readonly batches: readonly SourceBatch[];
  readonly problems: readonly string[];
  /** Why a server could not be read, so that the step is incomplete. */
  readonly failure: string | undefined;
}

/** Runs the daemon's collectors on a clock in the past. They must be opened with `ports`. */
export class PastPolls {
  readonly ports: IntegrationPorts;
  readonly #steps: SteppedTimeRange;
  readonly #kernel: SimulationKernel;
  readonly #pending = new PendingWork();
  #isUnreadable = false;

  constructor(steps: SteppedTimeRange, signal: AbortSignal) {
    this.#steps = steps;
    this.#kernel = new SimulationKernel(steps.fromMs);
    const onUnreadable = () => {
      this.#isUnreadable = true;
    };
    this.ports = {
      clock: this.#kernel,
      timer: this.#kernel,
      // A limit for each minute means nothing on a virtual clock.
      calls: { perMinute: Infinity, take: () => true, used: () => 0 },
      past: { track: this.#pending.track, steps, signal, onUnreadable },
    };
  }

  async *of(collectors: readonly Collector[]): AsyncGenerator<PastPoll> {
    const batches: SourceBatch[] = [];
    const problems: string[] = [];
    const stop = () => {
      for (const collector of collectors) collector.stop();
    };
    for (const collector of collectors)
      collector.start(
        (observations) => void batches.push({ source: collector.name, observations }),
        (problem) => void problems.push(problem),
      );
    this.ports.past?.signal?.addEventListener('abort', stop);
    try {
      for (let atMs = this.#steps.fromMs; atMs < this.#steps.toMs; atMs += this.#steps.stepMs) {
        this.#kernel.runUntilMs(atMs);
        await this.#pending.settled();
        // A collector reports no problem if it got round a refusal, as by splitting its query.
        const failure = this.#isUnreadable ? problems[0] : undefined;
        this.#isUnreadable = false;
        yield { atMs, batches: batches.splice(0), problems: problems.splice(0), failure };
      }
    } finally {
      stop();
    }
  }
}
