import type { SecurityObservation } from '../../../model/observation.ts';
import type { HostFeatureContext, HostPollSection, HostPollSectionScript, SshHost } from '../feature.ts';
import { hostsSourceName } from '../source.ts';
import { isValidUnitName } from './containment-state.ts';
import type { UnitEntityResolver } from './unit-entity.ts';

/**
 * Reads CPU use from cgroups, because systemd reports none if accounting is off. A unit's use includes its child
 * cgroups.
 */
export const unitCpuUsageScript: HostPollSectionScript = {
  name: 'security-cpu',
  reads: 'names and CPU time of all units, and which of them timers start',
  script: String.raw`read -r uptime _ </proc/uptime; echo "uptime $uptime"
root=/sys/fs/cgroup; [ ! -d $root/unified ] || root=$root/unified
[ -e $root/cgroup.controllers ] || { echo 'cgroup v2 is not mounted'; exit 1; }
find $root -maxdepth 6 -type d \( -name '*.service' -o -name '*.scope' \) -prune -printf '%p/cpu.stat\0' 2>/dev/null |
  xargs -0r grep -sH '^usage_usec' | head -n 2000 | sed -E 's|.*/([^/]*)/cpu.stat:usage_usec|cpu \1|'
systemctl show --value -p Triggers '*.timer' | sed -n 's/^./job &/p'`,
};

/** Units that count as batch jobs in addition to those started by timers: schedulers and package managers. */
const jobUnit = /^(crond?|anacron|atd|unattended-upgrades|packagekit|apt-daily.*|homeostat-.*)\.service$/;

interface Reading {
  readonly uptimeS: number;
  readonly usedUs: ReadonlyMap<string, number>;
}

export function unitCpuUsagePollSection(
  { emit }: Pick<HostFeatureContext, 'emit'>,
  unitEntity: UnitEntityResolver,
): HostPollSection {
  const readings = new Map<SshHost, Reading>();
  return {
    name: unitCpuUsageScript.name,
    everyMs: 10_000,
    read(host, { code, lines }, observedAtMs) {
      if (code !== 0) throw new Error(lines.at(-1)?.slice(0, 300));
      const rows = lines.map((line) => line.split(' '));
      const units = rows.filter(
        ([key, unit = '', us = '']) => key === 'cpu' && isValidUnitName(unit) && /^\d{1,18}$/.test(us),
      );
      const jobs = new Set(rows.flatMap(([key, ...names]) => (key === 'job' ? names : [])));
      const now = { uptimeS: Number(rows[0]?.[1]), usedUs: new Map(units.map(([, unit, us]) => [unit!, Number(us)])) };
      const before = readings.get(host);
      readings.set(host, now);
      // Measure elapsed time by the host's uptime, so that poll latency does not distort CPU use. After a reboot the
      // result is negative, and the reading is skipped.
      const elapsedUs = 1e6 * (now.uptimeS - (before?.uptimeS ?? Number.NaN));
      if (before === undefined || !(elapsedUs > 0)) return;
      emit(
        [...now.usedUs].map(([unit, us]): SecurityObservation => {
          // The counter of a new or restarted unit starts at zero.
          const earlierUs = before.usedUs.get(unit) ?? 0;
          const cores = Math.min((us < earlierUs ? us : us - earlierUs) / elapsedUs, host.system?.cpuCores ?? 1);
          const event = { type: 'cpu-use', unit, cores, isJob: jobs.has(unit) || jobUnit.test(unit) } as const;
          return {
            kind: 'security',
            source: hostsSourceName,
            entity: unitEntity(host, unit),
            observedAtMs,
            proof: 'kernel',
            event,
          };
        }),
      );
    },
  };
}
