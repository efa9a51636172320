import { createRequire } from 'node:module';

/** Anything but Latin letters, punctuation, arrows, mathematical signs, boxes, blocks, check marks and Korean syllables. */
const unusual = /[^ -~\u00ae-\u017f\u2010-\u2027\u2190-\u22ff\u2500-\u25fc\u2713-\u2718\uac00-\ud7a3]/;

let fullTables: typeof import('string-width') | undefined;

/** The width in terminal cells. `string-width` takes as long to load as Node.js to start, so usual text does without. */
export function stringWidth(text: string): number {
  if (!unusual.test(text)) return text.replace(/[\uac00-\ud7a3]/g, '  ').length;
  fullTables ??= createRequire(import.meta.url)('string-width') as typeof import('string-width');
  return fullTables.default(text);
}
