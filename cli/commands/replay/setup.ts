import { dirname, resolve } from 'node:path';
import { parsePolicy } from '../../../agent/guard/parse-policy.ts';
import type { Integration } from '../../../agent/integration.ts';
import type { Playbook } from '../../../agent/plan/playbooks/playbook.ts';
import type { Policy } from '../../../agent/policy/policy.ts';
import { type Config, parseConfig } from '../../../config/config.ts';
import type { IntegrationConfig } from '../../../config/integrations.ts';
import { pathResolverFor } from '../../../config/resolve-path.ts';
import { loadAgentFiles, loadPlaybooks } from '../../../daemon/agent-files.ts';
import { agentOptionsOf } from '../../../daemon/main.ts';
import { configuredIntegrations, openIntegrations } from '../../../daemon/open-integrations.ts';
import type { ReplayOptions } from '../../../daemon/replay/replay-history.ts';
import { t, translated } from '../../../model/messages/language.ts';
import { loadConfig } from '../../config-file.ts';
import { CliError, type CliIo, type CliOptions, exitCodes, usageError } from '../../io.ts';
import { requireOneCluster, withSelectorOption } from '../../select-cluster.ts';
import { sinceOptionStartMs } from '../../since.ts';
import { startingPolicyText } from '../init/starting-policy.ts';

type ReplaySetup = Pick<ReplayOptions, 'policy' | 'histories' | 'open'>;
type AgentFiles = { readonly policy: Policy; readonly playbooks: readonly Playbook[] };

export function setupFromConfig(io: CliIo, options: CliOptions): Promise<ReplaySetup> {
  const config = loadConfig(io);
  const files = loadAgentFiles(config);
  if (!files.ok) throw new CliError(exitCodes.usage, files.problems);
  return setupOfOneCluster(io, options, config, files.files);
}

/** Replay setup without a configuration, using the policy that `homeostat init` would write. */
export function setupFromUrl(io: CliIo, url: string, options: CliOptions): Promise<ReplaySetup> {
  const { kind, settings } = io.integrations.find(({ history }) => history !== undefined) as Integration;
  const [issue] = settings.safeParse({ url }).error?.issues ?? [];
  if (issue) throw usageError('--url', translated(issue.message), t`such as http://10.0.0.5:9090`);
  const text = JSON.stringify({ version: 1, cluster: { id: 'my-cluster' }, integrations: [{ kind, url }] });
  const parsed = parseConfig(text, resolve(io.workDir, 'homeostat.yaml'), { kinds: io.integrations });
  if (!parsed.ok) throw new CliError(exitCodes.usage, parsed.problems);
  return setupOfOneCluster(io, options, parsed.config, builtInFiles());
}

export const replayStartMs = (io: CliIo, options: CliOptions): number =>
  sinceOptionStartMs(io, { since: '30d', ...options });

async function setupOfOneCluster(io: CliIo, options: CliOptions, config: Config, files: AgentFiles) {
  const period = { fromMs: replayStartMs(io, options), toMs: io.nowMs() };
  const context = { pathOf: pathResolverFor(dirname(config.file)), period };
  const sources = configuredIntegrations(config, io.integrations).map(({ entry, integration }) => ({
    ...withSelectorOption(entry, integration, options),
    integration,
    context,
  }));
  await requireOneCluster(sources);
  return setupOf(io, { ...config, integrations: sources }, files);
}

export function builtInFiles(): AgentFiles {
  const policy = parsePolicy(startingPolicyText('observe', 'my-cluster', 'UTC'), 'policy.yaml');
  const playbooks = loadPlaybooks([]);
  if (!policy.ok || !playbooks.ok)
    throw new Error('the built-in policy or playbooks cannot be read; reinstall Homeostat');
  return { policy: policy.policy, playbooks: playbooks.playbooks };
}

/** The daemon's own setup, with only the integrations that store history. */
export async function setupOf(
  { integrations }: Pick<CliIo, 'integrations'>,
  whole: Config,
  { policy, playbooks }: AgentFiles,
): Promise<ReplaySetup> {
  const context = { pathOf: pathResolverFor(dirname(whole.file)), profileFolders: whole.profiles };
  const histories = new Map<IntegrationConfig, ReplayOptions['histories'][number]>();
  // Such as a profile of the user's that is not valid.
  const unusable = ({ message }: Pick<Error, 'message'>): never => {
    throw usageError(whole.file, message);
  };
  for (const entry of whole.integrations) {
    const history = await integrations
      .find(({ kind }) => kind === entry.kind)
      ?.history?.(entry.settings, context)
      .catch(unusable);
    if (history) histories.set(entry, history);
  }
  if (histories.size === 0)
    throw usageError('integrations', t`no configured integration stores history`, t`name a server with --url`);
  const config = { ...whole, integrations: [...histories.keys()] };
  return {
    policy,
    histories: [...histories.values()],
    async open(ports) {
      const opened = await openIntegrations({ config, integrations }, ports, (_, message) => unusable({ message }));
      return { collectors: opened.collectors, agent: agentOptionsOf({ config, playbooks }, opened) };
    },
  };
}
