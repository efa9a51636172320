import { t } from '../model/messages/language.ts';
import { durationText } from '../model/text.ts';
import { type Html, html } from '../views/html/html.ts';

export interface Dialog {
  /**
   * Identifies the exact action being confirmed. An open dialog closes if a refresh shows that this action is no longer
   * offered.
   */
  readonly id: string;
  readonly label: string;
  readonly key?: string;
  readonly isMain?: boolean;
  /** The body must be read, so the dialog opens at its top and not at its buttons. */
  readonly opensAtTop?: boolean;
  readonly prompt: string;
  readonly body: Html;
  /** The path that the form's fields are posted to, as JSON. */
  readonly path: string;
  readonly sends?: Readonly<Record<string, string>>;
}

/**
 * A button with its confirmation dialog. As in the terminal UI, "Not now" has the focus, so that a reflexive Enter
 * changes nothing.
 */
export function dialogButton(dialog: Dialog): Html {
  const { id, label, key = '', isMain = false } = dialog;
  return html`<button data-posts="${dialog.path}" type="button" id="open-${id}" class="${isMain ? 'go' : ''}" data-opens="${id}" aria-haspopup="dialog" aria-keyshortcuts="${key}">${label}${shortcutKeyHtml(key)}</button>
<template id="${id}">${dialogForm(dialog)}</template>`;
}

export function dialogForm({ label, prompt, body, path, sends = {}, opensAtTop = false }: Omit<Dialog, 'id'>): Html {
  const fields = Object.entries(sends).map(
    ([name, value]) => html`<input type="hidden" name="${name}" value="${value}">`,
  );
  return html`<form method="post" action="${path}"><h2 id="asks"${opensAtTop ? html` tabindex="-1" autofocus` : null}>${prompt}</h2>${body}${fields}<p role="alert"></p>
<div class="buttons"><button type="button" data-closes${opensAtTop ? null : html` autofocus`}>${t`Not now`}</button><button class="go">${label}</button></div></form>`;
}

export function shortcutKeyHtml(key: string): Html | null {
  return key === '' ? null : html`<kbd aria-hidden="true">${key}</kbd>`;
}

export function reasonInputHtml(name = 'why'): Html {
  return html`<label>${t`Reason (recorded in the journal)`}<input name="${name}" required pattern=".*\S.*" maxlength="500" autocomplete="off"></label>`;
}

export function durationInputHtml(): Html {
  const options = [30, 60, 120, 480, 1_440].map(
    (count) => html`<option value="${count}m">${durationText(count * 60_000)}</option>`,
  );
  return html`<label>${t`For how long?`}<select name="for">${options}</select></label>`;
}
