import type { ObjectRef } from '../../../../model/conditions/condition.ts';
import { goDurationMs } from '../../go-duration.ts';
import { type KubeCondition, statusConditionOf } from '../../objects.ts';
import { firstValueAtFieldPath } from '../field-paths.ts';
import type { DiagnosisGraph } from '../graph.ts';

/** How long after its deletion a Karpenter node may drain: its `terminationGracePeriod`, or until the drain ended. */
export function drainGraceMs(graph: DiagnosisGraph, { kind, name }: ObjectRef): number {
  if (kind !== 'Node' && kind !== 'NodeClaim') return 0;
  const path = kind === 'Node' ? 'status.nodeName' : 'metadata.name';
  const claim = graph.snapshot.custom.find(
    (one) => one.kind === 'NodeClaim' && one.metadata.deletionTimestamp && firstValueAtFieldPath(one, path) === name,
  );
  if (claim === undefined) return 0;
  const graceMs = goDurationMs(`${claim.spec?.terminationGracePeriod}`);
  const drained = statusConditionOf(firstValueAtFieldPath<KubeCondition[]>(claim, 'status.conditions'), 'Drained');
  if (drained?.status !== 'True') return graceMs;
  const tookMs = Date.parse(drained.lastTransitionTime ?? '') - Date.parse(claim.metadata.deletionTimestamp!);
  return Math.min(graceMs, tookMs || 0);
}
