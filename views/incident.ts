import { type BlockExplanation, explainIncidentBlocks } from '../agent/knowledge/blocked-by.ts';
import { afterRepairLines } from '../agent/knowledge/briefing/after-repair.ts';
import { datedDiagnosis } from '../agent/knowledge/dated-figures.ts';
import { type Attempt, attemptsFor } from '../agent/knowledge/incident-attempts.ts';
import { listedIncidents } from '../agent/knowledge/incident-queries.ts';
import { recordedDiagnosisOf } from '../agent/knowledge/incident-title.ts';
import type { Decision, Knowledge } from '../agent/knowledge/knowledge.ts';
import type { IncidentHistory } from '../agent/knowledge/knowledge-types.ts';
import { modelAnswerOf } from '../agent/knowledge/model-answer.ts';
import { recall, recallAll } from '../agent/knowledge/recall.ts';
import { decisionsShownUnder } from '../agent/knowledge/storms.ts';
import type { ObjectRef } from '../model/conditions/condition.ts';
import type { EntityRef, IncidentId } from '../model/entity.ts';
import type { Diagnosis, Incident, IncidentResolution, RankedCause } from '../model/incident.ts';
import { confidenceLevelText } from '../model/incidents/confidence-level.ts';
import { t, term } from '../model/messages/language.ts';
import { type Rendered, renderForDisplay } from '../model/messages/render.ts';
import { renderStatement } from '../model/messages/render-statement.ts';
import type { ShownWrittenLine } from '../model/plans/written-line.ts';
import type { Signal } from '../model/signal.ts';
import { entityDisplayName, formatAction } from '../model/text.ts';
import { isVerdictDueToApproval } from '../model/verdict.ts';
import type { AbnormalSeries } from './abnormal-series.ts';
import type { Briefing } from './briefing.ts';
import { type DecisionSummary, decisionSummary } from './decision.ts';
import type { FaultSummaryView } from './fault-summary.ts';
import { type IncidentProbabilities, incidentProbabilities } from './feedback.ts';
import { type IncidentBackground, incidentBackground } from './incident-background.ts';
import type { InvestigationView } from './investigation.ts';
import type { NewLogLine } from './new-log-lines.ts';
import {
  type MuteView,
  muteView,
  type NotificationView,
  notificationLines,
  notificationsView,
} from './notifications.ts';
import { operatorActivity } from './operator-activity.ts';
import { type OptionView, optionsOf } from './options.ts';
import { outcomeReason } from './outcome-reason.ts';
import { incidentPages, type PageView, pageTimelineEntries, unsentPages } from './sent-pages.ts';
import { incidentTitle } from './situation/titles.ts';
import type { Situation } from './situation/types.ts';
import { type StormView, stormView } from './storm.ts';
import { writtenPlansOf } from './written-text.ts';

/** An incident in one row of a list. */
export interface IncidentSummary {
  readonly id: IncidentId;
  readonly severity: Incident['severity'];
  readonly state: Incident['state'];
  readonly title: string;
  /** The title that front ends show: the impact and the cause. */
  readonly headline: string;
  /** What the language model blames, if it has answered. `causes` are those of the rules. */
  readonly blamedByModel?: string;
  readonly entity: string;
  readonly openedAtMs: number;
  readonly resolvedAtMs: number | null;
  /** Why the incident was closed. */
  readonly resolution?: IncidentResolution;
  /** What must still recover before the incident is resolved, although its signals have cleared. */
  readonly pendingRecovery?: string;
  /** The diagnosed causes, most likely first. Empty if there is no diagnosis yet, or if it could not name a cause. */
  readonly causes: readonly {
    readonly kind: string;
    readonly entity: string;
    readonly confidence: number;
    /**
     * The object at fault, if the engine itself reported the problem. `reason` is then the engine's term for it, and
     * `summary` explains it in one sentence.
     */
    readonly object?: ObjectRef;
    readonly reason?: string | null;
    readonly summary?: string;
    readonly suspected?: true;
  }[];
  /**
   * Unconfirmed causes worth investigating, most likely first. Present only while the diagnosis cannot name a cause.
   */
  readonly suspects?: IncidentSummary['causes'];
  /** What blocks the agent from remediating the incident; empty while it acts. */
  readonly blockedBy: readonly Rendered<BlockExplanation>[];
  /**
   * The pages sent to on-call. If a page was due but no receiver was configured, it is listed once with `sent: false`.
   */
  readonly called: readonly PageView[];
  /** Every page, notice and resolve message, with its delivery status per receiver. */
  readonly notifications: readonly NotificationView[];
  /** Null unless the incident's pages are muted. */
  readonly muted: MuteView | null;
  readonly decisionIds: readonly string[];
  /** Set if the incident is a storm. */
  readonly storm?: StormView;
  /** Set if it is one fault of a storm. Lists show only the storm. */
  readonly stormId?: IncidentId;
  /** What the language model found. It depends on the reader, so the front end adds it. */
  readonly investigation?: InvestigationView;
}

export interface TimelineEntry {
  readonly atMs: number;
  readonly text: string;
}

/** One incident from its first signal to its end. */
export interface IncidentView extends IncidentSummary, IncidentBackground {
  readonly incident: Rendered<Incident>;
  readonly diagnosis: Rendered<Diagnosis> | null;
  /** Its own part of the situation while it is open. Set by the HTTP API. */
  readonly situation?: Pick<Situation, 'atMs' | 'impacts' | 'steps'>;
  /** Its first screen, while it is open. */
  readonly briefing?: Briefing;
  /** What its page says, while it is open. */
  readonly faultSummary?: FaultSummaryView;
  readonly chances: IncidentProbabilities;
  /** Signals that are still raised. */
  readonly signals: readonly Rendered<Signal>[];
  readonly decisions: readonly DecisionSummary[];
  /** What the agent or a person changed for it, and what followed. */
  readonly trials: readonly (Omit<Attempt, 'target'> & { readonly target: string })[];
  /** Once it is resolved: what the model wrote for it, and what is left to do about that. */
  readonly written?: readonly ShownWrittenLine[];
  readonly afterRepair?: readonly string[];
  /** Where the leading cause lies. */
  readonly culprit: EntityRef | null;
  readonly options: readonly OptionView[];
  readonly timeline: readonly TimelineEntry[];
  /** Evidence saved before each containment action; absent if there is none. */
  readonly savedEvidence?: readonly SavedEvidence[];
  /** Set by the HTTP API, if there are any that the caller may read. */
  readonly newLogLines?: readonly NewLogLine[];
  readonly abnormalSeries?: readonly AbnormalSeries[];
}

export interface SavedEvidence {
  readonly actionId: string;
  readonly entity: string;
  readonly atMs: number;
  readonly lines: readonly string[];
}

/** Open incidents by severity, then resolved incidents, newest first. */
export function incidentsView(
  knowledge: Knowledge,
  nowMs: number,
  isWanted: (incident: Incident) => boolean = () => true,
): IncidentSummary[] {
  const open = (incident: Incident) => (incident.resolvedAtMs === null ? 0 : 1);
  return listedIncidents(knowledge)
    .filter(isWanted)
    .toSorted((a, b) => open(a) - open(b) || bySeverity(a, b) || b.openedAtMs - a.openedAtMs)
    .map((incident) => incidentSummary(knowledge, incident, nowMs));
}

function bySeverity(a: Incident, b: Incident): number {
  return a.resolvedAtMs === null ? a.severity - b.severity : 0;
}

function incidentSummary(knowledge: Knowledge, incident: Incident, nowMs: number): IncidentSummary {
  const diagnosis = recordedDiagnosisOf(knowledge, incident.id);
  const culprit = modelAnswerOf(knowledge, incident.id)?.culprit;
  const brief = ({ kind, entity, confidence, condition, suspected }: RankedCause) => ({
    kind,
    entity: entityDisplayName(entity),
    confidence,
    ...(condition && { object: condition.object, reason: condition.reason, summary: condition.summary }),
    ...(suspected && { suspected }),
  });
  const storm = stormView(knowledge, incident);
  const summary = renderForDisplay({
    id: incident.id,
    severity: incident.severity,
    state: incident.state,
    title: incident.title,
    headline: incidentTitle(knowledge, incident),
    ...(culprit && { blamedByModel: entityDisplayName(culprit) }),
    entity: entityDisplayName(incident.entity),
    openedAtMs: incident.openedAtMs,
    resolvedAtMs: incident.resolvedAtMs,
    ...(incident.resolution && { resolution: incident.resolution }),
    ...(incident.pendingRecovery && { pendingRecovery: incident.pendingRecovery }),
    causes: diagnosis?.causes.map(brief) ?? [],
    ...(diagnosis?.suspects && { suspects: diagnosis.suspects.map(brief) }),
    blockedBy: explainIncidentBlocks(knowledge, incident, nowMs),
    called: [...unsentPages(knowledge, incident.id), ...incidentPages(knowledge, incident.id)],
    notifications: notificationsView(knowledge, incident.id),
    muted: muteView(knowledge, incident, nowMs),
    decisionIds: incident.decisionIds,
    ...(incident.stormId && { stormId: incident.stormId }),
  });
  return storm === null ? summary : { ...summary, storm };
}

/** The view of one incident; null if the id is unknown. */
export function incidentView(recent: Knowledge, id: IncidentId, nowMs: number): IncidentView | null {
  const recalled = recall(recent, id);
  const knowledge = recallAll(recalled, recalled.incidents.get(id)?.storm?.faultIds ?? []);
  const incident = knowledge.incidents.get(id);
  if (incident === undefined) return null;
  const decisions = decisionsShownUnder(knowledge, id);
  const diagnosis = datedDiagnosis({ knowledge, nowMs }, recordedDiagnosisOf(knowledge, id)) ?? null;
  const summary = incidentSummary(knowledge, incident, nowMs);
  return renderForDisplay({
    ...summary,
    ...incidentBackground(knowledge, incident, nowMs),
    incident,
    diagnosis,
    chances: incidentProbabilities(knowledge, id),
    signals: incident.signalIds.flatMap((signalId) => knowledge.signals.get(signalId) ?? []),
    decisions: decisions.map(decisionSummary),
    culprit: diagnosis?.causes[0]?.entity ?? null,
    options: optionsOf(knowledge, id),
    trials: attemptsFor(knowledge, incident).map((one) => ({ ...one, target: entityDisplayName(one.target) })),
    ...writtenFieldsOf(knowledge, incident),
    ...savedEvidenceOf(decisions),
    timeline: timelineOf(
      summary,
      historyOf(knowledge, incident, decisions),
      decisions,
      operatorActivity(knowledge, incident),
    ),
  });
}

/** While an incident is open, its next step has the text. */
function writtenFieldsOf(knowledge: Knowledge, incident: Incident): Pick<IncidentView, 'written' | 'afterRepair'> {
  const written = incident.resolvedAtMs === null ? [] : writtenPlansOf(knowledge, incident);
  return written.length === 0 ? {} : { written, afterRepair: renderForDisplay(afterRepairLines(knowledge, incident)) };
}

function savedEvidenceOf(decisions: readonly Decision[]): Pick<IncidentView, 'savedEvidence'> {
  const savedEvidence = decisions
    .flatMap(({ actions }) => [...actions.values()])
    .flatMap(({ id, spec, atMs, evidence }) =>
      evidence === undefined
        ? []
        : { actionId: id, entity: entityDisplayName(spec.target), atMs, lines: evidence.text },
    );
  return savedEvidence.length === 0 ? {} : { savedEvidence };
}

/** Knowledge from a snapshot of an earlier release has only the latest records. */
function historyOf(
  { histories, diagnoses }: Knowledge,
  incident: Incident,
  decisions: readonly Decision[],
): IncidentHistory {
  const diagnosis = diagnoses.get(incident.id);
  const verdicts = decisions.flatMap(({ verdict }) =>
    verdict === null ? [] : { ...verdict, isDueToApproval: isVerdictDueToApproval(verdict) },
  );
  return histories.get(incident.id) ?? { openedAs: incident.title, diagnoses: diagnosis ? [diagnosis] : [], verdicts };
}

function timelineOf(
  incident: IncidentSummary,
  { openedAs, diagnoses, verdicts }: IncidentHistory,
  decisions: readonly Decision[],
  operatorEntries: readonly TimelineEntry[],
): TimelineEntry[] {
  const entries: TimelineEntry[] = [{ atMs: incident.openedAtMs, text: t`opened: ${renderForDisplay(openedAs)}` }];
  for (const diagnosis of diagnoses) entries.push({ atMs: diagnosis.atMs, text: diagnosisText(diagnosis) });
  entries.push(...operatorEntries);
  for (const decision of decisions) entries.push(...decisionEntries(decision, verdicts));
  entries.push(...pageTimelineEntries(incident.called), ...notificationLines(incident.notifications));
  if (incident.resolvedAtMs !== null)
    entries.push({ atMs: incident.resolvedAtMs, text: appendIncidentResolution(term('resolved'), incident) });
  return entries.toSorted((a, b) => a.atMs - b.atMs);
}

/** Appends the resolution to a text unless the incident simply recovered: `resolved (accepted)`. */
export function appendIncidentResolution(text: string, { resolution }: Pick<Incident, 'resolution'>): string {
  return resolution === undefined || resolution === 'recovered' ? text : `${text} (${term(resolution)})`;
}

/** The leading cause with its confidence, or why there is none. */
export function diagnosisText(diagnosis: IncidentHistory['diagnoses'][number] | Rendered<Diagnosis>): string {
  const cause = diagnosis.causes[0];
  if (cause === undefined) return t`diagnosis abstained: ${renderStatement(diagnosis.abstained ?? t`no cause fits`)}`;
  return t`cause ${term(cause.kind)} of ${entityDisplayName(cause.entity)} (${confidenceLevelText(cause.confidence)})`;
}

function decisionEntries(decision: Decision, verdicts: IncidentHistory['verdicts']): TimelineEntry[] {
  const { id, plan, outcome } = decision;
  const entries = [{ atMs: plan.atMs, text: t`${id} planned: ${renderStatement(plan.summary)}` }];
  for (const verdict of verdicts.filter(({ decisionId }) => decisionId === id)) {
    entries.push({
      atMs: verdict.atMs,
      text: verdict.isDueToApproval
        ? `${id} ${renderStatement(verdict.why)}`
        : t`${id} ${term(verdict.effect)} by ${verdict.rule}: ${renderStatement(verdict.why)}`,
    });
  }
  for (const action of decision.actions.values()) {
    const purpose = action.purpose === 'undo' ? t`undo ` : '';
    entries.push({
      atMs: action.atMs,
      text: `${action.id} ${purpose}${formatAction(action.spec)}: ${term(action.state)}`,
    });
  }
  if (outcome !== null)
    entries.push({ atMs: outcome.atMs, text: `${id} ${term(outcome.result)}: ${outcomeReason(outcome)}` });
  return entries;
}

export { datedDiagnosis, recordedDiagnosisOf };
