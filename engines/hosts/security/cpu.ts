import type { SecurityObservation } from '../../../model/observation.ts';
import type { FeatureContext, Host, Section, SectionScript } from '../feature.ts';
import { source } from '../source.ts';
import { isUnit } from './containment-state.ts';
import type { UnitEntity } from './unit-entity.ts';

/** From the cgroups, because systemd reports no CPU use where accounting is off. A unit counts with all that is below it. */
export const cpuScript: SectionScript = {
  name: 'security-cpu',
  script: String.raw`read -r uptime _ </proc/uptime; echo "uptime $uptime"
root=/sys/fs/cgroup; [ ! -d $root/unified ] || root=$root/unified
[ -e $root/cgroup.controllers ] || { echo 'cgroup v2 is not mounted'; exit 1; }
find $root -maxdepth 6 -type d \( -name '*.service' -o -name '*.scope' \) -prune -printf '%p/cpu.stat\0' 2>/dev/null |
  xargs -0r grep -sH '^usage_usec' | head -n 2000 | sed -E 's|.*/([^/]*)/cpu.stat:usage_usec|cpu \1|'
systemctl show --value -p Triggers '*.timer' | sed -n 's/^./job &/p'`,
};

/** Schedulers and package managers, beside what a timer starts. */
const jobUnit = /^(crond?|anacron|atd|unattended-upgrades|packagekit|apt-daily.*|homeostat-.*)\.service$/;

interface Reading {
  readonly uptimeS: number;
  readonly usedUs: ReadonlyMap<string, number>;
}

export function cpuSection({ emit }: Pick<FeatureContext, 'emit'>, unitEntity: UnitEntity): Section {
  const readings = new Map<Host, Reading>();
  return {
    name: cpuScript.name,
    everyMs: 10_000,
    read(host, { code, lines }, observedAtMs) {
      if (code !== 0) throw new Error(lines.at(-1)?.slice(0, 300));
      const rows = lines.map((line) => line.split(' '));
      const units = rows.filter(([key, unit = '', us = '']) => key === 'cpu' && isUnit(unit) && /^\d{1,18}$/.test(us));
      const jobs = new Set(rows.flatMap(([key, ...names]) => (key === 'job' ? names : [])));
      const now = { uptimeS: Number(rows[0]?.[1]), usedUs: new Map(units.map(([, unit, us]) => [unit!, Number(us)])) };
      const before = readings.get(host);
      readings.set(host, now);
      // The host's own clock, because a poll's delay would distort the mean. It is negative after a reboot.
      const elapsedUs = 1e6 * (now.uptimeS - (before?.uptimeS ?? Number.NaN));
      if (before === undefined || !(elapsedUs > 0)) return;
      emit(
        [...now.usedUs].map(([unit, us]): SecurityObservation => {
          // The count of a new or restarted unit began at zero.
          const earlierUs = before.usedUs.get(unit) ?? 0;
          const cores = Math.min((us < earlierUs ? us : us - earlierUs) / elapsedUs, host.system?.cpuCores ?? 1);
          const event = { type: 'cpu-use', unit, cores, isJob: jobs.has(unit) || jobUnit.test(unit) } as const;
          return { kind: 'security', source, entity: unitEntity(host, unit), observedAtMs, proof: 'kernel', event };
        }),
      );
    },
  };
}
