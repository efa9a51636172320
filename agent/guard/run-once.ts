import { isDataStore, workloadHoldsData } from '../../model/cluster/stored-data.ts';
import type { Inventory, Workload } from '../../model/inventory.ts';
import { phrase } from '../../model/messages/language.ts';
import { type Statement, templated } from '../../model/statement.ts';
import { indexInventory } from '../monitor/inventory-index.ts';
import type { ClusterFacts } from './facts.ts';

const surgeLabels = { container: 'homeostat.surge', pod: 'homeostat.dev/surge' };

const texts = {
  declared: phrase('the owner of {0} has declared that it must not run a second replica'),
  scheduler: phrase('a second replica of {0} would repeat its scheduled work; if it can run several, label it {1}'),
  data: phrase('{0} holds data, which a second replica would share or lack; if it can run several, label it {1}'),
};

/** The label by which an owner allows a second replica. */
export const surgeLabelFor = ({ domainId }: Workload): string =>
  `${surgeLabels[domainId === undefined ? 'container' : 'pod']}=true`;

/** Whether the owner allows a second replica, by a label or an autoscaler; undefined if they have not said. */
export function declaredSurgeOf(workload: Workload, inventory: Inventory): boolean | undefined {
  const marks = [workload, ...(indexInventory(inventory).instancesOfWorkload.get(workload.id) ?? [])].flatMap(
    ({ labels }) => Object.values(surgeLabels).map((label) => labels[label]),
  );
  if (marks.includes('false')) return false;
  return marks.includes('true') || (workload.autoscaler?.ceiling ?? 0) > 1 ? true : undefined;
}

export interface RunOnce {
  /** The owner has said so. Otherwise it follows from the workload's data or program. */
  readonly isDeclared: boolean;
  readonly why: Statement;
}

/** Why two replicas of a workload must not run at the same time; null if they may, or already do. */
export function mustRunOnce(
  workload: Workload,
  { inventory, ranSeveral }: Pick<ClusterFacts, 'inventory' | 'ranSeveral'>,
): RunOnce | null {
  const { id, desired } = workload;
  if (desired > 1) return null;
  const declared = declaredSurgeOf(workload, inventory);
  if (declared === false) return { isDeclared: true, why: templated(texts.declared, id) };
  if (declared || ranSeveral?.has(id) || !(workload.isSingleton || workloadHoldsData(workload))) return null;
  const text = workload.isSingleton ? texts.scheduler : texts.data;
  return { isDeclared: false, why: templated(text, id, surgeLabelFor(workload)) };
}

/** Whether the number of a workload's replicas is not the agent's to choose: it is a data store, or must run once. */
export const hasFixedReplicas = (
  workload: Workload | undefined,
  facts: Pick<ClusterFacts, 'inventory' | 'ranSeveral'>,
): boolean => workload === undefined || isDataStore(workload) || mustRunOnce(workload, facts) !== null;
