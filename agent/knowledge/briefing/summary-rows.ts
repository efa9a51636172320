import { plainLogLine } from '../../../model/logs/plain-line.ts';
import { phrase } from '../../../model/messages/language.ts';
import { type Statement, statement, templated } from '../../../model/statement.ts';
import { redactText } from '../redact.ts';
import { inPlainWords } from './plain-words.ts';
import { type FaultSummary, inOwnersNames } from './summary.ts';

/** In reading order. A label fits into nine cells of a terminal. */
const labels = {
  model: phrase('Model'),
  danger: phrase('Danger'),
  impact: phrase('Impact'),
  cause: phrase('Cause'),
  changed: phrase('Changed'),
  evidence: phrase('Evidence'),
  log: phrase('Log'),
  repair: phrase('Repair'),
  downtime: phrase('Downtime'),
  asks: phrase('Approval'),
  next: phrase('To do'),
} as const;

export type SummaryKey = keyof typeof labels;

export interface SummaryRow {
  readonly key: SummaryKey;
  readonly label: Statement;
  readonly lines: readonly Statement[];
}

const modelCharsMax = 300;

/** One line of bounded length, so that it can neither imitate another row nor push one out of sight. */
function modelsWords(template: string, text: string | null | undefined): Statement[] {
  const line = redactText(plainLogLine(text ?? ''));
  if (line === '') return [];
  return [templated(template, line.length > modelCharsMax ? `${line.slice(0, modelCharsMax)}…` : line)];
}

/**
 * A summary as labelled rows, without the empty ones.
 * @param next what the reader can do about the repair, which each front end offers in its own way
 * @param nowMs if it is given, the impact also says how long it has lasted
 */
export function summaryRows(summary: FaultSummary, next: readonly Statement[] = [], nowMs?: number): SummaryRow[] {
  const { repair, logLine, sinceMs } = summary;
  const since = (what: Statement) =>
    sinceMs === null
      ? what
      : statement('since', { what, sinceMs, forMs: nowMs === undefined ? null : nowMs - sinceMs });
  const dated = (row: readonly Statement[]) => row.map((line, index) => (index === 0 ? since(line) : line));
  const basis = repair?.basis && !summary.cause.includes(repair.basis) ? repair.basis : null;
  const lines: Record<SummaryKey, readonly Statement[]> = {
    model: modelsWords(phrase('The model says: {0}'), summary.modelCause),
    danger: [...summary.dangers, ...modelsWords(phrase('the model warns: {0}'), summary.modelRisk)],
    impact: summary.isHarmKnown ? dated(summary.impact) : summary.impact,
    cause: summary.isHarmKnown ? summary.cause : dated(summary.cause),
    changed: summary.changed,
    evidence: summary.evidence,
    log: logLine ? [templated('{0} > {1}', logLine.source, logLine.text)] : [],
    repair: repair ? [basis ? templated('{0} ({1})', repair.title, basis) : repair.title, ...repair.diff] : [],
    downtime: repair?.downtime ?? [],
    asks: repair?.reason ? [repair.reason] : [],
    next: [...summary.firstLook, ...next],
  };
  return (Object.keys(labels) as SummaryKey[])
    .filter((key) => lines[key].length > 0)
    .map((key) => ({
      key,
      label: templated(labels[key]),
      lines: lines[key].map((line) => inOwnersNames(inPlainWords(line), summary)),
    }));
}

/** The rows as the lines of a page or a notice. Every danger has its label, and the model's sentence is its own. */
export const summaryLines = (rows: readonly SummaryRow[]): Statement[] =>
  rows.flatMap(({ key, label, lines }) =>
    lines.map((why, index) =>
      key === 'danger' || (index === 0 && key !== 'model') ? statement('about', { what: label, why }) : why,
    ),
  );
