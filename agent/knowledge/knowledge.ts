import type { Action } from '../../model/action.ts';
import type { Silence } from '../../model/alert.ts';
import type { Approval } from '../../model/approval.ts';
import type { Call } from '../../model/call.ts';
import type { ActionId, DecisionId, EntityKey, EntityRef, IncidentId } from '../../model/entity.ts';
import { entityKey, noIncident } from '../../model/entity.ts';
import type { Forecast } from '../../model/forecast.ts';
import type { Diagnosis, Incident } from '../../model/incident.ts';
import type { IncidentContext } from '../../model/incident-context.ts';
import type { ModelCard, ModelChange } from '../../model/model-card.ts';
import type { Outcome } from '../../model/outcome.ts';
import type { ModelOutput, OwnModelRecord } from '../../model/own-model.ts';
import type { Plan } from '../../model/plan.ts';
import { isPlanned } from '../../model/plan.ts';
import type { Advice, AgentRecord, ControlRecord } from '../../model/record.ts';
import type { Signal } from '../../model/signal.ts';
import type { Statement } from '../../model/statement.ts';
import type { Verdict } from '../../model/verdict.ts';
import { type CapacityBook, capacityKeptMs, rememberCapacity } from './capacity-book.ts';
import { type HostExposure, rememberExposure } from './exposure.ts';
import { type Lessons, rememberCause, rememberEnd, rememberFeedback, rememberIncident } from './lessons.ts';
import { type Notified, rememberNotification } from './notifications.ts';
import { outputsBehind } from './own-models.ts';
import { type Predictions, rememberPrediction } from './predictions.ts';
import { forgetCleared, type RecoveryFacts, rememberAccepted, rememberCleared } from './recovery-facts.ts';
import { markRelapses } from './relapse.ts';
import { changeSeen, type Reported, rememberAlert, rememberChange } from './reported.ts';
import { type Rollouts, rememberRollout } from './rollouts.ts';
import { isBad } from './track-record.ts';

/** Everything that carries one decision id. */
export interface Decision {
  readonly id: DecisionId;
  readonly plan: Plan;
  verdict: Verdict | null;
  approval: Approval | null;
  advice: Advice | null;
  readonly actions: Map<ActionId, Action>;
  /** When each call was intended, which later records of the same call no longer say. */
  readonly intendedAtMs: Map<ActionId, number>;
  outcome: Outcome | null;
  /** It succeeded, and soon after the same cause needed another plan. */
  relapsed: boolean;
  /** Ids of the targets that it did not help. */
  relapsedOn?: readonly string[];
  /** What own models said of its subject when it was planned; absent where none did. */
  readonly models?: readonly ModelOutput[];
}

/** A person keeps the agent's hands off an entity until `untilMs`. */
export interface Hold {
  readonly entity: EntityRef;
  readonly untilMs: number;
  readonly why: Statement;
  readonly personId: string;
}

/**
 * What the journal's records amount to. The live agent and a reader of the file fold the same records with the same
 * function, so a restart and a screen cannot disagree.
 */
export interface Knowledge extends Reported, Lessons, Predictions, Notified, RecoveryFacts, Rollouts {
  readonly signals: Map<string, Signal>;
  readonly forecasts: Map<string, Forecast>;
  readonly incidents: Map<IncidentId, Incident>;
  readonly diagnoses: Map<IncidentId, Diagnosis>;
  readonly decisions: Map<DecisionId, Decision>;
  /** The requests for drafts of an incident, with their replies, oldest first. */
  readonly drafts: Map<IncidentId, readonly Advice[]>;
  /** Who was called about an incident, oldest first. */
  readonly calls: Map<IncidentId, readonly Call[]>;
  /** What others than detectors know about an incident. */
  readonly contexts: Map<IncidentId, IncidentContext>;
  readonly holds: Map<EntityKey, Hold>;
  readonly controls: ControlRecord[];
  /** The `logins-counted` records of about a month. */
  readonly logins: ControlRecord[];
  /** The newest of them, oldest first. */
  readonly modelChanges: ModelChange[];
  /** The model registry: its newest entries by `task series`. */
  readonly models: Map<string, ModelCard>;
  /** The newest record of each entry of `models:`, by its name. */
  readonly ownModels: Map<string, OwnModelRecord>;
  readonly capacity: Map<EntityKey, CapacityBook>;
  /** By node id. */
  readonly exposure: Map<string, HostExposure>;
  /** Why a person paused the agent. */
  paused: Statement | null;
  lastDecisionNumber: number;
  lastIncidentNumber: number;
  /** Grows with every record of a decision or of control: what is derived from those need not be derived again. */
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

// Enough to tell how it came to this; the journal has them all.
const modelChangesMax = 1_000;

/** Folds one record. A record about a decision whose plan is unknown is ignored: retention may have erased the plan. */
export function applyRecord(knowledge: Knowledge, record: AgentRecord): void {
  switch (record.type) {
    case 'signal':
      if (record.clearedAtMs === null) knowledge.signals.set(record.id, record);
      else {
        knowledge.signals.delete(record.id);
        rememberEnd(knowledge, record);
        rememberCleared(knowledge, record);
      }
      return;
    case 'forecast':
      knowledge.forecasts.set(`${entityKey(record.entity)} ${record.metric}`, record);
      return;
    case 'failure-prediction':
      rememberPrediction(knowledge, record);
      return;
    case 'incident':
      knowledge.incidents.set(record.id, record);
      rememberIncident(knowledge, record);
      forgetCleared(knowledge, record);
      knowledge.lastIncidentNumber = Math.max(knowledge.lastIncidentNumber, Number(record.id.slice('INC-'.length)));
      if (record.resolvedAtMs !== null) forgetIncidents(knowledge, record.atMs - rememberedMs);
      return;
    case 'diagnosis':
      knowledge.diagnoses.set(record.incidentId, record);
      rememberCause(knowledge, record);
      return;
    case 'call':
      knowledge.calls.set(record.incidentId, [...(knowledge.calls.get(record.incidentId) ?? []), record]);
      return;
    case 'notification':
      rememberNotification(knowledge, record);
      return;
    case 'alert':
      rememberAlert(knowledge, record, record.atMs - rememberedMs);
      return;
    case 'change':
      rememberChange(knowledge, record, record.atMs - rememberedMs);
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
      rememberExposure(knowledge.exposure, record);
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
  if (record.type === 'model-card') knowledge.models.set(`${record.task} ${record.series}`, record);
  else if (record.type === 'own-model') knowledge.ownModels.set(record.name, record);
  else if (knowledge.modelChanges.push(record) > modelChangesMax) knowledge.modelChanges.shift();
}

type DecisionRecord = Plan | Verdict | Approval | Action | Outcome | Advice;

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
      return;
    case 'outcome':
      decision.outcome = record;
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
  const models = known?.models ?? outputsBehind(knowledge, plan);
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
  markRelapses(knowledge.decisions.values(), plan);
  knowledge.lastDecisionNumber = Math.max(knowledge.lastDecisionNumber, Number(plan.decisionId.slice('D-'.length)));
  forgetDecisions(knowledge, plan.atMs - rememberedMs);
  if (isPlanned(plan)) forgetPlanned(knowledge, plan);
}

/** A workload has dozens of planned changes a day: those that went well or never began are kept only for the week's report. */
function forgetPlanned({ decisions }: Knowledge, next: Plan): void {
  for (const { id, plan, outcome, actions } of decisions.values()) {
    if (next.atMs - plan.atMs < capacityKeptMs) return;
    const isRoutine = plan.incidentId === noIncident && (outcome?.result === 'succeeded' || actions.size === 0);
    if (isRoutine && entityKey(plan.cause.entity) === entityKey(next.cause.entity)) decisions.delete(id);
  }
}

/** How long an ended decision counts for the guard's windows and records, ms. The journal keeps it for longer. */
export const rememberedMs = 90 * 24 * 3_600_000;

/**
 * Drops the oldest decisions once nothing can depend on them, so that a process may live for years. What ended badly is
 * kept: it takes earned autonomy away for as long as no person resets the record.
 */
function forgetDecisions({ decisions, incidents }: Knowledge, beforeMs: number): void {
  for (const { id, plan, outcome, actions, relapsed } of decisions.values()) {
    if (isBad({ outcome: outcome?.result ?? null, ineffective: relapsed }) && actions.size > 0) continue;
    const endedAtMs = outcome?.atMs ?? (actions.size === 0 ? plan.atMs : Number.POSITIVE_INFINITY);
    const incident = incidents.get(plan.incidentId);
    // An incident that is no longer known ended long ago.
    const resolvedAtMs = incident === undefined ? 0 : (incident.resolvedAtMs ?? Number.POSITIVE_INFINITY);
    if (Math.max(endedAtMs, resolvedAtMs) >= beforeMs) return;
    decisions.delete(id);
  }
}

/** Drops the incidents that ended before a moment, with all that was said of them, once none of their decisions is kept. */
function forgetIncidents(knowledge: Knowledge, beforeMs: number): void {
  const { incidents, decisions, diagnoses, calls, contexts, claims } = knowledge;
  for (const { id, openedAtMs, resolvedAtMs, decisionIds } of incidents.values()) {
    // They stand in the order in which they were opened.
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

/** Incidents that are not over, the gravest first. */
export function openIncidents({ incidents }: Knowledge): Incident[] {
  return [...incidents.values()]
    .filter((incident) => incident.resolvedAtMs === null)
    .sort((a, b) => a.severity - b.severity || a.openedAtMs - b.openedAtMs || (a.id < b.id ? -1 : 1));
}

/** Whether a signal of an incident is still raised or it has not recovered; otherwise it only waits to be over. */
export function isStillIll({ signals }: Knowledge, { signalIds, pendingRecovery }: Incident): boolean {
  return pendingRecovery !== undefined || signalIds.some((id) => signals.has(id));
}

/** The quiet that somebody asked for where their alerts are kept: people are not called, and plans go on. */
export function silenceElsewhere({ contexts }: Knowledge, incidentId: IncidentId, nowMs: number): Silence | null {
  const silence = contexts.get(incidentId)?.silence ?? null;
  return silence !== null && silence.untilMs > nowMs ? silence : null;
}

/** Until when a person wants neither plans nor noise about an incident, ms; 0 where nobody does. The latest word counts. */
export function silencedUntilMs(knowledge: Knowledge, incidentId: IncidentId): number {
  const last = knowledge.controls.findLast(
    (control) => control.event === 'silenced' && control.incidentId === incidentId,
  );
  return last?.untilMs ?? 0;
}

function applyControl(knowledge: Knowledge, record: ControlRecord): void {
  // It says something about a file and nothing about the cluster; there are many.
  if (record.event === 'snapshot-taken') return;
  if (record.event === 'logins-counted') {
    if (knowledge.logins.push(record) > 5_000) knowledge.logins.shift();
    return;
  }
  knowledge.controls.push(record);
  knowledge.changes += 1;
  const { entity } = record;
  const change = record.event === 'person-change-seen' ? changeSeen(record) : null;
  if (change !== null) rememberChange(knowledge, change, record.atMs - rememberedMs);
  switch (record.event) {
    case 'paused':
    case 'stop-engaged':
      knowledge.paused = record.why;
      return;
    case 'feedback':
      rememberFeedback(knowledge, record);
      return;
    case 'accepted':
    case 'acceptance-ended':
      rememberAccepted(knowledge, record);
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
