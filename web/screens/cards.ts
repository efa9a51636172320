import type { DecisionId, IncidentId } from '../../model/entity.ts';
import { t } from '../../model/messages/language.ts';
import { renderForDisplay } from '../../model/messages/render.ts';
import { formatTimeOfDay } from '../../model/text.ts';
import { approvalCardOf } from '../../views/approval-card/approval-card.ts';
import { approvalSubjectId } from '../../views/approval-confirmation.ts';
import { rolloutOfApproval } from '../../views/approvals.ts';
import { type Html, html } from '../../views/html/html.ts';
import { writtenHtml } from '../../views/html/written-text.ts';
import { incidentPages } from '../../views/sent-pages.ts';
import type { NextStep, OfferedCommand, StepBlock } from '../../views/situation/types.ts';
import { dialogButton, reasonInputHtml, shortcutKeyHtml } from '../dialog.ts';
import { answerDialogs, approvalDetails } from './approval.ts';
import { rolloutPlanHtml } from './rollout.ts';
import type { WebScreenProps } from './screen.ts';

/** One card per step. The first of an incident has its controls, and only one card has each keyboard shortcut. */
export function stepCards(props: WebScreenProps, steps: readonly NextStep[]): Html[] {
  const firstRequest = steps.find(({ state }) => state === 'approval');
  return steps.map((step) => {
    const { id, incidentId, decisionId, title, helps, stateText, needsYou, state } = step;
    const key = (letter: string) => (step === (firstRequest ?? steps[0]) ? letter : '');
    const isLeading =
      props.knowledge.incidents.has(incidentId) && steps.find((one) => one.incidentId === incidentId) === step;
    // A request that nobody may approve can still be rejected.
    const isAnswerable = state === 'approval' || step.commands.some(({ kind }) => kind === 'reject');
    const card = isAnswerable ? cardOf(props, decisionId!) : null;
    const rollout = card && rolloutOfApproval(props.knowledge, card.id);
    const change = rollout
      ? html`${rolloutPlanHtml(rollout)}<small>${renderForDisplay(props.knowledge.decisions.get(decisionId!)?.verdict?.why ?? null)}</small>`
      : null;
    const evidence = html`<a href="/stories/${incidentId}" aria-keyshortcuts="${key('E')}">${t`Show me the evidence`}${shortcutKeyHtml(key('E'))}</a>`;
    const buttons = [
      ...(card ? answerDialogs(card, change, key).map(dialogButton) : []),
      ...step.commands.map((one) => commandHtml(step, one)),
      state === 'acting' ? stopButton(id) : null,
      ...(isLeading ? [ownButton(incidentId, key('O')), props.about === incidentId ? null : evidence] : []),
    ].filter((one) => one !== null);
    return html`<article class="ask" id="need-${id}"><header><div><h3>${title} <small>${approvalSubjectId(incidentId, id)}</small></h3><p>${helps}</p></div><span class="state ${needsYou ? 'other' : 'acted'}">${stateText}</span></header>
${writtenHtml(step.written)}${step.blocks.map((block) => blockHtml(block, state))}<div class="buttons">${buttons}</div>${isLeading ? ownerHtml(props, incidentId) : null}${card && approvalDetails(card, change)}</article>`;
  });
}

const cardOf = ({ agent, quotedId, newLogLines = [] }: WebScreenProps, id: DecisionId) =>
  approvalCardOf(agent, id, (incidentId) => (incidentId === quotedId ? newLogLines : []));

export function blockHtml({ rule, why, freedBy, ruleToAdd }: StepBlock, state: NextStep['state']): Html {
  if (rule === 'approval' || !['blocked', 'approval'].includes(state)) return html`<p>${why}</p>`;
  const wayOut =
    ruleToAdd === null
      ? html`<small>${t`to unblock: ${freedBy}`}</small>`
      : html`<small>${t`Add this rule to the policy:`}</small> <code>${ruleToAdd}</code>`;
  return html`<p>${why}<br>${wayOut}</p>`;
}

/** Null for the commands that have their button elsewhere on the page. */
function commandHtml({ id, incidentId, blocks }: NextStep, { kind, label, cli }: OfferedCommand): Html | null {
  if (kind === 'shell') return html`<code>${cli}</code>`;
  if (kind === 'offer-again') return offerAgainButton(id, label);
  if (kind === 'propose') return html`<span><a href="/stories/${incidentId}/propose">${label}</a></span>`;
  if (kind !== 'override') return null;
  return dialogButton({
    id: `lift-${id}`,
    label,
    prompt: t`${incidentId}: override the limits that the policy allows?`,
    body: html`${blocks.map(({ why }) => html`<p>${why}</p>`)}${reasonInputHtml()}`,
    path: `/v1/incidents/${incidentId}/override`,
    sends: { for: '30m' },
  });
}

/** Needs no dialog, because nothing changes until the new card is approved. */
export function offerAgainButton(id: string, label: string): Html {
  const path = `/v1/decisions/${id}/offer-again`;
  return html`<form method="post" action="${path}" id="again-${id}"><button data-posts="${path}" class="go">${label}</button></form>`;
}

function stopButton(id: string): Html {
  return dialogButton({
    id: `stop-${id}`,
    label: t`Stop after this step`,
    prompt: t`Stop ${id} after this step?`,
    body: reasonInputHtml(),
    path: `/v1/decisions/${id}/stop-after-step`,
  });
}

/** Who owns the incident, or else who was paged. */
export function ownerHtml({ knowledge, names }: WebScreenProps, id: IncidentId): Html | null {
  const page = incidentPages(knowledge, id).at(-1);
  const owner = knowledge.controls.findLast(({ event, incidentId }) => event === 'owned' && incidentId === id)?.person
    ?.id;
  const text = owner
    ? ownerText(names.get(owner) ?? owner)
    : page && t`${page.person} was paged at ${formatTimeOfDay(page.atMs)}.`;
  return text ? html`<p><small>${text}</small></p>` : null;
}

/** The id of a token names no person. */
const ownerText = (name: string): string =>
  name.startsWith('token:')
    ? t`Acknowledged with the API token "${name.slice('token:'.length)}".`
    : t`${name} is on it.`;

export function ownButton(id: IncidentId, key: string): Html {
  return dialogButton({
    id: `own-${id}`,
    label: t`I am on it`,
    key,
    prompt: t`Take ownership of ${id}?`,
    body: html`<p>${t`Others see the owner; the agent continues as before.`}</p>`,
    path: `/v1/incidents/${id}/own`,
  });
}
