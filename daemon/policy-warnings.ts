import type { AgentState } from '../agent/agent-state.ts';
import { hasInventory } from '../agent/monitor/monitor.ts';
import { policyOfTeam } from '../agent/policy/domain-policy.ts';
import { unknownClusterNames } from '../agent/policy/lint/cluster-names.ts';
import { policyOfPlatform } from '../agent/policy/platform-policy.ts';
import type { Policy } from '../agent/policy/policy.ts';
import { lintPolicy } from '../agent/policy/policy-reader.ts';
import { memoizeWeak } from '../model/collections/memoize.ts';
import { currentDisplayLanguage, t } from '../model/messages/language.ts';
import type { Problem } from '../model/problem.ts';
import { escapeForDisplay } from '../model/text.ts';

const linesMax = 50;

/** What `status` says about the policies in force: lint findings, and names that match nothing in the cluster. */
export function policyWarningsOf({ guard, monitor }: Pick<AgentState, 'guard' | 'monitor'>): string[] {
  const inventory = hasInventory(monitor) ? monitor.inventory : null;
  const linesOf = (policy: Policy, within: typeof inventory) =>
    [...findingsOf(policy), ...(within === null ? [] : unknownClusterNames(withoutDowntimeGrants(policy), within))].map(
      ({ message, hint }) => `${message} (${hint})`,
    );
  const ofTeams = (inventory?.domains ?? []).flatMap((domain) => {
    const policy = policyOfTeam(guard.policy, domain);
    const owner = t`the policy of team ${domain.team} for ${domain.id}`;
    return 'code' in policy ? [] : linesOf(policy, inventory).map((line) => `${owner}: ${line}`);
  });
  // The platform's policy names things in other clusters too.
  const platform = policyOfPlatform(guard.policy, guard.platformLimits);
  const ofPlatform = platform === undefined || 'code' in platform ? [] : linesOf(platform, null);
  return [...linesOf(guard.policy, inventory), ...ofPlatform.map((line) => t`platform policy: ${line}`), ...ofTeams]
    .slice(0, linesMax)
    .map((line) => escapeForDisplay(line, 500));
}

/** A service is absent while it is replaced, and an absent name grants nothing. `doctor` still checks these names. */
const withoutDowntimeGrants = memoizeWeak(
  (policy: Policy): Policy => ({ ...policy, limits: { ...policy.limits, allowDowntime: undefined } }),
);

const findingsByLanguage = memoizeWeak((_policy: Policy) => new Map<string, readonly Problem[]>());

/** Front ends poll the status, so each policy is analysed once. */
function findingsOf(policy: Policy): readonly Problem[] {
  const [known, language] = [findingsByLanguage(policy), currentDisplayLanguage()];
  if (!known.has(language)) known.set(language, lintPolicy(policy, policy.name));
  return known.get(language)!;
}
