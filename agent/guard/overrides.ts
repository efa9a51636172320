import type { LiveGroups } from '../../model/command.ts';
import type { IncidentId } from '../../model/entity.ts';
import type { Operator } from '../../model/plans/approval.ts';
import type { GuardCheck } from '../../model/verdict.ts';
import type { Knowledge } from '../knowledge/knowledge.ts';
import { withStormId } from '../knowledge/storms.ts';
import { groupsOfOperator } from '../policy/authorization.ts';
import type { Policy } from '../policy/policy.ts';
import type { OverridableLimit } from '../policy/policy-schema.ts';
import type { LimitOverride } from './facts.ts';
import { limitTable } from './limit-table.ts';

/*
 * Operators may temporarily override limits for one incident, as far as the policy allows. Quorum, the leader lease,
 * operator holds, the emergency stop and the checks on data reliability can never be overridden.
 */

/** The limit that a check enforces, if that limit can be overridden. */
export function overridableLimitOf({ name }: Pick<GuardCheck, 'name'>): OverridableLimit | null {
  return limitTable.find((limit) => `${name}.`.startsWith(`${limit.name}.`))?.override ?? null;
}

/** The unexpired overrides for an incident; the latest for each limit wins. */
export function activeLimitOverrides(
  knowledge: Pick<Knowledge, 'controls'> & Partial<Pick<Knowledge, 'incidents'>>,
  id: IncidentId,
  nowMs: number,
): ReadonlyMap<OverridableLimit, LimitOverride> {
  const lifted = new Map<OverridableLimit, LimitOverride>();
  const ids = withStormId(knowledge, id);
  for (const { event, incidentId, person, untilMs, atMs, limits = [] } of knowledge.controls) {
    if (event !== 'overridden' || !ids.some((one) => one === incidentId) || person === null || untilMs === null)
      continue;
    // Setting the clock back must not extend an override.
    if (nowMs < atMs || nowMs >= untilMs) continue;
    for (const limit of limits) lifted.set(limit as OverridableLimit, { by: person.id, untilMs });
  }
  return lifted;
}

/** The limits that an operator may override, each with its maximum duration in ms. */
export function allowedOverrides(
  operator: Operator,
  policy: Policy,
  liveGroups?: LiveGroups,
): ReadonlyMap<OverridableLimit, number> {
  const groups = groupsOfOperator(operator.id, policy, liveGroups);
  const allowed = new Map<OverridableLimit, number>();
  for (const { limits, by, atMost } of policy.overrides) {
    if (!by.some((group) => groups.includes(group))) continue;
    for (const limit of limits) allowed.set(limit, Math.max(atMost, allowed.get(limit) ?? 0));
  }
  return allowed;
}

/** Groups whose members may override a limit; empty if none may. */
export function groupsAllowedToOverride(limit: OverridableLimit, { overrides }: Pick<Policy, 'overrides'>): string[] {
  return [...new Set(overrides.flatMap(({ limits, by }) => (limits.includes(limit) ? by : [])))];
}
