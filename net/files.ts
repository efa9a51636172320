import { readFile } from 'node:fs/promises';
import { decodeText } from '../config/files/encoding.ts';
import { UnreadableFile } from '../config/files/unreadable-file.ts';
import { t } from '../model/messages/language.ts';
import { learnSettingSecrets } from '../model/secrets/learn-secrets.ts';
import { OutboundError } from './error.ts';

/** @param setting the key that names the file */
export async function readSettingFile(path: string, setting: string): Promise<string> {
  try {
    const text = decodeText(await readFile(path), { file: path });
    learnSettingSecrets(setting.replace(/File$/, ''), text);
    return text;
  } catch (error) {
    if (error instanceof UnreadableFile)
      throw new OutboundError('file', `${error.message}; ${error.problem.hint}`, { setting });
    const { code, message } = error as NodeJS.ErrnoException;
    throw new OutboundError('file', t`${path} cannot be read (${code ?? message})`, { setting });
  }
}

/** Reads a one-line secret for use in a header. Not cached, because secrets are rotated. */
export async function readSecretFile(path: string, setting: string): Promise<string> {
  const text = (await readSettingFile(path, setting)).trim();
  if (/^[\x20-\x7e]+$/.test(text)) return text;
  throw new OutboundError('file', t`${path} must hold one line of ASCII`, { setting });
}
