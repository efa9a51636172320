import { t } from '../../model/messages/language.ts';
import { reduceDialogKey } from './dialog.ts';
import { routeKey, type UiState } from './ui-state.ts';

const lengthMax = 2_000;

/** Pasted text only fills the open field. Taken as keys, a few lines of a log could pause the agent. */
export function reducePaste(ui: UiState, pasted: string): UiState {
  const text = pasted
    .slice(0, lengthMax)
    .replace(/[\r\n]+$/, '')
    .replace(/[\s\p{Cc}]+/gu, ' ');
  if (ui.dialog?.typing)
    return {
      ...ui,
      dialog: [...text].reduce((dialog, key) => reduceDialogKey(dialog, key).dialog ?? dialog, ui.dialog),
    };
  if (ui.dialog === null && ui.isFiltering)
    return { ...ui, filter: { ...ui.filter, [routeKey(ui)]: (ui.filter[routeKey(ui)] ?? '') + text } };
  if (ui.dialog === null && ui.typed !== null) return { ...ui, typed: ui.typed + text };
  return { ...ui, notice: t`paste ignored: no text field is open` };
}
