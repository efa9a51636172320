/**
 * Blames a service from traces, logs and processor use of a faulty period against a fault-free one. Each kind of evidence is
 * in nats; how far it can be taken at its word was learned from labelled faults (bench/accuracy/train/conditional-logit.ts).
 * Evidence from logs that a callee shows as well is explained away by that callee.
 */
import type { TracedMinutes } from '../../monitor/calls/traced-minutes.ts';
import { calleesOf, reachableFrom } from './call-flow.ts';
import { type Delay, delaysOf } from './edge-delay.ts';
import { deviations, noDeviation } from './follow-ups.ts';
import { learnedWeights } from './learned-weights.ts';
import { median } from './order-statistics.ts';

export const evidenceKinds = ['delay', 'newWays', 'shiftedWays', 'cpu'] as const;
export type ByKind = Readonly<Record<(typeof evidenceKinds)[number], number>>;

export interface CpuSample {
  readonly atMs: number;
  /** Share of the limit. */
  readonly ratio: number;
}

export interface Trouble {
  readonly traced: TracedMinutes;
  readonly sinceMs: number;
  readonly cpuOf: (service: string) => readonly CpuSample[];
}

export interface Accused {
  readonly service: string;
  /** Nats, not yet weighed. */
  readonly evidence: ByKind;
  /** Of calls to it. */
  readonly delays: readonly Delay[];
}

export interface Blame extends Accused {
  readonly nats: number;
  /** The evidence that weighs most. */
  readonly mostly: keyof ByKind;
}

/** So often somebody may be blamed though nothing is wrong. */
const falseBlameRatio = 0.05;
/** A burst of ordinary work gains about this share of the limit. */
const cpuBurstRatio = 0.15;
/** A caller is suspected less than the callee: the callee has only one place to lose the time. */
const callerShare = 0.5;
/** Counted from the minute in which the trouble was noticed. That one is mixed, and the one before it may be. */
const usualMinutes = [-6, -5, -4, -3, -2];
const faultyMinute = 1;

/** Services worth blaming, worst first; empty when nothing deviates. */
export function blameServices(accused: readonly Accused[], weights: ByKind = learnedWeights): Blame[] {
  const blames = accused.map((one): Blame => {
    const weighed = (kind: keyof ByKind) => weights[kind] * one.evidence[kind];
    const mostly = evidenceKinds.reduce((most, kind) => (weighed(kind) > weighed(most) ? kind : most));
    return { ...one, nats: weigh(one.evidence, weights), mostly };
  });
  blames.sort((a, b) => b.nats - a.nats);
  return blames.some(({ nats }) => nats >= barNats(blames.length)) ? blames.filter(({ nats }) => nats >= 1) : [];
}

export function weigh(evidence: ByKind, weights: ByKind): number {
  return evidenceKinds.reduce((sum, kind) => sum + weights[kind] * evidence[kind], 0);
}

/** By chance a likelihood ratio reaches k once in k times at most (Markov), and each suspect is one more try (Bonferroni). */
export function barNats(suspects: number): number {
  return Math.log(suspects / falseBlameRatio);
}

/** Every service that was traced, with what speaks against it. */
export function accusedIn({ traced, sinceMs, cpuOf }: Trouble): Accused[] {
  const during = (offsets: readonly number[]) => {
    const minutes = offsets.flatMap((later) => traced.minuteAt(sinceMs, later) ?? []);
    return {
      hops: minutes.flatMap(({ hops }) => [...hops.values()]),
      ways: minutes.flatMap(({ ways }) => [...ways.values()]),
    };
  };
  const [usual, now] = [during(usualMinutes), during([faultyMinute])];
  const delayed = delaysOf(usual.hops, now.hops);
  const deviating = deviations(usual.ways, now.ways);
  const calls = calleesOf(now.hops);
  const seen = [...now.hops, ...usual.hops].flatMap(({ caller, callee }) => [callee, caller]);
  const deviationOf = (service: string) => deviating.get(service) ?? noDeviation;
  return [...new Set([...seen, ...deviating.keys()])].map((service) => {
    const own = deviationOf(service);
    const below = own.newWays + own.shiftedWays > 0 ? reachableFrom(service, calls).slice(1).map(deviationOf) : [];
    const explained = Math.max(0, ...below.flatMap(({ newWays, shiftedWays }) => [newWays, shiftedWays]));
    const delays = delayed.filter(({ callee }) => callee === service);
    const evidence = {
      delay: natsOf(delays) + callerShare * natsOf(delayed.filter(({ caller }) => caller === service)),
      newWays: Math.max(0, own.newWays - explained),
      shiftedWays: Math.max(0, own.shiftedWays - explained),
      cpu: (Math.max(0, cpuGain(cpuOf(service), sinceMs)) / cpuBurstRatio) ** 2 / 2,
    };
    return { service, evidence, delays };
  });
}

function natsOf(delays: readonly Delay[]): number {
  return delays.reduce((sum, { nats }) => sum + nats, 0);
}

function cpuGain(samples: readonly CpuSample[], sinceMs: number): number {
  const before = samples.filter(({ atMs }) => atMs < sinceMs - 120_000).map(({ ratio }) => ratio);
  const most = samples.reduce((top, { atMs, ratio }) => (atMs < sinceMs ? top : Math.max(top, ratio)), 0);
  return before.length === 0 ? 0 : most - median(before);
}
