import type { ActionName } from '../../../model/actions.ts';
import type { Candidate } from '../candidate.ts';
import { covers } from '../plan-effects.ts';
import { testableEvidence } from '../sources/evidence.ts';
import type { Contest, Criterion } from './criterion.ts';
import { obstaclesInAnyMode, runsUnattended, waitFor, waits } from './readiness.ts';

const isDenied = ({ obstacles }: Candidate): boolean => waitFor(obstacles) === waits.change;

/** The undo of a blamed change, unless it is denied and a rival is not: giving way would cost it its approval. */
function leadingUndoOf({ rivals }: Contest): Candidate | undefined {
  const undo = rivals.find(({ evidence }) => evidence === 'change');
  return undo && (!isDenied(undo) || rivals.every(isDenied)) ? undo : undefined;
}

const leaveTheField: readonly ActionName[] = ['person.page', 'workload.pause-rollout', 'workload.restart'];

/**
 * An undo and a patch usually wait for an approver, so they must not displace a repair that runs by itself. A restart or
 * a paused rollout leaves a proven wrong field in place, and stays behind its patch.
 */
export const byUnattendedCure: Criterion = (contest) => {
  const hasUndo = leadingUndoOf(contest) !== undefined;
  if (!hasUndo && !contest.rivals.some(({ evidence }) => evidence === 'finding')) return null;
  const mayCure = ({ draft, evidence }: Candidate) =>
    hasUndo ||
    (evidence === 'diagnosis' &&
      draft.steps.some(({ action }) => action.target.kind !== 'instance' && !leaveTheField.includes(action.name)));
  return (candidate) => [Number(!(mayCure(candidate) && runsUnattended(candidate)))];
};

/** `cure` is a move that a measurement of the culprit calls for. */
const places = { unattended: 0, precedent: 1, undo: 2, askable: 3, cure: 4, untested: 5, blocked: 6 };

/** Plans with testable evidence share one place, which depends on how soon the best of them can run. */
export const byEvidence: Criterion = (contest, bestOf) => {
  const { rivals, refused } = contest;
  const undo = leadingUndoOf(contest);
  const testable = rivals.filter(({ evidence }) => testableEvidence.includes(evidence));
  if (undo === undefined && testable.length === rivals.length) return null;
  const waitOf = (candidate: Candidate) => waitFor(obstaclesInAnyMode(candidate));
  const best = bestOf(testable.filter((rival) => !refused.has(rival.plan.planHash) && waitOf(rival) !== waits.change));
  const wait = best === undefined ? waits.change : waitOf(best);
  const cures = rivals.filter(({ evidence, isNeighbour }) => evidence === 'fact' && !isNeighbour);
  const placeOf = (candidate: Candidate) => {
    if (candidate === undo) return places.undo;
    if (candidate.evidence === 'precedent') return places.precedent;
    if (!testable.includes(candidate))
      return cures.some(({ draft }) => covers(candidate.draft, draft)) ? places.cure : places.untested;
    if (wait > waits.people) return places.blocked;
    return wait === waits.nothing && undo === undefined ? places.unattended : places.askable;
  };
  return (candidate) => [placeOf(candidate)];
};
