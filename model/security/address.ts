/*
 * The prefix of IPv4-mapped IPv6 addresses. All addresses are compared as 128-bit numbers, so that a different notation
 * cannot bypass a rule.
 */

const mapped = 0xffffn << 32n;
const ipv4 = /^(?:(?:25[0-5]|2[0-4]\d|1\d\d|[1-9]?\d)(?:\.(?!$)|$)){4}$/;

function ipv4Bits(text: string): bigint | null {
  return ipv4.test(text) ? BigInt(text.split('.').reduce((sum, part) => sum * 256 + Number(part), 0)) : null;
}

function ipv6Bits(written: string): bigint | null {
  const text = written.replace(/%[\w.-]+$/, '').replace(/(?<=:)[\d.]+\.\d+$/, (tail) => {
    const bits = ipv4Bits(tail);
    return bits === null ? 'invalid' : `${(bits >> 16n).toString(16)}:${(bits & 0xffffn).toString(16)}`;
  });
  const [head = [], tail, ...more] = text.split('::').map((half) => (half === '' ? [] : half.split(':')));
  const missing = 8 - head.length - (tail?.length ?? 0);
  if (more.length > 0 || (tail === undefined ? missing !== 0 : missing < 1)) return null;
  const groups = [...head, ...Array<string>(missing).fill('0'), ...(tail ?? [])];
  if (!groups.every((group) => /^[\da-f]{1,4}$/i.test(group))) return null;
  return BigInt(`0x${groups.map((group) => group.padStart(4, '0')).join('')}`);
}

function bitsOf(text: string): bigint | null {
  if (text.length > 64) return null;
  if (text.includes(':')) return ipv6Bits(text);
  const bits = ipv4Bits(text);
  return bits === null ? null : mapped | bits;
}

/**
 * Formats an IP address canonically (RFC 5952). An IPv4-mapped address becomes plain IPv4. Null if the text is not an
 * IP address.
 */
export function canonicalIpAddress(text: string): string | null {
  if (ipv4.test(text)) return text;
  const bits = bitsOf(text);
  if (bits === null) return null;
  if (bits >> 32n === 0xffffn) return [24n, 16n, 8n, 0n].map((shift) => (bits >> shift) & 0xffn).join('.');
  const full = Array.from({ length: 8 }, (_, at) => ((bits >> BigInt(112 - 16 * at)) & 0xffffn).toString(16)).join(':');
  const [longest] = [...full.matchAll(/\b0(?::0)+\b/g)].sort((a, b) => b[0].length - a[0].length);
  if (longest === undefined) return full;
  return `${full.slice(0, Math.max(0, longest.index - 1))}::${full.slice(longest.index + longest[0].length + 1)}`;
}

function parseNetwork(text: string): { readonly bits: bigint; readonly hostBits: bigint } | null {
  const [address = '', prefix, ...more] = text.split('/');
  const bits = bitsOf(address);
  const width = address.includes(':') ? 128 : 32;
  if (bits === null || more.length > 0) return null;
  if (prefix !== undefined && !(/^\d{1,3}$/.test(prefix) && Number(prefix) <= width)) return null;
  return { bits, hostBits: BigInt(width - Number(prefix ?? width)) };
}

/** Whether a text is an IP address or a CIDR range. */
export function isIpAddressOrCidr(text: string): boolean {
  return parseNetwork(text) !== null;
}

function isInNetwork(address: string, network: string): boolean {
  const [bits, range] = [bitsOf(address), parseNetwork(network)];
  return bits !== null && range !== null && bits >> range.hostBits === range.bits >> range.hostBits;
}

const loopback = ['127.0.0.0/8', '::1'];
/** Unspecified, link-local, multicast and broadcast ranges. Blocking them would break the host's own networking. */
const reserved = ['0.0.0.0/8', '169.254.0.0/16', '224.0.0.0/3', '::', 'fe80::/10', 'ff00::/8'];

/** RFC 1918, shared address space (RFC 6598, which overlay networks use) and unique local addresses. */
export const privateNetworks = ['10.0.0.0/8', '172.16.0.0/12', '192.168.0.0/16', '100.64.0.0/10', 'fc00::/7'];

export type BlockExemption = 'not-an-address' | 'loopback' | 'reserved' | 'listed';

/**
 * Why an address must never be blocked, or null if it may be.
 * @param listed protected addresses and CIDR ranges: the policy's, the agent's own and the cluster members'
 */
export function addressBlockExemptionOf(address: string, listed: readonly string[] = []): BlockExemption | null {
  if (bitsOf(address) === null) return 'not-an-address';
  const isIn = (networks: readonly string[]) => networks.some((network) => isInNetwork(address, network));
  if (isIn(loopback)) return 'loopback';
  if (isIn(reserved)) return 'reserved';
  return isIn(listed) ? 'listed' : null;
}
