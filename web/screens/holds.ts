import { t } from '../../model/messages/language.ts';
import type { EntityView } from '../../views/entities/types.ts';
import { type Html, html } from '../../views/html/html.ts';
import { dialogButton, durationInputHtml, reasonInputHtml } from '../dialog.ts';
import { coarseDurationText, listHtml, sectionHtml } from './screen.ts';

export function holdButton(entity: string): Html {
  return dialogButton({
    id: `hold-${entity}`,
    label: t`Pause repairs`,
    key: 'H',
    prompt: t`Pause the repairs of ${entity}?`,
    body: html`<p>${t`The agent will not act on it, even if it fails.`}</p>${durationInputHtml()}${reasonInputHtml()}`,
    path: '/v1/hold',
    sends: { entity },
  });
}

export function holdsSection(holds: EntityView['holds'], nowMs: number): Html | null {
  const rows = holds.map(({ entity, untilMs, why }) => {
    const release = dialogButton({
      id: `release-${entity}`,
      label: t`Resume`,
      prompt: t`Let the agent act on ${entity} again?`,
      body: reasonInputHtml(),
      path: '/v1/release',
      sends: { entity },
    });
    return html`<span>${t`${entity}, for another ${coarseDurationText(untilMs - nowMs)}: ${why}`}</span>${release}`;
  });
  return sectionHtml(t`On hold`, listHtml(rows, 'rows'));
}
