import type { Plan } from '../../model/plan.ts';
import { actionName } from '../../model/text.ts';
import { t } from '../../model/words/language.ts';
import { type Told, told } from '../../model/words/told.ts';

/** What an approver must know about a plan that no playbook made. */
export interface ProposalView {
  readonly origin: 'person' | 'mcp' | 'model';
  /** The id of the person or token, or the name of the model. */
  readonly by: string;
  /** Who proposed it, as a sentence. */
  readonly label: string;
  /** The proposer's own words. They are not checked, so no approval prompt or dialog shows them. */
  readonly reason: string | null;
  /** That it was not rehearsed, and which steps cannot be undone. */
  readonly cautions: readonly string[];
}

type AnyPlan = Plan | Told<Plan>;

export function isProposal(plan: AnyPlan): boolean {
  return plan.origin === 'person';
}

/** Undefined for a plan of a playbook. */
export function proposalView(plan: AnyPlan): ProposalView | undefined {
  if (!isProposal(plan)) return undefined;
  const { origin, by, reason } = { origin: 'person' as ProposalView['origin'], by: '', reason: null };
  const label = {
    person: t`proposed by ${by}`,
    mcp: t`proposed by ${by}, an MCP client`,
    model: t`drafted by the language model ${by}`,
  }[origin];
  const cautions = [
    ...(plan.rehearsal.status === 'rehearsed' ? [] : [t`not rehearsed`]),
    ...plan.steps.flatMap(({ action, undo }) => (undo === null ? t`${actionName(action)} cannot be undone` : [])),
  ];
  return told({ origin, by, label, reason, cautions });
}

/** For a view that has the field only where there is a proposal. */
export function proposalField(plan: AnyPlan): { readonly proposal?: ProposalView } {
  const proposal = proposalView(plan);
  return proposal ? { proposal } : {};
}

/** The reason in quotes, marked as the proposer's. */
export function reasonLines(proposal: ProposalView | undefined): string[] {
  const { origin, reason } = proposal ?? {};
  if (!reason) return [];
  return [origin === 'model' ? t`the model wrote, unverified: "${reason}"` : t`reason given, unverified: "${reason}"`];
}

/** All of it, a line each; nothing for a plan of a playbook. */
export function proposalLines(proposal: ProposalView | undefined): string[] {
  return [...approvalCautions(proposal), ...reasonLines(proposal)];
}

/** What an approval prompt or dialog shows of it. */
export function approvalCautions(proposal: ProposalView | undefined): string[] {
  return proposal ? [proposal.label, ...proposal.cautions] : [];
}
