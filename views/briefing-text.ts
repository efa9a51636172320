import { sparkline } from './approval-card/text.ts';
import type { Briefing } from './briefing.ts';
import { hanging, padToWidth } from './plain-text.ts';
import { idCells, otherOptionsOfStep, stepLines } from './situation/text.ts';
import type { NextStep } from './situation/types.ts';

interface BriefingLayout {
  readonly width: number;
  readonly blocksMax: number;
  /** What an approver must know of a step, such as who proposed it. */
  readonly notesOf?: (step: NextStep) => readonly string[];
}

/** A briefing in a terminal. */
export function briefingLines(
  { rows, chart, steps }: Briefing,
  { width, blocksMax, notesOf }: BriefingLayout,
): string[] {
  // The heading names the incident, so a decision's id is needed only to tell several plans apart.
  const titled = (step: NextStep): NextStep =>
    steps.length > 1 && step.decisionId !== null ? { ...step, title: `${step.id}: ${step.title}` } : step;
  return rows.flatMap(({ key, label, lines }) => {
    const labelOf = (index: number) => (index === 0 ? label : '');
    const margin = (index: number) => padToWidth(`${labelOf(index)} `, idCells);
    return [
      ...lines.flatMap(({ kind, text }, index) =>
        kind === 'command' ? `${margin(index)}$ ${text}` : hanging(margin(index), text, width),
      ),
      ...(key === 'evidence' && chart ? hanging(margin(lines.length), sparkline(chart), width) : []),
      ...(key === 'next' ? steps : []).flatMap((step, index) => [
        ...stepLines(titled(step), width, blocksMax, notesOf?.(step), labelOf(lines.length + index)),
        ...otherOptionsOfStep(step, width),
      ]),
    ];
  });
}
