import { isExactText, type ShownWrittenLine } from '../../model/plans/written-line.ts';
import { exactHtml, type Html, html } from './html.ts';

const tones: Readonly<Record<string, string>> = { '+': 'held', '-': 'missed' };

/** The model's text has a box of its own and its claims are quotations, so neither can pass for the agent's words. */
export function writtenHtml(lines: readonly ShownWrittenLine[] | undefined): Html | null {
  if (lines === undefined) return null;
  const items = lines.map((line) => {
    const { kind, text } = line;
    if (isExactText(line))
      return html`<code class="is-${kind} ${(kind === 'diff' && tones[text[0]!]) || ''}" translate="no">${exactHtml(text)}</code>`;
    return kind === 'claim' ? html`<blockquote>${text}</blockquote>` : html`<p class="is-${kind}">${text}</p>`;
  });
  return html`<div class="written">${items}</div>`;
}
