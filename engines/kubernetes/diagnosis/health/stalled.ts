import { phrase } from '../../../../model/messages/language.ts';
import { templated } from '../../../../model/statement.ts';
import { minuteMs } from '../../../../model/time.ts';
import { kubeIdOf, objectRefOf } from '../../objects.ts';
import { formatNameList, formatObjectRef, type KubeCause, kubectlDescribeFix } from '../cause.ts';
import { firstValueAtFieldPath } from '../field-paths.ts';
import type { DiagnosisGraph } from '../graph.ts';
import type { KubeCustomResource } from '../snapshot.ts';
import { failingStatusCause, formatKubeStatusCondition, statusConditionsOf } from '../statuses.ts';

interface ProgressField {
  /** Matches `GROUP/KIND`. */
  readonly of: RegExp;
  /** A field that the operator sets once it has taken up the object. */
  readonly path: string;
  /** Values that the operator should leave by itself, without a back-off that the user chooses. */
  readonly passing?: RegExp;
}

const progressFields: readonly ProgressField[] = [
  {
    of: /^sparkoperator\.k8s\.io\/SparkApplication$/,
    path: 'status.applicationState.state',
    passing: /^(PENDING_RERUN|INVALIDATING|SUCCEEDING|RESUMING)$/,
  },
  { of: /^flink\.apache\.org\/Flink(Deployment|SessionJob)$/, path: 'status.reconciliationStatus.state' },
  {
    of: /^(kafka\.strimzi\.io\/Kafka(Connect|MirrorMaker2)?|keda\.sh\/Scaled(Object|Job)|serving\.knative\.dev\/Service)$/,
    path: 'status.conditions.type',
  },
];

const deadlineMinutes = 20;

/** What an object waits for its operator to move on from, and when anybody last wrote it. */
export function pendingReconciliationOf(object: KubeCustomResource): KubeCustomResource['pending'] {
  const field = progressFields.find(({ of }) => of.test(`${object.apiVersion.split('/')[0]}/${object.kind}`));
  if (field === undefined) return undefined;
  const value = firstValueAtFieldPath<string>(object, field.path);
  if (value && !field.passing?.test(value)) return undefined;
  const writes = (object.metadata.managedFields ?? []).flatMap(({ time }) => time ?? []).sort();
  // An old object may have entered a passing state a moment ago, so its age alone says nothing.
  const since = writes.at(-1) ?? (value ? undefined : object.metadata.creationTimestamp);
  return since === undefined ? undefined : { since, state: value ? `${field.path}=${value}` : null };
}

/** One cause for each kind, since an operator that is down stalls all of its objects. */
export function diagnoseStalledResources(graph: DiagnosisGraph, objects: readonly KubeCustomResource[]): KubeCause[] {
  const stalled = objects
    .filter(({ pending }) => graph.ageMs(pending?.since) > deadlineMinutes * minuteMs)
    .sort((a, b) => a.pending!.since.localeCompare(b.pending!.since));
  return [...Map.groupBy(stalled, ({ kind }) => kind).values()].map(([first, ...others]) =>
    stalledCause(graph, first!, others),
  );
}

function stalledCause(graph: DiagnosisGraph, object: KubeCustomResource, others: KubeCustomResource[]): KubeCause {
  const [ref, { state }] = [objectRefOf(object.kind, object), object.pending!];
  const lines = [state ?? '', ...statusConditionsOf(object).map(formatKubeStatusCondition)];
  const cause = failingStatusCause(graph, ref, object, 'NoProgress', lines);
  const also =
    others.length === 0 ? [] : [templated(phrase('Also stalled: {0}'), formatNameList(others.map(kubeIdOf)))];
  return {
    ...cause,
    summary:
      state === null
        ? templated(phrase('No operator has taken up {0} for over {1} min'), formatObjectRef(ref), deadlineMinutes)
        : templated(phrase('{0} has stayed at {1} for over {2} min'), formatObjectRef(ref), state, deadlineMinutes),
    evidence: [...cause.evidence, ...also],
    fix: {
      ...kubectlDescribeFix(ref),
      text: templated(phrase('Check that its operator runs and watches this namespace, and read the operator’s log')),
    },
  };
}
