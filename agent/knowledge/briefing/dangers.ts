import type { Plan } from '../../../model/plan.ts';
import { hasUndoStep } from '../../../model/plans/moves.ts';
import { isMigrationWarning } from '../../../model/plans/plan-evidence.ts';
import { keepsVersionOnData } from '../../../model/plans/state-after.ts';
import { hasTemplate, type Statement } from '../../../model/statement.ts';
import type { GuardCheck } from '../../../model/verdict.ts';
import type { Decision, Knowledge } from '../knowledge.ts';
import { partsOf } from '../storms.ts';
import { restartCaveatOf } from './changes.ts';
import { distinctLines } from './plain-words.ts';

/** These ask for a kind of plan whatever the state of the cluster, or only say what an undo or a restart always does. */
const routineChecks = /^(mode|origin|evidence|approval|recentChange|(rule|lint|patching|domain)\..*|platform.*)$/;
const routineCodes: readonly GuardCheck['code'][] = ['GUARD_EARNED', 'GUARD_RULE_ASK', 'GUARD_PROPOSAL', 'GUARD_MODE'];

/** The limits on how many replicas a plan takes away. A summary states that once, as its downtime. */
const isDowntimeCheck = ({ name }: GuardCheck): boolean =>
  /^(stateAfter\.downtime|limits\.(keepHealthy|capacityAtOnce|targetsAtOnce|oneFailureDomainAtATime))$/.test(name);

/** Whether a check warns of harm. One that asks and is not known to be routine does, so that a new one is never hidden. */
export function isDangerCheck(check: GuardCheck): boolean {
  const { name, ok, effect, code, why } = check;
  if (/^stateAfter\.(leftOut|credentials|protection)\./.test(name) || code === 'GUARD_BAD_VERSION') return true;
  if (ok || effect !== 'ask' || isDowntimeCheck(check) || hasTemplate(why, keepsVersionOnData)) return false;
  // The deploy that a repair answers is no sign that somebody is still at work on the target.
  const isDeploy = why.code === 'changed-by-person' && ['version', 'settings'].includes(why.values.did);
  return !isDeploy && !routineChecks.test(name) && !routineCodes.includes(code) && why.code !== 'only-queried';
}

/** How a plan could do harm: a migration, then the loss of data, then the rest. */
export function dangersOf({ knowledge }: { readonly knowledge: Knowledge }, decision: Decision): Statement[] {
  const { plan, verdict } = decision;
  if (plan.parts) return distinctLines(partsOf(knowledge, plan).flatMap((part) => dangersOf({ knowledge }, part)));
  const measured = verdict?.dangers ?? [];
  const checks = (verdict?.checks ?? []).filter(isDangerCheck);
  const risksData = ({ code }: GuardCheck) => code === 'GUARD_DATA_LOSS' || code === 'GUARD_OLDER_VERSION';
  const migrations = measured.filter(isMigrationWarning);
  return distinctLines([
    ...(migrations.length > 0 ? migrations : migrationBefore(knowledge, plan)),
    ...checks.filter(risksData).map(({ why }) => why),
    ...measured,
    ...checks.map(({ why }) => why),
    ...(decision.actions.size === 0 ? restartCaveatOf(knowledge, plan) : []),
  ]);
}

/**
 * The warning that an undo goes back to the time before a migration. A migration stays done when its job is deleted, or when
 * another offer of the incident replaces the one that saw it.
 */
export function migrationBefore(
  { incidents, decisions }: Pick<Knowledge, 'incidents' | 'decisions'>,
  plan: Plan,
): Statement[] {
  if (!hasUndoStep(plan)) return [];
  const offers = incidents.get(plan.incidentId)?.decisionIds ?? [];
  return offers.flatMap((id) => decisions.get(id)?.migration ?? []).slice(0, 1);
}
