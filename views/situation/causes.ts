import { modelCauseLine } from '../../agent/knowledge/briefing/model-lines.ts';
import { inPlainWords, withoutRepeatedExitCode } from '../../agent/knowledge/briefing/plain-words.ts';
import { ofPredictionSignal } from '../../agent/knowledge/calibration-cases.ts';
import { dated, datedEvidence } from '../../agent/knowledge/dated-figures.ts';
import { incidentStartMs } from '../../agent/knowledge/incident-start.ts';
import { causeHeadline, titleCauseOf } from '../../agent/knowledge/incident-title.ts';
import { modelAnswerOf } from '../../agent/knowledge/model-answer.ts';
import { entityKey, isSameEntity } from '../../model/entity.ts';
import { diagnosisConfidenceMin, type Incident, type RankedCause } from '../../model/incident.ts';
import { inOwnNames } from '../../model/incidents/own-names.ts';
import { t } from '../../model/messages/language.ts';
import { renderForDisplay } from '../../model/messages/render.ts';
import { renderStatement } from '../../model/messages/render-statement.ts';
import { upcomingFailureOf } from '../breaks-next/breaks-next.ts';
import { causeText } from '../short-descriptions.ts';
import { raisedSignalsOf } from './impacts.ts';
import { sharedNamePrefix, withOwnNames } from './own-names.ts';
import type { SituationSources } from './sources.ts';
import type { SituationCause } from './types.ts';

export const faultKey = ({ kind, entity }: Pick<SituationCause, 'kind' | 'entity'>): string =>
  `${kind} ${entityKey(entity)}`;

/** One row per fault, although an incident can hold two faults and two incidents can name the same one. */
export function causesOf(sources: SituationSources, incidents: readonly Incident[]): SituationCause[] {
  const leading = incidents.map((one) => withOwnOnset(sources, one, leadingCause(sources, one)));
  const burning = incidents.filter((one) => raisedSignalsOf(sources, one).some(({ kind }) => kind === 'slo-burn'));
  const burns = ({ incidentId }: SituationCause) => burning.some(({ id }) => id === incidentId);
  const named = new Set(leading.map(faultKey));
  const further = incidents
    .filter(({ id }) => modelAnswerOf(sources.knowledge, id) === null)
    .flatMap((one) => [...furtherCauses(sources, one), ...earlierCauses(sources, one)])
    .filter((one) => !named.has(faultKey(one)));
  return [...Map.groupBy([...leading, ...further], (one) => `${faultKey(one)} ${one.title}`).values()]
    .map((same) => {
      const sinceMs = Math.min(...same.map((one) => one.sinceMs));
      const opened = incidents.find(
        ({ id, openedAtMs }) => openedAtMs === sinceMs && same.some((one) => one.incidentId === id),
      );
      return {
        ...same[0]!,
        incidentIds: [...new Set(same.map(({ incidentId }) => incidentId))],
        sinceMs,
        ...(opened && !same[0]!.isPrediction && { incidentStartMs: incidentStartMs(sources.knowledge, opened) }),
      };
    })
    .sort((a, b) => a.severity - b.severity || +burns(b) - +burns(a) || a.sinceMs - b.sinceMs);
}

function leadingCause(sources: SituationSources, incident: Incident): SituationCause {
  const { id, severity, state, pendingRecovery } = incident;
  const cause = titleCauseOf(sources.knowledge, incident);
  const answer = modelAnswerOf(sources.knowledge, id);
  const detail = answer
    ? renderStatement(inOwnNames(modelCauseLine(answer, sources.modelWordsOf?.(id) ?? null), incident.namePrefix))
    : cause
      ? firstTwo(evidenceLines(sources, cause, incident.id))
      : undiagnosedText(sources, incident);
  return {
    incidentId: id,
    incidentIds: [id],
    kind: cause?.kind ?? null,
    entity: (cause ?? incident).entity,
    severity,
    state,
    title: renderForDisplay(causeHeadline(sources.knowledge, incident)),
    detail: pendingRecovery ? renderStatement(inPlainWords(pendingRecovery)) : detail,
    sinceMs: incident.openedAtMs,
    ...(['will-run-out', 'will-expire'].includes(incident.title.code) && { isPrediction: true }),
  };
}

/** Two facts of the same time give it once, at the end. */
function firstTwo([first = '', second]: readonly string[]): string {
  if (second === undefined) return first;
  return `${first.replace(/ \([^()]*\)$/, (time) => (second.endsWith(time) ? '' : time))}; ${second}`;
}

/** A fault that joined the incident of another is younger than that incident. */
function withOwnOnset(sources: SituationSources, incident: Incident, cause: SituationCause): SituationCause {
  if (isSameEntity(cause.entity, incident.entity) || furtherCauses(sources, incident).length === 0) return cause;
  const own = raisedSignalsOf(sources, incident).filter(({ entity }) => isSameEntity(entity, cause.entity));
  return own.length === 0 ? cause : { ...cause, sinceMs: Math.min(...own.map(({ sinceMs }) => sinceMs)) };
}

function undiagnosedText(sources: SituationSources, incident: Incident): string {
  const [signal] = raisedSignalsOf(sources, incident);
  const current = signal && currentReasons(sources, signal.id);
  if (current) return current.slice(0, 2).join('; ');
  return [
    t`cause unknown`,
    ...(signal ? [renderStatement(dated(inPlainWords(signal.explanation), signal.atMs, sources.nowMs))] : []),
  ].join('; ');
}

/** Null unless a limit is predicted for the signal's series. The signal, and a diagnosis that quotes it, are older. */
export function currentReasons(
  { knowledge, nowMs }: SituationSources,
  signalId: string | null,
): readonly string[] | null {
  const { entity, metric } = knowledge.signals.get(signalId ?? '') ?? {};
  const predicted = entity && metric ? ofPredictionSignal(knowledge.signals, { entity, metric }) : undefined;
  return (predicted && upcomingFailureOf(knowledge, predicted, nowMs)?.reasons) ?? null;
}

/** A cause further down is another fault only if it has a raised signal of its own. Otherwise it is an alternative. */
function furtherCauses(sources: SituationSources, incident: Incident): SituationCause[] {
  const { knowledge } = sources;
  const lead = titleCauseOf(knowledge, incident);
  if (lead === undefined || lead.condition) return [];
  const explained = new Set(lead.evidenceFor.map(({ signalId }) => signalId));
  return knowledge.diagnoses.get(incident.id)!.causes.flatMap((cause) => {
    const { kind, entity, confidence, evidenceFor, suspected } = cause;
    if (suspected || confidence < diagnosisConfidenceMin || isSameEntity(entity, lead.entity)) return [];
    const own = evidenceFor
      .flatMap(({ signalId }) =>
        signalId === null || explained.has(signalId) ? [] : (knowledge.signals.get(signalId) ?? []),
      )
      .filter((signal) => signal.entity.kind !== 'queue');
    if (own.length === 0) return [];
    for (const { id } of own) explained.add(id);
    const sinceMs = Math.min(...own.map((signal) => signal.sinceMs));
    const detail = evidenceLines(sources, cause, incident.id)[0] ?? '';
    return {
      ...leadingCause(sources, incident),
      kind,
      entity,
      title: withOwnNames(causeText(cause), sharedNamePrefix(sources)),
      detail,
      sinceMs,
    };
  });
}

/** A worse fault can crowd a slow node out of the diagnosis. It is still slow while its instances are the outliers. */
function earlierCauses(sources: SituationSources, incident: Incident): SituationCause[] {
  const causes = incident.decisionIds.flatMap((id) => sources.knowledge.decisions.get(id)?.plan.cause ?? []);
  const cause = causes.findLast(({ kind }) => kind === 'slow-node');
  if (cause === undefined) return [];
  const { kind, entity } = cause;
  const hosted = new Set(sources.inventory?.instances.filter(({ nodeId }) => nodeId === entity.id).map(({ id }) => id));
  return raisedSignalsOf(sources, incident)
    .filter((one) => one.kind === 'peer-outlier' && one.metric === 'work.duration' && hosted.has(one.entity.id))
    .map(({ sinceMs, atMs, explanation }) => ({
      ...leadingCause(sources, incident),
      kind,
      entity,
      title: causeText(cause),
      detail: renderStatement(dated(explanation, atMs, sources.nowMs)),
      sinceMs,
    }));
}

/** The evidence for a cause, to stand under its title, which already names the entity. */
export function evidenceLines(sources: SituationSources, cause: RankedCause, id: Incident['id']): string[] {
  const diagnosedAtMs = sources.knowledge.diagnoses.get(id)?.atMs ?? sources.nowMs;
  const { condition, evidenceFor, entity } = cause;
  // A profile's summary begins with the title, which is shown above these lines.
  const namePrefix = sharedNamePrefix(sources);
  const prefix = `${withOwnNames(condition?.program ? causeText(cause) : entity.id, namePrefix)}: `;
  const quoted = condition
    ? [{ signalId: evidenceFor[0]?.signalId ?? null, text: condition.summary }]
    : withoutRepeatedExitCode(evidenceFor);
  const short = (text: string) => (text.startsWith(prefix) ? text.slice(prefix.length) : text);
  const facts = quoted.map(({ text }) => short(renderStatement(inOwnNames(text, namePrefix))));
  const lines = quoted
    .filter((_, index) => facts.indexOf(facts[index] ?? '') === index)
    .flatMap(
      (evidence) =>
        (condition ? null : currentReasons(sources, evidence.signalId)) ??
        renderStatement(inOwnNames(inPlainWords(datedEvidence(sources, evidence, diagnosedAtMs)), namePrefix)),
    );
  return [...new Set(lines.map(short))];
}
