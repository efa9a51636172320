import { t } from '../../model/messages/language.ts';
import type { Problem } from '../../model/problem.ts';
import { documentLimits } from '../input-limits.ts';
import { readTextFile } from './text-file.ts';
import { UnreadableFile } from './unreadable-file.ts';

export function readTextOrProblem(
  file: string,
  bytesMax = documentLimits.bytes,
): { ok: true; text: string } | { ok: false; problems: Problem[] } {
  try {
    return { ok: true, text: readTextFile(file, { file, bytesMax }) };
  } catch (error) {
    if (error instanceof UnreadableFile) return { ok: false, problems: [error.problem] };
    const message = t`cannot be read: ${(error as Error).message}`;
    return { ok: false, problems: [{ code: 'FILE_UNREADABLE', message, where: file, hint: t`check the path` }] };
  }
}
