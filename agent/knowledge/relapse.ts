import { settingsOf } from '../../model/actions.ts';
import { entityKey } from '../../model/entity.ts';
import type { CauseKind } from '../../model/incident.ts';
import { type Outcome, steadyMsMin } from '../../model/outcome.ts';
import { isCapacityPlan, isPageOnlyPlan, isPatchPlan, type LastExit, type Plan } from '../../model/plan.ts';
import { isContainmentPlan } from '../../model/security/containment-kinds.ts';
import type { DecisionSummary } from './summaries.ts';

/**
 * If the same cause needs a new plan on the same target within this many ms of a success, the first fix counts as
 * ineffective. At most an hour, since only the decisions of the last hour are looked at.
 */
const relapseMs = 30 * 60_000;
/** An instance that runs this long after a restart counts as fixed, and its next exit is a new fault, in ms. */
const stableMs = 90_000;
/** A prevention only buys time, since the growth goes on. It was useless if it bought less than this. */
const renewalMs = 5 * 60_000;
/** External faults, which remediating the instance cannot prevent. */
export const externalCauses: ReadonlySet<CauseKind> = new Set(['instance-removed', 'partition']);

/** The fields of a decision that show whether it helped. */
interface FinishedDecision {
  readonly plan: Plan;
  readonly outcome: Outcome | null;
  readonly intendedAtMs?: ReadonlyMap<string, number>;
  relapsed: boolean;
  readonly givenBack?: true;
  relapsedOn?: readonly string[];
}

/** Marks earlier successful decisions as relapsed if a new plan addresses the same cause again. */
export function markRelapsedDecisions(decisions: Iterable<FinishedDecision>, plan: Plan): void {
  for (const earlier of decisions) {
    if (earlier.givenBack) continue;
    const ids = relapsedTargets(earlier, plan);
    if (ids.length === 0) continue;
    earlier.relapsedOn = [...new Set([...(earlier.relapsedOn ?? []), ...ids])];
    earlier.relapsed = true;
  }
}

/** Whether the fault recurred on one target of a decision. Snapshots from earlier releases list no targets. */
export function hasRelapsedOn(
  { relapsed, relapsedOn }: Pick<FinishedDecision, 'relapsed' | 'relapsedOn'>,
  id: string,
): boolean {
  return relapsed && (relapsedOn?.includes(id) ?? true);
}

/** True if a new plan shows that the fault came back after an earlier decision succeeded. */
export function planShowsRelapse(earlier: Pick<FinishedDecision, 'outcome' | 'plan'>, plan: Plan): boolean {
  return relapsedTargets(earlier, plan).length > 0;
}

/** True if a plan may be the one that showed a summarized decision to be ineffective. */
export function mayShowRelapse({ endedAtMs, actions }: DecisionSummary, { atMs, cause }: Plan): boolean {
  if (atMs <= endedAtMs || atMs - endedAtMs > relapseMs) return false;
  return actions.some((one) => one.ineffective && one.cause === cause.kind);
}

/** Ids of an earlier decision's targets on which, according to a new plan, the fault recurred. */
function relapsedTargets(
  { outcome, plan: earlier, intendedAtMs }: Omit<FinishedDecision, 'relapsed'>,
  plan: Plan,
): string[] {
  // Only a successful fix can relapse, not a plan that merely paged. Telemetry pushed to the agent can be forged, so it
  // never proves a relapse.
  if (outcome?.result !== 'succeeded' || isPageOnlyPlan(earlier) || plan.trust === 'pushed') return [];
  // A second attacker does not mean that containing the first one failed.
  if (isContainmentPlan(earlier)) return [];
  // A proposal does not show that an earlier plan failed, because anybody can propose a plan.
  if (plan.proposal !== undefined) return [];
  // The request of a storm only repeats its parts.
  if (plan.parts !== undefined || earlier.parts !== undefined) return [];
  // Capacity changes and patches are not relapses. For example, steadily rising load needs one scale-up after another.
  if (isCapacityPlan(plan) || isPatchPlan(plan) || earlier.cause.kind !== plan.cause.kind) return [];
  if (rollsBackAnotherVersion(earlier, plan) || extendsAnotherLimit(earlier, plan)) return [];
  const sinceMs = plan.atMs - outcome.atMs;
  if (sinceMs <= 0 || sinceMs > (externalCauses.has(plan.cause.kind) ? stableMs : relapseMs)) return [];
  if (continuesScaleOut(earlier, outcome, plan)) return [];
  // A plan that is not due yet says nothing about how long the last one has lasted.
  if (plan.waits !== undefined || (earlier.prevents && plan.prevents && sinceMs > renewalMs)) return [];
  const targets = earlier.steps.map(({ action }) => action.target.id);
  const exits = new Map(Object.entries(plan.exits ?? {}));
  // Verification has already watched it run for a while.
  const startedAtMs = [...(intendedAtMs?.values() ?? [])].at(-1) ?? outcome.atMs;
  const readyAtMs = Math.max(startedAtMs, outcome.atMs - steadyMsMin);
  const recurred = (id: string) => exits.has(id) && showsFailedStart(exits.get(id)!, readyAtMs);
  // Check each restarted instance separately, by its own next exit. One instance in a crash loop does not mean that the
  // others relapsed.
  if (targets.some((id) => exits.has(id) || Object.hasOwn(earlier.exits ?? {}, id))) return targets.filter(recurred);
  const { entity } = plan.cause;
  const isBack =
    entityKey(earlier.cause.entity) === entityKey(entity) && (!exits.has(entity.id) || recurred(entity.id));
  return isBack ? targets : [];
}

/**
 * True if two plans roll back different versions. A second bad release does not mean that the first rollback failed.
 * The version that a rollback removed is read from its undo action.
 */
function rollsBackAnotherVersion(earlier: Plan, later: Plan): boolean {
  if (earlier.undoes && later.undoes)
    return !later.undoes.some(({ id }) => earlier.undoes?.some((change) => change.id === id));
  const [first, second] = [earlier, later].map(({ steps: [step] }) =>
    step?.undo?.name === 'workload.rollback' ? step.undo.params.toVersion : null,
  );
  return first !== null && second !== null && first !== second;
}

/** A scale-out that was measured to help has not failed because the same incident needs a larger one. */
function continuesScaleOut(earlier: Plan, { why }: Outcome, later: Plan): boolean {
  const [first, second] = [earlier, later].map(({ steps }) => steps[0]?.action);
  if (!first || !second || earlier.incidentId !== later.incidentId) return false;
  const [from, to] = [first, second].map(settingsOf).map((sets) => sets.replicas ?? sets.parallelism);
  const isLarger = from !== undefined && to !== undefined && to > from;
  return isLarger && entityKey(first.target) === entityKey(second.target) && reportsGain(why);
}

/** The reading is nested among those of the plan's other conditions. */
function reportsGain(part: unknown): boolean {
  if (typeof part !== 'object' || part === null) return false;
  return ('code' in part && part.code === 'scale-out-helped') || Object.values(part).some(reportsGain);
}

/** A group needs one extension for each topic that it reads, and for each of that topic's limits. */
function extendsAnotherLimit(earlier: Plan, later: Plan): boolean {
  const [first, second] = [earlier, later].map(({ steps: [step] }) =>
    step?.action.name === 'queue.extend-retention' ? `${step.action.params.topic} ${step.action.params.setting}` : null,
  );
  return first !== null && second !== null && first !== second;
}

/** True if an instance's latest exit shows that the earlier restart, ready at `readyAtMs`, did not fix it. */
function showsFailedStart({ kind, atMs, previousAtMs }: LastExit, readyAtMs: number): boolean {
  if (kind === 'killed' || readyAtMs < (previousAtMs ?? Number.NEGATIVE_INFINITY)) return false;
  return kind === 'recurring' || atMs - readyAtMs < stableMs;
}
