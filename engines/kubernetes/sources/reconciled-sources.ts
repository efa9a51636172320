import type { ActionSource } from '../../../model/changes/field-source.ts';
import type { Workload } from '../../../model/inventory.ts';
import type { KubeObjects } from '../cluster-cache.ts';
import { actionsThatAskReconcilers, type KubeReconcilers } from './reconcilers.ts';

/** Says of each workload whose reconciler does not heal that only the next sync reverts an action. */
export function withReconciledSources(
  workloads: readonly Workload[],
  cluster: KubeObjects,
  reconcilers: KubeReconcilers,
): Workload[] {
  return workloads.map((workload) => {
    const { id, sources, autoscaler } = workload;
    const controller =
      sources?.some(({ reverts }) => reverts === 'at-once') &&
      (cluster.get('deployments', id) ?? cluster.get('statefulsets', id));
    if (!sources || !controller) return workload;
    const isOfController = ({ action }: ActionSource) =>
      actionsThatAskReconcilers.includes(action) && !(autoscaler && action === 'workload.scale');
    return {
      ...workload,
      sources: sources.map((source) => (isOfController(source) ? reconcilers.corrected(source, controller) : source)),
    };
  });
}
