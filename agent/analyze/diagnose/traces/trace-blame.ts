/**
 * Finds the faulty service by comparing traces, logs and CPU use between a faulty and a fault-free period.
 * The weight of each kind of evidence was learned from labelled faults (bench/accuracy/train/conditional-logit.ts).
 * If a service and its callee both show log evidence, the callee is blamed.
 */

import { median } from '../../../../model/statistics.ts';
import type { TraceAggregatesByMinute } from '../../../monitor/calls/traced-minutes.ts';
import { featureWeights, rankSuspects } from '../ranking.ts';
import { calleesByCaller, serviceAndTransitiveCallees } from './call-flow.ts';
import { type CallEdgeDelay, findCallEdgeDelays } from './edge-delay.ts';
import { exceptionEvidence } from './exceptions.ts';
import { logPathDeviations, noLogPathDeviation } from './log-transitions.ts';

const traceEvidenceKinds = ['delay', 'newWays', 'shiftedWays', 'cpu'] as const;
export type ValuesByTraceEvidenceKind = Readonly<Record<(typeof traceEvidenceKinds)[number], number>>;

export interface CpuSample {
  readonly atMs: number;
  /** CPU use as a share of the CPU limit. */
  readonly ratio: number;
}

export interface TraceBlameInput {
  readonly traced: TraceAggregatesByMinute;
  readonly sinceMs: number;
  readonly cpuOf: (service: string) => readonly CpuSample[];
}

export interface ServiceEvidence {
  readonly service: string;
  /** Strength of each kind of evidence against the service, as an unweighted log-likelihood ratio. */
  readonly evidence: ValuesByTraceEvidenceKind;
  /** Delays of the calls to this service. */
  readonly delays: readonly CallEdgeDelay[];
  /** Evidence that the service throws exceptions, in nats. It makes a suspect, never a cause. */
  readonly exceptionNats?: number;
}

export interface ServiceBlame extends ServiceEvidence {
  /** The kind of evidence with the largest weighted value. */
  readonly mostly: keyof ValuesByTraceEvidenceKind;
}

/** Accepted probability of blaming a service when nothing is wrong. */
const falseBlameRatio = 0.05;
/** A normal burst of work raises CPU use by about this share of the limit. */
const cpuBurstRatio = 0.15;
/** Weight of a delay as evidence against the caller; the callee is the more likely cause. */
const callerShare = 0.5;
/**
 * Baseline minutes, as offsets from the minute in which the fault was detected. Offsets -1 and 0 are skipped, because
 * the fault may have begun in them.
 */
const baselineMinutes = [-6, -5, -4, -3, -2];
const faultyMinute = 1;

/** Returns the suspected services, most likely first; empty if nothing deviates significantly. */
export function rankSuspectServices(
  candidates: readonly ServiceEvidence[],
  weights: ValuesByTraceEvidenceKind = featureWeights,
): ServiceBlame[] {
  const suspects = candidates.map((candidate) => ({ ...candidate, features: candidate.evidence }));
  const ranked = rankSuspects(suspects, weights).filter(({ score }) => score >= 1);
  if (!ranked.some(({ score }) => score >= blameThresholdNats(candidates.length))) return [];
  return ranked.map((blame) => {
    const weighed = (kind: keyof ValuesByTraceEvidenceKind) => weights[kind] * blame.evidence[kind];
    return {
      ...blame,
      mostly: traceEvidenceKinds.reduce((most, kind) => (weighed(kind) > weighed(most) ? kind : most)),
    };
  });
}

/**
 * Returns where to look once something is known to be wrong: the service that `rankSuspectServices` blames, then the
 * others and those that seem to throw exceptions. A rarely called service cannot reach the threshold for blame.
 */
export function rankLeads(candidates: readonly ServiceEvidence[]): ServiceEvidence[] {
  const blamed = rankSuspectServices(candidates);
  const others = candidates
    .filter((lead) => seemsToThrow(lead) || blamed.some(({ service }) => service === lead.service))
    .filter(({ service }) => service !== blamed[0]?.service)
    .map((lead) => ({ ...lead, features: { ...lead.evidence, throws: lead.exceptionNats ?? 0 } }));
  return [...blamed.slice(0, 1), ...rankSuspects(others)];
}

export function seemsToThrow({ exceptionNats = 0 }: ServiceEvidence): boolean {
  return exceptionNats >= 1;
}

/**
 * Returns the evidence needed to blame a service. The threshold grows with the number of suspects, to keep the false
 * blame rate at `falseBlameRatio` (Markov's inequality with a Bonferroni correction).
 */
export function blameThresholdNats(suspects: number): number {
  return Math.log(suspects / falseBlameRatio);
}

/** Returns every traced service with the evidence against it. */
export function collectServiceEvidence({ traced, sinceMs, cpuOf }: TraceBlameInput): ServiceEvidence[] {
  const during = (offsets: readonly number[]) => {
    const minutes = offsets.flatMap((later) => traced.minuteAt(sinceMs, later) ?? []);
    return {
      operations: minutes.map(({ operations }) => operations),
      hops: minutes.flatMap(({ hops }) => [...hops.values()]),
      ways: minutes.flatMap(({ ways }) => [...ways.values()]),
    };
  };
  const [baseline, now] = [during(baselineMinutes), during([faultyMinute])];
  const delayed = findCallEdgeDelays(baseline.hops, now.hops);
  const deviating = logPathDeviations(baseline.ways, now.ways);
  const throwing = exceptionEvidence(baseline, now);
  const calls = calleesByCaller(now.hops);
  const seen = [...now.hops, ...baseline.hops].flatMap(({ caller, callee }) => [callee, caller]);
  const deviationOf = (service: string) => deviating.get(service) ?? noLogPathDeviation;
  return [...new Set([...seen, ...deviating.keys(), ...throwing.keys()])].map((service) => {
    const own = deviationOf(service);
    const below =
      own.newWays + own.shiftedWays > 0 ? serviceAndTransitiveCallees(service, calls).slice(1).map(deviationOf) : [];
    const explained = Math.max(0, ...below.flatMap(({ newWays, shiftedWays }) => [newWays, shiftedWays]));
    const delays = delayed.filter(({ callee }) => callee === service);
    const evidence = {
      delay: natsOf(delays) + callerShare * natsOf(delayed.filter(({ caller }) => caller === service)),
      newWays: Math.max(0, own.newWays - explained),
      shiftedWays: Math.max(0, own.shiftedWays - explained),
      cpu: (Math.max(0, cpuGain(cpuOf(service), sinceMs)) / cpuBurstRatio) ** 2 / 2,
    };
    const thrown = throwing.has(service)
      ? serviceAndTransitiveCallees(service, calls).map((id) => throwing.get(id) ?? 0)
      : [];
    const [thrownHere = 0, ...thrownBelow] = thrown;
    return { service, evidence, delays, exceptionNats: Math.max(0, thrownHere - Math.max(0, ...thrownBelow)) };
  });
}

function natsOf(delays: readonly CallEdgeDelay[]): number {
  return delays.reduce((sum, { nats }) => sum + nats, 0);
}

function cpuGain(samples: readonly CpuSample[], sinceMs: number): number {
  const before = samples.filter(({ atMs }) => atMs < sinceMs - 120_000).map(({ ratio }) => ratio);
  const most = samples.reduce((top, { atMs, ratio }) => (atMs < sinceMs ? top : Math.max(top, ratio)), 0);
  return before.length === 0 ? 0 : most - median(before);
}
