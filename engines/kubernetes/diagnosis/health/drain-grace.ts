import type { ObjectRef } from '../../../../model/condition.ts';
import { hourMs, minuteMs } from '../../../../model/time.ts';
import { type KubeCondition, statusConditionOf } from '../../objects.ts';
import { firstValueAtFieldPath } from '../field-paths.ts';
import type { DiagnosisGraph } from '../graph.ts';

const unitMs: Record<string, number> = { h: hourMs, m: minuteMs, s: 1_000 };

/** How long after its deletion a Karpenter node may drain: its `terminationGracePeriod`, or until the drain ended. */
export function drainGraceMs(graph: DiagnosisGraph, { kind, name }: ObjectRef): number {
  if (kind !== 'Node' && kind !== 'NodeClaim') return 0;
  const path = kind === 'Node' ? 'status.nodeName' : 'metadata.name';
  const claim = graph.snapshot.custom.find(
    (one) => one.kind === 'NodeClaim' && one.metadata.deletionTimestamp && firstValueAtFieldPath(one, path) === name,
  );
  if (claim === undefined) return 0;
  const parts = [...`${claim.spec?.terminationGracePeriod}`.matchAll(/(\d{1,9})([hms])/g)];
  const graceMs = parts.reduce((sum, [, count, unit]) => sum + Number(count) * unitMs[unit!]!, 0);
  const drained = statusConditionOf(firstValueAtFieldPath<KubeCondition[]>(claim, 'status.conditions'), 'Drained');
  if (drained?.status !== 'True') return graceMs;
  const tookMs = Date.parse(drained.lastTransitionTime ?? '') - Date.parse(claim.metadata.deletionTimestamp!);
  return Math.min(graceMs, tookMs || 0);
}
