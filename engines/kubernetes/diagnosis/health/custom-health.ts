import { dayMs, minuteMs } from '../../../../model/time.ts';
import { type KubeCondition, objectRefOf } from '../../objects.ts';
import { type KubeCause, sanitizeKubeMessage } from '../cause.ts';
import { firstValueAtFieldPath, locateFields } from '../field-paths.ts';
import type { DiagnosisGraph } from '../graph.ts';
import type { KubeCustomResource } from '../snapshot.ts';
import {
  failingStatusCause,
  formatKubeStatusCondition,
  hasStatusLasted,
  isKubeObjectSuspended,
  statusConditionsOf,
} from '../statuses.ts';
import { hasFailureReason, healthSummaryTests, soundsFailing, statesFailure } from './conventions.ts';
import { type HealthTests, isHealthFieldPath, operatorHealthOf } from './operators.ts';
import { diagnoseStalledResources } from './stalled.ts';

/** One sign of health in an object's status. */
interface Sign {
  readonly reason: string;
  readonly line: string;
  readonly condition?: KubeCondition;
}

const signOf = (condition: KubeCondition): Sign => ({
  reason: condition.reason ?? condition.type,
  line: formatKubeStatusCondition(condition),
  condition,
});

function signsOf(object: KubeCustomResource, tests: HealthTests = {}): Sign[] {
  return Object.entries(tests).flatMap(([key, pattern]) => {
    if (!isHealthFieldPath(key))
      return statusConditionsOf(object)
        .filter(({ type, status, reason = '' }) => type === key && pattern.test(`${status} ${reason}`))
        .map(signOf);
    return locateFields(object, key)
      .filter(({ value }) => typeof value !== 'object' && pattern.test(String(value)))
      .map(({ path, value, parent }) => {
        const detail = firstValueAtFieldPath(parent, 'message|reason|error');
        const more = typeof detail === 'string' && detail !== value ? `: ${detail}` : '';
        return { reason: String(value), line: `${path}=${sanitizeKubeMessage(`${value}${more}`)}` };
      });
  });
}

const isStoppedOnPurpose = (object: KubeCustomResource): boolean =>
  Boolean(object.metadata.deletionTimestamp) ||
  isKubeObjectSuspended(object) ||
  signsOf(object, operatorHealthOf(object.apiVersion, object.kind)?.idle).length > 0;

function ownCause(graph: DiagnosisGraph, object: KubeCustomResource): KubeCause | null {
  const row = operatorHealthOf(object.apiVersion, object.kind);
  if (row?.run === 'build' || isStoppedOnPurpose(object)) return null;
  if (graph.ageMs(firstValueAtFieldPath(object, 'status.finishedAt|completionTimestamp')) > dayMs) return null;
  // A field has no timestamp, and a new cluster is red until its first member is up.
  const isStarting = /^(ApplyingChanges|Progressing|Creating)$/.test(`${object.status?.phase}`);
  const hasLasted = ({ condition }: Sign) =>
    condition
      ? hasStatusLasted(graph, object, condition)
      : graph.ageMs(object.metadata.creationTimestamp) > (isStarting ? 15 : 1) * minuteMs;
  const named = statusConditionsOf(object).filter(soundsFailing);
  const certain = [...signsOf(object, row?.failing), ...named.filter(statesFailure).map(signOf)].filter(hasLasted);
  const others = [
    ...signsOf(object, row?.impaired),
    ...named.map(signOf),
    ...statusConditionsOf(object).filter(hasFailureReason).map(signOf),
    ...signsOf(object, healthSummaryTests),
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
  const waiting = custom.filter((one) => one.pending && !causes.get(one) && !isStoppedOnPurpose(one));
  return [...failing, ...diagnoseStalledResources(graph, waiting)];
}
