import { unsilenceMs } from '../model/command.ts';
import type { IncidentId } from '../model/entity.ts';
import type { Incident } from '../model/incident.ts';
import { t, term } from '../model/messages/language.ts';
import { renderForDisplay } from '../model/messages/render.ts';
import { renderStatement } from '../model/messages/render-statement.ts';
import type { Approval } from '../model/plans/approval.ts';
import { dateText, escapeForDisplay, formatTimeOfDay } from '../model/text.ts';
import {
  afterRepairLines,
  type Decision,
  isWorthKeeping,
  type Knowledge,
  silencedUntilMs,
} from '../views/agent-api.ts';
import { buildApprovalCard } from '../views/approval-card/approval-card.ts';
import type { CardRow } from '../views/approval-card/types.ts';
import { rolloutOfApproval } from '../views/approvals.ts';
import { briefingOf } from '../views/briefing.ts';
import { currentDecisions } from '../views/current-decisions.ts';
import { decisionState } from '../views/decision.ts';
import { type FaultSummaryView, faultSummaryView } from '../views/fault-summary.ts';
import { appendIncidentResolution } from '../views/incident.ts';
import { outcomeReason } from '../views/outcome-reason.ts';
import { isProposal, proposalApprovalWarnings, proposalView } from '../views/proposal.ts';
import { incidentPages } from '../views/sent-pages.ts';
import { impactsOfIncident } from '../views/situation/impacts.ts';
import { canOfferAgain, isAwaitingAnswer } from '../views/situation/offers.ts';
import type { SituationSources } from '../views/situation/sources.ts';
import { incidentTitle, planTitle } from '../views/situation/titles.ts';
import { optionalWrittenField } from '../views/written-text.ts';
import { diffOf, incidentConfirmationNumber, planFacts } from './approval-message.ts';
import {
  answerButtons,
  briefingFacts,
  type CardOptions,
  chartAndLink,
  dotted,
  fact,
  levelIcons,
  shellCommandsOf,
  summaryFacts,
  typedOffers,
} from './card-parts.ts';
import type { ButtonKind, ChatButton, ChatMessage, ChatMessageField, ChatTextSegments } from './message.ts';
import type { RenderedIncidentCard } from './outbox.ts';
import { stepFact } from './status-message.ts';
import { fitsInChat, writtenForChat } from './written-message.ts';

type IncidentCardOptions = CardOptions & Required<Pick<CardOptions, 'tokenOf'>> & { readonly clusterId: string };

const explainingKeys = ['danger', 'impact', 'affected', 'cause', 'changed', 'evidence', 'earlier'] as const;

/** An incident's summary, with what its plan needs or how it ended. A whole channel reads it, so it quotes no new log line. */
export function incidentCard(
  sources: SituationSources,
  incidentId: IncidentId,
  options: IncidentCardOptions,
): RenderedIncidentCard | null {
  const { knowledge, nowMs } = sources;
  const incident = knowledge.incidents.get(incidentId);
  if (incident === undefined) return null;
  const { resolvedAtMs, severity } = incident;
  const isOpen = resolvedAtMs === null;
  const current = currentDecisions(knowledge, incidentId);
  const waiting = current.filter((one) => isOpen && isAwaitingAnswer(one, nowMs));
  const impacts = isOpen ? impactsOfIncident(sources, incident) : [];
  const briefing = briefingOf(sources, incident, { impacts });
  const [step] = briefing.steps;
  const decision = waiting[0] ?? (step?.decisionId && knowledge.decisions.get(step.decisionId)) ?? current[0] ?? null;
  const others = waiting.filter((one) => one !== decision);
  const summary = isOpen ? faultSummaryView(sources, incident, step?.decisionId === null ? null : decision) : null;
  const state = stateOf(incident, decision);
  const [impact] = impacts;
  const level = impact?.level === 'critical' || severity <= 2 ? 'critical' : 'warning';
  const headline = escapeForDisplay(incidentTitle(knowledge, incident), 200);
  const { written } = decision ? optionalWrittenField(sources, decision) : {};
  const message: ChatMessage = {
    title: dotted(
      `${levelIcons[isOpen ? level : 'ok']} ${headline}`,
      `SEV${severity}`,
      incidentId,
      term(state, stateLabels[state] ?? state.toUpperCase()),
    ),
    ...(written && { written: writtenForChat(written, `homeostat why ${decision!.id}`) }),
    facts: [
      ...(summary ? summaryFacts(summary, explainingKeys) : briefingFacts(briefing)),
      ...(step?.decisionId === null ? stepFact(t`To do`, step) : []),
      ...(summary && decision === null && step?.state !== 'manual' ? summaryFacts(summary, ['next']) : []),
      ...(decision === null ? [] : decisionFacts(sources, decision, others.length > 0, options.clusterId, summary)),
      ...peopleFacts(knowledge, incident),
      ...silenceFacts(sources, incident),
      ...(isOpen ? [] : afterRepairLines(knowledge, incident).flatMap((line) => fact(t`Next`, renderStatement(line)))),
      ...fact(t`Ended`, !isOpen && appendIncidentResolution(formatTimeOfDay(resolvedAtMs), incident)),
    ],
    ...diffOf(
      [decision ?? [], others].flat().map(({ plan }) => plan),
      sources.inventory,
    ),
    ...chartAndLink(briefing.chart, options, `/stories/${incidentId}`),
    lists: others.map((other) => alsoWaiting(other, options.clusterId)),
    lines: [
      ...shellCommandsOf(briefing),
      ...(step?.otherOptions ?? []).map((text) => escapeForDisplay(text, 300)),
      escapeForDisplay(options.clusterId, 200),
    ],
    buttons: isOpen
      ? buttonsOf(sources, incident, decision, waiting, { ...options, showsText: fitsInChat(written ?? []) })
      : keepButtons(knowledge, incident, options),
  };
  return { message, decisionId: decision?.id ?? null, planHash: decision?.plan.planHash ?? null };
}

/** The chat message that asks a user to take over an incident. It is never updated, so it has no approval buttons. */
export function handoverMessage(card: ChatMessage, to: string): ChatMessage {
  return {
    ...card,
    calls: to,
    facts: [{ label: t`Handover to`, value: [{ person: to }] }, ...card.facts],
    lines: [t`The owner does not change until you take ownership.`],
    buttons: card.buttons.filter(({ verb }) => verb === 'own' || verb === 'details'),
  };
}

/** How many pending plans get their own Approve and Reject buttons. For the rest, users type the decision id. */
const plansWithButtons = 4;

function alsoWaiting({ id, plan }: Decision, clusterId: string) {
  const items = [
    planTitle(plan),
    ...proposalApprovalWarnings(proposalView(plan)),
    t`or type: approve ${`${id} --cluster ${clusterId}`}`,
  ];
  return { heading: t`Also waiting: ${id}`, items: items.map((text) => escapeForDisplay(text)) };
}

const stateLabels: Readonly<Partial<Record<string, string>>> = {
  'waiting-approval': 'WAITING',
  'would-act': 'WOULD ACT',
  'would-ask': 'WOULD ASK',
};

function stateOf(incident: Incident, decision: Decision | null): string {
  if (decision === null) return incident.state;
  if (decision.outcome?.undone === 'undone') return 'undone';
  const state = decisionState(decision);
  if (state === 'planned' && decision.approval?.state === 'approved') return 'approved';
  return state;
}

function silenceFacts({ knowledge, nowMs }: SituationSources, { id, resolvedAtMs }: Incident): ChatMessageField[] {
  const untilMs = silencedUntilMs(knowledge, id);
  return untilMs <= nowMs + unsilenceMs || resolvedAtMs !== null
    ? []
    : [{ label: t`Muted`, value: [t`until ${formatTimeOfDay(untilMs)} UTC: no pages and no remediation`] }];
}

/** Who was paged last, and who acknowledged the page. */
function pagedFacts(knowledge: Knowledge, id: IncidentId): ChatMessageField[] {
  const last = incidentPages(knowledge, id).at(-1);
  if (last === undefined) return [];
  const { person, atMs, acknowledgedAtMs, acknowledgedBy } = last;
  const when = `${person} ${formatTimeOfDay(atMs)}`;
  if (acknowledgedAtMs === null) return [{ label: t`Paged`, value: [t`${when}, not acknowledged yet`] }];
  return [
    { label: t`Paged`, value: [`${when}; `, { person: acknowledgedBy! }, ` ${formatTimeOfDay(acknowledgedAtMs)}`] },
  ];
}

/** Who has the incident, or else who was called. */
function peopleFacts(knowledge: Knowledge, incident: Incident): ChatMessageField[] {
  const owner = knowledge.controls.findLast(
    ({ event, incidentId }) => event === 'owned' && incidentId === incident.id,
  )?.person;
  return [
    ...(owner ? [{ label: t`Owner`, value: [{ person: owner.id }] }] : pagedFacts(knowledge, incident.id)),
    ...handoverFacts(knowledge, incident),
  ];
}

/** A handover offer is shown until a user takes ownership of the incident. */
function handoverFacts({ controls }: Knowledge, { id, resolvedAtMs }: Incident): ChatMessageField[] {
  const last = controls.findLast(
    ({ event, incidentId }) => incidentId === id && (event === 'owned' || event === 'handover-offered'),
  );
  return last?.event === 'handover-offered' && resolvedAtMs === null
    ? [{ label: t`Handover`, value: [renderForDisplay(last.why)] }]
    : [];
}

function decisionFacts(
  sources: SituationSources,
  decision: Decision,
  hasOthers: boolean,
  clusterId: string,
  summary: FaultSummaryView | null,
): ChatMessageField[] {
  const { id, plan, approval, outcome } = decision;
  const card = buildApprovalCard(sources, id)!;
  // An agent cannot always know that it shares its chat app, so the command names the cluster.
  const typedAs = `${hasOthers || isProposal(plan) ? id : incidentConfirmationNumber(plan.incidentId)} --cluster ${clusterId}`;
  // A typed approval opens no form, so whatever could do harm must be on the card.
  const isHarmless = plan.risk === 'low' && plan.blastRadius.healthyInstances.length === 0;
  const dangers = summary?.rows.find(({ key }) => key === 'danger')?.lines ?? [];
  const cautions = card.rows.flatMap((row): CardRow[] => {
    const { key, lines } = row;
    // The dangers lead the message.
    if (key === 'warning') return [{ key, label: t`Caution`, lines: lines.filter((line) => !dangers.includes(line)) }];
    if (key === 'asked') return [{ key, label: t`Asked`, lines: lines.slice(0, 1) }];
    return key === 'downtime' ||
      (key === 'change' && plan.parts !== undefined) ||
      (key === 'affects' && (lines.length > 1 || !isHarmless))
      ? [row]
      : [];
  });
  const isToDo =
    decision.actions.size === 0 && outcome === null && (approval === null || approval.state === 'requested');
  const block = card.blocks.find(({ rule }) => rule !== 'approval');
  return [
    ...planFacts(sources, card, card.expiresAtMs === null ? [] : cautions).map((field, index) =>
      index === 0 && isToDo ? { ...field, label: t`To do` } : field,
    ),
    ...(approval === null ? [] : approvalFacts(approval, typedAs, rolloutOfApproval(sources.knowledge, id) !== null)),
    ...(block
      ? fact(t`Blocked`, block.why, typedOffers(card) || `why ${id}`)
      : fact(t`Next`, card.blocks.length > 0 && typedOffers(card))),
    ...fact(
      t`Result`,
      outcome && `${formatTimeOfDay(outcome.atMs)} ${term(outcome.result)}: ${outcomeReason(outcome)}`,
    ),
  ];
}

function approvalFacts(approval: Approval, typedAs: string, isDaysAhead: boolean): ChatMessageField[] {
  const { need, answers, state } = approval;
  const given = answers.filter(({ answer }) => answer === 'approve').length;
  const segments = answers.flatMap(({ person, answer, atMs, reason }, index): ChatTextSegments => {
    const why = reason === null ? '' : `: "${escapeForDisplay(reason, 200)}"`;
    return [
      (index === 0 ? '' : '; ') + (answer === 'approve' ? t`approve by ` : t`deny by `),
      { person: person.id },
      ` ${formatTimeOfDay(atMs)}${why}`,
    ];
  });
  const facts: ChatMessageField[] =
    answers.length === 0 ? [] : [{ label: t`Answers`, value: [t`${given} of ${need.need}: `, ...segments] }];
  if (state === 'requested') {
    const day = isDaysAhead ? `${dateText(approval.expiresAtMs)} ` : '';
    const asks = t`${need.need} of ${need.from.join(', ')}, by ${day + formatTimeOfDay(approval.expiresAtMs)} UTC`;
    const typed = t`or type: approve ${typedAs}`;
    return [...facts, { label: t`Needs`, value: [`${asks}; ${typed}`] }];
  }
  const ended =
    approval.why === null || answers.length > 0
      ? []
      : [{ label: t`Why`, value: [escapeForDisplay(renderStatement(approval.why))] }];
  return [...facts, ...ended];
}

function keepButtons(knowledge: Knowledge, incident: Incident, { tokenOf }: IncidentCardOptions): ChatButton[] {
  if (!isWorthKeeping(knowledge, incident)) return [];
  const token = tokenOf({ verb: 'keep', incidentId: incident.id, decisionId: null, planHash: null });
  return [{ verb: 'keep', label: t`Queue the repair for review`, style: 'plain', token }];
}

function buttonsOf(
  sources: SituationSources,
  { id }: Incident,
  decision: Decision | null,
  waiting: readonly Decision[],
  options: IncidentCardOptions & { readonly showsText: boolean },
): ChatButton[] {
  const about = { incidentId: id, decisionId: decision?.id ?? null, planHash: decision?.plan.planHash ?? null };
  const button = (verb: ButtonKind, label: string, style: ChatButton['style'] = 'plain'): ChatButton => ({
    verb,
    label,
    style,
    token: options.tokenOf({ verb, ...about }),
  });
  const hasOthers = waiting.some((one) => one !== decision);
  return [
    ...waiting
      .slice(0, plansWithButtons)
      .flatMap(({ id: one, plan }) =>
        answerButtons(plan, options, hasOthers || isProposal(plan), options.showsText && one === decision?.id),
      ),
    ...(decision && decisionState(decision) === 'acting'
      ? [button('stop-after-step', t`Stop after step`, 'danger')]
      : []),
    ...(decision && canOfferAgain(sources, decision) ? [button('offer-again', t`Offer it again`, 'primary')] : []),
    button('details', t`Details`),
    button('own', t`I own this`),
  ];
}
