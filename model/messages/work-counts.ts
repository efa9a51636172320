import type { Outcome } from '../outcome.ts';
import { hasTemplate, isStatement, type Statement, templated } from '../statement.ts';
import { type PeriodWork, type Sli, totalWork, type WorkComparison, type WorkCounts } from '../telemetry/sli.ts';
import { phrase } from './language.ts';

const goodOfAll = {
  requests: phrase('{0} of {1} requests good'),
  jobs: phrase('{0} of {1} jobs good'),
  probes: phrase('{0} of {1} probes good'),
};

const noneFinished = {
  requests: phrase('no requests finished'),
  jobs: phrase('no jobs finished'),
  probes: phrase('no probes finished'),
};

const comparisons = {
  counted: phrase('before: {0}; after: {1} of {2}'),
  idle: phrase('before: {0}; after: {1}'),
};

const figuresOf = (counts: WorkCounts): number[] => [Math.round(counts.good), Math.round(totalWork(counts))];

const isEmpty = (counts: WorkCounts): boolean => Math.round(totalWork(counts)) === 0;

export function describeWork(unit: Sli['unit'], work: PeriodWork): Statement {
  const ended = isEmpty(work) ? templated(noneFinished[unit]) : templated(goodOfAll[unit], ...figuresOf(work));
  return work.waiting ? templated(phrase('{0} and about {1} waiting'), ended, Math.round(work.waiting)) : ended;
}

export const describeWorkComparison = ({ unit, before, after }: WorkComparison): Statement =>
  isEmpty(after)
    ? templated(comparisons.idle, describeWork(unit, before), describeWork(unit, after))
    : templated(comparisons.counted, describeWork(unit, before), ...figuresOf(after));

/**
 * The counts before and after a plan; null if no work was counted. The reason of an outcome quotes the SLI that decided
 * it, whereas the first of `work` may belong to another service.
 */
export function describeOutcomeWork({ why, work: [first] = [] }: Pick<Outcome, 'why' | 'work'>): Statement | null {
  return first === undefined ? null : (comparisonsIn(why)[0] ?? describeWorkComparison(first));
}

function comparisonsIn(value: unknown): Statement[] {
  if (Array.isArray(value)) return value.flatMap(comparisonsIn);
  if (!isStatement(value)) return [];
  const isComparison = Object.values(comparisons).some((template) => hasTemplate(value, template));
  return isComparison ? [value] : comparisonsIn(Object.values(value.values));
}

export const noSliAdvice = phrase(
  'No work is counted, so no repair can be confirmed: write an access log to stdout, or add `slis: [{ workload: NAME, probe: { url: URL } }]` to homeostat.yaml.',
);
