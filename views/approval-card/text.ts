import { t, term } from '../../model/messages/language.ts';
import { approvalSubjectId, commandByIncident } from '../approval-confirmation.ts';
import { hanging, padToWidth } from '../plain-text.ts';
import { amountText, roughDuration } from '../situation/chart.ts';
import { blockLines, type TextLayout } from '../situation/text.ts';
import type { SituationChart } from '../situation/types.ts';
import { writtenTerminalLines } from '../written-text.ts';
import type { ApprovalCard } from './types.ts';

const margin = ' '.repeat(13);
const bars = '▁▂▃▄▅▆▇█';

/** The risk class, where it tells an approver something. */
export const riskTexts = ({ risk, showsRisk = true }: ApprovalCard): string[] =>
  showsRisk ? [t`risk ${term(risk)}`] : [];

/** The card for a terminal, without its commands. */
export function approvalCardLines(card: ApprovalCard, { nowMs, width }: TextLayout): string[] {
  const { id, incidentId, title, expiresAtMs, rows, diff, chart, blocks } = card;
  const left = expiresAtMs === null ? [] : [t`${roughDuration(expiresAtMs - nowMs)} left`];
  const subjectId = approvalSubjectId(incidentId, id);
  const notes = [...riskTexts(card), ...left, ...(subjectId === id ? [] : [id])];
  const chartAfter = rows.findLast(({ key }) => key === 'waiting' || key === 'impact');
  return [
    ...hanging(`${subjectId}  `, notes.length === 0 ? title : `${title} (${notes.join(', ')})`, width),
    ...(card.written ? [...writtenTerminalLines(card.written, '  ', width), ''] : []),
    ...rows.flatMap(({ key, label, lines }) => [
      ...lines.flatMap((line, index) =>
        hanging(index === 0 ? padToWidth(`  ${label}`, margin.length) : margin, line, width),
      ),
      ...(key === 'change' ? diff.map((line) => margin + line) : []),
      ...(key === chartAfter?.key && chart ? hanging(margin, sparkline(chart), width) : []),
    ]),
    ...blocks.flatMap((block) => blockLines(block, '  ', width)),
  ];
}

/** The commands that answer a card, exactly as every other screen prints them. */
export const cardCommandLines = ({ commands, incidentId }: ApprovalCard): string[] =>
  commands.filter(({ kind }) => kind !== 'show').map((command) => `  $ ${commandByIncident(command, incidentId)}`);

export function sparkline({ title, measured, unit, limit }: SituationChart): string {
  const values = measured.filter((_, index) => (measured.length - 1 - index) % 3 === 0).map(([, value]) => value);
  const top = Math.max(limit ?? 0, ...values) || 1;
  const line = values.map((value) => bars[Math.round(Math.max(0, value / top) * (bars.length - 1))]).join('');
  return `${title} ${line} ${amountText(values.at(-1)!, unit)}`;
}

export function foldedLines({ folded }: ApprovalCard, { width }: TextLayout): string[] {
  const { summary, notes, passedChecks, conditions, planHash, policyHash } = folded;
  return [
    ...(notes.length > 0 ? [t`Also noted`, ...notes.flatMap((note) => hanging('  - ', note, width))] : []),
    summary,
    ...passedChecks.flatMap(({ name, why }) => hanging('  - ', `${name}: ${why}`, width)),
    ...(conditions.length > 0 ? [t`Conditions (CEL)`, ...conditions.map((one) => `  ${one}`)] : []),
    t`Plan hash: ${planHash}`,
    t`policy ${policyHash ?? '-'}`,
  ];
}
