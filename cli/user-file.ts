import { readTextFile } from '../config/files/text-file.ts';
import { UnreadableFile } from '../config/files/unreadable-file.ts';
import { CliError, exitCodes } from './io.ts';

export function asUsageError<Result>(read: () => Result): Result {
  try {
    return read();
  } catch (error) {
    throw error instanceof UnreadableFile ? new CliError(exitCodes.usage, error.problem) : error;
  }
}

/** The text of a file that a user wrote, in whatever encoding. @throws CliError, or the error of the file system */
export const userText = (path: string): string => asUsageError(() => readTextFile(path).text);
