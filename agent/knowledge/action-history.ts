import type { Action } from '../../model/action.ts';
import type { Rehearsal } from '../../model/plan.ts';
import type { PlanEvidence } from '../../model/plans/plan-evidence.ts';
import { isReadingPlan, runsCommand } from '../../model/plans/written-steps.ts';
import type { ControlRecord } from '../../model/record.ts';
import { wasVerificationInterrupted } from './exits.ts';
import { resultOfManualChange } from './incident-attempts.ts';
import type { Decision, Knowledge } from './knowledge-types.ts';
import { decidingPolicyRuleOf, decisionAppliedManually } from './manual-remediation.ts';
import { hasRelapsedOn } from './relapse.ts';
import { knowledgeRetentionMs, manualChangeKey } from './summaries.ts';
import { type ActionHistoryEntry, isFailedAction } from './track-record.ts';

/**
 * A fault counts as self-healing if it recovers without any action in at least this share of the rehearsal's simulation
 * runs.
 */
const recoversAloneShare = 0.5;

interface ActionHistoryCache {
  readonly changes: number;
  readonly actions: readonly ActionHistoryEntry[];
  readonly refusals: readonly ActionHistoryEntry[];
}

/** Caches the action history per `Knowledge`, so that guard evaluations are cheap while nothing changes. */
const historyCache = new WeakMap<Knowledge, ActionHistoryCache>();

/**
 * Lists the actions of the agent and of operators, oldest first. Budgets, cooldowns, breakers and earned autonomy are
 * computed from this list. Refused calls are left out, and a call with an unknown result counts as done. Of actions
 * older than the retention period, only failures are listed.
 */
export function actionHistory(knowledge: Knowledge, nowMs: number): readonly ActionHistoryEntry[] {
  const { actions } = cachedHistory(knowledge);
  const sinceMs = nowMs - knowledgeRetentionMs;
  return actions[0] === undefined || actions[0].atMs >= sinceMs
    ? actions
    : actions.filter((one) => one.atMs >= sinceMs || isFailedAction(one));
}

/** The actions that engines refused, oldest first. */
export function refusalHistory(knowledge: Knowledge, nowMs: number): readonly ActionHistoryEntry[] {
  return cachedHistory(knowledge).refusals.filter((one) => one.atMs >= nowMs - knowledgeRetentionMs);
}

function cachedHistory(knowledge: Knowledge): ActionHistoryCache {
  const known = historyCache.get(knowledge);
  if (known?.changes === knowledge.changes) return known;
  const made = buildHistory(knowledge);
  historyCache.set(knowledge, made);
  return made;
}

function buildHistory(knowledge: Knowledge): ActionHistoryCache {
  const actions = [...operatorActions(knowledge)];
  const refusals: ActionHistoryEntry[] = [];
  for (const [id, summary] of knowledge.oldDecisions) {
    if (knowledge.decisions.has(id)) continue;
    actions.push(...summary.actions);
    refusals.push(...(summary.refusals ?? []));
  }
  for (const decision of knowledge.decisions.values()) {
    for (const action of decision.actions.values())
      (action.state === 'refused' ? refusals : actions).push(toActionHistoryEntry(decision, action));
  }
  const inOrder = (a: ActionHistoryEntry, b: ActionHistoryEntry) => a.atMs - b.atMs;
  return { changes: knowledge.changes, actions: actions.sort(inOrder), refusals: refusals.sort(inOrder) };
}

export function toActionHistoryEntry(decision: Decision, action: Action): ActionHistoryEntry {
  const { id, plan, verdict, outcome, intendedAtMs } = decision;
  return {
    atMs: intendedAtMs.get(action.id) ?? action.atMs,
    by: 'agent',
    name: action.spec.name,
    target: action.spec.target,
    decisionId: id,
    incidentId: plan.incidentId,
    playbook: plan.playbook,
    planKind: plan.kind,
    cause: plan.cause.kind,
    causeOf: plan.cause.entity,
    rule: verdict?.rule ?? null,
    purpose: action.purpose,
    outcome: outcome?.result ?? null,
    counts: neededHelp(plan.rehearsal),
    ineffective: hasRelapsedOn(decision, action.spec.target.id),
    ...(Object.hasOwn(plan.exits ?? {}, action.spec.target.id) ? { wasStopped: true } : {}),
    ...(wasVerificationInterrupted(outcome) ? { interrupted: true } : {}),
    ...(verdict?.evidence && { evidence: withoutMeasurements(verdict.evidence) }),
    ...(outcome?.hadEffect && { hadEffect: true }),
    ...(action.experiment && { stage: action.experiment.stage }),
    ...(plan.nodesAdded && { nodesAdded: plan.nodesAdded }),
    ...(plan.involuntary && { involuntary: true }),
    ...(plan.verification.background && { background: true }),
    ...(isReadingPlan(plan) && { isReading: true }),
    ...(runsCommand(action.spec) && action.ok === null && { isUnanswered: true }),
    ...('member' in action.spec.params && { member: action.spec.params.member }),
    ...(action.launchCause && { launchFailure: { cause: action.launchCause, detail: action.detail } }),
  };
}

/**
 * True if the rehearsal showed that the plan was needed: the fault would not have healed by itself, or the plan clearly
 * beat doing nothing. Only such plans count towards running a playbook without approval.
 */
function neededHelp(rehearsal: Rehearsal): boolean {
  if (rehearsal.status !== 'rehearsed') return false;
  return rehearsal.recoversAlone < recoversAloneShare || rehearsal.spared[0] > 0;
}

/**
 * Lists the changes that operators made by hand. If a change matches a plan that the agent had proposed, its result
 * counts in that playbook's track record.
 */
function operatorActions(knowledge: Knowledge): readonly ActionHistoryEntry[] {
  return knowledge.controls
    .filter(({ event, entity }) => event === 'person-change-seen' && entity !== null)
    .map(
      (control) => knowledge.oldManualChanges.get(manualChangeKey(control)) ?? manualChangeEntry(knowledge, control),
    );
}

export function manualChangeEntry(knowledge: Knowledge, control: ControlRecord): ActionHistoryEntry {
  const { atMs, entity, decisionId, incidentId, why } = control;
  const proposal = decisionAppliedManually(control, knowledge);
  return {
    atMs,
    by: 'person',
    did: why,
    name: null,
    target: entity!,
    decisionId,
    incidentId,
    playbook: proposal?.plan.playbook ?? null,
    cause: proposal?.plan.cause.kind ?? null,
    rule: proposal === null ? null : decidingPolicyRuleOf(proposal),
    purpose: 'apply',
    outcome: proposal === null ? null : resultOfManualChange(knowledge.incidents.get(proposal.plan.incidentId), atMs),
    counts: proposal !== null && neededHelp(proposal.plan.rehearsal),
    ineffective: false,
  };
}

const withoutMeasurements = ({ conditions, ...evidence }: PlanEvidence) => ({
  ...evidence,
  isProven: conditions.every(({ holds }) => holds),
});
