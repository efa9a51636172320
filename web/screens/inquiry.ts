import type { InvestigationAnswer } from '../../model/investigation/investigation.ts';
import { t } from '../../model/messages/language.ts';
import { type AnswerRow, answerParts } from '../../views/answers/answer-parts.ts';
import { orderExamples } from '../../views/commands/order-wording.ts';
import { type Html, html } from '../../views/html/html.ts';
import { writtenHtml } from '../../views/html/written-text.ts';
import type { LogsView } from '../../views/logs.ts';
import { typedCommand } from '../../views/usable-commands.ts';
import { headlineHtml, listHtml, matchesSearch, type WebScreenProps } from './screen.ts';
import { commandListHtml } from './typed-command.ts';

/** The result depends on who asks, so it is posted for, and never part of a cached screen. */
function inquiryForm(name: 'ask' | 'logs', fields: Html, label: string): Html {
  return html`<form method="post" action="/page/${name}" id="${name}" class="inquiry" data-waits="${t`waiting for the agent ...`}" data-own>${fields}<button class="go">${label}</button><p role="alert"></p></form>
<div id="result" data-own aria-live="${name === 'ask' ? 'polite' : 'off'}"></div>`;
}

export function askScreen({ about, status }: WebScreenProps): Html {
  const fields = html`<input name="text" value="${about}" required maxlength="500" aria-keyshortcuts="/" aria-label="${t`Your question`}" placeholder="${t`What is wrong?`}">
<label><input type="checkbox" name="follows"> ${t`Follow up`}</label>`;
  return html`${headlineHtml(t`Ask about the cluster`)}<p class="lead">${t`Why, what if, who, where, how much, what is allowed, what to do. A question changes nothing.`}<br>${t`Say what you want done: ${orderExamples().join(', ')}`}</p>${inquiryForm('ask', fields, t`Ask`)}${commandListHtml(status)}`;
}

export function logsScreen({ about }: WebScreenProps): Html {
  const fields = html`<input name="entity" value="${about}" required maxlength="300" aria-label="${t`Name`}" placeholder="${t`Name`}">
<input name="filter" type="search" maxlength="200" aria-keyshortcuts="/" aria-label="${t`Only lines with`}" placeholder="${t`Only lines with`}">`;
  return html`${headlineHtml(t`Logs`)}${inquiryForm('logs', fields, t`Read the latest`)}`;
}

export function answerHtml(answer: InvestigationAnswer): Html {
  const row = ({ lead, text, evidence = [], command }: AnswerRow) =>
    html`${lead ?? null} ${text} <small>${evidence.map((id) => (/^INC-\d+$/.test(id) ? html`<a href="/stories/${id}">${id}</a>` : html`${id}`))}</small> ${command ? html`<code>${typedCommand(command, 'web') ?? command}</code>` : null}`;
  return html`<h2>${answer.answer}</h2>${answerParts(answer).map(({ heading, rows, written }) => html`<h3>${heading}</h3>${writtenHtml(written)}${listHtml(rows.map(row))}`)}`;
}

export function logsHtml({ tails, leftOut, problem }: LogsView, filter: string): Html {
  const blocks = tails.flatMap(({ of, lines }) => {
    const found = lines.filter((line) => matchesSearch(line, filter)).map((line) => html`${line}`);
    return found.length === 0 ? [] : html`<h2>${of}</h2><div class="log">${found}</div>`;
  });
  return html`${problem && html`<p class="warning">${problem}</p>`}${blocks.length === 0 && problem === null ? html`<p>${t`No log lines were found.`}</p>` : blocks}
${leftOut === 0 ? null : html`<p><small>${t`${leftOut} more instances were not read.`}</small></p>`}`;
}
