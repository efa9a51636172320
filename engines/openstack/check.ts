import type { IntegrationCheckFinding } from '../../agent/integration.ts';
import type { NodeGroup } from '../../model/capacity/node-group.ts';
import { t } from '../../model/messages/language.ts';
import type { NovaServer } from './nova.ts';
import type { KeystoneLogin } from './session.ts';

export function checkOpenStackLogin({ profile, token }: KeystoneLogin, minor: number): IntegrationCheckFinding[] {
  const roles = token.roles.map(({ name }) => name);
  const says = t`project ${token.project.name}, roles ${roles.join(', ')}, microversion 2.${minor}`;
  const findings: IntegrationCheckFinding[] = [{ result: 'ok', what: 'API', says, fix: null }];
  const warn = (text: string, fix: string) => findings.push({ result: 'WARN', what: 'API', says: text, fix });
  if (!roles.some((role) => /^_?(member|manager|admin)_?$/i.test(role)))
    warn(t`under Nova’s default policy, these roles cannot change servers`, t`grant the role member in the project`);
  if (profile.isInsecure) warn(t`certificates are verified, although the credentials turn that off`, t`set caFile`);
  return findings;
}

interface Facts {
  /** Names of the availability zones that Nova reports as usable. */
  readonly zones: readonly string[];
  readonly templateError: string | null;
  readonly servers: readonly NovaServer[];
}

export function checkOpenStackGroup(
  group: NodeGroup,
  { zones, templateError, servers }: Facts,
): IntegrationCheckFinding[] {
  const { id: what, desired, max, quotaLeft } = group;
  const findings: IntegrationCheckFinding[] = [];
  const add = (result: IntegrationCheckFinding['result'], says: string, fix: string | null) =>
    findings.push({ result, what, says, fix });
  add('ok', t`${desired} servers, at most ${max}`, null);
  if (templateError !== null) add('FAIL', templateError, t`correct the group’s template`);
  for (const zone of group.zones.filter((one) => !zones.includes(one)))
    add('FAIL', t`zone ${zone} is not available`, t`set template.zones to some of: ${zones.join(', ')}`);
  if (quotaLeft !== null && desired + quotaLeft < max!)
    add('WARN', t`the quota allows ${quotaLeft} more servers`, t`raise the project’s quota, or lower max`);
  if (servers.length > 0 && servers.every(({ host_status }) => host_status === undefined))
    add(
      'WARN',
      t`Nova does not show host_status, so a compute host that is down may go unnoticed`,
      t`allow the policy ${'os_compute_api:servers:show:host_status:unknown-only'} in Nova`,
    );
  return findings;
}
