import type { DecisionId, IncidentId } from './entity.ts';
import type { ExperimentResult } from './plans/experiment-state.ts';
import type { Statement } from './statement.ts';
import type { WorkComparison } from './telemetry/sli.ts';

export const outcomeResults = ['succeeded', 'failed', 'inconclusive', 'error'] as const;
export type OutcomeResult = (typeof outcomeResults)[number];

/** One prediction compared with what was measured. */
export interface PredictionCheck {
  readonly said: Statement;
  readonly was: Statement;
  readonly hit: boolean | null;
}

/** Jobs that left a queue without being counted as done or failed. The count is an estimate. */
export interface DroppedJobs {
  readonly queueId: string;
  readonly count: number;
}

export interface GrowthAfterPlan {
  /** It is `unknown` if the growth was too slow to show again during verification. */
  readonly course: 'stopped' | 'goes-on' | 'unknown';
  readonly why: Statement;
  /** What the owner must fix at its source, if the leak has returned now or before. */
  readonly defect?: Statement;
}

/** The verification result of one decision. If nothing was measured it is `inconclusive`, never `succeeded`. */
export interface Outcome {
  readonly type: 'outcome';
  readonly decisionId: DecisionId;
  readonly incidentId: IncidentId;
  readonly atMs: number;
  readonly result: OutcomeResult;
  /** Whether the plan's changes were undone. */
  readonly undone: 'not-needed' | 'undone' | 'undo-failed';
  /** The plan did not succeed, although its own conditions had held: its instances came up, for example. */
  readonly hadEffect?: true;
  /** What showed a success. Only `work` makes it a repair. */
  readonly verifiedBy?: 'work' | 'readiness' | 'effect';
  /** The SLIs that the plan could reach, the most telling first. */
  readonly work?: readonly WorkComparison[];
  /** For an undo: how the earlier state compared with the suspected one. */
  readonly experiment?: ExperimentResult;
  /** The plan's commands made waiting jobs vanish. Its result is then never `succeeded`. */
  readonly dropped?: readonly DroppedJobs[];
  /** For a plan that prevents a failure: what became of the growth. The `why` of a success says it too. */
  readonly growth?: GrowthAfterPlan;
  readonly saidWas: readonly PredictionCheck[];
  readonly why: Statement;
}

/** Whether a plan did its part and was kept, while the backlog needs a further one. */
export function wasNotEnough(outcome: Pick<Outcome, 'why'> | null): boolean {
  return typeof outcome?.why === 'object' && outcome.why.code === 'not-enough';
}

/** How long a recovery must last. A process without a health check is ready until it crashes. */
export const steadyMsMin = 30_000;
