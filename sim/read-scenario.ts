import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { t } from '../model/words/language.ts';
import { type ParsedScenario, parseScenario } from './scenario.ts';

/** Reads a scenario with the load files that stand beside it; a file that cannot be read is a mistake like any other. */
export function readScenario(file: string): ParsedScenario {
  const readBeside = (name: string) => {
    try {
      return readFileSync(join(dirname(file), name), 'utf8');
    } catch {
      return null;
    }
  };
  try {
    return parseScenario(readFileSync(file, 'utf8'), file, { readBeside });
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    if (code === undefined) throw error;
    const hint = t`check the path and its permissions`;
    return {
      ok: false,
      errors: [{ code: 'FILE_UNREADABLE', message: t`cannot be read: ${message}`, where: file, hint }],
    };
  }
}
