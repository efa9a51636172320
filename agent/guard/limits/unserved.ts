import { savesEvidence } from '../../../model/security/containment-kinds.ts';
import { indexInventory } from '../../monitor/inventory-index.ts';
import type { Judged } from '../guard-input.ts';

/**
 * Whether all that happens to a workload is its isolation, and it is known to carry no service: a pod that an intruder has
 * created, for one. That takes no capacity from anything, and ends no process.
 */
export function isolatesUnserved({ actions, facts }: Judged, workloadId: string): boolean {
  return (
    indexInventory(facts.inventory).workloads.get(workloadId)?.carriesNoService === true &&
    actions.every(({ name }) => name === 'instance.isolate' || savesEvidence(name))
  );
}
