import type { Candidate } from '../candidate.ts';
import type { Situation } from '../situation.ts';

/** The candidates that change something, in the order of their sources. */
export interface Contest {
  readonly situation: Situation;
  readonly rivals: readonly Candidate[];
  /** The hashes of the plans that approvers have rejected, or let expire. */
  readonly refused: ReadonlyMap<string, unknown>;
}

/** Lower comes first. */
export type RankKey = readonly number[];

/**
 * Gives each candidate its part of the sort key; null if it makes no difference in this contest.
 * @param bestOf the best of some candidates by the criteria that matter less
 */
export type Criterion = (
  contest: Contest,
  bestOf: (among: readonly Candidate[]) => Candidate | undefined,
) => ((candidate: Candidate) => RankKey) | null;
