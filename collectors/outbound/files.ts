import { readFile } from 'node:fs/promises';
import { t } from '../../model/words/language.ts';
import { OutboundError } from './error.ts';

/** @param setting the key that names the file */
export function readText(path: string, setting: string): Promise<string> {
  return readFile(path, 'utf8').catch(({ code }: NodeJS.ErrnoException) => {
    throw new OutboundError('file', t`${path} cannot be read (${code})`, { setting });
  });
}

/** One line that goes into a header, read again each time because secrets are rotated. */
export async function readSecret(path: string, setting: string): Promise<string> {
  const text = (await readText(path, setting)).trim();
  if (/^[\x20-\x7e]+$/.test(text)) return text;
  throw new OutboundError('file', t`${path} must hold one line of ASCII`, { setting });
}
