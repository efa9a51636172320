import type { HostAddress } from './shapes.ts';

const hostAndPort = /(?<![\w.-])(?<host>[a-z0-9][a-z0-9.-]{0,200})(?::(?<port>\d{2,5})\b)?(?![\w-])/gi;
/**
 * Matches a host name without a port in common DNS and connection error messages, such as `lookup db` or `ENOTFOUND
 * db`.
 */
const namedHost =
  /\b(?:lookup|ENOTFOUND|EAI_AGAIN|resolve(?: host(?:name)?)?:?|host(?: ?name)?[=:]?|server at|bad address|UnknownHostException:|(?:connect(?:ing|ion)?|reach|waiting) (?:to|for)|can't find)\s*["']?([a-z0-9][a-z0-9.-]{0,200})/gi;

/** As in `cannot resolve the endpoint`. */
const proseWord = /^(the|an?|any|its|this|that|for|of|to|is|name|address|host|hostname|endpoint|failed)$/;

/** The hosts in a text: after `//` or `@`, before a port, or with a cluster suffix. */
function addressesIn(text: string): HostAddress[] {
  const found: HostAddress[] = [];
  for (const match of text.matchAll(hostAndPort)) {
    const { host = '', port } = match.groups!;
    const before = text.slice(Math.max(0, match.index - 2), match.index);
    const isLed = before === '//' || before.endsWith('@');
    const isHost = /^[a-z]|^\d+(\.\d+){3}$/i.test(host) && !text.slice(match.index + host.length).match(/^:[^\s/@]*@/);
    if (isHost && (isLed || port !== undefined || /\.svc\b|^\d+(\.\d+){3}$/.test(host)))
      found.push({ host: normalised(host), port: port === undefined ? null : Number(port) });
  }
  // A variable name such as `DB_SERVICE_HOST` refers to the Service `db`; the kubelet sets one for every Service.
  for (const [, name = ''] of text.matchAll(/\b([A-Z][A-Z0-9_]{0,62})_SERVICE_HOST\b/g))
    found.push({ host: name.toLowerCase().replaceAll('_', '-'), port: null });
  return found;
}

/** The addresses in an environment variable or ConfigMap key, whose whole value may be a bare host name. */
export function hostAddressesInConfigValue(name: string, value: string): HostAddress[] {
  const isSecret = /pass|pwd|secret|token|credential|key$/i.test(name) && !value.includes('://');
  if (isSecret) return [];
  const bare = /^(?:--?[\w.-]+=)?([a-z][a-z0-9-]{1,62}(?:\.[a-z0-9-]+)*)$/.exec(value.trim())?.[1];
  return bare === undefined ? addressesIn(value) : [{ host: bare, port: null }];
}

export function hostAddressesInLogLine(line: string): HostAddress[] {
  // In `connect to Redis at cache:6379`, the first name is the program's.
  const text = line.replace(/\bto \w+ (?=(?:server )?(?:at|on) ['"]?[a-z][\w.-]*:\d)/gi, '');
  const named = [...text.matchAll(namedHost)].map(([, host = '']) => ({ host: normalised(host), port: null }));
  return [...addressesIn(line), ...named.filter(({ host }) => !proseWord.test(host))];
}

const normalised = (host: string): string => host.toLowerCase().replace(/[.-]+$/, '');

/**
 * The Service that a host name would resolve to from a namespace, whether or not it exists; null for an external name.
 */
export function serviceNameOf(host: string, namespace: string): { name: string; namespace: string } | null {
  const inCluster = /^(.+)\.svc(?:\.|$)/.exec(host)?.[1];
  const labels = (inCluster ?? host).split('.');
  if (labels.length === 1) return { name: labels[0]!, namespace };
  if (inCluster === undefined && labels.length > 2) return null;
  return { name: labels.at(-2)!, namespace: labels.at(-1)! };
}

/** The domain after `.svc`, unless it is the default. The API does not say which one a cluster has. */
export const customClusterDomainOf = (host: string): string | undefined =>
  /\.svc\.(?!cluster\.local$)(.+)$/.exec(host)?.[1];
