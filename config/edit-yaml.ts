import { isDeepStrictEqual } from 'node:util';
import {
  Document,
  isCollection,
  isMap,
  isNode,
  isPair,
  isScalar,
  type Node,
  parseDocument,
  visit,
  type YAMLMap,
  type YAMLSeq,
} from 'yaml';

/*
 * Changes one value in a YAML text that a person also edits. Only the lines of that value are written again, because
 * printing the whole document would indent the examples that stand in its comments.
 */

type Path = readonly (string | number)[];
type Collection = YAMLMap | YAMLSeq;

/** The most characters of a map or list that is written on one line, measured as JSON. */
const lineCharsMax = 170;
/** Helm reads YAML 1.1, in which a name such as `on` needs quotes. */
const options = { compat: 'yaml-1.1', aliasDuplicateObjects: false } as const;

const read = (text: string): Document => parseDocument(text, { ...options, merge: true });
export const yamlValueOf = (text: string) => read(text).toJS();

/** A list of maps has one line for each, and an entry with a `purpose` one for each key. */
const isSpread = (node: Collection): boolean =>
  isMap(node)
    ? node.has('purpose') || node.items.some(({ value }) => isCollection(value) && isSpread(value))
    : node.items.every(isMap) && node.items.length > 0;

function printed(value: object): string {
  const document = new Document(value, options);
  const style = (_: unknown, node: Collection) => {
    const json = JSON.stringify(node);
    node.flow = node !== document.contents && !isSpread(node) && json.length <= lineCharsMax && !json.includes('\\n');
  };
  visit(document, { Map: style, Seq: style });
  return document.toString({ lineWidth: 0 }).replace(/\n$/, '');
}

const lineStartOf = (text: string, at: number): number => (at === 0 ? 0 : text.lastIndexOf('\n', at - 1) + 1);
const lineEndOf = (text: string, at: number): number => at + text.slice(at).search(/\r?\n|$/);

/** Where the content of a node or pair ends. The comments below it belong to what follows. */
function endOf(text: string, item: unknown): number {
  if (isPair(item)) return Math.max(endOf(text, item.key), endOf(text, item.value));
  if (isCollection(item) && !item.flow) return endOf(text, item.items.at(-1));
  const [, end = 0] = (isNode(item) && item.range) || [];
  return text.slice(0, end).trimEnd().length;
}

/** The lines of one item of a block collection, from its key or dash. */
function spanOf(text: string, item: unknown): [number, number] {
  const start = isPair(item) ? (item.key as Node).range![0] : text.lastIndexOf('-', (item as Node).range![0] - 1);
  return [start, lineEndOf(text, endOf(text, item))];
}

const itemOf = (parent: Collection, key: Path[number]) =>
  isMap(parent) ? parent.items.find((pair) => String(pair.key) === key) : parent.items[Number(key)];

/** The text in which the item `key` of a block collection has this value, or is gone if the value is undefined. */
function withItem(text: string, parent: Collection, key: Path[number], value: unknown): string {
  const item = itemOf(parent, key);
  const [start, end] = spanOf(text, item ?? parent.items.at(-1));
  if (value === undefined) return text.slice(0, lineStartOf(text, start)) + text.slice(end).replace(/^\r?\n/, '');
  const indent = ' '.repeat(start - lineStartOf(text, start));
  const lines = printed(isMap(parent) ? { [key]: value } : [value]).replace(/\n(?=.)/g, `\n${indent}`);
  if (item === undefined) {
    const [innerComments = ''] = new RegExp(`^(\\r?\\n${indent} +#.*)*`).exec(text.slice(end)) ?? [];
    const at = end + innerComments.length;
    return `${text.slice(0, at)}\n${indent}${lines}${text.slice(at)}`;
  }
  // The comment behind a value on one line stays.
  const isOneLine = !(text.slice(start, end) + lines).includes('\n');
  return text.slice(0, start) + lines + text.slice(isOneLine ? endOf(text, item) : end);
}

/** Rewrites the smallest block item that holds the path, as it is in `wanted`. */
function spliced(text: string, path: Path, wanted: Document): string {
  const document = read(text);
  const isBlock = (node: unknown): node is Collection => isCollection(node) && !node.flow;
  if (!isCollection(document.contents)) return `${text.replace(/(?<=[^\n])$/, '\n')}${printed(wanted.toJS())}\n`;
  const depth = path.findLastIndex((_, length) => isBlock(document.getIn(path.slice(0, length), true)));
  if (depth < 0) return wanted.toString({ lineWidth: 0 });
  const [parent, key] = [document.getIn(path.slice(0, depth), true) as Collection, path[depth]!];
  const node = wanted.getIn(path.slice(0, depth + 1), true);
  const isGone = (wanted.getIn(path.slice(0, depth), true) as Collection).items.length < parent.items.length;
  return withItem(text, parent, key, isGone ? undefined : isNode(node) ? node.toJS(wanted) : node);
}

function edited(text: string, path: Path, edit: (document: Document) => void): string {
  const wanted = read(text);
  edit(wanted);
  if (isDeepStrictEqual(wanted.toJS(), yamlValueOf(text))) return text;
  const result = spliced(text, path, wanted);
  const check = read(result);
  const isRight = check.errors.length === 0 && isDeepStrictEqual(check.toJS(), wanted.toJS());
  // A rare layout, such as a key with `?`, keeps its comments but not its spacing.
  return isRight ? result : wanted.toString({ lineWidth: 0 });
}

/** Sets a value, and creates the maps and lists above it. The index after the last one appends to a list. */
export const setInYaml = (text: string, path: Path, value: unknown): string =>
  edited(text, path, (document) => {
    const depth = path.findLastIndex((_, length) => isCollection(document.getIn(path.slice(0, length), true)));
    const nested = path
      .slice(depth + 1)
      .reduceRight((inner, key) => (typeof key === 'number' ? [inner] : { [key]: inner }), value);
    const node = document.createNode(nested, options);
    const replaced = document.getIn(path.slice(0, depth + 1), true);
    if (isNode(replaced)) Object.assign(node, { comment: replaced.comment, commentBefore: replaced.commentBefore });
    if (depth < 0) document.contents = node;
    else document.setIn(path.slice(0, depth + 1), node);
  });

export function appendInYaml(text: string, path: Path, value: unknown): string {
  const list = read(text).getIn(path, true);
  return setInYaml(text, [...path, isCollection(list) ? list.items.length : 0], value);
}

/** Removes a value with the comment behind it, and the map or list that this leaves empty. */
export function deleteInYaml(text: string, path: Path): string {
  const document = read(text);
  const parent = document.getIn(path.slice(0, -1), true);
  if (isScalar(parent) || !document.hasIn(path)) return text;
  if (path.length > 1 && (parent as Collection).items.length === 1) return deleteInYaml(text, path.slice(0, -1));
  return edited(text, path, (wanted) => wanted.deleteIn(path));
}

/** Removes the comment behind a plain value. */
export function withoutYamlComment(text: string, path: Path): string {
  const node = read(text).getIn(path, true);
  if (!isScalar(node) || !node.comment) return text;
  const end = endOf(text, node);
  return text.slice(0, end) + text.slice(end).replace(/^(,?)[ \t]+#.*/, '$1');
}
