import type { RevertScope } from '../../../model/changes/revertible-change.ts';
import { isPlainMap } from '../../../model/collections/plain-map.ts';
import type { Condition, ObjectRef } from '../../../model/conditions/condition.ts';
import { formatKubeFieldPath, valueAtPath } from '../paths.ts';
import { setsStrategy } from '../rollout/strategy.ts';
import type { KubeReconcilers } from '../sources/reconcilers.ts';
import type { KubeChangeHistory } from './change-history.ts';
import type { KubeChangeImpact, RecordedKubeChange } from './recorded.ts';

export const kubeWorkloadKinds: readonly string[] = ['Deployment', 'StatefulSet', 'DaemonSet'];

/** What is known of a cluster's changes, and of who would revert their undo. */
export interface KubeChangeSources {
  readonly history: KubeChangeHistory;
  readonly reconcilers: KubeReconcilers;
}

export const idOf = ({ namespace, name }: ObjectRef): string => `${namespace}/${name}`;
const unique = (ids: readonly string[]): string[] => [...new Set(ids)];

/**
 * Determines which workloads a revert of this change would affect, restart or scale.
 * @param conditions the faults attributed to the change
 */
export function kubeChangeImpactOf(
  recorded: RecordedKubeChange,
  conditions: readonly Condition[],
  { history, reconcilers }: KubeChangeSources,
): KubeChangeImpact {
  const { object } = recorded.change;
  const own = kubeWorkloadKinds.includes(object.kind) ? [idOf(object)] : [];
  const entities = conditions.flatMap(({ entity, explains }) => [entity, ...explains]);
  const affectedIds = unique([...own, ...entities.flatMap(({ kind, id }) => (kind === 'workload' ? id : []))]);
  const readers = object.kind === 'ConfigMap' ? readersOf(object, history) : [];
  // Restart nothing if the revert goes through a pull request. A restart before the merge would only reload the bad
  // value.
  const isProposed = reconcilers.wouldRevert(history.copyOf(object));
  const restarts = isProposed ? [] : readers.filter((reader) => affectedIds.includes(idOf(reader)));
  const scales = scalingOf(recorded, history);
  const scope = {
    workloadIds: unique([...affectedIds, ...readers.map(idOf), ...(scales ? [scales.workloadId] : [])]),
    affectedIds,
    rolledIds: own.length > 0 && rollsOut(recorded) ? own : restarts.map(idOf),
    ...(scales && { scales }),
  };
  return { conditionKeys: conditions.map(({ key }) => key), restarts, scope };
}

export const changesPodTemplate = ({ differences }: Pick<RecordedKubeChange, 'differences'>): boolean =>
  differences.some(({ at }) => at[0] === 'spec' && at[1] === 'template');

/** Another strategy, or the end of a pause, lets a held rollout go on. */
export const rollsOut = ({ edits }: RecordedKubeChange): boolean =>
  changesPodTemplate({ differences: edits }) || setsStrategy(edits) || edits.some(({ at }) => at[1] === 'paused');

/** The workloads that read a ConfigMap or a Secret. */
export function readersOf({ kind, namespace, name }: ObjectRef, history: KubeChangeHistory): ObjectRef[] {
  const reference = kind === 'Secret' ? /^secret(Ref|KeyRef)?$/ : /^configMap(Ref|KeyRef)?$/;
  const reads = (value: unknown): boolean =>
    typeof value === 'object' &&
    value !== null &&
    Object.entries(value).some(([field, inner]) =>
      reference.test(field) ? isPlainMap(inner) && (inner.name ?? inner.secretName) === name : reads(inner),
    );
  return history.mentioning(kubeWorkloadKinds, namespace, name).filter((reader) => reads(history.copyOf(reader)));
}

export function scalingOf(
  { change: { object }, edits }: RecordedKubeChange,
  history: KubeChangeHistory,
): RevertScope['scales'] {
  const isAutoscaler = object.kind === 'HorizontalPodAutoscaler';
  const count = edits.find(
    ({ at }) => formatKubeFieldPath(at) === (isAutoscaler ? 'spec.maxReplicas' : 'spec.replicas'),
  );
  if (count === undefined) return undefined;
  const name = isAutoscaler ? valueAtPath(history.copyOf(object), ['spec', 'scaleTargetRef', 'name']) : object.name;
  return {
    workloadId: `${object.namespace}/${name}`,
    before: Number(count.before ?? 1),
    after: Number(count.after ?? 1),
  };
}
