import { type Statement, templated } from '../statement.ts';
import { type PeriodWork, type Sli, totalWork, type WorkComparison, type WorkCounts } from '../telemetry/sli.ts';
import { phrase } from './language.ts';

const goodOfAll = {
  requests: phrase('{0} of {1} requests good'),
  jobs: phrase('{0} of {1} jobs good'),
  probes: phrase('{0} of {1} probes good'),
};

const figuresOf = (counts: WorkCounts): number[] => [Math.round(counts.good), Math.round(totalWork(counts))];

export function describeWork(unit: Sli['unit'], work: PeriodWork): Statement {
  const ended = templated(goodOfAll[unit], ...figuresOf(work));
  return work.waiting ? templated(phrase('{0} and about {1} waiting'), ended, Math.round(work.waiting)) : ended;
}

export const describeWorkComparison = ({ unit, before, after }: WorkComparison): Statement =>
  templated(phrase('before: {0}; after: {1} of {2}'), describeWork(unit, before), ...figuresOf(after));

export const noSliAdvice = phrase(
  'No work is counted, so no repair can be confirmed: write an access log to stdout, or add `slis: [{ workload: NAME, probe: { url: URL } }]` to homeostat.yaml.',
);
