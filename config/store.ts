import { z } from 'zod';
import { phrase } from '../model/words/language.ts';

const hasPassword = (url: URL | null) => url !== null && (url.password !== '' || url.searchParams.has('password'));

export const postgresSchema = z.strictObject({
  url: z
    .url({ protocol: /^postgres(ql)?$/, error: phrase('is not an address such as postgres://user@host/database') })
    .refine((url) => !hasPassword(URL.parse(url)), phrase('contains a password; put that in passwordFile'))
    .describe('leads to whichever server is the primary; TLS with ?sslmode=verify-full&sslrootcert=FILE'),
  passwordFile: z.string().min(1).optional().describe('file that holds the password alone; read for each connection'),
});

export const storeSchema = z.strictObject({
  postgres: postgresSchema,
  agent: z
    .string()
    .min(1)
    .max(200)
    .optional()
    .describe('its name in the database, cluster.id unless given; of all copies with one name, one acts'),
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
  inFolder: (path: string) => string,
): PostgresConfig {
  return { url, passwordFile: passwordFile === undefined ? null : inFolder(passwordFile) };
}
