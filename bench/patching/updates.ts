import type { PatchUrgency } from '../../model/patching/patch.ts';
import { dayMs, minuteMs } from '../../model/time.ts';
import type { PackageDefect, PackageRelease, PackageSpec, PackagesSpec } from '../../sim/cluster/package-spec.ts';
import { faultFreeDayScenario } from '../../sim/live.ts';
import { presetGatewaySpec } from '../../sim/presets/stream.ts';
import type { Scenario } from '../../sim/scenario.ts';
import { type RandomStream, RandomStreams } from '../../sim/twin/kernel/random.ts';

/** A Monday. */
export const firstDayMs = Date.UTC(2026, 0, 5);

const updatesPerSeed = 10;
const publishedWithinMs = 14 * dayMs;
const urgencyShares: readonly PatchUrgency[] = [
  'critical',
  'high',
  'high',
  'high',
  'medium',
  'medium',
  'medium',
  'low',
  'low',
  'low',
];
const all = ['broker', 'worker', 'gateway'];

/**
 * Ten updates of ten packages. Three need a reboot, including one kernel. Exactly one is bad; the seed selects its
 * defect.
 */
export function randomUpdates(seed: number): PackagesSpec {
  const random = new RandomStreams(seed).of('updates');
  const packages = Array.from({ length: updatesPerSeed }, (_, index): PackageSpec => {
    const name = index === 0 ? 'kernel' : `package-${index}`;
    // Workers use every package, so that any bad update can do harm.
    return { name, workloads: index < 6 ? all : ['worker'], needsReboot: index < 3, isKernel: index === 0 };
  });
  const [bad, urgencies] = [random.below(updatesPerSeed), [...urgencyShares]];
  const releases = packages.map(
    ({ name }, index): PackageRelease => ({
      package: name,
      version: 2,
      publishedAtMs: firstDayMs + random.below(publishedWithinMs / minuteMs) * minuteMs,
      urgency: urgencies.splice(random.below(urgencies.length), 1)[0]!,
      defect: index === bad ? drawDefect(seed, random) : null,
    }),
  );
  return { packages, releases };
}

function drawDefect(seed: number, random: RandomStream): PackageDefect {
  if (seed % 3 === 0) return { kind: 'crash', afterMs: Math.round(random.between(1_000, 20_000)) };
  // Workers are 38 % busy at night and 70 % at the peak: they keep up at first, and fall behind in the morning.
  if (seed % 3 === 1) return { kind: 'slow', factor: random.between(1.6, 2.4) };
  // A worker has 330 MiB to spare, so it is killed 20 to 60 min after the leak sets in.
  const bytesPerMs = (330 * 2 ** 20) / (random.between(20, 60) * minuteMs);
  return { kind: 'leak', afterMs: Math.round(random.between(20, 180) * minuteMs), bytesPerMs };
}

/** Six hosts in three zones with three brokers, six workers and two gateways, under a daily load. */
export function hostsScenario(packages: PackagesSpec): Scenario {
  const day = faultFreeDayScenario('stream-small');
  const workloads = day.cluster.workloads.map((one) =>
    one.role === 'gateway' ? { ...presetGatewaySpec('gateway', 'orders'), replicas: 2 } : one,
  );
  return { ...day, name: 'patching', cluster: { ...day.cluster, workloads, packages }, scrapeIntervalMs: 15_000 };
}
