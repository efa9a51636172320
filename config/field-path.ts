import { t } from '../model/messages/language.ts';

/** Formats a field path, such as `slos[0].entity`. The empty path is shown as `the document`. */
export function formatFieldPath(path: readonly PropertyKey[]): string {
  if (path.length === 0) return t`the document`;
  return path
    .map((key, index) => (typeof key === 'number' ? `[${key}]` : `${index === 0 ? '' : '.'}${String(key)}`))
    .join('');
}
