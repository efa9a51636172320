import { type EntityRef, isSameEntity } from '../../model/entity.ts';
import { mean } from '../../model/statistics.ts';
import { wellKnownMetric } from '../../model/telemetry/metrics.ts';
import { trueMetricValue } from '../../sim/cluster/measure.ts';
import type { Scenario } from '../../sim/scenario.ts';
import { createSimWorld } from '../../sim/world.ts';
import { entityOfTarget, rounded } from './notation.ts';

export interface Comparison {
  readonly target: string;
  readonly metric: string;
  readonly measured: number;
  /** Null if the run has no such metric. */
  readonly simulated: number | null;
  readonly matches: boolean;
}

export interface Fidelity {
  readonly matches: boolean;
  readonly sloMsLost: number;
  readonly comparisons: readonly Comparison[];
}

const samples = 200;
const warmUpShare = 0.2;
const toleratedShare = 0.2;
/** A difference of this share of an SLO's bound decides no breach. */
const boundShare = 0.1;

/** Runs a scenario without faults or an agent, and compares it with its `measured` values. */
export function checkFidelity(scenario: Scenario): Fidelity {
  const world = createSimWorld({ scenario: { ...scenario, faults: [] }, seed: 1 });
  const probes = (scenario.measured ?? []).map((entry) => ({
    ...entry,
    entity: entityOfTarget(entry.target),
    values: [] as number[],
  }));
  const spanMs = (1 - warmUpShare) * scenario.durationMs;
  for (let left = samples; left >= 0; left--) {
    world.runUntilMs(Math.round(world.endMs - (spanMs * left) / samples));
    for (const { entity, metric, values } of probes) {
      const value = trueMetricValue(world.state, entity, metric);
      if (value !== null) values.push(value);
    }
  }
  const comparisons = probes.map(({ target, entity, metric, value: measured, values }) => {
    const grown = (values.at(-1) ?? 0) - (values[0] ?? 0);
    const level = wellKnownMetric(metric)?.type === 'counter' ? (1_000 * grown) / spanMs : mean(values);
    const simulated = values.length === 0 ? null : rounded(level);
    // A mean of few items varies by chance.
    const share = Math.max(
      toleratedShare,
      Math.min(0.5, 3 / Math.sqrt((itemsPerS(scenario, entity) * spanMs) / 1_000)),
    );
    const tolerated = Math.max(share * measured, noiseOf(scenario, entity, metric));
    return {
      target,
      metric,
      measured,
      simulated,
      matches: simulated !== null && Math.abs(level - measured) <= tolerated,
    };
  });
  const { sloMsLost } = world.truth;
  const matches = sloMsLost === 0 && comparisons.length > 0 && comparisons.every((comparison) => comparison.matches);
  return { matches, sloMsLost, comparisons };
}

/** One failure in a thousand, and the millisecond that a request spends on the network. */
const floors: Readonly<Record<string, number>> = { 'call.failures': 0.001, 'call.duration': 1, 'work.latency': 1 };

function itemsPerS({ cluster, measured = [] }: Scenario, entity: EntityRef): number {
  const queueId = entity.kind === 'queue' ? entity.id : cluster.workloads.find(({ id }) => id === entity.id)?.consumes;
  const rate = measured.find(({ target, metric }) => target === `workload/${entity.id}` && metric === 'call.rate');
  return cluster.queues.find(({ id }) => id === queueId)?.messagesPerS ?? rate?.value ?? Number.POSITIVE_INFINITY;
}

/** Differences that do not matter: a floor, a second of backlog, or a small part of an SLO's bound. */
function noiseOf(scenario: Scenario, entity: EntityRef, metric: string): number {
  const { slos, workloads } = scenario.cluster;
  const isAbout = (subject: EntityRef) =>
    isSameEntity(subject, entity) ||
    (entity.kind === 'queue' && workloads.some(({ id, consumes }) => id === subject.id && consumes === entity.id));
  const slackOf = (name: string) => {
    const bounds = slos.filter((slo) => slo.metric === name && isAbout(slo.entity)).map(({ bound }) => bound);
    return bounds.length === 0 ? 0 : boundShare * Math.min(...bounds);
  };
  if (metric !== 'queue.depth' && metric !== 'queue.oldest_age') return Math.max(slackOf(metric), floors[metric] ?? 0);
  // Little's law converts between a backlog and a wait.
  const perMs = itemsPerS(scenario, entity) / 1_000;
  const [waitMs, depth] = [slackOf('queue.oldest_age'), slackOf('queue.depth')];
  if (metric === 'queue.depth') return Math.max(1, 1_000 * perMs, depth || waitMs * perMs);
  return Math.max(1_000, waitMs || (perMs > 0 ? depth / perMs : 0));
}
