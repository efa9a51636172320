import type { Problem } from '../../model/problem.ts';

/** A user's file that cannot be read, or not unambiguously. */
export class UnreadableFile extends Error {
  readonly problem: Problem;

  constructor(problem: Problem) {
    super(problem.message);
    this.problem = problem;
  }
}

/** What the user states where a file is ambiguous. */
export interface ReadOptions {
  readonly encoding?: string | undefined;
  readonly decimal?: 'point' | 'comma' | undefined;
  readonly dateOrder?: 'dmy' | 'mdy' | 'ymd' | undefined;
  /** By name, or by number from 1. */
  readonly column?: string | undefined;
  /** `COLUMN=VALUE`: only these rows are read. */
  readonly where?: readonly string[] | undefined;
  readonly skipInvalid?: boolean | undefined;
}

export interface Source extends ReadOptions {
  /** As errors name it. */
  readonly file: string;
  /** How the user sets an option here: `--date-order dmy`, or `load.dateOrder: dmy`. Absent if there are no options. */
  readonly spell?: (option: keyof ReadOptions, value?: string) => string;
}

/** A source whose user can set options. */
export type TableSource = Source & Required<Pick<Source, 'spell'>>;
