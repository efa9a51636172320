import { readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import type { Kept } from '../agent/ports.ts';
import { keptFormat } from '../config/state-files.ts';

/**
 * Keeps what integrations want to know after the next start, all in one file that only its owner can read.
 * @param name of the integration
 */
export function keptIn(file: string, name: string, onProblem: (problem: string) => void): Kept {
  return {
    read: () => readAll(file, onProblem)[name] ?? null,
    write(value) {
      const fresh = `${file}.new`;
      try {
        writeFileSync(fresh, JSON.stringify({ $format: keptFormat, ...readAll(file, onProblem), [name]: value }), {
          mode: 0o600,
        });
        renameSync(fresh, file);
      } catch (error) {
        rmSync(fresh, { force: true });
        onProblem(`cannot save the state of the integration for the next start: ${(error as Error).message}`);
      }
    },
  };
}

function readAll(file: string, onProblem: (problem: string) => void): Readonly<Record<string, unknown>> {
  try {
    return JSON.parse(readFileSync(file, 'utf8'));
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    // What a parser says of a broken file quotes it, and secrets stand there.
    if (code !== 'ENOENT') onProblem(`${file} cannot be read (${code ?? 'invalid JSON'}); starting with empty state`);
    return {};
  }
}
