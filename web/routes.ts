import { type Context, Hono, type MiddlewareHandler } from 'hono';
import { except } from 'hono/combine';
import { getCookie, setCookie } from 'hono/cookie';
import { z } from 'zod';
import {
  type ApiAccessEnv,
  type ApiAccessRules,
  apiAccessMiddleware,
  refuseCrossOrigin,
  refuseUnsupportedMedia,
} from '../api/access.ts';
import { readJsonBody, validateBody } from '../api/body.ts';
import { investigationsFor, readerOf } from '../api/caller-access.ts';
import { apiEndpoints, commandBodyBytesMax } from '../api/endpoints.ts';
import type { ApiDependencies } from '../api/handler.ts';
import { HttpProblem } from '../api/problems.ts';
import type { WebSessions } from '../api/sessions.ts';
import { entityKinds, type IncidentId } from '../model/entity.ts';
import { type DisplayLanguage, inLanguage, parseLanguage } from '../model/messages/language.ts';
import { inTimeZone } from '../model/text.ts';
import { leadingIncidentId } from '../views/briefing.ts';
import { agentReadBy, mayReadOutput } from '../views/query/reported-values.ts';
import { situationOf } from '../views/situation/situation.ts';
import { forecastChartData } from './chart-data.ts';
import { inquiryHandlers } from './inquiry-handlers.ts';
import {
  type RenderedScreen,
  signInCompleteDocument,
  signInDocument,
  type WebRequestInfo,
  webScreenHtmlDocument,
} from './layout.ts';
import { WebProposalHandlers } from './proposal-handlers.ts';
import { createRenderCache } from './render-cache.ts';
import { auditScreen } from './screens/audit.ts';
import { briefScreen } from './screens/brief.ts';
import { entityListScreen } from './screens/entities.ts';
import { entityScreen } from './screens/entity.ts';
import { fleetScreen } from './screens/fleet.ts';
import { forecastScreen } from './screens/forecast.ts';
import { incidentDetailScreen, incidentListScreen, weeklyReportScreen } from './screens/incidents.ts';
import { askScreen, logsScreen } from './screens/inquiry.ts';
import { mapScreen } from './screens/map.ts';
import { webHomeScreen } from './screens/now.ts';
import { planScreen } from './screens/plan.ts';
import { policyScreen } from './screens/policy.ts';
import { proposeScreen } from './screens/propose.ts';
import type { WebScreen } from './screens/screen.ts';
import { sourcesScreen } from './screens/sources.ts';
import { oidcSignInHandlers } from './sign-in.ts';
import { staticFileHandler, webUiStaticFiles } from './static-files.ts';
import { withUsableButtons } from './usable-buttons.ts';

export const webScreens: Readonly<Record<string, WebScreen>> = {
  '/': webHomeScreen,
  '/map': mapScreen,
  '/forecast': forecastScreen,
  '/stories': incidentListScreen,
  '/stories/:id': incidentDetailScreen,
  '/plans/:id': planScreen,
  '/sources': sourcesScreen,
  '/week': weeklyReportScreen,
  '/policy': policyScreen,
  '/entities': entityListScreen,
  '/entity': entityScreen,
  '/ask': askScreen,
  '/logs': logsScreen,
  '/audit': auditScreen,
  '/fleet': fleetScreen,
};

/**
 * Security headers: markup injected through telemetry cannot run scripts or contact other hosts, and no other site can
 * frame the web UI.
 */
const headers = {
  'content-security-policy':
    "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; form-action 'self'; base-uri 'none'; frame-ancestors 'none'",
  'cross-origin-resource-policy': 'same-origin',
  'x-content-type-options': 'nosniff',
  'referrer-policy': 'same-origin',
  'cache-control': 'no-store',
};

const seriesQuery = z.object({ kind: z.enum(entityKinds), id: z.string(), metric: z.string() });
const secretBody = z.object({ secret: z.string() });
const yearSeconds = 365 * 86_400;

/** The routes of the web UI. Its commands go to the API's endpoints. */
export function webUiRoutes(parts: ApiDependencies, rules: ApiAccessRules, sessions: WebSessions): Hono<ApiAccessEnv> {
  const { oidc } = parts.config.api;
  const app = new Hono<ApiAccessEnv>();
  const guarded: MiddlewareHandler = (context, next) => {
    for (const [name, value] of Object.entries(headers)) context.header(name, value);
    refuseCrossOrigin(context, rules.hostNames);
    if (context.req.method === 'POST') refuseUnsupportedMedia(context, ['application/json']);
    return next();
  };
  const mayRead = apiAccessMiddleware(rules, 'read');
  const [serve, charts] = [screenServer(parts, sessions), createRenderCache<string>(parts)];

  for (const name of Object.keys(webUiStaticFiles)) app.get(`/page/${name}`, guarded, staticFileHandler(name));
  for (const [path, screen] of Object.entries(webScreens))
    app.get(path, guarded, mayRead, (context) => serve(screen, context));
  const inquiries = inquiryHandlers(parts.agent);
  for (const name of ['ask', 'logs'] as const)
    app.post(`/page/${name}`, guarded, apiAccessMiddleware(rules, apiEndpoints[name].scope), (context) =>
      inquiries[name](context, requestLanguage(context), zoneOf(context)),
    );
  const [proposals, mayRehearse] = [
    new WebProposalHandlers(parts),
    apiAccessMiddleware(rules, apiEndpoints.checkProposal.scope),
  ];
  app.get('/stories/:id/propose', guarded, mayRead, (context) => proposeResponse(parts, sessions, proposals, context));
  app.get('/stories/:id/brief', guarded, mayRead, (context) => briefResponse(parts, sessions, context));
  app.post('/stories/:id/rehearsal', guarded, mayRehearse, (context) =>
    proposals.rehearse(context, requestLanguage(context)),
  );
  app.get('/page/series', guarded, mayRead, async (context) => {
    const { metric, ...entity } = validateBody(seriesQuery, context.req.query());
    const language = requestLanguage(context);
    const write = () => JSON.stringify(forecastChartData(parts.agent.queryContext(), entity, metric));
    const text = await charts(JSON.stringify([language, entity, metric]), () => inLanguage(language, write));
    return context.body(text, 200, { 'content-type': 'application/json' });
  });

  app.post('/page/session', guarded, async (context) => {
    const { secret } = validateBody(secretBody, await readJsonBody(context.req.raw, commandBodyBytesMax));
    return context.json({ proof: sessions.openBySecret(context, secret) });
  });
  app.post('/page/sign-out', guarded, (context) => {
    sessions.close(context);
    return context.json({ proof: '' });
  });
  if (oidc !== undefined) {
    const { begin, finish } = oidcSignInHandlers(parts, oidc, sessions);
    app.get('/page/sign-in', guarded, begin);
    app.get('/page/callback', guarded, async (context) => {
      const arrived = await finish(context);
      return context.html(inLanguage(requestLanguage(context), () => signInCompleteDocument(arrived)));
    });
  }
  app.get(
    '*',
    except(isForProgram, guarded, mayRead, (context) => serve(noScreen, context)),
  );
  return app.onError((error, context) => {
    if (!(error instanceof HttpProblem) || context.req.method !== 'GET') throw error;
    return context.html(
      inLanguage(requestLanguage(context), () => signInDocument(requestInfoOf(parts, context), error)),
      error.status,
    );
  });
}

const noScreen: WebScreen = () => null;

/** An unknown address gets a screen in a browser, and the API's problem document elsewhere. */
const isForProgram = ({ req }: Context): boolean =>
  !req.header('accept')?.includes('text/html') || /^\/(v1|mcp)(\/|$)/.test(req.path);

function screenServer(parts: ApiDependencies, sessions: WebSessions) {
  const shown = createRenderCache<ReturnType<typeof renderScreen>>(parts);
  // Log lines are read before a render, but only a render finds the incident that leads. It seldom changes.
  let leadingId: IncidentId | undefined;
  return async (screen: WebScreen, context: Context<ApiAccessEnv>): Promise<Response> => {
    const [language, zone, request] = [requestLanguage(context), zoneOf(context), requestInfoOf(parts, context)];
    const { lang: _, ...query } = context.req.query();
    const about = context.req.param('id') ?? query.q?.trim() ?? '';
    const localized = <Result>(render: () => Result) => inLanguage(language, () => inTimeZone(zone, render));
    const lookup = investigationsFor(parts.agent, request.caller);
    const investigation = /^INC-\d+$/.test(about) ? localized(() => lookup(about as IncidentId)) : null;
    const reader = readerOf(parts.agent, request.caller);
    const abnormalSeries = parts.agent.abnormalSeries?.(about as IncidentId, reader) ?? [];
    const seen = () => ({ ...parts, agent: agentReadBy(reader, parts.agent) });
    const changed = [...parts.agent.knowledge().changesMade.values()].flatMap(({ trust, entity }) =>
      trust ? entity : [],
    );
    const rights = [
      ...[null, ...changed].map((entity) => reader.mayRead(entity)),
      ...[...parts.agent.knowledge().decisions.values()].flatMap(({ actions }) =>
        [...actions.values()].flatMap((action) => (mayReadOutput(reader, action) ? [] : action.id)),
      ),
      reader.mayInspect,
      // The model's words about any incident may be shown, and with single sign-on the reader's teams decide which.
      reader.id.startsWith('oidc:') && [reader.id, ...(request.caller?.liveGroups ?? [])],
      reader.mayRead({ kind: 'resource', id: '' }),
    ];
    const renderQuoting = (quotedId: IncidentId | undefined) => {
      const newLogLines = quotedId ? parts.agent.newLogLines(quotedId, reader) : [];
      const findings = { investigation, newLogLines, quotedId, abnormalSeries };
      // All viewers share the cache, but not all may read the findings and the values of reported changes.
      return shown(JSON.stringify([language, zone, context.req.path, query, findings, rights]), () =>
        localized(() => renderScreen(seen(), sessions, (props) => screen({ ...props, ...findings }), about, query)),
      );
    };
    const expectedId = screen === webHomeScreen ? leadingId : (about as IncidentId);
    let rendered = await renderQuoting(expectedId);
    leadingId = rendered.leadingId;
    if (screen === webHomeScreen && leadingId !== expectedId) rendered = await renderQuoting(leadingId);
    const markup = localized(() => webScreenHtmlDocument(request, rendered));
    return context.html(withUsableButtons(markup, parts.agent, request.caller), rendered.main === null ? 404 : 200);
  };
}

/**
 * Serves the "Propose a plan" screen. It bypasses the render cache, because it must ask the agent which actions can be
 * proposed.
 */
async function proposeResponse(
  parts: ApiDependencies,
  sessions: WebSessions,
  proposals: WebProposalHandlers,
  context: Context<ApiAccessEnv>,
): Promise<Response> {
  const [language, id] = [requestLanguage(context), context.req.param('id')!];
  const listed = await proposals.candidates(context, language);
  const screen: WebScreen = (props) => proposeScreen(props, listed);
  const page = () => webScreenHtmlDocument(requestInfoOf(parts, context), renderScreen(parts, sessions, screen, id));
  return context.html(
    withUsableButtons(
      inLanguage(language, () => inTimeZone(zoneOf(context), page)),
      parts.agent,
      context.get('caller'),
    ),
  );
}

/** It bypasses the render cache, because each viewer may read another part of the brief. */
function briefResponse(parts: ApiDependencies, sessions: WebSessions, context: Context<ApiAccessEnv>): Response {
  const [id, request] = [context.req.param('id') ?? '', requestInfoOf(parts, context)];
  const brief = parts.agent.brief(id as IncidentId, readerOf(parts.agent, request.caller));
  const page = () =>
    webScreenHtmlDocument(
      request,
      renderScreen(parts, sessions, (props) => briefScreen(props, brief), id),
    );
  const markup = inLanguage(requestLanguage(context), () => inTimeZone(zoneOf(context), page));
  return context.html(withUsableButtons(markup, parts.agent, request.caller), brief === null ? 404 : 200);
}

function renderScreen(
  { agent, clock, config }: ApiDependencies,
  { names }: WebSessions,
  screen: WebScreen,
  about: string,
  query: Record<string, string | undefined> = {},
): RenderedScreen & { readonly leadingId: IncidentId | undefined } {
  const [knowledge, status, nowMs] = [agent.knowledge(), agent.status(), clock.nowMs()];
  const situation = situationOf(agent);
  const needs = situation.steps.filter(({ needsYou }) => needsYou);
  const main = screen({ agent, knowledge, status, nowMs, situation, about, query, names });
  return {
    status,
    nowMs,
    needs: needs.length,
    main,
    leadingId: leadingIncidentId(situation),
    isProduction: config.cluster.production === true,
  };
}

function requestInfoOf({ config }: ApiDependencies, context: Context<ApiAccessEnv>): WebRequestInfo {
  return { url: new URL(context.req.url), caller: context.get('caller') ?? null, oidc: config.api.oidc ?? null };
}

/** The user's chosen language, stored in a cookie, takes precedence over the browser's. */
function requestLanguage(context: Context): DisplayLanguage {
  const chosen = context.req.query('lang');
  const language = parseLanguage(
    chosen ?? getCookie(context, 'homeostat-language') ?? context.req.header('accept-language'),
  );
  if (chosen !== undefined)
    setCookie(context, 'homeostat-language', language, { maxAge: yearSeconds, sameSite: 'Lax', httpOnly: true });
  return language;
}

/** The time zone from the browser's cookie if it is valid; else UTC, as in the terminal and chat. */
function zoneOf(context: Context): string {
  const timeZone = getCookie(context, 'homeostat-zone');
  try {
    return timeZone ? new Intl.DateTimeFormat('en', { timeZone }).resolvedOptions().timeZone : 'UTC';
  } catch {
    return 'UTC';
  }
}
