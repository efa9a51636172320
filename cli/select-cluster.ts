import type { Integration } from '../agent/integration.ts';
import type { IntegrationConfig } from '../config/integrations.ts';
import { t } from '../model/messages/language.ts';
import { type ClusterSelector, labelNamePattern } from '../model/telemetry/cluster-selector.ts';
import { escapeForDisplay } from '../model/text.ts';
import { CliError, type CliOptions, exitCodes, textOption, usageError } from './io.ts';

/** Parses `--selector`. `none` is the empty selector, which reads all clusters as one. */
export function selectorOption(options: CliOptions): ClusterSelector | undefined {
  const text = textOption(options, 'selector');
  if (text === null) return undefined;
  if (text === 'none') return {};
  const pairs = text.split(',').map((pair) => {
    const [, label = '', , value = ''] = /^\s*(\w+)=("?)([^=~"][^"]*?|)\2\s*$/.exec(pair) ?? [];
    if (labelNamePattern.test(label)) return [label, value];
    throw usageError('--selector', t`"${pair}" is not LABEL=VALUE`, t`such as ${'cluster=prod'}`);
  });
  return Object.fromEntries(pairs);
}

/** The flag overrides the configuration's selector, and an integration's own. */
export function withSelectorOption<Entry extends IntegrationConfig>(
  entry: Entry,
  integration: Integration,
  options: CliOptions,
): Entry {
  const only = selectorOption(options);
  return only && integration.selectsCluster ? { ...entry, settings: { ...entry.settings, only } } : entry;
}

interface Source extends Pick<IntegrationConfig, 'name' | 'settings'> {
  readonly integration: Integration;
  readonly context: Parameters<NonNullable<Integration['checkSelection']>>[1];
}

/** @throws CliError if a source's selector selects several clusters, or none */
export async function requireOneCluster(sources: readonly Source[]): Promise<void> {
  const found = await Promise.all(
    sources.map(async ({ name: where, integration, settings, context }) => {
      const problem = await integration.checkSelection?.(settings, context);
      if (!problem) return [];
      const [message = '', hint = ''] = [problem.why, problem.fix].map((text) => escapeForDisplay(text, 2_000));
      return { code: 'CLUSTER_SELECTION', message, where, hint };
    }),
  );
  if (found.flat().length > 0) throw new CliError(exitCodes.usage, found.flat());
}
