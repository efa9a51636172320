import { currentLocale, translated } from '../../model/messages/language.ts';
import { timeZone } from '../../model/text.ts';
import type { AnswerPart, AnswerRow } from '../answers/answer-parts.ts';
import { failureSparkline } from '../breaks-next/sparkline.ts';
import type { UpcomingFailureChart } from '../breaks-next/types.ts';
import { timeTicks } from '../html/axis.ts';
import { type Html, html } from '../html/html.ts';
import { type KeyFigure, renderHtmlReport } from '../html/html-report.ts';
import { lineChartSvg } from '../html/line-chart.ts';

/**
 * A report independent of its output format: a headline, three key figures, then lists. Serialized as is for JSON
 * output.
 */
export interface ReportSheet {
  readonly crumbs: readonly string[];
  readonly answer: string;
  readonly figures: readonly KeyFigure[];
  readonly parts: readonly AnswerPart[];
}

/** Builds a report section for each heading that has rows. */
export function nonEmptySections(rowsByHeading: Readonly<Record<string, readonly AnswerRow[]>>): AnswerPart[] {
  return Object.entries(rowsByHeading).flatMap(([heading, rows]) =>
    rows.length === 0 ? [] : { heading: translated(heading), rows },
  );
}

/** The locale for dates and lists in reports. English is British: day before month, no serial comma. */
export const regionalLocale = (): string => (currentLocale() === 'en' ? 'en-GB' : currentLocale());

const dayAndTime = {
  hourCycle: 'h23',
  weekday: 'short',
  day: 'numeric',
  month: 'short',
  hour: '2-digit',
  minute: '2-digit',
} as const;

/** Formats a time like `Tue 17 Dec, 08:13`. */
export function dayAndTimeText(atMs: number): string {
  return new Date(atMs).toLocaleString(regionalLocale(), { ...dayAndTime, timeZone: timeZone() });
}

export function reportSectionHtml({ heading, rows }: AnswerPart): Html {
  const item = ({ lead, text, evidence, command, chart }: AnswerRow) =>
    html`<li><p>${lead ? html`<b>${lead}</b> ` : null}${text} ${evidence ? html`<small>${evidence.join(', ')}</small>` : null}</p>${chart ? chartSvg(chart, lead ?? text) : null}${command ? html`<code>${command}</code>` : null}</li>`;
  return html`<h2>${heading}</h2><ol class="next">${rows.map(item)}</ol>`;
}

function chartSvg(chart: UpcomingFailureChart, description: string): Html | null {
  const times = [...chart.measured.map(([atMs]) => atMs), ...chart.ahead.map(({ at }) => at)];
  const [from, to] = [Math.min(...times), Math.max(...times)];
  return from < to ? lineChartSvg({ ...chart, description, from, to, ticks: timeTicks(from, to) }) : null;
}

/**
 * Renders a report as HTML.
 * @param first content to insert before the report's sections
 */
export function reportSheetHtml({ parts, ...head }: ReportSheet, first: readonly Html[] = []): string {
  return renderHtmlReport({ ...head, body: [...first, ...parts.map(reportSectionHtml)] });
}

/** Wraps every word that Markdown could turn into markup or a link in a code span. */
function markdownSafe(text: string): string {
  const isPlain = /^\(?([\p{L}\d%’'/-]+|[\d.:]+\p{sc=Hangul}*|~)\)?[.,:;?]?$/u;
  return text.replace(/\S+/g, (word) => (isPlain.test(word) ? word : `\`${word.replaceAll('`', "'")}\``));
}

export function reportSectionsMarkdown(parts: readonly AnswerPart[]): string[] {
  const item = ({ lead, text, evidence, command, chart }: AnswerRow) => {
    const pieces = [
      lead && `**${markdownSafe(lead)}**`,
      chart && markdownSafe(failureSparkline(chart)),
      markdownSafe(text),
      evidence && markdownSafe(`(${evidence.join(', ')})`),
    ];
    return `- ${pieces.filter(Boolean).join(' ')}${command ? `\n\n      ${command}\n` : ''}`;
  };
  return parts.flatMap(({ heading, rows }) => [`## ${heading}`, rows.map(item).join('\n').trimEnd()]);
}

export function reportHeadlineMarkdown({ answer, figures }: ReportSheet): string[] {
  return [
    `**${markdownSafe(answer)}**`,
    figures.map(({ of, value, beside }) => `- ${of}: **${value}**, ${markdownSafe(beside)}`).join('\n'),
  ];
}

export function reportSheetMarkdown(sheet: ReportSheet): string {
  return [
    `# ${sheet.crumbs.map(markdownSafe).join(' · ')}`,
    ...reportHeadlineMarkdown(sheet),
    ...reportSectionsMarkdown(sheet.parts),
  ].join('\n\n');
}
