import { explainRemediationBlock } from '../../agent/knowledge/blocked-by.ts';
import {
  canOverrideIncident,
  type RemediationBlock,
  remediationBlocksOfDecision,
} from '../../agent/knowledge/blocks.ts';
import { decisionsFor } from '../../agent/knowledge/cures.ts';
import { silencedUntilMs } from '../../agent/knowledge/incident-queries.ts';
import type { Decision } from '../../agent/knowledge/knowledge.ts';
import { whyNotOfferedAgain } from '../../agent/plan/proposals/offered-again.ts';
import type { IncidentId } from '../../model/entity.ts';
import { t } from '../../model/messages/language.ts';
import { type Rendered, renderForDisplay } from '../../model/messages/render.ts';
import type { Plan } from '../../model/plan.ts';
import { chooserOf } from '../../model/plans/chooser.ts';
import { needsConfirmation } from '../../model/plans/confirmation.ts';
import { isWrittenAction, isWrittenPlan } from '../../model/plans/written-steps.ts';
import type { SituationSources } from './sources.ts';
import type { OfferedCommand, StepBlock } from './types.ts';

export const isAwaitingAnswer = ({ approval }: Decision, nowMs: number): boolean =>
  approval?.state === 'requested' && approval.expiresAtMs > nowMs;

/** Whether only the requester could approve a plan, and the policy does not let them. */
export const lacksApprover = ({ status }: SituationSources, { approval }: Decision): boolean =>
  approval?.lacksApprover === true && !status?.selfApproval;

export const isRefused = ({ approval }: Decision): boolean =>
  approval?.state === 'rejected' || approval?.state === 'revoked';

/** The guard judges only an incident's latest plan again; the verdicts on earlier ones are history. */
export const isLatestPlan = ({ knowledge }: SituationSources, { id, plan }: Decision): boolean =>
  knowledge.incidents.get(plan.incidentId)?.decisionIds.at(-1) === id;

export function stepBlock(block: RemediationBlock, incidentId: string): StepBlock {
  const { code, endsAtMs, ruleToAdd = null } = block;
  return { ...renderForDisplay(explainRemediationBlock(block, '', incidentId)), code, endsAtMs, ruleToAdd };
}

/** What denies a plan now, lasting blocks first. */
export function denialsOf(sources: SituationSources, decision: Decision): StepBlock[] {
  const { nowMs, status } = sources;
  // A proposal is denied once and for all, so its reasons do not go stale.
  const isFinal = chooserOf(decision.plan) === 'person' && decision.approval === null;
  const isJudged = isFinal || isLatestPlan(sources, decision) || isAwaitingAnswer(decision, nowMs);
  const isSamePolicy = !status || status.policyHash === decision.verdict?.policyHash;
  const stands = ({ rule, code }: RemediationBlock) =>
    isJudged || rule === 'approval' || (isSamePolicy && (code === 'GUARD_NO_RULE' || code === 'GUARD_RULE_DENY'));
  const rank = ({ rule, endsAtMs }: RemediationBlock) => (rule === 'approval' ? 0 : endsAtMs === null ? 1 : 2);
  return remediationBlocksOfDecision(decision, nowMs)
    .filter((block) => !block.asks && stands(block))
    .sort((a, b) => rank(a) - rank(b))
    .map((block) => stepBlock(block, decision.plan.incidentId));
}

/** Whether the agent would offer a rejected or expired plan again now, as far as a screen can know the guard's verdict. */
export function canOfferAgain(sources: SituationSources, decision: Decision): boolean {
  const { knowledge, inventory = null, nowMs } = sources;
  const { incidentId, footprint } = decision.plan;
  if (whyNotOfferedAgain(knowledge, inventory, decision) !== null) return false;
  const isHeld = knowledge.holds.entries().some(([key, { untilMs }]) => key in footprint.targets && untilMs > nowMs);
  if (isHeld || knowledge.paused !== null || silencedUntilMs(knowledge, incidentId) > nowMs) return false;
  return denialsOf(sources, decision).every(({ rule }) => rule === 'approval');
}

/** The agent's latest repair of an incident that can be offered again; none while another request can be answered. */
export function repairToOfferAgain(sources: SituationSources, id: IncidentId): Decision | undefined {
  const all = decisionsFor(sources.knowledge, id);
  if (all.some((one) => isAwaitingAnswer(one, sources.nowMs) && !lacksApprover(sources, one))) return undefined;
  return all.findLast((one) => !['person', 'mcp'].includes(chooserOf(one.plan)) && canOfferAgain(sources, one));
}

export const resumeCommand = (): OfferedCommand => ({ kind: 'resume', label: t`Resume`, cli: 'homeostat resume' });

export const showCommand = (cli: string): OfferedCommand => ({ kind: 'show', label: t`Details`, cli });

/** Without a terminal, a risky plan needs `--confirm`. Front ends that ask for themselves leave that out. */
export function approveCommandLine({
  decisionId: id,
  planHash,
  risk,
  steps = [],
}: Pick<Plan, 'decisionId' | 'planHash' | 'risk'> & Partial<Pick<Plan, 'steps'>>): string {
  // The hash of a written plan is handed out only with its text, so it confirms the plan by itself.
  const confirm = needsConfirmation(risk) && !isWrittenPlan({ steps }) ? ` --confirm ${id}` : '';
  return `homeostat approve ${id} --plan ${planHash.slice(0, 12)}${confirm}`;
}

/** For a text that does not show the plan. A written plan is named without its hash, so the command shows it first. */
export const approveUnseenCommandLine = (plan: Plan | Rendered<Plan>): string =>
  plan.steps.some(({ action }) => isWrittenAction(action.name))
    ? `homeostat approve ${plan.decisionId}`
    : approveCommandLine({ decisionId: plan.decisionId, planHash: plan.planHash, risk: plan.risk });

export const usableCommands = ({ mayUse }: SituationSources, commands: readonly OfferedCommand[]): OfferedCommand[] =>
  commands.filter(({ cli }) => mayUse?.(cli) ?? true);

/** The commands for a plan that the agent would accept now. */
export function commandsFor(
  sources: SituationSources,
  decision: Decision,
  blocks: readonly StepBlock[],
): OfferedCommand[] {
  const { knowledge, status, nowMs } = sources;
  const { id, plan } = decision;
  const commands: OfferedCommand[] = [];
  // A standby can pass a command on only if it knows the leader.
  if (status && !status.holdsLease && status.leader === undefined) return commands;
  if (isAwaitingAnswer(decision, nowMs)) {
    const { planHash } = decision.approval!;
    if (!lacksApprover(sources, decision))
      commands.push({
        kind: 'approve',
        label: t`Approve`,
        cli: approveCommandLine({ ...plan, planHash }),
        planHash,
      });
    commands.push({ kind: 'reject', label: t`Reject`, cli: `homeostat reject ${id}`, planHash });
  }
  if (canOfferAgain(sources, decision))
    commands.push({ kind: 'offer-again', label: t`Offer it again`, cli: `homeostat reoffer ${id}` });
  if (knowledge.incidents.get(plan.incidentId)?.resolvedAtMs !== null || blocks.length === 0) return commands;
  if (isLatestPlan(sources, decision) && canOverrideIncident(knowledge, plan.incidentId)) {
    const cli = `homeostat override ${plan.incidentId} --for 30m --why "cannot wait"`;
    commands.push({ kind: 'override', label: t`Override for 30 min`, cli });
  }
  if (knowledge.paused !== null) commands.push(resumeCommand());
  // The list gives the guard's present verdict on each move, the rejected one included.
  if (isRefused(decision) || decision.approval?.state === 'expired')
    commands.push({ kind: 'propose', label: t`Propose a plan`, cli: `homeostat plan moves ${plan.incidentId}` });
  return commands;
}
