import { addressBlockMsMax, addressesPerActionMax } from '../../../model/security/containment-kinds.ts';
import type { HostCommand, ScriptArgumentRule } from '../feature.ts';

const octet = '(25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])';
/**
 * Accepts only canonical IPv4 addresses, and global unicast or unique local IPv6. That excludes names, ranges, IPv6
 * loopback and mapped IPv4.
 */
const address: ScriptArgumentRule = {
  pattern: `${octet}([.]${octet}){3}|([23][0-9a-f]{3}|f[cd][0-9a-f]{2}):[0-9a-f:]{1,34}`,
};

/**
 * Holds one file per blocked address, containing the block's expiry time. The files survive an nftables flush or a
 * reboot, so the agent can detect that a block was lost.
 */
const folder = '/var/lib/homeostat/blocks';

const drops = (field: string) => `ip ${field} @blocked4 drop; ip6 ${field} @blocked6 drop;`;

/**
 * The nftables table that drops blocked addresses. The inbound chain uses the `prerouting` hook, so it also covers
 * forwarded traffic, such as to a container's published port.
 */
const table = `table inet homeostat {
  set blocked4 { type ipv4_addr; flags timeout; size 4096; }
  set blocked6 { type ipv6_addr; flags timeout; size 4096; }
  chain inbound { type filter hook prerouting priority -300; }
  chain outbound { type filter hook output priority -300; }
}
flush chain inet homeostat inbound
flush chain inet homeostat outbound
table inet homeostat {
  chain inbound { ${drops('saddr')} }
  chain outbound { ${drops('daddr')} }
}`;

/**
 * Shell functions for blocking IP addresses with nftables.
 * - `block_without` adds an address before deleting it, because deleting a missing element is an error.
 * - To renew a block, remove it and add it again, because `add` does not extend a timeout.
 */
export const ipBlockShellFunctions = `
block_element() { case $2 in *:*) block_set=blocked6 ;; *) block_set=blocked4 ;; esac; echo "$1 element inet homeostat $block_set { $2 $3 }"; }
block_without() { echo '${table}'; for one; do block_element add "$one" 'timeout 1s'; block_element delete "$one" ''; done; }
# Writes out every IPv6 address of its input, so that two spellings of one compare as equal.
block_spelled() {
  awk '/:/ {
    zeros = ":"; for (i = split($0, parts, /:+/) - ($0 ~ /^:/) - ($0 ~ /:$/); i < 8; i++) zeros = zeros "0:"
    sub(/::/, zeros); gsub(/^:|:$/, ""); n = split($0, parts, ":"); $0 = ""
    for (i = 1; i <= n; i++) { sub(/^0+/, "", parts[i]); $0 = $0 ":" parts[i] }
  } { print }'
}`;

export const ipBlockCommands: readonly HostCommand[] = [
  {
    name: 'block',
    access: {
      changes:
        "drops all traffic from and to addresses for up to a week, in the nftables table homeostat; never the agent's or the host's own",
    },
    args: [{ pattern: '[1-9][0-9]{0,5}' }, address],
    rest: address,
    script: `seconds=$1; shift
[ "$seconds" -le ${addressBlockMsMax / 1_000} ] || refuse 'a block lasts a week at most'
[ $# -le ${addressesPerActionMax} ] || refuse 'too many addresses'
agent=$(printenv SSH_CONNECTION | sed 's/ .*//; s/^::ffff://' | block_spelled)
[ -n "$agent" ] || refuse 'the address of the agent is unknown'
own=$(ip -o address | awk '{ sub("/.*", "", $4); print $4 }' | block_spelled)
for one; do
  case $one in 127.* | 0.* | 169.254.* | 22[4-9].* | 2[3-5][0-9].*) refuse "$one is a loopback or reserved address" ;; esac
  spelled=$(echo "$one" | block_spelled)
  [ "$spelled" != "$agent" ] || refuse "$one is the address of the agent"
  if echo "$own" | grep -qxF "$spelled"; then refuse "$one is an address of this host"; fi
done
{ block_without "$@"; for one; do block_element add "$one" "timeout $seconds"s; done; } | nft -f - || refuse 'nft failed'
mkdir -p ${folder}
find ${folder} -type f -mtime +7 -delete
for one; do echo $(($(date +%s) + seconds)) >"${folder}/$one"; done`,
  },
  {
    name: 'unblock',
    access: { changes: 'lifts such blocks' },
    args: [address],
    rest: address,
    script: `block_without "$@" | nft -f - || refuse 'nft failed'
for one; do rm -f "${folder}/$one"; done`,
  },
];

/**
 * Prints the IP addresses that the agent has blocked, newest first, and then the actual nftables table for comparison.
 * Blocks that expire within a second are left out.
 */
export const ipBlockStateScript = `
[ ! -d ${folder} ] || (cd ${folder} && ls -t | head -n 5000 | xargs -r awk -v now="$(date +%s)" '$1 > now + 1 { print "block", FILENAME }')
command -v nft >/dev/null || echo 'missing nft'
echo "nft $(nft -j list table inet homeostat 2>/dev/null)"`;
