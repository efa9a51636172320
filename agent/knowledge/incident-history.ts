import type { DecisionId, IncidentId } from '../../model/entity.ts';
import type { Diagnosis, Incident, RankedCause } from '../../model/incident.ts';
import { isGenericMitigation, isPageOnlyPlan, type Plan } from '../../model/plan.ts';
import type { AgentRecord } from '../../model/record.ts';
import { isVerdictDueToApproval, type Verdict } from '../../model/verdict.ts';
import { isSameCause } from './feedback-history.ts';
import { causeHeadline, changeTitleOf, namedCauseOf, titleCauseOf } from './incident-title.ts';
import type { IncidentHistory, Knowledge, NamedCause } from './knowledge-types.ts';
import { modelAnswerOf } from './model-answer.ts';

/*
 * The knowledge holds only the latest record of an incident, of its diagnosis and of each verdict. This file keeps what
 * must not change afterwards: the entries of the timeline, and the cause that a repair or an operator has confirmed.
 */

/** A flapping diagnosis or verdict must not fill the memory. Beyond this many entries, only the last is replaced. */
const entriesMax = 50;

const appended = <Entry>(entries: readonly Entry[], entry: Entry): Entry[] => [
  ...entries.slice(0, entriesMax - 1),
  entry,
];

/** Call this after the record has been applied to the rest of the knowledge. */
export function rememberIncidentHistory(knowledge: Knowledge, record: AgentRecord): void {
  const update = (
    id: IncidentId | null | undefined,
    change: (history: IncidentHistory, incident: Incident) => IncidentHistory,
  ) => {
    const incident = id ? knowledge.incidents.get(id) : undefined;
    if (incident === undefined) return;
    const first = { openedAs: incident.title, diagnoses: [], verdicts: [] };
    knowledge.histories.set(incident.id, change(knowledge.histories.get(incident.id) ?? first, incident));
  };
  if (record.type === 'incident') update(record.id, (history) => withFirstSymptom(knowledge, history, record));
  else if (record.type === 'diagnosis')
    update(record.incidentId, (history) => withExit(knowledge, withDiagnosis(history, record), record));
  else if (record.type === 'verdict') update(record.incidentId, (history) => withVerdict(history, record));
  else if (record.type === 'action' && record.state === 'intended') {
    const plan = knowledge.decisions.get(record.decisionId)?.plan;
    update(plan?.incidentId, (history, incident) => withAttempt(knowledge, history, incident, plan!));
  } else if (record.type === 'outcome')
    update(record.incidentId, (history, incident) =>
      withOutcome(knowledge, history, incident, record.decisionId, record.result === 'succeeded'),
    );
  else if (record.type === 'control' && record.event === 'feedback')
    update(record.incidentId, (history, incident) => withFeedback(knowledge, history, incident, record.feedback?.says));
}

function withFirstSymptom({ signals }: Knowledge, history: IncidentHistory, incident: Incident): IncidentHistory {
  const firstSymptomAtMs = incident.signalIds
    .flatMap((id) => signals.get(id) ?? [])
    .filter(({ kind }) => kind !== 'changed')
    .reduce((first, { sinceMs }) => Math.min(first, sinceMs), history.firstSymptomAtMs ?? incident.openedAtMs);
  return { ...history, firstSymptomAtMs };
}

function withExit({ signals }: Knowledge, history: IncidentHistory, { causes: [first] }: Diagnosis): IncidentHistory {
  if (history.exitAtMs !== undefined || first?.kind !== 'instance-crash') return history;
  const exit = first.evidenceFor
    .map(({ signalId }) => signals.get(signalId ?? ''))
    .find((signal) => signal?.kind === 'missing');
  return exit ? { ...history, exitAtMs: exit.sinceMs } : history;
}

function withDiagnosis(history: IncidentHistory, { atMs, causes: [first], abstained }: Diagnosis): IncidentHistory {
  const last = history.diagnoses.at(-1);
  const [before] = last?.causes ?? [];
  if (last !== undefined && (first && before ? isSameCause(first, before) : first === before)) return history;
  const causes = first ? [{ kind: first.kind, entity: first.entity, confidence: first.confidence }] : [];
  return { ...history, diagnoses: appended(history.diagnoses, { atMs, causes, abstained }) };
}

function withVerdict(history: IncidentHistory, verdict: Verdict): IncidentHistory {
  const { decisionId, atMs, effect, rule, why } = verdict;
  // Nearly every plan first waits a few seconds for its fault to last, which would only clutter the timeline.
  if (rule === 'limits.holdDown') return history;
  const isDueToApproval = isVerdictDueToApproval(verdict);
  const last = history.verdicts.findLast((entry) => entry.decisionId === decisionId);
  if (last?.effect === effect && last.rule === rule && last.isDueToApproval === isDueToApproval) return history;
  return { ...history, verdicts: appended(history.verdicts, { decisionId, atMs, effect, rule, why, isDueToApproval }) };
}

/**
 * Notes the cause that a repair treats when it starts. By the time that it has succeeded, the diagnosis may describe only
 * what the repair has left behind, such as the errors of a replaced container.
 */
function withAttempt(knowledge: Knowledge, history: IncidentHistory, incident: Incident, plan: Plan): IncidentHistory {
  if (history.attempt?.decisionId === plan.decisionId || knowledge.decisions.get(plan.decisionId)?.outcome)
    return history;
  const named = treatedCause(knowledge, incident, plan);
  return named ? { ...history, attempt: { ...named, decisionId: plan.decisionId } } : history;
}

/** Null if the plan's success would say nothing about the cause: it only pages or mitigates. */
function treatedCause(knowledge: Knowledge, incident: Incident, plan: Plan): NamedCause | null {
  const diagnosis = knowledge.diagnoses.get(incident.id);
  if (diagnosis === undefined || isPageOnlyPlan(plan)) return null;
  const leading = (cause: RankedCause): Diagnosis => ({
    ...diagnosis,
    abstained: null,
    causes: [cause, ...diagnosis.causes.filter((other) => other !== cause)],
  });
  const treated = diagnosis.causes.find((cause) => isSameCause(cause, plan.cause));
  const [change] = plan.undoes ?? [];
  const blamesChange =
    treated?.kind === 'bad-deploy' || treated?.kind === 'config-error' || (treated?.condition && !treated.suspected);
  if (change !== undefined && !blamesChange) {
    const { entity } = change;
    const cause = { kind: 'bad-deploy', entity, confidence: 1, evidenceFor: [], evidenceAgainst: [] } as const;
    return { title: changeTitleOf(incident, plan.undoes!), diagnosis: leading(cause) };
  }
  if (treated === undefined || isGenericMitigation(plan)) return null;
  // The first title to be confirmed must be that of the cause which the repair treats.
  const isConfirmed = knowledge.histories.get(incident.id)?.confirmed !== undefined;
  if (!isConfirmed && treated !== titleCauseOf(knowledge, incident)) return null;
  return { title: confirmedTitleOf(knowledge, incident), diagnosis: leading(treated) };
}

const confirmedTitleOf = (knowledge: Knowledge, incident: Incident) =>
  namedCauseOf(knowledge, incident) ?? causeHeadline(knowledge, incident);

function withOutcome(
  knowledge: Knowledge,
  { attempt, ...history }: IncidentHistory,
  incident: Incident,
  decisionId: DecisionId,
  hasSucceeded: boolean,
): IncidentHistory {
  if (attempt?.decisionId !== decisionId) return { ...history, ...(attempt && { attempt }) };
  if (!hasSucceeded) return history;
  const { confirmed } = history;
  if (confirmed === undefined) {
    // People have read the model's cause in the title while the repair ran.
    const title = modelAnswerOf(knowledge, incident.id) ? confirmedTitleOf(knowledge, incident) : attempt.title;
    return { ...history, confirmed: { ...attempt, title, impactTitle: incident.impactTitle ?? null } };
  }
  // The repair of a second fault adds its cause, and leaves the first in place.
  const { causes } = confirmed.diagnosis;
  const added = attempt.diagnosis.causes
    .slice(0, 1)
    .filter((cause) => !causes.some((known) => isSameCause(known, cause)));
  return {
    ...history,
    confirmed: { ...confirmed, diagnosis: { ...confirmed.diagnosis, causes: [...causes, ...added] } },
  };
}

/** An operator may confirm the cause, reject it whoever confirmed it, or take back an earlier confirmation of their own. */
function withFeedback(
  knowledge: Knowledge,
  history: IncidentHistory,
  incident: Incident,
  says: string | undefined,
): IncidentHistory {
  const { confirmed, attempt: _, ...unconfirmed } = history;
  if (says === 'wrong-cause') return unconfirmed;
  if (says !== 'right') return confirmed?.decisionId === null ? unconfirmed : history;
  const diagnosis = history.attempt?.diagnosis ?? knowledge.diagnoses.get(incident.id);
  if (confirmed !== undefined || !diagnosis?.causes.length) return history;
  const title = confirmedTitleOf(knowledge, incident);
  return { ...history, confirmed: { title, diagnosis, decisionId: null, impactTitle: incident.impactTitle ?? null } };
}
