import { z } from 'zod';
import { t } from '../../model/messages/language.ts';
import { tryParseJson } from '../../model/strings/json.ts';
import { OutboundError, suggestOutboundFix } from '../../net/error.ts';
import { OutboundHttp, type OutboundRequest } from '../../net/http-client.ts';
import { callBudgetUsedUpMessage } from '../../net/rest-client.ts';
import { CloudRequestRejected } from '../shared/cloud-actuator.ts';
import type { CloudContext } from '../shared/cloud-provider.ts';
import { sanitizeErrorLine } from '../shared/error-text.ts';
import { type OpenStackProfile, readOpenStackProfile } from './profile.ts';
import type { OpenStackSettings } from './settings.ts';

const tokenBody = z.object({
  token: z.object({
    issued_at: z.string(),
    expires_at: z.string(),
    project: z.object({ name: z.string() }),
    roles: z.array(z.object({ name: z.string() })).default([]),
    catalog: z
      .array(
        z.object({
          type: z.string(),
          endpoints: z.array(z.object({ interface: z.string(), region_id: z.string().nullish(), url: z.string() })),
        }),
      )
      .default([]),
  }),
});

export interface KeystoneLogin {
  readonly profile: OpenStackProfile;
  readonly secret: string;
  readonly token: z.output<typeof tokenBody>['token'];
  readonly renewAtMs: number;
}

export type OpenStackService = 'compute' | 'image';

/** The service responded with a 4xx status. */
export class OpenStackHttpRejection extends CloudRequestRejected {
  readonly status: number;

  constructor(message: string, status: number) {
    super(message);
    this.status = status;
  }
}

/** Keystone can lock an account after a few failed logins, so rejected credentials are not retried at every poll. */
const retryLoginMs = 300_000;

/** A Keystone token, renewed before it expires, and the requests that carry it. */
export class KeystoneSession {
  readonly #settings: OpenStackSettings;
  readonly #context: CloudContext;
  #login: KeystoneLogin | null = null;
  #pending: Promise<KeystoneLogin> | null = null;
  #rejected: { readonly credentials: string; readonly atMs: number; readonly error: Error } | null = null;

  constructor(settings: OpenStackSettings, context: CloudContext) {
    this.#settings = settings;
    this.#context = context;
  }

  /**
   * Returns the current Keystone login, renewing it if needed. Concurrent callers share one attempt, because each
   * failed login counts towards an account lockout.
   */
  async login(signal: AbortSignal): Promise<KeystoneLogin> {
    if (this.#login && this.#context.clock.nowMs() < this.#login.renewAtMs) return this.#login;
    this.#pending ??= this.#authenticate(signal).finally(() => {
      this.#pending = null;
    });
    return this.#pending;
  }

  async #authenticate(signal: AbortSignal): Promise<KeystoneLogin> {
    const { clock, pathOf } = this.#context;
    const profile = await readOpenStackProfile(this.#settings, pathOf);
    const [url, body, atMs] = [`${profile.authUrl}/auth/tokens`, JSON.stringify({ auth: profile.auth }), clock.nowMs()];
    const rejected = this.#rejected;
    if (rejected?.credentials === url + body && atMs - rejected.atMs < retryLoginMs) throw rejected.error;
    const response = await exchange(profile, url, { method: 'POST', body, signal }).catch((error) => {
      if (error instanceof OpenStackHttpRejection && error.status === 401)
        this.#rejected = { credentials: url + body, atMs, error };
      throw error;
    });
    const { token } = await bodyOf(response, tokenBody);
    // Renew after 80% of the token's lifetime. The lifetime is used instead of the expiry time, because Keystone's
    // clock may differ from the agent's.
    const renewAtMs = atMs + 0.8 * (Date.parse(token.expires_at) - Date.parse(token.issued_at));
    this.#login = { profile, token, renewAtMs, secret: response.headers.get('x-subject-token') ?? '' };
    return this.#login;
  }

  /** The service's endpoint URL, without a trailing slash. */
  async endpoint(service: OpenStackService, signal: AbortSignal): Promise<string> {
    const { profile, token } = await this.login(signal);
    const override = profile.overrides[service];
    if (override) return override.replace(/\/+$/, '');
    const offered = token.catalog.filter(({ type }) => type === service).flatMap(({ endpoints }) => endpoints);
    const matching = offered.filter(
      (one) => one.interface === profile.interface && (!profile.region || one.region_id === profile.region),
    );
    if (new Set(matching.map(({ region_id }) => region_id)).size === 1) return matching[0]!.url.replace(/\/+$/, '');
    const choices = offered.map((one) => `${one.region_id}/${one.interface}`).join(', ') || '-';
    throw new Error(t`set region and interface to one ${service} endpoint of the catalog, which has: ${choices}`);
  }

  async get<Shape extends z.ZodType>(url: string, shape: Shape, request: Request): Promise<z.output<Shape>> {
    if (!this.#context.calls.take(1)) throw new Error(callBudgetUsedUpMessage());
    return bodyOf(await this.send(url, request), shape);
  }

  /** @throws CloudRequestRejected if the request had no effect */
  async send(url: string, request: Request): Promise<Response> {
    const attempt = async () => {
      const { profile, secret } = await this.login(request.signal).catch(({ message }: Error) => {
        throw new CloudRequestRejected(message);
      });
      return exchange(profile, url, { ...request, headers: { ...request.headers, 'x-auth-token': secret } });
    };
    return attempt().catch((error) => {
      if (!(error instanceof OpenStackHttpRejection && error.status === 401)) throw error;
      // The token was revoked. An unauthenticated request has no effect, so it is safe to retry.
      this.#login = null;
      return attempt();
    });
  }
}

interface Request {
  readonly method?: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: string | undefined;
  readonly signal: AbortSignal;
}

async function exchange(
  { client }: OpenStackProfile,
  url: string,
  request: Request & OutboundRequest,
): Promise<Response> {
  const { origin, pathname } = new URL(url);
  if (request.signal.aborted) throw new CloudRequestRejected(`${origin}: ${t`the request timed out`}`);
  const headers = { accept: 'application/json', 'content-type': 'application/json', ...request.headers };
  const response = await new OutboundHttp(client).fetch(url, { ...request, headers }).catch((error) => {
    if (!(error instanceof OutboundError)) throw error;
    const message = `${origin}: ${error.message}; ${suggestOutboundFix(error, (key) => key, 'clouds.yaml')}`;
    throw error.mayHaveArrived ? new Error(message) : new CloudRequestRejected(message);
  });
  if (response.ok) return response;
  const message = t`${origin}${pathname} answers ${response.status}: ${faultIn(await response.text())}`;
  throw response.status < 500 ? new OpenStackHttpRejection(message, response.status) : new Error(message);
}

/** Errors come as `{"forbidden": {"message": ...}}`, under a key that depends on the status. */
function faultIn(text: string): string {
  const [fault] = Object.values(tryParseJson(text) ?? {}) as ({ message?: unknown } | null)[];
  return sanitizeErrorLine(typeof fault?.message === 'string' ? fault.message : text);
}

async function bodyOf<Shape extends z.ZodType>(response: Response, shape: Shape): Promise<z.output<Shape>> {
  const read = shape.safeParse(tryParseJson(await response.text()));
  if (read.success) return read.data;
  const { path, message } = read.error.issues[0]!;
  throw new Error(
    t`the response of ${response.url}${''} is not what ${'OpenStack'} returns (${path.join('.') || t`the whole body`}: ${message}); check the address and the version`,
  );
}
