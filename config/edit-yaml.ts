import { isDeepStrictEqual } from 'node:util';
import { type Document, isCollection, isNode, parseDocument, type YAMLMap, type YAMLSeq } from 'yaml';

/* Changes the text of a YAML file that a person also edits. */

const withoutPadding = (line: string): string => line.replace(/(?<=\S) +/g, '');

/**
 * Returns the text after the edit, with its comments. Lines that the edit leaves alone keep their spacing.
 * @param text must be valid YAML
 * @param version 1.1 for a file that Helm reads, in which a name such as `on` needs quotes
 */
export function editYaml(text: string, edit: (document: Document) => void, version: '1.1' | '1.2' = '1.2'): string {
  const read = (source: string): Document => parseDocument(source, { version, merge: true });
  const print = (document: Document) => document.toString({ lineWidth: 0 });
  const document = read(text);
  const before = print(document);
  edit(document);
  const edited = print(document);
  if (edited === before) return text;
  const written = new Map(text.split('\n').map((line) => [withoutPadding(line), line]));
  const spaced = edited
    .split('\n')
    .map((line) => written.get(withoutPadding(line)) ?? line)
    .join('\n');
  // Inside a value, spaces matter.
  return isDeepStrictEqual(read(spaced).toJS(), read(edited).toJS()) ? spaced : edited;
}

/** The map or list at a path. One that is missing or empty is created in block style. */
function collectionAt(document: Document, path: readonly string[], empty: object) {
  if (!isCollection(document.contents)) document.contents = document.createNode({});
  const found = document.getIn(path, true);
  if (isCollection(found)) {
    if (found.items.length === 0) found.flow = false;
    return found;
  }
  if (path.length > 1) mapAt(document, ...path.slice(0, -1));
  const created = document.createNode(empty);
  if (isNode(found)) created.commentBefore = [found.commentBefore, found.comment].filter(Boolean).join('\n') || null;
  document.setIn(path, created);
  return created;
}

export const listAt = (document: Document, ...path: string[]) => collectionAt(document, path, []) as YAMLSeq;
export const mapAt = (document: Document, ...path: string[]) => collectionAt(document, path, {}) as YAMLMap;

/** Sets a key of the top level, which may still be empty. */
export function setKey(document: Document, key: string, value: unknown): void {
  mapAt(document).set(key, document.createNode(value, { aliasDuplicateObjects: false }));
}
