import type { Incident } from '../../model/incident.ts';
import { t } from '../../model/messages/language.ts';
import { durationText } from '../../model/text.ts';
import { minuteMs } from '../../model/time.ts';
import type { AbnormalSeries } from '../../views/abnormal-series.ts';
import type { AgentApi, AgentStatus, Knowledge } from '../../views/agent-api.ts';
import { type Html, html } from '../../views/html/html.ts';
import type { InvestigationView } from '../../views/investigation.ts';
import type { NewLogLine } from '../../views/new-log-lines.ts';
import { incidentTitle } from '../../views/situation/titles.ts';
import type { Situation } from '../../views/situation/types.ts';

/**
 * The data that a web UI screen renders. It holds nothing about the signed-in user, so one rendering can be cached for
 * everyone.
 */
export interface WebScreenProps {
  readonly agent: Omit<AgentApi, 'submit' | 'observe'>;
  readonly knowledge: Knowledge;
  readonly status: AgentStatus;
  readonly situation: Situation;
  readonly nowMs: number;
  readonly names: ReadonlyMap<string, string>;
  /** The id from the URL path, or the search term. */
  readonly about: string;
  /** Of the incident in the path, as the caller may see it. */
  readonly investigation?: InvestigationView | null;
  readonly newLogLines?: readonly NewLogLine[];
  /** The incident that those lines belong to. */
  readonly quotedId?: string | undefined;
  readonly abnormalSeries?: readonly AbnormalSeries[];
  readonly query: Readonly<Record<string, string | undefined>>;
}

/** Renders a screen; returns null for "not found". */
export type WebScreen = (props: WebScreenProps) => Html | null;

export function headlineHtml(answer: string, beside = ''): Html {
  return html`<h1>${answer} <span>${beside}</span></h1>`;
}

export function attentionCountText(count: number): string {
  return count === 1 ? t`One thing needs you.` : t`${count} things need you.`;
}

/** Formats a duration. From two minutes up it omits the seconds, which would change on every refresh. */
export function coarseDurationText(ms: number): string {
  const unitMs = ms < 2 * minuteMs ? 1_000 : minuteMs;
  return durationText(Math.max(1, Math.floor(ms / unitMs)) * unitMs);
}

/** Whether the agent is not ready or all its data is over a minute old. The cluster is then never shown as healthy. */
export function hasNoRecentData({ ready, dataAgeMs }: AgentStatus): boolean {
  const ages = Object.values(dataAgeMs);
  return !ready || (ages.length > 0 && ages.every((age) => age === null || age > minuteMs));
}

export function incidentLink(knowledge: Knowledge, incident: Incident): Html {
  return html`<a href="/stories/${incident.id}">${incidentTitle(knowledge, incident)}</a>`;
}

type UrlParameters = Readonly<Record<string, string | undefined>>;

const given = (parameters: UrlParameters) =>
  Object.entries(parameters).filter((pair): pair is [string, string] => Boolean(pair[1]));

export const hrefOf = (path: string, parameters: UrlParameters): string =>
  `${path}?${new URLSearchParams(given(parameters))}`;

export const entityHref = (key: string): string => hrefOf('/entity', { q: key });

export function listHtml(items: readonly (Html | string)[], kind = 'points'): Html | null {
  return items.length === 0 ? null : html`<ul class="${kind}">${items.map((item) => html`<li>${item}</li>`)}</ul>`;
}

export function sectionHtml(heading: string, body: Html | null): Html | null {
  return body && html`<section><h2>${heading}</h2>${body}</section>`;
}

export function searchField(about: string, kept: UrlParameters = {}): Html {
  const hidden = given(kept).map(([name, value]) => html`<input type="hidden" name="${name}" value="${value}">`);
  return html`<form role="search" id="search" data-own><input type="search" name="q" value="${about}" aria-keyshortcuts="/" aria-label="${t`Find by name`}" placeholder="${t`Find by name`}">${hidden}</form>`;
}

export function matchesSearch(text: string, about: string): boolean {
  return text.toLowerCase().includes(about.toLowerCase());
}

/** Says that a search has found nothing; null without a search, or if it has a result. */
export function noMatchHtml(about: string, foundCount: number): Html | null {
  return about === '' || foundCount > 0
    ? null
    : html`<p class="pager" id="no-match">${t`Nothing matches "${about}".`}</p>`;
}

/** Says how many items a truncated list omits; null if it is complete. */
export function omittedCountHtml(all: readonly unknown[], shown: number): Html | null {
  return all.length > shown ? html`<p><small>${t`${all.length - shown} more are not shown.`}</small></p>` : null;
}
