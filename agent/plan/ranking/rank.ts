import { isPageOnlyPlan } from '../../../model/plan.ts';
import type { Candidate } from '../candidate.ts';
import type { Situation } from '../situation.ts';
import { byEvidence, byUnattendedCure } from './by-evidence.ts';
import { byModel } from './by-model.ts';
import { byPrevention } from './by-prevention.ts';
import { byUrgency } from './by-urgency.ts';
import { byWaitOfCause } from './by-wait.ts';
import type { Contest, Criterion, RankKey } from './criterion.ts';
import { fleetDoubtOf } from './priors.ts';

/** The first that tells two candidates apart decides. */
const criteria: readonly Criterion[] = [
  byPrevention,
  byModel,
  byUnattendedCure,
  byEvidence,
  byWaitOfCause,
  ({ situation }) =>
    ({ draft }) => [Number(fleetDoubtOf(draft, situation) !== null)],
  byUrgency,
];

/** The one order of an incident's candidates, the best first. Pages come last. */
export function rankCandidates(
  candidates: readonly Candidate[],
  situation: Situation,
  refused: Contest['refused'],
): Candidate[] {
  const { rivals = [], pages = [] } = Object.groupBy(candidates, ({ draft }) =>
    isPageOnlyPlan(draft) ? 'pages' : 'rivals',
  );
  const keys = new Map<Candidate, RankKey>(rivals.map((candidate, index) => [candidate, [index]]));
  const compare = (a: Candidate, b: Candidate) =>
    keys.get(a)?.reduce((order, part, index) => order || part - (keys.get(b)?.[index] ?? 0), 0) ?? 0;
  const bestOf = (among: readonly Candidate[]) => among.toSorted(compare)[0];
  for (const criterion of rivals.length > 1 ? criteria.toReversed() : []) {
    const partOf = criterion({ situation, rivals, refused }, bestOf);
    if (partOf !== null) for (const [candidate, key] of keys) keys.set(candidate, [...partOf(candidate), ...key]);
  }
  return [...rivals.toSorted(compare), ...pages];
}
