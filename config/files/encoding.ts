import { isUtf8 } from 'node:buffer';
import { legacyHookDecode, normalizeEncoding } from '@exodus/bytes/encoding.js';
import { t } from '../../model/messages/language.ts';
import { type FileSource, UnreadableFile } from './unreadable-file.ts';

/** The names that Windows gives to code pages, where the WHATWG Encoding Standard has other labels. */
const codePages = new Map(
  Object.entries({ cp874: 'windows-874', cp932: 'shift_jis', cp936: 'gbk', cp949: 'euc-kr', cp950: 'big5' }),
);

/**
 * Decodes a user's file by its byte order mark, or else in the encoding that the user named, or else as UTF-8.
 * @throws UnreadableFile
 */
export function decodeText(bytes: Buffer, source: FileSource): string {
  const { file, encoding = 'UTF-8', isLog, skipInvalid, formatOption } = source;
  const refusal = (where: string, message: string) => {
    const hints = [
      formatOption
        ? t`save it as UTF-8, or name its encoding, such as ${formatOption('encoding', 'cp949')}`
        : t`save it as UTF-8`,
      ...(isLog && formatOption ? [t`to leave out damaged lines, add ${formatOption('skipInvalid')}`] : []),
    ];
    return new UnreadableFile({ code: 'FILE_ENCODING', message, where, hint: hints.join('; ') });
  };
  const label = normalizeEncoding(codePages.get(encoding.toLowerCase()) ?? encoding);
  if (label === null) throw refusal(file, t`the encoding ${encoding} is unknown`);
  const decoded = legacyHookDecode(bytes, label);
  const text = isLog ? decoded.replace(/\0{4,}/g, '') : decoded;
  // The decoder writes U+FFFD for an invalid byte. NUL is valid, but text does not have it in every other place.
  const invalid = label === 'utf-8' && isUtf8(bytes) ? /\0.\0/ : /\0.\0|\uFFFD/;
  const at = text.search(invalid);
  if (at < 0) return text;
  if (isLog && skipInvalid) return text.replace(/.+/g, (line) => (invalid.test(line) ? '' : line));
  throw refusal(`${file}:${text.slice(0, at).split(/\r\n|\r|\n/).length}`, t`is not valid ${encoding}`);
}
