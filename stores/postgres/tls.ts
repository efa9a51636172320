import { existsSync, readFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import type { ConnectionOptions } from 'node:tls';
import type { PostgresUrl } from '../../config/postgres-url.ts';

/* https://www.postgresql.org/docs/current/libpq-ssl.html */

type Parameters = PostgresUrl['parameters'];

const settingOf = (parameters: Parameters, name: string): string | undefined =>
  parameters.get(name) ?? (process.env[`PG${name.toUpperCase()}`] || undefined);

/** An empty host is the driver's default. */
const isLocal = (host: string): boolean =>
  /^(?:\/.*|localhost|127(?:\.\d+){3}|::1)$/i.test(host || process.env.PGHOST || 'localhost');

/** Unlike libpq, it verifies another machine by default: `prefer` would let anyone on the path read the journal. */
function modeOf(parameters: Parameters, host: string): string {
  const isVerified = !isLocal(host) || settingOf(parameters, 'sslrootcert') === 'system';
  if (!parameters.has('sslmode') && /^(true|1)$/.test(parameters.get('ssl') ?? ''))
    return isVerified ? 'verify-full' : 'require';
  return settingOf(parameters, 'sslmode') ?? (isVerified ? 'verify-full' : 'prefer');
}

/** The connection attempts that `sslmode` calls for, in order: true with TLS, false without. */
export function postgresTlsAttempts(parameters: Parameters, host: string): boolean[] {
  const mode = modeOf(parameters, host);
  if (mode === 'disable' || host.startsWith('/')) return [false];
  if (mode === 'allow') return [false, true];
  return mode === 'prefer' ? [true, false] : [true];
}

/**
 * Builds the TLS options from libpq parameters. Call this for each connection, so that renewed certificates are picked
 * up.
 */
export function postgresTlsOptions(parameters: Parameters, host: string): ConnectionOptions {
  const read = (name: string, defaultFile: string) => {
    const path = join(homedir(), '.postgresql', defaultFile);
    const file = settingOf(parameters, name) ?? (existsSync(path) ? path : undefined);
    return file === undefined || file === 'system' ? undefined : readFileSync(file);
  };
  const mode = modeOf(parameters, host);
  const ca = read('sslrootcert', 'root.crt');
  const isEncryptedOnly = mode === 'no-verify' || (ca === undefined && /^(allow|prefer|require)$/.test(mode));
  // Always check the host name if no private CA is configured. Otherwise any publicly trusted certificate would pass.
  const isNameChecked = mode === 'verify-full' || ca === undefined;
  return {
    ...(host && { host }),
    ca,
    cert: read('sslcert', 'postgresql.crt'),
    key: read('sslkey', 'postgresql.key'),
    passphrase: parameters.get('sslpassword'),
    rejectUnauthorized: !isEncryptedOnly,
    ...(!isNameChecked && { checkServerIdentity: () => undefined }),
  };
}
