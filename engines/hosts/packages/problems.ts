import type { IntegrationCheckFinding } from '../../../agent/integration.ts';
import type { Condition, ConditionType } from '../../../model/conditions/condition.ts';
import { phrase, t } from '../../../model/messages/language.ts';
import type { HostPackages, VulnerabilityFeed } from '../../../model/patching/patch.ts';
import {
  describeReleaseLock,
  describeVulnerabilityFeed,
  isVulnerabilityFeedHealthy,
} from '../../../model/patching/patch-text.ts';
import { templated, verbatimStatement } from '../../../model/statement.ts';
import { formatHostNames } from '../host-problems.ts';
import type { HostPackageState } from './host-state.ts';
import { canInstallPackagesOn } from './script.ts';
import {
  installInterruptedType,
  type PackageSettings,
  packageListsUnavailableType,
  rollbackUndoneType,
} from './settings.ts';

interface Problem {
  readonly type: ConditionType;
  readonly summary: string;
  readonly detail: string;
  /** The line of `doctor` for the hosts that share it. */
  readonly says: (hosts: string) => string;
  readonly fix: string;
}

function problemsOf({ host, error, status, current }: HostPackageState): Problem[] {
  const unknown = host.isReachable ? (error ?? status?.refreshError ?? current?.error) : null;
  const problems: Problem[] = [];
  if (unknown) {
    const summary = phrase('The package lists of {0} cannot be refreshed or read, so updates may be missing');
    const fix = phrase('check the mirror with `apt-get update` or `dnf makecache` on the host');
    problems.push({
      type: packageListsUnavailableType,
      summary,
      detail: unknown,
      fix,
      says: (names) => t`${names}: updates may be missing: ${unknown}`,
    });
  }
  if (current?.interrupted.length) {
    const summary = phrase('Packages of {0} are half installed, which blocks every patch');
    const fix = phrase('run `dpkg --configure -a`, or `dnf check`, on the host');
    const detail = current.interrupted.slice(0, 20).join(', ');
    const says = (names: string) => t`${names}: an installation was interrupted: ${detail}`;
    problems.push({ type: installInterruptedType, summary, detail, fix, says });
  }
  // Without another updater, an operator installed it on purpose.
  if (current?.reinstalled.length && current.caveats.otherUpdaters?.length) {
    const summary = phrase('Versions that were rolled back on {0} are installed again, probably by its own updater');
    const fix = phrase(
      'turn off the timer that `homeostat doctor` names, and check the services; the old packages are in /var/lib/homeostat/packages/files',
    );
    const detail = current.reinstalled
      .slice(0, 20)
      .map((one) => `${one.package}=${one.version}`)
      .join(', ');
    const says = (names: string) => t`${names}: rolled back, but installed again: ${detail}`;
    problems.push({ type: rollbackUndoneType, summary, detail, fix, says });
  }
  return problems;
}

export function packageConditions(state: HostPackageState): Condition[] {
  const { name } = state.host;
  return problemsOf(state).map(({ type, summary, detail, fix }) => ({
    type: type.id,
    key: `${type.id}/${name}`,
    // Report the package problem on its own entity rather than on the host. Otherwise diagnosis would blame it for
    // faults in the host's services.
    entity: { kind: 'resource', id: `packages/${name}` },
    explains: [],
    object: { kind: 'Host', namespace: null, name },
    reason: null,
    summary: templated(summary, name),
    evidence: [verbatimStatement(detail)],
    fix: { text: templated(fix) },
    confidence: 1,
    advisory: true,
  }));
}

/** Settings of a host that `doctor` warns of. They may be deliberate, so they open no incident. */
function warningsOf(
  { host, current }: HostPackageState,
  settings: PackageSettings,
): Omit<Problem, 'type' | 'summary'>[] {
  const { otherUpdaters = [], releaseLock } = current?.caveats ?? {};
  // Where the agent only lists updates, the other updater is what keeps the host patched.
  const warnings = (canInstallPackagesOn(settings, host) ? otherUpdaters : []).map((timer) => ({
    detail: timer,
    says: (names: string) => t`${names}: ${timer} installs updates too, without a canary, and would undo a rollback`,
    fix: t`once rollouts patch these hosts, run \`systemctl disable --now ${timer}\` on them`,
  }));
  if (releaseLock === undefined) return warnings;
  const detail = describeReleaseLock(releaseLock);
  const fix = t`change ${releaseLock.setting} on the host; see docs/reference/rules/vulnerabilities.md`;
  return [...warnings, { detail, says: (names) => t`${names}: updates may be missing: ${detail}`, fix }];
}

export function packageFindings(
  settings: PackageSettings,
  states: readonly HostPackageState[],
  hosts: readonly HostPackages[],
): IntegrationCheckFinding[] {
  const what = phrase('packages');
  const all = states.flatMap((state) =>
    [...problemsOf(state), ...warningsOf(state, settings)].map((one) => ({ ...one, host: state.host })),
  );
  const problems = [...Map.groupBy(all, ({ detail }) => detail).values()].map((same): IntegrationCheckFinding => {
    const { says, fix } = same[0]!;
    return { result: 'WARN', what, says: says(formatHostNames(same.map(({ host }) => host))), fix };
  });
  const updates = hosts.flatMap((one) => one.updates);
  const security = updates.filter((one) => one.security).length;
  const message = t`pending updates: ${updates.length}, for security: ${security}, hosts read: ${hosts.length}`;
  return hosts.length === 0 ? problems : [{ result: 'ok', what, says: message, fix: null }, ...problems];
}

export const vulnerabilityFeedFindings = (
  feeds: readonly VulnerabilityFeed[],
  nowMs: number,
): IntegrationCheckFinding[] =>
  feeds.map((feed) => ({
    result: isVulnerabilityFeedHealthy(feed) ? 'ok' : 'WARN',
    what: phrase('vulnerability feed'),
    says: describeVulnerabilityFeed(feed, nowMs),
    fix: isVulnerabilityFeedHealthy(feed) ? null : t`update the feed, or correct \`packages.feeds.${feed.kind}\``,
  }));
