import { t, term } from '../../model/messages/language.ts';
import { formatTimeOfDay } from '../../model/text.ts';
import type { ApprovalCard, CardRow } from '../../views/approval-card/types.ts';
import { approvalSubjectId, confirmationPattern } from '../../views/approval-confirmation.ts';
import { type Html, html } from '../../views/html/html.ts';
import { writtenHtml } from '../../views/html/written-text.ts';
import { rolloutTimeText } from '../../views/rollout-text.ts';
import { type Dialog, reasonInputHtml } from '../dialog.ts';
import { situationChartHtml } from './charts.ts';
import { listHtml } from './screen.ts';

/** @param change a patch rollout's plan, which replaces the lines of the row `change` */
export function approvalDetails(card: ApprovalCard, change: Html | null): Html {
  const { summary, notes, passedChecks, conditions, planHash, policyHash } = card.folded;
  const folded = [
    ...notes.map((note) => html`${note}`),
    ...passedChecks.map(({ name, why }) => html`<code>${name}</code> ${why}`),
    ...conditions.map((one) => html`<code>${one}</code>`),
    html`${t`Plan hash`} <code>${planHash}</code>`,
    html`${t`Policy hash`} <code>${policyHash}</code>`,
  ];
  const expiry =
    card.expiresAtMs &&
    t`If nobody answers by ${(change ? rolloutTimeText : formatTimeOfDay)(card.expiresAtMs)}, this plan does not run.`;
  return html`<div class="${card.chart ? 'choice' : 'plan-rows'}"><div>${rowsHtml(card, card.rows, change)}${listHtml(card.unverified)}<p><small>${riskSentence(card)} ${expiry}</small></p></div>${card.chart && html`<div>${situationChartHtml(card.chart)}</div>`}</div>
<details id="checks-${card.id}"><summary>${summary}</summary>${listHtml(folded)}</details>`;
}

const riskSentence = ({ risk, showsRisk = true }: ApprovalCard): string => (showsRisk ? t`Risk: ${term(risk)}.` : '');

/** A line may begin with the name of an action or a rule. */
function withCodeMarked(line: string): Html {
  const code = /^[a-z-]+\.[\w.-]+(?=[ :])|^mode(?=:)/.exec(line)?.[0];
  return code === undefined ? html`${line}` : html`<code>${code}</code>${line.slice(code.length)}`;
}

function rowsHtml({ diff }: ApprovalCard, rows: readonly CardRow[], change: Html | null): Html {
  const tone = (line: string) => ({ '+': 'held', '-': 'missed' })[line.trimStart()[0]!] ?? '';
  const diffHtml =
    diff.length === 0
      ? null
      : html`<dd class="diff">${diff.map((line) => html`<div class="${tone(line)}">${line}</div>`)}</dd>`;
  const diffAfter = rows.find(({ key }) => key === 'change') ?? rows.at(-1);
  const items = rows.map((row) => {
    const lines = row.key === 'change' && change ? [change] : row.lines.map(withCodeMarked);
    return html`<dt>${row.label}</dt>${lines.map((line) => html`<dd class="is-${row.key}">${line}</dd>`)}${row === diffAfter ? diffHtml : null}`;
  });
  return html`<dl class="facts">${items}</dl>`;
}

/** The dialogs that approve and reject a plan, as far as its card offers them. */
export function answerDialogs(card: ApprovalCard, change: Html | null, key = (_letter: string) => ''): Dialog[] {
  const { id, incidentId, title, rows, commands } = card;
  const subject = approvalSubjectId(incidentId, id);
  // A log line or a model's sentence could talk an approver round, so neither stands beside the button.
  const binding = rows.filter((row) => !['impact', 'why', 'log', 'earlier', 'expect', 'waiting'].includes(row.key));
  const typed = html`<label>${t`Type ${subject} to approve`}<input required pattern="\s*${confirmationPattern(subject)}\s*" autocapitalize="characters" autocomplete="off"></label>`;
  return commands.flatMap(({ kind, label, planHash }) => {
    if (planHash === undefined) return [];
    const approves = kind === 'approve';
    return {
      id: `${kind}-${id}-${planHash}`,
      label,
      key: key(approves ? 'A' : 'R'),
      isMain: approves,
      opensAtTop: approves && card.written !== undefined,
      prompt: approves ? t`${subject}: may the agent do this?` : t`${subject}: reject this plan?`,
      body: html`<p><b>${title}</b> <small>${riskSentence(card)}</small></p>${approves ? writtenHtml(card.written) : null}${rowsHtml(card, binding, change)}
<p><small>${t`Your answer applies only to plan ${planHash.slice(0, 6)} of ${id}. If the plan or a check changes, it is withdrawn.`}</small></p>${approves ? typed : reasonInputHtml('reason')}`,
      path: `/v1/approvals/${id}/answer`,
      sends: { answer: approves ? 'approve' : 'deny', planHash },
    };
  });
}
