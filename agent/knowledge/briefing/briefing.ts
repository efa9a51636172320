import { conditionTitle, summaryStatement } from '../../../model/conditions/condition-lines.ts';
import { type Evidence, type Incident, isBuiltInCause, type RankedCause } from '../../../model/incident.ts';
import { causeTemplate } from '../../../model/incidents/cause-title.ts';
import type { Inventory } from '../../../model/inventory.ts';
import { phrase } from '../../../model/messages/language.ts';
import type { Signal } from '../../../model/signal.ts';
import { type Statement, statement, templated } from '../../../model/statement.ts';
import type { ApplicationWork } from '../../../model/telemetry/application-work.ts';
import { dated, datedEvidence } from '../dated-figures.ts';
import { isRequestIncident } from '../incident-queries.ts';
import { causeHeadline } from '../incident-title.ts';
import type { Knowledge } from '../knowledge.ts';
import { manualRepairOf, manualRollbackLines, recentStops, whatChanged } from './changes.ts';
import { earlierFaultLines } from './earlier-fault.ts';
import { inPlainWords, withoutRepeatedExitCode } from './plain-words.ts';
import { describeUnharmedWork, workloadsOfIncident } from './work-impacts.ts';

/*
 * The five answers with which an incident begins, wherever it is shown. They are made in the core because pages are;
 * `views/briefing.ts` adds what only a front end has, such as charts and the reader's own commands.
 */

const questions = [
  ['impact', phrase('Impact')],
  ['where', phrase('Where')],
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

interface Scope {
  readonly knowledge: Knowledge;
  readonly nowMs: number;
  readonly inventory?: Inventory | null;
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
  /** Newer figures than those with which a signal was raised, if there are any. */
  readonly currentFigures?: (signalId: string | null) => Statement[] | undefined;
}

export const impactsMax = 3;
export const noSymptomLeft = phrase('no symptom is left');

export function briefIncident(scope: Scope, incident: Incident, given: Given): Answer[] {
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
  const lines: Record<BriefingQuestion, Statement[]> = {
    impact: or(
      [...impacts, ...hurt.map((signal) => signalText(scope, signal))],
      incident.pendingRecovery ??
        describeUnharmedWork(given.applications, workloadsOfIncident(scope.inventory, incident)),
    ),
    where: whereLines(scope, incident, cause),
    changed: or(
      [...whatChanged(knowledge, incident, cause), ...recentStops(scope, incident, cause, given.applications)],
      templated(phrase('no change was seen near it')),
    ),
    evidence: or(evidenceOf(scope, incident, given, signals).slice(0, given.evidenceMax), templated(noSymptomLeft)),
    next: [
      ...manualRollbackLines(knowledge, incident),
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

const signalText = ({ nowMs }: Scope, { entity, explanation, atMs }: Signal): Statement =>
  statement('about', { what: entity.id, why: dated(explanation, atMs, nowMs) });

/** @param incident if it only predicts that a disk fills up, its own title is used, since that of a cause is in the past tense */
export function causeStatement(cause: RankedCause, incident?: Incident): Statement {
  const { kind, entity, condition } = cause;
  const isPredicted = incident?.title.code === 'will-run-out' || incident?.title.code === 'will-expire';
  if (isPredicted && kind === 'disk-fill') return incident.title;
  if (isBuiltInCause(kind))
    return statement('diagnosed-title', {
      template: causeTemplate(kind, cause.evidenceAgainst),
      entity: entity.id,
      trust: null,
    });
  return condition ? conditionTitle(condition) : statement('known-cause', { cause: kind, of: entity.id });
}

function whereLines({ knowledge }: Scope, incident: Incident, cause: RankedCause | undefined): Statement[] {
  const headline = causeHeadline(knowledge, incident);
  if (isRequestIncident(incident)) return [headline];
  if (cause === undefined) {
    const { suspects = [], abstained } = knowledge.diagnoses.get(incident.id) ?? {};
    return [
      templated(phrase('{0}; the cause is not known'), headline),
      ...(abstained?.code === 'cause-denied' ? [abstained] : []),
      ...suspects.slice(0, 2).map((suspect) => templated(phrase('suspected: {0}'), causeStatement(suspect))),
    ];
  }
  const title = causeStatement(cause, incident);
  const field = cause.condition?.field;
  return [
    cause.suspected ? templated(phrase('suspected: {0}'), title) : title,
    ...(field ? [statement('condition-field', field)] : []),
  ];
}

/** The best first. A count of log lines says less than any other finding. */
function evidenceOf(scope: Scope, { id }: Incident, { cause, currentFigures }: Given, signals: readonly Signal[]) {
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
