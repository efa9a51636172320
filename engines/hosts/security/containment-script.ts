import { securityIdentifiers } from '../../../collectors/security/journal-events.ts';
import { type ContainmentKind, unitPattern } from '../../../model/security/containment-kinds.ts';
import type { FeatureScript, Verb } from '../feature.ts';
import { blockShared, blockState, blockVerbs } from './block-script.ts';
import { lockShared, lockState, lockVerbs } from './lock-script.ts';
import { throttleShared, throttleState, throttleVerbs } from './throttle-script.ts';

const parts = {
  block: { shared: blockShared, verbs: blockVerbs, state: blockState },
  throttle: { shared: throttleShared, verbs: throttleVerbs, state: throttleState },
  lock: { shared: lockShared, verbs: lockVerbs, state: lockState },
};

export type HostKind = Exclude<ContainmentKind, 'isolation'>;
export const hostKinds = Object.keys(parts) as readonly HostKind[];

export const stateSection = 'containment';

const protectedScript = `echo "account $(printenv SUDO_USER || id -un)"
{ ip -4 route; ip -6 route; } 2>/dev/null | awk '{ for (i = 1; i < NF; i++) if ($i == "via") print "infrastructure", $(i + 1) }' | sort -u
cat /etc/resolv.conf /run/systemd/resolve/resolv.conf 2>/dev/null | awk '$1 == "nameserver" { print "infrastructure", $2 }'`;

/** sudo's `PWD=` would be taken for a password, and its whole line be redacted. */
const evidenceVerb: Verb = {
  name: 'evidence',
  args: [],
  rest: { pattern: unitPattern },
  script: `[ $# -le 1 ] || refuse 'one unit at most'
echo '# journal'
journalctl -q -o short-iso --no-hostname -n 30 _UID=0 ${securityIdentifiers.map((one) => `SYSLOG_IDENTIFIER=${one}`).join(' ')} + _COMM=sudo |
  sed 's/PWD=[^;]*; //' | cut -c-1000 | tail -n 30
for unit; do echo "# journal of $unit"; journalctl -q -o short-iso --no-hostname -n 15 -u "$unit" | cut -c-1000 | tail -n 15; done
echo '# processes, by CPU'
ps -eww -o pid,ppid,user:12,pcpu,etime,unit:30,args --sort=-pcpu | tr -s ' ' | cut -c-1000 | head -n 31
echo '# connections and listening sockets'
ss -Htuanp | grep -v TIME-WAIT | tr -s ' ' | cut -c-1000 | head -n 40`,
};

/** A host on which nothing is enabled gets no verb and no section. */
export function containmentScript(enabled: readonly HostKind[]): FeatureScript {
  if (enabled.length === 0) return {};
  const chosen = enabled.map((kind) => parts[kind]);
  return {
    shared: chosen.map(({ shared }) => shared).join('\n'),
    verbs: [evidenceVerb, ...chosen.flatMap(({ verbs }) => verbs)],
    sections: [{ name: stateSection, script: [protectedScript, ...chosen.map(({ state }) => state), ':'].join('\n') }],
  };
}
