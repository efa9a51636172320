import type { DecisionId } from '../../model/entity.ts';
import { t } from '../../model/messages/language.ts';
import { recall } from '../../views/agent-api.ts';
import { approvalCardOf } from '../../views/approval-card/approval-card.ts';
import { deniedOrderHints } from '../../views/commands/reply.ts';
import { decisionView } from '../../views/decision.ts';
import { type Html, html } from '../../views/html/html.ts';
import { writtenHtml } from '../../views/html/written-text.ts';
import { requestProgressOf } from '../../views/request-progress.ts';
import { situationSourcesOf } from '../../views/situation/sources.ts';
import { stepOfDecision } from '../../views/situation/steps.ts';
import { approvalDetails } from './approval.ts';
import { blockHtml, offerAgainButton, stepCards } from './cards.ts';
import { headlineHtml, incidentLink, type WebScreenProps } from './screen.ts';

/** One plan from its card to its result. A typed order leads here. */
export function planScreen(props: WebScreenProps): Html | null {
  const id = props.about as DecisionId;
  const knowledge = recall(props.knowledge, id);
  const [decision, view, card] = [
    knowledge.decisions.get(id),
    decisionView(knowledge, id),
    approvalCardOf(props.agent, id),
  ];
  if (decision === undefined || view === null || card === null) return null;
  // Buttons take the place of the commands that chat names.
  const { stage, title, lines } = requestProgressOf({ ...view, card: { ...card, commands: [] } });
  const incident = knowledge.incidents.get(card.incidentId);
  const blocks = view.state === 'denied' ? card.blocks.map((block) => blockHtml(block, 'blocked')) : [];
  const again = card.commands.find(({ kind }) => kind === 'offer-again');
  const buttons = again ? html`<div class="buttons">${offerAgainButton(id, again.label)}</div>` : null;
  const body =
    stage === 'ended'
      ? html`<article class="ask">${writtenHtml(card.written)}${blocks}${buttons}${approvalDetails(card, null)}</article>`
      : stepCards(props, [stepOfDecision(situationSourcesOf(props.agent), decision)]);
  return html`${headlineHtml(title)}${[...lines, ...deniedOrderHints(knowledge, decision)].map((line) => html`<p class="lead">${line}</p>`)}
<h2 class="unseen">${t`Plan`}</h2>${body}${incident ? html`<p class="pager">${incidentLink(knowledge, incident)}</p>` : null}`;
}
