import { z } from 'zod';
import { phrase } from '../model/words/language.ts';

const file = z.string().min(1);

export const headerName = z.string().regex(/^[\w!#$%&'*+.^`|~-]+$/, phrase('is not the name of an HTTP header'));

/** How requests reach a server outside the cluster; `collectors/outbound-http.ts` applies them. */
export const outboundSettings = {
  proxy: z
    .string()
    .refine((text) => text === 'none' || /^https?:$/.test(URL.parse(text)?.protocol ?? ''), {
      error: phrase('is neither an http or https address nor `none`'),
    })
    .optional()
    .describe('HTTP proxy, or `none`; without it `HTTPS_PROXY`, `HTTP_PROXY` and `NO_PROXY` apply'),
  caFile: file.optional().describe('PEM file of a private CA, trusted in addition to the default ones'),
  headers: z
    .record(
      headerName,
      z.union([z.string().regex(/^[\x20-\x7e]*$/, phrase('must be one line of ASCII')), z.strictObject({ file })]),
    )
    .optional()
    .describe('sent with every request; write a secret as `{ file: PATH }`, which is read for each request'),
};

export type Outbound = Readonly<z.output<z.ZodObject<typeof outboundSettings>>>;

/** The settings that name files, with their paths resolved. */
export function outboundPaths({ caFile, headers }: Outbound, inFolder: (path: string) => string): Outbound {
  const resolved = Object.entries(headers ?? {}).map(([name, value]) => [
    name,
    typeof value === 'string' ? value : { file: inFolder(value.file) },
  ]);
  return { ...(caFile && { caFile: inFolder(caFile) }), ...(headers && { headers: Object.fromEntries(resolved) }) };
}
