import type { CommandRequest } from '../model/command.ts';
import { t } from '../model/messages/language.ts';
import type { ProposalResult } from '../model/plans/proposal.ts';
import { containmentKindLiftedBy } from '../model/security/containment-kinds.ts';
import { escapeForDisplay } from '../model/text.ts';
import type { AgentApi } from './agent-api.ts';

/** Tells the author of a proposal who must approve it. */
export interface RequiredApprover {
  readonly callerMayApprove: boolean;
  /** A sentence that names the approver groups and says why the caller cannot approve, if so. */
  readonly text: string;
}

/**
 * Returns null unless the proposal awaits approval. The result is only a hint: the guard checks the actual approval.
 */
export function requiredApproverOf(
  api: Pick<AgentApi, 'knowledge' | 'status' | 'groupsOf'>,
  { decisionId }: Pick<ProposalResult, 'decisionId'>,
  { person: caller, liveGroups = new Map() }: Pick<CommandRequest, 'person' | 'liveGroups'>,
): RequiredApprover | null {
  const approval = decisionId === null ? null : api.knowledge().decisions.get(decisionId)?.approval;
  if (approval?.state !== 'requested') return null;
  const { need, from } = approval.need;
  const needs = escapeForDisplay(t`it needs approval from ${need} of ${from.join(', ')}`);
  const other = (why: string) => ({ callerMayApprove: false, text: `${needs}; ${why}` });
  const isOwn = approval.requestedBy?.id === caller.id;
  if (isOwn && approval.excludesRequester) return other(t`a person must approve it`);
  if (!api.groupsOf(caller.id, liveGroups).some((group) => from.includes(group)))
    return other(t`you are not one of these approvers`);
  const { steps } = api.knowledge().decisions.get(decisionId!)!.plan;
  const onlyUnblocks = steps.every(({ action }) => containmentKindLiftedBy(action.name) === 'block');
  if (isOwn && !approval.isOwnUnblock && !api.status().selfApproval)
    return other(
      onlyUnblocks
        ? t`you can approve your own unblock only as the sole approver, with approval.ownUnblock: true`
        : t`you cannot approve your own proposal, because approval.ownRequest is false`,
    );
  return { callerMayApprove: true, text: needs };
}
