import { t, term } from '../../model/messages/language.ts';
import { type Html, html } from '../../views/html/html.ts';
import type { PolicyMatrixCell } from '../../views/policy-matrix.ts';
import {
  cellEffectText,
  cellRuleLines,
  filterPolicyMatrix,
  type PolicySheet,
  type PolicyTable,
  policyLegendText,
  policySheet,
} from '../../views/policy-matrix-sheet.ts';
import { headlineHtml, listHtml, searchField, sectionHtml, type WebScreenProps } from './screen.ts';

export const effectTones = { auto: 'held', ask: 'other', deny: 'seen' } as const;

/** What the policy permits, by target and action. */
export function policyScreen({ agent, about }: WebScreenProps): Html {
  const view = agent.policyMatrix(null);
  if (view === null) return headlineHtml(t`The cluster is not reporting.`);
  const sheet = policySheet(filterPolicyMatrix(view, about));
  const footnotes = sheet.footnotes.map(
    (lines, index) => html`<li id="rules-${index + 1}">${lines.map((line) => html`<div>${line}</div>`)}</li>`,
  );
  return html`${headlineHtml(t`What the policy permits`)}<p class="lead">${sheet.headline}. ${sheet.lead.join(' ')}</p>${searchField(about)}
${sheet.tables.map((table) => tableHtml(sheet, table))}
${footnotes.length === 0 ? null : html`<p><small>${policyLegendText()}</small></p><ol class="footnotes">${footnotes}</ol>`}
${sheet.lists.map(({ heading, items }) => sectionHtml(heading, listHtml(items))!)}`;
}

function tableHtml(sheet: PolicySheet, { kind, actions, rows }: PolicyTable): Html {
  const head = actions
    .map((action) => action.split('.'))
    .map(([group, name]) => html`<th scope="col"><small>${group!}.</small><br>${name!}</th>`);
  const body = rows.map(
    ({ label, cells }) => html`<tr><th scope="row">${label}</th>${cells.map((cell) => cellHtml(sheet, cell))}</tr>`,
  );
  return html`<div class="scroll matrix" tabindex="0" role="group" aria-label="${term(kind)}"><table><thead><tr><th scope="col">${term(kind)}</th>${head}</tr></thead><tbody>${body}</tbody></table></div>`;
}

function cellHtml({ footnoteOf }: PolicySheet, cell: PolicyMatrixCell | undefined): Html {
  if (cell === undefined) return html`<td>-</td>`;
  const footnote = footnoteOf(cell);
  return html`<td title="${cellRuleLines(cell).join('; ')}"><span class="state ${effectTones[cell.effect]}">${cellEffectText(cell)}</span> ${footnote === null ? null : html`<a href="#rules-${footnote}">[${footnote}]</a>`}</td>`;
}
