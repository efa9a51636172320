import type { Resources } from '../cluster/resources.ts';
import { addCosts, type Cost } from './cost.ts';

/** The machines of a node group that appeared for the agent's orders and still exist, with their total size. */
export interface BoughtNodes extends Resources {
  readonly machines: readonly string[];
  readonly costPerHour: Cost;
  /** The group's usual node when the first of them appeared, which `nodeHour` is taken to be the price of. */
  readonly usualSize: Resources | null;
  /** When the raised minimum was given back, and the group's size then. */
  readonly released?: { readonly atMs: number; readonly nodes: number };
}

/** What those machines amounted to over some time. */
export interface BoughtNodesTally {
  readonly nodeHours: number;
  readonly coreHours: number;
  readonly gibHours: number;
  readonly cost: Cost;
  /** The part of `cost` during which a machine ran nothing. */
  readonly idleCost: Cost;
}

export function addBoughtTallies(a?: BoughtNodesTally, b?: BoughtNodesTally): BoughtNodesTally | undefined {
  if (a === undefined || b === undefined) return a ?? b;
  return {
    nodeHours: a.nodeHours + b.nodeHours,
    coreHours: a.coreHours + b.coreHours,
    gibHours: a.gibHours + b.gibHours,
    cost: addCosts(a.cost, b.cost),
    idleCost: addCosts(a.idleCost, b.idleCost),
  };
}
