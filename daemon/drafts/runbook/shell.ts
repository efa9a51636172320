import type { RunbookCodeLine } from './markdown.ts';

export interface RunbookCommand {
  readonly line: number;
  /** The whole line as it was written, without its prompt. */
  readonly source: string;
  /** The command's words, with the runbook's variables expanded and prefixes such as `sudo` removed. */
  readonly words: readonly string[];
  /** The shell operator before the command: `&&`, `||`, `|`, `;`, or none. */
  readonly after: string;
  /** The comment at the end of the command's line. */
  readonly comment: string;
  /** True if the command is inside a loop or an `if`, or its line cannot be parsed. */
  readonly isScripted: boolean;
  /** The words that a shell would change or act on: an unknown variable, a substitution or a redirection. */
  readonly unresolved: readonly string[];
}

const prompt = /^(?:[$%❯➜#]|\[?[\w.-]+@[\w.-]+[^$#]{0,80}[$#]|PS [^>]{0,80}>)\s+/;
const token =
  /\s*(?:(#.*)|(&&|\|\||[|;])|((?:"(?:\\.|[^"\\])*"|'[^']*'|\$\((?:[^()]|\([^()]*\))*\)|\{\{[^{}]*\}\}|<[\p{L}][\p{L}\p{N} _./-]*>|\\.|&(?!&)|[^\s|;&"'\\])+))/uy;
const quotedParts = /"((?:\\.|[^"\\])*)"|'([^']*)'|((?:\\.|[^"'])+)/g;
const opens = /^(if|for|while|until|case|function)$|\(\)$/;
const closes = /^(fi|done|esac|\})$/;
const lineLengthMax = 2_000;

/** Reads the commands of a runbook in order, remembering the variables that it sets. */
export class RunbookShellParser {
  readonly #variables = new Map<string, string>();
  #depth = 0;

  /**
   * Parses code lines into commands. If some lines start with a shell prompt, the lines without one are skipped as
   * output.
   */
  commandsIn(code: readonly RunbookCodeLine[]): RunbookCommand[] {
    const lines = joined(code);
    const hasPrompts = lines.some(({ text }) => prompt.test(text) && !text.startsWith('#'));
    const header = lines.findIndex(({ text }) => /^[A-Z][A-Z -]+ {2,}[A-Z]/.test(text));
    const typed = hasPrompts
      ? lines.filter(({ text }) => prompt.test(text))
      : lines.slice(0, header < 0 ? undefined : header);
    return typed.flatMap(({ line, text }) => this.#commandsOf(line, text));
  }

  #commandsOf(line: number, text: string): RunbookCommand[] {
    const source = text.replace(prompt, '');
    const split = source.length > lineLengthMax ? null : splitLine(source.replace(/[“”]/g, '"').replace(/[‘’]/g, "'"));
    const { comment = '', parts = [{ after: '', words: source.split(' ', 8) }] } = split ?? {};
    return parts.flatMap(({ after, words: raw }) => {
      const first = raw[0] ?? '';
      if (opens.test(first)) this.#depth += 1;
      if (closes.test(first)) this.#depth = Math.max(0, this.#depth - 1);
      const words = this.#withoutPrefix(raw.map((word) => this.#expanded(word)));
      // Also flag a line that starts with `#`: it is unclear whether that is a root prompt or a commented-out command.
      const isScripted = split === null || this.#depth > 0 || text.startsWith('#');
      const inner = raw.flatMap((word) => (word.startsWith("'") ? [] : [...word.matchAll(/\$\((.*)\)/g)]));
      const nested = inner.flatMap(([, command]) => this.#commandsOf(line, command!));
      const unresolved = raw.filter((word) => this.#needsShell(word)).map((word) => this.#expanded(word));
      const own = words.length === 0 ? [] : [{ line, source, words, after, comment, isScripted, unresolved }];
      return [...nested.map((one) => ({ ...one, source, after: '$(', isScripted: true })), ...own];
    });
  }

  #filled(text: string): string {
    return text.replace(
      /(?<!\\)\$(?:\{(\w+)\}|(\w+))/g,
      (whole, braced, bare) => this.#variables.get(braced ?? bare) ?? whole,
    );
  }

  #expanded(word: string): string {
    return word
      .replace(
        quotedParts,
        (_, double, single, bare) =>
          single ?? this.#filled(double ?? bare).replace(double === undefined ? /\\(.)/g : /\\([$`"\\])/g, '$1'),
      )
      .slice(0, lineLengthMax);
  }

  #needsShell(word: string): boolean {
    return [...word.matchAll(quotedParts)].some(([, double, , bare]) => {
      const text = this.#filled(double ?? bare ?? '').replace(/\\./g, '');
      return /\$[\w{($@?]|`/.test(text) || (bare !== undefined && /[<>\s]|^~|[&$]$|\{.*(,|\.\.).*\}/.test(text));
    });
  }

  #withoutPrefix(all: readonly string[]): string[] {
    const start = all.findIndex(
      (word) => !/^(sudo|export|env|time|then|else|do|if|fi|done|esac|[!{}]|\w+=.*)$/s.test(word),
    );
    if (start >= 0) return [all[start]!.replace(/^(\/usr(\/local)?\/|\/|\.\/)?s?bin\//, ''), ...all.slice(start + 1)];
    for (const [, name, value] of all.map((word) => /^(\w+)=(.*)$/s.exec(word) ?? []))
      if (name !== undefined) this.#variables.set(name, this.#depth > 0 ? `$${name}` : value!);
    return [];
  }
}

/** Continuation lines are joined, and the body of a here-document is left out. */
function joined(code: readonly RunbookCodeLine[]): RunbookCodeLine[] {
  const lines: RunbookCodeLine[] = [];
  let end: string | undefined;
  for (const { line, text } of code) {
    const last = lines.at(-1);
    if (end !== undefined) end = text === end ? undefined : end;
    else {
      if (last !== undefined && /(\\|&&|\|)$/.test(last.text.slice(-2)))
        lines[lines.length - 1] = {
          line: last.line,
          text: `${last.text.replace(/\\$/, '').trimEnd()} ${text.replace(/^> /, '')}`,
        };
      else if (last !== undefined && endsInQuote(last.text))
        lines[lines.length - 1] = { line: last.line, text: `${last.text}\n${text}` };
      else lines.push({ line, text });
      end = /<<-?\s?['"]?(\w+)/.exec(text)?.[1];
    }
  }
  return lines;
}

/** Whether a flag's value, such as a query, goes on in the next line. An apostrophe in output does not count. */
function endsInQuote(text: string): boolean {
  return text.length < lineLengthMax && / --?[\w-]+[ =]("[^"]*|'[^']*)$/.test(text) && splitLine(text) === null;
}

/** Splits a shell line into commands. Returns null if a quote is not closed. */
function splitLine(text: string): { parts: { after: string; words: string[] }[]; comment: string } | null {
  const parts = [{ after: '', words: [] as string[] }];
  for (let at = 0; at < text.length;) {
    token.lastIndex = at;
    const [whole, comment, operator, word] = token.exec(text) ?? [];
    if (whole === undefined) return null;
    if (comment !== undefined) return { parts, comment: comment.replace(/^#+\s*/, '') };
    if (operator !== undefined) parts.push({ after: operator, words: [] });
    else if (!/^(\d?>&\d|[\d&]?>\/dev\/null)$/.test(word!)) parts.at(-1)!.words.push(word!);
    at += whole.length;
  }
  return { parts, comment: '' };
}
