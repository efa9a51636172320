import { z } from 'zod';
import { phrase } from '../model/messages/language.ts';
import { parsePostgresUrl, sslModes } from './postgres-url.ts';

export const postgresSchema = z.strictObject({
  url: z
    .string()
    .refine((url) => parsePostgresUrl(url) !== null, phrase('is not an address such as postgres://user@host/database'))
    .refine(
      (url) => !parsePostgresUrl(url)?.parameters.has('password'),
      phrase('contains a password; put that in passwordFile'),
    )
    .refine(
      (url) => sslModes.includes(parsePostgresUrl(url)?.parameters.get('sslmode') ?? 'prefer'),
      phrase('has an unknown sslmode; use disable, allow, prefer, require, verify-ca or verify-full'),
    )
    .describe(
      'a libpq URL, as for `psql`. For another machine, `sslmode` defaults to `verify-full`; name a private CA with ?sslrootcert=FILE',
    ),
  passwordFile: z.string().min(1).optional().describe('file that contains only the password; read for each connection'),
});

export const storeSchema = z.strictObject({
  postgres: postgresSchema.describe('connection to PostgreSQL'),
  agent: z
    .string()
    .min(1)
    .max(200)
    .optional()
    .describe(
      'name of this agent in the database; default: `cluster.id`. Of the replicas that share a name, one is active',
    ),
});

export interface PostgresConfig {
  readonly url: string;
  readonly passwordFile: string | null;
}

export interface StoreConfig {
  readonly postgres: PostgresConfig;
  readonly agent: string;
}

export function compilePostgres(
  { url, passwordFile }: z.output<typeof postgresSchema>,
  resolvePath: (path: string) => string,
): PostgresConfig {
  return { url, passwordFile: passwordFile === undefined ? null : resolvePath(passwordFile) };
}
