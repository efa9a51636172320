import { readTextFile } from '../config/files/text-file.ts';
import { UnreadableFile } from '../config/files/unreadable-file.ts';
import { documentLimits } from '../config/input-limits.ts';
import { CliError, exitCodes } from './io.ts';

export function asUsageError<Result>(read: () => Result): Result {
  try {
    return read();
  } catch (error) {
    throw error instanceof UnreadableFile ? new CliError(exitCodes.usage, error.problem) : error;
  }
}

/**
 * Reads a user-written file.
 * @throws CliError, or a file system error
 */
export const readUserFile = (path: string, bytesMax = documentLimits.bytes): string =>
  asUsageError(() => readTextFile(path, { file: path, bytesMax }));
