import { securitySyslogIdentifiers } from '../../../collectors/security/journal-events.ts';
import type { ContainmentKind } from '../../../model/security/containment-kinds.ts';
import type { HostCommand, HostFeatureScript } from '../feature.ts';
import { ipBlockCommands, ipBlockShellFunctions, ipBlockStateScript } from './block-script.ts';
import { accountLockCommands, accountLockShellFunctions, accountLockStateScript } from './lock-script.ts';
import { cpuThrottleCommands, cpuThrottleShellFunctions, cpuThrottleStateScript } from './throttle-script.ts';

const parts = {
  block: { shared: ipBlockShellFunctions, commands: ipBlockCommands, state: ipBlockStateScript },
  throttle: { shared: cpuThrottleShellFunctions, commands: cpuThrottleCommands, state: cpuThrottleStateScript },
  lock: { shared: accountLockShellFunctions, commands: accountLockCommands, state: accountLockStateScript },
};

export type HostContainmentKind = Exclude<ContainmentKind, 'isolation'>;
export const hostContainmentKinds = Object.keys(parts) as readonly HostContainmentKind[];

export const containmentSectionName = 'containment';

const protectedScript = `echo "account $(printenv SUDO_USER || id -un)"
{ ip -4 route; ip -6 route; } 2>/dev/null | awk '{ for (i = 1; i < NF; i++) if ($i == "via") print "infrastructure", $(i + 1) }' | sort -u
cat /etc/resolv.conf /run/systemd/resolve/resolv.conf 2>/dev/null | awk '$1 == "nameserver" { print "infrastructure", $2 }'`;

/**
 * The host command that collects evidence: journal entries, processes and sockets. It strips sudo's `PWD=` field, which
 * redaction would mistake for a password. Arguments often hold secrets, so it names only programs.
 */
const evidenceCommand = (units: readonly string[]): HostCommand => ({
  name: 'evidence',
  access: {
    reads:
      'recent logins and account changes, the journal of a configured unit, sockets, and the names of sudo commands and of the busiest processes, without arguments',
  },
  args: [],
  rest: { oneOf: units },
  script: `[ $# -le 1 ] || refuse 'one unit at most'
echo '# journal'
journalctl -q -o short-iso --no-hostname -n 30 _UID=0 ${securitySyslogIdentifiers.map((one) => `SYSLOG_IDENTIFIER=${one}`).join(' ')} + _COMM=sudo |
  sed -E '/^ |[(]command continued[)]/d; s/PWD=[^;]*; //; s/(COMMAND=[^ ]*) .*/\\1/; s/ENV=.*COMMAND=/COMMAND=/' | cut -c-1000 | tail -n 30
for unit; do echo "# journal of $unit"; journalctl -q -o short-iso --no-hostname -n 15 -u "$unit" | cut -c-1000 | tail -n 15; done
echo '# processes, by CPU'
ps -eww -o pid,ppid,user:12,pcpu,etime,unit:30,comm --sort=-pcpu | tr -s ' ' | cut -c-1000 | head -n 31
echo '# connections and listening sockets'
ss -Htuanp | grep -v TIME-WAIT | tr -s ' ' | cut -c-1000 | head -n 40`,
});

/** Builds the containment part of a host's SSH forced command. Empty if no containment is enabled for the host. */
export function containmentScript(
  enabled: readonly HostContainmentKind[],
  units: readonly string[],
): HostFeatureScript {
  if (enabled.length === 0) return {};
  const chosen = enabled.map((kind) => parts[kind]);
  return {
    shared: chosen.map(({ shared }) => shared).join('\n'),
    commands: [evidenceCommand(units), ...chosen.flatMap(({ commands }) => commands)],
    sections: [
      {
        name: containmentSectionName,
        reads: "gateways, name servers, and the agent's own blocks, throttles and locks",
        script: [protectedScript, ...chosen.map(({ state }) => state), ':'].join('\n'),
      },
    ],
  };
}
