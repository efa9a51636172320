import { isExactText, type ShownWrittenLine } from '../../model/plans/written-line.ts';
import { exactHtml, Html, html } from './html.ts';

const tones: Readonly<Record<string, string>> = { '+': 'held', '-': 'missed' };

/** A browser breaks a line both at a space and after a slash, so only a mark tells `/tmp/a /` from `/tmp/a/`. */
const withVisibleSpaces = (text: string): Html => new Html(exactHtml(text).markup.replaceAll(' ', '<i> </i>'));

/** The model's text has a box of its own and its claims are quotations, so neither can pass for the agent's words. */
export function writtenHtml(lines: readonly ShownWrittenLine[] | undefined): Html | null {
  if (lines === undefined) return null;
  const items = lines.map((line) => {
    const { kind, text } = line;
    if (isExactText(line))
      return html`<code class="is-${kind} ${(kind === 'diff' && tones[text[0]!]) || ''}" translate="no">${withVisibleSpaces(text)}</code>`;
    return kind === 'claim' ? html`<blockquote>${text}</blockquote>` : html`<p class="is-${kind}">${text}</p>`;
  });
  return html`<div class="written">${items}</div>`;
}
