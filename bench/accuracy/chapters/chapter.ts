import path from 'node:path';
import type { Places } from '../task.ts';

export interface Measure {
  readonly name: string;
  /** Keys into what the scorer prints. */
  readonly at: readonly string[];
  /** What others reach, with their names. */
  readonly peers: string;
  /** To reach, held out. The 5 % rule applies to measures with a goal. */
  readonly goal?: number;
  readonly lowerIsBetter?: true;
  /** What one case more or less is worth, where the measure counts cases. */
  readonly oneCase?: number;
}

export interface Chapter {
  /** The set, as `--only` names it. */
  readonly task: string;
  readonly title: string;
  /** Its row in the summary, where this chapter has the most cautious figure for a task. */
  readonly headline?: { readonly task: string; readonly measure: string; readonly cases: string };
  /** Where the data comes from, and how it is scored. */
  readonly protocol: string;
  readonly scorer: string;
  /** Arguments besides `--pred` and `--threshold`. */
  readonly args: (places: Places) => readonly string[];
  /** File or folder below the predictions. */
  readonly predictions: string;
  /** File with the frozen threshold, where there is one. */
  readonly threshold?: string;
  readonly measures: readonly Measure[];
  /** What is left out in turn, what is chosen without it, and which rules and constants have seen all files. */
  readonly heldOut?: string;
  /** Why the figures may be optimistic, and known weaknesses. */
  readonly shortfall?: string;
}

export const labelsOf =
  (task: string, file = 'labels.json') =>
  (places: Places) => ['--labels', path.join(places.dataDir, task, 'labels', file)];
export const dataOf = (task: string) => (places: Places) => ['--data', path.join(places.dataDir, task)];
