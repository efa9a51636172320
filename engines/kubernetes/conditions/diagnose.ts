import type { Condition } from '../../../model/conditions/condition.ts';
import { phrase } from '../../../model/messages/language.ts';
import { renderStatement } from '../../../model/messages/render-statement.ts';
import type { EarlyWarning } from '../../../model/prediction/warning.ts';
import { templated } from '../../../model/statement.ts';
import { kubeCollectionNames, kubeCollections } from '../collections.ts';
import { type HorizontalPodAutoscaler, homeostatAnnotationListOf, objectRefOf } from '../objects.ts';
import { gateAdvice } from './advice/gate.ts';
import { diagnoseHorizontalPodAutoscaler } from './autoscalers.ts';
import { workloadSeverityOf } from './availability.ts';
import {
  causeConfidenceByEvidence,
  fieldEvidenceLine,
  formatNameList,
  formatObjectRef,
  type KubeCause,
  kubectlDescribeFix,
  kubeEventEvidenceLines,
} from './cause.ts';
import { changePrecedingFault } from './changes.ts';
import type { DiagnosisGraph } from './graph.ts';
import { diagnoseCustomResources } from './health/custom-health.ts';
import { blockedEvictionCauses } from './progress/shared-pods.ts';
import { diagnoseUnreachableBackend, serviceRoutingResources } from './routes.ts';
import { diagnoseKubeService } from './services.ts';
import type { CachedKubeObject, DiagnosedService } from './shapes.ts';
import {
  diagnoseFailingStatus,
  diagnoseRepeatedWarningEvents,
  diagnoseStuckDeletion,
  formatKubeStatusCondition,
  statusConditionsOf,
} from './statuses.ts';
import { userLogConditions } from './user-log-causes.ts';
import { diagnoseKubeWorkload } from './workload-causes.ts';
import {
  type DiagnosedWorkload,
  idOfObjectRef,
  resourceEntityOf,
  rolloutBlockingFields,
  workloadEntitiesOf,
} from './workloads.ts';

interface Found {
  readonly cause: KubeCause;
  /** The affected workload. */
  readonly workload?: DiagnosedWorkload;
}

/**
 * Objects younger than this are not diagnosed. Manifests are applied one at a time, so what a new object refers to may
 * not exist yet.
 */
const settledAfterMs = 30_000;
const limits = { conditions: 500, warnings: 50, evidence: 10 } as const;

/** Every fault in the cluster with its explanation, most severe first. Each faulty object yields one condition. */
export function diagnoseKubernetes(graph: DiagnosisGraph): Condition[] {
  const found = allFound(graph).filter(({ cause }) => !cause.isWarning);
  const byObject = Map.groupBy(found, ({ cause }) => idOfObjectRef(cause.object));
  const declared = declaredConditions(graph);
  const conditions = [...byObject]
    .filter(
      ([key, [first]]) =>
        first!.cause.type !== 'status-failing' || !declared.some(({ object }) => idOfObjectRef(object) === key),
    )
    .map(([key, same]) => toCondition(graph, key, same));
  return [...declared, ...userLogConditions(graph), ...conditions]
    .sort((a, b) => (a.severity ?? 3) - (b.severity ?? 3) || (a.key < b.key ? -1 : 1))
    .slice(0, limits.conditions);
}

function allFound(graph: DiagnosisGraph): Found[] {
  return graph.once('found', () => [
    ...[...graph.workloads.values()].flatMap((workload) =>
      diagnoseKubeWorkload(graph, workload).map((cause) => ({ cause, workload })),
    ),
    ...objectCauses(graph).map((cause) => ({ cause })),
  ]);
}

/** Guesses and steady log errors, except those that the object's `homeostat.dev/dismiss` lists. */
export function kubeDiagnosisWarnings(graph: DiagnosisGraph): EarlyWarning[] {
  const custom = new Map(graph.snapshot.custom.map((one) => [idOfObjectRef(objectRefOf(one.kind, one)), one]));
  const isDismissed = ({ object, type }: KubeCause) => {
    const found = custom.get(idOfObjectRef(object)) ?? graph.find(object);
    return found !== undefined && homeostatAnnotationListOf(found, 'dismiss').includes(type);
  };
  return allFound(graph)
    .filter(({ cause }) => cause.isWarning && !isDismissed(cause))
    .slice(0, limits.warnings)
    .map(({ cause }) => ({
      kind: 'unconfirmed',
      about: formatObjectRef(cause.object),
      type: cause.type,
      detail: renderStatement(cause.summary),
    }));
}

function objectCauses(graph: DiagnosisGraph): KubeCause[] {
  const isLeaving = (namespace: string | null | undefined) =>
    Boolean(namespace && graph.namespaceOf(namespace)?.metadata.deletionTimestamp);
  const isSettled = ({ metadata }: Pick<CachedKubeObject, 'metadata'>) =>
    graph.ageMs(metadata.creationTimestamp) > settledAfterMs &&
    !metadata.deletionTimestamp &&
    !isLeaving(metadata.namespace);
  const each = (
    names: readonly (keyof typeof kubeCollections)[],
    rule: typeof diagnoseUnreachableBackend,
    isDue: (object: CachedKubeObject) => unknown = isSettled,
  ) =>
    names.flatMap((name) =>
      graph
        .all(name)
        .filter(isDue)
        .map((one) => rule(graph, objectRefOf(kubeCollections[name].kind, one), one)),
    );
  return [
    ...each(serviceRoutingResources, diagnoseUnreachableBackend),
    ...graph
      .all<DiagnosedService>('services')
      .filter(isSettled)
      .map((one) => diagnoseKubeService(graph, one, 'none') ?? pendingAddress(graph, one)),
    ...graph
      .all<HorizontalPodAutoscaler>('horizontalpodautoscalers')
      .filter(isSettled)
      .map((one) => diagnoseHorizontalPodAutoscaler(graph, one)),
    ...each(kubeCollectionNames, diagnoseStuckDeletion, ({ metadata }) => metadata.deletionTimestamp),
    ...each(
      ['nodes', 'apiservices', 'certificates', 'gateways', 'httproutes', 'grpcroutes', 'strimzipodsets'],
      diagnoseFailingStatus,
    ),
    ...graph.snapshot.custom.map((one) => diagnoseStuckDeletion(graph, objectRefOf(one.kind, one), one)),
    ...diagnoseCustomResources(graph),
    ...blockedEvictionCauses(graph),
    ...diagnoseRepeatedWarningEvents(graph).filter(({ object }) => !isLeaving(object.namespace)),
  ].filter((one) => one !== null);
}

function pendingAddress(graph: DiagnosisGraph, service: DiagnosedService): KubeCause | null {
  const { metadata, spec, status } = service;
  const changedAtMs = graph.snapshot.changesOf(objectRefOf('Service', service))[0]?.atMs ?? 0;
  const isOverdue = Math.min(graph.ageMs(metadata.creationTimestamp), graph.nowMs - changedAtMs) > 5 * 60_000;
  if (spec.type !== 'LoadBalancer' || status?.loadBalancer?.ingress?.length || !isOverdue) return null;
  const object = objectRefOf('Service', service);
  return {
    type: 'status-failing',
    object,
    severity: 4,
    reason: 'Pending',
    summary: templated(
      phrase('{0} is of type LoadBalancer, and its external address is still pending'),
      formatObjectRef(object),
    ),
    evidence: kubeEventEvidenceLines(graph.events('Service', service)),
    field: { path: 'spec.type', value: `LoadBalancer${spec.loadBalancerClass ? ` (${spec.loadBalancerClass})` : ''}` },
    fix: {
      ...kubectlDescribeFix(object),
      text: templated(phrase('Check that a load balancer controller runs and serves this Service')),
    },
    confidence: causeConfidenceByEvidence.reported,
  };
}

function toCondition(graph: DiagnosisGraph, key: string, same: readonly Found[]): Condition {
  const { cause, workload } = same.toSorted(
    (a, b) =>
      Number(a.cause.suspected ?? 0) - Number(b.cause.suspected ?? 0) || b.cause.confidence - a.cause.confidence,
  )[0]!;
  const affectedWorkloads = [...new Set(same.flatMap((one) => one.workload ?? []))].sort((a, b) =>
    a.id < b.id ? -1 : 1,
  );
  const owner = graph.workloads.get(key) ?? affectedWorkloads[0];
  const entity = cause.entity ?? (owner ? workloadEntitiesOf(owner)[0]! : resourceEntityOf(cause.object));
  const isEntity = ({ kind, id }: Condition['entity']) => kind === entity.kind && id === entity.id;
  // Take extra evidence only from findings with a different fault type or workload. More pods with the same fault would
  // only repeat it.
  const others = same.filter((one) => one.cause.type !== cause.type || one.workload !== workload);
  const added = others
    .slice(0, 3)
    .flatMap((one) =>
      one.cause.type === cause.type
        ? one.cause.evidence
            .filter((line) => !JSON.stringify(cause.evidence).includes(JSON.stringify(line)))
            .slice(0, 1)
        : [one.cause.summary],
    );
  const affected = affectedWorkloads.filter(({ id }) => id !== key).map(({ ref }) => formatObjectRef(ref));
  const lines = [
    ...cause.evidence.slice(0, limits.evidence),
    ...added,
    ...(owner
      ? rolloutBlockingFields(owner.object).map(({ path, value }) => fieldEvidenceLine(owner.ref, path, value))
      : []),
    ...(affected.length > 0 ? [templated(phrase('Affects {0}'), formatNameList(affected))] : []),
  ];
  const change = changePrecedingFault(graph, cause, graph.workloads.get(key) ?? workload);
  const severities = [
    ...same.flatMap((one) => one.cause.severity ?? (one.workload ? workloadSeverityOf(one.workload) : 3)),
  ];
  return {
    type: cause.type,
    key,
    entity,
    explains: affectedWorkloads.flatMap(workloadEntitiesOf).filter((one) => !isEntity(one)),
    object: cause.object,
    reason: cause.reason,
    summary: cause.summary,
    ...(cause.field && { field: cause.field }),
    evidence: [...new Map(lines.map((line) => [JSON.stringify(line), line])).values()],
    ...(change && { change }),
    ...gateAdvice(graph, cause),
    severity: Math.min(...severities) as 2 | 3 | 4,
    ...(cause.suspected && { suspected: true }),
    ...(cause.suspected && affectedWorkloads.map(workloadSeverityOf).includes(2) && { provenSeverity: 2 }),
  };
}

/** Conditions from user-configured rules that match a status condition of a built-in kind or custom resource. */
function declaredConditions(graph: DiagnosisGraph): Condition[] {
  return graph.snapshot.statusCauses.flatMap((rule) => {
    const name = kubeCollectionNames.find((one) => kubeCollections[one].kind === rule.kind);
    const objects = name ? graph.all(name) : graph.snapshot.custom.filter(({ kind }) => kind === rule.kind);
    return objects.flatMap((one) => {
      const met = statusConditionsOf(one).find(
        ({ type, status, reason }) =>
          type === rule.conditionType && status === rule.status && (rule.reason ?? reason) === reason,
      );
      if (met === undefined) return [];
      const object = objectRefOf(rule.kind, one);
      return {
        type: rule.id,
        key: `${rule.id}/${idOfObjectRef(object)}`,
        entity: resourceEntityOf(object),
        explains: [],
        object,
        reason: met.reason ?? null,
        summary: templated(phrase('{0} reports {1}'), formatObjectRef(object), formatKubeStatusCondition(met)),
        evidence: kubeEventEvidenceLines(graph.events(rule.kind, one)),
        confidence: causeConfidenceByEvidence.proven,
      };
    });
  });
}
