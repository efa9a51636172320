import { dayMs, minuteMs } from '../../../../model/time.ts';
import { objectRefOf } from '../../objects.ts';
import type { KubeCause } from '../cause.ts';
import { firstValueAtFieldPath } from '../field-paths.ts';
import type { DiagnosisGraph } from '../graph.ts';
import type { KubeCustomResource } from '../snapshot.ts';
import { failingStatusCause, hasStatusLasted, statusConditionsOf } from '../statuses.ts';
import { hasFailureReason, healthSummaryTests, soundsFailing, statesFailure } from './conventions.ts';
import { operatorHealthOf } from './operators.ts';
import { type HealthSign, healthSignOf, healthSignsOf, isResourceStoppedOnPurpose } from './signs.ts';
import { diagnoseStalledResources, isResourceStalled } from './stalled.ts';

function ownCause(graph: DiagnosisGraph, object: KubeCustomResource): KubeCause | null {
  const row = operatorHealthOf(object.apiVersion, object.kind);
  if (row?.run === 'build' || isResourceStoppedOnPurpose(object)) return null;
  if (graph.ageMs(firstValueAtFieldPath(object, 'status.finishedAt|completionTimestamp')) > dayMs) return null;
  // A field has no timestamp, and a new cluster is red until its first member is up.
  const isStarting = /^(ApplyingChanges|Progressing|Creating)$/.test(`${object.status?.phase}`);
  const hasLasted = ({ condition, line }: HealthSign) =>
    !object.pending?.states.includes(line) &&
    (condition
      ? hasStatusLasted(graph, object, condition)
      : graph.ageMs(object.metadata.creationTimestamp) > (isStarting ? 15 : 1) * minuteMs);
  const named = statusConditionsOf(object).filter(soundsFailing);
  const certain = [...healthSignsOf(object, row?.failing), ...named.filter(statesFailure).map(healthSignOf)].filter(
    hasLasted,
  );
  const others = [
    ...healthSignsOf(object, row?.impaired),
    ...named.map(healthSignOf),
    ...statusConditionsOf(object).filter(hasFailureReason).map(healthSignOf),
    ...healthSignsOf(object, healthSummaryTests),
  ];
  const signs = [...certain, ...others.filter(hasLasted)];
  if (signs.length === 0) return null;
  const lines = [...new Set(signs.map(({ line }) => line))];
  const cause = failingStatusCause(graph, objectRefOf(object.kind, object), object, signs[0]!.reason, lines);
  return certain.length > 0 && row?.run === undefined ? cause : { ...cause, isWarning: true };
}

const ownersMax = 8;

/** The failing custom resources. One whose owner fails too becomes evidence of the topmost such owner. */
export function diagnoseCustomResources(graph: DiagnosisGraph): KubeCause[] {
  const { custom } = graph.snapshot;
  const byUid = new Map(custom.map((one) => [one.metadata.uid, one]));
  const causes = new Map(custom.map((one) => [one, ownCause(graph, one)]));
  // A failure that the operator reports says more than a missed deadline, and that says more than a warning.
  const stalled = custom.filter(
    (one) => (!causes.get(one) || causes.get(one)!.isWarning) && isResourceStalled(graph, one),
  );
  for (const one of stalled) causes.delete(one);
  const topOf = (object: KubeCustomResource) => {
    let [top, current] = [object, object];
    for (let depth = 0; depth < ownersMax; depth++) {
      const [owner] = (current.metadata.ownerReferences ?? []).flatMap(({ uid }) => byUid.get(uid) ?? []);
      if (owner === undefined) break;
      if (causes.get(owner)) top = owner;
      current = owner;
    }
    return top;
  };
  const families = Map.groupBy(
    custom.filter((one) => causes.get(one)),
    topOf,
  );
  const failing = [...families].map(([top, members]) => {
    const { isWarning, ...cause } = causes.get(top)!;
    const owned = members.filter((one) => one !== top).map((one) => causes.get(one)!);
    return {
      ...cause,
      evidence: [...cause.evidence, ...owned.slice(0, 3).map(({ summary }) => summary)],
      ...(isWarning && owned.every((one) => one.isWarning) && { isWarning }),
    };
  });
  return [
    ...failing,
    ...diagnoseStalledResources(
      graph,
      stalled.filter((one) => topOf(one) === one || causes.get(topOf(one))!.isWarning),
    ),
  ];
}
