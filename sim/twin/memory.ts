import type { Inventory } from '../../model/inventory.ts';
import { median, pairwiseSlopes } from '../../model/statistics.ts';
import type { TwinInstance } from './flow-model.ts';
import type { TwinMetricHistory } from './history.ts';

/** Growth is fitted over 5, 2 and 1 min, because growth that has just begun shows only in the shortest window. */
const growthSteps = [30, 12, 6] as const;
/** Memory growth slower than 10 % of the limit in two hours (720 steps of 10 s) is treated as noise. */
const slowSteps = 720;
/** Slopes within this share of each other count as equal. */
const alikeShare = 0.2;
/** A process is assumed to have restarted if its memory drops below this fraction of the previous sample. */
const restartShare = 0.8;

type Memory = Pick<
  TwinInstance,
  'memoryBytes' | 'baseBytes' | 'growthPerStep' | 'growthSdPerStep' | 'healthyGrowthPerStep'
>;

/** Estimates each instance's current memory usage, its growth rate, and its usage after a restart. */
export function estimateInstanceMemory(inventory: Inventory, history: TwinMetricHistory): ReadonlyMap<string, Memory> {
  const own = new Map(
    inventory.instances.map(({ id, memoryLimitBytes }) => [id, measured(id, memoryLimitBytes, history)] as const),
  );
  const workloads = Map.groupBy(inventory.instances, ({ workloadId }) => workloadId);
  const healthy = new Map(
    [...workloads].map(([workloadId, peers]) => {
      const known = peers.map(({ id }) => own.get(id)!).filter(({ memoryBytes }) => !Number.isNaN(memoryBytes));
      const growth = median(known.map(({ growthPerStep }) => growthPerStep));
      const base = median(known.map(({ lowest }) => lowest));
      return [workloadId, { growth: Number.isNaN(growth) ? 0 : growth, base: Number.isNaN(base) ? 0 : base }] as const;
    }),
  );
  return new Map(
    inventory.instances.map(({ id, workloadId }) => {
      const { lowest, ...rest } = own.get(id)!;
      const { growth, base } = healthy.get(workloadId)!;
      return [
        id,
        {
          ...rest,
          baseBytes: Number.isNaN(lowest) ? base : Math.min(lowest, base || lowest),
          healthyGrowthPerStep: growth,
        },
      ];
    }),
  );
}

function measured(id: string, limitBytes: number | null, history: TwinMetricHistory) {
  const values = history.values({ kind: 'instance', id }, 'memory.usage');
  const memoryBytes = history.latest({ kind: 'instance', id }, 'memory.usage');
  const points: [number, number][] = [];
  for (let i = values.length - 1; i >= Math.max(0, values.length - growthSteps[0]); i--) {
    if (Number.isNaN(values[i]!)) continue;
    if (points.length > 0 && values[i]! * restartShare > points.at(-1)![1]) break;
    points.push([i, values[i]!]);
  }
  let lowest = Number.NaN;
  for (const value of values) if (!(value >= lowest)) lowest = Number.isNaN(value) ? lowest : value;
  return { memoryBytes, lowest, ...estimateByteGrowth(points, limitBytes, values.length) };
}

interface Growth {
  readonly growthPerStep: number;
  readonly growthSdPerStep: number;
}

/**
 * Estimates how many bytes are added per time step, from `[step, bytes]` points. Uses the longest recent window whose
 * slope agrees with the shorter ones.
 */
export function estimateByteGrowth(
  points: readonly [number, number][],
  limitBytes: number | null,
  now: number,
): Growth {
  const grows = growthSteps.map((steps) =>
    growthWithin(
      points.filter(([i]) => i >= now - steps),
      limitBytes,
    ),
  );
  const slope = (i: number) => grows[i]!.growthPerStep;
  let at = grows.length - 1;
  while (at > 0 && (slope(at) === 0 || Math.abs(slope(at - 1) / slope(at) - 1) < alikeShare)) at--;
  return grows[at]!;
}

/** Growth per time step and its standard error, estimated robustly from the median of pairwise slopes (Theil-Sen). */
function growthWithin(points: readonly [number, number][], limitBytes: number | null): Growth {
  const none = { growthPerStep: 0, growthSdPerStep: 0 };
  if (points.length < 4 || limitBytes === null) return none;
  const steps = points.map(([step]) => step);
  const bytes = points.map(([, used]) => used);
  const slopes: number[] = pairwiseSlopes(steps, bytes, []);
  const growthPerStep = median(slopes);
  const rising = slopes.filter((slope) => slope > 0).length / slopes.length;
  if (rising < 0.8 || growthPerStep < limitBytes / 10 / slowSteps) return none;
  const spread = median(slopes.map((slope) => Math.abs(slope - growthPerStep)));
  return { growthPerStep, growthSdPerStep: Math.min(growthPerStep / 3, (1.48 * spread) / Math.sqrt(points.length)) };
}
