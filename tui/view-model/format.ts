import type { IncidentState } from '../../model/incident.ts';
import { t, term } from '../../model/messages/language.ts';
import type { Outcome } from '../../model/outcome.ts';
import { durationText } from '../../model/text.ts';
import type { VerdictEffect } from '../../model/verdict.ts';
import type { DecisionState } from '../../views/decision.ts';
import { type TableCell, tableCell } from './table.ts';
import type { SpanStyle } from './text.ts';

/** The number of an incident id (`0042` of `INC-0042`), as users type it. */
export function incidentNumber(id: string): string {
  return id.slice(id.indexOf('-') + 1);
}

/** Formats a duration with seconds under an hour: `7m41s`, `2h05m`. */
export function shortDuration(ms: number): string {
  const seconds = Math.floor(ms / 1_000);
  if (seconds < 60 || seconds >= 3_600) return compactDuration(ms);
  return t`${Math.floor(seconds / 60)}m` + t`${String(seconds % 60).padStart(2, '0')}s`;
}

/** Formats a duration at the precision of a forecast: `45s`, `13m`, `6h10m`, `3d04h`. */
export function compactDuration(ms: number): string {
  const seconds = Math.max(0, Math.floor(ms / 1_000));
  if (seconds < 60) return t`${seconds}s`;
  if (seconds < 3_600) return t`${Math.floor(seconds / 60)}m`;
  const two = (value: number) => String(value).padStart(2, '0');
  if (seconds < 86_400) return t`${Math.floor(seconds / 3_600)}h${two(Math.floor(seconds / 60) % 60)}m`;
  return t`${Math.floor(seconds / 86_400)}d${two(Math.floor(seconds / 3_600) % 24)}h`;
}

export function durationCell(ms: number): TableCell {
  return tableCell(compactDuration(ms), 'plain', ms);
}

const incidentStateStyles: Readonly<Record<IncidentState, SpanStyle>> = {
  open: 'warn',
  planned: 'warn',
  'waiting-approval': 'accent',
  acting: 'acting',
  verifying: 'acting',
  abstained: 'dim',
  escalated: 'bad',
  blocked: 'bad',
  resolved: 'dim',
};

export function incidentStateCell(state: IncidentState): TableCell {
  return translatedTermCell(state, incidentStateStyles[state]);
}

export function severityCell(severity: number): TableCell {
  return tableCell(String(severity), severity === 1 ? 'bad' : severity === 2 ? 'warn' : 'plain', severity);
}

export function outcomeResultStyle(result: Outcome['result'] | DecisionState | 'in-flight' | string | null): SpanStyle {
  switch (result) {
    case 'succeeded':
      return 'good';
    case 'failed':
    case 'error':
      return 'bad';
    case 'inconclusive':
      return 'warn';
    case 'in-flight':
    case 'acting':
    case 'verifying':
      return 'acting';
    default:
      return 'plain';
  }
}

export function verdictEffectStyle(effect: VerdictEffect | string | null): SpanStyle {
  if (effect === 'deny') return 'bad';
  return effect === 'ask' ? 'accent' : effect === 'auto' ? 'good' : 'plain';
}

/** Formats the data age: `data 4 s old`, or `no data`. */
export function dataAgeText(ms: number | null): string {
  if (ms === null) return t`no data`;
  return ms < 1_000 ? t`data under 1 s old` : t`data ${durationText(Math.floor(ms / 1_000) * 1_000)} old`;
}

/**
 * A table cell that shows a term, such as a state, in the user's language. It sorts and filters by the untranslated
 * term.
 */
export function translatedTermCell(code: string, style: SpanStyle = 'plain'): TableCell {
  return tableCell(term(code), style, code);
}
