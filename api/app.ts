import { inspect } from 'node:util';
import { type Context, Hono } from 'hono';
import { phrase, t } from '../model/messages/language.ts';
import { withoutSecrets } from '../model/secrets/secret-patterns.ts';
import { type ApiAccessEnv, type ApiAccessRules, apiAccessMiddleware, mcpPath } from './access.ts';
import { readJsonBody, readRequestBytes, validateBody } from './body.ts';
import { ConcurrencyLimiter } from './concurrency-limiter.ts';
import type { ApiEndpoint } from './endpoint-definition.ts';
import type { EndpointName } from './endpoints.ts';
import { apiEndpoints, commandBodyBytesMax } from './endpoints.ts';
import type { ApiDependencies, ApiHandler, ApiHandlers, ValidatedRequest } from './handler.ts';
import { askHandlers } from './handlers/ask.ts';
import { chatHandlers } from './handlers/chat.ts';
import { apiCommandHandlers } from './handlers/commands.ts';
import { entityHandlers } from './handlers/entities.ts';
import { eventStreamHandlers } from './handlers/events.ts';
import { ingestHandlers } from './handlers/ingest.ts';
import { mcpHandlers, mcpMethodNotAllowed } from './handlers/mcp.ts';
import { policyHandlers } from './handlers/policy.ts';
import { proposalHandlers } from './handlers/proposals.ts';
import { readOnlyApiHandlers } from './handlers/reads.ts';
import { rolloutHandlers } from './handlers/rollout.ts';
import { securityHandlers } from './handlers/security.ts';
import { otlpEncodingOf, protobufProblemResponse } from './ingest/otlp-response.ts';
import { withRequestLanguage } from './language.ts';
import { HttpProblem, problemResponse } from './problems.ts';
import { sessionCommands } from './session-commands.ts';
import { WebSessions } from './sessions.ts';
import type { TokenReadResult } from './tokens.ts';

/** Maximum concurrent telemetry pushes per caller. Parsing a body takes up to ten times its size in memory. */
const pushesMax = 8;

/** Creates the web UI's routes. It is injected to avoid a circular import, since the web UI depends on the API. */
export type WebUiRouteFactory = (
  parts: ApiDependencies,
  rules: ApiAccessRules,
  sessions: WebSessions,
) => Hono<ApiAccessEnv>;

/** Creates the HTTP app: one route for each entry of `endpoints`, with its access checks and handler. */
export function createApiApp(
  parts: ApiDependencies,
  tokens: () => TokenReadResult,
  webUi: WebUiRouteFactory,
): Hono<ApiAccessEnv> {
  const sessions = new WebSessions(parts.config, parts.clock, tokens);
  const handlers: ApiHandlers<EndpointName> = {
    ...readOnlyApiHandlers(parts),
    ...entityHandlers(parts),
    ...policyHandlers(parts),
    ...askHandlers(parts),
    ...chatHandlers(parts),
    ...apiCommandHandlers(parts),
    ...proposalHandlers(parts),
    ...rolloutHandlers(parts),
    ...eventStreamHandlers(parts),
    ...ingestHandlers(parts),
    ...securityHandlers(parts),
    ...mcpHandlers((request, env) => app.fetch(request, env)),
    ticket: ({ context }) => ({ ticket: sessions.ticketFor(context) }),
  };
  const { tls, oidc } = parts.config.api;
  const rules = {
    tokens,
    subjects: tls?.clients?.subjects ?? null,
    hostNames: [parts.config.api.host, ...parts.config.api.hosts, ...(oidc ? [new URL(oidc.pageUrl).hostname] : [])],
  };
  const webUiRules = { ...rules, signedIn: (context: Context) => sessions.callerOf(context) };
  const pushes = new ConcurrencyLimiter(phrase('pushes'), pushesMax);
  const app = new Hono<ApiAccessEnv>();
  for (const name of Object.keys(apiEndpoints) as EndpointName[]) {
    const endpoint: ApiEndpoint = apiEndpoints[name];
    // Each handler is typed by its own endpoint; the cast lets this loop call them uniformly.
    const handler = handlers[name] as unknown as ApiHandler<never>;
    app.on(
      endpoint.method.toUpperCase(),
      endpoint.path,
      apiAccessMiddleware(
        sessionCommands.has(name) ? webUiRules : rules,
        endpoint.scope,
        endpoint.takes,
        endpoint.takesTokenInUrl,
      ),
      async (context) => {
        const release = endpoint.scope === 'ingest' ? pushes.acquire(context.get('caller')) : () => {};
        return handleRequest(context, endpoint, handler).finally(release);
      },
    );
  }
  app.route('/', webUi(parts, webUiRules, sessions));
  app.all(mcpPath, mcpMethodNotAllowed);
  app.all('*', apiAccessMiddleware(rules, 'read'), (context) => {
    throw new HttpProblem(404, 'NO_SUCH_PATH', () => t`there is no endpoint ${context.req.path}`, {
      hint: phrase('see /openapi.json'),
    });
  });
  app.onError((error, context) => {
    const problem = error instanceof HttpProblem ? error : internalError(error);
    const answer = withRequestLanguage(context, () => problemResponse(problem));
    const isProtobuf = otlpEncodingOf(context.req.header('content-type')) === 'protobuf';
    return isProtobuf ? protobufProblemResponse(problem, answer.headers) : answer;
  });
  return app;
}

async function handleRequest(
  context: Context<ApiAccessEnv>,
  endpoint: ApiEndpoint,
  handler: ApiHandler<never>,
): Promise<Response> {
  if (endpoint.needsIdempotencyKey && !context.req.header('idempotency-key')) {
    throw new HttpProblem(422, 'IDEMPOTENCY_KEY_MISSING', phrase('this command needs an Idempotency-Key header'), {
      hint: phrase('send a new random key for each command, and the same key when you retry it'),
    });
  }
  context.header('vary', 'accept-language');
  const request = {
    context,
    id: context.req.param('id') ?? '',
    query: endpoint.query === undefined ? undefined : validateBody(endpoint.query, context.req.query()),
    body: endpoint.body === undefined ? undefined : await checkedRequestBody(context, endpoint),
  };
  const handle = () => handler(request as unknown as ValidatedRequest<never>);
  // Do not apply the caller's language to pushed telemetry. It is stored in the journal, which must be
  // language-independent.
  const answered = await (endpoint.scope === 'ingest' ? handle() : withRequestLanguage(context, handle));
  return answered instanceof Response ? answered : context.json(answered);
}

async function checkedRequestBody(context: Context, endpoint: ApiEndpoint): Promise<unknown> {
  const bytesMax = endpoint.bodyBytesMax ?? commandBodyBytesMax;
  if (endpoint.takes !== undefined) return readRequestBytes(context.req.raw, bytesMax);
  const data = await readJsonBody(context.req.raw, bytesMax);
  return validateBody(endpoint.body!, data);
}

/** Logs an unexpected error in full and returns a generic 500 that leaks no details. */
function internalError(error: Error): HttpProblem {
  console.error(withoutSecrets(inspect(error)));
  return new HttpProblem(500, 'FAILED', phrase('the request failed inside Homeostat'), {
    hint: phrase('see the log of the daemon'),
  });
}
