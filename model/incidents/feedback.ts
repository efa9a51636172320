import type { IncidentId } from '../entity.ts';
import type { CauseKind, RankedCause } from '../incident.ts';
import type { FeedbackLabel } from './feedback-labels.ts';

export type CauseSummary = Pick<RankedCause, 'kind' | 'entity' | 'confidence'>;

/** How far a series deviated from its baseline, in which direction, and for how long. */
export interface SignalShape {
  /**
   * The series key, such as `queue/orders:queue.depth`. For pushed or queried telemetry, the key also names that
   * origin.
   */
  readonly series: string;
  readonly unit: string;
  readonly sign: 1 | -1;
  readonly usual: number;
  readonly peak: number;
  /** The limit at which the series would have caused harm, if known. */
  readonly limit: number | null;
  readonly fromMs: number;
  /** Null while the deviation is ongoing. */
  readonly toMs: number | null;
}

/** Operator feedback on one incident, with everything needed to apply it after the incident's own records are gone. */
export interface Feedback {
  readonly incidentId: IncidentId;
  readonly says: Exclude<FeedbackLabel, 'undo'>;
  readonly personId: string;
  readonly untilMs: number;
  readonly shapes: readonly SignalShape[];
  readonly denied: readonly CauseSummary[];
  /** The actual cause, if the operator confirmed or named one. */
  readonly cause: CauseKind | null;
}
