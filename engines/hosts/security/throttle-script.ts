import { systemdUnitNamePattern } from '../../../model/security/containment-kinds.ts';
import type { HostCommand } from '../feature.ts';

/**
 * Holds one file per throttled unit, with its previous and its new CPU quota. A reboot clears both these files and the
 * throttles.
 */
const folder = '/run/homeostat/throttled';
const unit = { pattern: systemdUnitNamePattern };

/**
 * Units that must never be CPU-throttled. The first group is needed to reach the host. The second is containers and
 * container engines, because this integration cannot tell whether slowing them would break a quorum.
 */
const neverThrottled = [
  ...['ssh.service', 'sshd.service', 'ssh@*', 'sshd@*', 'init.scope', 'systemd-*', 'dbus*', 'homeostat*'],
  ...['docker*', 'containerd*', 'cri-*', 'crio*', 'libpod-*', 'kubelet*', 'k3s*'],
];

/**
 * Defines `throttle_quota`, which prints a unit's CPU quota as a percentage. systemd accepts a quota as a percentage,
 * but reports it as time per second, such as `50ms`.
 */
export const cpuThrottleShellFunctions = String.raw`
throttle_quota() {
  systemctl show --value -p CPUQuotaPerSecUSec "$1" | awk '{
    for (i = 1; i <= NF; i++) s += $i * ($i ~ /us$/ ? 1e-6 : $i ~ /ms$/ ? 1e-3 : $i ~ /min$/ ? 60 : 1)
    if ($1 == "infinity") print "none"; else printf "%g\n", s * 100 }'
}`;

export const cpuThrottleCommands: readonly HostCommand[] = [
  {
    name: 'throttle',
    access: {
      changes:
        'lowers the CPU quota of any running unit until the next boot, except SSH, systemd, D-Bus and containers',
    },
    args: [unit, { pattern: '[1-9][0-9]?|100' }],
    script: `case $1 in ${neverThrottled.join(' | ')}) refuse "$1 is never throttled" ;; esac
if grep -qF "/$1" /proc/self/cgroup; then refuse "$1 runs the session of the agent"; fi
systemctl -q is-active "$1" || refuse "$1 is not running"
[ "$(systemctl show --value -p Id "$1")" = "$1" ] || refuse "$1 is an alias"
now=$(throttle_quota "$1")
[ "$now" = none ] || awk "BEGIN { exit !($now >= $2) }" || refuse "$1 already has a lower quota"
before=$now
[ ! -e "${folder}/$1" ] || read -r before _ <"${folder}/$1"
mkdir -p ${folder} && echo "$before $2" >"${folder}/$1" || refuse 'its quota cannot be saved'
systemctl set-property --runtime "$1" "CPUQuota=$2%"`,
  },
  {
    name: 'unthrottle',
    access: { changes: 'restores the quota of a unit that it throttled' },
    args: [unit],
    script: `[ -e "${folder}/$1" ] || exit 0
read -r before set <"${folder}/$1"
[ "$before" = none ] && quota= || quota=$before%
# A quota that somebody else has set since stays.
if [ "$(throttle_quota "$1")" = "$set" ]; then systemctl set-property --runtime "$1" "CPUQuota=$quota" || exit; fi
rm "${folder}/$1"`,
  },
];

/**
 * Prints `throttle UNIT PERCENT QUOTA PERIOD` for each throttled unit that is still loaded. PERCENT is what the agent
 * set. QUOTA and PERIOD are the actual cgroup values (v2 or v1).
 */
export const cpuThrottleStateScript = `
[ ! -d ${folder} ] || for unit in $(ls -t ${folder}); do
  [ "$(systemctl show --value -p LoadState "$unit")" = loaded ] || continue
  read -r _ set <"${folder}/$unit"
  group=$(systemctl show --value -p ControlGroup "$unit")
  if [ -z "$group" ]; then kernel="$(throttle_quota "$unit") 100"
  else kernel=$(cat "/sys/fs/cgroup$group/cpu.max" "/sys/fs/cgroup/cpu$group/cpu.cfs_quota_us" "/sys/fs/cgroup/cpu$group/cpu.cfs_period_us" 2>/dev/null)
  fi
  echo throttle "$unit" "$set" $kernel
done`;
