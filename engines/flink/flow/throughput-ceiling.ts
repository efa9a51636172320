import { clearThroughputGainRatio } from '../../../model/capacity/throughput.ts';
import { phrase } from '../../../model/messages/language.ts';
import { templated } from '../../../model/statement.ts';
import { dayMs } from '../../../model/time.ts';
import type { FlinkFinding } from '../conditions.ts';
import type { VertexSample } from './sample.ts';

interface Reading extends Pick<VertexSample, 'id' | 'name' | 'parallelism'> {
  readonly perS: number;
  readonly atMs: number;
}

/** Finds a limit outside the job that no thread dump shows: a saturated vertex was no faster when it had more subtasks. */
export class ThroughputCeiling {
  #widest: Reading | null = null;

  /** @param now of the saturated vertex */
  observe(now: Reading): FlinkFinding | null {
    const widest = this.#widest;
    if (widest?.id !== now.id || now.parallelism >= widest.parallelism || now.atMs - widest.atMs > dayMs) {
      this.#widest = now;
      return null;
    }
    const tolerance = clearThroughputGainRatio * Math.min(1, widest.parallelism / now.parallelism - 1);
    if (!(Math.abs(widest.perS / now.perS - 1) <= tolerance)) return null;
    return {
      type: 'flink-slow-sink',
      summary: templated(
        phrase('{0} takes {1} records/s, and took no more at parallelism {2}: its subtasks share a limit'),
        now.name,
        Number(now.perS.toPrecision(2)),
        widest.parallelism,
      ),
      advice: phrase(
        'Check the capacity and the quotas of the system that this operator calls; a rescale does not help',
      ),
    };
  }
}
