import { t } from '../../model/messages/language.ts';
import { matchesHostSelector, type SshTarget } from './targets.ts';

type Host = Pick<SshTarget, 'name' | 'groups'>;

function matches(host: Host, pattern: string): boolean {
  const bare = pattern.replace(/^[!&]/, '');
  if (!bare.startsWith('~')) return matchesHostSelector(host, [bare]);
  return [host.name, ...host.groups].some((name) => new RegExp(`^(?:${bare.slice(1)})`).test(name));
}

/**
 * Builds the filter for `limit`, in Ansible's syntax: `!` excludes, `&` intersects and `~` starts a regular expression.
 * @throws Error for a pattern that matches nothing: a mistyped exclusion would otherwise include its hosts
 */
export function hostLimit(
  limit: readonly string[],
  hosts: readonly Host[],
  groups: readonly string[],
): (host: Host) => boolean {
  const patterns = limit.flatMap((one) => (/^[!&]?~/.test(one) ? one : one.split(/\s*[,:]\s*/).filter(Boolean)));
  const known = [...hosts, { name: 'localhost', groups }];
  const unmatched = patterns.find((pattern) => !known.some((host) => matches(host, pattern)));
  if (unmatched !== undefined) throw new Error(t`\`limit\` names ${unmatched}, which is not a host or group`);
  const {
    included,
    '&': required = [],
    '!': excluded = [],
  } = Object.groupBy(patterns, (one) => /^[!&]/.exec(one)?.[0] ?? 'included');
  return (host) => {
    const isMatch = (pattern: string) => matches(host, pattern);
    return (included?.some(isMatch) ?? true) && required.every(isMatch) && !excluded.some(isMatch);
  };
}
