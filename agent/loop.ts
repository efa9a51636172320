import type { Action } from '../model/action.ts';
import type { ActionId, DecisionId, EntityRef } from '../model/entity.ts';
import type { Outcome } from '../model/outcome.ts';
import { isPatchPlan, type PredictedEffect } from '../model/plan.ts';
import { competingModels } from '../model/prediction/own-model.ts';
import { statement } from '../model/statement.ts';
import type { AgentState } from './agent-state.ts';
import { findIncidents } from './analyze/find-incidents.ts';
import { journalAcceptances } from './apply-review.ts';
import { nodeGroupConditions } from './capacity/nodes/conditions.ts';
import { planCapacity } from './capacity/plan-capacity.ts';
import { answerDeferredCommands, handleOperatorCommand } from './commands.ts';
import type { CoreInput, StepResult } from './core.ts';
import { blockNotices } from './execute/block-notice.ts';
import { sendActionAfterJournalCommit } from './execute/durable-intent.ts';
import type { ExecutionContext } from './execute/execution.ts';
import {
  beginExecution,
  handleActionResponse,
  onExecutionTick,
  resumeExecutionWithFacts,
  stopAfterStep,
} from './execute/executor.ts';
import { noteReturn } from './execute/experiment/outcome.ts';
import { clusterHealthOf } from './execute/judge/cluster-snapshot.ts';
import { followUpUnansweredCalls } from './execute/late-responses.ts';
import { endOvertakenAttempts } from './execute/overtaken-attempts.ts';
import { incidentsOpenToPlaybookPages, pageAfterAction, pageOnCall, recordPage } from './execute/paging.ts';
import { resumeExecutions } from './execute/resume.ts';
import { unattendedNotices } from './execute/unattended-notice.ts';
import { stopWithdrawnOrders } from './execute/withdrawn-orders.ts';
import { expireEntities } from './expire-entities.ts';
import { planGiveBacks } from './give-back/plan-give-backs.ts';
import { approvedUntilMs, requestApproval, withdrawApproval } from './guard/approvals.ts';
import { awaitPreflight, refreshApproval } from './guard/asking.ts';
import { decideVerdictWithDangers } from './guard/decide.ts';
import { factsToKeep } from './guard/evidence/keep-facts.ts';
import { withWouldRunAlone } from './guard/evidence/would-run-alone.ts';
import {
  applyEmergencyStop,
  applyPlatformLimits,
  applyPolicyReload,
  evaluatePlan,
  failedChecksOfPlan,
  hasVerdictChanged,
  newlyOpenedBreakerRecords,
} from './guard/guard.ts';
import { detectManualChanges } from './guard/manual-changes.ts';
import { awaitsWave } from './guard/waves.ts';
import { recordIncidentStates } from './incident-states.ts';
import { actionHistory } from './knowledge/action-history.ts';
import { instancesKilledSince } from './knowledge/exits.ts';
import { openIncidents } from './knowledge/incident-queries.ts';
import type { Decision } from './knowledge/knowledge-types.ts';
import { actionRoutingOf } from './monitor/action-address.ts';
import { isReplicaCatchingUp } from './monitor/catching-up.ts';
import { asIfManaged } from './monitor/evidence.ts';
import { patchExposureRecords } from './monitor/exposure.ts';
import {
  ingestCallMetrics,
  ingestCollectedObservations,
  ingestObservations,
  ingestPushedObservations,
} from './monitor/ingest.ts';
import { indexInventory, pullRequestOf } from './monitor/inventory-index.ts';
import { latencyOf } from './monitor/monitor.ts';
import { allocatePushQuotas } from './monitor/push-quotas.ts';
import { ingestAccessLogs } from './monitor/slis/ingest-access-logs.ts';
import { ingestLogLines } from './monitor/slis/ingest-log-lines.ts';
import { measureThroughput } from './monitor/throughput.ts';
import { runPatchRollout } from './patching/run-rollout.ts';
import { conditionFacts } from './plan/conditions/condition-facts.ts';
import { evaluateCondition, measurePredictedEffect } from './plan/conditions/conditions.ts';
import { reportModelsOffers } from './plan/model/report-offers.ts';
import { makePlans, sloLostSince } from './plan/planner.ts';
import { currentDecision, incidentPlanningOf } from './plan/planner-state.ts';
import { processProposalQueue } from './plan/proposals/admit.ts';
import { applyDraftDryRuns, applyDraftReplies } from './plan/proposals/draft.ts';
import { processMoveListings } from './plan/proposals/list-moves.ts';
import { applyPatchPreviews } from './plan/proposals/patch-proposal.ts';
import { closeRequestIncidents } from './plan/proposals/request-incident.ts';
import { trackOpenProposals } from './plan/proposals/track-proposals.ts';
import { withdrawDuplicates } from './plan/proposals/withdraw-duplicates.ts';
import { applyWrittenPreviews } from './plan/proposals/written-proposal.ts';
import { storeTwinAnswer } from './plan/rehearsal/twin-requests.ts';
import { repeatProposals } from './plan/sources/repeat-repairs.ts';
import { StepLog } from './step-log.ts';
import { followStorms } from './storms/follow-storms.ts';

/**
 * One tick of the loop: monitor, analyze, plan, guard and execute over shared knowledge (MAPE-K; J. O. Kephart and D.
 * M. Chess, "The vision of autonomic computing", IEEE Computer 36(1), 2003). It is synchronous: slow work is returned
 * as a request, and its result arrives as an input to a later step.
 */
export function step(agent: AgentState, nowMs: number, inputs: readonly CoreInput[]): StepResult {
  const log = new StepLog(agent.knowledge);
  runMonitor(agent, log, nowMs, inputs);
  // Resume interrupted plans before making new ones. This matters after a failover, when the new active agent could
  // start planning in its very first tick.
  if (agent.monitor.inventory !== null) resumeOnce(agent, log, nowMs);
  agent.analysis.security.detector.expectedPrivileged = agent.guard.policy.security?.expectedPrivileged ?? [];
  findIncidents(agent, log, nowMs, nodeGroupConditions(agent, nowMs));
  handleCommands(agent, log, nowMs, inputs);
  // Before `yieldToOperators`, which marks the new events as checked.
  log.note(...factsToKeep(agent, nowMs));
  yieldToOperators(agent, log, nowMs);
  const planning = agent.options.assumesEngine ? { ...agent, monitor: asIfManaged(agent.monitor) } : agent;
  if (agent.options.playbooks.some(({ steps }) => steps.some(({ action }) => action === 'person.page')))
    agent.planner.openToPages = incidentsOpenToPlaybookPages(agent, nowMs);
  makePlans(planning, log, nowMs, inputs);
  endOvertakenAttempts(agent, nowMs);
  runGuard(planning, log, nowMs);
  guardProposals(agent, log, nowMs, inputs);
  planProactively(agent, log, nowMs);
  runExecutor(agent, log, nowMs, inputs);
  recordIncidentStates(agent, log, nowMs);
  followStorms(agent, log, nowMs);
  pageOnCall(agent, log, nowMs, inputs);
  expireEntities(agent, log, nowMs);
  return log;
}

function runMonitor(agent: AgentState, log: StepLog, nowMs: number, inputs: readonly CoreInput[]): void {
  const shares = allocatePushQuotas(inputs);
  for (const input of inputs) {
    switch (input.type) {
      case 'observed':
        if (input.problem !== undefined) agent.monitor.problems.set(input.source, { text: input.problem, atMs: nowMs });
        else if (input.trust === 'pushed') ingestPushedObservations(agent.monitor, nowMs, input, shares);
        else ingestObservations(agent.monitor, nowMs, input.observations, input.trust);
        break;
      case 'facts':
        if (input.answer.ok) {
          ingestCollectedObservations(agent.monitor, nowMs, input.answer.observations);
          agent.guard.factsRead.set(input.decisionId, { atMs: nowMs, unreachable: input.answer.unheard });
        }
        break;
      case 'lease':
        agent.guard.lease = input.grant;
        break;
      case 'stop':
        applyEmergencyStop(agent, log, nowMs, input.why);
        break;
      case 'shed':
        agent.analysis.shed = input.work;
        break;
      case 'rehearsed':
        storeTwinAnswer(agent, input);
        break;
      case 'preflighted':
        agent.guard.preflights.receive(input.key, input.result);
        break;
      case 'inferred':
        agent.analysis.own.receive(input);
        break;
      case 'own-model':
        log.note({ ...input.record, atMs: nowMs });
        agent.analysis.own.all = competingModels(agent.options.ownModels ?? [], agent.knowledge.ownModels);
        break;
      case 'policy':
        applyPolicyReload(agent, log, nowMs, input);
        break;
      case 'accepted-commands':
        journalAcceptances(agent, log, nowMs, input.accepted);
        break;
      case 'fleet':
        applyPlatformLimits(agent, log, nowMs, input);
        agent.planner.priors = input.priors;
        break;
      case 'drafted':
      case 'patch-previewed':
      case 'written-previewed':
      case 'command':
      case 'action-answer':
      case 'intent-kept':
      case 'taken':
        break;
      default:
        input satisfies never;
    }
  }
  deriveFromInputs(agent, log, nowMs);
}

function deriveFromInputs(agent: AgentState, log: StepLog, nowMs: number): void {
  agent.guard.preflights.refresh(agent.monitor, agent.knowledge, log, nowMs);
  ingestCallMetrics(agent.monitor, nowMs);
  ingestAccessLogs(agent.monitor, nowMs);
  ingestLogLines(agent.monitor, nowMs);
  log.note(
    ...agent.monitor.looks.records.splice(0),
    ...patchExposureRecords(
      agent.exposure,
      agent.monitor.inventory?.hostPackages ?? [],
      agent.knowledge.exposure,
      nowMs,
    ),
  );
}

function handleCommands(agent: AgentState, log: StepLog, nowMs: number, inputs: readonly CoreInput[]): void {
  for (const input of inputs) {
    if (input.type === 'command') handleOperatorCommand(agent, log, input.request, nowMs);
  }
}

/** Records manual changes. A plan that is working on a manually changed entity stops after its current step. */
function yieldToOperators(agent: AgentState, log: StepLog, nowMs: number): void {
  log.note(...detectManualChanges(agent, nowMs));
  const plans = agent.executions.plans();
  if (plans.length === 0 || !actionHistory(agent.knowledge, nowMs).some(({ by }) => by === 'person')) return;
  for (const plan of plans) {
    const change = failedChecksOfPlan(agent, plan, nowMs).find(({ code }) => code === 'GUARD_PERSON_CHANGE');
    // An approver has already weighed a change from before the plan, such as the deploy that it rolls back.
    const isEarlier = change?.why.code === 'left-to-person' && nowMs - change.why.values.agoMs <= plan.atMs;
    if (isEarlier && agent.knowledge.decisions.get(plan.decisionId)?.approval?.state === 'approved') continue;
    if (change !== undefined) stopAfterStep(agent.executions, plan.decisionId, change.why);
  }
}

/** Evaluates the waiting plans that are due for review, most severe incident first, and starts those that are allowed. */
function runGuard(agent: AgentState, log: StepLog, nowMs: number): void {
  for (const incident of openIncidents(agent.knowledge)) {
    const planning = incidentPlanningOf(agent.planner, incident.id);
    if (planning.pace.isResting) continue;
    const decision = currentDecision(agent.knowledge, planning);
    if (decision === null || decision.outcome !== null || agent.executions.has(decision.id)) continue;
    if (awaitsWave(agent, decision)) continue;
    // Skip a patch rollout's plan: it only holds the approval request and is never executed.
    if (!isPatchPlan(decision.plan)) evaluateDecision(agent, log, decision, nowMs);
  }
}

/**
 * Evaluates and starts plans proposed by operators, the LLM or MCP clients. Runs after the playbook plans, which have
 * priority for rehearsals and targets.
 */
function guardProposals(agent: AgentState, log: StepLog, nowMs: number, inputs: readonly CoreInput[]): void {
  reportModelsOffers(agent, nowMs);
  applyDraftReplies(agent, log, nowMs, inputs);
  const open = openIncidents(agent.knowledge);
  closeRequestIncidents(agent, log, open, nowMs);
  repeatProposals(agent, log, open, nowMs);
  applyPatchPreviews(agent, log, nowMs, inputs);
  applyWrittenPreviews(agent, nowMs, inputs);
  processProposalQueue(agent, log, nowMs);
  applyDraftDryRuns(agent, log, nowMs);
  processMoveListings(agent, log, nowMs);
  for (const decision of trackOpenProposals(agent, log, nowMs)) evaluateDecision(agent, log, decision, nowMs);
  answerDeferredCommands(agent, log);
}

/** Plans capacity changes, patches and give-backs. This runs after remediation, which has priority. */
function planProactively(agent: AgentState, log: StepLog, nowMs: number): void {
  for (const decision of planCapacity(agent, log, nowMs)) evaluateDecision(agent, log, decision, nowMs);
  if (agent.options.shadows) return;
  for (const { decisionId } of runPatchRollout(agent, log, nowMs))
    evaluateDecision(agent, log, agent.knowledge.decisions.get(decisionId)!, nowMs);
  for (const decision of planGiveBacks(agent, log, nowMs)) evaluateDecision(agent, log, decision, nowMs);
}

/** Takes a waiting plan of any origin one step on: it starts, asks for approval, or loses an approval that is spent. */
function evaluateDecision(agent: AgentState, log: StepLog, decision: Decision, nowMs: number): void {
  refreshApproval(agent, log, decision, nowMs);
  const bare = evaluatePlan(agent, decision.plan, 'apply', nowMs, undefined, decideVerdictWithDangers);
  if (bare === null) return;
  const wouldAsk = bare.effect === 'ask' && decision.approval === null && !agent.options.shadows;
  if (wouldAsk && awaitPreflight(agent, log, decision.plan, nowMs)) return;
  if (!decision.plan.proposal) agent.planner.byIncident.get(decision.plan.incidentId)?.pace.wakeFor(bare, decision);
  // The hints cost several more evaluations, and are only read from the journal.
  const hasChanged = hasVerdictChanged(decision, withWouldRunAlone(agent, decision, bare));
  const verdict = hasChanged
    ? withWouldRunAlone(agent, decision, evaluatePlan(agent, decision.plan, 'apply', nowMs)!)
    : bare;
  if (hasChanged) log.note(verdict, ...newlyOpenedBreakerRecords(agent, decision.plan, verdict, nowMs));
  if (agent.options.shadows) return;
  const { plan, approval, actions } = decision;
  if (verdict.effect === 'auto') {
    stopWithdrawnOrders(agent.executions, plan);
    const context = executionContext(agent, decision, nowMs);
    addExecutorResult(agent, log, beginExecution(agent.executions, plan, verdict, context), nowMs);
  } else if (approval === null) {
    if (wouldAsk) log.note(requestApproval(plan, verdict, nowMs));
  } else if (approval.state === 'approved' && actions.size === 0) {
    // If the guard asks again, the policy has changed and this approval no longer satisfies it.
    if (verdict.effect === 'ask' || nowMs >= (approvedUntilMs(approval) ?? 0))
      log.note(withdrawApproval(approval, nowMs, statement('approval-unused', { why: verdict.why })));
  }
}

function runExecutor(agent: AgentState, log: StepLog, nowMs: number, inputs: readonly CoreInput[]): void {
  resumeOnce(agent, log, nowMs);
  for (const input of inputs) {
    if (input.type === 'facts') {
      const decision = agent.knowledge.decisions.get(input.decisionId);
      if (decision === undefined) continue;
      const context = executionContext(agent, decision, nowMs);
      addExecutorResult(
        agent,
        log,
        resumeExecutionWithFacts(agent.executions, decision.id, input.answer.ok, context),
        nowMs,
      );
    } else if (input.type === 'intent-kept') {
      const context = executionContext(agent, decisionOfAction(agent, input.action.id) ?? null, nowMs);
      addExecutorResult(agent, log, sendActionAfterJournalCommit(agent.executions, input, context), nowMs);
    } else if (input.type === 'action-answer') {
      const decision = decisionOfAction(agent, input.actionId);
      if (decision === undefined) continue;
      const context = executionContext(agent, decision, nowMs);
      addExecutorResult(
        agent,
        log,
        handleActionResponse(agent.executions, input.actionId, input.answer, context),
        nowMs,
      );
    }
  }
  for (const { decisionId: id } of agent.executions.plans()) {
    const decision = agent.knowledge.decisions.get(id);
    if (decision === undefined) continue;
    addExecutorResult(
      agent,
      log,
      onExecutionTick(agent.executions, id, executionContext(agent, decision, nowMs)),
      nowMs,
    );
  }
  log.requests.push(...followUpUnansweredCalls(agent.executions, nowMs, latencyOf(agent.monitor)));
}

/** After a restart, resumes interrupted plans before any new one starts. */
function resumeOnce(agent: AgentState, log: StepLog, nowMs: number): void {
  if (agent.executions.resumed || agent.guard.lease === null) return;
  addExecutorResult(
    agent,
    log,
    resumeExecutions(agent.executions, agent.knowledge, executionContext(agent, null, nowMs)),
    nowMs,
  );
}

/** Builds the executor's view of the cluster for one decision. */
export function executionContext(agent: AgentState, decision: Decision | null, nowMs: number): ExecutionContext {
  const { monitor } = agent;
  const facts = () =>
    conditionFacts({ monitor, analysis: agent.analysis, holds: [...agent.knowledge.holds.values()], nowMs, decision });
  return {
    nowMs,
    epoch: agent.guard.lease?.epoch ?? null,
    inventory: monitor.inventory,
    checkGuard: (plan, purpose, step) => {
      const verdict = evaluatePlan(agent, plan, purpose, nowMs, [step.id]);
      if (verdict === null) throw new Error('a plan cannot execute before the first inventory update');
      return verdict;
    },
    evaluate: (expression: string, target: EntityRef) => evaluateCondition(expression, target, facts()),
    measure: (effect: PredictedEffect) => measurePredictedEffect(effect, monitor, nowMs),
    throughput: (query) => measureThroughput(facts(), query),
    isCatchingUp: ({ kind, id }) => kind === 'instance' && isReplicaCatchingUp(monitor, id, nowMs),
    killedSince: (plan) =>
      monitor.inventory ? instancesKilledSince(plan, indexInventory(monitor.inventory).instances) : [],
    health: (plan) => clusterHealthOf(facts(), agent.knowledge, plan),
    telemetry: agent,
    knowledge: agent.knowledge,
    latencyOf: (integration) => latencyOf(monitor, integration),
    addressOf: (action) => actionRoutingOf(monitor, action),
    sloLost: decision === null ? null : sloLostSince(agent, decision.plan, nowMs),
    pullRequest: decision && pullRequestOf(decision.id, monitor.inventory),
    approvedUntilMs: approvedUntilMs(decision?.approval),
    factsAtMs: decision === null ? 0 : (agent.guard.factsRead.get(decision.id)?.atMs ?? 0),
  };
}

function addExecutorResult(agent: AgentState, log: StepLog, result: StepResult, nowMs: number): void {
  log.note(...result.records);
  for (const record of result.records) {
    if (record.type === 'outcome') {
      withdrawUnusedApproval(agent, log, record);
      log.requests.push(...unattendedNotices(agent.knowledge, record));
    }
    if (record.type !== 'action') continue;
    recordPlanPage(agent, log, record);
    noteReturn(agent.monitor, record);
    withdrawDuplicates(agent.knowledge, log, record);
    log.requests.push(...blockNotices(record));
  }
  for (const request of result.requests) {
    const note = request.type === 'notify' ? pageAfterAction(agent, request.note, nowMs, log) : undefined;
    if (note !== null) log.requests.push(note === undefined ? request : { type: 'notify', note });
  }
}

/** Records a page sent by a plan's `person.page` step like any other page. */
function recordPlanPage(agent: AgentState, log: StepLog, { atMs, incidentId, decisionId, spec, ok }: Action): void {
  if (spec.name !== 'person.page' || ok !== true) return;
  const { severity } = spec.params;
  recordPage(agent, log, atMs, { incidentId, decisionId, severity, reason: { rule: spec.name, code: 'PLAN_NONE' } });
}

/** When a plan ends, withdraws its approval if that is still pending, or was granted but never used. */
function withdrawUnusedApproval(agent: AgentState, log: StepLog, { decisionId, atMs, why }: Outcome): void {
  const decision = agent.knowledge.decisions.get(decisionId);
  if (!decision?.approval) return;
  const { approval, actions } = decision;
  if (approval.state === 'requested' || (approval.state === 'approved' && actions.size === 0))
    log.note(withdrawApproval(approval, atMs, why));
}

function decisionOfAction(agent: AgentState, actionId: ActionId): Decision | undefined {
  return agent.knowledge.decisions.get(actionId.slice(0, actionId.lastIndexOf('.')) as DecisionId);
}
