import type { ClusterSnapshot } from '../../model/simulation/cluster-snapshot.ts';
import { type Statement, statement } from '../../model/statement.ts';
import { mean } from '../../model/statistics.ts';
import { advanceSimulatedCluster } from './advance.ts';
import { createSimulatedClusterState, ownsPartitions } from './branch.ts';
import { calibrateFlowModel } from './calibrate.ts';
import type { FlowModel } from './flow-model.ts';
import { TwinMetricHistory } from './history.ts';
import { allSeen, isSlowInstance, type SampledScenario } from './sampled-scenario.ts';

/**
 * Lengths of the past periods on which the model is tested, in 10 s steps. Three minutes is tried first, then one
 * minute in case conditions have just changed.
 */
const windows = [18, 6] as const;
/**
 * The backtest passes if the mean error of the message age is within `goodErrorMs`, or within `goodErrorShare` of the
 * measured age.
 */
const goodErrorMs = 8_000;
export const goodErrorShare = 0.35;

export const allowedWaitErrorMs = (measuredMs: number): number => Math.max(goodErrorMs, goodErrorShare * measuredMs);

export type TwinBacktestResult =
  { readonly ok: true; readonly model: FlowModel } | { readonly ok: false; readonly why: Statement };

/**
 * Tests the model by predicting the last few minutes and comparing the predicted message ages with the measured ones.
 * If consumers are stuck, it also tests whether they hold on to their messages, and returns the variant that fits
 * better.
 */
export function backtestFlowModel(snapshot: ClusterSnapshot, model: FlowModel): TwinBacktestResult {
  // A worker pool has no measured consumers to replay; `whyModelDoesNotFit` tests it as a whole.
  if (model.queues.every(({ pool }) => pool)) return { ok: true, model };
  let why = statement('past-unknown');
  for (const steps of windows) {
    const known = calibrateFlowModel(snapshot, snapshot.steps - steps);
    if (!known.ok) continue;
    const tries = holdingVariants(model).map((variant) => ({
      variant,
      miss: missOf(snapshot, known.model, variant, steps),
    }));
    const best = tries.reduce((a, b) => (b.miss.errorMs < a.miss.errorMs ? b : a));
    if (best.miss.errorMs <= best.miss.allowedMs) return { ok: true, model: best.variant };
    if (Number.isFinite(best.miss.errorMs)) {
      why = statement('back-test-off', { overMs: steps * snapshot.stepMs, ...best.miss });
    }
  }
  return { ok: false, why };
}

function holdingVariants(model: FlowModel): readonly FlowModel[] {
  if (!model.instances.some((one) => one.holdsMessages)) return [model];
  const shared = { ...model, instances: model.instances.map((one) => ({ ...one, holdsMessages: false })) };
  // The first one wins while the past cannot tell them apart.
  const isOwned = model.instances.some((instance) => instance.holdsMessages && ownsPartitions(model, instance));
  return isOwned ? [model, shared] : [shared, model];
}

interface Miss {
  readonly errorMs: number;
  readonly allowedMs: number;
  readonly queue: string;
}

/**
 * Replays the last `steps` time steps, and returns the mean message-age error of the queue that was predicted worst.
 */
function missOf(snapshot: ClusterSnapshot, then: FlowModel, now: FlowModel, steps: number): Miss {
  const queues = then.queues.map((queue, q) => {
    const { hotKey, stuckFromMs } = now.queues[q]!;
    return { ...queue, hotKey, stuckFromMs: stuckFromMs + steps * now.stepMs };
  });
  const known = { ...then, queues };
  const history = new TwinMetricHistory(snapshot);
  const fromStep = snapshot.steps - steps;
  const scenario = observedScenario(history, known, fromStep);
  const up = upByStep(history, known, now, fromStep);
  const branch = createSimulatedClusterState(known, scenario, steps);
  const errors: number[][] = known.queues.map(() => []);
  for (let step = 0; step < steps; step++) {
    for (const [i, one] of now.instances.entries()) {
      branch.upFromMs[i] = up[i]![step] === 1 ? 0 : Number.POSITIVE_INFINITY;
      branch.holdsUntilMs[i] = one.holdsMessages && up[i]![step] === 0 ? Number.POSITIVE_INFINITY : -1;
      const hasChanged = isSlowInstance(one) || one.formerPerStep !== undefined || one.retriedShare > 0;
      if (hasChanged && steps - step <= one.slowForMs / known.stepMs) branch.perStep[i] = one.perStep;
      if (one.link && steps - step <= one.link.sinceMs / known.stepMs) branch.perStep[i] = one.perStep * one.link.share;
    }
    for (const [q, queue] of known.queues.entries())
      branch.paused[q] = wasBlocked(history, queue.id, queue.arrivals.level, fromStep + step) ? 1 : 0;
    branch.leader.fill(0);
    for (const [g, group] of known.groups.entries())
      branch.leader[g] = group.members.find((i) => branch.upFromMs[i] === 0) ?? 0;
    branch.servesFromMs.fill(0);
    advanceSimulatedCluster(known, branch, scenario, step);
    for (const [q, queue] of known.queues.entries()) {
      const was = history.values({ kind: 'queue', id: queue.id }, 'queue.oldest_age')[fromStep + step]!;
      if (!Number.isNaN(was)) errors[q]!.push(Math.abs(branch.ageMs[q]! - was));
    }
  }
  return known.queues
    .flatMap((queue, q) => (queue.pool ? [] : missOfQueue(history, queue.id, errors[q]!, fromStep)))
    .reduce((a, b) => (b.errorMs / b.allowedMs > a.errorMs / a.allowedMs ? b : a));
}

function missOfQueue(history: TwinMetricHistory, id: string, errors: readonly number[], fromStep: number): Miss {
  const was = [...history.values({ kind: 'queue', id }, 'queue.oldest_age').subarray(fromStep)].filter(
    (age) => !Number.isNaN(age),
  );
  // A queue whose age was never measured fails the backtest.
  if (errors.length === 0) return { errorMs: Number.POSITIVE_INFINITY, allowedMs: goodErrorMs, queue: id };
  return { errorMs: mean(errors), allowedMs: allowedWaitErrorMs(mean(was)), queue: id };
}

/**
 * Builds the backtest's scenario from the measured arrivals. If a blocked queue accepted nothing in a time step, the
 * earlier arrival rate is used.
 */
function observedScenario(history: TwinMetricHistory, known: FlowModel, fromStep: number): SampledScenario {
  const arrivals = known.queues.map((queue) => {
    const counts = history.increments({ kind: 'queue', id: queue.id }, 'queue.enqueued').slice(fromStep);
    return counts.map((count) => (Number.isNaN(count) || count === 0 ? queue.arrivals.level : count));
  });
  const never = new Float64Array(known.instances.length).fill(Number.POSITIVE_INFINITY);
  return {
    arrivals,
    rates: arrivals,
    poolSeeds: [],
    autoscalesEveryMs: [],
    timeoutMs: 0,
    unseen: allSeen,
    capacity: new Float64Array(known.queues.length).fill(1),
    ages: new Float64Array(known.queues.length).fill(1),
    unseenAgeMs: new Float64Array(known.queues.length),
    growth: new Float64Array(known.instances.length),
    fills: new Float64Array(known.nodes.length),
    startMs: new Float64Array(known.instances.length),
    failoverMs: new Float64Array(known.groups.length),
    backMs: never,
    healthyFromMs: never,
    // Packet loss is not simulated here; the backtest applies its measured effect to each consumer's rate.
    packetLossEndsMs: 0,
    handoverMs: Number.POSITIVE_INFINITY,
    sessionMs: 0,
    rebootMs: 0,
    delayMs: 0,
    lossErrorMs: 0,
    hotKeyMs: known.queues.map(({ hotKey }) => [
      (history.steps - fromStep - (hotKey?.steps ?? 0)) * known.stepMs,
      Number.POSITIVE_INFINITY,
    ]),
  };
}

function wasBlocked(history: TwinMetricHistory, queueId: string, level: number, step: number): boolean {
  return level > 0 && history.increments({ kind: 'queue', id: queueId }, 'queue.enqueued')[step] === 0;
}

/**
 * For each instance and time step, 1 if the instance was working. A consumer was working if it made progress; other
 * instances are assumed to be up.
 */
function upByStep(history: TwinMetricHistory, known: FlowModel, now: FlowModel, fromStep: number): Uint8Array[] {
  const steps = history.steps - fromStep;
  return now.instances.map((one, i) => {
    if (one.consumes === -1) return new Uint8Array(steps).fill(1);
    const done = history.increments({ kind: 'instance', id: one.id }, 'work.completed');
    const last = [...done.keys()].findLast((step) => !Number.isNaN(done[step]!)) ?? -1;
    return Uint8Array.from({ length: steps }, (_, step) => {
      const count = done[fromStep + step] ?? Number.NaN;
      if (!Number.isNaN(count)) return count > 0 ? 1 : 0;
      // Samples from a slow source arrive late, so an instance counts as down only after two steps without any.
      return one.works && known.instances[i]!.works && fromStep + step - last <= 2 ? 1 : 0;
    });
  });
}
