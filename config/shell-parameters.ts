/* Checks how a shell script uses the parameters that are passed to it as arguments. */

const shell = /^(ba|da|a|z|k)?sh$/;

/** The script of `sh -c SCRIPT NAME ARGUMENT...`, and the index of the argument that it reads as `$0`. */
function scriptIn(words: readonly (string | null)[]): { script: string; zeroAt: number } | null {
  const at = words.findIndex(
    (word, index) => /^-[a-z]*c$/.test(word ?? '') && shell.test(words[index - 1]?.split('/').at(-1) ?? ''),
  );
  const script = words[at + 1];
  return at < 0 || typeof script !== 'string' ? null : { script, zeroAt: at + 2 };
}

/** After these, a word is code. */
const beforeCode = /(^|[\s;&|(])(-[a-zA-Z]*[ceE]|-{0,2}eval|--command|--execute|echo|printf( \S+)?|<<<)[\s=]*$/;

/**
 * Whether a script could make the value of this argument part of a query or of another script. A name is harmless as a word
 * of its own, such as `"$1"`, `node="$1"` as an argument or `"/data/$1"`, and as the whole of a string literal in SQL.
 * @param words the command, with null for each parameter
 */
export function isPastedIntoCode(words: readonly (string | null)[], index: number): boolean {
  const found = scriptIn(words);
  if (found === null || index < found.zeroAt) return false;
  // The shell does not expand what is in single quotes, such as the `$1` of an awk program.
  const script = found.script.replace(/"(?:[^"\\]|\\.)*"|'[^']*'/g, (quoted) =>
    quoted.startsWith("'") ? "''" : quoted,
  );
  const position = index - found.zeroAt;
  // These hide which argument goes where.
  if (/\$\{?[@*]|\b(shift|eval)\b|\bfor \w+ *(;|do\b)/.test(script)) return true;
  return script
    .matchAll(new RegExp(`\\$(${position}|\\{${position}\\b[^}]*\\})`, 'g'))
    .some(({ 0: use, index: at }) => {
      const [before, after] = [script.slice(0, at), script.slice(at + use.length)];
      if (before.endsWith("'") && after.startsWith("'") && isInDoubleQuotes(before)) return false;
      const [, opening] = /(?<=^|[\s;&|(])([\w./=:@-]*"[\w./=:@-]*)$/.exec(before) ?? [];
      if (opening === undefined || !isInDoubleQuotes(before) || !/^[\w./:@-]*"([\s;&|)]|$)/.test(after)) return true;
      const earlier = before.slice(0, -opening.length);
      const isAssignment = /^\w+=/.test(opening) && /(^|[;&|(\n]|\b(then|do|else|export|local))\s*$/.test(earlier);
      return (
        isAssignment || beforeCode.test(earlier) || beforeCode.test(earlier + opening.slice(0, opening.indexOf('"')))
      );
    });
}

const isInDoubleQuotes = (before: string): boolean => before.replace(/\\./g, '').split('"').length % 2 === 0;
