import type { SASLOptions } from '@platformatic/kafka';
import type { IntegrationContext } from '../../agent/integration.ts';
import { readTextFile } from '../../config/files/text-file.ts';
import { gssapiSaslOptions } from './gssapi.ts';
import type { KafkaSettings } from './settings.ts';
import { createClientCredentialsTokenProvider, createMskTokenProvider } from './tokens.ts';

/** The SASL options for a new connection to a host. Files are read each time, so a rotated secret needs no restart. */
export function kafkaSaslOptionsProvider(
  { scram, plain, oauth, mskIam, kerberos }: KafkaSettings,
  context: Pick<IntegrationContext, 'pathOf' | 'clock'>,
): (host: string) => Promise<SASLOptions | null> {
  const secretIn = (file: string) => async () => readTextFile(context.pathOf(file)).trim();
  const login = scram ?? (plain && ({ ...plain, mechanism: 'PLAIN' } as const));
  if (login !== undefined) {
    const { mechanism, user: username, passwordFile } = login;
    return async () => ({ mechanism, username, password: await secretIn(passwordFile)() });
  }
  if (kerberos !== undefined) return async (host) => gssapiSaslOptions(kerberos, host, context.pathOf);
  if (mskIam !== undefined) return bearer(createMskTokenProvider(mskIam, context.clock));
  if (oauth === undefined) return async () => null;
  const token =
    oauth.tokenFile === undefined ? createClientCredentialsTokenProvider(oauth, context) : secretIn(oauth.tokenFile);
  return bearer(token, oauth.extensions);
}

function bearer(token: () => Promise<string>, oauthBearerExtensions: Record<string, string> = {}) {
  return async (): Promise<SASLOptions> => {
    // Fetch the token before connecting, so that a slow identity provider is not mistaken for a broker timeout.
    if ((await token()) === '') throw new Error('the OAuth token is empty');
    return { mechanism: 'OAUTHBEARER', token, oauthBearerExtensions, authBytesValidator: expectAccepted };
  };
}

/**
 * Fails authentication if the broker rejected the OAuth token. A rejection arrives as a JSON challenge, not as an error
 * code (RFC 7628, section 3.2.2).
 */
const expectAccepted: NonNullable<SASLOptions['authBytesValidator']> = (bytes, done) => {
  const status = /"status"\s*:\s*"(\w{1,40})/.exec(bytes.toString())?.[1];
  done(status === undefined ? null : new Error(`authentication failed: the token was rejected (${status})`), bytes);
};
