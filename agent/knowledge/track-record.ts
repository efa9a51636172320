import type { Action } from '../../model/action.ts';
import type { ActionName } from '../../model/actions.ts';
import type { LaunchCause } from '../../model/capacity/node-group.ts';
import type { DecisionId, EntityRef, IncidentId } from '../../model/entity.ts';
import type { CauseKind } from '../../model/incident.ts';
import type { OutcomeResult } from '../../model/outcome.ts';
import type { ExperimentState } from '../../model/plans/experiment-state.ts';
import type { PlanEvidence } from '../../model/plans/plan-evidence.ts';
import type { PlanKind } from '../../model/plans/plan-kind.ts';
import type { Statement } from '../../model/statement.ts';

/** A recent action by the agent, or an observed change by an operator. */
export interface ActionHistoryEntry {
  readonly atMs: number;
  readonly by: 'agent' | 'person';
  /** The operator's change, for a manual action. */
  readonly did?: Statement;
  readonly name: ActionName | null;
  readonly target: EntityRef;
  readonly decisionId: DecisionId | null;
  readonly incidentId: IncidentId | null;
  readonly playbook: string | null;
  /** Absent for an operator's change. */
  readonly planKind?: PlanKind;
  readonly cause: CauseKind | null;
  /** The entity that the cause affected. */
  readonly causeOf?: EntityRef;
  readonly rule: string | null;
  readonly purpose: Action['purpose'];
  /** Null while the action is in flight or being verified. */
  readonly outcome: OutcomeResult | null;
  /**
   * Whether a success counts towards running the playbook without approval. False if the rehearsal showed that the
   * fault would have healed by itself.
   */
  readonly counts: boolean;
  /** The incident recurred soon after a success, so the fix did not help. */
  readonly ineffective: boolean;
  /** Set for a call of an experiment. */
  readonly stage?: ExperimentState['stage'];
  /** From its verdict. */
  readonly evidence?: Omit<PlanEvidence, 'conditions'> & { readonly isProven: boolean };
  /** As in its outcome. */
  readonly hadEffect?: true;
  /** Part of a request to read, which is no attempt. */
  readonly isReading?: true;
  /** A command whose result is not known. */
  readonly isUnanswered?: true;
  /** The action's target was a stopped instance. */
  readonly wasStopped?: true;
  /** Verification was interrupted because the target was killed again. */
  readonly interrupted?: true;
  /** Copied from the plan and its verification. */
  readonly involuntary?: true;
  readonly nodesAdded?: number;
  readonly background?: true;
  /** The node group member that the action named. */
  readonly member?: string;
  readonly launchFailure?: { readonly cause: LaunchCause; readonly detail: Statement | null };
}

/** The successes and failures of one playbook under one policy rule, on one class of target. */
export interface TrackRecord {
  readonly succeeded: number;
  readonly failed: number;
  /** Lower bound of the success probability, 0..1. */
  readonly lowerBound: number;
  /**
   * True if the agent has failed since the record was last reset. Its plans then need approval again until an operator
   * resets the record.
   */
  readonly demoted: boolean;
}

/** Track records by `trackRecordKey`. */
export type TrackRecords = ReadonlyMap<string, TrackRecord>;

/**
 * Builds a track record's key. `targetClass` is the role of the target's workload, or the target's entity kind if it
 * has no role.
 */
export function trackRecordKey(rule: string, playbook: string, targetClass: string): string {
  return `${rule} ${playbook} ${targetClass}`;
}

export const emptyTrackRecord: TrackRecord = { succeeded: 0, failed: 0, lowerBound: 0, demoted: false };

/**
 * Computes a track record from the action history, oldest first. Each decision counts once. Failures always count; a
 * success counts only if the fault would not have healed by itself. Undo actions are ignored. A plan that an operator
 * applied by hand counts too, but its failure never suspends autonomy.
 * @param resetAtMs when an operator last reset this record; earlier actions are ignored
 */
export function computeTrackRecord(history: readonly ActionHistoryEntry[], resetAtMs: number): TrackRecord {
  const resultsByDecision = new Map<string, 'succeeded' | 'failed'>();
  const isAgentsFailure = (entry: ActionHistoryEntry) =>
    entry.by === 'agent' && entry.purpose === 'apply' && isFailedAction(entry);
  for (const entry of history) {
    if (entry.purpose !== 'apply' || entry.outcome === null || entry.atMs < resetAtMs) continue;
    const key = entry.decisionId ?? `${entry.atMs}`;
    if (isFailedAction(entry)) resultsByDecision.set(key, 'failed');
    else if (entry.outcome === 'succeeded' && entry.counts && !resultsByDecision.has(key))
      resultsByDecision.set(key, 'succeeded');
  }
  const results = [...resultsByDecision.values()];
  const failed = results.filter((result) => result === 'failed').length;
  const succeeded = results.length - failed;
  const demoted = history.some((entry) => entry.atMs >= resetAtMs && isAgentsFailure(entry));
  return { succeeded, failed, lowerBound: wilsonLowerBound(succeeded, results.length), demoted };
}

/**
 * Whether an action failed or was ineffective, which suspends earned autonomy until an operator resets the track
 * record.
 */
export function isFailedAction(entry: Pick<ActionHistoryEntry, 'outcome' | 'ineffective'>): boolean {
  return entry.outcome === 'failed' || entry.outcome === 'error' || entry.ineffective;
}

/** 1.96 standard errors: 95 % two-sided. */
const z95 = 1.959964;

/**
 * Lower end of the 95 % score interval for a proportion, after E. B. Wilson, "Probable inference, the law of
 * succession, and statistical inference", JASA 22 (1927). 5 of 5 gives 0.566; none of none gives 0.
 */
export function wilsonLowerBound(succeeded: number, total: number): number {
  if (total === 0) return 0;
  const share = succeeded / total;
  const z2 = z95 * z95;
  const centre = share + z2 / (2 * total);
  const spread = z95 * Math.sqrt((share * (1 - share) + z2 / (4 * total)) / total);
  return Math.max(0, (centre - spread) / (1 + z2 / total));
}
