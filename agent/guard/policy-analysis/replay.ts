import type { DecisionId } from '../../../model/entity.ts';
import type { Inventory } from '../../../model/inventory.ts';
import type { Plan } from '../../../model/plan.ts';
import { isStateAfterCheck } from '../../../model/plans/state-after.ts';
import type { Statement } from '../../../model/statement.ts';
import { type GuardCheck, type Verdict, type VerdictEffect, verdictEffects } from '../../../model/verdict.ts';
import type { ActionHistoryEntry } from '../../knowledge/track-record.ts';
import type { Policy } from '../../policy/policy.ts';
import { severityWithoutIncident } from '../../policy/selector.ts';
import { strictestEffect } from '../build-verdict.ts';
import { decideVerdictWithoutHints } from '../decide.ts';
import type { ClusterFacts } from '../facts.ts';
import { planFootprintOf } from '../footprint.ts';

/** An earlier decision, as stored in the journal. */
export interface RecordedDecision {
  readonly plan: Plan;
  readonly verdict: Verdict;
  /** The last known severity of its incident. */
  readonly severity?: number | undefined;
}

/** The verdict that a policy would have given for an earlier decision. */
export interface ReplayedVerdict {
  readonly decisionId: DecisionId;
  readonly atMs: number;
  readonly summary: Statement;
  readonly was: VerdictEffect;
  readonly now: VerdictEffect;
  readonly rule: string;
  readonly why: Statement;
}

/** Checks that depend on the state at the time rather than on the policy, so their recorded results are reused. */
const stateChecks = new Set([
  'stop',
  'paused',
  'lease',
  'inFlight',
  'freshFacts',
  'inventory',
  'holds',
  'terminating',
  'personChange',
]);

/**
 * Re-evaluates recorded decisions, oldest first, under another policy. The journal lacks the full cluster state, so:
 * - Targets are looked up in the given inventory. A missing target is denied.
 * - Budgets and cooldowns count the actions that this policy would have allowed, with the approvals given then.
 * - State checks that failed at the time still fail.
 */
export function replayPolicy(
  decisions: readonly RecordedDecision[],
  policy: Policy,
  inventory: Inventory,
): ReplayedVerdict[] {
  const history: ActionHistoryEntry[] = [];
  return decisions.map((recorded) => {
    const replayed = replayOne(recorded, policy, inventory, history);
    const wasApproved = replayed.was === 'ask' && recorded.verdict.effect === 'auto';
    if (replayed.now === 'auto' || (replayed.now === 'ask' && wasApproved))
      history.push(...actionsOf(recorded.plan, recorded.verdict.atMs, replayed.rule));
    return replayed;
  });
}

function replayOne(
  { plan, verdict, severity = severityWithoutIncident }: RecordedDecision,
  policy: Policy,
  inventory: Inventory,
  history: ActionHistoryEntry[],
): ReplayedVerdict {
  const actions = plan.steps.map((step) => step.action);
  const bound = { ...plan, footprint: planFootprintOf(actions, inventory) };
  const facts = { ...factsThen(plan, verdict, policy, inventory, history), severity, evidence: () => verdict.evidence };
  const newVerdict = decideVerdictWithoutHints({
    plan: bound,
    purpose: 'apply',
    facts,
    policy,
    mode: policy.mode,
    nowMs: verdict.atMs,
    approval: null,
  });
  const blocker = strictestStateCheck(verdict.checks);
  const stricter =
    blocker !== null && verdictEffects.indexOf(blocker.effect) < verdictEffects.indexOf(newVerdict.effect)
      ? blocker
      : null;
  return {
    decisionId: plan.decisionId,
    atMs: verdict.atMs,
    summary: plan.summary,
    was: effectBeforeAnswer(verdict),
    now: stricter?.effect ?? newVerdict.effect,
    rule: stricter?.name ?? newVerdict.rule,
    why: stricter?.why ?? newVerdict.why,
  };
}

/** The last verdict on a plan that asked is `auto` once approved, and `deny` once rejected or expired. */
function effectBeforeAnswer({ effect, checks }: Verdict): VerdictEffect {
  const isAnswer = ({ name, code }: GuardCheck) => name === 'approval' && code !== 'GUARD_NOBODY_TO_ASK';
  return checks.some(isAnswer) ? strictestEffect(checks.filter((check) => !isAnswer(check))) : effect;
}

function strictestStateCheck(checks: readonly GuardCheck[]): GuardCheck | null {
  const failing = checks.filter((check) => !check.ok && (stateChecks.has(check.name) || isStateAfterCheck(check)));
  return failing.find((check) => check.effect === 'deny') ?? failing[0] ?? null;
}

function factsThen(
  plan: Plan,
  verdict: Verdict,
  policy: Policy,
  inventory: Inventory,
  history: readonly ActionHistoryEntry[],
): ClusterFacts {
  const { healthyInstances, instances } = plan.blastRadius;
  const slo = policy.limits.errorBudget?.slo;
  return {
    inventory,
    freshlyRead: true,
    dataAgeMs: 0,
    // The instances that the plan counted as down when it was made.
    unhealthyInstances: new Set(instances.filter((id) => !healthyInstances.includes(id))),
    baselineInstances: inventory.instances.length,
    holds: [],
    inFlight: [],
    history,
    slos: slo === undefined ? [] : [{ sloId: slo, value: null, good: null, badMs: 0, budgetRatio: 1 }],
    paused: null,
    stop: null,
    lease: { epoch: 0, expiresAtMs: verdict.atMs + 1 },
    causeSinceMs: plan.atMs - 86_400_000,
    someoneCanAnswer: true,
    canBeDone: () => true,
  };
}

function actionsOf(plan: Plan, atMs: number, rule: string): ActionHistoryEntry[] {
  return plan.steps.map(({ action }) => ({
    atMs,
    by: 'agent',
    name: action.name,
    target: action.target,
    decisionId: plan.decisionId,
    incidentId: plan.incidentId,
    playbook: plan.playbook,
    planKind: plan.kind,
    cause: plan.cause.kind,
    rule,
    purpose: 'apply',
    outcome: 'succeeded',
    counts: true,
    ineffective: false,
  }));
}
