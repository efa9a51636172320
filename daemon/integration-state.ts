import { readFileSync } from 'node:fs';
import { gunzipSync, gzipSync } from 'node:zlib';
import type { IntegrationStateStore } from '../agent/ports.ts';
import { replaceWholeFile } from '../config/files/replace-file.ts';
import { integrationStateFormat } from '../config/state-files.ts';
import { isPlainMap } from '../model/collections/plain-map.ts';
import { seal, stateKeyOf, unseal } from '../stores/seal.ts';

/**
 * Persists an integration's state across restarts. All integrations share one file that only its owner can read.
 * @param name the integration's name
 */
export function openIntegrationState(
  file: string,
  name: string,
  onProblem: (problem: string) => void,
): IntegrationStateStore {
  return {
    read: () => readAll(file, onProblem)[name] ?? null,
    write(value) {
      try {
        replaceWholeFile(
          file,
          JSON.stringify({ $format: integrationStateFormat, ...readAll(file, onProblem), [name]: value }),
        );
      } catch (error) {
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
    // Omit the parser's message: it quotes the file, which contains secrets.
    if (code !== 'ENOENT') onProblem(`${file} cannot be read (${code ?? 'invalid JSON'}); starting with empty state`);
    return {};
  }
}

/**
 * Encrypts what an integration stores, because settings hold credentials. A value that an earlier release stored in the
 * clear is read as it is.
 * @param secret returns the content of `name-key`
 */
export function sealedState(
  store: IntegrationStateStore,
  secret: () => Buffer,
  onProblem: (problem: string) => void,
): IntegrationStateStore {
  let key: Buffer | undefined;
  const keyOf = () => (key ??= stateKeyOf(secret(), 'state directory'));
  return {
    read() {
      const value = store.read();
      if (!isPlainMap(value) || typeof value.$sealed !== 'string') return value;
      try {
        return JSON.parse(String(gunzipSync(unseal(keyOf(), Buffer.from(value.$sealed, 'base64')))));
      } catch {
        onProblem('its stored state cannot be decrypted with this name-key; starting with empty state');
        return null;
      }
    },
    write(value) {
      try {
        store.write({ $sealed: seal(keyOf(), gzipSync(JSON.stringify(value), { level: 1 })).toString('base64') });
      } catch (error) {
        onProblem(`cannot save the state of the integration for the next start: ${(error as Error).message}`);
      }
    },
  };
}
