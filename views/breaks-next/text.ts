import { entityKey } from '../../model/entity.ts';
import { formatTimeLeft } from '../../model/messages/en/exhaustion.ts';
import { t } from '../../model/messages/language.ts';
import { exhaustionHorizonMs } from '../../model/prediction/predictor.ts';
import { percentText } from '../../model/text.ts';
import type { AnswerRow } from '../answers/answer-parts.ts';
import { hanging } from '../plain-text.ts';
import { failureSparkline } from './sparkline.ts';
import type { UpcomingFailure } from './types.ts';

/** @param horizonMs how far the data reaches, which only a running agent knows */
export function nothingBreaksText(horizonMs?: number): string {
  if (!horizonMs) return t`No failure is predicted.`;
  return horizonMs >= exhaustionHorizonMs
    ? t`No failure is predicted in the next 4 weeks.`
    : t`No failure is predicted in the next ${formatTimeLeft(horizonMs)}; the history is too short to see further.`;
}

/** Such as `in about 7 min`, `within 30 d` or `now`. */
export function timeLeftText({ stage, inMs, isUpperBound, hasNoLimit }: UpcomingFailure): string {
  if (hasNoLimit) return t`no limit is known`;
  if (stage === 'full') return t`now`;
  if (inMs === 0) return t`at any moment`;
  return isUpperBound ? t`within ${formatTimeLeft(inMs)}` : t`in about ${formatTimeLeft(inMs)}`;
}

/** Such as `api-1 will run out of memory in about 7 min`. */
export function upcomingFailureHeadline(row: UpcomingFailure): string {
  return row.stage === 'full' || row.hasNoLimit ? row.title : t`${row.title} ${timeLeftText(row)}`;
}

/** Such as `5 min to 12 min`; null without a band. */
export function bandText({ band }: UpcomingFailure): string | null {
  if (band === null) return null;
  const soonest = band.soonestMs === 0 ? t`now` : formatTimeLeft(band.soonestMs);
  return t`${soonest} to ${band.latestMs === null ? t`later` : formatTimeLeft(band.latestMs)}`;
}

/** A share of past cases never shows that the next one is certain, so it is not rounded to 100 %. */
export function probabilityText({ probability }: UpcomingFailure): string | null {
  return probability === null ? null : percentText(Math.min(0.99, probability));
}

/** The band and the probability, as far as they are known; may be empty. */
export function certaintyText(row: UpcomingFailure): string {
  const [band, probability] = [bandText(row), probabilityText(row)];
  const unknown = row.source === 'hardware' ? t`probability not known yet` : null;
  return [band && t`80% band ${band}`, probability ? t`probability ${probability}` : unknown]
    .filter(Boolean)
    .join(', ');
}

/** The headline with its band and probability, for a list that has one line per row. */
export function upcomingFailureSentence(row: UpcomingFailure): string {
  const certainty = certaintyText(row);
  return upcomingFailureHeadline(row) + (certainty === '' ? '' : ` (${certainty})`);
}

/** How an answer cites a row. */
export const upcomingFailureFactId = ({ entity, metric }: UpcomingFailure): string =>
  `forecast:${entityKey(entity)}${metric === null ? '' : `:${metric}`}`;

const marks = { full: '■', page: '■', notify: '▲', listed: '·' } as const;

/** A row in a terminal: what and when, how certain, why, and what to do. */
function upcomingFailureLines(row: UpcomingFailure, width: number): string[] {
  const { stage, incidentId, chart, reasons, advice } = row;
  const picture = chart === null ? '' : failureSparkline(chart);
  const details = [[picture, certaintyText(row)].filter(Boolean).join('  '), reasons.join('; '), t`To do: ${advice}`];
  return [
    ...hanging(`${marks[stage]} `, upcomingFailureHeadline(row) + (incidentId ? ` (${incidentId})` : ''), width),
    ...details.filter(Boolean).flatMap((text) => hanging('  ', text, width)),
  ];
}

/** The list in a terminal. Beyond `rowsMax`, only what is full or within its notice is shown. */
export function breaksNextLines(
  rows: readonly UpcomingFailure[],
  { width, rowsMax, commandForAll }: { width: number; rowsMax: number; commandForAll: string },
  horizonMs?: number,
): string[] {
  if (rows.length === 0) return [nothingBreaksText(horizonMs)];
  const shown = rows.filter(({ stage }, index) => index < rowsMax || stage !== 'listed');
  const more = rows.length - shown.length;
  return [
    t`WHAT BREAKS NEXT (${rows.length})`,
    ...shown.flatMap((row, index) => [...(index === 0 ? [] : ['']), ...upcomingFailureLines(row, width)]),
    ...(more === 0 ? [] : ['', t`${more} more: homeostat ${commandForAll}`]),
  ];
}

/** The list as a section of a report or a chat message. */
export function breaksNextReportRows(rows: readonly UpcomingFailure[], rowsMax: number): AnswerRow[] {
  if (rows.length === 0) return [{ text: nothingBreaksText() }];
  const shown = rows.slice(0, rowsMax).map((row): AnswerRow => {
    const { reasons, advice, incidentId, chart } = row;
    return {
      lead: `${upcomingFailureSentence(row)}.`,
      text: reasons.length === 0 ? advice : `${reasons.join('; ').replace(/\.$/, '')}. ${advice}`,
      ...(incidentId && { evidence: [incidentId] }),
      ...(chart && { chart }),
    };
  });
  const more = rows.length - shown.length;
  return more === 0 ? shown : [...shown, { text: t`${more} more are not shown.`, command: 'homeostat forecast' }];
}
