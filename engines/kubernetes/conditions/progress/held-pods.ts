import { errorSignatureOf } from '../../../../model/logs/error-signatures.ts';
import { phrase } from '../../../../model/messages/language.ts';
import { templated } from '../../../../model/statement.ts';
import { kubeControllerRefOf, objectRefOf, type Pod } from '../../objects.ts';
import { fieldEvidenceLines, type KubeCause } from '../cause.ts';
import { lastLogLines } from '../containers.ts';
import { firstValueAtFieldPath, locateFields } from '../field-paths.ts';
import { type CauseExplanation, quotesWord } from '../semantics/explanation.ts';
import type { CachedKubeObject } from '../shapes.ts';
import type { DiagnosisSubject } from '../subject.ts';
import { desiredPodCountOf, idOfObjectRef, isPodReady, rolloutBlockingFields } from '../workloads.ts';

const ordinalOf = ({ metadata }: Pod): number => Number(metadata.name.split('-').at(-1));

function isOutdated({ graph, workload }: DiagnosisSubject, pod: Pod): boolean {
  const { ref, object, children } = workload;
  if (ref.kind === 'Deployment') {
    const own = children.find(({ metadata }) => metadata.uid === kubeControllerRefOf(pod)?.uid);
    return own !== undefined && JSON.stringify(own.declared?.spec) !== JSON.stringify(object?.declared?.spec);
  }
  const revisionOf = (one: CachedKubeObject) => firstValueAtFieldPath<number>(one, 'revision') ?? 0;
  const newest =
    firstValueAtFieldPath<string>(object, 'status.updateRevision') ??
    graph
      .all('controllerrevisions', ref.namespace)
      .filter((one) => kubeControllerRefOf(one)?.uid === object?.metadata.uid)
      .sort((a, b) => revisionOf(b) - revisionOf(a))[0]?.metadata.name;
  const hash = pod.metadata.labels?.['controller-revision-hash'];
  return newest !== undefined && hash !== undefined && !newest.endsWith(hash);
}

/** Explains why a failing pod is not replaced although its template has changed since. */
export function explainOutdatedPod(subject: DiagnosisSubject, cause: KubeCause): CauseExplanation | null {
  const { workload, pod } = subject;
  if (pod === null) return null;
  const held = [
    ...rolloutBlockingFields(workload.object).filter(
      ({ path, value }) => !path.endsWith('partition') || ordinalOf(pod) < Number(value),
    ),
    ...locateFields(workload.object, 'spec.podManagementPolicy').filter(({ value }) => value === 'OrderedReady'),
  ][0];
  if (held === undefined || cause.type === 'node-unhealthy' || !isOutdated(subject, pod)) return null;
  const advice = /paused|partition/.test(held.path)
    ? phrase('If the new template corrects this, resume the rollout or lower its partition, so that it reaches pod {0}')
    : phrase('If the new template corrects this, delete pod {0}: the controller does not replace it by itself');
  const why = templated(
    phrase('{0}. The pod still runs an old revision: {1} keeps the updated template from it'),
    cause.summary,
    `${held.path}=${held.value}`,
  );
  if (idOfObjectRef(cause.object) !== workload.id) return { why };
  return {
    why,
    field: { path: held.path, value: String(held.value) },
    fix: { text: templated(advice, pod.metadata.name) },
  };
}

/** Names the pods that a StatefulSet does not create while this one is unready: a deadlock if it waits for them. */
export function explainOrderedStart(subject: DiagnosisSubject, cause: KubeCause): CauseExplanation | null {
  const { workload, pod } = subject;
  const missing = desiredPodCountOf(workload) - workload.pods.length;
  if (pod === null || workload.object?.spec?.podManagementPolicy !== 'OrderedReady' || missing <= 0) return null;
  const ordinals = new Set(workload.pods.map(ordinalOf));
  let ordinal = ordinalOf(pod);
  while (ordinal >= 0 && ordinals.has(ordinal)) ordinal++;
  const next = `${workload.ref.name}-${ordinal}`;
  if (
    !lastLogLines(subject).some(
      (line) => quotesWord(line, next) || /quorum|peers|\smembers\b|Mnesia|not discovered|other nodes/i.test(line),
    )
  )
    return null;
  return {
    why: templated(
      phrase(
        '{0}. It seems to wait for its peers, but podManagementPolicy OrderedReady creates {1} only once it is ready',
      ),
      cause.summary,
      next,
    ),
    fix: {
      text: templated(
        phrase(
          'Use a readiness probe that needs no peers, or podManagementPolicy Parallel, which requires recreating the StatefulSet with --cascade=orphan',
        ),
      ),
    },
  };
}

/** Explains members that cannot find each other, because their headless Service lists only ready pods. */
export function explainUnpublishedPeers(subject: DiagnosisSubject, cause: KubeCause): CauseExplanation | null {
  const { graph, workload } = subject;
  const name = String(workload.object?.spec?.serviceName ?? '');
  const service = graph.find({ kind: 'Service', namespace: workload.ref.namespace, name });
  if (service?.spec?.clusterIP !== 'None' || service.spec.publishNotReadyAddresses || workload.pods.some(isPodReady))
    return null;
  if (!lastLogLines(subject).some((line) => quotesWord(line, name) && errorSignatureOf(line)?.id === 'dns'))
    return null;
  return {
    why: templated(
      phrase('{0}. Without publishNotReadyAddresses, the Service {1} has no DNS records for unready pods'),
      cause.summary,
      name,
    ),
  };
}

/** Explains missing replicas by a pod that the controller waits for. */
export function explainAwaitedPod(
  { graph, workload, pod }: DiagnosisSubject,
  cause: KubeCause,
): CauseExplanation | null {
  const { ref, object, pods } = workload;
  if (pod !== null || cause.type !== 'replicas-unavailable') return null;
  const waits = ref.kind !== 'Deployment' || firstValueAtFieldPath(object, 'spec.strategy.type') === 'Recreate';
  const leaving = waits && pods.find(({ metadata }) => metadata.deletionTimestamp);
  if (leaving)
    return {
      why: templated(
        phrase('{0}. It waits for its old pod {1}, which is still Terminating'),
        cause.summary,
        leaving.metadata.name,
      ),
      evidence: [
        ...fieldEvidenceLines(objectRefOf('Pod', leaving), leaving, 'metadata.finalizers', 'spec.nodeName'),
        ...fieldEvidenceLines(ref, object, 'spec.strategy.type'),
      ],
    };
  const foreign =
    ref.kind === 'StatefulSet' &&
    graph
      .all<Pod>('pods', ref.namespace)
      .find((one) => one.metadata.name === `${ref.name}-${ordinalOf(one)}` && !pods.includes(one));
  return foreign
    ? {
        why: templated(
          phrase('{0}. A pod named {1} already exists, which it does not own'),
          cause.summary,
          foreign.metadata.name,
        ),
      }
    : null;
}
