import type { Action } from '../../model/action.ts';
import type { Approval } from '../../model/approval.ts';
import type { ActionId, DecisionId, EntityKey, EntityRef, IncidentId } from '../../model/entity.ts';
import { entityKey, noIncident } from '../../model/entity.ts';
import type { Forecast } from '../../model/forecast.ts';
import type { Diagnosis, Incident } from '../../model/incident.ts';
import type { IncidentContext } from '../../model/incident-context.ts';
import type { ModelCard, ModelChange } from '../../model/model-card.ts';
import type { Outcome } from '../../model/outcome.ts';
import type { ModelOutput, OwnModelRecord } from '../../model/own-model.ts';
import type { PageRecord } from '../../model/page-record.ts';
import type { Plan } from '../../model/plan.ts';
import { isCapacityPlan } from '../../model/plan.ts';
import type { AgentRecord, ControlRecord, LlmRanking } from '../../model/record.ts';
import type { Signal } from '../../model/signal.ts';
import type { Statement } from '../../model/statement.ts';
import type { Verdict } from '../../model/verdict.ts';
import { type AlertAndChangeKnowledge, rememberAlert, rememberChange, toObservedChange } from './alerts-and-changes.ts';
import { type CapacityHistory, capacityRetentionMs, rememberCapacity } from './capacity-history.ts';
import { type ClockKnowledge, rememberClockStep, settledTimeOf } from './clock-steps.ts';
import { type HostSecurityUpdateHistory, rememberHostSecurityUpdates } from './exposure.ts';
import {
  type FeedbackKnowledge,
  rememberEndedSignalShape,
  rememberFeedback,
  rememberIncident,
  rememberTopRankedCause,
} from './feedback-history.ts';
import { rememberForecast, rememberModelCard } from './model-outputs.ts';
import { type NotificationKnowledge, rememberNotification } from './notifications.ts';
import {
  type LedgerKnowledge,
  markGivenBack,
  releaseFromLedger,
  rememberChangeControl,
  rememberOutstanding,
} from './outstanding.ts';
import { modelOutputsForPlan } from './own-models.ts';
import { type FailurePredictionKnowledge, rememberFailurePrediction } from './predictions.ts';
import {
  forgetClearedSignals,
  type RecoveryFacts,
  rememberAcceptedLevels,
  rememberClearedSignal,
} from './recovery-facts.ts';
import { markRelapsedDecisions } from './relapse.ts';
import { forgetErased, retentionCutoffOf } from './retained.ts';
import { type RolloutKnowledge, rememberRollout } from './rollouts.ts';
import { isFailedAction } from './track-record.ts';

/** One plan together with its verdict, approval, actions and outcome. */
export interface Decision {
  readonly id: DecisionId;
  readonly plan: Plan;
  verdict: Verdict | null;
  approval: Approval | null;
  advice: LlmRanking | null;
  readonly actions: Map<ActionId, Action>;
  /**
   * When each action was first journalled, just before it was sent. Stored separately, because later records of the
   * action overwrite its timestamp.
   */
  readonly intendedAtMs: Map<ActionId, number>;
  outcome: Outcome | null;
  /** The plan succeeded, but the same cause soon needed another plan. */
  relapsed: boolean;
  /** Ids of the targets on which the fault recurred. */
  relapsedOn?: readonly string[];
  /** Its change was given back, at least in part. */
  givenBack?: true;
  /**
   * What user-supplied models predicted about the plan's entities when the plan was made. Absent if there were no
   * predictions.
   */
  readonly models?: readonly ModelOutput[];
}

/** An operator's order not to act on an entity until `untilMs`. */
export interface Hold {
  readonly entity: EntityRef;
  readonly untilMs: number;
  readonly why: Statement;
  readonly personId: string;
}

/**
 * The state derived from the journal. The running agent and all journal readers build it with the same function, so a
 * restarted agent and the UI cannot disagree.
 */
export interface Knowledge
  extends AlertAndChangeKnowledge,
    ClockKnowledge,
    FeedbackKnowledge,
    FailurePredictionKnowledge,
    LedgerKnowledge,
    NotificationKnowledge,
    RecoveryFacts,
    RolloutKnowledge {
  readonly signals: Map<string, Signal>;
  readonly forecasts: Map<string, Forecast>;
  readonly incidents: Map<IncidentId, Incident>;
  readonly diagnoses: Map<IncidentId, Diagnosis>;
  readonly decisions: Map<DecisionId, Decision>;
  /** LLM requests to draft a plan for an incident, with their replies, oldest first. */
  readonly drafts: Map<IncidentId, readonly LlmRanking[]>;
  /** The pages that were delivered for each incident, oldest first. */
  readonly calls: Map<IncidentId, readonly PageRecord[]>;
  /** Context for each incident from sources other than the detectors, such as external alerts and changes. */
  readonly contexts: Map<IncidentId, IncidentContext>;
  readonly holds: Map<EntityKey, Hold>;
  readonly controls: ControlRecord[];
  /** Counts of failed and accepted logins, for about the last month. */
  readonly logins: ControlRecord[];
  /** The most recent model changes, oldest first. */
  readonly modelChanges: ModelChange[];
  /** The latest model status for each prediction task and series, keyed by `<task> <series>`. */
  readonly models: Map<string, ModelCard>;
  /** The latest state of each user-supplied model (`models:` in the configuration), by model name. */
  readonly ownModels: Map<string, OwnModelRecord>;
  readonly capacity: Map<EntityKey, CapacityHistory>;
  /** Pending security updates of each host, by node id. */
  readonly exposure: Map<string, HostSecurityUpdateHistory>;
  /** Why an operator paused the agent; null if it is not paused. */
  paused: Statement | null;
  lastDecisionNumber: number;
  lastIncidentNumber: number;
  /** Incremented by every decision or control record, so that derived data can be cached. */
  changes: number;
}

export function createKnowledge(): Knowledge {
  return {
    signals: new Map(),
    forecasts: new Map(),
    predictions: new Map(),
    predictionsScored: [],
    incidents: new Map(),
    diagnoses: new Map(),
    decisions: new Map(),
    drafts: new Map(),
    calls: new Map(),
    notifications: new Map(),
    contexts: new Map(),
    alerts: new Map(),
    changesMade: new Map(),
    claims: new Map(),
    feedback: new Map(),
    clearedSignals: new Map(),
    accepted: new Map(),
    ledger: new Map(),
    holds: new Map(),
    controls: [],
    logins: [],
    modelChanges: [],
    models: new Map(),
    ownModels: new Map(),
    capacity: new Map(),
    rollouts: new Map(),
    badVersions: new Map(),
    exposure: new Map(),
    paused: null,
    lastDecisionNumber: 0,
    lastIncidentNumber: 0,
    changes: 0,
  };
}

// Only recent model changes are held in memory; the journal has them all.
const modelChangesMax = 1_000;

/**
 * Updates the knowledge with one journal record. A record about an unknown decision is ignored, because retention may
 * have erased that decision's plan.
 */
export function applyRecordToKnowledge(knowledge: Knowledge, record: AgentRecord): void {
  switch (record.type) {
    case 'signal':
      if (record.clearedAtMs === null) knowledge.signals.set(record.id, record);
      else {
        knowledge.signals.delete(record.id);
        rememberEndedSignalShape(knowledge, record);
        rememberClearedSignal(knowledge, record);
      }
      return;
    case 'forecast':
      rememberForecast(knowledge, record);
      return;
    case 'failure-prediction':
      rememberFailurePrediction(knowledge, record);
      return;
    case 'incident':
      knowledge.incidents.set(record.id, record);
      rememberIncident(knowledge, record);
      forgetClearedSignals(knowledge, record);
      knowledge.lastIncidentNumber = Math.max(knowledge.lastIncidentNumber, Number(record.id.slice('INC-'.length)));
      if (record.resolvedAtMs !== null) forgetIncidents(knowledge, forgetBeforeMs(knowledge, record.atMs));
      return;
    case 'diagnosis':
      knowledge.diagnoses.set(record.incidentId, record);
      rememberTopRankedCause(knowledge, record);
      return;
    case 'call':
      knowledge.calls.set(record.incidentId, [...(knowledge.calls.get(record.incidentId) ?? []), record]);
      return;
    case 'notification':
      rememberNotification(knowledge, record);
      return;
    case 'alert':
      rememberAlert(knowledge, record, forgetBeforeMs(knowledge, record.atMs));
      return;
    case 'change':
      rememberChange(knowledge, record, forgetBeforeMs(knowledge, record.atMs));
      return;
    case 'context':
      knowledge.contexts.set(record.incidentId, record);
      return;
    case 'control':
      applyControl(knowledge, record);
      return;
    case 'model-change':
    case 'model-card':
    case 'own-model':
      applyToModels(knowledge, record);
      return;
    case 'exposure':
      rememberHostSecurityUpdates(knowledge.exposure, record);
      return;
    case 'capacity':
      rememberCapacity(knowledge.capacity, record);
      return;
    case 'rollout':
      rememberRollout(knowledge, record);
      return;
    default:
      applyToDecision(knowledge, record);
  }
}

function applyToModels(knowledge: Knowledge, record: ModelChange | ModelCard | OwnModelRecord): void {
  if (record.type === 'model-card') rememberModelCard(knowledge, record);
  else if (record.type === 'own-model') knowledge.ownModels.set(record.name, record);
  else if (knowledge.modelChanges.push(record) > modelChangesMax) knowledge.modelChanges.shift();
}

type DecisionRecord = Plan | Verdict | Approval | Action | Outcome | LlmRanking;

function applyToDecision(knowledge: Knowledge, record: DecisionRecord): void {
  knowledge.changes += 1;
  if (record.type === 'plan') {
    addDecision(knowledge, record);
    return;
  }
  if (record.type === 'advice' && record.draft !== undefined) {
    knowledge.drafts.set(record.incidentId, [...(knowledge.drafts.get(record.incidentId) ?? []), record]);
    return;
  }
  const decision = knowledge.decisions.get(record.type === 'approval' ? record.id : record.decisionId);
  if (decision === undefined) return;
  switch (record.type) {
    case 'verdict':
      decision.verdict = record;
      return;
    case 'approval':
      decision.approval = record;
      return;
    case 'action':
      decision.actions.set(record.id, record);
      if (record.state === 'intended') decision.intendedAtMs.set(record.id, record.atMs);
      rememberOutstanding(knowledge, decision, record);
      return;
    case 'outcome':
      decision.outcome = record;
      rememberOutstanding(knowledge, decision, record);
      if (decision.plan.kind === 'give-back') markGivenBack(knowledge, knowledge.decisions);
      return;
    case 'advice':
      decision.advice = record;
      return;
    default:
      record satisfies never;
  }
}

function addDecision(knowledge: Knowledge, plan: Plan): void {
  const known = knowledge.decisions.get(plan.decisionId);
  const models = known?.models ?? modelOutputsForPlan(knowledge, plan);
  knowledge.decisions.set(plan.decisionId, {
    id: plan.decisionId,
    plan,
    verdict: known?.verdict ?? null,
    approval: known?.approval ?? null,
    advice: known?.advice ?? null,
    actions: known?.actions ?? new Map(),
    intendedAtMs: known?.intendedAtMs ?? new Map(),
    outcome: known?.outcome ?? null,
    relapsed: known?.relapsed ?? false,
    ...(known?.relapsedOn === undefined ? {} : { relapsedOn: known.relapsedOn }),
    ...(models.length > 0 && { models }),
  });
  rememberOutstanding(knowledge, knowledge.decisions.get(plan.decisionId)!, plan);
  markRelapsedDecisions(knowledge.decisions.values(), plan);
  knowledge.lastDecisionNumber = Math.max(knowledge.lastDecisionNumber, Number(plan.decisionId.slice('D-'.length)));
  forgetDecisions(knowledge, forgetBeforeMs(knowledge, plan.atMs));
  if (isCapacityPlan(plan)) forgetPlanned(knowledge, { ...plan, atMs: settledTimeOf(knowledge, plan.atMs) });
}

/**
 * Drops a workload's old capacity changes that succeeded or never started, once the weekly report no longer needs them.
 * A workload can have dozens a day.
 */
function forgetPlanned({ decisions, ledger }: Knowledge, next: Plan): void {
  for (const { id, plan, outcome, actions } of decisions.values()) {
    if (next.atMs - plan.atMs < capacityRetentionMs) return;
    const isRoutine =
      plan.kind !== 'give-back' &&
      plan.incidentId === noIncident &&
      (outcome?.result === 'succeeded' || actions.size === 0);
    if (isRoutine && entityKey(plan.cause.entity) === entityKey(next.cause.entity) && releaseFromLedger({ ledger }, id))
      decisions.delete(id);
  }
}

/**
 * How long a finished decision counts towards the guard's windows and track records, in ms. The journal retains it
 * longer.
 */
export const knowledgeRetentionMs = 90 * 24 * 3_600_000;
const forgetBeforeMs = (knowledge: Knowledge, atMs: number) => settledTimeOf(knowledge, atMs) - knowledgeRetentionMs;

/**
 * Drops old decisions that nothing depends on, to bound memory. Failures are retained, because they suspend earned
 * autonomy until an operator resets the track record.
 */
function forgetDecisions({ decisions, incidents, ledger }: Knowledge, beforeMs: number): void {
  for (const { id, plan, outcome, actions, relapsed } of decisions.values()) {
    if (isFailedAction({ outcome: outcome?.result ?? null, ineffective: relapsed }) && actions.size > 0) continue;
    const endedAtMs = outcome?.atMs ?? (actions.size === 0 ? plan.atMs : Number.POSITIVE_INFINITY);
    const incident = incidents.get(plan.incidentId);
    // If the incident is not in memory, it was dropped earlier, so treat it as resolved long ago.
    const resolvedAtMs = incident === undefined ? 0 : (incident.resolvedAtMs ?? Number.POSITIVE_INFINITY);
    if (Math.max(endedAtMs, resolvedAtMs) >= beforeMs) return;
    if (releaseFromLedger({ ledger }, id)) decisions.delete(id);
  }
}

/** Drops incidents that ended before `beforeMs`, with their related data, once none of their decisions is retained. */
function forgetIncidents(knowledge: Knowledge, beforeMs: number): void {
  const { incidents, decisions, diagnoses, calls, contexts, claims } = knowledge;
  for (const { id, openedAtMs, resolvedAtMs, decisionIds } of incidents.values()) {
    // Incidents are in opening order, so all remaining ones are newer.
    if (openedAtMs >= beforeMs) return;
    if (resolvedAtMs === null || resolvedAtMs >= beforeMs || decisionIds.some((one) => decisions.has(one))) continue;
    incidents.delete(id);
    diagnoses.delete(id);
    knowledge.drafts.delete(id);
    calls.delete(id);
    knowledge.notifications.delete(id);
    contexts.delete(id);
    claims.delete(id);
  }
}

function applyControl(knowledge: Knowledge, record: ControlRecord): void {
  // Snapshot records are frequent and say nothing about the cluster, so they are not retained.
  if (record.event === 'snapshot-taken') return;
  if (record.event === 'logins-counted') {
    if (knowledge.logins.push(record) > 5_000) knowledge.logins.shift();
    return;
  }
  rememberChangeControl(knowledge, record);
  if (record.change !== undefined && record.person === null) return;
  knowledge.controls.push(record);
  knowledge.changes += 1;
  const { entity } = record;
  const change = record.event === 'person-change-seen' ? toObservedChange(record) : null;
  if (change !== null) rememberChange(knowledge, change, forgetBeforeMs(knowledge, record.atMs));
  switch (record.event) {
    case 'paused':
    case 'stop-engaged':
      knowledge.paused = record.why;
      return;
    case 'clock-stepped':
      rememberClockStep(knowledge, record);
      return;
    case 'erased': {
      const beforeMs = retentionCutoffOf(record);
      if (beforeMs === null) return;
      forgetDecisions(knowledge, forgetBeforeMs(knowledge, record.atMs));
      forgetIncidents(knowledge, forgetBeforeMs(knowledge, record.atMs));
      forgetErased(knowledge, record.atMs, beforeMs, knowledgeRetentionMs);
      return;
    }
    case 'feedback':
      rememberFeedback(knowledge, record);
      return;
    case 'accepted':
    case 'acceptance-ended':
      rememberAcceptedLevels(knowledge, record);
      return;
    case 'resumed':
      knowledge.paused = null;
      return;
    case 'held':
      if (entity !== null && record.untilMs !== null) {
        const personId = record.person?.id ?? 'unknown';
        knowledge.holds.set(entityKey(entity), { entity, untilMs: record.untilMs, why: record.why, personId });
      }
      return;
    case 'released':
      if (entity !== null) knowledge.holds.delete(entityKey(entity));
      return;
    default:
      return;
  }
}
