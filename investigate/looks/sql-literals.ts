export type SqlDialect = 'postgresql' | 'mysql';

/** An opening quote or comment without its end takes the rest, because servers cut long statements. */
const token =
  /'(?:[^']|'')*'?|"(?:[^"]|"")*"?|`[^`]*`?|\$([\p{L}_][\p{L}\d_]*)?\$.*?(?:\$\1\$|$)|\/\*.*?(?:\*\/|$)|--[^\n]*|#[^\n]*|\$\d+|\d[\w.]*|[\p{L}_][\p{L}\d_$]*/gsu;

/** Replaces the strings and numbers of a statement by `?`, and removes its comments. */
export function withoutLiterals(statement: string, dialect: SqlDialect): string {
  let [result, end] = ['', 0];
  for (const { 0: text, index } of statement.matchAll(token)) {
    result += statement.slice(end, index);
    end = index + text.length;
    // Where such a string or comment ends depends on the server's settings, so nothing after it is shown.
    const isAmbiguous = /^['"].*\\|^\/\*.*\/\*/s.test(text) || (dialect === 'postgresql' && text.startsWith('#'));
    if (isAmbiguous) return tidy(`${result}? …`);
    const isName = /^([\p{L}_`]|\$\d)/u.test(text) || (dialect === 'postgresql' && text.startsWith('"'));
    result += isName ? text : /^(\/\*|--|#)/.test(text) ? ' ' : '?';
  }
  return tidy(result + statement.slice(end));
}

const tidy = (text: string): string =>
  text
    .replace(/\s+/g, ' ')
    .replace(/\?(, ?\?){3,}/g, '?, …')
    .trim();
