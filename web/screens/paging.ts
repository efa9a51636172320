import type { Incident } from '../../model/incident.ts';
import { t } from '../../model/messages/language.ts';
import { formatTimeOfDay } from '../../model/text.ts';
import { silencedUntilMs } from '../../views/agent-api.ts';
import { type Html, html } from '../../views/html/html.ts';
import { muteView } from '../../views/notifications.ts';
import { dialogButton, durationInputHtml, reasonInputHtml } from '../dialog.ts';
import type { WebScreenProps } from './screen.ts';

/** The buttons for mute, which stops pages, and silence, which also stops remediation. */
export function muteButtons({ knowledge, nowMs }: WebScreenProps, incident: Incident): Html {
  const { id } = incident;
  const duration = durationInputHtml();
  const button = (type: string, label: string, prompt: string, more: Html | null) =>
    dialogButton({
      id: `${type}-${id}`,
      label,
      prompt,
      body: html`${more}${reasonInputHtml()}`,
      path: `/v1/incidents/${id}/${type}`,
    });
  const mute =
    muteView(knowledge, incident, nowMs) === null
      ? button('mute', t`Mute pages`, t`Mute the pages of ${id}?`, html`<p>${t`Remediation continues.`}</p>${duration}`)
      : button('unmute', t`Unmute pages`, t`Unmute the pages of ${id}?`, null);
  const stops = html`<p>${t`This stops both pages and remediation.`}</p>${duration}`;
  const untilMs = silencedUntilMs(knowledge, id);
  const silenced = html`<small>${t`Silenced`} ${t`until ${formatTimeOfDay(untilMs)}: no pages and no remediation`}</small>`;
  const unsilence = dialogButton({
    id: `unsilence-${id}`,
    label: t`End the silence`,
    prompt: t`Resume pages and remediation for ${id}?`,
    body: reasonInputHtml(),
    path: `/v1/incidents/${id}/silence`,
    sends: { for: '1ms' },
  });
  return html`${mute}${button('silence', t`Silence`, t`Silence ${id}?`, stops)}${untilMs > nowMs ? [unsilence, silenced] : null}`;
}
