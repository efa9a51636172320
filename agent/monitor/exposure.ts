import type { ExposureRecord, OpenUpdate } from '../../model/patching/exposure.ts';
import { type HostPackages, patchUrgencies } from '../../model/patching/patch.ts';
import type { HostSecurityUpdateHistory } from '../knowledge/exposure.ts';

const repeatedAfterMs = 86_400_000;
/** Maximum CVEs listed per update. A few are enough to look it up, and a kernel update has hundreds. */
const cvesMax = 3;

/** Interval between checks for changed updates. Checking hundreds of hosts on every tick would be too slow. */
const comparedEveryMs = 30_000;

export interface PatchExposureTimer {
  dueAtMs: number;
}

export const createPatchExposureTimer = (): PatchExposureTimer => ({ dueAtMs: 0 });

/**
 * Returns a journal record for each host whose pending security updates have changed. This runs even if patching is
 * disabled.
 */
export function patchExposureRecords(
  watch: PatchExposureTimer,
  hosts: readonly HostPackages[],
  known: ReadonlyMap<string, HostSecurityUpdateHistory>,
  nowMs: number,
): ExposureRecord[] {
  if (hosts.length === 0 || nowMs < watch.dueAtMs) return [];
  watch.dueAtMs = nowMs + comparedEveryMs;
  return hosts.flatMap((host) => {
    const last = known.get(host.nodeId)?.last;
    const updates = openUpdates(host, last?.updates ?? []);
    const isKnown = last !== undefined && nowMs - last.atMs < repeatedAfterMs && isSame(last.updates, updates);
    return isKnown ? [] : { type: 'exposure', atMs: nowMs, nodeId: host.nodeId, updates };
  });
}

function isSame(before: readonly OpenUpdate[], now: readonly OpenUpdate[]): boolean {
  const keys = ['package', 'urgency', 'firstSeenAtMs', 'held', 'isInstalled'] as const;
  return (
    before.length === now.length && now.every((one, index) => keys.every((key) => one[key] === before[index]![key]))
  );
}

function openUpdates(host: HostPackages, before: readonly OpenUpdate[]): OpenUpdate[] {
  const earlier = new Map(before.map((one) => [one.package, one]));
  const bySource = Map.groupBy(
    host.updates.filter(({ security }) => security),
    ({ sourcePackage }) => sourcePackage,
  );
  const pending = [...bySource].map(
    ([name, all]): OpenUpdate => ({
      package: name,
      urgency: patchUrgencies.findLast((urgency) => all.some((one) => one.urgency === urgency))!,
      // A newer candidate version does not reset the age of the pending update.
      firstSeenAtMs: Math.min(
        earlier.get(name)?.firstSeenAtMs ?? Number.POSITIVE_INFINITY,
        ...all.map((one) => one.firstSeenAtMs),
      ),
      held: all.some(({ held }) => held),
      needsReboot: all.some(({ needsReboot }) => needsReboot),
      units: [...new Set(all.flatMap(({ units }) => units))],
      cves: [...new Set(all.flatMap(({ cves }) => cves))].slice(0, cvesMax),
      isInstalled: false,
    }),
  );
  const runsOldCode = ({ needsReboot, units }: OpenUpdate) =>
    (needsReboot && host.isRebootDue) || units.some((unit) => host.staleUnits.includes(unit));
  const installed = before.filter((one) => !bySource.has(one.package) && runsOldCode(one));
  return [...pending, ...installed.map((one) => ({ ...one, isInstalled: true }))].sort((a, b) =>
    a.package < b.package ? -1 : 1,
  );
}
