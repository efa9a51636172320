import { posix } from 'node:path';
import { hunksBetween } from '../../../model/collections/hunks.ts';
import { phrase } from '../../../model/messages/language.ts';
import { redactedFileLines } from '../../../model/secrets/file-lines.ts';
import { upstreamDirective } from '../../../model/secrets/names.ts';
import type { PatchToJudge } from './changed-values.ts';
import { systemPath } from './config-bounds.ts';
import { type FileSetting, settingsReaderFor, splitsDirective } from './file-settings.ts';
import { isCount, problemOfName, problemOfValue, settingProblems, wordsOf } from './setting-bounds.ts';

const problems = {
  many: phrase('at most 10 lines of a file may change'),
  structure: phrase('it changes a block, an escape or a quotation, and with it the meaning of other lines'),
  files: phrase('it may move or replace data, or expose or overwrite files'),
};

const linesMax = 10;

/** Directives whose danger the names of variables do not cover. */
const refusedDirectives: readonly (readonly [words: RegExp, problem: string])[] = [
  [
    /_(include\w*|import|load_?(module|file)|librar(y|ies)|lib|program|run|shell|lua|perl|js|ssi|init|env|jit_provider|wsrep|(fastcgi|uwsgi|scgi)_param)_/,
    settingProblems.executed,
  ],
  [
    /_(secure|infile|ident|krb|skip_g\w*|satisfy|internal|limit_except|real_ip|require|permissions|privileges|unixsocketperm|return|rewrite|if|map|geo|set(?!_header)|http_(request|access))_/,
    settingProblems.credential,
  ],
  [
    /^_dir_$|_(datad\w*|basedir|data_(dir|directory)|(log|home)_dirs?|db_?path|(db|append)(file|dir)name|replicaof|slaveof|conninfo|force_recovery|autoindex|dav|proxy_store)_/,
    problems.files,
  ],
];
const webRoot = /^\/(var\/www|usr\/share|srv)(\/[\w-][\w.-]*)*\/?$/;

/** Judges an edit of a file by the settings that differ and the sections that they lie in. */
export function problemOfFileEdit(was: string, is: string, patch: PatchToJudge): string | null {
  if (was.startsWith('#!') || is.startsWith('#!')) return settingProblems.executed;
  const problem = problemOfLines(was, is);
  if (problem !== null) return problem;
  const read = settingsReaderFor(was);
  const old = read(was);
  // An address in a comment is not one that the file already uses.
  const inUse = { ...patch, before: { settings: old.map(({ text }) => text) } };
  const found = hunksBetween(old, read(is)).flatMap(({ removed, added }) => [
    ...removed.map((setting) => problemOfSetting(setting, inUse)),
    ...added.map((setting) => problemOfSetting(setting, inUse) ?? problemOfPaths(setting)),
  ]);
  return found.find(Boolean) ?? (splitsDirective(was, is) ? problems.structure : null);
}

function problemOfLines(was: string, is: string): string | null {
  const hunks = hunksBetween(was.split('\n'), is.split('\n'));
  const [removed, added] = [hunks.flatMap((hunk) => hunk.removed), hunks.flatMap((hunk) => hunk.added)];
  if (Math.max(removed.length, added.length) > linesMax) return problems.many;
  const hasSecret = (lines: string[], file: string) => !new Set(lines).isSubsetOf(new Set(redactedFileLines(file)));
  if (hasSecret(removed, was) || hasSecret(added, is)) return settingProblems.credential;
  // A template expands even its comments.
  if (added.some((line) => /\$\(|\{[{%]|<[%?]/.test(line))) return settingProblems.executed;
  return added.some((line) => /\\|(?!\t|\r$)[\p{C}\p{Zl}\p{Zp}]/u.test(line)) ? problems.structure : null;
}

const partsOf = (text: string) => {
  const [, name = '', value = ''] =
    /^(?:[-!#<"' ]*([a-z_][\w.-]*)["']?(?:[ =>]+|:(?![/\d]) ?|$))?(.*)$/is.exec(text) ?? [];
  return { name, value };
};

/** Many programs ignore case, so `ReQuIrEpAsS` is judged in lower case too. */
function problemOfDirective(name: string): string | null {
  const found = [name, name.toLowerCase()]
    .map(wordsOf)
    .map((words) => problemOfName(`file${words}`) ?? refusedDirectives.find(([pattern]) => pattern.test(words))?.[1]);
  return found.find(Boolean) ?? null;
}

function problemOfSetting({ text, within }: FileSetting, patch: PatchToJudge): string | null {
  const unquoted = text.replace(/"[^"]*"|'[^']*'/g, '');
  if (/["'{}]|\/\*|\*\/|<!--|-->/.test(unquoted)) return problems.structure;
  const ofSection = within.map((header) => problemOfDirective(`${header} section`)).find(Boolean);
  if (ofSection) return ofSection;
  const { name, value } = partsOf(text);
  if (isCount(name, value)) return null;
  if (upstreamDirective.test(name) && !text.includes('='))
    return /[$;\s]|unix:/.test(value) ? settingProblems.address : problemOfValue(name, '', value, patch);
  // A bare word may be a switch or, in a list, a host.
  const problem = problemOfDirective(name || text) ?? problemOfValue(name, '', value || text, patch);
  // The syntax of the file is a guess, so what follows a semicolon may be a further directive.
  return problem ?? (/; ?\S/.test(unquoted) ? problems.structure : null);
}

function problemOfPaths({ text }: FileSetting): string | null {
  const { name, value } = partsOf(text);
  if (/^(root|alias|documentroot)$/i.test(name)) return webRoot.test(value) ? null : problems.files;
  const paths = value
    .split(/[ "',=]/)
    .filter((word) => word.startsWith('/') && !/^\/dev\/(std(out|err)|null)$/.test(word));
  return value.includes('../') || paths.some((path) => systemPath.test(posix.resolve(path))) ? problems.files : null;
}
