import type { Approval } from '../model/approval.ts';
import type { ReportedCondition } from '../model/condition.ts';
import { conditionLines, diagnosisConditions } from '../model/condition-lines.ts';
import type { IncidentId } from '../model/entity.ts';
import type { Diagnosis, Evidence, Incident, RankedCause } from '../model/incident.ts';
import { t, term } from '../model/messages/language.ts';
import { renderForDisplay } from '../model/messages/render.ts';
import { renderStatement } from '../model/messages/render-statement.ts';
import type { Plan } from '../model/plan.ts';
import { shellQuote } from '../model/shell-quote.ts';
import {
  dateText,
  entityDisplayName,
  escapeForDisplay,
  formatAction,
  formatPropertyOfEntity,
  formatTimeOfDay,
} from '../model/text.ts';
import { type Decision, type Knowledge, silencedUntilMs } from '../views/agent-api.ts';
import { rolloutOfApproval } from '../views/approvals.ts';
import { briefConsequences, consequencesOf } from '../views/consequences.ts';
import { currentDecisions } from '../views/current-decisions.ts';
import { decisionState } from '../views/decision.ts';
import { incidentProbabilities, incidentProbabilityLines } from '../views/feedback.ts';
import { expectationMetSuffix, predictedEffectText } from '../views/format-amounts.ts';
import { appendIncidentResolution, diagnosisText } from '../views/incident.ts';
import { patchLinesOf } from '../views/patch.ts';
import { planReasonIfNoRehearsedGain } from '../views/plan-reason.ts';
import {
  isProposal,
  proposalApprovalWarnings,
  proposalLines,
  proposalReasonLines,
  proposalView,
} from '../views/proposal.ts';
import { rehearsalText } from '../views/record-line.ts';
import type { RolloutView } from '../views/rollout.ts';
import { rolloutApprovalFacts, rolloutApprovalSummary } from '../views/rollout-text.ts';
import { incidentPages } from '../views/sent-pages.ts';
import type { ButtonKind, ChatButton, ChatForm, ChatMessage, ChatMessageField, ChatTextSegments } from './message.ts';
import type { RenderedIncidentCard } from './outbox.ts';
import type { ChatButtonAction } from './store.ts';

/** Number of hex digits of a plan hash that are shown. */
const hashShown = 6;

export type ButtonTokenLookup = (buttonAction: ChatButtonAction) => string;

/** The number of an incident id (`0042` of `INC-0042`), which a user types to confirm. */
export function incidentConfirmationNumber(incidentId: IncidentId): string {
  return incidentId.slice('INC-'.length);
}

/** Renders an incident's chat message: the problem, the proposed or completed plan, and its approvals. */
export function incidentCard(
  knowledge: Knowledge,
  incidentId: IncidentId,
  clusterId: string,
  tokenOf: ButtonTokenLookup,
): RenderedIncidentCard | null {
  const incident = knowledge.incidents.get(incidentId);
  if (incident === undefined) return null;
  const [decision = null, ...open] = currentDecisions(knowledge, incidentId);
  const others = open.filter(isWaiting);
  const state = stateOf(incident, decision);
  const diagnosis = knowledge.diagnoses.get(incidentId);
  const facts: ChatMessageField[] = [
    {
      label: t`Where`,
      value: [
        `${escapeForDisplay(clusterId, 100)}, ${entityDisplayName(incident.entity)}`,
        ...ownerSegments(knowledge, incidentId),
      ],
    },
    ...(diagnosis === undefined ? [] : [{ label: t`Cause`, value: [escapeForDisplay(causeSummary(diagnosis))] }]),
    ...evidenceFacts(diagnosis?.causes[0], diagnosis?.notSeen ?? []),
    ...confidenceFacts(knowledge, incidentId),
    ...(decision === null ? [] : decisionFacts(decision, others.length > 0, rolloutOfApproval(knowledge, decision.id))),
    ...handoverFacts(knowledge, incident),
    ...pagedFacts(knowledge, incidentId),
    ...silenceFacts(knowledge, incident),
    ...(incident.resolvedAtMs === null
      ? []
      : [{ label: t`Ended`, value: [appendIncidentResolution(formatTimeOfDay(incident.resolvedAtMs), incident)] }]),
  ];
  return {
    message: {
      title: [
        term(state, stateLabels[state] ?? state.toUpperCase()),
        `SEV${incident.severity}`,
        incident.id,
        renderForDisplay(incident.title),
      ].join('  '),
      facts,
      ...diffOf([decision ?? [], others].flat().map(({ plan }) => plan)),
      ...listsOf(decision, others),
      lines: diagnosisConditions(diagnosis).slice(0, 1).flatMap(briefLines),
      buttons: buttonsOf(incident, decision, others, tokenOf),
    },
    decisionId: decision?.id ?? null,
    planHash: decision?.plan.planHash ?? null,
  };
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

/**
 * Maximum length of a suggested shell command in chat. A longer one is left out, because a truncated command is unsafe
 * to paste.
 */
const commandCharsMax = 280;

function briefLines({ evidence, change, fix, ...condition }: ReportedCondition): string[] {
  const isWhole = shellQuote(fix?.command ?? []).length <= commandCharsMax;
  return conditionLines({
    ...condition,
    evidence: evidence.slice(0, evidenceShown),
    ...(change && { change: { ...change, fields: change.fields.slice(0, evidenceShown) } }),
    ...(fix && { fix: isWhole ? fix : { text: fix.text } }),
  });
}

function causeSummary(diagnosis: Diagnosis): string {
  const [cause] = diagnosis.causes;
  if (cause === undefined) return diagnosisText(diagnosis);
  return `${formatPropertyOfEntity(term(cause.kind), entityDisplayName(cause.entity))} (${cause.confidence.toFixed(2)})`;
}

/** The "Confidence" line of an incident's chat message. Empty if no probability is known yet. */
function confidenceFacts(knowledge: Knowledge, incidentId: IncidentId): ChatMessageField[] {
  const chances = incidentProbabilities(knowledge, incidentId);
  if ((chances.real?.probability ?? chances.cause?.probability) == null) return [];
  return [{ label: t`Confidence`, value: [incidentProbabilityLines(chances).join('; ')] }];
}

/** Number of evidence items shown in an incident's message. The rest are behind the Details button. */
const evidenceShown = 2;

function evidenceFacts(cause: RankedCause | undefined, notSeen: Diagnosis['notSeen']): ChatMessageField[] {
  const fact = (label: string, texts: readonly string[]): ChatMessageField[] => {
    const more = texts.length > evidenceShown ? t`; ${texts.length - evidenceShown} more` : '';
    const shown = texts.slice(0, evidenceShown).map((text) => escapeForDisplay(text, 200));
    return texts.length === 0 ? [] : [{ label, value: [`${shown.join('; ')}${more}`] }];
  };
  const marked = (evidence: readonly Evidence[]) => evidence.map(({ id, text }) => `${renderStatement(text)} [${id}]`);
  return [
    ...fact(t`For`, marked(cause?.evidenceFor ?? [])),
    ...fact(t`Against`, marked(cause?.evidenceAgainst ?? [])),
    ...fact(t`Not seen`, notSeen.map(renderStatement)),
  ];
}

const isWaiting = (decision: Decision) => decisionState(decision) === 'waiting-approval';

/** How many other pending plans get their own Approve and Reject buttons. For the rest, users type the decision id. */
const othersWithButtons = 3;

/**
 * Extra sections for an incident's chat message: the proposer's reason for the plan, and any other plans that await
 * approval.
 */
function listsOf(decision: Decision | null, others: readonly Decision[]): Pick<ChatMessage, 'lists'> {
  const reason = proposalReasonLines(decision ? proposalView(decision.plan) : undefined);
  const lists = [
    ...(reason.length === 0 ? [] : [{ heading: decision!.id, items: reason }]),
    ...others.map(({ id, plan }) => ({
      heading: t`Also waiting: ${id}`,
      items: [
        plan.steps.map((step) => formatAction(step.action)).join(t`, then `),
        ...(isProposal(plan) ? proposalLines(proposalView(plan)) : [t`from the playbook ${plan.playbook}`]),
        t`or type: approve ${id}`,
      ].map((text) => escapeForDisplay(text)),
    })),
  ];
  return lists.length === 0 ? {} : { lists };
}

/** The form that confirms an approval or rejection. */
export function approvalForm(
  token: string,
  { verb, incidentId }: ChatButtonAction,
  plan: Plan,
  knowledge?: Knowledge,
): ChatForm {
  const approves = verb === 'approve';
  return {
    token,
    title: approves ? t`Approve ${incidentId}` : t`Reject ${incidentId}`,
    closeLabel: t`Not now`,
    submitLabel: approves ? t`Approve` : t`Reject`,
    facts: [
      ...planFacts(plan, knowledge ? rolloutOfApproval(knowledge, plan.decisionId) : null),
      ...consequenceFacts(knowledge?.decisions.get(plan.decisionId)?.verdict ?? null, plan),
      { label: t`Checks`, value: [t`run again before anything happens`] },
    ],
    ...diffOf([plan]),
    inputs: [
      { id: 'number', label: t`Type ${incidentConfirmationNumber(incidentId)}`, optional: false },
      { id: 'note', label: t`Note`, optional: true },
    ],
  };
}

/** Even with every character escaped, this leaves room for the rest of a message on all platforms. */
const diffCharsMax = 1_400;

function diffOf(plans: readonly Plan[]): Pick<ChatMessage, 'diff'> {
  const patches = plans.filter((plan) => patchLinesOf(plan).length > 0);
  const diff = patches.flatMap((plan) =>
    patchLinesOf(plan, diffCharsMax / patches.length).map((line, index) =>
      index === 0 ? `${plan.decisionId}: ${line}` : line,
    ),
  );
  return diff.length === 0 ? {} : { diff };
}

function consequenceFacts(verdict: Decision['verdict'], plan: Plan): ChatMessageField[] {
  const all = consequencesOf(verdict, plan).map((why) => escapeForDisplay(renderStatement(why)));
  return all.length === 0
    ? []
    : [{ label: t`Impact`, value: [briefConsequences(verdict!.decisionId, all).join('; ')] }];
}

/** The message fields that describe a plan to its approver, such as its steps, undo and rehearsal result. */
function planFacts(plan: Plan, rollout: RolloutView | null): ChatMessageField[] {
  if (rollout !== null)
    return [
      { label: t`Plan`, value: [`${plan.planHash.slice(0, hashShown)}  ${rolloutApprovalSummary(rollout)}`] },
      ...rolloutApprovalFacts(rollout, 3).map(({ label, lines }) => ({ label, value: [lines.join('; ')] })),
      // Point to the CLI for the full rollout, because chat truncates long values.
      { label: t`Details`, value: ['homeostat patch status'] },
    ];
  const undone = plan.steps.filter((step) => step.undo !== null).length;
  const reasons = plan.steps.flatMap(({ undoReason }) => (undoReason === null ? [] : [renderStatement(undoReason)]));
  const effects = plan.steps.flatMap((step) => step.predict ?? []);
  const steps = plan.steps.map((step) => formatAction(step.action)).join(t`, then `);
  const reason = planReasonIfNoRehearsedGain(plan);
  const notNeeded = [...new Set(reasons)].join('; ');
  const proposal = proposalView(plan);
  const undo = undone > 0 || proposal ? t`${undone} of ${plan.steps.length} steps` : t`not needed: ${notNeeded}`;
  return [
    ...(proposal ? [{ label: plan.decisionId, value: [proposalApprovalWarnings(proposal).join('; ')] }] : []),
    { label: t`Plan`, value: [escapeForDisplay(`${plan.planHash.slice(0, hashShown)}  ${steps}`)] },
    { label: t`Undo`, value: [escapeForDisplay(undo)] },
    ...(plan.gain === undefined ? [] : [{ label: t`Gains`, value: [renderForDisplay(plan.gain)] }]),
    { label: t`Twin`, value: [escapeForDisplay(rehearsalText(plan.rehearsal))] },
    ...(reason === null ? [] : [{ label: t`Reason`, value: [escapeForDisplay(reason)] }]),
    ...effects.slice(0, 2).map((effect) => ({ label: t`Expects`, value: [predictedEffectText(effect)] })),
  ];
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

function silenceFacts(knowledge: Knowledge, { id, resolvedAtMs }: Incident): ChatMessageField[] {
  const untilMs = silencedUntilMs(knowledge, id);
  return untilMs === 0 || resolvedAtMs !== null
    ? []
    : [{ label: t`Silenced`, value: [t`until ${formatTimeOfDay(untilMs)} UTC: no pages and no remediation`] }];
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

function ownerSegments(knowledge: Knowledge, incidentId: IncidentId): ChatTextSegments {
  const owned = knowledge.controls.findLast(
    (control) => control.event === 'owned' && control.incidentId === incidentId,
  );
  return owned?.person == null ? [] : [t`, owner `, { person: owned.person.id }];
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

function decisionFacts(decision: Decision, hasOthers: boolean, rollout: RolloutView | null): ChatMessageField[] {
  const { id, plan, verdict, approval, outcome } = decision;
  const typedAs = hasOthers || isProposal(plan) ? id : incidentConfirmationNumber(plan.incidentId);
  // Once the plan is approved, the message shows who approved it instead of the policy rule that required approval.
  const wasApproved = verdict?.effect === 'auto' && approval !== null;
  return [
    ...planFacts(plan, rollout),
    ...consequenceFacts(verdict, plan),
    ...(verdict === null || wasApproved
      ? []
      : [{ label: t`Rule`, value: [escapeForDisplay(`${verdict.rule}: ${renderStatement(verdict.why)}`)] }]),
    ...(approval === null ? [] : approvalFacts(approval, typedAs, rollout !== null)),
    ...(outcome === null
      ? []
      : [
          {
            label: t`Result`,
            value: [
              escapeForDisplay(
                `${formatTimeOfDay(outcome.atMs)} ${term(outcome.result)}: ${renderStatement(outcome.why)}`,
              ),
            ],
          },
        ]),
    ...(outcome?.saidWas ?? []).slice(0, 2).map(({ said, was, hit }) => ({
      label: t`Expected`,
      value: [
        escapeForDisplay(t`${renderStatement(said)}; measured ${renderStatement(was)}${expectationMetSuffix(hit)}`),
      ],
    })),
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

function buttonsOf(
  incident: Incident,
  decision: Decision | null,
  others: readonly Decision[],
  tokenOf: ButtonTokenLookup,
): ChatButton[] {
  if (incident.resolvedAtMs !== null) return [];
  const button = (verb: ButtonKind, label: string, style: ChatButton['style'] = 'plain', of = decision): ChatButton => {
    const about = { decisionId: of?.id ?? null, planHash: of?.plan.planHash ?? null };
    return { verb, label, style, token: tokenOf({ verb, incidentId: incident.id, ...about }) };
  };
  const state = decision === null ? null : decisionState(decision);
  return [
    ...[...(decision && isWaiting(decision) ? [decision] : []), ...others.slice(0, othersWithButtons)].flatMap(
      (one) => {
        const which = others.length > 0 || isProposal(one.plan) ? ` ${one.id}` : '';
        return [
          button('approve', `${t`Approve`}${which}...`, 'primary', one),
          button('deny', `${t`Reject`}${which}...`, 'danger', one),
        ];
      },
    ),
    ...(state === 'acting' ? [button('stop-after-step', t`Stop after step`, 'danger')] : []),
    button('details', t`Details`),
    button('own', t`I own this`),
  ];
}
