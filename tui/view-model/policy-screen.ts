import { t, term } from '../../model/messages/language.ts';
import type { PolicyMatrixView } from '../../views/policy-matrix.ts';
import { cellRuleLines, filterPolicyMatrix, type PolicySheet, policySheet } from '../../views/policy-matrix-sheet.ts';
import { policySheetLines } from '../../views/policy-matrix-text.ts';
import type { TuiDisplayOptions } from './glyphs.ts';
import { type ScreenLine, type SpanStyle, screenLine, styledSpan } from './text.ts';
import type { UiState } from './ui-state.ts';

/** Folding thousands of cells is too slow to repeat for each frame. */
const sheets = new WeakMap<PolicyMatrixView, { readonly wanted: string; readonly sheet: PolicySheet }>();

export function policyScreenLines({ policy, filter }: UiState, view: TuiDisplayOptions): ScreenLine[] {
  if (typeof policy !== 'object') return [screenLine(` ${policy ?? t`reading the policy ...`}`)];
  const wanted = filter.policy ?? '';
  if (sheets.get(policy)?.wanted !== wanted)
    sheets.set(policy, { wanted, sheet: policySheet(filterPolicyMatrix(policy, wanted)) });
  const { sheet } = sheets.get(policy)!;
  const styles = new Map<string, SpanStyle>([
    [term('auto'), 'good'],
    [term('ask'), 'warn'],
    [term('deny'), 'dim'],
  ]);
  const effects = new RegExp(`(?<= {2})(${[...styles.keys()].join('|')})(?=[* ]|$)`);
  return policySheetLines(view.isPlain ? asSentences(sheet) : sheet, view.columns - 2).map((line) =>
    screenLine(' ', ...line.split(effects).map((part) => styledSpan(part, styles.get(part) ?? 'plain'))),
  );
}

/** A screen reader cannot follow columns and footnotes. */
function asSentences(sheet: PolicySheet): PolicySheet {
  const rows = sheet.tables
    .flatMap((table) => table.rows)
    .map(({ label, cells }) => ({
      heading: label,
      items: cells.flatMap((cell) =>
        cell ? `${cell.action}: ${cellRuleLines(cell).join('; ') || term(cell.effect)}` : [],
      ),
    }));
  return { ...sheet, tables: [], lists: [...rows, ...sheet.lists] };
}
