import type { Problem } from '../../model/problem.ts';

/** Thrown if a user's file cannot be read, or if its content is ambiguous. */
export class UnreadableFile extends Error {
  readonly problem: Problem;

  constructor(problem: Problem) {
    super(`${problem.where}: ${problem.message}`);
    this.problem = problem;
  }
}

/** Options with which the user resolves ambiguities in a file. */
export interface FileReadOptions {
  readonly encoding?: string | undefined;
  readonly decimal?: 'point' | 'comma' | undefined;
  readonly dateOrder?: 'dmy' | 'mdy' | 'ymd' | undefined;
  /** A column name, or a 1-based column number. */
  readonly column?: string | undefined;
  /** `COLUMN=VALUE`: only these rows are read. */
  readonly where?: readonly string[] | undefined;
  readonly skipInvalid?: boolean | undefined;
}

export interface FileSource extends FileReadOptions {
  /** The file name shown in errors. */
  readonly file: string;
  /** The limit on its size, also after decompression. Default: that of data files. */
  readonly bytesMax?: number;
  /** A log may hold the zeros that a crash leaves, and `skipInvalid` leaves out its lines that have invalid bytes. */
  readonly isLog?: true;
  /**
   * Formats an option for error hints, as `--date-order dmy` or `load.dateOrder: dmy`. Absent if the user cannot set
   * options.
   */
  readonly formatOption?: (option: keyof FileReadOptions, value?: string) => string;
}

/** A table file for which the user can set read options, such as the date order. */
export type TableSource = FileSource & Required<Pick<FileSource, 'formatOption'>>;
