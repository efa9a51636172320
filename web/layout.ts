import type { ApiCaller } from '../api/access.ts';
import type { HttpProblem } from '../api/problems.ts';
import type { OidcConfig } from '../config/config.ts';
import { currentLocale, phrase, t, translated } from '../model/messages/language.ts';
import { formatTimeOfDay, timeZone } from '../model/text.ts';
import type { AgentStatus } from '../views/agent-api.ts';
import { type Html, html } from '../views/html/html.ts';
import { dialogButton, reasonInputHtml } from './dialog.ts';
import { attentionCountText, hrefOf } from './screens/screen.ts';

/** The part of a screen that is the same for all viewers. */
export interface RenderedScreen {
  readonly status: AgentStatus;
  readonly nowMs: number;
  readonly needs: number;
  readonly main: Html | null;
  readonly isProduction: boolean;
}

export interface WebRequestInfo {
  readonly url: URL;
  readonly caller: ApiCaller | null;
  readonly oidc: OidcConfig | null;
}

const navRoutes = [
  ['/', phrase('Now')],
  ['/map', phrase('Map')],
  ['/forecast', phrase('Forecast')],
  ['/stories', phrase('Incidents')],
  ['/sources', phrase('Sources')],
  ['/week', phrase('Week')],
  ['/fleet', phrase('Fleet')],
  ['/policy', phrase('Policy')],
] as const;

/** These have letters as keys, so that the numbers keep their screens. */
const letteredRoutes = [
  ['/entities', phrase('Workloads'), 'W'],
  ['/ask', phrase('Ask'), 'Q'],
  ['/audit', phrase('Audit log'), 'U'],
] as const;

const modes = {
  observe: phrase('observes only'),
  propose: phrase('needs approval to act'),
  guarded: phrase('acts with guards'),
  autonomous: phrase('acts on its own'),
};

/**
 * The full HTML document of a screen. The number of items that need an operator appears in the navigation and the tab
 * title.
 */
export function webScreenHtmlDocument(
  request: WebRequestInfo,
  { status, nowMs, needs, main, isProduction }: RenderedScreen,
): string {
  const numbered = navRoutes
    .filter(([path]) => path !== '/fleet' || status.inFleet)
    .map(([path, text], index) => [path, text, index + 1] as const);
  const routes = [numbered[0]!, ...letteredRoutes.slice(0, -1), ...numbered.slice(1), ...letteredRoutes.slice(-1)];
  const section = request.url.pathname.replace(/^\/(entity|logs)$/, '/entities');
  const [here, name] = routes.findLast(([path]) => section.startsWith(path))!;
  const count = needs === 0 ? null : html` <b class="count">${needs}</b>`;
  const links = routes.map(
    ([path, text, key]) =>
      html`<a href="${path}" aria-keyshortcuts="${key}" title="${key}" aria-current="${path === here ? 'page' : 'false'}">${translated(text)}${path === '/' ? count : null}</a>`,
  );
  const mark = isProduction ? html` <span class="production">${t`[PROD]`}</span>` : null;
  const caution = isProduction
    ? html`<template id="caution"><p class="production">${t`This is PRODUCTION: ${status.clusterId}`}</p></template>`
    : null;
  const body = html`<header class="top" id="top"><a class="skip" href="#main">${t`Skip to the content`}</a>
<b>${status.clusterId}${mark}</b>${caution}<nav>${links}</nav><small>${translated(modes[status.mode])}</small>${pauseButton(status)}${userButton(request)}
<p id="needs" class="unseen" aria-live="polite">${needs === 0 ? null : attentionCountText(needs)}</p></header>
<main id="main" tabindex="-1">${main ?? html`<h1>${t`Not found.`}</h1>`}</main>
<footer class="bottom" id="bottom" data-zone="${timeZone()}"><span>${t`As of ${formatTimeOfDay(nowMs)}. All times are ${timeZone()}.`}</span>
<label id="zone" data-own><input type="checkbox"> ${t`My time zone`}</label>
<label id="keys" data-own><input type="checkbox" checked> ${t`Keyboard shortcuts: 1 to ${numbered.length} switch screens`}</label>${otherLanguage(request.url.search)}</footer>`;
  return documentOf(`${needs === 0 ? '' : `(${needs}) `}${status.clusterId} · ${translated(name)}`, body, needs > 0);
}

/** The sign-in screen for unauthenticated users. It reveals nothing about the cluster. */
export function signInDocument(request: WebRequestInfo, { status, detail, hint }: HttpProblem): string {
  const why = status === 401 ? null : html`<p class="warning">${detail} <small>${hint}</small></p>`;
  return documentOf(
    t`Sign in`,
    html`<main id="door"><h1>${t`Sign in to Homeostat`}</h1>${why}
<form method="post" action="/page/session" data-own>${signInOptions(request)}<p role="alert"></p><div class="buttons"><button>${t`Sign in`}</button>${otherLanguage()}</div></form></main>`,
  );
}

/** Passes the session's proof (CSRF token) to the browser script, which stores it and redirects at once. */
export function signInCompleteDocument({ proof, next }: { proof: string; next: string }): string {
  return documentOf(
    t`Sign in`,
    html`<main><a id="arrived" data-proof="${proof}" href="${next}">${t`Skip to the content`}</a></main>`,
  );
}

function documentOf(title: string, body: Html, isNeeded = false): string {
  return html`<!doctype html>
<html lang="${currentLocale()}"><head><meta charset="utf-8"><meta name="viewport" content="width=device-width, initial-scale=1">
<title>${title}</title><link rel="icon" href="/page/${isNeeded ? 'needed' : 'calm'}.svg"><link rel="stylesheet" href="/page/look.css">
<script type="module" src="/page/main.js"></script></head>
<body><p id="lost" role="alert" hidden>${t`The agent is not responding. This view is out of date.`}</p>
<div id="live">${body}</div><dialog aria-labelledby="asks"></dialog>
<p id="notice" role="status" data-ended="${t`This request was already closed or has changed. Review it again.`}" data-signed-out="${t`Your session has ended. Sign in again to act.`}" data-unsure="${t`No response from the agent. It is safe to retry.`}"></p></body></html>`
    .markup;
}

function otherLanguage(search = ''): Html {
  const [lang, name] = currentLocale() === 'ko' ? (['en', 'English'] as const) : (['ko', '한국어'] as const);
  return html`<a href="${hrefOf('', { ...Object.fromEntries(new URLSearchParams(search)), lang })}" lang="${lang}">${name}</a>`;
}

function pauseButton({ paused, stop }: AgentStatus): Html {
  if (paused !== null || stop !== null)
    return dialogButton({
      id: 'resume',
      label: t`Resume the agent`,
      prompt: t`Resume the agent?`,
      body: html`<p>${stop ?? paused}</p>${reasonInputHtml()}`,
      path: '/v1/resume',
    });
  const body = html`<p>${t`No new plan starts; running plans finish.`}</p>${reasonInputHtml()}`;
  return dialogButton({ id: 'pause', label: t`Pause`, prompt: t`Pause the agent?`, body, path: '/v1/pause' });
}

function userButton(request: WebRequestInfo): Html {
  const { caller } = request;
  if (caller === null)
    return dialogButton({
      id: 'sign-in',
      label: t`Sign in`,
      prompt: t`Sign in to Homeostat`,
      body: signInOptions(request),
      path: '/page/session',
    });
  if (caller.personId.startsWith('mtls:')) return html`<small>${caller.personId}</small>`;
  return html`<form method="post" action="/page/sign-out"><button>${t`Sign out ${caller.name ?? caller.personId}`}</button></form>`;
}

function signInOptions({ oidc, url }: WebRequestInfo): Html {
  const next = new URLSearchParams({ next: url.pathname.startsWith('/page/') ? '/' : url.pathname + url.search });
  const provider =
    oidc &&
    html`<p><a id="provider" class="go" href="${new URL(`/page/sign-in?${next}`, oidc.pageUrl).href}">${t`Continue with single sign-on`}</a></p>`;
  return html`${provider}<p>${t`For a sign-in link, run this on the host of the agent:`} <code>homeostat web</code></p>
<label>${t`Or enter a token`}<input type="password" name="secret" required autocomplete="off"></label>`;
}
