import { summaryStatement } from '../../../model/conditions/condition-lines.ts';
import type { Evidence, Incident, RankedCause } from '../../../model/incident.ts';
import { phrase } from '../../../model/messages/language.ts';
import type { Signal } from '../../../model/signal.ts';
import { type Statement, statement, templated, verbatimStatement } from '../../../model/statement.ts';
import type { ApplicationWork } from '../../../model/telemetry/application-work.ts';
import { dated, datedEvidence } from '../dated-figures.ts';
import { isRequestIncident } from '../incident-queries.ts';
import { causeHeadline } from '../incident-title.ts';
import type { Decision } from '../knowledge.ts';
import { modelAnswerOf } from '../model-answer.ts';
import { blamesOwnRepair } from '../unproven-causes.ts';
import { faultCauseOf } from './cause.ts';
import { manualRepairOf, recentStops, unblamedChangeLines, whatChanged } from './changes.ts';
import { earlierFaultLines } from './earlier-fault.ts';
import { rollbackAdviceOf } from './next-step.ts';
import { distinctLines, inPlainWords, withoutRepeatedExitCode } from './plain-words.ts';
import type { SummaryScope } from './summary-subject.ts';
import { describeUnharmedWork, workloadsOfIncident } from './work-impacts.ts';

/*
 * The five answers with which an incident begins, wherever it is shown. They are made in the core because pages are;
 * `views/briefing.ts` adds what only a front end has, such as charts and the reader's own commands.
 */

const questions = [
  ['impact', phrase('Impact')],
  ['where', phrase('Cause')],
  ['changed', phrase('Changed')],
  ['evidence', phrase('Evidence')],
  ['next', phrase('To do')],
] as const;

export type BriefingQuestion = (typeof questions)[number][0];

interface Answer {
  readonly key: BriefingQuestion;
  readonly label: Statement;
  readonly lines: readonly Statement[];
}

interface Given {
  /** Lost SLOs, quorums and resources, with the ids of the entities that they name. */
  readonly impacts: readonly Statement[];
  readonly impactedIds: readonly string[];
  /** The incident's own. */
  readonly applications: readonly ApplicationWork[];
  readonly next: readonly Statement[];
  readonly evidenceMax: number;
  readonly cause: RankedCause | undefined;
  /** The repair on offer. */
  readonly decision: Decision | null;
  /** Newer figures than those with which a signal was raised, if there are any. */
  readonly currentFigures?: (signalId: string | null) => Statement[] | undefined;
}

export const impactsMax = 3;
export const noSymptomLeft = phrase('no symptom is left');

export function briefIncident(scope: SummaryScope, incident: Incident, given: Given): Answer[] {
  const { knowledge } = scope;
  const { cause, impacts, impactedIds } = given;
  const isOpen = incident.resolvedAtMs === null;
  const signals = isOpen ? incident.signalIds.flatMap((id) => knowledge.signals.get(id) ?? []) : [];
  // The fault of one instance adds nothing to the impact on its service.
  const isNews = ({ entity }: Signal) =>
    !impactedIds.includes(entity.id) && (entity.kind !== 'instance' || impacts.length === 0);
  // A signal has the counts of when it was raised, and the impacts have the present ones.
  const isCounted = ({ kind }: Signal) =>
    kind === 'bad-work' && given.applications.some(({ state }) => state === 'bad');
  const hurt = worstSymptoms(signals.filter((signal) => isNews(signal) && !isCounted(signal))).slice(
    0,
    Math.max(0, impactsMax - impacts.length),
  );
  // "Nothing" is an answer too, but only about a fault that lasts.
  const or = (lines: Statement[], nothing: Statement) =>
    lines.length === 0 && isOpen && !isRequestIncident(incident) ? [nothing] : lines;
  const repair = manualRepairOf(knowledge, incident);
  const { applications, decision } = given;
  const stated = isRequestIncident(incident)
    ? { by: 'rules', lines: [causeHeadline(knowledge, incident)] }
    : faultCauseOf(scope, { incident, cause, decision, applications });
  const isByModel = stated.by === 'model';
  const blamed = blamesOwnRepair(knowledge, incident, cause)
    ? unblamedChangeLines(knowledge, incident, cause, false)
    : whatChanged(knowledge, incident, cause);
  const changed = [...blamed, ...recentStops(scope, incident, cause, applications)];
  const noChange = templated(phrase('no change was seen near it'));
  const lines: Record<BriefingQuestion, readonly Statement[]> = {
    impact: or(
      [...impacts, ...hurt.map((signal) => signalText(scope, signal))],
      incident.pendingRecovery ??
        describeUnharmedWork(given.applications, workloadsOfIncident(scope.inventory, incident)),
    ),
    where: stated.lines,
    changed: isByModel ? [] : changed.length > 0 ? distinctLines(changed, stated.lines) : or([], noChange),
    evidence: isByModel
      ? citedLines(scope, incident).slice(0, given.evidenceMax)
      : or(evidenceOf(scope, incident, given, signals).slice(0, given.evidenceMax), templated(noSymptomLeft)),
    next: [
      ...rollbackAdviceOf(knowledge, incident),
      ...(repair ? [templated(phrase('Already done: {0}'), repair.text)] : []),
      ...earlierFaultLines(knowledge, incident),
      ...given.next,
    ],
  };
  return questions.map(([key, label]) => ({ key, label: templated(label), lines: lines[key].map(inPlainWords) }));
}

/** What users notice, the worst first. */
const symptomMetrics = [
  'call.failures',
  'work.errors',
  'call.rate',
  'queue.oldest_age',
  'queue.depth',
  'work.latency',
  'call.duration',
  'work.duration',
];

/** One for each service or queue. Those where work enters come first. */
function worstSymptoms(signals: readonly Signal[]): Signal[] {
  const rank = ({ metric, kind }: Signal) =>
    kind === 'bad-work' || kind === 'counter-stopped' || kind === 'counter-started'
      ? symptomMetrics.length
      : symptomMetrics.indexOf(metric ?? '');
  const symptoms = signals
    .filter(
      (signal) => signal.harm || (signal.severity !== 'info' && signal.kind !== 'trend-to-limit' && rank(signal) >= 0),
    )
    .sort((a, b) => Number(!a.harm) - Number(!b.harm) || rank(a) - rank(b));
  return [...Map.groupBy(symptoms, ({ entity }) => entity.id).values()].flatMap(([worst]) => worst ?? []);
}

const signalText = ({ nowMs }: SummaryScope, { entity, explanation, atMs }: Signal): Statement =>
  statement('about', { what: entity.id, why: dated(explanation, atMs, nowMs) });

/** The facts that the model cited for its cause, for a reader who may see them. They say how long ago things were at that time. */
export function citedLines({ knowledge, modelWordsOf, nowMs }: SummaryScope, { id }: Incident): Statement[] {
  const answeredAtMs = modelAnswerOf(knowledge, id)?.atMs ?? nowMs;
  return (modelWordsOf?.(id)?.evidence ?? [])
    .map((fact) => verbatimStatement(fact.length > citedCharsMax ? `${fact.slice(0, citedCharsMax)}…` : fact))
    .map((fact) => dated(fact, answeredAtMs, nowMs, false));
}

const citedCharsMax = 160;

/** The best first. A count of log lines says less than any other finding. */
function evidenceOf(
  scope: SummaryScope,
  { id }: Incident,
  { cause, currentFigures }: Given,
  signals: readonly Signal[],
) {
  const diagnosis = scope.knowledge.diagnoses.get(id);
  const { condition, evidenceFor = [], kind } = cause ?? diagnosis?.suspects?.[0] ?? {};
  // The reader must know what rests on log text alone. A profile's summary says so itself.
  const summary = condition?.suspected && !condition.program ? summaryStatement(condition) : condition?.summary;
  const reported = summary ? [{ signalId: evidenceFor[0]?.signalId ?? null, text: summary }] : [];
  const withTime = (evidence: Omit<Evidence, 'id'>) => datedEvidence(scope, evidence, diagnosis?.atMs ?? scope.nowMs);
  const countsLines = (signalId: string | null) => Number(signalId?.includes('log-new:') ?? false);
  const found = [
    ...reported.map(withTime),
    ...(condition?.evidence ?? []),
    ...withoutRepeatedExitCode(condition?.type === kind ? [] : evidenceFor)
      .sort((a, b) => countsLines(a.signalId) - countsLines(b.signalId))
      .flatMap((evidence) => currentFigures?.(evidence.signalId) ?? withTime(evidence)),
  ];
  if (found.length > 0) return [...new Map(found.map((text) => [JSON.stringify(text), text])).values()];
  return signals
    .toSorted((a, b) => countsLines(a.id) - countsLines(b.id))
    .flatMap((signal) => currentFigures?.(signal.id) ?? signalText(scope, signal));
}
