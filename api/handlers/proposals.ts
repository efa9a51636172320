import { randomUUID } from 'node:crypto';
import type { Context } from 'hono';
import type { CommandResult } from '../../model/command.ts';
import { type IncidentId, noIncident } from '../../model/entity.ts';
import { bindTranslatorToLanguage, phrase } from '../../model/messages/language.ts';
import { parsePatchText } from '../../model/patches/parse-patch.ts';
import type { Proposal } from '../../model/plans/proposal.ts';
import type { AgentApi } from '../../views/agent-api.ts';
import { requiredApproverOf } from '../../views/approver.ts';
import type { ApiAccessEnv } from '../access.ts';
import type { ApiDependencies, ApiHandlers } from '../handler.ts';
import { withRequestLanguage } from '../language.ts';
import { HttpProblem } from '../problems.ts';
import type { ProposalBody } from '../proposal-endpoints.ts';
import type { ProposalResponse } from '../responses.ts';
import { hasApprovalScope, hasScope } from '../tokens.ts';
import {
  type AcceptedCommand,
  authenticatedUserOf,
  createCommandSubmitter,
  requireCommandAccepted,
  requireDecisionId,
  requireIncidentId,
} from './commands.ts';

/** How long one request waits for the LLM to draft a plan. It is shorter than the timeouts of clients and proxies. */
const draftWaitMs = 5_000;
/** Maximum number of LLM-drafted plans kept for clients to fetch. The oldest are evicted first. */
const draftsMax = 256;

export function proposalHandlers({
  agent,
}: ApiDependencies): ApiHandlers<
  'moves' | 'checkProposal' | 'propose' | 'checkChange' | 'proposeChange' | 'offerAgain' | 'draft'
> {
  const submit = createCommandSubmitter(agent);
  const drafts = new Map<string, Promise<ProposalResponse>>();
  const propose = async (context: Context<ApiAccessEnv>, id: string | null, body: ProposalBody, dryRun: boolean) => {
    const incidentId = id === null ? noIncident : requireIncidentId(agent, id);
    const proposal = proposalOf(context, body);
    return submit(context, { type: 'propose', incidentId, proposal, origin: originOf(context), dryRun }).then(
      (result) => proposedOf(agent, context, result),
    );
  };
  return {
    async moves({ context, id }) {
      const isProgram = context.get('caller') !== null && originOf(context) === 'mcp';
      const { moves = [], message } = requireCommandAccepted(
        await requestCandidateActions(agent, context, requireIncidentId(agent, id), isProgram),
      );
      return { moves, ...(moves.length === 0 && { message }) };
    },
    checkChange: ({ context, body }) => propose(context, null, body, true),
    proposeChange: ({ context, body }) => propose(context, null, body, false),
    checkProposal: ({ context, id, body }) => propose(context, id, body, true),
    propose: ({ context, id, body }) => propose(context, id, body, false),
    async offerAgain({ context, id }) {
      const named = id.startsWith('INC-') ? requireIncidentId(agent, id) : requireDecisionId(agent, id);
      return proposedOf(agent, context, await submit(context, { type: 'offer-again', id: named }));
    },
    async draft({ context, id }) {
      const t = bindTranslatorToLanguage();
      const incidentId = requireIncidentId(agent, id);
      const key = `${authenticatedUserOf(context).id} ${incidentId} ${context.req.header('idempotency-key')}`;
      const draft =
        drafts.get(key) ??
        submit(context, { type: 'draft-plan', incidentId }).then((result) => proposedOf(agent, context, result));
      drafts.set(key, draft);
      if (drafts.size > draftsMax) drafts.delete(drafts.keys().next().value!);
      const result = await within(waitMsOf(context), draft);
      return result ?? context.json({ message: t`the model is drafting a plan for ${incidentId}` }, 202);
    },
  };
}

function proposalOf(
  context: Context<ApiAccessEnv>,
  { steps, patch: object, set, undo, ...rest }: ProposalBody,
): Proposal {
  const isPatch = object !== undefined || set !== undefined;
  const hint = '{"patch": "Deployment/shop/web", "set": ["resources.limits.memory=512Mi"]}';
  if (undo !== undefined && !isPatch && steps === undefined) return { steps: [], undo, ...rest };
  if (undo !== undefined || isPatch === (steps !== undefined))
    throw new HttpProblem(422, 'PROPOSAL_STEP_COUNT', phrase('give either steps, or patch and set'), { hint });
  if (steps !== undefined) return { steps, ...rest };
  // A diff shows the current values of a spec, so it needs the same scope as reading the object.
  const caller = context.get('caller');
  if (caller === null || !hasScope(caller, 'logs'))
    throw new HttpProblem(403, 'SCOPE_MISSING', phrase('a patch shows current values, so it needs the scope logs'));
  const patch = withRequestLanguage(context, () => parsePatchText(object ?? '', set ?? []));
  if (typeof patch === 'string') throw new HttpProblem(422, 'PROPOSAL_VALUE_INVALID', () => patch, { hint });
  return { steps: [], patch, ...rest };
}

/** Lists an incident's candidate actions. Read-only, so a local request needs no token. */
export function requestCandidateActions(
  agent: AgentApi,
  context: Context<ApiAccessEnv>,
  incidentId: IncidentId,
  isProgram = false,
): Promise<CommandResult> {
  const caller = context.get('caller');
  return agent.submit({
    idempotencyKey: randomUUID(),
    person: caller === null ? { id: 'loopback', via: 'api' } : authenticatedUserOf(context),
    command: { type: 'list-moves', incidentId, ...(isProgram && { origin: 'mcp' }) },
    ...(caller?.liveGroups && { liveGroups: caller.liveGroups }),
  });
}

function proposedOf(
  agent: AgentApi,
  context: Context<ApiAccessEnv>,
  { proposed, message }: AcceptedCommand,
): ProposalResponse {
  const { liveGroups } = context.get('caller')!;
  const caller = { person: authenticatedUserOf(context), ...(liveGroups && { liveGroups }) };
  return {
    ...proposed!,
    message,
    approver: withRequestLanguage(context, () => requiredApproverOf(agent, proposed!, caller)),
  };
}

/**
 * Whether a proposal comes from a person or from a program (`mcp`). A caller whose token cannot approve plans counts as
 * a program, which includes every MCP client.
 */
function originOf(context: Context<ApiAccessEnv>): 'person' | 'mcp' {
  return hasApprovalScope(context.get('caller')!) ? 'person' : 'mcp';
}

/**
 * How long this request waits for a draft. A client may shorten the wait with `Prefer: wait=SECONDS` (RFC 7240, 4.3).
 */
function waitMsOf(context: Context): number {
  const seconds = /\bwait=(\d+)/.exec(context.req.header('prefer') ?? '')?.[1];
  return seconds === undefined ? draftWaitMs : Math.min(draftWaitMs, Number(seconds) * 1_000);
}

/** Resolves to null on timeout, without cancelling the work. */
function within<Result>(ms: number, work: Promise<Result>): Promise<Result | null> {
  return new Promise((resolve, reject) => {
    const timer = setTimeout(resolve, ms, null);
    work.then(resolve, reject).finally(() => clearTimeout(timer));
  });
}
