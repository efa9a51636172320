import { resolve } from 'node:path';
import { configuredIntegrations, integrationEnvironmentOf } from '../../../daemon/open-integrations.ts';
import { t } from '../../../model/messages/language.ts';
import { loadConfig } from '../../config-file.ts';
import { CliError, type CliIo, type CliOptions, exitCodes, printResult } from '../../io.ts';

/** `homeostat hosts setup`: prints the setup script and changes nothing. */
export async function hostsSetupCommand(io: CliIo, [host]: readonly string[], options: CliOptions): Promise<number> {
  const config = loadConfig(io);
  const fail = (message: string, hint: string | null) =>
    new CliError(exitCodes.usage, { code: 'SETUP_FAILED', message, where: config.file, hint });
  const candidates = configuredIntegrations(config, io.integrations).filter(
    ({ entry, integration }) => integration.setup && (options.integration ?? entry.name) === entry.name,
  );
  const [chosen, other] = candidates;
  if (chosen === undefined) throw fail(t`no such integration of kind hosts is configured`, null);
  if (other !== undefined)
    throw fail(
      t`several integrations have hosts`,
      `--integration ${candidates.map(({ entry }) => entry.name).join('|')}`,
    );
  const keyFile = typeof options.key === 'string' ? resolve(io.workDir, options.key) : undefined;
  const request = { pathOf: integrationEnvironmentOf(config).pathOf, host, keyFile, warn: io.log };
  const script = await chosen.integration.setup!(chosen.entry.settings, request).catch(({ message }: Error) => {
    throw fail(message, null);
  });
  printResult(io, { script }, () => script);
  return exitCodes.done;
}
