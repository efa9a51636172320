import type { ConfiguredNames } from '../../../agent/policy/policy.ts';
import { declaredCauseIds } from '../../../config/causes.ts';
import { readDeclaredActions } from '../../../config/commands/declared-actions.ts';
import type { Config } from '../../../config/config.ts';
import { customActionDefinitions } from '../../../config/custom-action-definitions.ts';
import { configuredNamesOf, loadConfiguredPlaybooks } from '../../../daemon/agent-files.ts';
import type { CustomActionDefinition } from '../../../model/actions/custom-action.ts';
import { loadConfig } from '../../config-file.ts';
import { CliError, type CliIo } from '../../io.ts';

/** The causes and playbooks of the configuration, or the built-in ones without it. Null if a playbook does not load. */
export function loadConfiguredNames(io: CliIo): ConfiguredNames | null {
  const config = configIfUsable(io);
  const causes = declaredCauseIds(io.integrations, config?.causes, config?.profiles);
  const loaded = loadConfiguredPlaybooks(config ?? { playbooks: [] }, io.integrations, false);
  return loaded.ok ? configuredNamesOf(causes, loaded.playbooks) : null;
}

function configIfUsable(io: CliIo): Config | null {
  try {
    return loadConfig(io);
  } catch (error) {
    if (error instanceof CliError) return null;
    throw error;
  }
}

/** The actions that the configuration declares; null without a configuration. */
export function loadCustomActions(io: CliIo): CustomActionDefinition[] | null {
  const config = configIfUsable(io);
  return config && customActionDefinitions(readDeclaredActions(config));
}
