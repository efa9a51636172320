import { isSameEntity } from '../../model/entity.ts';
import { causeTraits, type Incident, type RankedCause } from '../../model/incident.ts';
import { placeOnlyCauses } from '../../model/incidents/symptom-causes.ts';
import { hasUndoStep, onlyRestarts } from '../../model/plans/moves.ts';
import type { Knowledge } from './knowledge-types.ts';

/* The planner may act on any diagnosis. These say when people must not be told that it is the cause. */

/** A service whose log has gone quiet may only be idle, because the fault is ahead of it. */
export const isOnlyQuiet = (cause: RankedCause | undefined): boolean =>
  cause?.kind === 'unresponsive-service' && cause.suspected === true;

export const namesOnlySymptom = (cause: RankedCause | undefined): boolean =>
  cause === undefined ||
  placeOnlyCauses.has(cause.kind) ||
  causeTraits[cause.kind]?.generic === true ||
  isOnlyQuiet(cause);

export const blamesChange = (cause: RankedCause | undefined): boolean =>
  cause?.kind === 'bad-deploy' || cause?.kind === 'config-error';

type Repairs = Partial<Pick<Knowledge, 'decisions' | 'changesMade' | 'contexts'>>;

/** An event or the history dates the agent's own change this long after its outcome at most. */
const reportedWithinMs = 5_000;

/**
 * Whether a cause blames a change of a workload although the last one was the agent's own and harmless: an undo or a rollback
 * after which counted work was good, or a restart, which an engine may report as a deploy.
 */
export function blamesOwnRepair(knowledge: Repairs, incident: Incident, cause: RankedCause | undefined): boolean {
  if (cause === undefined || !blamesChange(cause)) return false;
  const { plan, outcome } =
    [...(knowledge.decisions?.values() ?? [])].findLast(
      (one) =>
        one.plan.atMs < incident.openedAtMs &&
        one.actions.values().some(({ ok, spec }) => ok && isSameEntity(spec.target, cause.entity)),
    ) ?? {};
  if (!plan || !outcome) return false;
  const suspects = knowledge.contexts?.get(incident.id)?.suspects ?? [];
  const made = [...(knowledge.changesMade?.values() ?? [])].filter(({ entity }) => isSameEntity(entity, cause.entity));
  if ([...suspects, ...made].some(({ atMs }) => atMs > outcome.atMs + reportedWithinMs)) return false;
  if (hasUndoStep(plan)) return outcome.verifiedBy === 'work';
  // A restart does not take back what somebody had deployed before it.
  const isOnlyChange = made.length > 0 && made.every(({ atMs }) => atMs >= plan.atMs);
  return onlyRestarts(plan) && isOnlyChange && !suspects.some(({ isLikely }) => isLikely);
}

/** Whether the latest repair treats what the planner has measured of another workload than the blamed deploy. */
export function isRepairedElsewhere(
  { decisions }: Repairs,
  incident: Incident,
  cause: RankedCause | undefined,
): boolean {
  const { move, blastRadius } = decisions?.get(incident.decisionIds.at(-1) ?? 'D-0')?.plan ?? {};
  const workloads = move?.source === 'fact' ? (blastRadius?.workloads ?? []) : [];
  return blamesChange(cause) && workloads.length > 0 && !workloads.includes(cause!.entity.id);
}
