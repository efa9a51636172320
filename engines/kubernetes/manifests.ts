import { isDeepStrictEqual } from 'node:util';
import { type Document, isScalar, parseAllDocuments, parseDocument, stringify } from 'yaml';
import type { Edit } from './edits.ts';
import type { Field } from './fields.ts';
import { keysOf, valueIn } from './paths.ts';
import { quantityOf } from './quantity.ts';

/**
 * The text of a file with an edit made in it. Null where the file does not declare the object, or says something else than the
 * cluster: then an overlay or a template has the last word, and a change here would not arrive.
 */
export function withEdit(text: string, { object, fields }: Pick<Edit, 'object' | 'fields'>): string | null {
  const isIt = (one: Document) =>
    one.errors.length === 0 &&
    one.get('kind') === object.kind &&
    one.getIn(['metadata', 'name']) === object.metadata.name &&
    (one.getIn(['metadata', 'namespace']) ?? object.metadata.namespace) === object.metadata.namespace;
  const document = parseAllDocuments(text).find(isIt);
  if (document?.contents == null) return null;
  const declared = document.toJS();
  const agrees = ({ at }: Field) => keysOf(declared, at) !== null && isSame(valueIn(declared, at), valueIn(object, at));
  if (!fields.every(agrees)) return null;
  const [from, to] = document.contents.range;
  return text.slice(0, from) + fields.reduce(withField, text.slice(from, to)) + text.slice(to);
}

/** The server writes `1Gi` where people wrote `1024Mi`. */
function isSame(declared: unknown, live: unknown): boolean {
  const amount = typeof live === 'string' ? quantityOf(live) : null;
  return isDeepStrictEqual(declared, live) || (amount !== null && amount === quantityOf(String(declared)));
}

/** A plain value is replaced where it stands, so that a reviewer sees one line change. */
function withField(text: string, { at, to }: Field): string {
  const document = parseDocument(text);
  const keys = keysOf(document.toJS(), at)!;
  const node = document.getIn(keys, true);
  const isWord = typeof to === 'number' || (typeof to === 'string' && /^[\w./:@-]+$/.test(to));
  if (isWord && isScalar(node) && node.range && !node.type?.startsWith('BLOCK'))
    return (
      text.slice(0, node.range[0]) + stringify(to, { version: '1.1', lineWidth: 0 }).trim() + text.slice(node.range[1])
    );
  if (to === undefined) document.deleteIn(keys);
  else document.setIn(keys, to);
  return document.toString({ lineWidth: 0 });
}
