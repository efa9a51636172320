import { type Document, isMap, isNode, LineCounter, type YAMLParseError } from 'yaml';
import { z } from 'zod';
import { isPlainMap } from '../model/collections/plain-map.ts';
import { t, translated } from '../model/messages/language.ts';
import type { Problem } from '../model/problem.ts';
import { closestMatch } from './closest-match.ts';
import { findDroppedNegations } from './dropped-negations.ts';
import { formatFieldPath } from './field-path.ts';
import { type DocumentLimits, documentLimits, errorsMax } from './input-limits.ts';
import { knownKeys } from './known-keys.ts';
import { parseLimitedYaml, plainDataOf, YamlRefusal } from './limited-yaml.ts';
import { type PartiallyParsed, parseValidParts } from './partial-parse.ts';

export interface YamlDocumentFormat<Schema extends z.ZodType> {
  readonly schema: Schema;
  /**
   * For a file type with several variants, picks the schema that matches the parsed data. If absent, `schema` is used.
   */
  readonly formOf?: (data: unknown) => z.ZodType<z.output<Schema>>;
  /** Is given the document with its comments, which the plain data lacks. */
  readonly inspect?: (document: Document) => void;
  /** The prefix of problem codes: `CONFIG` gives `CONFIG_UNKNOWN_KEY`. */
  readonly prefix: string;
  /** Default: `documentLimits`. */
  readonly limits?: DocumentLimits;
}

export interface ParsedDocument<Value> {
  readonly ok: true;
  readonly value: Value;
  /** The text as plain data, before defaults and conversions. */
  readonly raw: unknown;
  /** The paths of values whose leading `!` was read as a YAML tag. */
  readonly droppedNegations: readonly (readonly PropertyKey[])[];
  /** `file:line:col` of the value at a path, or of the nearest ancestor that is written in the file. */
  readonly where: (path: readonly PropertyKey[]) => string;
}

export interface RejectedDocument<Value> {
  readonly ok: false;
  readonly problems: readonly Problem[];
  /** The parts that could be parsed despite the errors. Null if the text is not a document at all. */
  readonly readable: PartiallyParsed<Value> | null;
  readonly where: (path: readonly PropertyKey[]) => string;
}

/** A semantic error at a path in a document. */
export interface ValidationError {
  readonly code: string;
  readonly message: string;
  readonly path: readonly PropertyKey[];
  readonly hint: string | null;
}

/**
 * All problems of a document in text order: schema errors, and semantic errors in the parts that could be parsed. Empty
 * if it is valid.
 */
export function documentProblems<Value>(
  read: ParsedDocument<Value> | RejectedDocument<Value>,
  validate: (readable: PartiallyParsed<Value>) => readonly ValidationError[],
): readonly Problem[] {
  const readable = read.ok ? (read.value as PartiallyParsed<Value>) : read.readable;
  const errors = readable === null ? [] : validate(readable);
  const semantic = errors.slice(0, errorsMax + 1).map(({ path, ...error }) => ({ ...error, where: read.where(path) }));
  const found = read.ok ? [] : read.problems;
  return semantic.length === 0 ? found : firstProblems([...found, ...semantic]);
}

/** Above the longest of our own hints, which lists every action. */
const problemCharsMax = 2_000;

/** A problem quotes the file, in which one name may be megabytes long. What is wrong often follows the name. */
function clipped(problem: Problem): Problem {
  const half = problemCharsMax / 2;
  const clip = (text: string) => (text.length > problemCharsMax ? `${text.slice(0, half)}…${text.slice(-half)}` : text);
  return { ...problem, message: clip(problem.message), hint: problem.hint && clip(problem.hint) };
}

/** Sorts problems by their position. Beyond the limit, one last problem says that there are more. */
export function firstProblems(problems: readonly Problem[]): Problem[] {
  const sorted = problems.toSorted(byPosition).map(clipped);
  const next = sorted[errorsMax];
  if (next === undefined) return sorted;
  const message = t`the file has more than the limit of ${errorsMax} errors, so the rest are not listed`;
  const hint = t`check that this is the right file, and correct the listed errors first`;
  return [...sorted.slice(0, errorsMax), { code: 'TOO_MANY_ERRORS', message, where: next.where, hint }];
}

/**
 * Parses a YAML or JSON text against a schema, and reports all errors at once, each with its line.
 * @param fileName the file name shown in problems; no file is opened
 * @param amend transforms the plain data before validation, for example to apply environment overrides
 */
export function parseDocumentWithSchema<Schema extends z.ZodType>(
  text: string,
  fileName: string,
  format: YamlDocumentFormat<Schema>,
  amend: (raw: unknown) => unknown = (raw) => raw,
): ParsedDocument<z.output<Schema>> | RejectedDocument<z.output<Schema>> {
  const lineCounter = new LineCounter();
  const at = (offset: number) => positionAt(fileName, lineCounter, offset);
  try {
    return checkedDocument(parseLimitedYaml(text, format.limits ?? documentLimits, lineCounter), at, format, amend);
  } catch (error) {
    if (!(error instanceof YamlRefusal)) throw error;
    const { code, message, hint, offset } = error;
    const problems = [{ code: `${format.prefix}_${code}`, message, where: at(offset), hint }];
    return { ok: false, problems, readable: null, where: () => at(0) };
  }
}

/** @throws YamlRefusal */
function checkedDocument<Schema extends z.ZodType>(
  document: Document,
  at: (offset: number) => string,
  format: YamlDocumentFormat<Schema>,
  amend: (raw: unknown) => unknown,
): ParsedDocument<z.output<Schema>> | RejectedDocument<z.output<Schema>> {
  const where = (path: readonly PropertyKey[]) => at(offsetOf(document, path));
  if (document.errors.length > 0) {
    const problems = document.errors.slice(0, errorsMax + 1).map((error) => ({
      code: `${format.prefix}_SYNTAX`,
      ...syntaxText(error),
      where: at(error.pos[0]),
    }));
    return { ok: false, problems: firstProblems(problems), readable: null, where };
  }
  format.inspect?.(document);
  const raw = plainDataOf(document, format.limits ?? documentLimits);
  const data = amend(raw);
  const schema = (format.formOf?.(data) ?? format.schema) as z.ZodType<z.output<Schema>>;
  const checked = schema.safeParse(data, { reportInput: true });
  if (checked.success)
    return {
      ok: true,
      value: checked.data,
      raw,
      droppedNegations: findDroppedNegations(document.contents),
      where,
    };
  const shape = z.toJSONSchema(schema, { io: 'input', unrepresentable: 'any' });
  const problems = Iterator.from(checked.error.issues)
    .flatMap((issue) => shapeProblems(issue, { document, at, where, shape, format }))
    .take(errorsMax + 1)
    .toArray();
  const readable = isPlainMap(data) && problems.length <= errorsMax ? parseValidParts(schema, data) : null;
  return { ok: false, problems: firstProblems(problems), readable, where };
}

function positionAt(fileName: string, lineCounter: LineCounter, offset: number): string {
  const { line, col } = lineCounter.linePos(offset);
  // An empty file has no lines, so its errors are reported at 1:1.
  return `${fileName}:${Math.max(1, line)}:${Math.max(1, col)}`;
}

/** Orders problems by line and column. */
function byPosition(a: Problem, b: Problem): number {
  const position = (problem: Problem) => problem.where.split(':').slice(-2).map(Number);
  const [lineA = 0, columnA = 0] = position(a);
  const [lineB = 0, columnB = 0] = position(b);
  return lineA - lineB || columnA - columnB;
}

function syntaxText(error: YAMLParseError): Pick<Problem, 'message' | 'hint'> {
  if (error.code === 'MULTIPLE_DOCS')
    return { message: t`the file holds more than one YAML document`, hint: t`put each document in a separate file` };
  const message = (error.message.split('\n')[0] ?? '').slice(0, 300);
  if (error.code === 'DUPLICATE_KEY')
    return { message, hint: t`this key is already set above; move its content there` };
  return { message, hint: t`fix the YAML syntax first; other errors are reported after that` };
}

function offsetOf(document: Document, path: readonly PropertyKey[]): number {
  for (let length = path.length; length > 0; length--) {
    const node = document.getIn(path.slice(0, length), true);
    if (isNode(node) && node.range) return node.range[0];
  }
  return document.contents?.range?.[0] ?? 0;
}

interface ProblemContext {
  readonly document: Document;
  readonly at: (offset: number) => string;
  readonly where: (path: readonly PropertyKey[]) => string;
  readonly shape: z.core.JSONSchema.BaseSchema;
  readonly format: { readonly prefix: string };
}

type Issue = z.core.$ZodIssue;

function shapeProblems(issue: Issue, context: ProblemContext): Problem[] {
  if (issue.code === 'unrecognized_keys')
    return issue.keys.slice(0, errorsMax + 1).map((key) => unknownKey(key, issue.path, context));
  if (issue.input === undefined && issue.path.length > 0) {
    const field = formatFieldPath(issue.path);
    const code = `${context.format.prefix}_MISSING`;
    return [{ code, message: t`${field} is missing`, where: context.where(issue.path), hint: t`add ${field}` }];
  }
  return issue.code === 'invalid_union' ? unionProblems(issue, context) : [valueProblem(issue, context)];
}

function valueProblem(issue: Issue, { format, where }: ProblemContext): Problem {
  const custom = customMessage(issue);
  const [text, hint] = custom ?? schemaMessage(issue);
  // A custom message may begin with what the user wrote, whose case can be the mistake.
  const message = `${formatFieldPath(issue.path)}: ${custom ? text : lowerFirst(text)}`;
  return { code: `${format.prefix}_VALUE`, message, where: where(issue.path), hint };
}

/** Splits a schema's custom message into the message and its hint. The hint is the text after the last semicolon. */
function schemaMessage(issue: Issue): readonly [said: string, hint: string] {
  const text = translated(issue.message);
  const end = text.lastIndexOf('; ');
  return end === -1 ? [text, hintOf(issue)] : [text.slice(0, end), text.slice(end + 2)];
}

/** A message and hint to replace Zod's default message. Null if the schema has a custom one. */
function customMessage(issue: Issue): readonly [said: string, hint: string] | null {
  const text = issueMessage(issue);
  return text === null ? null : [text, hintOf(issue)];
}

function issueMessage(issue: Issue): string | null {
  const shown = typeof issue.input === 'string' ? `"${printed(issue.input)}"` : printed(issue.input);
  if (issue.code === 'invalid_value')
    return isQuoted(issue) ? t`${shown} is quoted` : t`${printed(issue.input)} is not known here`;
  if (issue.code === 'invalid_type' && issue.message.startsWith('Invalid input')) {
    const [kind] = describeType(issue.expected);
    return issue.input === null ? t`it is empty` : t`${shown} is not ${kind}`;
  }
  if (issue.code === 'invalid_union' && issue.message === 'Invalid input') return t`${shown} is not a valid value`;
  if (issue.code === 'invalid_format' && issue.message.startsWith('Invalid string: must match'))
    return t`invalid string: must match pattern ${issue.pattern}`;
  if (issue.code === 'too_small' && issue.message.startsWith('Too small')) return sizeMessage(issue, true);
  if (issue.code === 'too_big' && issue.message.startsWith('Too big')) return sizeMessage(issue, false);
  return null;
}

/** The error message for a list, string or number that is too small or too large. */
function sizeMessage({ origin, input }: { origin: string; input?: unknown }, isShort: boolean): string {
  if (input === '' || (Array.isArray(input) && input.length === 0)) return t`it is empty`;
  if (origin === 'array') return isShort ? t`it has too few entries` : t`it has too many entries`;
  if (origin === 'string') return isShort ? t`it has too few characters` : t`it has too many characters`;
  return isShort ? t`${printed(input)} is too small` : t`${printed(input)} is too big`;
}

/** Whether a number or boolean was turned into a string by quotes. */
function isQuoted({ values, input }: z.core.$ZodIssueInvalidValue): boolean {
  return typeof input === 'string' && values.some((value) => typeof value !== 'string' && String(value) === input);
}

/**
 * If no alternative of a union matches, reports the errors of the alternative with the fewest errors. The user most
 * likely meant that one.
 */
function unionProblems(issue: z.core.$ZodIssueInvalidUnion, context: ProblemContext): Problem[] {
  if (issue.discriminator !== undefined) return [discriminatorProblem(issue, issue.discriminator, context)];
  const errorCount = (issues: readonly Issue[]) =>
    issues.reduce((sum, inner) => sum + (inner.code === 'unrecognized_keys' ? inner.keys.length : 1), 0);
  const isNested = (inner: Issue) => inner.path.length > 0 || inner.code === 'unrecognized_keys';
  const closest = issue.errors
    .filter((issues) => issues.some(isNested))
    .sort((a, b) => errorCount(a) - errorCount(b))[0];
  if (closest !== undefined) {
    return closest
      .slice(0, errorsMax + 1)
      .flatMap((inner) => shapeProblems({ ...inner, path: [...issue.path, ...inner.path] }, context));
  }
  const forms = issue.errors.flatMap((issues) => issues.slice(0, 1));
  const { message } = forms.find((form) => form.code === 'custom') ?? issue;
  const hint = [...new Set(forms.map(hintOf))].join(t`, or `);
  return [{ ...valueProblem({ ...issue, message }, context), hint }];
}

/** The problem for a union's discriminator key that is missing or has an unknown value. */
function discriminatorProblem(issue: z.core.$ZodIssueInvalidUnion, key: string, context: ProblemContext): Problem {
  const values = 'options' in issue ? (issue.options ?? []).map(String) : [];
  const input = (issue.input as Readonly<Record<string, unknown>>)[key];
  if (input !== undefined) return valueProblem({ ...issue, code: 'invalid_value', values, input }, context);
  const field = formatFieldPath(issue.path);
  const hint = t`one of: ${values.join(', ')}`;
  const code = `${context.format.prefix}_MISSING`;
  return { code, message: t`${field} is missing`, where: context.where(issue.path), hint };
}

function unknownKey(key: string, path: readonly PropertyKey[], context: ProblemContext): Problem {
  const parent = path.length === 0 ? context.document.contents : context.document.getIn(path, true);
  const pair = isMap(parent) ? parent.items.find((item) => String(item.key) === key) : undefined;
  const known = knownKeys(context.shape, context.document, path);
  const near = closestMatch(key, known);
  return {
    code: `${context.format.prefix}_UNKNOWN_KEY`,
    message: t`${formatFieldPath([...path, key.slice(0, 200)])} is not a known key`,
    where: isNode(pair?.key) && pair.key.range ? context.at(pair.key.range[0]) : context.where([...path, key]),
    hint: near === null ? t`known keys: ${known.join(', ')}` : t`did you mean ${near}?`,
  };
}

function hintOf(issue: Issue): string {
  switch (issue.code) {
    case 'invalid_value': {
      if (issue.values.length === 1)
        return isQuoted(issue) ? t`write ${issue.values[0]} without quotes` : t`write ${issue.values[0]}`;
      const near = closestMatch(String(issue.input), issue.values.map(String));
      const known = t`one of: ${issue.values.map(String).join(', ')}`;
      return near === null ? known : t`did you mean ${near}? ${known}`;
    }
    case 'invalid_type':
      return typeHint(issue.expected, issue.input);
    case 'too_small': {
      const least = amountOf(issue.minimum, issue.origin);
      return issue.inclusive === false ? t`more than ${least}` : t`at least ${least}`;
    }
    case 'too_big': {
      const most = amountOf(issue.maximum, issue.origin);
      return issue.inclusive === false ? t`less than ${most}` : t`at most ${most}`;
    }
    case 'invalid_format':
      return issue.format === 'url' ? t`such as http://127.0.0.1:8222` : t`must match ${issue.pattern}`;
    case 'custom':
      return typeof issue.params?.hint === 'string' ? translated(issue.params.hint) : t`see the reference of this file`;
    default:
      return t`see the reference of this file`;
  }
}

/** The hint for a value of the wrong type. For a mix-up of number and string, suggests adding or removing quotes. */
function typeHint(expected: string, input: unknown): string {
  const wantsNumber = expected === 'number' || expected === 'int';
  if (wantsNumber && typeof input === 'string' && /^\s*-?\d/.test(input) && Number.isFinite(Number(input)))
    return t`write ${input} without quotes`;
  if (expected === 'string' && typeof input === 'number') return t`write "${input}"`;
  const [kind, example] = describeType(expected);
  return example === undefined ? t`write ${kind}` : t`write ${kind}, such as ${example}`;
}

function printed(value: unknown): string {
  return typeof value === 'object' ? t`this` : String(value).slice(0, 60);
}

function describeType(expected: string): readonly [kind: string, example?: string] {
  if (expected === 'array') return [t`a list`, '[a, b]'];
  if (expected === 'object' || expected === 'record') return [t`a mapping`, '{ key: value }'];
  return [
    { string: t`a string`, number: t`a number`, int: t`a whole number`, boolean: t`true or false` }[expected] ??
      t`a ${expected}`,
  ];
}

function amountOf(count: number | bigint, origin: string): string {
  return origin === 'string' ? t`${count} characters` : origin === 'array' ? t`${count} entries` : String(count);
}

function lowerFirst(text: string): string {
  // A value such as SIGHUP keeps its case.
  return text.replace(/^[A-Z](?![A-Z])/, (letter) => letter.toLowerCase());
}

/** Lists the path of every scalar and every empty collection in parsed YAML or JSON. */
export function documentLeafPaths(data: unknown, path: readonly PropertyKey[] = []): PropertyKey[][] {
  if (typeof data !== 'object' || data === null) return [[...path]];
  const entries: [PropertyKey, unknown][] = Array.isArray(data)
    ? data.map((value, index) => [index, value])
    : Object.entries(data);
  return entries.length === 0
    ? [[...path]]
    : entries.flatMap(([key, value]) => documentLeafPaths(value, [...path, key]));
}
