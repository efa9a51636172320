import { type Cost, sumIgnoringNulls } from '../../model/capacity/cost.ts';
import { type CapacityContext, CapacityMetricReader } from './capacity-context.ts';
import type { StoredWorkloadState } from './workload-state.ts';

/** Hourly cost of one replica. A replica without limits counts as one core and one GiB. */
export function replicaCostPerHour(
  context: CapacityContext,
  { cpuCores, memoryBytes }: StoredWorkloadState['size'],
): Cost {
  const [cores, gib] = [cpuCores ?? 1, (memoryBytes ?? 2 ** 30) / 2 ** 30];
  const rent = sumIgnoringNulls(priced(context, 'coreHour', cores), priced(context, 'gibHour', gib));
  return hourOf(context, rent, priced(context, 'coreWatts', cores / 1_000));
}

export const generalNodeRent = (context: CapacityContext): number | null => priced(context, 'nodeHour', 1);

/** @param rent of all the nodes together */
export function nodeCostPerHour(context: CapacityContext, rent = generalNodeRent(context), nodes = 1): Cost {
  return hourOf(context, rent, priced(context, 'nodeWatts', nodes / 1_000));
}

function hourOf(context: CapacityContext, rent: number | null, kWh: number | null): Cost {
  const { currency } = context.policy.prices;
  return {
    currency,
    money: sumIgnoringNulls(rent, priced(context, 'kWh', kWh)),
    kWh,
    carbonGrams: priced(context, 'carbonGramsPerKWh', kWh),
  };
}

function priced(
  context: CapacityContext,
  name: Exclude<keyof CapacityContext['policy']['prices'], 'currency'>,
  amount: number | null,
): number | null {
  const configured = context.policy.prices[name];
  const price =
    typeof configured === 'object'
      ? new CapacityMetricReader(context).now(
          { kind: 'cluster', id: context.agent.monitor.clusterId },
          configured.series,
        )
      : configured;
  return price == null || amount === null ? null : price * amount;
}
