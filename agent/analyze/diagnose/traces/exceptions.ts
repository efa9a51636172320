/**
 * Finds services that throw exceptions. An exception that escapes fails its span or is logged. One that is caught may
 * do neither, and makes the service faster, but the span skips the steps that it used to reach.
 */

import type { OperationCount, OperationCounts } from '../../../monitor/calls/operation-counts.ts';
import type { LogTransition } from '../../../monitor/calls/traced-minutes.ts';
import { tracesOf } from './log-transitions.ts';

/** A share may change by this factor through the mix of requests alone. */
const drift = 3;
/** A span that ends in an error and also skips steps is one event, and most errors are passed up from a callee. */
const errorWeight = 0.5;

/** A step counts as usual if this share of the baseline's spans reached it. Rarer ones depend on the request. */
const usualRatio = 0.95;

interface TracedPeriod {
  readonly operations: readonly OperationCounts[];
  readonly ways: readonly LogTransition[];
}

/** For each service, the strongest evidence of exceptions, in nats. */
export function exceptionEvidence(baseline: TracedPeriod, now: TracedPeriod): Map<string, number> {
  const byService = new Map<string, number>();
  const found = [
    ...now.operations.flatMap((minute) => errorsAndSkippedSteps(baseline.operations, minute)),
    ...earlyEnds(baseline.ways, now.ways),
  ];
  for (const [service, nats] of found) if (nats > (byService.get(service) ?? 0)) byService.set(service, nats);
  return byService;
}

function errorsAndSkippedSteps(baseline: readonly OperationCounts[], now: OperationCounts): [string, number][] {
  const missed = ({ spans, steps }: OperationCount, step: string) => Math.max(0, spans - (steps.get(step) ?? 0));
  return [...now.byKey].map(([key, operation]) => {
    const before = total(
      operation.service,
      baseline.flatMap(({ byKey }) => byKey.get(key) ?? []),
    );
    const rise = (was: number, is: number) => riseNats([was, before.spans], [is, operation.spans]);
    const usual = now.isFull ? [] : [...before.steps].filter(([, count]) => count >= usualRatio * before.spans);
    const skipped = usual.map(([step]) => rise(missed(before, step), missed(operation, step)));
    return [operation.service, Math.max(errorWeight * rise(before.errors, operation.errors), ...skipped)];
  });
}

/** Finds log lines that used to have a successor, and now end their span. */
function earlyEnds(baseline: readonly LogTransition[], now: readonly LogTransition[]): [string, number][] {
  const lineOf = ({ service, from }: LogTransition) => `${service}\0${from}`;
  const ending = (ways: readonly LogTransition[]): Share => [
    tracesOf(ways.filter(({ to }) => to === null)),
    tracesOf(ways),
  ];
  const known = Map.groupBy(baseline, lineOf);
  return [...Map.groupBy(now, lineOf)].map(([line, ways]) => [
    ways[0]!.service,
    riseNats(ending(known.get(line) ?? []), ending(ways)),
  ]);
}

function total(service: string, minutes: readonly OperationCount[]): OperationCount {
  const sum: OperationCount = { service, spans: 0, errors: 0, steps: new Map() };
  for (const { spans, errors, steps } of minutes) {
    sum.spans += spans;
    sum.errors += errors;
    for (const [step, count] of steps) sum.steps.set(step, (sum.steps.get(step) ?? 0) + count);
  }
  return sum;
}

type Share = readonly [hits: number, of: number];

/**
 * The log-likelihood ratio of two shares against one (a G-test). It counts in full only if no span is left unaffected:
 * a few odd spans may be a new kind of request.
 */
function riseNats(before: Share, now: Share): number {
  if (before[1] === 0 || now[1] === 0) return 0;
  const [was, is] = [before[0] / before[1], now[0] / now[1]];
  if (is <= drift * was && drift * (1 - is) >= 1 - was) return 0;
  const nats = logLikelihood(before) + logLikelihood(now) - logLikelihood([before[0] + now[0], before[1] + now[1]]);
  return nats * ((is - was) / (1 - was)) ** 2 * (1 - was);
}

function logLikelihood([hits, of]: Share): number {
  return [hits, of - hits].reduce((sum, count) => sum + (count === 0 ? 0 : count * Math.log(count / of)), 0);
}
