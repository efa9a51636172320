import {
  type Curve,
  type Dice,
  day,
  every,
  hour,
  integral,
  latest,
  length,
  nightly,
  peakOf,
  ramp,
  rotated,
  tabulate,
} from './curves.ts';

export type Resource = 'disk' | 'inodes' | 'pvc' | 'memory' | 'descriptors' | 'connections';

/** The use of a resource, as a share of what is usable. It fails at 1. */
export interface Usage {
  readonly share: Curve;
  /** When a new version starts. By default there is none. */
  readonly deploys?: readonly number[];
  /** When the same version starts again. */
  readonly restarts?: readonly number[];
  /** Replaces the ordinary traffic. */
  readonly load?: Curve;
  /** Active page cache, as a share of the memory limit. */
  readonly cache?: Curve;
}

export interface Setting {
  readonly dice: Dice;
  readonly load: Curve;
  /** When a failing shape should run out. Noise moves the real time. */
  readonly end: number;
}

export interface Shape {
  readonly name: string;
  /** Each half has one case for each entry. */
  readonly resources: readonly Resource[];
  readonly replicas?: number;
  readonly usage: (setting: Setting) => Usage;
}

/** `base`, plus as much of `growth` as makes the sum first reach 1 by `end`. */
function filling(base: Curve, growth: Curve, end: number): Curve {
  const factor = 1 / peakOf((minute) => growth(minute) / (1 - base(minute)), end);
  return (minute) => base(minute) + factor * growth(minute);
}

/** `floor`, plus as much of `curve` as makes the sum peak at `peak`. */
function peaking(floor: number, peak: number, curve: Curve): Curve {
  const factor = (peak - floor) / peakOf(curve);
  return (minute) => floor + factor * curve(minute);
}

function level(dice: Dice, low: number, high: number): Curve {
  const value = dice.between(low, high);
  return () => value;
}

/** Growth at `rate`, with spells of some hours in which it is faster or slower. */
function uneven(dice: Dice, rate: Curve): Curve {
  const spell = dice.drift(18 * hour);
  return integral((minute) => rate(minute) * Math.exp(0.25 * spell(minute)));
}

/** Rises from 0 to 1 after each start. The first start was before the trace. */
const warmed = (starts: readonly number[], timeConstant: number): Curve =>
  tabulate((minute) => 1 - Math.exp(-(minute - latest(starts, minute, -2 * day)) / timeConstant));

/** What a process needs without any leak: it warms up after each start, and follows the load by `byLoad`. */
function footprint({ dice, load }: Setting, starts: readonly number[], byLoad = 0.02): Curve {
  const [size, warm] = [dice.between(0.15, 0.4), warmed(starts, dice.between(10, 60))];
  return (minute) => size * (0.6 + 0.4 * warm(minute)) + byLoad * load(minute);
}

/** A leak at `rate` that begins with the last deploy, `lead` before the end. */
function badDeploy(setting: Setting, lead: number, rate: Curve, byLoad?: number): Usage {
  const { dice, end } = setting;
  const onset = Math.round(end - lead);
  const deploys = [...dice.times(0, onset - 6 * hour, day, 4 * day), onset];
  const growth = uneven(dice, (minute) => (minute < onset ? 0 : rate(minute)));
  return { deploys, share: filling(footprint(setting, deploys, byLoad), growth, end) };
}

const steady: Curve = () => 1;

export const failingShapes: readonly Shape[] = [
  {
    name: 'steady-growth',
    resources: ['disk', 'inodes', 'pvc'],
    usage: ({ dice, load, end }) => ({ share: filling(level(dice, 0.25, 0.7), uneven(dice, load), end) }),
  },
  {
    name: 'growth-speeds-up',
    resources: ['disk', 'pvc'],
    usage({ dice, load, end }) {
      const [change, factor] = [end - dice.between(0.6, 3) * day, dice.between(4, 25)];
      const growth = uneven(dice, (minute) => load(minute) * (minute < change ? 1 : factor));
      return { share: filling(level(dice, 0.2, 0.55), growth, end) };
    },
  },
  {
    name: 'growth-under-rotation',
    resources: ['disk', 'inodes'],
    usage({ dice, load, end }) {
      const logs = rotated(load, every(day, dice.whole(0, 6 * hour)), day);
      const floor = dice.between(0.25, 0.5);
      return { share: filling(peaking(floor, floor + dice.between(0.08, 0.22), logs), uneven(dice, steady), end) };
    },
  },
  {
    name: 'growth-under-backups',
    resources: ['disk'],
    usage({ dice, load, end }) {
      const floor = dice.between(0.3, 0.5);
      return {
        share: filling(peaking(floor, floor + dice.between(0.1, 0.25), nightly(dice)), uneven(dice, load), end),
      };
    },
  },
  {
    name: 'rotation-stops',
    resources: ['disk', 'inodes'],
    usage({ dice, load, end }) {
      const rotations = every(day, dice.whole(0, 6 * hour), end - dice.between(2.5, 4) * day);
      return { share: filling(level(dice, 0.2, 0.5), rotated(load, rotations, day), end) };
    },
  },
  {
    name: 'dumps-pile-up',
    resources: ['pvc'],
    usage({ dice, end }) {
      const [period, duration] = [6 * hour * dice.whole(1, 5), dice.whole(10, 50)];
      const growth = uneven(dice, (minute) => (minute % period < duration ? 1 : 0));
      const share = filling(level(dice, 0.2, 0.5), growth, end - period);
      // A little more than the last dump that fits, so that the next one does not.
      return { share: (minute) => 0.985 * share(minute) };
    },
  },
  {
    name: 'refills-after-cleanup',
    resources: ['disk'],
    usage({ dice, load, end }) {
      const [written, cleanup] = [uneven(dice, load), end * dice.between(0.5, 0.7)];
      const freed = written(cleanup) * dice.between(0.3, 0.6);
      const growth: Curve = (minute) => written(minute) - (minute < cleanup ? 0 : freed);
      const scale = Math.max(1, (1.15 * written(cleanup)) / growth(end));
      const boosted: Curve = (minute) => growth(minute) * (1 + (scale - 1) * ramp(minute, cleanup, end - cleanup));
      return { share: filling(level(dice, 0.3, 0.5), boosted, end) };
    },
  },
  {
    name: 'compounding-growth',
    resources: ['pvc'],
    usage({ dice, end }) {
      const doubling = dice.between(1, 3) * day;
      return {
        share: filling(
          level(dice, 0.15, 0.5),
          uneven(dice, (minute) => 2 ** (minute / doubling)),
          end,
        ),
      };
    },
  },
  {
    name: 'leak-since-deploy',
    resources: ['memory', 'descriptors', 'connections'],
    usage: (setting) => badDeploy(setting, setting.dice.between(1.5, 6) * day, setting.load),
  },
  {
    name: 'leak-within-a-day',
    resources: ['memory', 'descriptors'],
    usage: (setting) => badDeploy(setting, setting.dice.between(12, 26) * hour, steady),
  },
  {
    name: 'leak-under-load-cycle',
    resources: ['memory', 'connections'],
    usage: (setting) => badDeploy(setting, setting.dice.between(3, 7) * day, steady, setting.dice.between(0.08, 0.16)),
  },
  {
    name: 'leak-in-replicas',
    resources: ['memory', 'descriptors'],
    replicas: 3,
    usage: (setting) => badDeploy(setting, setting.dice.between(1.5, 4) * day, setting.load),
  },
  {
    name: 'leak-hidden-by-deploys',
    resources: ['memory'],
    usage(setting) {
      const { dice, load, end } = setting;
      const deploys = dice.times(0, end - dice.between(3.5, 5) * day, 0.5 * day, 1.4 * day);
      return { deploys, share: filling(footprint(setting, deploys), rotated(load, deploys, day), end) };
    },
  },
  {
    name: 'leak-slows-down',
    resources: ['memory'],
    usage(setting) {
      const [lead, factor] = [setting.dice.between(3, 6) * day, setting.dice.between(0.25, 0.5)];
      return badDeploy(setting, lead, (minute) => (minute < setting.end - 0.6 * lead ? 1 : factor));
    },
  },
  {
    name: 'leak-at-each-reload',
    resources: ['descriptors'],
    usage(setting) {
      const period = hour * setting.dice.whole(1, 5);
      return badDeploy(setting, setting.dice.between(2, 6) * day, (minute) => (minute % period === 0 ? 1 : 0));
    },
  },
];

const releases = (dice: Dice): number[] => dice.times(0, length, day, 5 * day);

export const healthyShapes: readonly Shape[] = [
  {
    name: 'daily-rotation',
    resources: ['disk', 'inodes'],
    usage: ({ dice, load }) => ({
      share: peaking(
        dice.between(0.25, 0.55),
        dice.between(0.7, 0.9),
        rotated(load, every(day, dice.whole(0, 6 * hour)), day),
      ),
    }),
  },
  {
    name: 'weekly-cleanup',
    resources: ['disk'],
    usage: ({ dice, load }) => ({
      share: peaking(
        dice.between(0.2, 0.45),
        dice.between(0.65, 0.85),
        rotated(load, every(7 * day, dice.whole(2 * day, 6 * day)), day),
      ),
    }),
  },
  {
    name: 'nightly-job',
    resources: ['disk', 'pvc', 'memory', 'connections'],
    usage: ({ dice }) => ({ share: peaking(dice.between(0.25, 0.55), dice.between(0.72, 0.92), nightly(dice)) }),
  },
  {
    name: 'retention-sets-in',
    resources: ['pvc', 'inodes'],
    usage({ dice, load }) {
      const [written, retention] = [integral(load), dice.whole(3, 8) * day];
      const kept: Curve = (minute) => written(minute) - written(minute - (minute % (2 * hour)) - retention);
      return { share: peaking(dice.between(0.05, 0.25), dice.between(0.55, 0.8), kept) };
    },
  },
  {
    name: 'compaction',
    resources: ['pvc'],
    usage: ({ dice, load }) => ({
      share: peaking(
        dice.between(0.35, 0.5),
        dice.between(0.7, 0.85),
        rotated(load, dice.times(0, length, 5 * hour, 16 * hour), day),
      ),
    }),
  },
  {
    name: 'months-of-room',
    resources: ['disk'],
    usage({ dice, load }) {
      const floor = dice.between(0.45, 0.75);
      return { share: peaking(floor, floor + dice.between(0.015, 0.04), uneven(dice, load)) };
    },
  },
  {
    name: 'high-and-flat',
    resources: ['disk', 'memory'],
    usage({ dice, load }) {
      const floor = dice.between(0.8, 0.89);
      return { share: peaking(floor, floor + 0.02, load) };
    },
  },
  {
    name: 'one-import',
    resources: ['disk'],
    usage({ dice }) {
      const [at, duration] = [dice.between(3, 12) * day, dice.between(0.5, 4) * hour];
      return {
        share: peaking(dice.between(0.25, 0.45), dice.between(0.6, 0.8), (minute) => ramp(minute, at, duration)),
      };
    },
  },
  {
    name: 'follows-load',
    resources: ['memory', 'descriptors', 'connections'],
    usage({ dice, load }) {
      const deploys = releases(dice);
      const warm = warmed(deploys, 10);
      return {
        deploys,
        share: peaking(dice.between(0.08, 0.25), dice.between(0.7, 0.9), (minute) => load(minute) * warm(minute)),
      };
    },
  },
  {
    name: 'traffic-doubles',
    resources: ['memory', 'descriptors'],
    usage({ dice, load: ordinary }) {
      const [at, duration] = [dice.between(5, 10) * day, dice.between(0.3, 2) * day];
      const load: Curve = (minute) => ordinary(minute) * (1 + ramp(minute, at, duration));
      return { load, share: peaking(dice.between(0.1, 0.25), dice.between(0.7, 0.88), load) };
    },
  },
  {
    name: 'cache-warms',
    resources: ['memory', 'memory'],
    replicas: 2,
    usage({ dice }) {
      const [deploys, restarts] = [releases(dice), [dice.whole(day, length)]];
      const warm = warmed(
        [...deploys, ...restarts].sort((a, b) => a - b),
        dice.between(1, 9) * hour,
      );
      return { deploys, restarts, share: peaking(dice.between(0.12, 0.3), dice.between(0.65, 0.88), warm) };
    },
  },
  {
    name: 'larger-version',
    resources: ['memory'],
    usage(setting) {
      const deploys = releases(setting.dice);
      const [base, at, more] = [footprint(setting, deploys), latest(deploys, 10 * day), setting.dice.between(0.2, 0.4)];
      return { deploys, share: (minute) => base(minute) + more * ramp(minute, at, 30) };
    },
  },
  {
    name: 'page-cache',
    resources: ['memory'],
    usage(setting) {
      const restarts = setting.dice.times(0, length, 3 * day, 6 * day);
      const [share, written] = [
        footprint(setting, restarts),
        rotated(setting.load, restarts, setting.dice.between(1, 3) * day),
      ];
      return { restarts, share, cache: (minute) => Math.min(written(minute), 0.94 - share(minute)) };
    },
  },
  {
    name: 'workers-recycled',
    resources: ['memory', 'descriptors'],
    usage({ dice, load }) {
      const restarts = every(day, dice.whole(hour, 5 * hour));
      return {
        restarts,
        share: peaking(dice.between(0.15, 0.3), dice.between(0.5, 0.7), rotated(load, restarts, day)),
      };
    },
  },
];
