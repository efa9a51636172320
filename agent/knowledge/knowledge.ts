import type { Action } from '../../model/action.ts';
import { entityKey } from '../../model/entity.ts';
import type { Incident } from '../../model/incident.ts';
import type { Outcome } from '../../model/outcome.ts';
import type { Plan } from '../../model/plan.ts';
import { isCapacityPlan } from '../../model/plan.ts';
import type { Approval } from '../../model/plans/approval.ts';
import { isMigrationWarning, type KeptFact, keptFactKey } from '../../model/plans/plan-evidence.ts';
import type { ModelCard, ModelChange } from '../../model/prediction/model-card.ts';
import type { OwnModelRecord } from '../../model/prediction/own-model.ts';
import type { AgentRecord, ControlRecord, LlmRanking } from '../../model/record.ts';
import type { Verdict } from '../../model/verdict.ts';
import { rememberAlert, rememberChange, toObservedChange } from './alerts-and-changes.ts';
import { rememberPredictionResult } from './calibration-cases.ts';
import { rememberCapacity } from './capacity-history.ts';
import { rememberClockStep, settledTimeOf } from './clock-steps.ts';
import { decisionsEndedInHourTo, setDecision } from './decision-index.ts';
import { rememberHostSecurityUpdates } from './exposure.ts';
import {
  rememberEndedSignalShape,
  rememberFeedback,
  rememberIncident,
  rememberTopRankedCause,
} from './feedback-history.ts';
import { forgetBeforeMs, forgetDecisions, forgetIncidents, forgetPlanned } from './forget.ts';
import { rememberIncidentHistory } from './incident-history.ts';
import type { Knowledge } from './knowledge-types.ts';
import { withNamedRisk } from './model-advice.ts';
import { rememberForecast, rememberModelCard } from './model-outputs.ts';
import { rememberNotification } from './notifications.ts';
import { markGivenBack, rememberChangeControl, rememberOutstanding } from './outstanding.ts';
import { modelOutputsForPlan } from './own-models.ts';
import { rememberFailurePrediction } from './predictions.ts';
import { forgetClearedSignals, rememberAcceptedLevels, rememberClearedSignal } from './recovery-facts.ts';
import { markRelapsedDecisions } from './relapse.ts';
import { forgetErased, retentionCutoffOf } from './retained.ts';
import { rememberRollout } from './rollouts.ts';
import { knowledgeRetentionMs } from './summaries.ts';
import { summarizeOldHistory } from './summarize.ts';

export type { Decision, Hold, Knowledge } from './knowledge-types.ts';
export { knowledgeRetentionMs };

export function createKnowledge(): Knowledge {
  return {
    signals: new Map(),
    forecasts: new Map(),
    predictions: new Map(),
    predictionsScored: [],
    incidents: new Map(),
    diagnoses: new Map(),
    histories: new Map(),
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
    options: new Map(),
    repairs: [],
    holds: new Map(),
    controls: [],
    keptFacts: new Map(),
    acceptedCommands: new Map(),
    logins: [],
    modelChanges: [],
    models: new Map(),
    ownModels: new Map(),
    capacity: new Map(),
    rollouts: new Map(),
    badVersions: new Map(),
    exposure: new Map(),
    oldDecisions: new Map(),
    oldIncidents: new Map(),
    oldManualChanges: new Map(),
    summarizedBeforeMs: 0,
    paused: null,
    lastDecisionNumber: 0,
    lastIncidentNumber: 0,
    changes: 0,
  };
}

// Only recent model changes are held in memory; the journal has them all.
const modelChangesMax = 1_000;
const repairsMax = 500;

/**
 * Updates the knowledge with one journal record. A record about an unknown decision is ignored, because retention may
 * have erased that decision's plan.
 */
export function applyRecordToKnowledge(knowledge: Knowledge, record: AgentRecord): void {
  applyByType(knowledge, record);
  rememberIncidentHistory(knowledge, record);
}

function applyByType(knowledge: Knowledge, record: AgentRecord): void {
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
      rememberPredictionResult(knowledge, record);
      return;
    case 'incident':
      applyIncident(knowledge, record);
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
    case 'options':
      knowledge.options.set(record.incidentId, record);
      return;
    case 'repair':
      if (knowledge.repairs.push(withNamedRisk(knowledge, record)) > repairsMax) knowledge.repairs.shift();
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

function applyIncident(knowledge: Knowledge, record: Incident): void {
  knowledge.incidents.set(record.id, record);
  rememberIncident(knowledge, record);
  forgetClearedSignals(knowledge, record);
  knowledge.lastIncidentNumber = Math.max(knowledge.lastIncidentNumber, Number(record.id.slice('INC-'.length)));
  if (record.resolvedAtMs === null) return;
  summarizeOldHistory(knowledge, record.atMs);
  forgetIncidents(knowledge, forgetBeforeMs(knowledge, record.atMs));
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
    case 'verdict': {
      decision.verdict = record;
      const migration = record.dangers?.find(isMigrationWarning);
      if (migration) decision.migration = migration;
      return;
    }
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
      setDecision(knowledge, decision);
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
  setDecision(knowledge, {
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
  markRelapsedDecisions(decisionsEndedInHourTo(knowledge, plan.atMs), plan);
  knowledge.lastDecisionNumber = Math.max(knowledge.lastDecisionNumber, Number(plan.decisionId.slice('D-'.length)));
  forgetDecisions(knowledge, forgetBeforeMs(knowledge, plan.atMs));
  summarizeOldHistory(knowledge, plan.atMs);
  if (isCapacityPlan(plan) && !knowledge.keepsAll)
    forgetPlanned(knowledge, { ...plan, atMs: settledTimeOf(knowledge, plan.atMs) });
}

function rememberKeptFact(knowledge: Knowledge, record: ControlRecord, fact: KeptFact): void {
  const { keptFacts } = knowledge;
  keptFacts.delete(keptFactKey(fact));
  keptFacts.set(keptFactKey(fact), record);
  for (const [key, { atMs }] of keptFacts) {
    if (atMs >= forgetBeforeMs(knowledge, record.atMs)) return;
    keptFacts.delete(key);
  }
}

function applyControl(knowledge: Knowledge, record: ControlRecord): void {
  // These records are frequent and say nothing about the cluster, so they are not retained.
  if (record.event === 'snapshot-taken' || record.event === 'looked') return;
  if (record.event === 'logins-counted') {
    if (knowledge.logins.push(record) > 5_000) knowledge.logins.shift();
    return;
  }
  if (record.command !== undefined) {
    if (record.event.endsWith('-accepted')) knowledge.acceptedCommands.set(record.command.name, record.command.hash);
    else knowledge.acceptedCommands.delete(record.command.name);
    if (record.command.kept !== undefined) knowledge.controls.push(record);
    return;
  }
  if (record.fact !== undefined) {
    rememberKeptFact(knowledge, record, record.fact);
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
