import type { Incident } from '../../model/incident.ts';
import { t } from '../../model/messages/language.ts';
import { formatTimeOfDay } from '../../model/text.ts';
import { silencedUntilMs } from '../../views/agent-api.ts';
import { isMuted } from '../../views/commands/hold-back.ts';
import { type Html, html } from '../../views/html/html.ts';
import { dialogButton, durationInputHtml, reasonInputHtml } from '../dialog.ts';
import type { WebScreenProps } from './screen.ts';

/** The buttons that mute an incident's pages, also its repairs, and that resume both. */
export function muteButtons({ knowledge, nowMs }: WebScreenProps, { id }: Incident): Html {
  const duration = durationInputHtml();
  const button = (type: string, label: string, prompt: string, more: Html | null) =>
    dialogButton({
      id: `${type}-${id}`,
      label,
      prompt,
      body: html`${more}${reasonInputHtml()}`,
      path: `/v1/incidents/${id}/${type}`,
    });
  const first = isMuted(knowledge, id, nowMs)
    ? button('resume', t`Resume`, t`Resume pages and remediation for ${id}?`, null)
    : button('mute', t`Mute pages`, t`Mute the pages of ${id}?`, html`<p>${t`Remediation continues.`}</p>${duration}`);
  const stops = html`<p>${t`This stops both pages and remediation.`}</p>${duration}`;
  const untilMs = silencedUntilMs(knowledge, id);
  const note = html`<small>${t`Muted`} ${t`until ${formatTimeOfDay(untilMs)}: no pages and no remediation`}</small>`;
  return html`${first}${button('silence', t`Mute repairs too`, t`Mute the pages and repairs of ${id}?`, stops)}${untilMs > nowMs ? note : null}`;
}
