import type { Finding } from '../../agent/integration.ts';
import type { Config } from '../../config/config.ts';
import { escapeText } from '../../model/text.ts';
import { checkDiscord } from './discord.ts';
import { checkHeartbeat, checkOtel, checkReceivers } from './receivers.ts';

interface Surroundings {
  /** The Slack user groups that the policy names. */
  readonly userGroups: readonly string[];
  readonly isDaemonReady: boolean;
}

/** For `doctor`: every configured service outside the cluster, side by side, without paging anybody. SDKs load only if needed. */
export async function checkServices(config: Config, { userGroups, isDaemonReady }: Surroundings): Promise<Finding[]> {
  const { notify, slack, discord, otel, api, cluster } = config;
  // Loaded first: it blocks the process, which would use up the time of requests that are under way.
  const forSlack = slack && (await import('./slack.ts'));
  const forOidc = api.oidc && (await import('./oidc.ts'));
  const findings = await Promise.all([
    ...checkReceivers(notify, 'notify'),
    ...Object.entries(notify.pagers).flatMap(([team, own]) => checkReceivers(own, `notify.pagers.${team}`)),
    notify.heartbeat ? checkHeartbeat(notify.heartbeat, cluster.id, isDaemonReady) : [],
    forSlack?.checkSlack(slack!, userGroups) ?? [],
    discord ? checkDiscord(discord) : [],
    forOidc?.checkOidc(api.oidc!) ?? [],
    otel ? checkOtel(otel) : [],
  ]);
  return findings.flat().map((finding) => ({ ...finding, says: escapeText(finding.says, 500) }));
}
