import type { Person } from '../model/approval.ts';
import type { Command, CommandResult } from '../model/command.ts';
import type { Feedback, Shape } from '../model/feedback.ts';
import type { Incident } from '../model/incident.ts';
import type { Hearsay } from '../model/observation.ts';
import { controlRecord } from '../model/record.ts';
import { type Statement, stated } from '../model/statement.ts';
import type { Analysis } from './analyze/analyze.ts';
import { corrected, raisedShapes } from './analyze/incidents/heed-feedback.ts';
import { forgetDiagnosis } from './analyze/incidents/incidents.ts';
import { closeIncident } from './analyze/incidents/resolve.ts';
import { refitSoon } from './analyze/models/judged.ts';
import { type Executions, stopAfterStep } from './execute/executor.ts';
import { type Knowledge, rememberedMs } from './knowledge/knowledge.ts';
import { effectsOf, isSameCause } from './knowledge/lessons.ts';
import { isBeyondDoubt, withShape } from './knowledge/shapes.ts';
import type { StepLog } from './step-log.ts';

export interface FeedbackScope {
  readonly knowledge: Knowledge;
  readonly analysis: Analysis;
  readonly hearsay: Readonly<Record<Hearsay, Analysis>>;
  readonly executions: Executions;
}

type Said = Extract<Command, { type: 'feedback' }> & { readonly person: Person };
type Result = CommandResult<Statement>;

/** Takes a person's word on an incident, open or over, and answers with what it changes (docs/adr/0044). */
export function takeFeedback(agent: FeedbackScope, log: StepLog, said: Said, nowMs: number): Result {
  const { incidentId, person, says, why } = said;
  const refused = refusal(agent.knowledge, said);
  if (refused !== null) return refused;
  const incident = agent.knowledge.incidents.get(incidentId);
  // A word may outlast its incident, and can still be taken back.
  const shapes = incident === undefined ? [] : shapesOf(agent, incident);
  const untilMs = nowMs + rememberedMs;
  const feedback =
    says === 'undo'
      ? null
      : { incidentId, says, personId: person.id, untilMs, shapes, ...causesOf(agent.knowledge, said) };
  const record = controlRecord('feedback', nowMs, stated('feedback-given', { person: person.id, says, why }));
  log.note({ ...record, person, incidentId, untilMs, ...(feedback && { feedback }) });
  for (const { forecasts } of [agent.analysis, agent.hearsay.queried]) refitSoon(forecasts.byKey, shapes);
  if (says !== 'right') forgetDiagnosis(agent.analysis.incidents, incidentId);
  if (feedback === null) return { ok: true, message: stated('feedback-undone', { incident: incidentId }) };
  if (incident?.resolvedAtMs === null && says !== 'right') changeCourse(agent, log, feedback, nowMs);
  const effects = effectsOf(feedback);
  return { ok: true, message: stated('feedback-taken', { incident: incidentId, says, effects, untilMs }) };
}

function refusal({ incidents, signals, diagnoses, feedback }: Knowledge, { incidentId, says }: Said): Result | null {
  const no = (code: string, message: Statement, command: string): Result => {
    return { ok: false, code, message, hint: stated('command', { command: `homeostat ${command}` }) };
  };
  const [incident, about] = [incidents.get(incidentId), { incident: incidentId }];
  if (says === 'undo')
    return feedback.has(incidentId) ? null : no('FEEDBACK_UNKNOWN', stated('feedback-none', about), 'feedback ls');
  if (incident === undefined) return no('INCIDENT_UNKNOWN', stated('no-such-incident', about), 'incident ls');
  // A question about planned capacity has an incident's id, and no signal.
  if (incident.signalIds.length === 0) return no('INCIDENT_UNKNOWN', stated('nothing-detected', about), 'incident ls');
  if (says === 'wrong-cause' && !diagnoses.get(incidentId)?.causes.length)
    return no('FEEDBACK_NO_CAUSE', stated('no-cause-named', about), `incident show ${incidentId}`);
  if (says !== 'not-an-incident' || incident.resolvedAtMs !== null) return null;
  const outage = incident.signalIds.flatMap((id) => signals.get(id) ?? []).find(isBeyondDoubt);
  if (outage === undefined) return null;
  const message = stated('beyond-doubt', { ...about, what: outage.entity.id, why: outage.explanation });
  return no('FEEDBACK_OUTAGE', message, `mute ${incidentId} --for 2h --why TEXT`);
}

/** Those that have ended, those that an earlier word took down, and those that last. */
function shapesOf({ knowledge, analysis, hearsay }: FeedbackScope, incident: Incident): readonly Shape[] {
  const { id, resolvedAtMs, signalIds } = incident;
  const raised = resolvedAtMs === null ? raisedShapes([analysis, ...Object.values(hearsay)]) : [];
  return [
    ...(knowledge.claims.get(id)?.shapes ?? []),
    ...(knowledge.feedback.get(id)?.shapes ?? []),
    ...raised.filter(([signalId]) => signalIds.includes(signalId)).map(([, shape]) => shape),
  ].reduce<Shape[]>(withShape, []);
}

/** The word is about the cause that leads now; those that were denied before it stay so. */
function causesOf({ diagnoses, feedback }: Knowledge, said: Said): Pick<Feedback, 'denied' | 'cause'> {
  const first = diagnoses.get(said.incidentId)?.causes[0];
  if (first === undefined || said.says === 'not-an-incident') return { denied: [], cause: null };
  const { kind, entity, confidence } = first;
  const denied = feedback.get(said.incidentId)?.denied.filter((one) => !isSameCause(one, first)) ?? [];
  if (said.says === 'right') return { denied, cause: kind };
  return { denied: [...denied, { kind, entity, confidence }], cause: said.cause };
}

/** In this very step, before the planner has its turn. */
function changeCourse(agent: FeedbackScope, log: StepLog, feedback: Feedback, nowMs: number): void {
  const { incidentId, says, denied } = feedback;
  for (const plan of agent.executions.plans()) {
    const isMoot = says === 'not-an-incident' || denied.some((one) => isSameCause(one, plan.cause));
    if (plan.incidentId === incidentId && isMoot) stopAfterStep(agent.executions, plan.decisionId);
  }
  if (says === 'not-an-incident') log.note(...closeIncident(agent.analysis.incidents, incidentId, 'accepted', nowMs));
  else log.note({ ...corrected(agent.knowledge.diagnoses.get(incidentId)!, [], [feedback]), atMs: nowMs });
}
