import type { AgentCommand, BlockingLimit, CommandRequest, CommandResult } from '../model/command.ts';
import type { IncidentId } from '../model/entity.ts';
import { phrase } from '../model/messages/language.ts';
import { isPageOnlyPlan } from '../model/plan.ts';
import type { Operator } from '../model/plans/approval.ts';
import { lastingBlocksFirst } from '../model/plans/lasting-blocks.ts';
import { createControlRecord } from '../model/record.ts';
import { type Statement, statement, templated, verbatimStatement } from '../model/statement.ts';
import type { GuardCheck } from '../model/verdict.ts';
import { type AgentStateForGuard, failedChecksOfPlan } from './guard/guard.ts';
import { allowedOverrides, groupsAllowedToOverride, overridableLimitOf } from './guard/overrides.ts';
import { explainDecisionBlocks, explainIncidentBlocks, explainRemediationBlock } from './knowledge/blocked-by.ts';
import { isDecisionBlocked, lastDecision, remediationBlockFromGuardCheck } from './knowledge/blocks.ts';
import type { Decision } from './knowledge/knowledge.ts';
import { isStorm, openFaultsOfStorm } from './knowledge/storms.ts';
import type { OverridableLimit } from './policy/policy-schema.ts';
import type { StepLog } from './step-log.ts';

type OverrideCommand = Extract<AgentCommand, { type: 'override' }>;

/**
 * Lists the limits that block an incident's remediation. With `lift`, also lifts the limits that the policy allows this
 * operator to override, for no longer than the policy allows.
 */
export function handleLimitOverrideCommand(
  agent: AgentStateForGuard,
  log: StepLog,
  {
    command,
    person,
    liveGroups,
  }: Pick<CommandRequest, 'person' | 'liveGroups'> & { readonly command: OverrideCommand },
  nowMs: number,
): CommandResult<Statement> {
  const { incidentId, lift } = command;
  const incident = agent.knowledge.incidents.get(incidentId);
  if (incident?.resolution === 'merged') {
    const merged = phrase(
      '{0} was merged into another incident, so its plans will not run; see homeostat incident show {0}',
    );
    return { ok: true, message: templated(merged, incidentId), brakes: [] };
  }
  const decision = pendingRemediation(agent, incidentId);
  if (decision === null) return resultWithoutRemediation(agent, incidentId, nowMs);
  const obstacles = lastingBlocksFirst(failedChecksOfPlan(agent, decision.plan, nowMs));
  const liftable = allowedOverrides(person, agent.guard.policy, liveGroups);
  const limits = [...new Set(obstacles.flatMap((check) => overridableLimitOf(check) ?? []))].filter((one) =>
    liftable.has(one),
  );
  if (lift === null || limits.length === 0) {
    const brakes = describeBlockingLimits(agent, obstacles, decision, { limits, areLifted: false }, nowMs);
    const code = obstacles.length === 0 ? 'no-brakes' : lift === null ? 'brakes-seen' : 'nothing-lifted';
    return { ok: true, message: statement(code, { incident: incidentId }), brakes };
  }
  const forMs = Math.min(lift.forMs, ...limits.map((limit) => liftable.get(limit)!));
  recordOverride(log, person, { incidentId, limits, untilMs: nowMs + forMs, why: lift.why }, nowMs);
  const brakes = describeBlockingLimits(agent, obstacles, decision, { limits, areLifted: true }, nowMs);
  return {
    ok: true,
    message: statement('now-overridden', { incident: incidentId, limits, untilMs: nowMs + forMs, forMs }),
    brakes,
  };
}

/** The incident's decision that is waiting to start. Null if it is running, has ended, or only pages. */
function pendingRemediation(agent: AgentStateForGuard, incidentId: IncidentId): Decision | null {
  const { knowledge, executions } = agent;
  const incident = knowledge.incidents.get(incidentId);
  if (isStorm(incident)) {
    // An override of a storm holds for all its faults. The first that is blocked shows which limits are in the way.
    const pending = openFaultsOfStorm(knowledge, incident).flatMap(({ id }) => pendingRemediation(agent, id) ?? []);
    return pending.find(isDecisionBlocked) ?? pending[0] ?? null;
  }
  const decision = incident === undefined ? null : lastDecision(knowledge, incident);
  if (decision === null || decision.outcome !== null || executions.has(decision.id)) return null;
  return isPageOnlyPlan(decision.plan) ? null : decision;
}

/**
 * Answers an override command for an incident that has no plan waiting to start. Nothing can be lifted, so the answer
 * only explains what blocks the incident.
 */
function resultWithoutRemediation(
  { knowledge }: AgentStateForGuard,
  incidentId: IncidentId,
  nowMs: number,
): CommandResult<Statement> {
  const incident = knowledge.incidents.get(incidentId);
  const blocks = incident === undefined ? [] : explainIncidentBlocks(knowledge, incident, nowMs);
  // The incident's state names no block while another plan runs or a page is sent, though a plan is still denied.
  const decisions =
    incident?.resolvedAtMs === null ? incident.decisionIds.flatMap((id) => knowledge.decisions.get(id) ?? []) : [];
  const denials = decisions.map(explainDecisionBlocks).findLast((some) => some.length > 0) ?? [];
  const brakes = (blocks.length > 0 ? blocks : denials).map((one) => ({ ...one, state: 'stays' as const }));
  return {
    ok: true,
    message: statement(brakes.length === 0 ? 'no-brakes' : 'brakes-seen', { incident: incidentId }),
    brakes,
  };
}

function recordOverride(
  log: StepLog,
  person: Operator,
  {
    why,
    ...about
  }: Pick<OverrideCommand, 'incidentId'> & { limits: readonly OverridableLimit[]; untilMs: number; why: string },
  nowMs: number,
): void {
  log.note({ ...createControlRecord('overridden', nowMs, verbatimStatement(why)), person, ...about });
}

function describeBlockingLimits(
  { guard }: AgentStateForGuard,
  obstacles: readonly GuardCheck[],
  decision: Decision,
  { limits, areLifted }: { readonly limits: readonly OverridableLimit[]; readonly areLifted: boolean },
  nowMs: number,
): BlockingLimit<Statement>[] {
  return obstacles.map((check) => {
    const { rule, why, freedBy } = explainRemediationBlock(
      remediationBlockFromGuardCheck(check, nowMs, decision.approval),
      decision.id,
      decision.plan.incidentId,
    );
    const limit = overridableLimitOf(check);
    if (limit !== null && limits.includes(limit))
      return { rule, why, state: areLifted ? 'lifted' : 'liftable', freedBy: statement('override-by-you') };
    const others = limit === null ? [] : groupsAllowedToOverride(limit, guard.policy);
    const state = check.effect === 'ask' ? 'asks' : 'stays';
    return { rule, why, state, freedBy: others.length === 0 ? freedBy : statement('override-by', { groups: others }) };
  });
}
