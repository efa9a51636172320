import { entityKey } from '../../model/entity.ts';
import type { CauseKind } from '../../model/incident.ts';
import type { Outcome } from '../../model/outcome.ts';
import { isPage, isPatching, isPlanned, type LastExit, type Plan } from '../../model/plan.ts';
import { isContainment } from '../../model/security/containment-kinds.ts';

/** A plan for the same cause and target that is made this soon after a success shows that the fix did not help, ms. */
const relapseMs = 30 * 60_000;
/** What was brought back and then served for this long had been fixed: its next exit is a new fault, ms. */
const stableMs = 90_000;
/** Faults that are done to an instance from outside, and that its remediation cannot prevent. */
const external: ReadonlySet<CauseKind> = new Set(['instance-removed', 'partition']);

/** As much of a decision as says whether it helped. */
interface Ended {
  readonly plan: Plan;
  readonly outcome: Outcome | null;
  relapsed: boolean;
  relapsedOn?: readonly string[];
}

/** Marks the decisions that had succeeded and whose cause a new plan has to answer again. */
export function markRelapses(decisions: Iterable<Ended>, plan: Plan): void {
  for (const earlier of decisions) {
    const ids = relapsedTargets(earlier, plan);
    if (ids.length === 0) continue;
    earlier.relapsedOn = [...new Set([...(earlier.relapsedOn ?? []), ...ids])];
    earlier.relapsed = true;
  }
}

/** Whether a decision did not help one of its targets. Snapshots of earlier releases name no targets. */
export function hasRelapsedOn({ relapsed, relapsedOn }: Pick<Ended, 'relapsed' | 'relapsedOn'>, id: string): boolean {
  return relapsed && (relapsedOn?.includes(id) ?? true);
}

/** Whether a plan shows that an earlier decision had not helped. */
export function showsRelapse(earlier: Pick<Ended, 'outcome' | 'plan'>, plan: Plan): boolean {
  return relapsedTargets(earlier, plan).length > 0;
}

/** Ids of the targets of an earlier decision that a plan shows not to have been helped. */
function relapsedTargets({ outcome, plan: earlier }: Pick<Ended, 'outcome' | 'plan'>, plan: Plan): string[] {
  // A call mends nothing, so that nothing can come back; and that it did come back is not for anybody to say.
  if (outcome?.result !== 'succeeded' || isPage(earlier) || plan.trust === 'pushed') return [];
  // Another attacker says nothing against the containment of the first.
  if (isContainment(earlier)) return [];
  // Anybody may propose a plan; that is no evidence against an earlier one.
  if (plan.proposal !== undefined) return [];
  // Load that goes on rising needs one change after the other.
  if (isPlanned(plan) || isPatching(plan) || earlier.cause.kind !== plan.cause.kind) return [];
  if (rollsBackAnotherVersion(earlier, plan)) return [];
  const sinceMs = plan.atMs - outcome.atMs;
  if (sinceMs <= 0 || sinceMs > (external.has(plan.cause.kind) ? stableMs : relapseMs)) return [];
  const targets = earlier.steps.map(({ action }) => action.target.id);
  const exits = new Map(Object.entries(plan.exits ?? {}));
  const recurred = (id: string) => exits.has(id) && blamesStart(exits.get(id)!, outcome.atMs);
  // A start is judged by the next exit of each instance: one crash loop says nothing about those that were started with it.
  if (targets.some((id) => exits.has(id) || Object.hasOwn(earlier.exits ?? {}, id))) return targets.filter(recurred);
  const { entity } = plan.cause;
  const isBack =
    entityKey(earlier.cause.entity) === entityKey(entity) && (!exits.has(entity.id) || recurred(entity.id));
  return isBack ? targets : [];
}

/** A second bad release says nothing against the rollback of the first. The undo of a rollback names the version that it removes. */
function rollsBackAnotherVersion(earlier: Plan, later: Plan): boolean {
  const [first, second] = [earlier, later].map(({ steps: [step] }) =>
    step?.undo?.name === 'workload.rollback' ? step.undo.params.toVersion : null,
  );
  return first !== null && second !== null && first !== second;
}

/** Whether an exit shows that the start which was verified at some instant did not help. */
function blamesStart({ kind, atMs, previousAtMs }: LastExit, verifiedAtMs: number): boolean {
  if (kind === 'killed' || verifiedAtMs < (previousAtMs ?? Number.NEGATIVE_INFINITY)) return false;
  return kind === 'recurring' || atMs - verifiedAtMs < stableMs;
}
