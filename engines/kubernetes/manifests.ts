import { isDeepStrictEqual } from 'node:util';
import { type Document, isScalar, parseAllDocuments, parseDocument, stringify } from 'yaml';
import type { KubeObjectEdit } from './edits.ts';
import type { DesiredField } from './fields.ts';
import { resolvePathKeys, valueAtPath } from './paths.ts';
import { parseQuantity } from './quantity.ts';

/**
 * Applies an edit to the text of a YAML manifest. Returns null if the file does not declare the object, or if its
 * values differ from the live object. Differing values mean that an overlay or template overrides them, so the edit
 * would have no effect.
 */
export function applyEditToManifest(
  text: string,
  { object, fields }: Pick<KubeObjectEdit, 'object' | 'fields'>,
): string | null {
  const isIt = (one: Document) =>
    one.errors.length === 0 &&
    one.get('kind') === object.kind &&
    one.getIn(['metadata', 'name']) === object.metadata.name &&
    (one.getIn(['metadata', 'namespace']) ?? object.metadata.namespace) === object.metadata.namespace;
  const document = parseAllDocuments(text, { logLevel: 'error' }).find(isIt);
  if (document?.contents == null) return null;
  const declared = document.toJS();
  const agrees = ({ at }: DesiredField) =>
    resolvePathKeys(declared, at) !== null &&
    isSame(valueAtPath(declared, at) ?? defaultOf(object, at), valueAtPath(object, at));
  if (!fields.every(agrees)) return null;
  const [from, to] = document.contents.range;
  return text.slice(0, from) + fields.reduce(withField, text.slice(from, to)) + text.slice(to);
}

const serverDefaults = new Map<unknown, unknown>(
  Object.entries({
    maxSurge: '25%',
    maxUnavailable: '25%',
    dnsPolicy: 'ClusterFirst',
    scheme: 'HTTP',
    timeoutSeconds: 1,
    periodSeconds: 10,
    failureThreshold: 3,
  }),
);

/** The value that the server gives a field that the manifest leaves out. */
const defaultOf = (live: object, at: DesiredField['at']): unknown =>
  valueAtPath(live, at) === undefined ? undefined : serverDefaults.get(at.at(-1));

/** Compares quantities by value: the server returns `1Gi` for a declared `1024Mi`. */
function isSame(declared: unknown, live: unknown): boolean {
  const amount = typeof live === 'string' ? parseQuantity(live) : null;
  return isDeepStrictEqual(declared, live) || (amount !== null && amount === parseQuantity(String(declared)));
}

/** A plain scalar is replaced in place, so that the diff is one line. */
function withField(text: string, { at, to }: DesiredField): string {
  const document = parseDocument(text, { logLevel: 'error' });
  const keys = resolvePathKeys(document.toJS(), at)!;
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
