import { entityKey } from '../../model/entity.ts';
import type { Incident } from '../../model/incident.ts';
import { phrase, t, term, translated } from '../../model/messages/language.ts';
import { formatAction, formatTimeOfDay } from '../../model/text.ts';
import { type ApprovalView, approvalSubjectId } from '../../views/approvals.ts';
import { currentDecisions } from '../../views/current-decisions.ts';
import { decisionState, decisionView } from '../../views/decision.ts';
import { forecastsView } from '../../views/forecasts.ts';
import { predictedEffectText } from '../../views/format-amounts.ts';
import { type Html, html } from '../../views/html/html.ts';
import { type AttentionItem, canOverrideIncident } from '../../views/needs-you.ts';
import { muteView, notificationsView, pagingWarnings } from '../../views/notifications.ts';
import { proposalApprovalWarnings, proposalReasonLines } from '../../views/proposal.ts';
import { rolloutTimeText } from '../../views/rollout-text.ts';
import { incidentPages } from '../../views/sent-pages.ts';
import { dialogButton, reasonInputHtml, shortcutKeyHtml } from '../dialog.ts';
import { upcomingForecastRows } from './forecast.ts';
import { rehearsalComparisonLines } from './rehearsal-lines.ts';
import { rolloutPlanHtml } from './rollout.ts';
import { coarseDurationText, incidentLink, listHtml, type WebScreenProps } from './screen.ts';

const stateDescriptions: Readonly<Record<Incident['state'], string>> = {
  open: phrase('The agent is looking into it.'),
  planned: phrase('The agent has a plan.'),
  'waiting-approval': phrase('The agent is waiting for approval.'),
  acting: phrase('The agent is acting.'),
  verifying: phrase('The agent is checking whether it helped.'),
  abstained: phrase('The agent does not know the cause.'),
  escalated: phrase('The agent has escalated it to an operator.'),
  blocked: phrase('Its plan was denied or rejected.'),
  resolved: phrase('It is resolved.'),
};

/** The card for an item that needs an operator. Only the first card gets keyboard shortcuts and the red marker. */
export function needsOperatorCard(props: WebScreenProps, need: AttentionItem, isFirst: boolean): Html {
  const { id, incidentId, severity, question: request } = need;
  const incident = props.knowledge.incidents.get(incidentId);
  const key = (letter: string) => (isFirst ? letter : '');
  // If an incident has several cards, only the first shows the incident-wide controls.
  const isLeading = props.needs.find((one) => one.incidentId === incidentId) === need;
  const evidence =
    incident === undefined || !isLeading || props.about === incidentId
      ? null
      : html`<a href="/stories/${incidentId}" aria-keyshortcuts="${key('E')}">${t`Show me the evidence`}${shortcutKeyHtml(key('E'))}</a>`;
  return html`<article class="ask" id="need-${id}">
<header>${severityMark(severity, isFirst)}<div><h2>${incident ? incidentLink(props.knowledge, incident) : (request?.summary ?? id)}</h2><p>${incident ? statusText(props, incident) : id}</p></div>
${request && html`<small>${t`answer within ${coarseDurationText(request.leftMs)}`}</small>`}</header>
<div class="choice">${request ? (rolloutApprovalDetails(request) ?? approvalComparison(props, request)) : blockedDetails(need)}</div>
<div class="buttons">${request ? answerButtons(request, key) : overrideButton(props, need)}${incident && isLeading ? ownButton(incident, key('O')) : null}${evidence}</div></article>`;
}

/** The row for an open incident that needs no operator. */
export function openIncidentRow(props: WebScreenProps, incident: Incident): Html {
  const running = currentDecisions(props.knowledge, incident.id).find((one) => decisionState(one) === 'acting')?.id;
  const stop =
    running === undefined
      ? null
      : dialogButton({
          id: `stop-${running}`,
          label: t`Stop after this step`,
          prompt: t`Stop ${running} after this step?`,
          body: reasonInputHtml(),
          path: `/v1/decisions/${running}/stop-after-step`,
        });
  return html`<div class="incident" id="row-${incident.id}">${severityMark(incident.severity, false)}<div><b>${incidentLink(props.knowledge, incident)}</b><p>${statusText(props, incident)}</p></div>${stop}${ownButton(incident, '')}</div>`;
}

function severityMark(severity: number, isRed: boolean): Html {
  return html`<span class="severity ${isRed ? 'missed' : 'seen'}" role="img" aria-label="${t`severity ${severity}`}">${severity}</span>`;
}

/** How long the incident has been open, its state, and who owns it or was paged. */
function statusText({ knowledge, nowMs, names }: WebScreenProps, incident: Incident): string {
  const { id, state, openedAtMs } = incident;
  const paging = { id, muted: muteView(knowledge, incident, nowMs), notifications: notificationsView(knowledge, id) };
  const lastPage = incidentPages(knowledge, id).at(-1);
  const owner = knowledge.controls.findLast(({ event, incidentId }) => event === 'owned' && incidentId === id)?.person
    ?.id;
  const who = owner
    ? t`${names.get(owner) ?? owner} is on it.`
    : lastPage
      ? t`${lastPage.person} was paged at ${formatTimeOfDay(lastPage.atMs)}.`
      : '';
  return `${t`${id}, for ${coarseDurationText(nowMs - openedAtMs)}.`} ${translated(stateDescriptions[state])} ${[who, ...pagingWarnings(paging)].join(' ')}`;
}

function approvalComparison({ agent, knowledge, nowMs, needs }: WebScreenProps, request: ApprovalView): Html {
  const { steps, rehearsal, blastRadius, gain, cause } = decisionView(knowledge, request.id)!.plan;
  const coming = upcomingForecastRows(
    forecastsView(knowledge, { nowMs, inventory: agent.inventory(), about: entityKey(cause.entity) }),
  );
  const loss = rehearsalComparisonLines(rehearsal);
  const price = [
    ...(request.consequences ?? []),
    ...loss.withPlan,
    ...(request.planReason === null ? [] : [request.planReason]),
    ...(gain === undefined ? [] : [gain]),
    ...steps.flatMap(({ predict }) => (predict === null ? [] : t`expected: ${predictedEffectText(predict)}`)),
    ...(blastRadius.healthyInstances.length === 0 ? [] : [t`interrupts ${blastRadius.healthyInstances.join(', ')}`]),
    ...new Set(
      steps.map(({ action, undo, undoReason }) =>
        undo !== null
          ? t`can be undone by ${formatAction(undo)}`
          : request.proposal
            ? t`${formatAction(action)} cannot be undone`
            : t`no undo: ${undoReason}`,
      ),
    ),
  ];
  const { summary, does, expiresAtMs, approvedBy, need, from, proposal } = request;
  const answers = [
    t`${approvedBy.length} of ${need} approvals from ${from.join(', ')}`,
    ...approvedBy.map((approver) => t`${approver} has approved`),
  ];
  return html`<div><h3>${planHeading(request, needs)}</h3><p>${summary}</p>${stepList(does)}${diffHtml(request.patchLines)}${listHtml([...price, ...proposalReasonLines(proposal)])}</div>
<div><h3>${t`If nobody answers`}</h3><p>${t`The approval request expires at ${formatTimeOfDay(expiresAtMs)}, and this plan does not run.`}</p>${listHtml([...coming, ...loss.doNothing, ...answers])}</div>`;
}

/**
 * The approval details of a patch rollout: what it installs, where and when, and why it needs approval. Null for other
 * plans.
 */
function rolloutApprovalDetails({
  rollout,
  rule,
  why,
  expiresAtMs,
  approvedBy,
  need,
  from,
}: ApprovalView): Html | null {
  if (rollout === undefined) return null;
  const answers = [
    t`${approvedBy.length} of ${need} approvals from ${from.join(', ')}`,
    ...approvedBy.map((approver) => t`${approver} has approved`),
  ];
  return html`<div><h3>${t`Patch rollout ${rollout.id}`}</h3>${rolloutPlanHtml(rollout)}</div>
<div><h3>${t`Why approval is needed`}</h3><p>${why} <code>${rule}</code></p>${listHtml([t`The approval request expires at ${rolloutTimeText(expiresAtMs)}, and this plan does not run.`, ...answers])}</div>`;
}

/** If an incident has several plans, each is labelled with its decision id and author. */
function planHeading({ id, incidentId, proposal }: ApprovalView, needs: readonly AttentionItem[]): string {
  if (proposal) return `${id}: ${proposal.label}`;
  const hasOthers = needs.some((need) => need.incidentId === incidentId && need.question?.proposal);
  return hasOthers ? `${id}: ${t`from a playbook`}` : t`Proposed`;
}

function blockedDetails({ does, blockedBy: { rule, why, freedBy } }: AttentionItem): Html {
  return html`<div><h3>${t`Blocked by`}</h3><p>${why} <code>${rule}</code></p>${stepList(does)}</div>
<div><h3>${t`To unblock`}</h3><p>${freedBy}</p></div>`;
}

function stepList(does: readonly string[]): Html | null {
  return listHtml(
    does.map((step) => html`<code>${step}</code>`),
    'steps',
  );
}

function diffHtml(lines: readonly string[] = []): Html {
  return lines.length === 0 ? html`` : html`<div class="diff">${lines.map((line) => html`<div>${line}</div>`)}</div>`;
}

function answerButtons(
  { id, incidentId, planHash, does, risk, rule, why, proposal, rollout, patchLines, consequences = [] }: ApprovalView,
  key: (letter: string) => string,
): Html[] {
  const subject = approvalSubjectId(incidentId, id);
  const number = /\d+$/.exec(subject)?.[0] ?? subject;
  const path = `/v1/approvals/${id}/answer`;
  const plan = html`${rollout ? rolloutPlanHtml(rollout) : stepList(does)}${diffHtml(patchLines)}${listHtml([...consequences, ...proposalApprovalWarnings(proposal)])}<p>${t`Risk: ${term(risk)}.`} ${t`The rule ${rule} requires approval: ${why}`}</p>
<p><small>${t`Your answer applies only to plan ${planHash.slice(0, 6)} of ${id}. If the plan or a check changes, it is withdrawn.`}</small></p>`;
  const typed = html`<label>${t`Type ${number} to approve`}<input required pattern="${number}" inputmode="numeric" autocomplete="off"></label>`;
  return [
    dialogButton({
      id: `approve-${id}-${planHash}`,
      label: t`Approve`,
      key: key('A'),
      isMain: true,
      prompt: t`${subject}: may the agent do this?`,
      body: html`${plan}${typed}`,
      path,
      sends: { answer: 'approve', planHash },
    }),
    dialogButton({
      id: `reject-${id}-${planHash}`,
      label: t`Reject`,
      key: key('R'),
      prompt: t`${subject}: reject this plan?`,
      body: html`${plan}${reasonInputHtml('reason')}`,
      path,
      sends: { answer: 'deny', planHash },
    }),
  ];
}

/** The button that overrides the limits blocking a plan for 30 minutes. Null if that would not help. */
function overrideButton({ knowledge }: WebScreenProps, { incidentId, blockedBy }: AttentionItem): Html | null {
  if (!canOverrideIncident(knowledge, incidentId)) return null;
  return dialogButton({
    id: `lift-${incidentId}`,
    label: t`Override for 30 min`,
    prompt: t`${incidentId}: override the limits that the policy allows?`,
    body: html`<p>${blockedBy.why}</p>${reasonInputHtml()}`,
    path: `/v1/incidents/${incidentId}/override`,
    sends: { for: '30m' },
  });
}

function ownButton({ id }: Incident, key: string): Html {
  return dialogButton({
    id: `own-${id}`,
    label: t`I am on it`,
    key,
    prompt: t`Take ownership of ${id}?`,
    body: html`<p>${t`Others see the owner; the agent continues as before.`}</p>`,
    path: `/v1/incidents/${id}/own`,
  });
}
