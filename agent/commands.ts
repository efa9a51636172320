import {
  type AgentCommand,
  type CommandRequest,
  type CommandResult,
  type ModelCommand,
  unsilenceMs,
} from '../model/command.ts';
import { type DecisionId, type EntityRef, entityKey, type IncidentId } from '../model/entity.ts';
import type { Operator } from '../model/plans/approval.ts';
import { type ControlRecord, createControlRecord } from '../model/record.ts';
import { type Statement, statement, verbatimStatement } from '../model/statement.ts';
import { acceptIncident } from './accept-incident.ts';
import { applyModelCommand } from './analyze/predict/models/model-command.ts';
import { type ControlCommand, confirmCommand, otherRestraints } from './command-confirmation.ts';
import { type Executions, stopAfterStep } from './execute/executor.ts';
import { handleIncidentFeedback } from './feedback.ts';
import { runChangeCommand } from './give-back/commands.ts';
import type { AgentStateForGiveBack } from './give-back/state.ts';
import { answerApproval, revokeApproval } from './guard/approvals.ts';
import { explainDecisionBlocks } from './knowledge/blocked-by.ts';
import { silencedUntilMs } from './knowledge/incident-queries.ts';
import type { Decision } from './knowledge/knowledge.ts';
import { activeMuteOf } from './knowledge/notifications.ts';
import { partsOf } from './knowledge/storms.ts';
import { findEntities } from './monitor/find-entities.ts';
import { handleLimitOverrideCommand } from './override.ts';
import { isPatchCommand, runPatchCommand } from './patching/commands.ts';
import type { AgentStateForPatching } from './patching/state.ts';
import { runProposalCommand } from './plan/proposals/commands.ts';
import type { AgentStateForProposals } from './plan/proposals/scope.ts';
import { type ProposalCaller, waitingProposalCallers } from './plan/proposals/state.ts';
import { canRunCommand, roleOfOperator } from './policy/authorization.ts';
import { queueRepairForReview } from './queue-repair.ts';
import type { StepLog } from './step-log.ts';

/** A command's result before its message is rendered. */
type Result = CommandResult<Statement>;

type CommandScope = AgentStateForProposals &
  AgentStateForGiveBack &
  AgentStateForPatching & {
    readonly executions: Executions;
    /** Results of commands by idempotency key, so that a repeated click has one effect. */
    readonly answered: Map<string, Result>;
  };

/**
 * Executes an operator's command; the single entry point for all front ends. A repeated idempotency key returns the
 * first result and has no further effect.
 */
export function handleOperatorCommand(agent: CommandScope, log: StepLog, request: CommandRequest, nowMs: number): void {
  const { person, idempotencyKey, command } = request;
  const caller = { personId: person.id, idempotencyKey };
  const key = commandIdempotencyKey(caller);
  // Ignore a retry while the first attempt is still pending. The first attempt's result will answer both.
  if (waitingProposalCallers(agent.proposals).some((one) => commandIdempotencyKey(one) === key)) return;
  const result = agent.answered.get(key) ?? refuseByRole(agent, request) ?? executeCommand(agent, log, request, nowMs);
  if (result === null) return;
  // Do not cache the immediate result of these commands. It is only a listing, a preview or a refusal, so a retry is
  // safe to evaluate again.
  if (!['list-moves', 'plan-rollout', 'propose', 'draft-plan', 'offer-again'].includes(command.type))
    cacheResult(agent.answered, key, result);
  log.requests.push({ type: 'answer-command', ...caller, result });
}

/** Sends the results of commands that had to wait for a rehearsal or an LLM reply. */
export function answerDeferredCommands(agent: CommandScope, log: StepLog): void {
  for (const { caller, result, keep } of agent.proposals.answers.splice(0)) {
    if (keep) cacheResult(agent.answered, commandIdempotencyKey(caller), result);
    log.requests.push({ type: 'answer-command', ...caller, result });
  }
}

/** Prefixes an idempotency key with the caller's id, so that the keys of different callers never collide. */
export function commandIdempotencyKey({ personId, idempotencyKey }: ProposalCaller): string {
  return `${personId} ${idempotencyKey}`;
}

/** Size of the idempotency cache; the oldest result is evicted first. Front ends retry within minutes. */
const cachedResultsMax = 10_000;

function cacheResult(answered: Map<string, Result>, key: string, result: Result): void {
  answered.set(key, result);
  const [oldest] = answered.keys();
  if (answered.size > cachedResultsMax && oldest !== undefined) answered.delete(oldest);
}

/**
 * Refuses a command that the caller's role does not allow. Approving or denying a plan is not checked here, because
 * each approval request has its own list of approvers.
 */
function refuseByRole(agent: CommandScope, { command, person, liveGroups }: CommandRequest): Result | null {
  const role = roleOfOperator(person, agent.guard.policy, liveGroups);
  if (command.type === 'answer' || canRunCommand(role, command.type)) return null;
  // Anyone may do a dry run, which changes nothing, or propose a plan over MCP, which always needs approval. An MCP
  // client thus needs no `operator` role, with which it could also pause the agent.
  if (command.type === 'propose' && (command.dryRun || command.origin === 'mcp')) return null;
  const message = statement('may-not-command', { person: person.id, role, command: command.type });
  return { ok: false, code: 'COMMAND_NOT_ALLOWED', message, hint: statement('see-people') };
}

/** Runs a command. Returns null if the result comes later, after a rehearsal or an LLM reply. */
function executeCommand(agent: CommandScope, log: StepLog, request: CommandRequest, nowMs: number): Result | null {
  const { command, person } = request;
  if (isPatchCommand(command)) return runPatchCommand(agent, log, { ...request, command }, nowMs);
  const recordAndConfirm = (
    event: ControlRecord['event'],
    order: ControlCommand,
    about: Partial<ControlRecord> = {},
  ): Result => {
    log.note({ ...createControlRecord(event, nowMs, verbatimStatement(order.why)), person, ...about });
    return { ok: true, message: confirmCommand(order, agent, nowMs) };
  };
  switch (command.type) {
    case 'answer':
      return handleApprovalAnswer(agent, log, command, request, nowMs);
    case 'revoke':
      return handleRevoke(agent, log, command, person, nowMs);
    case 'pause':
      if (command.now) log.requests.push({ type: 'engage-stop', why: command.why });
      return recordAndConfirm(command.now ? 'stop-engaged' : 'paused', command);
    case 'resume':
      log.requests.push({ type: 'release-stop' });
      return recordAndConfirm('resumed', command);
    case 'restart-in-turn':
    case 'hold':
    case 'release':
    case 'reset-breaker':
      return handleEntityCommand(agent, command, recordAndConfirm, nowMs);
    case 'silence':
      return recordAndConfirm('silenced', command, { incidentId: command.incidentId, untilMs: nowMs + command.forMs });
    case 'mute':
    case 'unmute':
      return handleMute(agent, log, command, person, nowMs);
    case 'resume-incident':
      return resumeIncident(agent, log, command, person, nowMs);
    case 'own': {
      if (command.offer) return offerHandover(agent, log, request, { ...command, ...command.offer }, nowMs);
      const message = statement('owned-by', { person: person.id, incident: command.incidentId });
      log.note({ ...createControlRecord('owned', nowMs, message), person, incidentId: command.incidentId });
      return { ok: true, message };
    }
    case 'feedback':
      return handleIncidentFeedback(agent, log, { ...command, person }, nowMs);
    case 'keep':
      return queueRepairForReview(agent, log, { ...command, person }, nowMs);
    case 'accept':
      return acceptIncident(agent, log, { ...command, person }, nowMs);
    case 'adopt-change':
    case 'give-back':
      return runChangeCommand(agent, log, command, person, nowMs);
    case 'override':
      return handleLimitOverrideCommand(agent, log, { ...request, command }, nowMs);
    case 'stop-after-step':
      stopDecision(agent, log, command, person, nowMs);
      return recordAndConfirm('stop-after-step', command, { decisionId: command.decisionId });
    case 'reset-record':
      return recordAndConfirm('record-reset', command, { rule: command.rule });
    case 'pin-model':
    case 'unpin-model':
    case 'roll-back-model':
      return handleModelCommand(agent, log, command, person, nowMs);
    case 'offer-again':
    case 'list-moves':
    case 'propose':
    case 'draft-plan':
      return runProposalCommand(agent, log, { ...request, command }, nowMs);
    default:
      command satisfies never;
      return { ok: false, code: 'COMMAND_UNKNOWN', message: statement('no-such-command'), hint: null };
  }
}

function handleEntityCommand(
  agent: CommandScope,
  command: Extract<AgentCommand, { type: 'restart-in-turn' | 'hold' | 'release' | 'reset-breaker' }>,
  recordAndConfirm: (event: ControlRecord['event'], order: ControlCommand, about: Partial<ControlRecord>) => Result,
  nowMs: number,
): Result {
  switch (command.type) {
    case 'restart-in-turn':
    case 'hold': {
      const [entity, ...others] = resolveEntityName(agent, command.entity);
      if (entity === undefined) return unknownEntity(command.entity);
      if (others.length > 0) return ambiguousEntity(command.entity, [entity, ...others]);
      const [event, forMs] =
        command.type === 'hold' ? (['held', command.forMs] as const) : (['restart-asked', restartWithinMs] as const);
      return recordAndConfirm(event, { ...command, entity }, { entity, untilMs: nowMs + forMs });
    }
    case 'release':
    case 'reset-breaker': {
      const [entity = command.entity, ...others] = resolveEntityName(agent, command.entity);
      if (others.length > 0) return ambiguousEntity(command.entity, [entity, ...others]);
      if (command.type === 'release' && (agent.knowledge.holds.get(entityKey(entity))?.untilMs ?? 0) <= nowMs) {
        const all = [statement('not-held', { target: entityKey(entity) }), ...otherRestraints(agent, entity, nowMs)];
        return {
          ok: false,
          code: 'ENTITY_NOT_HELD',
          message: statement('each', { all }),
          hint: statement('see-holds'),
        };
      }
      return recordAndConfirm(
        command.type === 'release' ? 'released' : 'breaker-reset',
        { ...command, entity },
        { entity },
      );
    }
    default:
      return command satisfies never;
  }
}

function handleMute(
  agent: CommandScope,
  log: StepLog,
  command: Extract<AgentCommand, { type: 'mute' | 'unmute' }>,
  person: Operator,
  nowMs: number,
): Result {
  const { incidentId, why } = command;
  if (agent.knowledge.incidents.get(incidentId)?.resolvedAtMs !== null)
    return {
      ok: false,
      code: 'INCIDENT_NOT_OPEN',
      message: statement('not-open', { incident: incidentId }),
      hint: null,
    };
  const [event, untilMs] =
    command.type === 'mute' ? (['muted', nowMs + command.forMs] as const) : (['unmuted', null] as const);
  log.note({ ...createControlRecord(event, nowMs, verbatimStatement(why)), person, incidentId, untilMs });
  return { ok: true, message: confirmCommand(command, agent, nowMs) };
}

/** Ends the mute and the silence of an incident, each with its own record. */
function resumeIncident(
  agent: CommandScope,
  log: StepLog,
  { incidentId, why }: Extract<AgentCommand, { type: 'resume-incident' }>,
  person: Operator,
  nowMs: number,
): Result {
  const unmute = () => handleMute(agent, log, { type: 'unmute', incidentId, why }, person, nowMs);
  if (silencedUntilMs(agent.knowledge, incidentId) <= nowMs) return unmute();
  if (activeMuteOf(agent.knowledge, incidentId, nowMs) !== null) unmute();
  const untilMs = nowMs + unsilenceMs;
  log.note({ ...createControlRecord('silenced', nowMs, verbatimStatement(why)), person, incidentId, untilMs });
  return { ok: true, message: statement('now-unsilenced', { incident: incidentId }) };
}

/**
 * Offers an incident to a new owner. Refused if the recipient's role cannot own incidents, because the offer could
 * never be accepted.
 */
function offerHandover(
  agent: CommandScope,
  log: StepLog,
  request: CommandRequest,
  { incidentId, to, note }: { incidentId: IncidentId; to: string; note: string },
  nowMs: number,
): Result {
  const { person } = request;
  if (agent.knowledge.incidents.get(incidentId)?.resolvedAtMs !== null)
    return {
      ok: false,
      code: 'INCIDENT_NOT_OPEN',
      message: statement('not-open', { incident: incidentId }),
      hint: null,
    };
  const refused = refuseByRole(agent, { ...request, person: { id: to, via: person.via } });
  if (refused !== null) return refused;
  const message = statement('handover-offered', { person: person.id, to, incident: incidentId, text: note });
  log.note({ ...createControlRecord('handover-offered', nowMs, message), person, incidentId });
  return { ok: true, message };
}

/** How long an operator's restart request stays valid, in ms. */
const restartWithinMs = 6 * 3_600_000;

function handleModelCommand(
  agent: CommandScope,
  log: StepLog,
  command: ModelCommand,
  person: Operator,
  nowMs: number,
): Result {
  const { forecasts } = agent.analysis;
  const result = applyModelCommand(forecasts, command, person, nowMs);
  if (!result.ok) return result;
  log.note(...result.records);
  return { ok: true, message: result.message };
}

type Answer = Extract<AgentCommand, { type: 'answer' }>;

function handleApprovalAnswer(
  agent: CommandScope,
  log: StepLog,
  command: Answer,
  { person, liveGroups = new Map() }: CommandRequest,
  nowMs: number,
): Result {
  const decision = agent.knowledge.decisions.get(command.decisionId);
  if (decision?.approval == null) return noApprovalRequest(command.decisionId, decision);
  const result = answerApproval(decision.approval, { ...command, person, liveGroups }, agent.guard.policy, nowMs);
  if (!result.accepted) {
    const hint = statement('command', { command: `homeostat why ${command.decisionId}` });
    return { ok: false, code: result.code, message: statement('reason-code', { code: result.code }), hint };
  }
  log.note(result.approval);
  // Each part checks the answer for itself: its own hash, its own approvers, and that it still asks.
  for (const { decisionId, planHash } of decision.plan.parts ?? []) {
    const asked = agent.knowledge.decisions.get(decisionId)?.approval;
    const given =
      asked && answerApproval(asked, { ...command, planHash, person, liveGroups }, agent.guard.policy, nowMs);
    if (given?.accepted) log.note(given.approval);
  }
  const { state, answers, need } = result.approval;
  if (state !== 'requested')
    return { ok: true, message: statement('decision-is', { decision: command.decisionId, state }) };
  const given = answers.filter(({ answer: choice }) => choice === 'approve').length;
  return { ok: true, message: statement('approved-so-far', { given, need: need.need }) };
}

type Revoke = Extract<AgentCommand, { type: 'revoke' }>;

function handleRevoke(agent: CommandScope, log: StepLog, command: Revoke, person: Operator, nowMs: number): Result {
  const decision = agent.knowledge.decisions.get(command.decisionId);
  if (decision?.approval == null) return noApprovalRequest(command.decisionId, decision);
  if (isExecuting(decision)) {
    const message = statement('decision-has-begun', { decision: command.decisionId });
    return { ok: false, code: 'APPROVAL_CLOSED', message, hint: null };
  }
  const waiting = partsOf(agent.knowledge, decision.plan).filter(({ actions }) => actions.size === 0);
  for (const { approval } of [decision, ...waiting])
    if (approval !== null) log.note(revokeApproval(approval, person, nowMs, command.reason));
  return { ok: true, message: statement('decision-is', { decision: command.decisionId, state: 'revoked' }) };
}

/** To stop the repair of a storm is to stop the plans that run, and to revoke the approval of those that wait. */
function stopDecision(
  { knowledge, executions }: CommandScope,
  log: StepLog,
  { decisionId, why }: Extract<AgentCommand, { type: 'stop-after-step' }>,
  person: Operator,
  nowMs: number,
): void {
  stopAfterStep(executions, decisionId);
  for (const { id, approval, actions } of partsOf(knowledge, knowledge.decisions.get(decisionId)?.plan ?? {})) {
    stopAfterStep(executions, id);
    if (approval !== null && actions.size === 0) log.note(revokeApproval(approval, person, nowMs, why));
  }
}

/** True if the plan has started an action and has no outcome yet. Revoking the approval cannot stop such a plan. */
function isExecuting(decision: Decision): boolean {
  return decision.outcome === null && decision.actions.size > 0;
}

/** The error for a decision with no approval request. If its plan was refused, the error says what blocks it. */
function noApprovalRequest(decisionId: DecisionId, decision: Decision | undefined): Result {
  const [block] = decision === undefined ? [] : explainDecisionBlocks(decision);
  if (block === undefined) {
    const message = statement('decision-asks-nothing', { decision: decisionId });
    return { ok: false, code: 'APPROVAL_UNKNOWN', message, hint: statement('see-incidents') };
  }
  const { rule, why, freedBy } = block;
  const message = statement('decision-refused', { decision: decisionId, rule, why });
  return { ok: false, code: 'APPROVAL_REFUSED', message, hint: statement('freed-by-hint', { freedBy }) };
}

/** The entities that match a name typed by an operator, which may be only part of the id. */
function resolveEntityName(
  { monitor: { observedInventory }, knowledge }: CommandScope,
  entity: EntityRef,
): readonly EntityRef[] {
  // Accept the exact name of an entity that is on hold, even if the entity has been deleted, so that the hold can still
  // be released.
  if (knowledge.holds.has(entityKey(entity))) return [entity];
  const found = observedInventory === null ? [] : findEntities(observedInventory, entityKey(entity));
  return found.filter(({ kind }) => kind === entity.kind);
}

function ambiguousEntity({ kind, id }: EntityRef, found: readonly EntityRef[]): Result {
  const candidates = found.map(entityKey);
  const message = statement('name-ambiguous', { kind, id, candidates });
  return { ok: false, code: 'ENTITY_AMBIGUOUS', message, hint: statement('say-instead', { name: candidates[0]! }) };
}

function unknownEntity({ kind, id }: EntityRef): Result {
  const message = statement('name-unknown', { kind, id });
  return { ok: false, code: 'ENTITY_UNKNOWN', message, hint: statement('see-map') };
}
