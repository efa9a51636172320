import { sign } from 'node:crypto';
import { z } from 'zod';
import type { OAuth2Settings } from '../config/outbound.ts';
import { t } from '../model/messages/language.ts';
import { tryParseJson } from '../model/strings/json.ts';
import { OutboundError } from './error.ts';
import { readSecretFile, readSettingFile } from './files.ts';

/** Posts a form to the token endpoint. */
export type PostOAuthTokenRequest = (url: string, form: URLSearchParams) => Promise<Response>;

interface Token {
  readonly value: string;
  readonly refreshAtMs: number;
  readonly expiresAtMs: number;
}

/** Shortest time between two requests to a token endpoint that fails, or whose tokens are rejected. */
const retryMs = 10_000;

/** One client's access token: fetched once for concurrent requests, and refreshed at 80 % of its lifetime. */
export class OAuthTokenCache {
  static readonly #all = new Map<string, OAuthTokenCache>();
  readonly #settings: OAuth2Settings;
  #token: Token | null = null;
  #fetching: Promise<Token> | null = null;
  #fetchedAtMs = 0;

  private constructor(settings: OAuth2Settings) {
    this.#settings = settings;
  }

  static of(settings: OAuth2Settings): OAuthTokenCache {
    const id = JSON.stringify(settings);
    if (!OAuthTokenCache.#all.has(id)) OAuthTokenCache.#all.set(id, new OAuthTokenCache(settings));
    return OAuthTokenCache.#all.get(id)!;
  }

  /**
   * Returns the access token. A token that is due for refresh but not expired is returned at once and refreshed in the
   * background, so a slow token endpoint delays no request.
   */
  async token(post: PostOAuthTokenRequest): Promise<string> {
    const [cached, nowMs] = [this.#token, Date.now()];
    if (cached === null || nowMs >= cached.expiresAtMs) return (await this.#refresh(post)).value;
    // If the refresh keeps failing, the first request after expiry reports the error.
    if (nowMs >= cached.refreshAtMs && nowMs - this.#fetchedAtMs >= retryMs) this.#refresh(post).catch(() => {});
    return cached.value;
  }

  /**
   * Marks a token as rejected by the server.
   * @returns whether to retry with a new token
   */
  reject(value: string): boolean {
    if (this.#token?.value !== value) return true;
    if (Math.abs(Date.now() - this.#fetchedAtMs) < retryMs) return false;
    this.#token = null;
    return true;
  }

  #refresh(post: PostOAuthTokenRequest): Promise<Token> {
    this.#fetchedAtMs = Date.now();
    this.#fetching ??= fetchToken(this.#settings, post)
      .then((token) => {
        this.#token = token;
        return token;
      })
      .finally(() => {
        this.#fetching = null;
      });
    return this.#fetching;
  }
}

const tokenResponse = z.object({
  access_token: z.string().regex(/^[\x21-\x7e]+$/),
  // Optional (RFC 6749, 5.1). Entra ID v1 sends it as a string.
  expires_in: z.coerce.number().positive().optional().catch(undefined),
});
const errorResponse = z.object({ error: z.string(), error_description: z.string().catch('') });

/** Extracts the access token from a token endpoint's response, if present. */
export function parseTokenResponse(
  body: unknown,
  defaultLifetimeS: number,
): { token: string; lifetimeMs: number } | undefined {
  const { data } = tokenResponse.safeParse(body);
  return data && { token: data.access_token, lifetimeMs: 1_000 * (data.expires_in ?? defaultLifetimeS) };
}

async function fetchToken(settings: OAuth2Settings, post: PostOAuthTokenRequest): Promise<Token> {
  const { serviceAccountFile } = settings;
  const { url, fields, secret } = await (serviceAccountFile
    ? jwtGrant(serviceAccountFile, settings)
    : clientGrant(settings));
  const failure = (reason: string, setting: string) =>
    new OutboundError('credentials', t`no OAuth 2.0 token from ${new URL(url).host}: ${reason}`, { setting });
  const requestedAtMs = Date.now();
  const response = await post(url, new URLSearchParams({ ...settings.params, ...fields })).catch((error: Error) => {
    throw failure(error.message, 'oauth2.tokenUrl');
  });
  const body = tryParseJson(await response.text());
  const grant = parseTokenResponse(body, 300);
  if (grant === undefined) {
    const { error = '', error_description: description = '' } = errorResponse.safeParse(body).data ?? {};
    const detail = `${response.status} ${error} ${description}`.replaceAll(secret, '[secret]');
    throw failure(
      detail
        .replace(/[\s\p{Cc}]+/gu, ' ')
        .trim()
        .slice(0, 200),
      'oauth2',
    );
  }
  const { token: value, lifetimeMs } = grant;
  return { value, refreshAtMs: requestedAtMs + 0.8 * lifetimeMs, expiresAtMs: requestedAtMs + lifetimeMs };
}

interface Grant {
  readonly url: string;
  readonly fields: Readonly<Record<string, string>>;
  readonly secret: string;
}

/** Client credentials grant (RFC 6749, 4.4), optionally with a client assertion (RFC 7523, 2.2). */
async function clientGrant(settings: OAuth2Settings): Promise<Grant> {
  const { tokenUrl = '', clientId = '', clientSecretFile, clientAssertionFile = '', scopes } = settings;
  const secret = await (clientSecretFile
    ? readSecretFile(clientSecretFile, 'oauth2.clientSecretFile')
    : readSecretFile(clientAssertionFile, 'oauth2.clientAssertionFile'));
  const clientAuth = clientSecretFile
    ? { client_secret: secret }
    : { client_assertion: secret, client_assertion_type: 'urn:ietf:params:oauth:client-assertion-type:jwt-bearer' };
  const fields = { grant_type: 'client_credentials', client_id: clientId, ...(scopes && { scope: scopes.join(' ') }) };
  return { url: tokenUrl, fields: { ...fields, ...(clientAuth as Record<string, string>) }, secret };
}

const serviceAccount = z.object({ client_email: z.string(), private_key: z.string(), token_uri: z.url() });

/**
 * Builds a JWT bearer grant (RFC 7523, 2.1) from a service account key. Needed for Google, which has no client
 * credentials grant.
 */
async function jwtGrant(path: string, { tokenUrl, scopes }: OAuth2Settings): Promise<Grant> {
  const setting = 'oauth2.serviceAccountFile';
  const text = await readSettingFile(path, setting);
  try {
    const { client_email: iss, private_key: key, token_uri } = serviceAccount.parse(tryParseJson(text));
    const [url, iat] = [tokenUrl ?? token_uri, Math.floor(Date.now() / 1_000)];
    const scope = scopes?.join(' ') ?? 'https://www.googleapis.com/auth/monitoring.read';
    const parts = [
      { alg: 'RS256', typ: 'JWT' },
      { iss, scope, aud: url, iat, exp: iat + 3_600 },
    ];
    const claims = parts.map((part) => Buffer.from(JSON.stringify(part)).toString('base64url')).join('.');
    const assertion = `${claims}.${sign('sha256', Buffer.from(claims), key).toString('base64url')}`;
    return { url, fields: { grant_type: 'urn:ietf:params:oauth:grant-type:jwt-bearer', assertion }, secret: assertion };
  } catch {
    // Discard the original error, because messages from the JSON parser or OpenSSL may quote the private key.
    throw new OutboundError('file', t`${path} is not the JSON key of a service account`, { setting });
  }
}
