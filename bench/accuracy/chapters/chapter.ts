import path from 'node:path';
import type { AccuracyDirs } from '../task.ts';

export interface AccuracyMeasure {
  readonly name: string;
  /** Path of keys to the value in the scorer's JSON output. */
  readonly at: readonly string[];
  /** Results of published methods, with their names. */
  readonly peers: string;
  /** Target for the held-out figure. Only measures with a goal are checked for overfitting (a gap above 5 %). */
  readonly goal?: number;
  readonly lowerIsBetter?: true;
  /** How much one case changes the value, if the measure counts cases. */
  readonly oneCase?: number;
}

export interface AccuracyChapter {
  /** Name of the data set, as given to `--only`. */
  readonly task: string;
  readonly title: string;
  /** Where the data comes from, and how it is scored. */
  readonly protocol: string;
  readonly scorer: string;
  /** Arguments besides `--pred` and `--threshold`. */
  readonly args: (dirs: AccuracyDirs) => readonly string[];
  /** File or folder of the predictions, relative to the predictions directory. */
  readonly predictions: string;
  /** File with the frozen threshold, if the task has one. */
  readonly threshold?: string;
  readonly measures: readonly AccuracyMeasure[];
  /** Describes the folds, the settings chosen per fold, and the rules and constants that were tuned on all files. */
  readonly heldOut?: string;
  /** Why the figures may be optimistic, and known weaknesses. */
  readonly shortfall?: string;
}

export const labelsArgs =
  (task: string, file = 'labels.json') =>
  (dirs: AccuracyDirs) => ['--labels', path.join(dirs.dataDir, task, 'labels', file)];
export const dataArgs = (task: string) => (dirs: AccuracyDirs) => ['--data', path.join(dirs.dataDir, task)];
