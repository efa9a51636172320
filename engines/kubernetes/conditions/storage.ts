import { phrase } from '../../../model/messages/language.ts';
import { type Statement, templated } from '../../../model/statement.ts';
import { objectRefOf } from '../objects.ts';
import {
  causeConfidenceByEvidence,
  fieldEvidenceLine,
  fieldEvidenceLines,
  formatObjectRef,
  type KubeCause,
  kubectlDescribeFix,
  kubeEventEvidenceLines,
} from './cause.ts';
import { firstValueAtFieldPath, formatValueOnOneLine } from './field-paths.ts';
import type { DiagnosisGraph } from './graph.ts';
import { explainUnboundClaim } from './progress/claims.ts';
import { danglingReferenceCause, objectReferencesOf } from './references.ts';
import { withExplanation } from './semantics/explanation.ts';
import type { CachedKubeObject } from './shapes.ts';
import type { DiagnosisSubject } from './subject.ts';

function pvcsOf(subject: DiagnosisSubject): CachedKubeObject[] {
  return subject.references.flatMap(({ to }) => (to.kind === 'PersistentVolumeClaim' && subject.graph.find(to)) || []);
}

const volumesOfClass = (graph: DiagnosisGraph, pvc: CachedKubeObject): CachedKubeObject[] =>
  graph
    .all('persistentvolumes')
    .filter(({ metadata, spec }) =>
      pvc.spec?.volumeName
        ? metadata.name === pvc.spec.volumeName
        : (spec?.storageClassName ?? '') === (pvc.spec?.storageClassName ?? ''),
    );

/** Why a PersistentVolumeClaim of the pod cannot be used, or null if all are bound. */
export function diagnoseUnusablePvc(subject: DiagnosisSubject): KubeCause | null {
  const { graph } = subject;
  const pvc = pvcsOf(subject).find(({ metadata, status }) => status?.phase !== 'Bound' || metadata.deletionTimestamp);
  if (pvc === undefined) return null;
  const ref = objectRefOf('PersistentVolumeClaim', pvc);
  const events = kubeEventEvidenceLines(graph.events(ref.kind, pvc));
  const volumes = volumesOfClass(graph, pvc);
  // Look for a missing object that the PVC refers to. A missing StorageClass is ignored if a matching volume exists,
  // because static provisioning needs none.
  const missing = objectReferencesOf(ref, pvc)
    .filter(({ to }) => to.kind !== 'StorageClass' || volumes.length === 0)
    .map((one) => danglingReferenceCause(graph, one))
    .find(Boolean);
  if (missing) return { ...missing, type: 'volume-unavailable', evidence: [...events, ...missing.evidence] };
  const classRef = { kind: 'StorageClass', namespace: null, name: String(pvc.spec?.storageClassName ?? '') };
  const phase = pvc.metadata.deletionTimestamp ? 'Terminating' : (pvc.status?.phase ?? 'Pending');
  const { volumeMode: _, ...asked } = pvc.spec ?? {};
  const cause: KubeCause = {
    type: 'volume-unavailable',
    object: ref,
    reason: phase,
    summary: templated(phrase('{0} is {1}, so {2} cannot start'), formatObjectRef(ref), phase, subject.name),
    field: { path: 'spec', value: formatValueOnOneLine(asked) },
    evidence: [
      ...events,
      ...(classRef.name === ''
        ? [templated(phrase('It names no StorageClass, and no default class was assigned'))]
        : []),
      ...fieldEvidenceLines(classRef, graph.find(classRef), 'provisioner'),
      ...(volumes.length === 0 && phase === 'Pending'
        ? [templated(phrase('No PersistentVolume of its class exists'))]
        : []),
      ...volumes.slice(0, 3).map(volumeLine),
    ],
    fix:
      phase === 'Pending'
        ? {
            ...kubectlDescribeFix(ref),
            text: templated(phrase('Provide a volume that matches the claim, or start the provisioner of its class')),
          }
        : kubectlDescribeFix(ref),
    confidence: causeConfidenceByEvidence.reported,
  };
  // A class with a provisioner makes a new volume, whatever the existing ones are.
  const provisioner = firstValueAtFieldPath<string>(graph.find(classRef), 'provisioner');
  const isStatic = pvc.spec?.volumeName || !provisioner || provisioner.endsWith('no-provisioner');
  const unbound = phase === 'Pending' && isStatic ? explainUnboundClaim(pvc, volumes) : null;
  return unbound ? withExplanation(cause, unbound) : cause;
}

function volumeLine(volume: CachedKubeObject): Statement {
  const { capacity, accessModes, volumeMode } = volume.spec ?? {};
  return fieldEvidenceLine(objectRefOf('PersistentVolume', volume), `(${volume.status?.phase})`, {
    capacity,
    accessModes,
    volumeMode: volumeMode === 'Filesystem' ? undefined : volumeMode,
    claimRef: firstValueAtFieldPath(volume, 'spec.claimRef.name'),
    labels: volume.metadata.labels,
    nodeAffinity: firstValueAtFieldPath(volume, 'spec.nodeAffinity.required.nodeSelectorTerms'),
  });
}

/** Evidence about the volumes behind the pod's PVCs, and the other pods that use them. */
export function volumeEvidenceLines(subject: DiagnosisSubject): Statement[] {
  const { graph, workload, pod } = subject;
  return pvcsOf(subject).flatMap((pvc) => {
    const { name } = pvc.metadata;
    const holder = graph
      .workloadsIn(workload.ref.namespace)
      .flatMap(({ pods }) => pods)
      .find(
        (one) =>
          one !== pod &&
          one.status.phase === 'Running' &&
          one.spec.volumes?.some(({ persistentVolumeClaim }) => persistentVolumeClaim?.claimName === name),
      );
    const ref = objectRefOf('PersistentVolumeClaim', pvc);
    return [
      ...fieldEvidenceLines(ref, pvc, 'spec.accessModes'),
      ...volumesOfClass(graph, pvc).slice(0, 2).map(volumeLine),
      ...(holder ? [templated(phrase('{0} is in use by pod {1}'), formatObjectRef(ref), holder.metadata.name)] : []),
    ];
  });
}
