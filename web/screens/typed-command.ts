import { entityKey } from '../../model/entity.ts';
import { t, translated } from '../../model/messages/language.ts';
import type { Proposal } from '../../model/plans/proposal.ts';
import type { AgentApi, AgentStatus } from '../../views/agent-api.ts';
import { declaredActionUsage } from '../../views/commands/order.ts';
import { parseCommandLine } from '../../views/commands/parse.ts';
import { httpRequestOf } from '../../views/commands/request.ts';
import { commandNamed, commandsOf, usageOf } from '../../views/commands/table.ts';
import { type Html, html } from '../../views/html/html.ts';
import { dialogForm } from '../dialog.ts';
import { listHtml } from './screen.ts';

/** The reply to a command typed in place of a question; null for a question. A write only gets its dialog here. */
export function typedCommandReply(agent: AgentApi, text: string): { dialog: string } | { result: string } | null {
  // A line that begins like a reading command, such as "why is orders late", is for the investigator.
  if (commandNamed(text.split(' ')[0]!.toLowerCase())?.type === null) return null;
  const { knowledge, inventory, nowMs } = agent.queryContext();
  const parsed = parseCommandLine(text, { frontEnd: 'web', knowledge, inventory, nowMs, status: agent.status() });
  if (parsed.kind === 'question') return null;
  if (parsed.kind === 'refused') return { result: html`<p class="warning">${parsed.message}</p>`.markup };
  const request = parsed.kind === 'write' && httpRequestOf(parsed.command);
  if (parsed.kind !== 'write' || !request)
    return {
      result: html`<p class="warning"><a href="/">${t`Nothing has changed. Answer a plan on its card.`}</a></p>`.markup,
    };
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
  const rows = commandsOf('web')
    .filter(({ type }) => type !== 'answer')
    .map((entry) => html`<code>${usageOf(entry)}</code><span>${translated(entry.summary)}</span>`);
  return html`<details id="commands"><summary>${t`Commands that you can type here`}</summary>${listHtml([...rows, ...declared], 'rows')}</details>`;
}
