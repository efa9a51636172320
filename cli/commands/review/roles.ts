import { closestMatch } from '../../../config/closest-match.ts';
import type { Config } from '../../../config/config.ts';
import { setInYaml, withoutYamlComment } from '../../../config/edit-yaml.ts';
import { serviceIdOf } from '../../../daemon/discovery/join-scans.ts';
import { suggestRoles } from '../../../daemon/discovery/roles.ts';
import { surveySlis } from '../../../daemon/discovery/survey-slis.ts';
import type { ScannedStack } from '../../../daemon/drafts/profile/sample-programs.ts';
import { type WorkloadRole, workloadRoles } from '../../../model/cluster/membership.ts';
import { isStatelessRole } from '../../../model/cluster/stored-data.ts';
import { memoizeWeak } from '../../../model/collections/memoize.ts';
import { t } from '../../../model/messages/language.ts';
import { notFoundError, usageError } from '../../io.ts';
import { shortList } from '../../stack-text.ts';
import { readUserFile } from '../../user-file.ts';
import { writeConfig } from './replace-file.ts';
import type { Outcome, ReviewSession } from './session.ts';
import { signAccepted } from './signature.ts';

export interface RoleItem {
  readonly kind: 'role';
  readonly name: string;
  readonly state: 'draft';
  /** Its key under `roles`. */
  readonly service: string;
  readonly why: string;
}

const rolesOf = memoizeWeak(({ joined, stack }: ScannedStack) => {
  surveySlis(joined, []);
  return suggestRoles(joined, stack);
});

const keyOf = ({ roles = {} }: Config, { joined }: ScannedStack, id: string) =>
  Object.keys(roles).find((key) => serviceIdOf(joined, key) === id);

/** The services whose role only the owner can tell, also where the evidence does not support a guess of `init`. */
export const undecidedRoles = (config: Config, scanned: ScannedStack): RoleItem[] =>
  rolesOf(scanned).flatMap(({ id, name, role, why }) => {
    const key = keyOf(config, scanned, id);
    const waits =
      key === undefined ? role === null : config.guessedRoles?.includes(key) && !isStatelessRole(role ?? '');
    return waits ? { kind: 'role', name: `role:${key ?? name}`, state: 'draft', service: key ?? name, why } : [];
  });

/** The service that a flag names. */
export function serviceNamed({ joined, stack }: ScannedStack, name: string, flag: string) {
  const found = stack.services.find(({ id }) => id === serviceIdOf(joined, name));
  if (found) return found;
  const names = stack.services.map((service) => service.name);
  const near = closestMatch(name, names);
  const hint = near === null ? t`one of ${shortList(names, 30)}` : t`did you mean ${near}?`;
  throw notFoundError(flag, t`no service is named ${name}`, hint);
}

/** The values of `--role`, each with its key under `roles`. */
export async function rolesFromFlag(session: ReviewSession, pairs: readonly string[]) {
  const roles: { service: string; role: WorkloadRole }[] = [];
  for (const pair of pairs) {
    const [, name = '', given] = /^(.+)=(.*)$/.exec(pair) ?? [];
    const role = workloadRoles.find((known) => known === given);
    if (role === undefined)
      throw usageError(
        '--role',
        t`"${pair}" does not give a service a role`,
        t`write it like ${'web=worker'}; the roles are ${workloadRoles.join(', ')}`,
      );
    const [config, scanned] = [session.config(), await session.requireScan()];
    const { id, name: known } = serviceNamed(scanned, name, '--role');
    roles.push({ service: keyOf(config, scanned, id) ?? known, role });
  }
  return roles;
}

/** A role without a comment is the owner's word. */
export function setRole(session: ReviewSession, service: string, role: WorkloadRole): Outcome {
  const config = session.config();
  const written = readUserFile(config.file);
  const text = config.roles ? written : written.replace(/^# roles:$/m, 'roles:');
  writeConfig(session.io, withRole(text, service, role, config.guessedRoles?.includes(service) === true));
  return { ...signAccepted(session, `role:${service}`), notes: [t`${service} has the role ${role}.`] };
}

function withRole(text: string, service: string, role: WorkloadRole, isGuessed: boolean): string {
  // `init` has noted in a comment why it wrote no role.
  const rest = text.replace(/^roles:.*(\n {2}.*)*/m, (section) =>
    section
      .split('\n')
      .filter((line) => !line.startsWith(`  # ${service}: `))
      .join('\n'),
  );
  return setInYaml(isGuessed ? withoutYamlComment(rest, ['roles', service]) : rest, ['roles', service], role);
}
