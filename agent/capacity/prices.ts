import { type Cost, sumKnown } from '../../model/cost.ts';
import type { Learned } from './learned.ts';
import { Meter, type Sight } from './sight.ts';

/** An hour of one member. One without a limit counts as one core and one GiB. */
export function memberHour(sight: Sight, { cpuCores, memoryBytes }: Learned['size']): Cost {
  const [cores, gib] = [cpuCores ?? 1, (memoryBytes ?? 2 ** 30) / 2 ** 30];
  const rent = sumKnown(priced(sight, 'coreHour', cores), priced(sight, 'gibHour', gib));
  return hourOf(sight, rent, priced(sight, 'coreWatts', cores / 1_000));
}

export function nodeHour(sight: Sight, rent = priced(sight, 'nodeHour', 1)): Cost {
  return hourOf(sight, rent, priced(sight, 'nodeWatts', 1 / 1_000));
}

function hourOf(sight: Sight, rent: number | null, kWh: number | null): Cost {
  const { currency } = sight.policy.prices;
  return {
    currency,
    money: sumKnown(rent, priced(sight, 'kWh', kWh)),
    kWh,
    carbonGrams: priced(sight, 'carbonGramsPerKWh', kWh),
  };
}

function priced(
  sight: Sight,
  name: Exclude<keyof Sight['policy']['prices'], 'currency'>,
  amount: number | null,
): number | null {
  const said = sight.policy.prices[name];
  const price =
    typeof said === 'object'
      ? new Meter(sight).now({ kind: 'cluster', id: sight.agent.monitor.clusterId }, said.series)
      : said;
  return price == null || amount === null ? null : price * amount;
}
