import type { CliIo } from '../../cli/io.ts';
import { parseConfig } from '../../config/config.ts';
import { builtInIntegrations } from '../../daemon/integrations.ts';

/**
 * A non-interactive `CliIo` for a CLI command, in `workDir` and without a configuration. Output is appended to `out`.
 */
export function createTestIo(workDir: string, out: string[], json = true): CliIo {
  return {
    out: (text) => void out.push(text),
    log: () => {},
    ask: null,
    streams: process,
    json,
    color: false,
    env: {},
    workDir,
    configFile: null,
    integrations: builtInIntegrations,
    loadIntegrations: async () => builtInIntegrations,
    parseConfig: ({ text, path, overrides }) => parseConfig(text, path, { kinds: builtInIntegrations, overrides }),
    nowMs: () => 0,
  };
}
