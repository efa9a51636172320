import { encodeSeries, type Half, type SeriesRun, type Trace, type TraceCase } from '../trace.ts';
import { type Curve, Dice, day, hour, length, tabulate, traffic } from './curves.ts';
import { cadvisor, type Exported, exporters, kubelet } from './exporters.ts';
import { failingShapes, healthyShapes, type Resource, type Shape } from './shapes.ts';

export const seeds: Readonly<Record<Half, number>> = { development: 1, 'held-out': 2 };

const stepS = 60;
const leadMinS = 4 * 3600;

/** Standard deviation of the noise, as a share of the limit. */
const noiseOf: Readonly<Record<Resource, readonly [low: number, high: number]>> = {
  disk: [0.0003, 0.003],
  inodes: [0.0002, 0.002],
  pvc: [0.0003, 0.003],
  memory: [0.002, 0.012],
  descriptors: [0.002, 0.008],
  connections: [0.004, 0.012],
};

type Gap = readonly [from: number, to: number];

function gapsOf(dice: Dice, minutesMax: number): Gap[] {
  return dice.times(0, length, day, 9 * day).map((from) => [from, from + dice.whole(2, minutesMax)]);
}

function sample([name, labels, unit, value]: Exported, gaps: readonly Gap[], until: number): SeriesRun[] {
  const values = new Float64Array(until).map((_, minute) => value(minute));
  for (const [from, to] of gaps) values.fill(Number.NaN, from, to);
  return encodeSeries(name, labels, unit, values);
}

/** Adds noise, and a difference in size between replicas. */
function measured(share: Curve, resource: Resource, replica: number, dice: Dice): Curve {
  const [deviation, slow, fast] = [dice.between(...noiseOf[resource]), dice.drift(2 * hour), dice.drift(3)];
  const size = replica === 0 ? 1 : dice.between(0.97, 1.03);
  return tabulate((minute) => {
    const value = Math.max(0.01, size * share(minute) + 0.7 * deviation * (slow(minute) + fast(minute)));
    // Less headroom than this could round to none in a series, which would then be full before the label says so.
    return value > 0.999 ? 1 : value;
  });
}

function generateCase(shape: Shape, resource: Resource, index: number, dice: Dice, outages: readonly Gap[]): Trace {
  const service = `${resource}-${shape.name}-${index}`;
  const load = traffic(dice);
  const usage = shape.usage({ dice, load, end: dice.whole(8 * day, 12.8 * day) });
  const gaps = [...outages, ...gapsOf(dice, 25)];
  const sizeSeed = dice.whole(0, 2 ** 32);
  const replicas = Array.from({ length: shape.replicas ?? 1 }, (_, replica) => {
    const name = shape.replicas === undefined ? service : `${service}-${replica + 1}`;
    const address = `10.21.${index}.${replica + 1}`;
    const share = measured(usage.share, resource, replica, dice);
    const fullAt = Array.from({ length }, (_, minute) => share(minute)).indexOf(1);
    const subject = {
      deploys: [],
      restarts: [],
      cache: () => 0,
      load,
      ...usage,
      name,
      service,
      address,
      dice: new Dice(sizeSeed),
      share,
    };
    // The series end with the failure, because nothing after it is scored.
    const until = fullAt < 0 ? length : fullAt + 1;
    const series = exporters[resource](subject, resource).flatMap((exported) => sample(exported, gaps, until));
    const instances = series.flatMap(({ labels: { instance } }) => (instance?.startsWith(address) ? [instance] : []));
    return { series, entities: [...new Set([name, ...instances])], failsAt: fullAt < 0 ? [] : [fullAt * stepS] };
  });
  const failures = replicas.flatMap(({ entities, failsAt }) =>
    failsAt.flatMap((at) => entities.map((entity) => [entity, at] as const)),
  );
  const labelled: TraceCase = {
    name: service,
    entities: [...new Set([service, ...replicas.flatMap(({ entities }) => entities)])],
    failsAt: failures.length === 0 ? null : Math.min(...failures.map(([, at]) => at)),
    leadMin: leadMinS,
    ...(shape.replicas === undefined ? {} : { replicaFailsAt: Object.fromEntries(failures) }),
  };
  return { step: stepS, series: replicas.flatMap(({ series }) => series), cases: [labelled] };
}

/** Fourteen days of 25 failing and 25 healthy cases. A case fails when its noisy usage first reaches the limit. */
export function generateSlowTrace(seed: number): Trace {
  const dice = new Dice(seed);
  // While Prometheus itself is down, every series has a gap.
  const outages = gapsOf(dice, 90);
  const parts = [...failingShapes, ...healthyShapes]
    .flatMap((shape) => shape.resources.map((resource) => ({ shape, resource })))
    .map(({ shape, resource }, index) =>
      generateCase(shape, resource, index + 1, new Dice(dice.whole(0, 2 ** 32)), outages),
    );
  const shared = [cadvisor, kubelet].flatMap((target) => sample(['up', target, 1, () => 1], outages, length));
  return {
    step: stepS,
    series: [...shared, ...parts.flatMap(({ series }) => series)],
    cases: parts.flatMap(({ cases }) => cases),
  };
}
