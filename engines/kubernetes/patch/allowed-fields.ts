import { isDeepStrictEqual } from 'node:util';
import type { ObjectRef } from '../../../model/conditions/condition.ts';
import { phrase } from '../../../model/messages/language.ts';
import { type PatchRefusal, patchRefusal } from '../../../model/patches/resource-patch.ts';
import type { WiderPatch } from '../../../model/patches/wider-repairs.ts';
import { templated } from '../../../model/statement.ts';
import { locateFields } from '../conditions/field-paths.ts';
import { differenceContainsSecret } from '../history/redact.ts';
import { formatKubeFieldPath } from '../paths.ts';
import { changedValuesOf, fieldOfChange, type PatchBound, type PatchToJudge } from './changed-values.ts';
import * as config from './config-bounds.ts';
import { diffPatchedContent, shownPartsOf } from './patch-diff.ts';
import {
  placementBound,
  probeBound,
  programBound,
  quantityBound,
  tolerationBound,
  unavailableBound,
} from './pod-bounds.ts';
import { stringMap } from './set-fields.ts';
import { settingProblems } from './setting-bounds.ts';
import { backendNameBound, backendPortBound, selectorBound, servicePortBound } from './traffic-bounds.ts';
import { judgeAsWiderPatch, removesDuplicate } from './wider-bounds.ts';

/** A path without its list positions, in which `pod` is the pod template's spec and `container` any of its containers. */
type AllowedField = readonly [path: RegExp, bound?: PatchBound];

const ofPods: readonly AllowedField[] = [
  [/^container resources (requests|limits) (cpu|memory|ephemeral-storage)$/, quantityBound],
  [/^container \w+Probe (httpGet (port|path|scheme)|(tcpSocket|grpc) port|\w+Seconds|\w+Threshold)$/, probeBound],
  [/^container (image|command|args)$/, programBound],
  [/^container env (name|value|valueFrom configMapKeyRef (name|key))$/, config.variableBound],
  [/^container envFrom configMapRef name$/, config.importedVariablesBound],
  [/^container volumeMounts (name|mountPath|subPath|readOnly)$/, config.mountBound],
  [/^pod volumes configMap (name|items (key|path))$/, config.volumeBound],
  [/^pod nodeSelector \S+$/, placementBound],
  [/^pod (affinity|topologySpreadConstraints)( |$)/, placementBound],
  [/^pod tolerations \w+$/, tolerationBound],
  [/^pod (enableServiceLinks|dnsPolicy)$/],
];

const ofWorkloads: readonly AllowedField[] = [
  ...ofPods,
  [/^spec (strategy|updateStrategy) (type|rollingUpdate (maxSurge|partition))$/],
  [/^spec (strategy|updateStrategy) rollingUpdate maxUnavailable$/, unavailableBound],
];

/** Everything that `resource.patch` may change, by kind. Whatever is not listed is refused (docs/adr/0055). */
const allowedFields = new Map<string, readonly AllowedField[]>(
  Object.entries({
    Deployment: ofWorkloads,
    StatefulSet: ofWorkloads,
    DaemonSet: ofWorkloads,
    CronJob: [...ofPods, [/^spec (startingDeadlineSeconds|jobTemplate spec activeDeadlineSeconds)$/]],
    HorizontalPodAutoscaler: [[/^spec (minReplicas|maxReplicas)$/]],
    ConfigMap: [[/^data \S+$/, config.configMapEntryBound]],
    Service: [
      [/^spec selector \S+$/, selectorBound],
      [/^spec ports (name|port|targetPort|protocol|appProtocol)$/, servicePortBound],
    ],
    Ingress: [
      [/^spec (defaultBackend|rules http paths backend) service port (number|name)$/],
      [/^spec (defaultBackend|rules http paths backend) service name$/, backendNameBound],
    ],
    HTTPRoute: [
      [/^spec rules backendRefs port$/, backendPortBound],
      [/^spec rules backendRefs name$/, backendNameBound],
    ],
  } satisfies Record<string, readonly AllowedField[]>),
);

export const systemNamespace =
  /^(kube|openshift|gke|cattle)(-|$)|-system$|^(argocd|cert-manager|ingress-nginx|kyverno|homeostat)$/;

const problems = {
  kind: phrase('A {0} cannot be patched; these can: {1}. A person must make this change'),
  namespace: phrase(
    'Nothing is patched in {0}, a system namespace or that of the agent. A person must make this change',
  ),
  field: phrase('{0} is not a field that a patch may change. Check its spelling, or let a person make this change'),
  bound: phrase('{0} cannot be patched like this: {1}. Choose another change, or let a person make this one'),
  shape: phrase('A value has the wrong type. Read the object, and keep the shape of its fields'),
};

export function refusalOfObject({ kind, namespace }: ObjectRef, ownNamespace: string | null): PatchRefusal | null {
  if (!allowedFields.has(kind) || namespace === null)
    return patchRefusal('PATCH_OBJECT_PROTECTED', templated(problems.kind, kind, [...allowedFields.keys()].join(', ')));
  const isProtected = namespace === ownNamespace || systemNamespace.test(namespace);
  return isProtected ? patchRefusal('PATCH_OBJECT_PROTECTED', templated(problems.namespace, namespace)) : null;
}

/** Judges the object that results, so that it does not matter how the change was written. */
export function judgePatch(patch: PatchToJudge): { readonly wider: WiderPatch[] } | PatchRefusal {
  try {
    const judged = refusalOfObject(patch.ref, patch.ownNamespace) ?? judgeValues(patch);
    return 'wider' in judged ? (refusalOfDiff(patch, judged.wider) ?? judged) : judged;
  } catch (error) {
    if (!(error instanceof TypeError)) throw error;
    return patchRefusal('PATCH_INVALID', templated(problems.shape));
  }
}

const notAllowed = (field: string) => patchRefusal('PATCH_FIELD_NOT_ALLOWED', templated(problems.field, field), field);
const outOfBounds = (field: string, problem: string) =>
  patchRefusal('PATCH_OUT_OF_BOUNDS', templated(problems.bound, field, templated(problem)), field);

function judgeValues(patch: PatchToJudge): ReturnType<typeof judgePatch> {
  const wider = new Set<WiderPatch>();
  for (const change of changedValuesOf(patch)) {
    const path = change.at
      .flatMap((step) => (typeof step === 'string' ? step.replace(/\s/g, '_') : []))
      .join(' ')
      .replace(/^spec (jobTemplate spec )?template spec/, 'pod')
      .replace(/^pod (containers|initContainers)/, 'container');
    const row = allowedFields.get(patch.ref.kind)!.find(([pattern]) => pattern.test(path));
    if (row === undefined) return notAllowed(fieldOfChange(change));
    // The path has no list positions, so a list would pass for the map that belongs there.
    if (change.at.some((step, i) => typeof step !== 'string' && stringMap.test(`${change.at[i - 1]}`)))
      return patchRefusal('PATCH_INVALID', templated(problems.shape));
    const problem = row[1]?.(change, patch);
    // The diff then quotes the removed entry alone, and not a list that may be long or hold a secret.
    if (removesDuplicate(change, patch)) wider.add('duplicate-variable');
    if (!problem) continue;
    const [field, second] = [fieldOfChange(change), judgeAsWiderPatch(change, patch)];
    if (second === null || second.problem !== null) return outOfBounds(field, second?.problem ?? problem);
    wider.add(second.kind);
  }
  return { wider: [...wider].sort() };
}

/** What single values do not show: the order of containers, and a secret that the diff would quote with its list. */
function refusalOfDiff(patch: PatchToJudge, wider: readonly WiderPatch[]): PatchRefusal | null {
  const namesIn = (object: object) =>
    locateFields(config.podSpecIn(object, patch), 'containers|initContainers.name').map(({ path }) => path);
  if (!isDeepStrictEqual(namesIn(patch.before), namesIn(patch.after))) return notAllowed('containers');
  const secret = diffPatchedContent(patch.before, patch.after)
    .flatMap((difference) => shownPartsOf(difference, wider))
    .find(differenceContainsSecret);
  return secret ? outOfBounds(formatKubeFieldPath(secret.at), settingProblems.credential) : null;
}
