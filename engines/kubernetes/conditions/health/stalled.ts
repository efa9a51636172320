import { phrase } from '../../../../model/messages/language.ts';
import { templated } from '../../../../model/statement.ts';
import { minuteMs } from '../../../../model/time.ts';
import { homeostatAnnotationListOf, kubeIdOf, objectRefOf } from '../../objects.ts';
import { formatNameList, formatObjectRef, type KubeCause } from '../cause.ts';
import { firstValueAtFieldPath, locateFields } from '../field-paths.ts';
import type { DiagnosisGraph } from '../graph.ts';
import type { KubeCustomResource, PendingReconciliation } from '../snapshot.ts';
import { failingStatusCause, formatKubeStatusCondition, statusConditionsOf } from '../statuses.ts';
import { type OperatorProgressRule, operatorProgressRules } from './progress-rules.ts';
import { healthSignsOf, isResourceStoppedOnPurpose } from './signs.ts';

type Typed = Pick<KubeCustomResource, 'apiVersion' | 'kind'>;
type Wait = Omit<PendingReconciliation, 'rule' | 'deadlineMs'>;

const groupAndKindOf = ({ apiVersion, kind }: Typed): string => `${apiVersion.split('/')[0]}/${kind}`;

export const hasProgressRule = (type: Typed): boolean =>
  operatorProgressRules.some(({ of }) => of.test(groupAndKindOf(type)));

/** @param object the whole object, with its managed fields */
export function pendingReconciliationOf(object: KubeCustomResource): PendingReconciliation | undefined {
  for (const [index, rule] of operatorProgressRules.entries()) {
    const wait = rule.of.test(groupAndKindOf(object)) && !rule.unless?.(object) && waitOf(rule, object);
    if (wait && !isResourceStoppedOnPurpose(object))
      return { ...wait, rule: index, deadlineMs: rule.deadlineMinutes * minuteMs + (rule.backOffMs?.(object) || 0) };
  }
  return undefined;
}

function waitOf(rule: OperatorProgressRule, object: KubeCustomResource): Wait | null {
  const { managedFields = [], creationTimestamp, generation = 0 } = object.metadata;
  // An old object may have begun to wait a moment ago, so its age alone says nothing.
  const writtenAtMs = Math.max(0, ...managedFields.map(({ time }) => Date.parse(time ?? '') || 0)) || null;
  if (rule.takenUp && !firstValueAtFieldPath(object, rule.takenUp))
    return { waitsFor: 'status', states: [], step: '', sinceMs: writtenAtMs ?? Date.parse(creationTimestamp) };
  const observed = rule.observedGeneration?.(object);
  const signs = healthSignsOf(object, rule.passing);
  const counters = rule.counters ? locateFields(object, rule.counters).map(({ value }) => value) : [];
  const step = JSON.stringify([observed, signs.map(({ reason }) => reason), counters]);
  if (signs.length > 0) {
    // A condition keeps its time while counters move, so that time dates the wait only where there are none.
    const enteredAtMs = Math.max(...signs.map(({ condition }) => Date.parse(condition?.lastTransitionTime ?? '')));
    const sinceMs = (!rule.counters && enteredAtMs) || writtenAtMs;
    return { waitsFor: 'state', states: signs.map(({ line }) => line), step, sinceMs };
  }
  return typeof observed === 'number' && observed < generation
    ? { waitsFor: 'generation', states: [`${observed}`], step, sinceMs: writtenAtMs }
    : null;
}

/**
 * Dates a wait by what the previous listing showed. Times of writes mislead in both ways: an operator that retries keeps
 * writing, and removing a field leaves no time.
 */
export function withObservedWait(
  object: KubeCustomResource,
  before: KubeCustomResource | undefined,
  nowMs: number,
): KubeCustomResource {
  const { pending } = object;
  if (pending === undefined) return object;
  const earlier = before?.pending?.step === pending.step ? before.pending.sinceMs : null;
  const isNew = before !== undefined && (before.pending !== undefined || pending.waitsFor !== 'state');
  return { ...object, pending: { ...pending, sinceMs: earlier ?? (isNew ? nowMs : (pending.sinceMs ?? nowMs)) } };
}

export function isResourceStalled(graph: DiagnosisGraph, object: KubeCustomResource): boolean {
  const { pending } = object;
  // A dismissed object must not lead the report of its kind, or the others would be dismissed with it.
  if (pending?.sinceMs == null || homeostatAnnotationListOf(object, 'dismiss').includes('status-failing')) return false;
  const isOverdue = (atMs = 0) => graph.nowMs - atMs > pending.deadlineMs;
  return isOverdue(pending.sinceMs) && isOverdue(operatorProgressRules[pending.rule]!.progressedAtMs?.(graph, object));
}

/** One cause for each kind, since an operator that is down stalls all of its objects. An error of its own sets one apart. */
export function diagnoseStalledResources(graph: DiagnosisGraph, stalled: readonly KubeCustomResource[]): KubeCause[] {
  const ordered = stalled.toSorted((a, b) => a.pending!.sinceMs! - b.pending!.sinceMs!);
  const keyOf = (one: KubeCustomResource) =>
    `${groupAndKindOf(one)} ${firstValueAtFieldPath(one, 'status.error') ?? ''}`;
  return [...Map.groupBy(ordered, keyOf).values()].map(([first, ...others]) => stalledCause(graph, first!, others));
}

function summaryOf(object: KubeCustomResource) {
  const {
    waitsFor,
    states: [state = ''],
    deadlineMs,
  } = object.pending!;
  const [name, minutes] = [formatObjectRef(objectRefOf(object.kind, object)), Math.floor(deadlineMs / minuteMs)];
  switch (waitsFor) {
    case 'status':
      return templated(phrase('No operator has taken up {0} for over {1} min'), name, minutes);
    case 'state':
      return templated(phrase('{0} has stayed at {1} for over {2} min'), name, state, minutes);
    case 'generation':
      return templated(
        phrase('{0} is at generation {1}, but its operator has stayed at {2} for over {3} min'),
        name,
        `${object.metadata.generation}`,
        state,
        minutes,
      );
  }
}

function stalledCause(graph: DiagnosisGraph, object: KubeCustomResource, others: KubeCustomResource[]): KubeCause {
  const [ref, { states }] = [objectRefOf(object.kind, object), object.pending!];
  const summary = operatorProgressRules[object.pending!.rule]!.summary?.(graph, object);
  const lines = new Set([
    summary ? '' : (states[0] ?? ''),
    ...states,
    ...healthSignsOf(object, { 'status.error': /./ }).map(({ line }) => line),
    ...statusConditionsOf(object).map(formatKubeStatusCondition),
  ]);
  const cause = failingStatusCause(graph, ref, object, 'NoProgress', [...lines]);
  const also =
    others.length === 0 ? [] : [templated(phrase('Also stalled: {0}'), formatNameList(others.map(kubeIdOf)))];
  return {
    ...cause,
    summary: summary ?? summaryOf(object),
    evidence: [...cause.evidence, ...also],
    fix: {
      ...cause.fix,
      text: templated(phrase('Check that its operator runs and watches this namespace, and read the operator’s log')),
    },
  };
}
