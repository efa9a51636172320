import type { EngineCondition } from '../../model/conditions/engine-condition.ts';
import type { FlinkRunDetails } from './api.ts';

const gapMsMax = 120_000;

/** Keeps a rescaled job saturated until it is measured again. Its incident would otherwise close as recovered. */
export class RescaleGap {
  #last: { condition: EngineCondition; parallelism: number; atMs: number } | null = null;

  bridge(
    conditions: EngineCondition[],
    { parallelism, now }: FlinkRunDetails,
    isMeasuring: boolean,
  ): EngineCondition[] {
    const condition = conditions.find(({ kind }) => kind === 'job-saturated');
    if (condition !== undefined) this.#last = { condition, parallelism, atMs: now };
    else if (!isMeasuring) this.#last = null;
    const last = this.#last;
    const isInGap = last !== null && last.parallelism !== parallelism && now - last.atMs < gapMsMax;
    return isInGap ? [...conditions, last.condition] : conditions;
  }
}
