import { Composer, CST, type Document, isScalar, Lexer, type LineCounter, Parser, visit, YAMLParseError } from 'yaml';
import { t } from '../model/messages/language.ts';
import { aliasesMax, type DocumentLimits, keysMax, nestingMax, tooManyBytesText } from './input-limits.ts';

/** Why a text was not read. `code` follows the prefix of the file's kind, as in `POLICY_TOO_LARGE`. */
export class YamlRefusal extends Error {
  readonly code: 'TOO_LARGE' | 'ALIASES';
  readonly hint: string;
  readonly offset: number;

  constructor(code: YamlRefusal['code'], message: string, hint: string, offset = 0) {
    super(message);
    this.code = code;
    this.hint = hint;
    this.offset = offset;
  }
}

const tooLarge = (message: string, offset?: number) =>
  new YamlRefusal('TOO_LARGE', message, t`check that this is the right file, or shorten it`, offset);

const tooManyTokens = ({ tokens }: DocumentLimits, offset?: number) =>
  tooLarge(t`the file has more than the limit of ${tokens} keys, values and punctuation marks`, offset);

/**
 * Parses YAML as `parseDocument` does, but stops as soon as the text exceeds a limit, and takes linear time.
 * @throws YamlRefusal
 */
export function parseLimitedYaml(text: string, limits: DocumentLimits, lineCounter?: LineCounter): Document {
  if (Buffer.byteLength(text) > limits.bytes) throw tooLarge(tooManyBytesText(limits.bytes));
  // Each syntax error is an `Error`, and the stack traces of a flood of them would fill the heap.
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = 0;
  try {
    // The library would compare each key of a mapping with all earlier ones.
    const composer = new Composer({ uniqueKeys: false, logLevel: 'error' });
    const [document, ...others] = composer.compose(tokensOf(text, limits, lineCounter), true, text.length);
    // A closing `---` begins a document that is empty.
    const second = others.find(
      ({ contents, errors }) => errors.length > 0 || !isScalar(contents) || contents.source !== '',
    );
    if (second) document!.errors.push(new YAMLParseError([second.range[0], second.range[1]], 'MULTIPLE_DOCS', ''));
    document!.errors = document!.errors.concat(duplicateKeyErrors(document!));
    return document!;
  } finally {
    Error.stackTraceLimit = stackTraceLimit;
  }
}

function* tokensOf(text: string, limits: DocumentLimits, lineCounter?: LineCounter): Generator<CST.Token> {
  const parser = new Parser(lineCounter?.addNewLine);
  lineCounter?.addNewLine(0);
  // Blanks and comments take memory too, and a file may have a few of them for each token.
  let [tokens, lexemes] = [0, 0];
  for (const lexeme of new Lexer().lex(text)) {
    if (lexeme !== CST.SCALAR && /^[^\s#]/.test(lexeme)) tokens += 1;
    lexemes += 1;
    if (tokens > limits.tokens || lexemes > 4 * limits.tokens) throw tooManyTokens(limits, parser.offset);
    yield* parser.next(lexeme);
    // The stack also holds the document and the value that is being read.
    if (parser.stack.length > nestingMax + 2) throw tooDeep(parser.offset);
    const open = parser.stack.at(-1);
    const isMapping = open?.type === 'block-map' || (open?.type === 'flow-collection' && open.start.source === '{');
    if (isMapping && open.items.length > keysMax + 1)
      throw tooLarge(t`a mapping has more than the limit of ${keysMax} keys`, open.offset);
    if ((open?.type === 'block-seq' || open?.type === 'flow-collection') && open.items.length > limits.items + 1)
      throw tooLarge(t`a list has more than the limit of ${limits.items} items`, open.offset);
  }
  yield* parser.end();
}

const tooDeep = (offset?: number) =>
  new YamlRefusal(
    'TOO_LARGE',
    t`the file is nested deeper than the limit of ${nestingMax} levels`,
    t`flatten it, and check that no YAML alias is inside the value that it repeats`,
    offset,
  );

function duplicateKeyErrors(document: Document): YAMLParseError[] {
  const errors: YAMLParseError[] = [];
  visit(document, {
    Map(_, { items }) {
      const seen = new Set<unknown>();
      for (const { key } of items) {
        if (!isScalar(key)) continue;
        const [start = 0, end = 0] = key.range ?? [];
        if (seen.has(key.value))
          errors.push(new YAMLParseError([start, end], 'DUPLICATE_KEY', 'Map keys must be unique'));
        seen.add(key.value);
      }
    },
  });
  return errors;
}

/**
 * A document as plain data, with its aliases expanded. The result keeps to the limits too, and has no cycle.
 * @throws YamlRefusal
 */
export function plainDataOf(document: Document, limits: DocumentLimits): unknown {
  checkAliases(document);
  let data: unknown;
  try {
    data = document.toJS({ maxAliasCount: aliasesMax.expanded });
  } catch (error) {
    throw error instanceof ReferenceError ? tooManyAliases(aliasesMax.expanded) : error;
  }
  let values = 0;
  const check = (value: unknown, depth: number): void => {
    values += 1;
    if (values > limits.tokens) throw tooManyTokens(limits);
    if (typeof value !== 'object' || value === null) return;
    if (depth > nestingMax) throw tooDeep();
    for (const inner of Object.values(value)) check(inner, depth + 1);
  };
  check(data, 1);
  return data;
}

const tooManyAliases = (count: number) =>
  new YamlRefusal('ALIASES', t`the file expands more than ${count} YAML aliases`, t`write the values out`);

function checkAliases(document: Document): void {
  const anchors = new Set<string | undefined>();
  let aliases = 0;
  visit(document, {
    Value: (_, { anchor }) => void anchors.add(anchor),
    Alias(_, { source, range }) {
      aliases += 1;
      if (aliases > aliasesMax.written) throw tooManyAliases(aliasesMax.written);
      if (anchors.has(source)) return;
      const hint = t`write the value out, quote it if it begins with *, or put &${source} before the value it repeats`;
      throw new YamlRefusal('ALIASES', t`the YAML alias *${source} has no anchor before it`, hint, range?.[0]);
    },
  });
}
