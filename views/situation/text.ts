import { t } from '../../model/messages/language.ts';
import { formatTimeWithZone, percentText } from '../../model/text.ts';
import { approvalSubjectId, commandByIncident } from '../approval-confirmation.ts';
import { hanging, padToWidth } from '../plain-text.ts';
import { writtenTerminalLines } from '../written-text.ts';
import { roughDuration } from './chart.ts';
import type { NextStep, SituationCause, SituationImpact, StepBlock } from './types.ts';

/** How to lay out text for a terminal. */
export interface TextLayout {
  readonly nowMs: number;
  /** In cells; infinite for a pipe, whose reader expects whole lines. */
  readonly width: number;
  /** In rows; undefined for a pipe. */
  readonly height?: number | undefined;
}

export const idCells = 10;
const indent = ' '.repeat(idCells);

/** What began with an incident is shown with that incident's start, so that one fault has one time. */
export const shownStartMs = ({
  sinceMs,
  incidentStartMs,
}: Pick<SituationImpact, 'sinceMs' | 'incidentStartMs'>): number | null => incidentStartMs ?? sinceMs;

/** A message stays on the screen, so it gives the time of day: "for 4 min" would soon be wrong. */
export function impactText(impact: SituationImpact): string {
  const { title, detail, budgetRatio } = impact;
  const sinceMs = shownStartMs(impact);
  const isSpent = budgetRatio !== null && Math.round(100 * budgetRatio) < 100;
  const budget = isSpent ? t`, ${percentText(Math.max(0, budgetRatio))} of the error budget left` : '';
  const since = sinceMs === null ? '' : ` (${t`since ${formatTimeWithZone(sinceMs).replace(/(:\d\d):\d\d/, '$1')}`})`;
  return `${title}${since}: ${detail}${budget}`;
}

export function causeLines(cause: SituationCause, { nowMs, width }: TextLayout, isDetailed: boolean): string[] {
  const { incidentId, incidentIds, severity, sinceMs, title, detail } = cause;
  const more = incidentIds.length > 1 ? ` (+ ${incidentIds.slice(1).join(', ')})` : '';
  const prefix = `${padToWidth(`${incidentId} `, idCells)}SEV${severity}  `;
  const age = roughDuration(nowMs - (cause.incidentStartMs ?? sinceMs));
  const lasting = cause.isPrediction ? `${title} (${t`predicted ${age} ago`})` : t`${title} (for ${age})`;
  return [...hanging(prefix, lasting + more, width), ...(isDetailed && detail ? hanging(indent, detail, width) : [])];
}

/** Commands and rules are never wrapped, so that they can be copied. */
export function stepLines(
  step: NextStep,
  width: number,
  blocksMax: number,
  notes: readonly string[] = [],
  label?: string,
): string[] {
  const { id, incidentId, title, helps, stateText, commands } = step;
  const blocks = step.blocks.slice(0, blocksMax);
  const hidden = step.blocks.length - blocks.length;
  const offered = commands.filter(({ kind }) => kind !== 'show');
  const isSaid = step.state === 'blocked' && blocks.length > 0;
  return [
    ...hanging(
      padToWidth(`${label ?? approvalSubjectId(incidentId, id)} `, idCells),
      helps ? `${title} (${helps})` : title,
      width,
    ),
    ...(step.written
      ? writtenTerminalLines(step.written, indent, width)
      : notes.flatMap((note) => hanging(indent, note, width))),
    ...(isSaid ? [] : hanging(indent, stateText, width)),
    ...blocks.flatMap((block) =>
      step.state === 'blocked' || (step.needsYou && step.state !== 'manual')
        ? blockLines(block, indent, width, false)
        : hanging(indent, block.why, width),
    ),
    ...(hidden > 0
      ? hanging(indent, t`${hidden} more: homeostat ${`${step.decisionId ? 'why' : 'incident show'} ${id}`}`, width)
      : []),
    ...(offered.length === 0 && step.needsYou ? commands : offered).map(
      (command) => `${indent}$ ${commandByIncident(command, incidentId)}`,
    ),
  ];
}

export const otherOptionsOfStep = ({ otherOptions = [], otherCommands = [] }: NextStep, width: number): string[] =>
  otherOptions.flatMap((text, index) => [
    ...hanging(indent, text, width),
    ...(otherCommands[index] ? [`${indent}$ ${otherCommands[index]}`] : []),
  ]);

/** @param namesRule false on a first screen, whose reader need not know the policy */
export function blockLines(
  { rule, why, freedBy, ruleToAdd }: StepBlock,
  margin: string,
  width: number,
  namesRule = true,
): string[] {
  if (ruleToAdd !== null)
    return [...hanging(margin, t`blocked: ${why}; add under rules: in the policy`, width), margin + ruleToAdd];
  if (rule === 'approval') return hanging(margin, t`blocked: ${why}`, width);
  return [namesRule ? t`blocked by ${rule}: ${why}` : t`blocked: ${why}`, t`to unblock: ${freedBy}`].flatMap((text) =>
    hanging(margin, text, width),
  );
}
