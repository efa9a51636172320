import type { Incident } from '../../model/incident.ts';
import { isPageOnlyPlan, type Plan } from '../../model/plan.ts';
import { lastingBlocksFirst } from '../../model/plans/lasting-blocks.ts';
import type { ReasonCode } from '../../model/plans/reason-codes.ts';
import { exhaustionOfSignal } from '../../model/prediction/signal.ts';
import type { Statement } from '../../model/statement.ts';
import type { GuardCheck } from '../../model/verdict.ts';
import { urgentExhaustionsOf } from './exhaustions.ts';
import type { Decision, Knowledge } from './knowledge.ts';
import { pagesOfIncident } from './notifications.ts';
import { decidingFaultOf, isStorm } from './storms.ts';

/** One reason why the agent is not remediating an incident. */
export interface RemediationBlock {
  readonly rule: string;
  readonly code: ReasonCode;
  /** The details and measured values, or null if the code is sufficient. */
  readonly found: Statement | null;
  /** Whether an operator's approval would lift the block. */
  readonly asks: boolean;
  /** When the block expires by itself, or null if something else must change. */
  readonly endsAtMs: number | null;
  /** Set if it needs an approval, but no request is open that could be answered. */
  readonly isUnanswerable?: true;
  readonly ruleToAdd?: string;
}

/** The block for an incident that no playbook can remediate. */
export const noPlanRemediationBlock: RemediationBlock = {
  rule: 'playbooks',
  code: 'PLAN_NONE',
  found: null,
  asks: false,
  endsAtMs: null,
};

/** Time allowed for diagnosis and rehearsal before an incident counts as having no plan, in ms. */
const planningMs = 15_000;
/** Time allowed for an incident to resolve after a successful plan, in ms. */
const settlingMs = 60_000;

/** Why an incident is not being remediated, the deciding rule first. Empty during remediation. */
export function remediationBlocksOfIncident(
  knowledge: Knowledge,
  incident: Incident,
  nowMs: number,
): readonly RemediationBlock[] {
  if (isStorm(incident) && incident.state !== 'waiting-approval') {
    const fault = decidingFaultOf(knowledge, incident);
    return fault === undefined ? [] : remediationBlocksOfIncident(knowledge, fault, nowMs);
  }
  const decision = lastDecision(knowledge, incident);
  if (incident.pendingRecovery !== undefined && incident.state !== 'verifying')
    return singleBlock('recovery', 'RECOVERY_PENDING', incident.pendingRecovery);
  switch (incident.state) {
    case 'blocked':
    case 'planned':
    case 'waiting-approval':
      if (decision === null) return [];
      // A plan that only pages means that no safe remediation is left. Report that, not the guard's verdict on the
      // page.
      return isPageOnlyPlan(decision.plan)
        ? noSafePlanBlock(decision.plan)
        : remediationBlocksOfDecision(decision, nowMs);
    case 'abstained':
      return singleBlock('diagnosis', 'DIAGNOSIS_ABSTAINED', knowledge.diagnoses.get(incident.id)?.abstained ?? null);
    case 'escalated': {
      if (decision === null) return [];
      const { plan, outcome } = decision;
      return isPageOnlyPlan(plan)
        ? noSafePlanBlock(plan)
        : singleBlock(plan.playbook, 'PLAN_NOT_SUCCEEDED', outcome?.why ?? null);
    }
    case 'open': {
      const endedAtMs = decision?.outcome?.atMs;
      const dueAtMs = endedAtMs === undefined ? incident.openedAtMs + planningMs : endedAtMs + settlingMs;
      return nowMs < dueAtMs ? [] : [noPlanRemediationBlock];
    }
    case 'acting':
    case 'verifying':
    case 'resolved':
      return [];
    default:
      return incident.state satisfies never;
  }
}

function singleBlock(rule: string, code: ReasonCode, found: Statement | null): RemediationBlock[] {
  return [{ rule, code, found, asks: false, endsAtMs: null }];
}

function noSafePlanBlock({ summary }: Plan): RemediationBlock[] {
  return singleBlock('person.page', 'PLAN_NONE', summary);
}

/** An incident's latest decision, whatever its outcome. */
export function lastDecision({ decisions }: Knowledge, { decisionIds }: Incident): Decision | null {
  const id = decisionIds.at(-1);
  return id === undefined ? null : (decisions.get(id) ?? null);
}

/** When a count of good work confirmed an incident's latest decision; null if none has. */
export function countedRepairAtMs(knowledge: Knowledge, incident: Incident): number | null {
  const outcome = lastDecision(knowledge, incident)?.outcome;
  return outcome?.verifiedBy === 'work' ? outcome.atMs : null;
}

/** Whether an override would let the incident's blocked plan go ahead. Front ends offer one only then. */
export function canOverrideIncident(knowledge: Knowledge, id: Incident['id']): boolean {
  const incident = knowledge.incidents.get(id);
  if (isStorm(incident)) return incident.storm.faultIds.some((one) => canOverrideIncident(knowledge, one));
  const decision = incident === undefined ? null : lastDecision(knowledge, incident);
  return decision?.verdict?.canBeOverridden === true && remediationBlocksOfDecision(decision).length > 0;
}

/** What blocks a plan that has not started, according to the guard's latest verdict. */
export function remediationBlocksOfDecision(
  { plan, verdict, approval, outcome, actions }: Decision,
  nowMs?: number,
): RemediationBlock[] {
  if (verdict === null || verdict.effect === 'auto' || outcome !== null || actions.size > 0) return [];
  // The plan was superseded or the cluster changed, so nothing can unblock it.
  if (approval?.state === 'superseded' || approval?.state === 'withdrawn') return [];
  const { checks, rule, atMs } = verdict;
  const blocks = lastingBlocksFirst(checks.filter(({ ok, code }) => !ok && code !== null)).map((check) =>
    remediationBlockFromGuardCheck({ ...check, why: aged(check, (nowMs ?? atMs) - atMs) }, atMs, approval),
  );
  // The guard judges a proposal again only once it is approved.
  const hasLapsed = ({ endsAtMs }: RemediationBlock) =>
    endsAtMs !== null && endsAtMs <= (nowMs ?? atMs) && approval?.state === 'requested' && plan.proposal !== undefined;
  return blocks
    .filter((block) => !hasLapsed(block))
    .toSorted((a, b) => Number(b.rule === rule) - Number(a.rule === rule));
}

/** The values of the guard's messages that count the time since a fixed moment. */
const ages = ['agoMs', 'elapsedMs', 'lastedMs'];

/** A verdict is journalled only when it changes, so the ages in its text are advanced to the time of reading. */
function aged({ why, retryAfterMs }: GuardCheck, sinceMs: number): Statement {
  // Once its wait is over, a check describes the past.
  if (sinceMs <= 0 || sinceMs > (retryAfterMs ?? sinceMs)) return why;
  const advance = (name: string, value: unknown) => {
    if (typeof value !== 'number') return value;
    if (name === 'leftMs' && value === retryAfterMs) return value - sinceMs;
    return ages.includes(name) ? value + sinceMs : value;
  };
  return JSON.parse(JSON.stringify(why), advance) as Statement;
}

/** A denial that ends within this time is only a wait. */
const waitMsMax = 60_000;
/** Denials that end once another plan has finished, once the fault has lasted long enough, or once the plan is due. */
const waits: readonly (ReasonCode | null)[] = [
  'GUARD_IN_FLIGHT',
  'GUARD_NEXT_WAVE',
  'GUARD_NEEDS',
  'GUARD_HOLD_DOWN',
  'GUARD_NOT_DUE',
];

/** Whether a plan was rejected by an approver, or denied for more than a short wait. */
export function isDecisionBlocked({
  verdict,
  approval,
  plan,
}: Pick<Decision, 'verdict' | 'approval'> & { readonly plan?: Plan }): boolean {
  if (approval?.state === 'rejected' || approval?.state === 'revoked') return true;
  // A plan that is not due yet loses nothing by a denial that ends before the failure.
  const spareMs = plan?.waits && plan.prevents && verdict ? plan.atMs + plan.prevents.leftMs - verdict.atMs : 0;
  const harmlessMs = Math.max(waitMsMax, spareMs - waitMsMax);
  return (verdict?.checks ?? []).some(
    ({ ok, effect, code, retryAfterMs }) =>
      !ok && effect === 'deny' && !waits.includes(code) && (retryAfterMs === null || retryAfterMs > harmlessMs),
  );
}

/** Whether a forecast loss is left to an operator: the plan is blocked, or on-call was paged about a resource. */
export function isBlockedBeforeLoss(knowledge: Knowledge, incident: Incident): boolean {
  if (isBlockedBeforeSloLoss(knowledge, incident)) return true;
  const isLeft = incident.state === 'blocked' || pagesOfIncident(knowledge, incident.id).length > 0;
  return isLeft && urgentExhaustionsOf(knowledge, incident).length > 0;
}

/** Whether an incident is blocked while one of its signals forecasts that an SLO will be breached. */
export function isBlockedBeforeSloLoss(
  { signals }: Pick<Knowledge, 'signals'>,
  { state, signalIds, trust }: Incident,
): boolean {
  // Pushed telemetry can be forged, so it wakes nobody.
  if (state !== 'blocked' || trust === 'pushed') return false;
  return signalIds.some((id) => {
    const signal = signals.get(id);
    if (signal === undefined || signal.severity === 'info') return false;
    return signal.kind === 'slo-at-risk' || (signal.kind === 'trend-to-limit' && !exhaustionOfSignal(signal));
  });
}

/** Converts a failed guard check into a block. */
export function remediationBlockFromGuardCheck(
  { name, code, why, effect, retryAfterMs, ruleToAdd }: GuardCheck,
  atMs: number,
  approval: Decision['approval'],
): RemediationBlock {
  const endsAtMs = retryAfterMs === null || code === 'GUARD_NOT_DUE' ? null : atMs + retryAfterMs;
  return {
    rule: name.replace(/^rule\./, ''),
    code: code ?? 'GUARD_ERROR',
    found: why,
    asks: effect === 'ask',
    endsAtMs,
    ...(effect === 'ask' && approval?.state !== 'requested' && { isUnanswerable: true }),
    ...(ruleToAdd && { ruleToAdd }),
  };
}
