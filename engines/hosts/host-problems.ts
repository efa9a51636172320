import type { IntegrationCheckFinding } from '../../agent/integration.ts';
import type { Condition } from '../../model/conditions/condition.ts';
import { phrase, t } from '../../model/messages/language.ts';
import { templated, verbatimStatement } from '../../model/statement.ts';
import type { HostFailure, SshHost } from './feature.ts';
import { hostSetupOutdatedType, hostUnreachableType } from './system-settings.ts';

const runSetup = phrase('run the output of `homeostat hosts setup` on the host as root');

const fixes: Readonly<Record<HostFailure['kind'], string>> = {
  unreachable: phrase('check the network, the jump host and sshd'),
  'host-key': phrase('verify the fingerprint on the host itself, then put its key into known_hosts'),
  denied: runSetup,
  'no-command': runSetup,
  'no-ssh': phrase('install openssh-client, or use the image whose tag ends in -ssh'),
  malformed: phrase('check that the host runs systemd, and that its login scripts print nothing'),
};

export function hostConditions({ name, failure, isOutdated }: SshHost): Condition[] {
  const base = { explains: [], object: { kind: 'Host', namespace: null, name }, confidence: 1 };
  if (failure !== null) {
    const summary = templated(phrase('{0} is unreachable over SSH, so the state of its units is unknown'), name);
    const [type, fix] = [hostUnreachableType.id, { text: templated(fixes[failure.kind]) }];
    const [entity, evidence] = [{ kind: 'node', id: name } as const, [verbatimStatement(failure.message)]];
    return [{ ...base, type, key: `${type}/${name}`, entity, reason: failure.kind, summary, evidence, fix }];
  }
  if (!isOutdated) return [];
  const summary = templated(phrase('The forced command of {0} does not match the configuration'), name);
  const [type, fix] = [hostSetupOutdatedType.id, { text: templated(runSetup) }];
  // Report the outdated script on its own entity rather than on the host. Otherwise diagnosis would blame it for faults
  // in the host's services.
  const entity = { kind: 'resource', id: `forced-command/${name}` } as const;
  return [{ ...base, type, key: `${type}/${name}`, entity, reason: null, summary, evidence: [], fix, advisory: true }];
}

const namesMax = 5;

export const formatHostNames = (hosts: readonly SshHost[]): string =>
  hosts
    .slice(0, namesMax)
    .map(({ name }) => name)
    .join(', ') + (hosts.length > namesMax ? ` (+${hosts.length - namesMax})` : '');

/** Groups hosts that fail in the same way into one finding. */
export function hostFindings(hosts: readonly SshHost[]): IntegrationCheckFinding[] {
  const what = 'SSH';
  const failed = hosts.filter(({ failure }) => failure !== null);
  const failures = [...Map.groupBy(failed, ({ failure }) => failure!.message)].map(
    ([message, same]): IntegrationCheckFinding => ({
      result: 'FAIL',
      what,
      says: `${formatHostNames(same)}: ${message}`,
      fix: fixes[same[0]!.failure!.kind],
    }),
  );
  const outdated = hosts.filter(({ isOutdated }) => isOutdated);
  if (outdated.length > 0)
    failures.push({
      result: 'FAIL',
      what,
      says: `${formatHostNames(outdated)}: ${t`its forced command is outdated`}`,
      fix: runSetup,
    });
  const reachable = hosts.length - failed.length;
  const summary = t`${reachable} of ${hosts.length} reachable`;
  return reachable === 0 ? failures : [{ result: 'ok', what, says: summary, fix: null }, ...failures];
}
