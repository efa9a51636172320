import type { RankedCause } from '../../../model/incident.ts';
import { parseRequestLine } from '../../../model/logs/access-line.ts';
import { errorSignatureOf } from '../../../model/logs/error-signatures.ts';
import { hasTemplate, isStatement, type Statement } from '../../../model/statement.ts';
import { isRequestIncident } from '../incident-queries.ts';
import { incidentStartMs } from '../incident-start.ts';
import { likelyChangesOf } from '../undo-queries.ts';
import { isOnlyQuiet, namesOnlySymptom } from '../unproven-causes.ts';
import { briefIncident, citedLines, impactsMax, noSymptomLeft } from './briefing.ts';
import { causeStatement, type FaultCause, faultCauseOf, undoneChangesOf } from './cause.ts';
import { coreOf, distinctLines } from './plain-words.ts';
import type { QuotedLine, SummaryScope, SummarySubject } from './summary-subject.ts';
import { describeBadWork, workImpacts, workloadsBehind } from './work-impacts.ts';

/** What fails, since when, and why. */
export interface FaultExplanation {
  readonly impact: readonly Statement[];
  /** False if `impact` only says that no harm was counted. The start is then shown with the cause. */
  readonly isHarmKnown: boolean;
  readonly sinceMs: number | null;
  readonly cause: readonly Statement[];
  readonly causeBy: FaultCause['by'];
  /** The change that the repair undoes; or else a suspected one, with its diff. */
  readonly changed: readonly Statement[];
  readonly evidence: readonly Statement[];
  /** What is left of the evidence, for a reader who has no repair to go by. */
  readonly moreEvidence: readonly Statement[];
  readonly logLine: QuotedLine | null;
}

const unexplained: FaultExplanation = {
  impact: [],
  isHarmKnown: false,
  sinceMs: null,
  cause: [],
  causeBy: null,
  changed: [],
  evidence: [],
  moreEvidence: [],
  logLine: null,
};

const [evidenceMax, moreEvidenceMax] = [2, 6];

export function explainFault(scope: SummaryScope, subject: SummarySubject): FaultExplanation {
  const { incident, decision, cause, applications = [] } = subject;
  if (incident === undefined || isRequestIncident(incident)) return unexplained;
  const work = workImpacts(applications, incident).map(({ sli }) => sli);
  const measured = [...work.map(describeBadWork), ...(subject.impacts ?? [])];
  const answers = briefIncident(scope, incident, {
    impacts: measured,
    impactedIds: [],
    applications,
    next: [],
    evidenceMax: Number.POSITIVE_INFINITY,
    cause,
    decision,
  });
  const answerTo = (question: string) => answers.find(({ key }) => key === question)?.lines ?? [];
  const impact = measured.length > 0 ? measured : answerTo('impact').slice(0, impactsMax - 1);
  const { by, lines: causeLines, changed } = faultCauseOf(scope, { ...subject, incident });
  const stated = {
    impact,
    isHarmKnown: measured.length > 0 || impact[0]?.code === 'about',
    sinceMs: impact.length === 0 ? null : incidentStartMs(scope.knowledge, incident),
    cause: causeLines,
    causeBy: by,
    changed,
  };
  // The evidence of the rules argues for their own guess.
  if (by === 'model') return { ...unexplained, ...stated, evidence: citedLines(scope, incident).slice(0, evidenceMax) };
  const undone = undoneChangesOf(scope, decision?.plan);
  const isSaid = (line: Statement) => JSON.stringify(impact).includes(JSON.stringify(coreOf(line)));
  const showsChange = undone.length + changed.length + likelyChangesOf(scope.knowledge, incident.id).length > 0;
  const evidence = distinctLines(answerTo('evidence'), [...impact, ...causeLines])
    .filter((line) => !isSaid(line) && isTelling(line, showsChange))
    .map((line) => (namesOnlySymptom(cause) ? withoutSuspicion(line) : withoutSubject(line, cause)));
  const signals = incident.signalIds.flatMap((id) => scope.knowledge.signals.get(id) ?? []);
  // After its summary, a condition lists what its object consists of. Only an error among that belongs at the top.
  const leading = evidence
    .filter((line, index) => index === 0 || !cause?.condition || namesFailure.test(JSON.stringify(line)))
    .slice(0, evidenceMax);
  const logLine = errorLineOf(scope, subject, leading);
  // An engine that reads logs itself reports their errors as a condition, with a quote.
  const reported = signals.flatMap(({ condition }) => (condition?.type === 'errors-logged' ? condition.summary : []));
  const isQuoteMissing = logLine === null && !cause?.condition && isDoubtful(subject);
  const shown = [...leading, ...(isQuoteMissing ? reported.slice(0, 1) : [])];
  const isSymptom = by === null && cause && namesOnlySymptom(cause) && !isOnlyQuiet(cause);
  const isSymptomUnsaid = isSymptom && shown.length === 0 && !JSON.stringify(impact).includes(cause.entity.id);
  return {
    ...stated,
    evidence: isSymptomUnsaid ? [causeStatement(cause)] : shown,
    moreEvidence: evidence.filter((line) => !leading.includes(line)).slice(0, moreEvidenceMax),
    logLine,
  };
}

/** The row of the cause has said already that the cause is not known. */
function withoutSuspicion(line: Statement): Statement {
  const text = line.code === 'as-of' ? line.values.text : line;
  return isStatement(text) && text.code === 'condition-cause' ? coreOf(text) : line;
}

/** The row of the cause has named the culprit already. */
const withoutSubject = (line: Statement, cause: RankedCause | undefined): Statement =>
  line.code === 'about' && line.values.what === cause?.entity.id && isStatement(line.values.why)
    ? line.values.why
    : line;

/** Whether the diagnosis leaves open what is wrong, so that an error of any service of the incident may help. */
const isDoubtful = ({ cause }: SummarySubject): boolean => namesOnlySymptom(cause) || cause?.suspected === true;

/** That something was deployed is said better by the change itself, and harmless new log lines say nothing. */
function isTelling(line: Statement, showsChange: boolean): boolean {
  const core = coreOf(line);
  if (hasTemplate(core, noSymptomLeft)) return false;
  if (core.code === 'log-lines-new') return core.values.errors > 0;
  return !showsChange || (core.code !== 'deployed' && core.code !== 'configured');
}

/** An engine may call any line an error that a program writes to stderr, or before it exits. */
const namesFailure =
  /error|fatal|panic|exception|fail|refus|denied|reject|time(d )?out|cannot|can't|unable|invalid|\bnot?\b|warn|^[EFW]\d{4} /i;

const leadingTime = /^\[?\d{4}[-/]\d\d[-/]\d\d[T ]\d\d:\d\d:\d\d(?:[.,:]\d+)?(?: ?(?:Z|UTC|GMT|[+-]\d\d:?\d\d))?\]?\s+/;

/**
 * The error that says most: one of the culprit, or else one that is plainly an error, such as a refused connection. A
 * line of an access log only repeats that requests fail.
 */
function errorLineOf(
  { inventory }: SummaryScope,
  subject: SummarySubject,
  evidence: readonly Statement[],
): QuotedLine | null {
  const { cause, logLines = [] } = subject;
  const errors = logLines.filter(
    ({ isError, text }) => isError && namesFailure.test(text) && parseRequestLine(text) === undefined,
  );
  const culprits = cause ? workloadsBehind(inventory, cause.entity) : [];
  const isOwn = ({ source }: QuotedLine) =>
    source === cause?.entity.id ||
    [source, ...workloadsBehind(inventory, { kind: 'instance', id: source })].some((id) => culprits.includes(id));
  const isKnown = ({ text }: QuotedLine) =>
    errorSignatureOf(text) !== undefined || /\b(FATAL|PANIC|ERROR)\b|(Error|Exception):/.test(text);
  // The errors of a crashed service's callers say nothing new, but a wrong setting often shows only in what it calls.
  const mayBeOthers = isDoubtful(subject) || cause?.kind === 'bad-deploy' || cause?.kind === 'config-error';
  const others = mayBeOthers ? errors : [];
  const own = errors.filter(isOwn);
  const line = own.find(isKnown) ?? own[0] ?? others.find(isKnown) ?? (isDoubtful(subject) ? errors[0] : undefined);
  if (line === undefined) return null;
  // The same error differs in its numbers from line to line.
  const letters = (text: string) => text.replace(/[^a-z]/gi, '');
  const isQuoted = letters(JSON.stringify(evidence)).includes(letters(line.text).slice(-40));
  return isQuoted ? null : { ...line, text: line.text.replace(leadingTime, '') };
}
