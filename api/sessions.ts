import { hash, randomBytes } from 'node:crypto';
import type { Context } from 'hono';
import { deleteCookie, getCookie, setCookie } from 'hono/cookie';
import type { Config } from '../config/config.ts';
import { stateFiles } from '../config/state-files.ts';
import { phrase } from '../model/messages/language.ts';
import type { Clock } from '../views/agent-api.ts';
import { type ApiCaller, bearerTokenOf, callerOfToken } from './access.ts';
import { HttpProblem } from './problems.ts';
import { readSessionFile, writeSessionFile } from './session-file.ts';
import { hasScope, type TokenReadResult } from './tokens.ts';

/**
 * Looks up a session's user again on every request, so that removing the user from the token file or the policy takes
 * effect immediately.
 */
type CallerLookup = () => ApiCaller | null;

interface Grant {
  readonly personId: string;
  readonly holder: CallerLookup;
  readonly untilMs: number;
  readonly proofDigest?: string;
  /** Set if a token signed in. Single sign-on needs no file, because the provider renews its sessions. */
  readonly tokenDigest?: string | undefined;
}

const ticketMs = 120_000;
const tokenSessionMs = 24 * 3_600_000;
/**
 * Maximum number of sessions, and of one-time sign-in links, per user. Beyond this, that user's oldest one is evicted.
 */
const grantsPerUserMax = 256;

const newSecret = () => randomBytes(32).toString('base64url');
/** Secrets are compared only as digests, which prevents timing attacks. */
const digest = (secret = '') => hash('sha256', secret);

/**
 * Web UI sessions. The session cookie alone only allows reading, because browsers send it to every port of a host (RFC
 * 6265, 8.5). Commands also need a CSRF token (`proof`), which the browser receives once, at sign-in.
 */
export class WebSessions {
  /** Display names from the identity provider, by user id, for users who signed in since startup. */
  readonly names = new Map<string, string>();
  readonly #api: Config['api'];
  readonly #clock: Clock;
  readonly #tokens: () => TokenReadResult;
  readonly #sessions = new Map<string, Grant>();
  readonly #tickets = new Map<string, Grant>();

  readonly #file: string;

  constructor({ api, stateDir }: Pick<Config, 'api' | 'stateDir'>, clock: Clock, tokens: () => TokenReadResult) {
    this.#api = api;
    this.#clock = clock;
    this.#tokens = tokens;
    this.#file = stateFiles(stateDir).sessions;
    for (const { idDigest, ...grant } of readSessionFile(this.#file))
      this.#sessions.set(idDigest, { ...grant, holder: this.#holderOf(grant.tokenDigest) });
  }

  /**
   * Creates a one-time sign-in ticket for the request's token. Links carry the ticket, so that the token stays out of
   * the browser history.
   */
  ticketFor(context: Context): string {
    const tokenDigest = digest(bearerTokenOf(context) ?? '');
    return this.#store(this.#tickets, { ...this.#grantFor(this.#holderOf(tokenDigest), ticketMs), tokenDigest });
  }

  /**
   * Starts a session from a one-time sign-in ticket or an API token.
   * @returns the session's CSRF token
   */
  openBySecret(context: Context, secret: string): string {
    const ticket = this.#find(this.#tickets, secret);
    this.#tickets.delete(digest(secret));
    const tokenDigest = ticket?.tokenDigest ?? digest(secret);
    return this.open(context, this.#holderOf(tokenDigest), tokenSessionMs, tokenDigest);
  }

  /**
   * Starts a session and sets its cookie.
   * @returns the session's CSRF token
   */
  open(context: Context, holder: CallerLookup, forMs: number, tokenDigest?: string): string {
    const proof = newSecret();
    const id = this.#store(this.#sessions, {
      ...this.#grantFor(holder, forMs),
      proofDigest: digest(proof),
      tokenDigest,
    });
    const { name, options } = this.cookie(context, 'session');
    this.#sessions.delete(digest(getCookie(context, name)));
    this.#save();
    setCookie(context, name, id, options);
    return proof;
  }

  close(context: Context): void {
    const { name, options } = this.cookie(context, 'session');
    if (this.#sessions.delete(digest(deleteCookie(context, name, options)))) this.#save();
  }

  /**
   * The signed-in user of a request; null if it has no valid session.
   * @throws HttpProblem if a write request lacks the session's CSRF token
   */
  callerOf(context: Context): ApiCaller | null {
    const session = this.#find(this.#sessions, getCookie(context, this.cookie(context, 'session').name));
    if (session === null) return null;
    const isRead = ['GET', 'HEAD'].includes(context.req.method);
    if (isRead || digest(context.req.header('homeostat-proof')) === session.proofDigest) return session.holder();
    throw new HttpProblem(403, 'PROOF_MISSING', phrase('this command does not come from the signed-in web UI'), {
      hint: phrase('sign out and sign in again'),
    });
  }

  /**
   * The cookie's name and options. With SameSite=Lax, a user who follows a link from chat stays signed in. The name
   * includes the port, so that two daemons on one host use different cookies.
   */
  cookie({ req }: Context, purpose: string) {
    const { host, port } = new URL(req.url);
    const { tls, oidc } = this.#api;
    const isProxied =
      req.header('x-forwarded-proto') === 'https' ||
      (oidc !== undefined && new URL(oidc.pageUrl).origin === `https://${host}`);
    const secure = tls !== null || isProxied;
    const options = { httpOnly: true, sameSite: 'Lax', path: '/', secure } as const;
    return { name: `${secure ? '__Host-' : ''}homeostat-${purpose}${port}`, options };
  }

  #holderOf(tokenDigest: string): CallerLookup {
    return () => {
      const known = this.#tokens();
      const token = known.ok ? known.tokens.find(({ secret }) => digest(secret) === tokenDigest) : undefined;
      return token ? callerOfToken(known, token.secret) : null;
    };
  }

  #save(): void {
    const saved = [...this.#sessions].flatMap(([idDigest, { personId, untilMs, proofDigest, tokenDigest }]) =>
      proofDigest && tokenDigest ? { idDigest, proofDigest, tokenDigest, personId, untilMs } : [],
    );
    writeSessionFile(this.#file, saved);
  }

  #grantFor(holder: CallerLookup, forMs: number): Grant {
    const caller = holder();
    if (caller !== null && hasScope(caller, 'read'))
      return { personId: caller.personId, holder, untilMs: this.#clock.nowMs() + forMs };
    throw new HttpProblem(401, 'TOKEN_UNKNOWN', phrase('this link or token is not valid'), {
      hint: phrase('run homeostat web for a new link'),
    });
  }

  #find(grants: ReadonlyMap<string, Grant>, secret: string | undefined): Grant | null {
    const grant = grants.get(digest(secret));
    return grant !== undefined && grant.untilMs > this.#clock.nowMs() ? grant : null;
  }

  #store(grants: Map<string, Grant>, grant: Grant): string {
    for (const [key, { untilMs }] of grants) if (untilMs <= this.#clock.nowMs()) grants.delete(key);
    const own = [...grants].filter(([, { personId }]) => personId === grant.personId);
    if (own.length >= grantsPerUserMax) grants.delete(own[0]![0]);
    const secret = newSecret();
    grants.set(digest(secret), grant);
    return secret;
  }
}
