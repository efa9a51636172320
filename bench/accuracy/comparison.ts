import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { chapters } from './chapters/all.ts';
import type { Chapter, Measure } from './chapters/chapter.ts';
import { figureAt, runScorer } from './scorer.ts';
import { type AccuracyTask, type Places, UnusableInput } from './task.ts';

export interface Figure extends Measure {
  readonly heldOut: number | null;
  readonly fitted: number | null;
}

/** The figures of one chapter, from settings that never saw the file and from the shipped ones. */
export interface Comparison {
  readonly title: string;
  readonly chosen: readonly string[];
  readonly figures: readonly Figure[];
}

export async function compare(task: AccuracyTask, places: Places, fittedDir: string): Promise<Comparison[]> {
  const labels = path.join(places.dataDir, task.name, 'labels');
  // What came of request rates is the rest of their input.
  if (task.name !== 'reqrate' && !existsSync(labels))
    throw new UnusableInput(`${labels}: --held-out needs the labels, and there are none`);
  const chosen = await task.heldOut?.(places);
  return chapters
    .filter((chapter) => chapter.task === task.name)
    .map((chapter, at) => {
      const heldOut = chosen === undefined ? null : score(chapter, places);
      const fitted = score(chapter, { ...places, predictionsDir: fittedDir });
      const figures = chapter.measures.map((measure) => {
        return { ...measure, heldOut: figureAt(heldOut, measure.at), fitted: figureAt(fitted, measure.at) };
      });
      return { title: chapter.title, chosen: at === 0 ? (chosen ?? []) : [], figures };
    });
}

function score(chapter: Chapter, places: Places): unknown {
  const predictions = path.join(places.predictionsDir, chapter.predictions);
  if (!existsSync(predictions)) return null;
  const args = [...chapter.args(places), '--pred', predictions];
  if (chapter.threshold !== undefined) {
    args.push('--threshold', readFileSync(path.join(places.predictionsDir, chapter.threshold), 'utf8').trim());
  }
  return runScorer(places.scoreDir, chapter.scorer, args);
}

export const shown = (value: number | null) => (value === null ? '-' : value.toFixed(Math.abs(value) < 10 ? 3 : 1));

/** Scorers round what they print, which must not make one case look like more. */
const rounding = 0.001;

/** Whether the goal is reached; and a loss of more than 5 % and more than one case is a setting that learned the files. */
export function verdict({ heldOut, fitted, goal, lowerIsBetter, oneCase = 0 }: Figure): string {
  if (goal === undefined || heldOut === null || fitted === null) return '';
  const behind = (other: number) => (lowerIsBetter ? heldOut - other : other - heldOut);
  const reach = behind(goal) > 0 ? `missed by ${Number(behind(goal).toPrecision(2))}` : 'reached';
  const learned = behind(fitted) > Math.max(0.05 * fitted, oneCase + rounding);
  return `${goal}: ${reach}${learned ? '; a setting learned the files' : ''}`;
}

const columns = ['measure', 'held out', 'fitted', 'difference', 'goal'];

export function cells(figure: Figure): string[] {
  const { name, heldOut, fitted } = figure;
  const percent = heldOut === null || !fitted ? null : 100 * (heldOut / fitted - 1);
  const difference = percent === null ? '-' : `${percent > 0 ? '+' : ''}${percent.toFixed(1)} %`;
  return [name, shown(heldOut), shown(fitted), difference, verdict(figure)];
}

export function comparisonLines({ title, chosen, figures }: Comparison): string[] {
  const rows = [columns, ...figures.map(cells)].map((row) => {
    const numbers = row.slice(1, -1).map((cell) => cell.padStart(12));
    return `${row[0]!.padEnd(46)}${numbers.join('')}  ${row.at(-1)}`.trimEnd();
  });
  return [title, ...[...rows, ...chosen].map((line) => `  ${line}`), ''];
}
