import type { CliIo } from './io.ts';

/** Loads the integrations, and the schemas that validate a configuration. */
export async function withIntegrations(io: CliIo): Promise<CliIo> {
  const [kinds, { parseConfig }] = await Promise.all([io.loadIntegrations(), import('../config/config.ts')]);
  return {
    ...io,
    integrations: kinds,
    parseConfig: ({ text, path, overrides }) => parseConfig(text, path, { kinds, overrides }),
  };
}
