import { t } from '../../model/messages/language.ts';
import { type Html, html } from '../../views/html/html.ts';
import { type OutstandingChangeView, outstandingChangeText, outstandingView } from '../../views/outstanding.ts';
import { dialogButton, reasonInputHtml } from '../dialog.ts';
import { omittedCountHtml, sectionHtml, type WebScreenProps } from './screen.ts';

const rowsMax = 20;

export function outstandingSection({ knowledge, nowMs }: WebScreenProps): Html | null {
  const all = outstandingView(knowledge, nowMs);
  if (all.length === 0) return null;
  const rows = all
    .slice(0, rowsMax)
    .map(
      (one) =>
        html`<div class="incident"><div><b>${one.title}</b><p>${outstandingChangeText(one, nowMs)}</p></div>${buttons(one)}</div>`,
    );
  return sectionHtml(t`Outstanding changes`, html`${rows}${omittedCountHtml(all, rowsMax)}`);
}

function buttons({ id, action, does, restore, canGiveBack }: OutstandingChangeView): Html[] {
  const button = (verb: string, label: string, prompt: string) =>
    dialogButton({
      id: `${verb}-${id}-${action}`,
      label,
      prompt,
      body: reasonInputHtml(),
      path: `/v1/outstanding/${verb}`,
      sends: { change: id },
    });
  return [
    ...(canGiveBack ? [button('give-back', t`Give back`, t`Run ${restore} as soon as the guard allows it?`)] : []),
    button('adopt', t`Adopt`, t`Keep ${does}? The agent will not give it back.`),
  ];
}
