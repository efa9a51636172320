import { dirname, join } from 'node:path';
import { readTextFile } from '../config/files/text-file.ts';
import { type FileSource, UnreadableFile } from '../config/files/unreadable-file.ts';
import { scenarioLimits } from '../config/input-limits.ts';
import { t } from '../model/messages/language.ts';
import { type ParsedScenario, parseScenario } from './scenario.ts';

/** Reads a scenario and the load files next to it. An unreadable file is reported as a validation error. */
export function readScenario(file: string): ParsedScenario {
  const readBeside = (name: string, source: FileSource) => {
    try {
      return readTextFile(join(dirname(file), name), source);
    } catch (error) {
      if (error instanceof UnreadableFile) throw error;
      return null;
    }
  };
  try {
    return parseScenario(readTextFile(file, { file, bytesMax: scenarioLimits.bytes }), file, { readBeside });
  } catch (error) {
    if (error instanceof UnreadableFile) return { ok: false, errors: [error.problem] };
    const { code, message } = error as NodeJS.ErrnoException;
    if (code === undefined) throw error;
    const hint = t`check the path and its permissions`;
    return {
      ok: false,
      errors: [{ code: 'FILE_UNREADABLE', message: t`cannot be read: ${message}`, where: file, hint }],
    };
  }
}
