import { areAllPagingActions } from '../../../model/actions.ts';
import { type CauseKind, causeTraits } from '../../../model/incident.ts';
import type { WorkloadRole } from '../../../model/inventory.ts';
import { statement } from '../../../model/statement.ts';
import type { GuardCheck } from '../../../model/verdict.ts';
import { failedCheck, passedCheck } from '../check.ts';
import type { GuardContext } from '../guard-input.ts';
import { workloadRoleOf } from '../target-roles.ts';

/**
 * How long each kind of cause must last before the agent acts on it, by default. The policy may change these times, or
 * set them per workload role.
 */
const holdDownMsDefault: Readonly<Partial<Record<CauseKind | WorkloadRole, number | undefined>>> = Object.fromEntries(
  Object.entries(causeTraits).map(([kind, { holdDownMs }]) => [kind, holdDownMs]),
);

/** Below SEV2, a cause must last this long before it pages, whether by the paging rule or by a playbook's step. */
export const pageHoldDownMs = 60_000;

/**
 * Denies the plan until its cause has lasted for a minimum time (the hold-down). If the cause and the targets' roles
 * have different minimums, the longest applies.
 */
export function checkCauseLastedLongEnough({ plan, facts, actions, policy, nowMs }: GuardContext): GuardCheck {
  const holdDownMs: typeof holdDownMsDefault = { ...holdDownMsDefault, ...policy.limits.holdDown };
  const roles = actions.map(({ target }) => workloadRoleOf(target, facts.inventory)).filter((role) => role !== null);
  const ofPage = areAllPagingActions(actions) ? pageHoldDownMs : 0;
  const requiredMs = Math.max(ofPage, ...[plan.cause.kind, ...roles].map((key) => holdDownMs[key] ?? 0));
  const durationMs = nowMs - facts.causeSinceMs;
  const numbers = statement('cause-lasted', { lastedMs: durationMs, minMs: requiredMs });
  if (durationMs >= requiredMs) return passedCheck('limits.holdDown', numbers);
  // If the onset is unknown, waiting does not help.
  const retryAfterMs = Number.isFinite(durationMs) ? requiredMs - durationMs : null;
  return failedCheck('limits.holdDown', 'deny', 'GUARD_HOLD_DOWN', numbers, retryAfterMs);
}
