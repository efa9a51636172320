import type { IntegrationContext } from '../../agent/integration.ts';
import type { Clock } from '../../agent/ports.ts';
import { tryParseJson } from '../../model/strings/json.ts';
import { resolveHttpAccess } from '../../net/access.ts';
import { awsSigner } from '../../net/aws-signer.ts';
import { fetchHttpText } from '../../net/fetch-text.ts';
import { parseTokenResponse } from '../../net/oauth2.ts';
import type { KafkaSettings } from './settings.ts';

/* Sources of tokens for SASL/OAUTHBEARER. */

type Issue = () => Promise<{ token: string; lifetimeMs: number }>;

const retryAfterMs = 5_000;

/**
 * Caches a token for all connections, and renews it after half its lifetime. That is before the Kafka client
 * re-authenticates, at 80 %. If renewal fails, the old token is used until it expires.
 */
function renewing(issue: Issue, clock: Clock): () => Promise<string> {
  let last = { token: '', expiresAtMs: 0 };
  let next = { token: Promise.resolve(''), renewAtMs: Number.NEGATIVE_INFINITY };
  const renew = async (beganAtMs: number) => {
    try {
      const { token, lifetimeMs } = await issue();
      last = { token, expiresAtMs: beganAtMs + lifetimeMs };
      next.renewAtMs = beganAtMs + lifetimeMs / 2;
    } catch (error) {
      next.renewAtMs = clock.nowMs() + retryAfterMs;
      if (clock.nowMs() >= last.expiresAtMs) throw error;
    }
    return last.token;
  };
  return () => {
    if (clock.nowMs() >= next.renewAtMs) next = { token: renew(clock.nowMs()), renewAtMs: Number.POSITIVE_INFINITY };
    return next.token;
  };
}

/** The client credentials grant (RFC 6749, section 4.4), with the client's secret in basic authentication. */
export function createClientCredentialsTokenProvider(
  { tokenUrl = '', clientId, clientSecretFile, scope, audience, caFile }: NonNullable<KafkaSettings['oauth']>,
  { pathOf, clock }: Pick<IntegrationContext, 'pathOf' | 'clock'>,
): () => Promise<string> {
  const form = { grant_type: 'client_credentials', ...(scope && { scope }), ...(audience && { audience }) };
  const headers = { 'content-type': 'application/x-www-form-urlencoded' };
  const hint = 'check it, `clientId` and `clientSecretFile`';
  return renewing(async () => {
    const access = resolveHttpAccess({ user: clientId, passwordFile: clientSecretFile, caFile, headers }, pathOf);
    const response = await fetchHttpText(tokenUrl, access, {
      method: 'POST',
      body: String(new URLSearchParams(form)),
      signal: AbortSignal.timeout(5_000),
      bytesMax: 2 ** 20,
    });
    if (!response.ok) throw new Error(`oauth.tokenUrl: ${response.why}; ${hint}`);
    const grant = parseTokenResponse(tryParseJson(response.text), 60);
    if (response.statusCode === 200 && grant !== undefined) return grant;
    // Only the error code is quoted: the rest of the response may hold secrets.
    const code = /"error"\s*:\s*"([a-z_]{1,40})"/.exec(response.text)?.[1] ?? 'no access_token';
    throw new Error(`oauth.tokenUrl answered ${response.statusCode} (${code}); ${hint}`);
  }, clock);
}

const mskLifetimeS = 900;

/** An MSK token is a base64url-encoded presigned URL for `kafka-cluster:Connect`. No request is sent to that URL. */
export function createMskTokenProvider(aws: NonNullable<KafkaSettings['mskIam']>, clock: Clock): () => Promise<string> {
  const hostname = `kafka.${aws.region}.amazonaws.com`;
  const request = { method: 'GET', protocol: 'https:', hostname, path: '/', headers: { host: hostname } };
  let signer: ReturnType<typeof awsSigner> | undefined;
  return renewing(async () => {
    signer ??= awsSigner('kafka-cluster', aws);
    const { query } = await (await signer).presign(
      { ...request, query: { Action: 'kafka-cluster:Connect' } },
      { expiresIn: mskLifetimeS, signingDate: new Date(clock.nowMs()) },
    );
    const parameters = new URLSearchParams({ ...(query as Record<string, string>), 'User-Agent': 'homeostat' });
    // Treat the token as valid for only 4 min. It stops working when its temporary AWS credentials expire, which can be
    // as little as 5 min away.
    return { token: Buffer.from(`https://${hostname}/?${parameters}`).toString('base64url'), lifetimeMs: 240_000 };
  }, clock);
}
