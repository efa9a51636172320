import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { accuracyChapters } from './chapters/all.ts';
import type { AccuracyChapter, AccuracyMeasure } from './chapters/chapter.ts';
import { figureAt, runScorer } from './scorer.ts';
import { type AccuracyDirs, type AccuracyTask, UnusableInputError } from './task.ts';

export interface AccuracyFigure extends AccuracyMeasure {
  readonly heldOut: number | null;
  readonly fitted: number | null;
}

/** The figures of one chapter, both held out (settings chosen without the file) and fitted (shipped settings). */
export interface HeldOutComparison {
  readonly title: string;
  readonly chosen: readonly string[];
  readonly figures: readonly AccuracyFigure[];
}

export async function compareHeldOutToFitted(
  task: AccuracyTask,
  dirs: AccuracyDirs,
  fittedDir: string,
): Promise<HeldOutComparison[]> {
  const labels = path.join(dirs.dataDir, task.name, 'labels');
  // Request rates need no labels: the actual values are the rest of each input series.
  if (task.name !== 'reqrate' && !existsSync(labels))
    throw new UnusableInputError(`${labels}: --held-out needs the labels, and there are none`);
  const chosen = await task.heldOut?.(dirs);
  return accuracyChapters
    .filter((chapter) => chapter.task === task.name)
    .map((chapter, at) => {
      const heldOut = chosen === undefined ? null : score(chapter, dirs);
      const fitted = score(chapter, { ...dirs, predictionsDir: fittedDir });
      const figures = chapter.measures.map((measure) => {
        return { ...measure, heldOut: figureAt(heldOut, measure.at), fitted: figureAt(fitted, measure.at) };
      });
      return { title: chapter.title, chosen: at === 0 ? (chosen ?? []) : [], figures };
    });
}

function score(chapter: AccuracyChapter, dirs: AccuracyDirs): unknown {
  const predictions = path.join(dirs.predictionsDir, chapter.predictions);
  if (!existsSync(predictions)) return null;
  const args = [...chapter.args(dirs), '--pred', predictions];
  if (chapter.threshold !== undefined) {
    args.push('--threshold', readFileSync(path.join(dirs.predictionsDir, chapter.threshold), 'utf8').trim());
  }
  return runScorer(dirs.scoreDir, chapter.scorer, args);
}

export const formatFigure = (value: number | null) =>
  value === null ? '-' : value.toFixed(Math.abs(value) < 10 ? 3 : 1);

/** Tolerance for the scorers' rounding, so that a difference of one case is not counted as more. */
const rounding = 0.001;

/** States whether the goal is reached. Flags overfitting if held out trails fitted by over 5 % and over one case. */
function formatGoalStatus({ heldOut, fitted, goal, lowerIsBetter, oneCase = 0 }: AccuracyFigure): string {
  if (goal === undefined || heldOut === null || fitted === null) return '';
  const behind = (other: number) => (lowerIsBetter ? heldOut - other : other - heldOut);
  const reach = behind(goal) > 0 ? `missed by ${Number(behind(goal).toPrecision(2))}` : 'reached';
  const isOverfitted = behind(fitted) > Math.max(0.05 * fitted, oneCase + rounding);
  return `${goal}: ${reach}${isOverfitted ? '; a setting learned the files' : ''}`;
}

const columns = ['measure', 'held out', 'fitted', 'difference', 'goal'];

export function figureCells(figure: AccuracyFigure): string[] {
  const { name, heldOut, fitted } = figure;
  const percent = heldOut === null || !fitted ? null : 100 * (heldOut / fitted - 1);
  const difference = percent === null ? '-' : `${percent > 0 ? '+' : ''}${percent.toFixed(1)} %`;
  return [name, formatFigure(heldOut), formatFigure(fitted), difference, formatGoalStatus(figure)];
}

export function comparisonLines({ title, chosen, figures }: HeldOutComparison): string[] {
  const rows = [columns, ...figures.map(figureCells)].map((row) => {
    const numbers = row.slice(1, -1).map((cell) => cell.padStart(12));
    return `${row[0]!.padEnd(46)}${numbers.join('')}  ${row.at(-1)}`.trimEnd();
  });
  return [title, ...[...rows, ...chosen].map((line) => `  ${line}`), ''];
}
