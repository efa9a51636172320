/*
 * Splits a runbook into blocks. It is laxer than CommonMark on purpose: runbooks have "Step 1:" lines, bold lines for
 * headings, and fences that belong to a list item without being indented under it.
 */

export interface RunbookCodeLine {
  readonly line: number;
  readonly text: string;
}

export interface RunbookBlock {
  readonly line: number;
  /**
   * The kind of Markdown block. `step` is a heading or line such as "Step 2". `code` is a group of lines in a code
   * fence, and its `text` is the shell comment above them.
   */
  readonly form: 'step' | 'numbered' | 'bullet' | 'paragraph' | 'row' | 'code';
  text: string;
  readonly code: RunbookCodeLine[];
  /** Language tag of a code fence. */
  readonly language: string;
  /** Enclosing headings, outermost first, without the title. */
  readonly headings: readonly string[];
  readonly parent: RunbookBlock | null;
  readonly children: RunbookBlock[];
}

export interface RunbookOutline {
  readonly title: string | null;
  /** Blocks in file order. */
  readonly blocks: readonly RunbookBlock[];
}

const stepLabel = /^(?:(?:step|phase|단계)\s?#?\d{1,3}[a-z]?\b|\d{1,3}\s?단계)[\s.:)–—-]*/i;
/** Three bare digits are a status code, as in "502 from the proxy". */
const numberLabel = /^(?!\d{3}\s)(?:\d{1,3}(?:\.\d{1,3}){0,3}[.)]?|[①-⑳])\s+/;
const listItem =
  /^(\s*)([-*+•]|\d{1,3}(?:\.\d{1,3})*[.)]|\(\d{1,3}\)|[a-z가나다라][.)]|[①-⑳])(?:\s+(?:\[[ xX]\]\s+)?(.*))?$/;
const fenceStart = /^(\s*)(`{3,}|~{3,})\s*\{?\.?([\w-]*)[^`]*$/;
const depthMax = 12;

/**
 * Parses a Markdown runbook into its title and blocks.
 * @param isSection whether a heading names a runbook section, even if it is numbered like "2. Rollback"
 */
export function parseRunbookOutline(text: string, isSection: (heading: string) => boolean): RunbookOutline {
  const blank = (found: string) => found.replace(/[^\n]/g, '');
  const lines = text
    .replace(/\r\n?/g, '\n')
    .replace(/^---\n[\s\S]*?\n---\n/, blank)
    .replace(/<!--[\s\S]*?(-->|$)/g, blank)
    .split('\n')
    .map((line) => line.replace(/[\t\u0085\u00a0\u2028\u2029\u3000]/g, '    ').trimEnd());
  const reader = new Reader(isSection);
  for (let index = 0; index < lines.length;) index += reader.read(lines, index);
  return { title: reader.title, blocks: reader.blocks };
}

const unquoted = (line: string) => line.replace(/^(\s*)(?:> ?)+/, '$1');
const indentOf = (line: string) => line.length - line.trimStart().length;

/** Strips emphasis and leading emoji. */
function plain(text: string): string {
  return text
    .replace(/\*\*/g, '')
    .replace(/^[^\p{L}\p{N}`$~[<#./]+/u, '')
    .trim();
}

class Reader {
  title: string | null = null;
  readonly blocks: RunbookBlock[] = [];
  #headings: { level: number; text: string; step: RunbookBlock | null }[] = [];
  /** The list items and introductory paragraphs that enclose the current line, outermost first. */
  #open: { indent: number; block: RunbookBlock }[] = [];
  /** The block that the next line of text continues. */
  #last: RunbookBlock | null = null;
  /** The block that the next code fence belongs to. */
  #lead: RunbookBlock | null = null;
  readonly #isSection: (heading: string) => boolean;

  constructor(isSection: (heading: string) => boolean) {
    this.#isSection = isSection;
  }

  /** @returns the number of lines consumed */
  read(lines: readonly string[], index: number): number {
    const [text, line] = [unquoted(lines[index]!), index + 1];
    const item = listItem.exec(text);
    const isRule = /^\s*([-*_=] ?){3,}$/.test(text);
    if (text.trim() === '' || isRule) this.#last = null;
    else if (fenceStart.test(text)) return this.#fence(lines, index, text);
    else if (this.#heading(text, lines[index + 1] ?? '', line)) this.#last = null;
    else if (item !== null) {
      const rest = item[3] ?? '';
      const isFence = fenceStart.test(rest);
      this.#item(item[1]!.length, /^[-*+•]$/.test(item[2]!) ? 'bullet' : 'numbered', isFence ? '' : rest, line);
      if (isFence) return this.#fence(lines, index, rest);
    } else this.#text(text, line);
    return 1;
  }

  #add(
    form: RunbookBlock['form'],
    text: string,
    line: number,
    parent: RunbookBlock | null,
    language = '',
  ): RunbookBlock {
    const headings = this.#headings.filter(({ step }) => step === null).map((one) => one.text);
    const block: RunbookBlock = { line, form, text, code: [], language, headings, parent, children: [] };
    parent?.children.push(block);
    this.blocks.push(block);
    return block;
  }

  #parent(): RunbookBlock | null {
    return this.#open.at(-1)?.block ?? this.#headings.findLast(({ step }) => step !== null)?.step ?? null;
  }

  #heading(text: string, next: string, line: number): boolean {
    const isBare = this.#last === null && /^\p{L}+:?$/u.test(text) && this.#isSection(text.replace(':', ''));
    const found =
      headingOf(text, this.#last === null ? next : '', this.#open.length > 0) ?? (isBare ? { level: 8, text } : null);
    if (found === null) return false;
    const [level, full] = [found.level, plain(found.text)];
    const name = plain(full.replace(stepLabel, '').replace(numberLabel, '')).replace(/:$/, '');
    const isStep = name !== full.replace(/:$/, '') && (stepLabel.test(full) || !this.#isSection(name));
    this.#headings = this.#headings.filter((one) => one.level < level);
    this.#open = [];
    this.#lead = null;
    const isFirst = this.title === null && this.#headings.length === 0 && this.blocks.length === 0;
    if (isFirst && !isStep && (level === 1 || !this.#isSection(name))) this.title = name;
    else
      this.#headings.push({ level, text: name, step: isStep ? this.#add('step', name, line, this.#parent()) : null });
    return true;
  }

  #item(indent: number, form: RunbookBlock['form'], text: string, line: number): void {
    const before = this.#open.findLast((one) => one.indent === indent)?.block;
    // Bullets that follow a numbered item without an indent are its details.
    const depth = form === 'bullet' && before?.form === 'numbered' ? indent + 0.5 : indent;
    this.#open = this.#open.filter((one) => one.indent < depth).slice(0, depthMax);
    const lead = this.#lead;
    if (this.#open.length === 0 && lead?.form === 'paragraph' && lead.text.endsWith(':') && lead.children.length === 0)
      this.#open.push({ indent: -1, block: lead });
    const block = this.#add(form, plain(text), line, this.#parent());
    this.#open.push({ indent: depth, block });
    [this.#last, this.#lead] = [block, block];
  }

  #text(text: string, line: number): void {
    const [trimmed, indent] = [text.trim(), indentOf(text)];
    const isIndentedCode =
      this.#last === null && indent >= (this.#open.at(-1)?.indent ?? 0) + 4 && /^[a-z./#]/.test(trimmed);
    const continues =
      this.#lead?.children.at(-1)?.code.at(-1)?.line === line - 1 || this.blocks.at(-1)?.code.at(-1)?.line === line - 1;
    if (
      isIndentedCode ||
      (continues && indent >= 4) ||
      /^(\$ |sudo |\.\/|[a-z-]+ [a-z -]*--?[a-z]|(kubectl|[a-z]+-compose|[a-z]+( compose)? exec) )/.test(trimmed)
    ) {
      const group = continues ? this.blocks.at(-1)! : this.#add('code', '', line, this.#lead ?? this.#parent());
      group.code.push({ line, text: trimmed });
      this.#last = null;
    } else if (trimmed.startsWith('|')) {
      this.#add('row', trimmed, line, null);
      this.#last = null;
    } else if (this.#last !== null && !/^\*\*[^*]+(:\*\*|\*\*:)/.test(trimmed))
      this.#last.text += ` ${trimmed.replace(/\*\*/g, '')}`;
    else {
      this.#open = this.#open.filter((one) => one.indent < indent);
      if (this.#open.at(-1)?.indent === -1) this.#open = [];
      this.#last = this.#add('paragraph', plain(trimmed), line, this.#parent());
      this.#lead = this.#last;
    }
  }

  /**
   * Reads a code fence. Each shell comment starts a new block, because the comment may state a condition for the
   * commands below it.
   */
  #fence(lines: readonly string[], start: number, opening: string): number {
    const [, , marker = '', written = ''] = fenceStart.exec(opening)!;
    const [parent, language] = [this.#lead ?? this.#parent(), written.toLowerCase()];
    const isQuoted = /^\s*>/.test(lines[start]!);
    let group: RunbookBlock | null = null;
    let index = start + 1;
    for (; index < lines.length; index += 1) {
      const text = (isQuoted ? unquoted(lines[index]!) : lines[index]!).trim();
      if (text.startsWith(marker) && /^(`+|~+)$/.test(text)) break;
      if (text === '' || text.startsWith('#!')) continue;
      const comment = /^#+(?! (?:kubectl|sudo) )\s*(.*)$/.exec(text)?.[1];
      if (group === null || (comment !== undefined && group.code.length > 0))
        group = this.#add('code', '', index + 1, parent, language);
      if (comment === undefined) group.code.push({ line: index + 1, text });
      else group.text = `${group.text} ${plain(plain(comment).replace(stepLabel, '').replace(numberLabel, ''))}`.trim();
    }
    this.#last = null;
    return index - start + 1;
  }
}

function headingOf(text: string, next: string, isInList: boolean): { level: number; text: string } | null {
  const hashes = /^ {0,3}(#{1,6})(?:\s+|(?=[^\s#\d]))(.*)$/.exec(text);
  if (hashes !== null) return { level: hashes[1]!.length, text: hashes[2]!.replace(/ #+$/, '') };
  if (isInList && indentOf(text) > 0) return null;
  if (/^(={3,}|-{3,})$/.test(next) && !listItem.test(text) && !text.includes('`'))
    return { level: next.startsWith('=') ? 1 : 2, text };
  if (!listItem.test(text) && stepLabel.test(plain(text))) return { level: 7, text };
  const bold = /^\*\*([^*`]{1,80})\*\*:?$/.exec(text)?.[1];
  if (bold === undefined || /[.!]$/.test(bold)) return null;
  return { level: numberLabel.test(bold) ? 7 : 8, text: bold };
}
