import { escapeForDisplay } from '../../model/text.ts';

/** Markup that is safe to insert into an HTML document. The `html` tag creates it and escapes values automatically. */
export class Html {
  readonly markup: string;
  constructor(markup: string) {
    this.markup = markup;
  }
}

/** Matches the space between a number and its unit, which is replaced with a non-breaking space. */
const numberWithUnit = /(\d) (?=(ms|s|min|h|d|%|[KMGT]iB)(?!\w))/g;

type Inserted = Html | string | number | null | readonly Html[];

/**
 * Template tag for HTML: escapes text, inserts `Html` unchanged and omits null. Attribute values must be in double
 * quotes.
 */
export function html({ raw }: TemplateStringsArray, ...values: readonly Inserted[]): Html {
  return new Html(String.raw({ raw }, ...values.map(markupOf)));
}

function markupOf(value: Inserted): string {
  if (value === null) return '';
  if (value instanceof Html) return value.markup;
  if (typeof value === 'object') return value.map(({ markup }) => markup).join('\n');
  return exactHtml(String(value)).markup.replace(numberWithUnit, '$1\u00a0');
}

/** Escapes a text, and keeps its spaces as they are. */
export function exactHtml(text: string): Html {
  return new Html(
    escapeForDisplay(text)
      .replaceAll('&', '&amp;')
      .replaceAll('<', '&lt;')
      .replaceAll('>', '&gt;')
      .replaceAll('"', '&quot;'),
  );
}
