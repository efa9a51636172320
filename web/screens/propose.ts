import type { CommandResult } from '../../model/command.ts';
import type { IncidentId } from '../../model/entity.ts';
import { t, term } from '../../model/messages/language.ts';
import { type CandidateAction, type ProposalResult, proposalStepsMax } from '../../model/plans/proposal.ts';
import { type Html, html } from '../../views/html/html.ts';
import {
  candidateToStep,
  candidateVerdictText,
  proposalResultLines,
  proposedStepText,
  reversibilityText,
} from '../../views/proposal-steps.ts';
import { dialogButton, dialogForm, reasonInputHtml } from '../dialog.ts';
import { stepCards } from './cards.ts';
import { headlineHtml, incidentLink, listHtml, sectionHtml, type WebScreenProps } from './screen.ts';

/**
 * The screen on which a user builds a plan for an incident.
 * @param listed the agent's list of actions that can be proposed, or its refusal
 */
export function proposeScreen(props: WebScreenProps, listed: CommandResult): Html | null {
  const incident = props.knowledge.incidents.get(props.about as IncidentId);
  if (incident === undefined) return null;
  const { id } = incident;
  const waiting = props.situation.steps.filter(({ incidentId, state }) => incidentId === id && state === 'approval');
  const candidates = (listed.ok && listed.moves) || [];
  const allowed = candidates.filter(({ effect }) => effect !== 'deny');
  const hasModel = props.agent.investigator.modelUsage(props.nowMs) !== null;
  const why = listed.ok ? t`no action can be proposed for ${id}` : listed.message;
  return html`${headlineHtml(t`Propose a plan for ${id}`)}<p class="lead">${incidentLink(props.knowledge, incident)}</p>
${allowed.length === 0 ? html`<p class="warning">${why}</p>` : stepsForm(id, allowed, hasModel)}
${waiting.length === 0 ? null : sectionHtml(t`Next steps`, html`${stepCards(props, waiting)}`)}
${sectionHtml(t`Moves`, listHtml(candidates.map(candidateRow), 'rows'))}`;
}

/**
 * The form for choosing a plan's steps. Each option's value holds the whole step instead of a list position, so a
 * background refresh cannot change what the user picked.
 */
function stepsForm(id: IncidentId, candidates: readonly CandidateAction[], hasModel: boolean): Html {
  const options = candidates.flatMap((candidate) =>
    (candidate.values.length === 0 ? [null] : candidate.values).map((value) => {
      const step = candidateToStep(candidate, value);
      // URI-encode the step, because the `html` tag replaces some spaces with non-breaking ones, which would corrupt
      // the JSON.
      return html`<option value="${encodeURIComponent(JSON.stringify(step))}">${proposedStepText(step)}</option>`;
    }),
  );
  const fields = Array.from({ length: proposalStepsMax }, (_, index) =>
    index === 0
      ? html`<label>${t`Step ${1}`}<select name="steps" required><option value="">${t`Choose a move`}</option>${options}</select></label>`
      : html`<label>${t`Step ${index + 1} (optional)`}<select name="steps"><option value="">${t`none`}</option>${options}</select></label>`,
  );
  const draft = dialogButton({
    id: `draft-${id}`,
    label: t`Ask the model for a draft`,
    prompt: t`Ask the model to draft a plan for ${id}?`,
    body: html`<p>${t`That can take minutes. A draft always needs an approval.`}</p>`,
    path: `/v1/incidents/${id}/drafts`,
  });
  return html`<form id="propose" method="post" action="/stories/${id}/rehearsal" data-own>${fields}<p role="alert"></p>
<div class="buttons"><button class="go" aria-haspopup="dialog">${t`Rehearse`}</button><small>${t`A rehearsal changes nothing.`}</small></div></form>
${hasModel ? html`<div class="buttons" id="draft">${draft}</div>` : null}`;
}

function candidateRow(candidate: CandidateAction): Html {
  const values = candidate.values.length === 0 ? [] : [t`values: ${candidate.values.join(' ')}`];
  const about = [
    ...values,
    t`risk ${term(candidate.risk)}`,
    reversibilityText(candidate),
    candidate.deniedBecause ?? [],
  ].flat();
  return html`<span><code>${candidate.action} ${candidate.target}</code><br><small>${about.join('; ')}</small></span><span class="state ${candidate.effect === 'deny' ? 'other' : 'seen'}">${candidateVerdictText(candidate.effect)}</span>`;
}

/** The verdict and rehearsal of a dry run, with the button that proposes exactly these steps. */
export function rehearsalDialog(id: IncidentId, result: ProposalResult): Html {
  const body = html`${proposalResultLines(result).map((line) => html`<p>${line}</p>`)}`;
  if (result.effect === 'deny' || result.lacksApprover)
    return html`<form><h2 id="asks">${result.lacksApprover ? t`Nobody could approve this plan` : t`The guard would deny this plan`}</h2>${body}
<div class="buttons"><button type="button" data-closes autofocus>${t`Close`}</button></div></form>`;
  const steps = result.steps.map(
    (step) => html`<input type="hidden" name="steps" value="${encodeURIComponent(JSON.stringify(step))}">`,
  );
  return dialogForm({
    label: t`Propose`,
    prompt: t`${id}: propose this plan?`,
    body: html`${body}${steps}${reasonInputHtml('reason')}`,
    path: `/v1/incidents/${id}/proposals`,
  });
}
