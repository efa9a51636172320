import { phrase } from '../../../model/messages/language.ts';
import { type Statement, statement, templated } from '../../../model/statement.ts';
import { inPlainWords } from './plain-words.ts';
import { type FaultSummary, inOwnersNames } from './summary.ts';

/** In reading order. A label fits into nine cells of a terminal. */
const labels = {
  danger: phrase('Danger'),
  impact: phrase('Impact'),
  affected: phrase('Affected'),
  cause: phrase('Cause'),
  changed: phrase('Changed'),
  evidence: phrase('Evidence'),
  log: phrase('Log'),
  earlier: phrase('Earlier'),
  repair: phrase('Repair'),
  /** Its lines have their own marks. */
  written: '',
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
  const basis =
    repair?.basis && summary.causeBy !== 'model' && !summary.cause.includes(repair.basis) ? repair.basis : null;
  const lines: Record<SummaryKey, readonly Statement[]> = {
    danger: summary.dangers,
    impact: summary.isHarmKnown ? dated(summary.impact) : summary.impact,
    affected: summary.affected,
    // The model's words later replace the whole of its line.
    cause: summary.isHarmKnown || summary.causeBy === 'model' ? summary.cause : dated(summary.cause),
    changed: summary.changed,
    evidence: summary.evidence,
    log: logLine ? [templated('{0} > {1}', logLine.source, logLine.text)] : [],
    earlier: summary.earlier,
    repair: repair ? [basis ? templated('{0} ({1})', repair.title, basis) : repair.title, ...repair.diff] : [],
    written: repair?.written ?? [],
    downtime: repair?.downtime ?? [],
    asks: repair?.reason ? [repair.reason] : [],
    next: [...summary.nextStep, ...next],
  };
  return (Object.keys(labels) as SummaryKey[])
    .filter((key) => lines[key].length > 0)
    .map((key) => ({
      key,
      label: templated(labels[key]),
      lines:
        key === 'written' || key === 'earlier'
          ? lines[key]
          : lines[key].map((line) => inOwnersNames(inPlainWords(line), summary)),
    }));
}

/** The rows as the lines of a page or a notice. Every danger has its label. */
export const summaryLines = (rows: readonly SummaryRow[]): Statement[] =>
  rows.flatMap(({ key, label, lines }) =>
    lines.map((why, index) =>
      key === 'danger' || (index === 0 && key !== 'written') ? statement('about', { what: label, why }) : why,
    ),
  );
