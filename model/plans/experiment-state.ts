import type { Statement } from '../statement.ts';
import type { PeriodWork, Sli, WorkComparison } from '../telemetry/sli.ts';

/**
 * How the earlier state compared with the suspected one. `alike`: both fail. `recovered`: both work again. `undecided`:
 * too little work to tell. `unmeasured`: neither counts nor readiness had shown the harm.
 */
export type ExperimentResult = 'better' | 'worse' | 'alike' | 'recovered' | 'undecided' | 'unmeasured';

export interface ExperimentFinding {
  readonly result: ExperimentResult;
  readonly why: Statement;
  readonly work?: WorkComparison;
}

/** One SLI during the fault, in the last minute before an experiment. */
export interface WorkBaseline {
  readonly sli: Sli;
  readonly counts: PeriodWork;
  /** Nothing was measured then, so `counts` says nothing. */
  readonly isUnmeasured?: true;
  readonly harm: 'failures' | 'delay' | null;
  /** It counts each replica of the changed workload. */
  readonly isPerReplica: boolean;
}

/** Journalled with each call, because a restarted agent has lost the counts from before the first. */
export interface ExperimentState {
  /** What the latest call was to change. */
  readonly stage: 'canary' | 'whole' | 'return';
  readonly beganAtMs: number;
  readonly work: readonly WorkBaseline[];
  /** How many replicas did not serve before. */
  readonly down: number;
  /** The generations of the replicas before, by which the changed ones are told from them. */
  readonly generations: readonly string[];
  readonly finding?: ExperimentFinding;
}

/** Whether the fault was shown not to depend on the undone change. */
export const clearsChange = (result: ExperimentResult | undefined): boolean =>
  result === 'alike' || result === 'recovered';

/** Whether only an approver may let the undo go on. */
export const isUnproven = (result: ExperimentResult | undefined): boolean =>
  result === 'undecided' || clearsChange(result);
