import { isCustomAction } from '../model/actions.ts';
import type { IncidentId } from '../model/entity.ts';
import type { Inventory } from '../model/inventory.ts';
import { t } from '../model/messages/language.ts';
import { renderStatement } from '../model/messages/render-statement.ts';
import { diffTooLong } from '../model/patches/patch-lines.ts';
import type { Plan } from '../model/plan.ts';
import { escapeForDisplay, formatAction } from '../model/text.ts';
import { buildApprovalCard } from '../views/approval-card/approval-card.ts';
import { riskTexts } from '../views/approval-card/text.ts';
import type { ApprovalCard } from '../views/approval-card/types.ts';
import { approvalSubjectId } from '../views/approval-confirmation.ts';
import { approvalsView, rolloutOfApproval } from '../views/approvals.ts';
import { rollbackDiffLines } from '../views/changes.ts';
import { briefConsequences } from '../views/consequences.ts';
import { patchLinesOf } from '../views/patch.ts';
import { rolloutApprovalFacts, rolloutApprovalSummary } from '../views/rollout-text.ts';
import type { SituationSources } from '../views/situation/sources.ts';
import { stepOfDecision } from '../views/situation/steps.ts';
import { answerButtons, type CardOptions, fact, stepTitle, valueCharsMax } from './card-parts.ts';
import type { ChatForm, ChatMessage, ChatMessageField } from './message.ts';
import { textChatMessage } from './message.ts';
import { stepFact } from './status-message.ts';
import type { ChatButtonAction } from './store.ts';
import { fitsInChat, tooLongForChatText, writtenForChat } from './written-message.ts';

/** The number of an incident id (`0042` of `INC-0042`), which is enough in a typed command. */
export function incidentConfirmationNumber(incidentId: IncidentId): string {
  return incidentId.slice('INC-'.length);
}

/** The form that confirms an approval or rejection. */
export function approvalForm(
  token: string,
  { verb, incidentId }: ChatButtonAction,
  plan: Plan,
  sources: SituationSources,
): ChatForm {
  const approves = verb === 'approve';
  return {
    token,
    title: approves ? t`Approve ${incidentId}` : t`Reject ${incidentId}`,
    closeLabel: t`Not now`,
    submitLabel: approves ? t`Approve` : t`Reject`,
    ...approvalParts(sources, plan),
    inputs: [
      { id: 'number', label: t`Type ${approvalSubjectId(incidentId, plan.decisionId)}`, optional: false },
      { id: 'note', label: t`Note`, optional: true },
    ],
  };
}

/** Even with every character escaped, this leaves room for the rest of a message on all platforms. */
const diffCharsMax = 1_400;

export function diffOf(plans: readonly Plan[], inventory: Inventory | null = null): Pick<ChatMessage, 'diff'> {
  const diffs = plans
    .map((plan) => ({ id: plan.decisionId, lines: [...patchLinesOf(plan), ...rollbackDiffLines(plan, inventory)] }))
    .filter(({ lines }) => lines.length > 0);
  const diff = diffs.flatMap(({ id, lines }) => {
    const fits = lines.join('\n').length <= diffCharsMax / diffs.length;
    const [first, ...rest] = fits ? lines : [renderStatement(diffTooLong(id))];
    return [`${id}: ${first}`, ...rest];
  });
  return diff.length === 0 ? {} : { diff };
}

/** With the rest of a card, this fits the smallest message of all platforms. */
const stormCharsMax = 3_000;

/** Every target of a storm's request, by what is done to it; null if a message cannot hold them all. */
function stormTargetsText({ steps }: Plan): string | null {
  const byChange = Map.groupBy(steps, ({ action }) => formatAction(action).replace(action.target.id, '*'));
  const text = [...byChange]
    .map(([change, same]) => `${change}: ${same.map(({ action }) => action.target.id).join(', ')}`)
    .join('; ');
  return text.length <= stormCharsMax ? escapeForDisplay(text, stormCharsMax) : null;
}

/** The plan in one line, and the chosen rows of its approval card. */
export function planFacts({ knowledge }: SituationSources, card: ApprovalCard, rows = card.rows): ChatMessageField[] {
  const rollout = rolloutOfApproval(knowledge, card.id);
  const { verdict, plan } = knowledge.decisions.get(card.id)!;
  if (rollout !== null)
    return [
      ...fact(t`Plan`, rolloutApprovalSummary(rollout)),
      ...rolloutApprovalFacts(rollout, 3).flatMap(({ label, lines }) => fact(label, lines.join('; '))),
      ...fact(t`Asked`, card.expiresAtMs !== null && verdict && renderStatement(verdict.why)),
      ...fact(t`Details`, 'homeostat patch status'),
    ];
  return [
    ...fact(t`Plan`, stepTitle(card), ...riskTexts(card)),
    ...rows.flatMap(({ key, label, lines }) => {
      const joined = lines.join('; ');
      const whole = (text: string) =>
        (text.match(new RegExp(`.{1,${valueCharsMax}}`, 'gsu')) ?? []).flatMap((part) => fact(label, part));
      if (key === 'change' && plan.parts)
        return whole(stormTargetsText(plan) ?? tooLongForChatText(`homeostat why ${card.id}`));
      // A declared command is shown whole, in as many fields as it takes.
      if (key === 'change' && plan.steps.some(({ action }) => isCustomAction(action))) return whole(joined);
      if (key === 'warning' && plan.parts)
        return briefConsequences(card.id, lines).flatMap((line) => fact(label, line));
      const mayCut = joined.length <= valueCharsMax || !['warning', 'change', 'affects'].includes(key);
      return (mayCut ? [joined] : key === 'warning' ? lines : briefConsequences(card.id, lines)).flatMap((line) =>
        fact(label, line),
      );
    }),
  ];
}

/**
 * The whole approval card, without the proposer's reason.
 * @param isTerminal a terminal holds a text of any length
 */
export function approvalParts(
  sources: SituationSources,
  plan: Plan,
  isTerminal = false,
): Pick<ChatMessage, 'written' | 'facts' | 'diff'> {
  const card = buildApprovalCard(sources, plan.decisionId)!;
  const { written, rows, id } = card;
  return {
    ...(written && { written: isTerminal ? written : writtenForChat(written, `homeostat why ${id}`) }),
    // Not everyone in a channel may read what the model's commands printed.
    facts: planFacts(sources, card, written ? rows.filter(({ key }) => key !== 'output') : rows),
    ...diffOf([plan], sources.inventory),
  };
}

/** Why Slack and Discord take no approval of a plan; null if they can show all of it. */
export function unshownTextRefusal(sources: SituationSources, plan: Plan): string | null {
  const { decisionId } = plan;
  const { written = [] } = buildApprovalCard(sources, decisionId) ?? {};
  return fitsInChat(written) && (plan.parts === undefined || stormTargetsText(plan) !== null)
    ? null
    : `${tooLongForChatText(`homeostat why ${decisionId}`)}. ${t`Nothing has changed.`}`;
}

const approvalsMax = 10;

export function approvalsMessage(sources: SituationSources, options: CardOptions): ChatMessage {
  const { knowledge, nowMs } = sources;
  const waiting = approvalsView(knowledge, nowMs).map(({ id }) => knowledge.decisions.get(id)!);
  if (waiting.length === 0) return textChatMessage(t`no plan is waiting for approval`);
  const shown = waiting.slice(0, approvalsMax);
  return {
    title: `${t`The plans that wait for approval`}: ${waiting.length}`,
    facts: shown.flatMap((one) => stepFact(one.id, stepOfDecision(sources, one))),
    lines: [t`next: ${`why ${shown[0]!.id}`}`],
    buttons: shown.flatMap(({ plan }) => answerButtons(plan, options, true)),
  };
}
