import { entityKey } from '../../model/entity.ts';
import { t, translated } from '../../model/messages/language.ts';
import type { Proposal } from '../../model/plans/proposal.ts';
import type { AgentApi, AgentStatus } from '../../views/agent-api.ts';
import { approvalCardOf } from '../../views/approval-card/approval-card.ts';
import { rolloutOfApproval } from '../../views/approvals.ts';
import { declaredActionUsage } from '../../views/commands/order.ts';
import { parseCommandLine, type UnderstoodLine } from '../../views/commands/parse.ts';
import { httpRequestOf } from '../../views/commands/request.ts';
import { commandNamed, commandsOf, usageOf } from '../../views/commands/table.ts';
import { waitingDecisions } from '../../views/current-decisions.ts';
import { type Html, html } from '../../views/html/html.ts';
import type { SituationApi } from '../../views/situation/sources.ts';
import { dialogForm } from '../dialog.ts';
import { answerDialogs } from './approval.ts';
import { rolloutPlanHtml } from './rollout.ts';
import { listHtml } from './screen.ts';

/** The reply to a command typed in place of a question; null for a question. A write only gets its dialog here. */
export function typedCommandReply(
  agent: AgentApi & SituationApi,
  text: string,
): { dialog: string } | { result: string } | null {
  // A line that begins like a reading command, such as "why is orders late", is for the investigator.
  if (commandNamed(text.split(' ')[0]!.toLowerCase())?.type === null) return null;
  const { knowledge, inventory, nowMs } = agent.queryContext();
  const parsed = parseCommandLine(text, { frontEnd: 'web', knowledge, inventory, nowMs, status: agent.status() });
  if (parsed.kind === 'question') return null;
  if (parsed.kind === 'refused') return warningOf(parsed.message);
  if (parsed.kind === 'call') return answerReply(agent, parsed);
  const request = httpRequestOf(parsed.command);
  if (request === null) return warningOf(t`Nothing has changed.`);
  const { entry, command, line, confirm, warning } = parsed;
  if (command.type === 'propose') return { dialog: orderDialog(line, request.path, command.proposal).markup };
  const sends = {
    ...request.body,
    ...((command.type === 'hold' || command.type === 'release') && { entity: entityKey(command.entity) }),
  };
  const body = html`<p><code>${line}</code></p><p>${confirm ?? warning ?? null}</p>`;
  return {
    dialog: dialogForm({
      label: t`Run the command`,
      prompt: translated(entry.summary),
      body,
      path: request.path,
      sends,
    }).markup,
  };
}

const warningOf = (text: string) => ({ result: html`<p class="warning">${text}</p>`.markup });

/** A typed answer opens the dialog of the plan's card, so it shows and asks the same as the button. */
function answerReply(agent: SituationApi, { entry, args }: UnderstoodLine): { dialog: string } | { result: string } {
  const { decisionId, incidentId } = args;
  const ids = incidentId ? waitingDecisions(agent.knowledge(), incidentId).map(({ id }) => id) : [decisionId!];
  if (ids.length > 1) return warningOf(t`several plans wait; name one of ${ids.join(', ')}`);
  const card = ids[0] && approvalCardOf(agent, ids[0]);
  if (!card) return warningOf(t`no plan is waiting for approval`);
  const rollout = rolloutOfApproval(agent.knowledge(), card.id);
  const commands = card.commands.filter(({ kind }) => kind === entry.name);
  const [dialog] = answerDialogs({ ...card, commands }, rollout && rolloutPlanHtml(rollout));
  if (dialog) return { dialog: dialogForm(dialog).markup };
  const link = html`<a href="/plans/${card.id}">${t`You cannot give this answer to ${card.id} now. Its card says why.`}</a>`;
  return { result: html`<p class="warning">${link}</p>`.markup };
}

function orderDialog(line: string, path: string, { steps, reason }: Proposal): Html {
  return dialogForm({
    label: t`Propose`,
    prompt: t`Propose "${line}"?`,
    body: html`<p>${t`Its card comes next. Nothing changes until it is approved.`}</p>`,
    path,
    sends: { steps: encodeURIComponent(JSON.stringify(steps)), ...(reason && { reason }) },
  });
}

export function commandListHtml({ declaredActions = [] }: AgentStatus): Html {
  const declared = declaredActions.map(
    (action) => html`<code>${declaredActionUsage(action)}</code><span>${action.workload}</span>`,
  );
  const rows = commandsOf('web').map(
    (entry) => html`<code>${usageOf(entry)}</code><span>${translated(entry.summary)}</span>`,
  );
  return html`<details id="commands"><summary>${t`Commands that you can type here`}</summary>${listHtml([...rows, ...declared], 'rows')}</details>`;
}
