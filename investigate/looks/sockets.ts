import { SocketAddress } from 'node:net';
import { t } from '../../model/messages/language.ts';
import { type LookTarget, linesOf, optionalStep, rowsOf, watchedPeerName } from './look-target.ts';
import { resolveNames } from './network-checks.ts';
import { outsideIdOf, settingAddressesOf } from './setting-addresses.ts';

export interface TcpSocket {
  readonly port: number;
  readonly peer: string;
  readonly peerPort: number;
  readonly state: string;
  /** Identifies the socket among a process's open files. */
  readonly inode: string | undefined;
}

const socketRow = /^ *\d+: \w+:(\w{4}) ([\dA-F]{8}|[\dA-F]{32}):(\w{4}) (\w\w) (?:(?:\S+ +){5}(\d+))?/;
/** Docker's DNS server listens on 127.0.0.11 in every container. */
const embeddedResolverRow = /^ *\d+: 0B00007F:/;
/** From the kernel's tcp_states.h. The other states end by themselves. */
const states: Readonly<Record<string, string>> = {
  '01': 'established',
  '02': 'connecting',
  '08': 'closed by the peer',
  '0A': 'listening',
};
const namesMax = 16;

/** The kernel prints each word of 32 bits in little-endian order. */
export function addressOf(hex: string): string {
  const bytes = Buffer.from(hex.replace(/^0{16}FFFF0000/, ''), 'hex').swap32();
  if (bytes.length === 4) return bytes.join('.');
  return new SocketAddress({ address: bytes.toString('hex').replace(/.{4}(?!$)/g, '$&:'), family: 'ipv6' }).address;
}

/** The container's listening ports, and its open TCP connections by direction. */
export async function socketsOf(target: LookTarget) {
  if (target.usesHostNetwork) throw new Error(t`it shares the network of its host`);
  const table = await linesOf(target, ['cat', '/proc/net/tcp', '/proc/net/tcp6'], /local_address/);
  const own = table.filter((line) => !embeddedResolverRow.test(line));
  const sockets = rowsOf(own, socketRow).flatMap(([port, peer = '', peerPort, code = '', inode]): TcpSocket[] => {
    const state = states[code];
    if (state === undefined) return [];
    return [{ port: Number(`0x${port}`), peer: addressOf(peer), peerPort: Number(`0x${peerPort}`), state, inode }];
  });
  const ports = new Set(sockets.filter(({ state }) => state === 'listening').map(({ port }) => port));
  const { inbound = [], outbound = [] } = Object.groupBy(sockets, ({ port, state }) =>
    state === 'listening' ? state : ports.has(port) ? 'inbound' : 'outbound',
  );
  return { ports: [...ports], inbound, outbound };
}

/**
 * Names the peer of each outbound connection. An outside service is recognized by an address in the container's
 * variables. Reading those takes the permission `reach`, and resolving their names takes `outside`.
 */
export async function calleeNames(target: LookTarget, outbound: readonly TcpSocket[]): Promise<string[]> {
  const unknown = outbound.filter(({ peer }) => watchedPeerName(target, peer) === undefined);
  const mayRead = unknown.length > 0 && target.allowed.includes('reach');
  const settings = mayRead ? (await optionalStep(settingAddressesOf(target))).value : undefined;
  const candidates = (settings?.addresses ?? [])
    .filter(({ host }) => watchedPeerName(target, host) === undefined)
    .filter(({ port }) => port === undefined || unknown.some(({ peerPort }) => peerPort === port))
    .slice(0, namesMax);
  const hosts = target.allowed.includes('outside') ? candidates.map(({ host }) => host) : [];
  const resolved = (await optionalStep(resolveNames(target, hosts))).value;
  return outbound.map(({ peer, peerPort }) => {
    const watched = watchedPeerName(target, peer);
    if (watched !== undefined) return `${watched} port ${peerPort}`;
    const possible = candidates.filter(({ port = peerPort }) => port === peerPort);
    const match = possible.find(({ host }) => host === peer || resolved?.get(host)?.includes(peer));
    if (match !== undefined) return outsideIdOf(match);
    // A name may resolve to other addresses each time, so an equal port is a hint too.
    const [only, ...others] = possible.filter(({ port }) => port !== undefined);
    return `an outside address on port ${peerPort}${only && others.length === 0 ? ` (perhaps ${outsideIdOf(only)})` : ''}`;
  });
}
