import { t } from '../../model/messages/language.ts';
import type { ShownWrittenLine } from '../../model/plans/written-line.ts';
import { buildApprovalCard } from '../../views/approval-card/approval-card.ts';
import { writtenRows } from '../../views/written-text.ts';
import type { TuiDisplayOptions } from './glyphs.ts';
import { type ScreenLine, type SpanStyle, screenLine, styledSpan } from './text.ts';
import type { UiSnapshot } from './ui-snapshot.ts';
import type { ConfirmDialog } from './ui-state.ts';

/* The dialog of a written plan pages through its text, and takes no approval until every row has been on the screen. */

/** A terminal smaller than this shows a single summary line. */
export const columnsMin = 60;
export const rowsMin = 15;

const styles: Readonly<Record<ShownWrittenLine['kind'], SpanStyle>> = {
  heading: 'plain',
  command: 'strong',
  diff: 'strong',
  'by-hand': 'strong',
  fact: 'plain',
  warning: 'warn',
  claim: 'dim',
};

export function writtenScreenLines(lines: readonly ShownWrittenLine[], width: number, margin = ''): ScreenLine[] {
  return lines.flatMap((line) => {
    const change = line.kind === 'diff' ? ({ '+': 'good', '-': 'bad' } as const)[line.text[0]!] : undefined;
    return writtenRows(line, width - margin.length).map((row) => [
      { ...styledSpan(margin + row, change ?? styles[line.kind]), isExact: true },
    ]);
  });
}

export const dialogWidth = ({ columns }: TuiDisplayOptions): number => Math.min(columns, 78);

/** The unused last row, the header, and the dialog's frame, warning, question, position, controls and error. */
const rowsAroundText = 10;

interface Page {
  readonly rows: readonly ScreenLine[];
  readonly top: number;
  readonly height: number;
  /** Changes with whatever moves the rows, after which they are read again from the first. */
  readonly layout: string;
  readonly isAllShown: boolean;
}

/** Null unless the dialog answers a written plan. */
function pageOf({ question, reading }: ConfirmDialog, snapshot: UiSnapshot, view: TuiDisplayOptions): Page | null {
  const card = question && buildApprovalCard(snapshot, question.decisionId);
  if (!card?.written) return null;
  const others = card.rows
    .filter(({ key }) => key === 'warning' || key === 'change' || key === 'downtime')
    .flatMap(({ label, lines }) => lines.map((line) => ({ kind: 'warning', text: `${label}: ${line}` }) as const));
  const claimsAt = card.written.findIndex(({ kind }) => kind === 'claim') - 1;
  const lines = card.written.toSpliced(claimsAt < 0 ? card.written.length : claimsAt, 0, ...others);
  const rows = writtenScreenLines(lines, dialogWidth(view) - 4);
  const height = view.rows - rowsAroundText;
  const layout = `${view.columns} ${height} ${rows.length}`;
  const { top = 0, hasSeenEnd = false } = reading?.layout === layout ? reading : {};
  const isVisible = view.columns >= columnsMin && view.rows >= rowsMin;
  return { rows, top, height, layout, isAllShown: isVisible && (hasSeenEnd || top + height >= rows.length) };
}

/** The rows that are on the screen, and a line that says where they are; null for any other dialog. */
export function writtenPageOf(
  dialog: ConfirmDialog,
  snapshot: UiSnapshot,
  view: TuiDisplayOptions,
): ScreenLine[] | null {
  const page = pageOf(dialog, snapshot, view);
  if (page === null) return null;
  const { rows, top, height, isAllShown } = page;
  const place = t`Rows ${top + 1} to ${Math.min(rows.length, top + height)} of ${rows.length}.`;
  const hint = isAllShown ? t`j and k scroll.` : t`Space shows the rest.`;
  return [
    ...rows.slice(top, top + height),
    screenLine(styledSpan(rows.length <= height ? '' : `${place} ${hint}`, 'accent')),
  ];
}

/** Scrolls, or holds back an approval of unread text. Null if the key is left to the dialog's buttons. */
export function reduceWrittenKey(
  dialog: ConfirmDialog,
  key: string,
  snapshot: UiSnapshot,
  view: TuiDisplayOptions,
): ConfirmDialog | null {
  const page = dialog.isSending ? null : pageOf(dialog, snapshot, view);
  if (page === null) return null;
  const { rows, top, height, layout, isAllShown } = page;
  if (key === 'enter' && dialog.buttons[dialog.focus] === 'Approve' && !isAllShown)
    return { ...dialog, typing: null, error: t`read the whole text first; nothing was sent` };
  const moves: Record<string, number> = {
    j: 1,
    k: -1,
    down: 1,
    up: -1,
    space: height,
    pagedown: height,
    pageup: -height,
  };
  if (dialog.typing !== null || !Object.hasOwn(moves, key)) return null;
  if (view.columns < columnsMin || view.rows < rowsMin) return dialog;
  const next = Math.max(0, Math.min(rows.length - height, top + moves[key]!));
  return { ...dialog, error: null, reading: { layout, top: next, hasSeenEnd: isAllShown } };
}
