import type { Plan } from '../../model/plan.ts';
import type { Approval, ApprovalAnswer } from '../../model/plans/approval.ts';
import { containmentKindLiftedBy } from '../../model/security/containment-kinds.ts';
import type { ApprovalNeed } from '../../model/verdict.ts';
import { hasApproverPerGroup } from '../policy/approver-matching.ts';
import { externalGroupKeyFor, groupsOfOperator, isSlackBot } from '../policy/authorization.ts';
import type { Policy } from '../policy/policy.ts';

/**
 * Merges approval requirements into the strictest one: the most approvers, the shortest expiry, and only the groups
 * common to all.
 * If no group is common to all, each group must give one approval.
 */
export function strictestApprovalRequirement(base: ApprovalNeed, others: readonly ApprovalNeed[]): ApprovalNeed {
  const needs = others.length > 0 ? others : [base];
  const common = needs.reduce<readonly string[]>(
    (from, need) => from.filter((id) => need.from.includes(id)),
    needs[0]!.from,
  );
  const all = [...new Set(needs.flatMap((need) => need.from))].sort();
  const isDisjoint = common.length === 0 && all.length > 0;
  const oneFromEach = isDisjoint || needs.some((need) => need.oneFromEach);
  // If one approval from each group is required, keep all groups. Otherwise only the groups that every rule accepts may
  // approve.
  const from = oneFromEach ? all : [...common].sort();
  const approvers = Math.max(base.need, ...needs.map((need) => need.need), oneFromEach ? from.length : 1);
  return { from, need: approvers, oneFromEach, expiresMs: Math.min(...needs.map((need) => need.expiresMs)) };
}

/** Whether enough distinct, still eligible approvers have approved. */
export function hasEnoughApprovals(answers: readonly ApprovalAnswer[], need: ApprovalNeed, policy: Policy): boolean {
  const groupsByApprover = new Map<string, readonly string[]>();
  for (const answer of answers) {
    if (answer.answer !== 'approve') continue;
    const groups = eligibleGroups(answer, need, policy);
    if (groups.length > 0) groupsByApprover.set(answer.person.id, groups);
  }
  if (groupsByApprover.size < need.need) return false;
  return !need.oneFromEach || hasApproverPerGroup(need.from, groupsByApprover);
}

/**
 * The required groups on whose behalf an approver's earlier answer still counts. Empty if the approver has since been
 * removed from the policy.
 */
function eligibleGroups({ person: approver, groups }: ApprovalAnswer, need: ApprovalNeed, policy: Policy): string[] {
  if (isSlackBot(approver.id)) return [];
  const listed = groupsOfOperator(approver.id, policy);
  // Membership of external groups was checked when the answer arrived, and is stored with the answer.
  const live = (groups ?? []).filter(
    (id) => policy.people[id] !== undefined && externalGroupKeyFor(approver.id, policy.people[id]) !== undefined,
  );
  return [...new Set([...listed, ...live])].filter((id) => need.from.includes(id));
}

/**
 * Whether a granted approval still lets the plan run under the current policy. An unused approval expires like an
 * unanswered request.
 * @param startingAtMs when the plan would start; null if it has already started
 */
export function isApprovalValid(
  approval: Approval,
  need: ApprovalNeed,
  policy: Policy,
  startingAtMs: number | null,
): boolean {
  const grantedAtMs = Math.max(approval.keptAtMs ?? -Infinity, ...approval.answers.map((answer) => answer.atMs));
  const isTimely =
    startingAtMs === null || startingAtMs - grantedAtMs < Math.min(need.expiresMs, approval.need.expiresMs);
  return isTimely && !isOwnRequest(approval, policy) && hasEnoughApprovals(approval.answers, need, policy);
}

export function canSelfApprove(approval: Approval, policy: Policy): boolean {
  if (approval.excludesRequester) return false;
  return policy.ownRequest || (approval.isOwnUnblock === true && mayUnblockAlone(approval, policy));
}

/** Lets the only approver lift a block, which may have locked them out. */
export function withOwnUnblock(approval: Approval, { steps }: Plan, policy: Policy): Approval {
  const onlyUnblocks = steps.every(({ action }) => containmentKindLiftedBy(action.name) === 'block');
  return onlyUnblocks && mayUnblockAlone(approval, policy) ? { ...approval, isOwnUnblock: true } : approval;
}

/** Marks a request that cannot be approved until the policy changes. */
export function withMissingApprover(approval: Approval, policy: Policy): Approval {
  const isAnswerable = canSelfApprove(approval, policy) || hasOtherApprover(approval, policy);
  return isAnswerable ? approval : { ...approval, lacksApprover: true };
}

function mayUnblockAlone(approval: Approval, policy: Policy): boolean {
  return policy.ownUnblock && !hasOtherApprover(approval, policy);
}

function hasOtherApprover({ need, requestedBy }: Approval, { people }: Policy): boolean {
  return Object.entries(people).some(
    ([id, { users, slackGroup, oidcGroup }]) =>
      need.from.includes(id) && (slackGroup || oidcGroup || users.some((user) => user !== requestedBy?.id)),
  );
}

function isOwnRequest(approval: Approval, policy: Policy): boolean {
  const { requestedBy, answers } = approval;
  if (canSelfApprove(approval, policy) || requestedBy == null) return false;
  return answers.some(({ person: approver, answer }) => answer === 'approve' && approver.id === requestedBy.id);
}
