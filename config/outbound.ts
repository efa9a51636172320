import { z } from 'zod';
import { phrase } from '../model/messages/language.ts';
import { configHttpUrlSchema, durationMsSchema } from './units.ts';

/* The settings shared by all outbound connections (docs/reference/operations/network.md). `net/http-client.ts` applies them. */

const file = z.string().min(1);
const isMap = ({ value }: { value: unknown }) => typeof value === 'object' && value !== null;

export const environmentVariableSchema = z
  .string()
  .regex(/^[A-Za-z_]\w*$/, phrase('is not the name of an environment variable'));

export const httpHeaderNameSchema = z
  .string()
  .regex(/^[\w!#$%&'*+.^`|~-]+$/, phrase('is not the name of an HTTP header'));

/** Proxy, TLS and header settings for outbound requests. */
export const outboundSettings = {
  proxy: z
    .string()
    .refine((text) => text === 'none' || /^https?:$/.test(URL.parse(text)?.protocol ?? ''), {
      error: phrase('is neither an http or https address nor `none`'),
    })
    .optional()
    .describe('HTTP proxy, or `none`; without it `HTTPS_PROXY`, `HTTP_PROXY` and `NO_PROXY` apply'),
  caFile: file.optional().describe('PEM file of a private CA, trusted in addition to the default ones'),
  certFile: file.optional().describe('PEM file of a client certificate'),
  keyFile: file.optional().describe('PEM file of the key to `certFile`'),
  headers: z
    .record(
      httpHeaderNameSchema,
      z.union([z.string().regex(/^[\x20-\x7e]*$/, phrase('must be one line of ASCII')), z.strictObject({ file })]),
    )
    .optional()
    .describe('sent with every request; write a secret as `{ file: PATH }`, which is read for each request'),
};

/** Outbound settings plus a timeout, for services whose requests have no other deadline. */
export const outboundSettingsWithTimeout = {
  ...outboundSettings,
  timeout: durationMsSchema
    .refine((ms) => ms >= 100 && ms <= 30_000, phrase('is not between 100ms and 30s'))
    .optional()
    .describe('how long one request may take; the defaults are in docs/reference/operations/network.md'),
};

const oauth2 = z
  .strictObject({
    tokenUrl: configHttpUrlSchema.optional().describe('token endpoint; default: the one in the service account key'),
    clientId: z.string().min(1).optional().describe('OAuth 2.0 client id'),
    clientSecretFile: file.optional().describe('file that contains only the client secret'),
    clientAssertionFile: file.optional().describe('file that holds a federated token, in place of a secret'),
    serviceAccountFile: file.optional().describe('JSON key of a Google service account, in place of a client'),
    scopes: z.array(z.string().min(1)).optional().describe('scopes to request'),
    params: z.record(z.string(), z.string()).optional().describe('further fields of the request, such as `audience`'),
  })
  .refine(
    ({ tokenUrl, clientId, clientSecretFile, clientAssertionFile, serviceAccountFile }) =>
      [clientSecretFile, clientAssertionFile, serviceAccountFile].filter(Boolean).length === 1 &&
      Boolean(serviceAccountFile ?? (tokenUrl && clientId)),
    phrase(
      'needs `tokenUrl`, `clientId` and either `clientSecretFile` or `clientAssertionFile`; or `serviceAccountFile`',
    ),
  );

export type OAuth2Settings = z.output<typeof oauth2>;

/** Generic authentication settings, for servers without a product-specific key. */
export const credentialSettings = {
  user: z.string().min(1).optional().describe('user name for basic authentication'),
  passwordFile: file.optional().describe('file that contains only the password of `user`'),
  tokenFile: file.optional().describe('file that contains only a bearer token; takes precedence over `user`'),
  oauth2: oauth2.optional().describe('fetches and refreshes a bearer token; takes precedence over `tokenFile`'),
};

/** Arguments for Zod's `refine`: `certFile` and `keyFile` must be set together. */
export const certAndKeyRefinement = [
  ({ certFile, keyFile }: Pick<OutboundSettings, 'certFile' | 'keyFile'>) =>
    (certFile === undefined) === (keyFile === undefined),
  {
    message: phrase('a client certificate and its key must both be set'),
    params: { hint: 'certFile: client.pem, keyFile: client.key' },
    when: isMap,
  },
] as const;

export type OutboundSettings = Readonly<z.output<z.ZodObject<typeof outboundSettingsWithTimeout>>>;
export type CredentialSettings = Readonly<z.output<z.ZodObject<typeof credentialSettings>>>;

/**
 * Picks only the connection settings. This keeps the HTTP client from using other keys, such as a Git host's
 * `tokenFile`, as credentials.
 */
export function pickOutboundSettings({
  proxy,
  caFile,
  certFile,
  keyFile,
  headers,
  timeout,
}: OutboundSettings): OutboundSettings {
  return { proxy, caFile, certFile, keyFile, headers, timeout };
}

/**
 * Resolves the file paths in a block of settings: keys that end in `File`, header files, and the files under `oauth2`.
 */
export function withResolvedPaths<Settings extends object>(
  settings: Settings,
  pathOf: (path: string) => string,
): Settings {
  const resolved = Object.entries(settings).map(([key, value]) => {
    if (typeof value === 'string') return [key, key.endsWith('File') ? pathOf(value) : value];
    if (key === 'headers' && value) return [key, headersWithPaths(value, pathOf)];
    return [key, key === 'oauth2' && value ? withResolvedPaths(value, pathOf) : value];
  });
  return Object.fromEntries(resolved);
}

function headersWithPaths(headers: NonNullable<OutboundSettings['headers']>, pathOf: (path: string) => string) {
  const resolved = Object.entries(headers).map(([name, value]) => [
    name,
    typeof value === 'string' ? value : { file: pathOf(value.file) },
  ]);
  return Object.fromEntries(resolved);
}
