import type { AgentCommand, CommandResult } from '../model/command.ts';
import type { Incident } from '../model/incident.ts';
import type { Feedback, SignalShape } from '../model/incidents/feedback.ts';
import type { Operator } from '../model/plans/approval.ts';
import { createControlRecord } from '../model/record.ts';
import { type Statement, statement } from '../model/statement.ts';
import type { AnalysisState } from './analyze/analysis-state.ts';
import { applyFeedbackToDiagnosis, dismissableSignalRanges } from './analyze/incidents/apply-feedback.ts';
import { forgetDiagnosis } from './analyze/incidents/incidents.ts';
import { closeIncident } from './analyze/incidents/resolve.ts';
import { scheduleRefit } from './analyze/predict/models/training-feedback.ts';
import { type Executions, stopAfterStep } from './execute/executor.ts';
import { feedbackEffects, isSameCause } from './knowledge/feedback-history.ts';
import { type Knowledge, knowledgeRetentionMs } from './knowledge/knowledge.ts';
import { recall } from './knowledge/recall.ts';
import { isUndismissableSignal, mergeSignalShape } from './knowledge/signal-shapes.ts';
import type { StepLog } from './step-log.ts';

export interface FeedbackScope {
  readonly knowledge: Knowledge;
  readonly analysis: AnalysisState;
  readonly pushed: AnalysisState;
  readonly executions: Executions;
}

type FeedbackCommand = Extract<AgentCommand, { type: 'feedback' }> & { readonly person: Operator };
type Result = CommandResult<Statement>;

/** Records an operator's feedback on an open or resolved incident, and returns its effects (docs/adr/0021). */
export function handleIncidentFeedback(
  agent: FeedbackScope,
  log: StepLog,
  command: FeedbackCommand,
  nowMs: number,
): Result {
  const { incidentId, person, says, why } = command;
  const knowledge = recall(agent.knowledge, incidentId);
  const refused = validateFeedback(knowledge, command);
  if (refused !== null) return refused;
  const incident = knowledge.incidents.get(incidentId);
  // The incident may have been erased. Its feedback is retained longer, and an operator can still undo that
  // feedback.
  const shapes = incident === undefined ? [] : shapesOf({ ...agent, knowledge }, incident);
  const untilMs = nowMs + knowledgeRetentionMs;
  const feedback =
    says === 'undo'
      ? null
      : { incidentId, says, personId: person.id, untilMs, shapes, ...causesOf(knowledge, command) };
  const record = createControlRecord('feedback', nowMs, statement('feedback-given', { person: person.id, says, why }));
  log.note({ ...record, person, incidentId, untilMs, ...(feedback && { feedback }) });
  scheduleRefit(agent.analysis.forecasts.byKey, shapes);
  if (says !== 'right') forgetDiagnosis(agent.analysis.incidents, incidentId);
  if (feedback === null) return { ok: true, message: statement('feedback-undone', { incident: incidentId }) };
  if (incident?.resolvedAtMs === null && says !== 'right') applyToOpenIncident(agent, log, feedback, nowMs);
  const effects = feedbackEffects(feedback);
  return { ok: true, message: statement('feedback-taken', { incident: incidentId, says, effects, untilMs }) };
}

function validateFeedback(
  { incidents, signals, diagnoses, feedback }: Knowledge,
  { incidentId, says }: FeedbackCommand,
): Result | null {
  const reject = (code: string, message: Statement, hintCommand: string): Result => {
    return { ok: false, code, message, hint: statement('command', { command: `homeostat ${hintCommand}` }) };
  };
  const [incident, about] = [incidents.get(incidentId), { incident: incidentId }];
  if (says === 'undo')
    return feedback.has(incidentId)
      ? null
      : reject('FEEDBACK_UNKNOWN', statement('feedback-none', about), 'feedback ls');
  if (incident === undefined) return reject('INCIDENT_UNKNOWN', statement('no-such-incident', about), 'incident ls');
  // Reject feedback on an incident without signals. Such an incident was opened only to ask for approval of a capacity
  // change.
  if (incident.signalIds.length === 0)
    return reject('INCIDENT_UNKNOWN', statement('nothing-detected', about), 'incident ls');
  if (says === 'wrong-cause' && !diagnoses.get(incidentId)?.causes.length)
    return reject('FEEDBACK_NO_CAUSE', statement('no-cause-named', about), `incident show ${incidentId}`);
  if (says !== 'not-an-incident' || incident.resolvedAtMs !== null) return null;
  const outage = incident.signalIds.flatMap((id) => signals.get(id) ?? []).find(isUndismissableSignal);
  if (outage === undefined) return null;
  const message = statement('beyond-doubt', { ...about, what: outage.entity.id, why: outage.explanation });
  return reject('FEEDBACK_OUTAGE', message, `mute ${incidentId} --for 2h --why "known outage"`);
}

/**
 * Collects the shapes (series, direction, peak and duration) of the incident's anomalies. They come from cleared
 * signals, earlier feedback and signals that are still raised.
 */
function shapesOf({ knowledge, analysis, pushed }: FeedbackScope, incident: Incident): readonly SignalShape[] {
  const { id, resolvedAtMs, signalIds } = incident;
  const raised = resolvedAtMs === null ? dismissableSignalRanges([analysis, pushed]) : [];
  return [
    ...(knowledge.claims.get(id)?.shapes ?? []),
    ...(knowledge.feedback.get(id)?.shapes ?? []),
    ...raised.filter(([signalId]) => signalIds.includes(signalId)).map(([, shape]) => shape),
  ].reduce<SignalShape[]>(mergeSignalShape, []);
}

/** Feedback applies to the currently top-ranked cause. Causes that were rejected earlier stay rejected. */
function causesOf({ diagnoses, feedback }: Knowledge, command: FeedbackCommand): Pick<Feedback, 'denied' | 'cause'> {
  const first = diagnoses.get(command.incidentId)?.causes[0];
  if (first === undefined || command.says === 'not-an-incident') return { denied: [], cause: null };
  const { kind, entity, confidence } = first;
  const denied = feedback.get(command.incidentId)?.denied.filter((one) => !isSameCause(one, first)) ?? [];
  if (command.says === 'right') return { denied, cause: kind };
  return { denied: [...denied, { kind, entity, confidence }], cause: command.cause };
}

/** Applies feedback to an open incident at once, so that the planner sees it in the same tick of the control loop. */
function applyToOpenIncident(agent: FeedbackScope, log: StepLog, feedback: Feedback, nowMs: number): void {
  const { incidentId, says, denied } = feedback;
  for (const plan of agent.executions.plans()) {
    const isMoot = says === 'not-an-incident' || denied.some((one) => isSameCause(one, plan.cause));
    if (plan.incidentId === incidentId && isMoot) stopAfterStep(agent.executions, plan.decisionId);
  }
  if (says === 'not-an-incident') log.note(...closeIncident(agent.analysis.incidents, incidentId, 'accepted', nowMs));
  else
    log.note({ ...applyFeedbackToDiagnosis(agent.knowledge.diagnoses.get(incidentId)!, [], [feedback]), atMs: nowMs });
}
