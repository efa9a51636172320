import type { SecurityObservation } from '../../../model/observation.ts';
import type { HostCommand, HostFeatureContext, HostPollSection, HostPollSectionScript, SshHost } from '../feature.ts';
import { hostsSourceName } from '../source.ts';
import { parseNftTable } from './containment-state.ts';

/**
 * An nftables rule that counts bytes by destination. It counts only connections that the host opened, because large
 * replies to incoming clients are normal.
 */
const count = (family: string, set: string) =>
  `oifname != "lo" ct direction original update @${set} { ${family} daddr counter };`;

/**
 * Counts egress in an nftables table that drops nothing. Listing sockets would miss a connection that opens and closes
 * between two polls.
 */
export const installEgressCountersCommand: HostCommand = {
  name: 'count-egress',
  access: { changes: 'adds the nftables table homeostat_egress, which counts traffic and drops none' },
  args: [],
  script: `echo 'table inet homeostat_egress {}
delete table inet homeostat_egress
table inet homeostat_egress {
  set sent4 { type ipv4_addr; flags dynamic,timeout; timeout 10m; size 4096; }
  set sent6 { type ipv6_addr; flags dynamic,timeout; timeout 10m; size 4096; }
  chain outbound { type filter hook output priority 300; ${count('ip', 'sent4')} ${count('ip6', 'sent6')} }
}' | nft -f -`,
};

export const egressCountersScript: HostPollSectionScript = {
  name: 'security-egress',
  reads: 'bytes sent to each address',
  script: 'nft -j list table inet homeostat_egress 2>/dev/null || :',
};

export function egressCountersPollSection({
  emit,
  report,
}: Pick<HostFeatureContext, 'emit' | 'report'>): HostPollSection {
  const totals = new Map<SshHost, ReadonlyMap<string, number>>();
  const install = async (host: SshHost) => {
    const { code, lines } = await host.call(installEgressCountersCommand.name, [], AbortSignal.timeout(10_000));
    if (code !== 0) throw new Error(lines[0]?.slice(0, 300));
  };
  return {
    name: egressCountersScript.name,
    everyMs: 10_000,
    read(host, { lines }, observedAtMs) {
      const { elements = [], rules = [] } = parseNftTable(lines[0] ?? '') ?? {};
      const before = totals.get(host);
      const now = new Map(elements.map(({ address, counter }) => [address, counter?.bytes ?? 0]));
      totals.set(host, now);
      // Install the counter table if it is missing, as it is on first use and after a reboot or an nftables flush.
      if (rules.length === 0)
        install(host).catch(({ message }) => report(`${host.name}: egress cannot be counted: ${message}`));
      if (before === undefined) return;
      const entity = { kind: 'node', id: host.name } as const;
      emit(
        [...now].flatMap(([destination, total]): SecurityObservation[] => {
          const earlier = before.get(destination) ?? 0;
          const event = {
            type: 'egress',
            destination,
            bytes: total < earlier ? total : total - earlier,
            unit: null,
          } as const;
          return event.bytes > 0
            ? [{ kind: 'security', source: hostsSourceName, entity, observedAtMs, proof: 'kernel', event }]
            : [];
        }),
      );
    },
  };
}
