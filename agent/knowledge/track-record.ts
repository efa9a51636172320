import type { Action } from '../../model/action.ts';
import type { ActionName } from '../../model/actions.ts';
import type { DecisionId, EntityRef, IncidentId } from '../../model/entity.ts';
import type { CauseKind } from '../../model/incident.ts';
import type { LaunchCause } from '../../model/node-group.ts';
import type { OutcomeResult } from '../../model/outcome.ts';
import type { Statement } from '../../model/statement.ts';

/** One action of the recent past, by the agent or seen to be done by somebody else. */
export interface PastAction {
  readonly atMs: number;
  readonly by: 'agent' | 'person';
  /** What a person did. */
  readonly did?: Statement;
  readonly name: ActionName | null;
  readonly target: EntityRef;
  readonly decisionId: DecisionId | null;
  readonly incidentId: IncidentId | null;
  readonly playbook: string | null;
  readonly cause: CauseKind | null;
  /** What the cause had befallen. */
  readonly causeOf?: EntityRef;
  readonly rule: string | null;
  readonly purpose: Action['purpose'];
  /** null while it is in flight or being verified. */
  readonly outcome: OutcomeResult | null;
  /** False where rehearsal said that doing nothing would have recovered: then it earns nothing. */
  readonly counts: boolean;
  /** The incident came back soon after a success: a fix that does not help. */
  readonly ineffective: boolean;
  /** Its target was a stopped instance. */
  readonly wasStopped?: true;
  /** A new kill cut its verification short. */
  readonly interrupted?: true;
  /** The machine of a node group that it named. */
  readonly member?: string;
  readonly launchFailure?: { readonly cause: LaunchCause; readonly detail: Statement | null };
}

/** What one rule has to show for one playbook and class of target. */
export interface TrackRecord {
  readonly succeeded: number;
  readonly failed: number;
  /** Lower bound of the success probability, 0..1. */
  readonly lowerBound: number;
  /** A failure of the agent since the last reset by a person: autonomy is off until the next one. */
  readonly demoted: boolean;
}

/** Records by `recordKey`. */
export type TrackRecords = ReadonlyMap<string, TrackRecord>;

/** Key of a record: rule, playbook and class of target (the role, or the kind where there is none). */
export function recordKey(rule: string, playbook: string, targetClass: string): string {
  return `${rule} ${playbook} ${targetClass}`;
}

export const noRecord: TrackRecord = { succeeded: 0, failed: 0, lowerBound: 0, demoted: false };

/**
 * Folds past actions, oldest first, into one record. One decision counts once, however many actions it had; undo and
 * outcomes where doing nothing would have recovered as soon earn nothing. What people did by hand as it was proposed counts like an
 * act of the agent, but takes no autonomy away: they may have done it in another way. A failure always counts.
 * @param resetAtMs when a person last reset this record; what came before is forgotten
 */
export function foldTrackRecord(history: readonly PastAction[], resetAtMs: number): TrackRecord {
  const judged = new Map<string, 'succeeded' | 'failed'>();
  const isAgentsFailure = (past: PastAction) => past.by === 'agent' && past.purpose === 'apply' && isBad(past);
  for (const past of history) {
    if (past.purpose !== 'apply' || past.outcome === null || past.atMs < resetAtMs) continue;
    const key = past.decisionId ?? `${past.atMs}`;
    if (isBad(past)) judged.set(key, 'failed');
    else if (past.outcome === 'succeeded' && past.counts && !judged.has(key)) judged.set(key, 'succeeded');
  }
  const results = [...judged.values()];
  const failed = results.filter((result) => result === 'failed').length;
  const succeeded = results.length - failed;
  const demoted = history.some((past) => past.atMs >= resetAtMs && isAgentsFailure(past));
  return { succeeded, failed, lowerBound: wilsonLowerBound(succeeded, results.length), demoted };
}

/** Whether it takes earned autonomy away, until a person resets the record. */
export function isBad(past: Pick<PastAction, 'outcome' | 'ineffective'>): boolean {
  return past.outcome === 'failed' || past.outcome === 'error' || past.ineffective;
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
