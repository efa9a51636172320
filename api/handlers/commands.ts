import { createHash, randomUUID } from 'node:crypto';
import type { Context } from 'hono';
import type { CommandResult } from '../../model/command.ts';
import type { DecisionId, IncidentId } from '../../model/entity.ts';
import { phrase } from '../../model/messages/language.ts';
import type { Operator } from '../../model/plans/approval.ts';
import type { AgentApi, AgentCommand } from '../../views/agent-api.ts';
import { recall } from '../../views/agent-api.ts';
import { decisionsOfIncidentId } from '../../views/current-decisions.ts';
import type { ApiAccessEnv } from '../access.ts';
import type { ApiDependencies, ApiHandlers } from '../handler.ts';
import { type HttpErrorStatus, HttpProblem } from '../problems.ts';
import { throwNotFound } from './reads.ts';

type CommandNames =
  | 'answer'
  | 'revoke'
  | 'own'
  | 'keep'
  | 'override'
  | 'silence'
  | 'mute'
  | 'unmute'
  | 'resumeIncident'
  | 'accept'
  | 'giveFeedback'
  | 'stopAfterStep'
  | 'pause'
  | 'resume'
  | 'hold'
  | 'release'
  | 'restart'
  | 'adoptChange'
  | 'giveBack'
  | 'resetBreaker'
  | 'resetRecord'
  | 'pinModel'
  | 'unpinModel'
  | 'rollBackModel';

/** Maximum number of idempotency keys retained; the oldest are evicted first. */
const keysMax = 10_000;

export function apiCommandHandlers({ agent }: ApiDependencies): ApiHandlers<CommandNames> {
  const submit = createCommandSubmitter(agent);
  return {
    answer: ({ context, id, body }) => {
      const decisionId = id.startsWith('INC-') ? offerWithHash(agent, id, body.planHash) : requireDecisionId(agent, id);
      const answer = body.answer === 'approve' ? 'approve' : 'deny';
      return submit(context, { type: 'answer', decisionId, ...body, answer });
    },
    revoke: ({ context, id, body }) =>
      submit(context, { type: 'revoke', decisionId: requireDecisionId(agent, id), ...body }),
    own: ({ context, id }) => submit(context, { type: 'own', incidentId: requireIncidentId(agent, id) }),
    keep: ({ context, id }) => submit(context, { type: 'keep', incidentId: requireIncidentId(agent, id) }),
    override: async ({ context, id, body }) => {
      const lift = body.for === undefined ? null : { forMs: body.for, why: body.why! };
      const result = await submit(context, { type: 'override', incidentId: requireIncidentId(agent, id), lift });
      return { brakes: [], ...result };
    },
    silence: ({ context, id, body }) =>
      submit(context, { type: 'silence', incidentId: requireIncidentId(agent, id), forMs: body.for, why: body.why }),
    mute: ({ context, id, body }) =>
      submit(context, { type: 'mute', incidentId: requireIncidentId(agent, id), forMs: body.for, why: body.why }),
    unmute: ({ context, id, body }) =>
      submit(context, { type: 'unmute', incidentId: requireIncidentId(agent, id), why: body.why ?? '' }),
    resumeIncident: ({ context, id, body }) =>
      submit(context, { type: 'resume-incident', incidentId: requireIncidentId(agent, id), ...body }),
    accept: ({ context, id, body }) =>
      submit(context, { type: 'accept', incidentId: requireIncidentId(agent, id), ...body }),
    giveFeedback: ({ context, id, body: { says, cause = null, why } }) =>
      submit(context, { type: 'feedback', incidentId: readAhead(agent, id), says, cause, why }),
    stopAfterStep: ({ context, id, body }) => {
      const decisionId = id as DecisionId;
      if (!recall(agent.knowledge(), id).decisions.has(decisionId)) throwNotFound('decision', id);
      return submit(context, { type: 'stop-after-step', decisionId, why: body.why });
    },
    pause: ({ context, body }) => submit(context, { type: 'pause', ...body }),
    resume: ({ context, body }) => submit(context, { type: 'resume', ...body }),
    hold: ({ context, body }) => submit(context, { type: 'hold', entity: body.entity, forMs: body.for, why: body.why }),
    release: ({ context, body }) => submit(context, { type: 'release', ...body }),
    restart: ({ context, body }) =>
      submit(context, { type: 'restart-in-turn', entity: { kind: 'workload', id: body.workload }, why: body.why }),
    adoptChange: ({ context, body }) => submit(context, { type: 'adopt-change', ...body }),
    giveBack: ({ context, body }) => submit(context, { type: 'give-back', ...body }),
    resetBreaker: ({ context, body }) => submit(context, { type: 'reset-breaker', ...body }),
    resetRecord: ({ context, body }) => submit(context, { type: 'reset-record', ...body }),
    pinModel: ({ context, body }) => submit(context, { type: 'pin-model', ...body }),
    unpinModel: ({ context, body }) => submit(context, { type: 'unpin-model', ...body }),
    rollBackModel: ({ context, body }) => submit(context, { type: 'roll-back-model', ...body }),
  };
}

/**
 * Returns the decision id, or throws a 404 if it is unknown. The decision need not be awaiting approval: the agent then
 * replies with what blocks it.
 */
export function requireDecisionId(agent: AgentApi, id: string): DecisionId {
  return recall(agent.knowledge(), id).decisions.get(id as DecisionId)?.id ?? throwNotFound('approval', id);
}

/**
 * Finds the incident's offer that the caller has reviewed. If none has that hash, returns the present one, for which the
 * agent then refuses the answer and says why.
 */
function offerWithHash(agent: AgentApi, id: string, planHash: string): DecisionId {
  const current = decisionsOfIncidentId(agent.knowledge(), requireIncidentId(agent, id));
  return (current.find(({ plan }) => plan.planHash === planHash) ?? current[0])?.id ?? throwNotFound('approval', id);
}

export function requireIncidentId(agent: AgentApi, id: string): IncidentId {
  return recall(agent.knowledge(), id).incidents.get(id as IncidentId)?.id ?? throwNotFound('incident', id);
}

export type AcceptedCommand = Extract<CommandResult, { ok: true }>;
type Submit = (context: Context<ApiAccessEnv>, command: AgentCommand) => Promise<AcceptedCommand>;

export function createCommandSubmitter(agent: AgentApi): Submit {
  /**
   * Remembers a hash of the command sent with each idempotency key, to detect a key that is reused for a different
   * command.
   */
  const commandOf = new Map<string, string>();
  return async (context, command) => {
    const person = authenticatedUserOf(context);
    const idempotencyKey = `${person.id} ${context.req.header('idempotency-key') ?? randomUUID()}`;
    const digest = createHash('sha256').update(JSON.stringify(command)).digest('hex');
    const known = commandOf.get(idempotencyKey);
    if (known !== undefined && known !== digest) {
      throw new HttpProblem(
        422,
        'IDEMPOTENCY_KEY_REUSED',
        phrase('this Idempotency-Key was sent with another command'),
        {
          hint: phrase('use a new key for a new command'),
        },
      );
    }
    commandOf.set(idempotencyKey, digest);
    if (commandOf.size > keysMax) commandOf.delete(commandOf.keys().next().value!);
    const { liveGroups } = context.get('caller')!;
    return requireCommandAccepted(
      await agent.submit({ idempotencyKey, person, command, ...(liveGroups && { liveGroups }) }),
    );
  };
}

/** @throws HttpProblem if the agent refused the command */
export function requireCommandAccepted(result: CommandResult): AcceptedCommand {
  if (result.ok) return result;
  throw new HttpProblem(statusOf(result.code), result.code, result.message, { hint: result.hint ?? 'homeostat why' });
}

/**
 * The user who sent the request. The `via` field (CLI, terminal UI or web UI) comes from a client header, so it is
 * never used for authorization.
 */
export function authenticatedUserOf(context: Context<ApiAccessEnv>): Operator {
  const caller = context.get('caller');
  if (caller === null) throw new HttpProblem(401, 'TOKEN_MISSING', phrase('this request needs a token'));
  const frontEnd = context.req.header('homeostat-face');
  return {
    id: caller.personId,
    via: frontEnd === 'cli' || frontEnd === 'tui' || frontEnd === 'page' ? frontEnd : 'api',
  };
}

const forbidden: ReadonlySet<string> = new Set(['APPROVAL_NOT_ALLOWED', 'APPROVAL_OWN_REQUEST', 'COMMAND_NOT_ALLOWED']);

const invalidPatch = /^PATCH_(INVALID|OBJECT_PROTECTED|FIELD_NOT_ALLOWED|OUT_OF_BOUNDS|REJECTED)$/;
const invalidProposal = /^PROPOSAL_(STEP|ACTION|TARGET|VALUE|SIGNAL|REASON|NOT_APPLICABLE)/;

/**
 * Maps the error code of a refused command to an HTTP status. The default is 409 Conflict, for example if the plan has
 * changed or was already approved.
 */
function statusOf(code: string): HttpErrorStatus {
  if (forbidden.has(code)) return 403;
  if (['AGENT_STANDBY', 'STORE_UNREACHABLE', 'STOP_NOT_SHARED', 'PROPOSAL_NO_INVENTORY'].includes(code)) return 503;
  if (code === 'PATCH_NO_INVENTORY') return 503;
  if (code === 'PATCH_NOT_FOUND') return 404;
  if (invalidProposal.test(code) || invalidPatch.test(code)) return 422;
  if (code === 'PROPOSAL_RATE_LIMITED' || code === 'PROPOSAL_BUSY') return 429;
  return code.endsWith('_UNKNOWN') ? 404 : 409;
}

/** Reads an old incident here, where a damaged row fails one request and not the control loop. */
function readAhead(agent: AgentApi, id: string): IncidentId {
  recall(agent.knowledge(), id);
  return id as IncidentId;
}
