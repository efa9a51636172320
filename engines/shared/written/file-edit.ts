import { isUtf8 } from 'node:buffer';
import { hash } from 'node:crypto';
import { posix } from 'node:path';
import { phrase } from '../../../model/messages/language.ts';
import { restoresFile } from '../../../model/plans/prepared-steps.ts';
import type { PreparedSetting, SettingEdit } from '../../../model/plans/written-repair.ts';
import { whyNotShown } from '../../../model/refusals/shown-text.ts';
import { refusalOfLabelIn } from '../../../model/refusals/written-text.ts';
import { withoutAddresses } from '../../../model/secrets/addresses.ts';
import { redactedFileLines } from '../../../model/secrets/file-lines.ts';
import { learnSettingSecrets } from '../../../model/secrets/learn-secrets.ts';
import { withoutConfigSecrets } from '../../../model/secrets/secret-patterns.ts';
import { refusedStep, throwIfRefused } from './refused-step.ts';
import { fileEditRunsCode } from './runs-code.ts';
import { settingDiff } from './setting-diff.ts';

export type FileEdit = Extract<SettingEdit, { readonly kind: 'file' }>;

/** Linux passes at most 128 KiB to a process in one variable. */
const editedFileBytesMax = 120 * 1_024;

export const fileProblems = {
  path: phrase('The path of a file must be absolute, as the container sees it, and hold only visible characters'),
  credentials: phrase('{0} may hold credentials, so it is neither read nor edited. A person must change it'),
  notText: phrase('{0} is not a UTF-8 text file of at most 120 KiB. Use a command'),
  absent: phrase('The text to replace does not occur in {0}. Copy it exactly, with its indentation'),
  noEarlier: phrase('No earlier text of {0} is on record. Name the text to replace, or undo its change'),
  repeated: phrase('The text to replace occurs more than once in {0}. Include a neighbouring line'),
  hidden: phrase('The edit of {0} touches a secret or an IP address, which a diff cannot show. Leave that part alone'),
};

/** Such a file may hold a secret with nothing around it by which the redactor would know. */
const credentialFile =
  /secret|credential|passw|token|shadow|\/\.(ssh|gnupg|aws|kube|docker)\/|\.(key|pem|p12|jks|keytab|pgpass|netrc|erlang\.cookie)$|\/id_\w+$|userlist/i;

export const isEditableText = (content: Buffer): boolean =>
  isUtf8(content) && !content.includes(0) && content.length <= editedFileBytesMax;

export const isEditableFile = (path: string, content: Buffer): boolean =>
  !credentialFile.test(path) && isEditableText(content);

/** @returns the path without `.` and `..` */
export function editablePathOf(path: string): string {
  if (!path.startsWith('/') || whyNotShown(path) !== null) throw refusedStep('WRITTEN_INVALID', fileProblems.path);
  const clean = posix.resolve(path);
  if (credentialFile.test(clean)) throw refusedStep('WRITTEN_NOT_SHOWN', fileProblems.credentials, clean);
  return clean;
}

const digestOf = (text: string): string => hash('sha256', text).slice(0, 16);
const withEndings = (text: string, ending: string): string => text.replace(/\r?\n/g, ending);
const spliced = (text: string, at: number, old: string, next: string): string =>
  text.slice(0, at) + next + text.slice(at + old.length);

const shownTextOf = (text: string): string =>
  redactedFileLines(withEndings(text, '\n'), (part) => withoutAddresses(withoutConfigSecrets(part))).join('\n');

/** How a line ends, counted from 0. A last line without an ending goes by the one before it. */
function endingAt(line: number, text: string): string {
  const endings = text.match(/\r?\n/g) ?? [];
  return endings[line] ?? endings.at(-1) ?? '\n';
}

function onlyPlaceOf(part: string, text: string, path: string): number {
  const at = part === '' ? -1 : text.indexOf(part);
  if (at < 0) throw refusedStep('WRITTEN_INVALID', fileProblems.absent, path);
  if (text.includes(part, at + 1)) throw refusedStep('WRITTEN_INVALID', fileProblems.repeated, path);
  return at;
}

type PreparedFileEdit = Pick<PreparedSetting, 'edit' | 'previous' | 'diff' | 'revision' | 'runsCode'> & {
  readonly line: number;
};

/** The texts that a file has had, without redaction, newest first. */
type KnownTexts = readonly string[];

/** The earlier text is the owner's own, so it may differ in lines that the diff can only show masked. */
function prepareRestore(edit: FileEdit, text: string, [present, earlier]: KnownTexts): PreparedFileEdit {
  if (present !== text || earlier === undefined)
    throw refusedStep('WRITTEN_INVALID', fileProblems.noEarlier, edit.path);
  for (const one of [text, earlier]) learnSettingSecrets(posix.basename(edit.path), one);
  const real = { before: text.split(/\r?\n/), after: earlier.split(/\r?\n/) };
  const diff = settingDiff(shownTextOf(text).split('\n'), shownTextOf(earlier).split('\n'), real);
  return {
    edit,
    previous: null,
    diff,
    revision: `${digestOf(text)}-${digestOf(earlier)}`,
    runsCode: fileEditRunsCode(edit.path, earlier, diff),
    line: real.after.findIndex((line, index) => line !== real.before[index]) + 1 || real.after.length,
  };
}

/**
 * Applies an edit to a file in memory. Its diff is that of the redacted file, so it is refused unless it changes the
 * redacted file exactly as it changes the real one.
 * @param text the unredacted file
 */
export function prepareFileEdit(given: FileEdit, text: string, known: KnownTexts = []): PreparedFileEdit {
  if (restoresFile(given)) return prepareRestore(given, text, known);
  const { path } = given;
  const [before, after] = [withEndings(given.before, '\n'), withEndings(given.after, '\n')];
  throwIfRefused(refusalOfLabelIn(`${before}\n${after}`));
  learnSettingSecrets(posix.basename(path), text);
  // The redacted file is searched first, so that the answer never tells whether a guess matches a secret.
  const shown = shownTextOf(text);
  const shownAt = onlyPlaceOf(before, shown, path);
  const ending = endingAt(shown.slice(0, shownAt).split('\n').length - 1, text);
  const at = onlyPlaceOf(withEndings(before, ending), text, path);
  const edited = spliced(text, at, withEndings(before, ending), withEndings(after, ending));
  if (Buffer.byteLength(edited) > editedFileBytesMax) throw refusedStep('WRITTEN_INVALID', fileProblems.notText, path);
  const shownEdited = spliced(shown, shownAt, before, after);
  if (shownTextOf(edited) !== shownEdited) throw refusedStep('WRITTEN_NOT_SHOWN', fileProblems.hidden, path);
  const diff = settingDiff(shown.split('\n'), shownEdited.split('\n'));
  return {
    edit: { kind: 'file', path, before, after },
    previous: null,
    diff,
    revision: [digestOf(text), digestOf(edited), at].join('-'),
    runsCode: fileEditRunsCode(path, text, diff),
    line: text.slice(0, at).split('\n').length,
  };
}

/** The file as it is before or after an edit, given either of the two; null if it has changed in another way. */
export function fileAtSide(
  text: string,
  edit: FileEdit,
  revision: string,
  side: 'before' | 'after',
  known: KnownTexts = [],
): string | null {
  const [before, after, at] = revision.split('-');
  const [digests, other] = [{ before, after }, side === 'after' ? 'before' : 'after'] as const;
  if (digestOf(text) === digests[side]) return text;
  if (digestOf(text) !== digests[other]) return null;
  const results = restoresFile(edit)
    ? known
    : ['\n', '\r\n'].map((ending) =>
        spliced(text, Number(at), withEndings(edit[other], ending), withEndings(edit[side], ending)),
      );
  return results.find((result) => digestOf(result) === digests[side]) ?? null;
}
