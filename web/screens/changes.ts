import { suspectChangeLines } from '../../model/changes/change-lines.ts';
import type { SuspectChange } from '../../model/changes/recorded-change.ts';
import type { IncidentId } from '../../model/entity.ts';
import { t } from '../../model/messages/language.ts';
import { renderForDisplay } from '../../model/messages/render.ts';
import { type Html, html } from '../../views/html/html.ts';
import { dialogButton, reasonInputHtml } from '../dialog.ts';
import { sectionHtml, type WebScreenProps } from './screen.ts';

/** The changes that may have caused an incident, each with its diff and its undo. */
export function suspectChangesSection({ knowledge, status }: WebScreenProps, id: IncidentId): Html | null {
  const suspects = knowledge.contexts.get(id)?.suspects ?? [];
  const row = (suspect: SuspectChange) => {
    const [heading = '', ...details] = renderForDisplay(suspectChangeLines(suspect));
    const isOffered = suspect.whyNot === null && (!suspect.protection || status.undoProtections === true);
    const button = dialogButton({
      id: `undo-${suspect.id}`,
      label: t`Propose the undo`,
      prompt: t`Propose to undo ${suspect.id}? An approver decides.`,
      body: reasonInputHtml('reason'),
      path: '/v1/proposals',
      sends: { undo: suspect.id },
    });
    return html`<div class="incident"><div><b>${heading}</b>${details.map((line) => html`<p>${line}</p>`)}</div>${isOffered ? button : null}</div>`;
  };
  return suspects.length === 0 ? null : sectionHtml(t`What changed`, html`${suspects.map(row)}`);
}
