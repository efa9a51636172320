import { setTimeout as sleep } from 'node:timers/promises';
import type { EngineActionResponse } from '../../../agent/ports.ts';
import { writtenCommandTimeoutMs } from '../../../model/plans/written-repair.ts';
import { minuteMs, secondMs } from '../../../model/time.ts';
import type { KubeRequest, KubernetesApi } from '../../shared/kube-api.ts';
import { idleCommand, ranInCopy } from '../../shared/written/command-calls.ts';
import { hasHttpStatus, type KubeActionCall, sendKubeDryRun, sendKubeMutation } from '../action-call.ts';
import { kubeCollectionPath } from '../collections.ts';
import { activeStatusesOf } from '../containers.ts';
import { agentKubeFieldManagerName } from '../field-authors.ts';
import { type DesiredField, toJsonPatch } from '../fields.ts';
import { kubeIdOf, type Pod } from '../objects.ts';
import type { PodContainer, PodSpec } from '../pod-setup.ts';
import { copyLabel, copyNameOf, heldImage, heldImagesOf, holdAnnotation, isHeld } from './pod-hold.ts';
import { allContainersOf } from './step-checks.ts';

/** A pod as the server has it, with the fields that the cache drops. */
export type WholePod = Omit<Pod, 'spec'> & { readonly spec: PodSpec & { readonly nodeName?: string } };

const pollMs = 500;
const retryMs = 10 * secondMs;
/** For a container to stop, and for a copy to start or to go. */
const waitMsMax = minuteMs;
/** By then the kubelet has seen the hold, even if a back-off hides its reason. */
const holdTakesMs = 5 * secondMs;

const pathOf = ({ metadata }: Pick<Pod, 'metadata'>, name = metadata.name) =>
  kubeCollectionPath('pods', metadata.namespace ?? '', name);
const patiently = () => AbortSignal.timeout(minuteMs);
const nullIfGone = (error: unknown) => (hasHttpStatus(error, 404) ? null : Promise.reject(error));
const readPod = (api: KubernetesApi, path: string) =>
  api.request({ path, signal: patiently() }).catch(nullIfGone) as Promise<WholePod | null>;

export const statusOf = ({ status }: Pick<Pod, 'status'>, container: string) =>
  [...(status.containerStatuses ?? []), ...(status.initContainerStatuses ?? [])].find(({ name }) => name === container);

async function waitFor(what: string, isReached: (waitedMs: number) => Promise<boolean>): Promise<void> {
  for (const fromMs = Date.now(); !(await isReached(Date.now() - fromMs)); await sleep(pollMs))
    if (Date.now() - fromMs > waitMsMax) throw new Error(`${what} within ${waitMsMax / secondMs} s`);
}

/** The same image, user, variables, volumes and node, but no label or port by which others would reach it. */
function copyOf(pod: WholePod, container: PodContainer): object {
  const { name, namespace, uid, labels, annotations } = pod.metadata;
  const without = (from: object, keys: RegExp) =>
    Object.fromEntries(Object.entries(from).filter(([key]) => !keys.test(key)));
  // The original's name may choose its folder on a volume.
  const ownValues = new Map([
    ['metadata.name', name],
    ['metadata.uid', uid],
    ...Object.entries({ labels, annotations }).flatMap(([map, entries = {}]) =>
      Object.entries(entries).map(([key, value]) => [`metadata.${map}['${key}']`, value] as const),
    ),
  ]);
  const env = container.env?.map((variable) => {
    const value = ownValues.get(variable.valueFrom?.fieldRef?.fieldPath ?? '');
    return value === undefined ? variable : { name: variable.name, value };
  });
  const used = [...(container.volumeMounts ?? []), ...(container.volumeDevices ?? [])].map((mount) => mount.name);
  const volumes = pod.spec.volumes
    ?.filter((volume) => used.includes(volume.name))
    .map((volume) =>
      'ephemeral' in volume
        ? { name: volume.name, persistentVolumeClaim: { claimName: `${name}-${volume.name}` } }
        : volume,
    );
  const imagePullPolicy = container.imagePullPolicy === 'Never' ? 'Never' : 'IfNotPresent';
  const kept = without(container, /^(args|ports|lifecycle|\w+Probe|restartPolicy\w*|resizePolicy)$/);
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: {
      ...{ name: copyNameOf(pod), namespace, labels: { [copyLabel]: 'true' } },
      annotations: { 'sidecar.istio.io/inject': 'false', 'linkerd.io/inject': 'disabled' },
      // It must not outlive the original, whose successor would use the same data.
      ownerReferences: [{ apiVersion: 'v1', kind: 'Pod', name, uid }],
    },
    spec: {
      ...without(pod.spec, /^(\w+Containers|hostname\w*|subdomain|readinessGates|affinity|topologySpreadConstraints)$/),
      containers: [{ ...kept, env, imagePullPolicy, command: idleCommand }],
      volumes,
      restartPolicy: 'Never',
      terminationGracePeriodSeconds: 1,
      activeDeadlineSeconds: (waitMsMax + 2 * writtenCommandTimeoutMs) / secondMs,
    },
  };
}

/** Sets the images of some containers, and the annotation of the hold, in one write. */
function holdRequest(pod: WholePod, images: ReadonlyMap<string, string>, note: string | undefined): KubeRequest {
  const fields = [...images].map(([name, to]): DesiredField => {
    const list = pod.spec.containers.some((one) => one.name === name) ? 'containers' : 'initContainers';
    return { at: ['spec', list, { name }, 'image'], to };
  });
  const isSamePod = { op: 'test', path: '/metadata/uid', value: pod.metadata.uid };
  const operations = toJsonPatch(pod, [...fields, { at: ['metadata', 'annotations', holdAnnotation], to: note }]);
  return { method: 'PATCH', path: pathOf(pod), body: [isSamePod, ...operations] };
}

/** Removes the copy, and only then lets the original start again. */
async function release(api: KubernetesApi, known: Pick<Pod, 'metadata'>): Promise<void> {
  const copyPath = pathOf(known, copyNameOf(known));
  await api.request({ method: 'DELETE', path: copyPath, signal: patiently() }).catch(nullIfGone);
  await waitFor('the copy did not go', async () => (await readPod(api, copyPath)) === null);
  const pod = await readPod(api, pathOf(known));
  if (pod?.metadata.uid !== known.metadata.uid || !isHeld(pod)) return;
  // Somebody else may have set an image since.
  const stillHeld = allContainersOf(pod.spec).flatMap(({ name, image }) => (image === heldImage ? name : []));
  const images = new Map([...heldImagesOf(pod)].filter(([name]) => stillHeld.includes(name)));
  const request = holdRequest(pod, images, undefined);
  await api.request({
    ...request,
    path: `${request.path}?fieldManager=${agentKubeFieldManagerName}`,
    signal: patiently(),
  });
}

/** Runs commands in temporary copies of containers that cannot start, and ends the holds that a dead agent has left. */
export class PodCopies {
  /** The uids of the pods that this process holds or releases. */
  readonly #busy = new Set<string>();
  readonly #orphanedAtMs = new Map<string, number>();
  #retryAtMs = 0;

  /** @throws only if the command has not started */
  async run(
    call: KubeActionCall,
    pod: WholePod,
    container: PodContainer,
    run: (copyPath: string) => Promise<EngineActionResponse>,
  ): Promise<EngineActionResponse> {
    const { api } = call;
    if (isHeld(pod) || this.#busy.has(pod.metadata.uid)) throw new Error('an earlier copy has not been removed yet');
    if (!pod.spec.nodeName) throw new Error('the pod is not on a node yet');
    // A failing init container would go on using the same volumes.
    const failing = activeStatusesOf(pod as Pod).flatMap(({ name, state, restartCount }) =>
      restartCount > 0 && !state?.running && pod.spec.initContainers?.some((one) => one.name === name) ? name : [],
    );
    const held = allContainersOf(pod.spec).filter(({ name }) => name === container.name || failing.includes(name));
    const note = held.map(({ name, image }) => `${name}=${image}`).join(' ');
    const hold = holdRequest(pod, new Map(held.map(({ name }) => [name, heldImage])), note);
    const body = copyOf(pod, container);
    const create = { method: 'POST', path: kubeCollectionPath('pods', pod.metadata.namespace ?? ''), body } as const;
    for (const request of [create, hold]) await sendKubeDryRun(call, request);
    await call.preflight?.stopBeforeWrite();
    this.#busy.add(pod.metadata.uid);
    try {
      await sendKubeMutation(call, hold);
      await untilStopped(api, pod, held);
      await sendKubeMutation({ ...call, signal: patiently(), notAfterMs: Number.POSITIVE_INFINITY }, create);
      const copyPath = pathOf(pod, copyNameOf(pod));
      await untilStarted(api, copyPath, container.name);
      return ranInCopy(await run(copyPath), `${pod.metadata.name} was held down meanwhile`);
    } finally {
      // `cleanUp` tries again, and reports what it cannot end.
      await release(api, pod).catch(() => {});
      this.#busy.delete(pod.metadata.uid);
    }
  }

  /** @param pods from the cache */
  cleanUp(pods: () => readonly Pod[], open: () => Promise<KubernetesApi>, report: (problem: string) => void): void {
    const nowMs = Date.now();
    if (nowMs < this.#retryAtMs) return;
    this.#retryAtMs = nowMs + retryMs;
    const left = pods().filter((pod) => isHeld(pod) && !this.#busy.has(pod.metadata.uid));
    for (const uid of this.#orphanedAtMs.keys())
      if (left.every(({ metadata }) => metadata.uid !== uid)) this.#orphanedAtMs.delete(uid);
    for (const pod of left) {
      const { uid } = pod.metadata;
      // A command that still runs may finish, and its supervisor ends it after this time.
      if (nowMs - this.#orphanedAtMs.getOrInsert(uid, nowMs) < writtenCommandTimeoutMs) continue;
      this.#busy.add(uid);
      void open()
        .then((api) => release(api, pod))
        .catch(({ message }: Error) => report(`${kubeIdOf(pod)} is still held down for its temporary copy: ${message}`))
        .finally(() => this.#busy.delete(uid));
    }
  }
}

function untilStopped(api: KubernetesApi, pod: WholePod, held: readonly PodContainer[]): Promise<void> {
  return waitFor('the container did not stop', async (waitedMs) => {
    const now = await readPod(api, pathOf(pod));
    if (now?.metadata.uid !== pod.metadata.uid) throw new Error('the pod has been replaced');
    const states = held.map(({ name }) => statusOf(now, name)?.state);
    return states.every(
      (state) => !state?.running && (state?.waiting?.reason === 'InvalidImageName' || waitedMs > holdTakesMs),
    );
  });
}

function untilStarted(api: KubernetesApi, copyPath: string, container: string): Promise<void> {
  return waitFor('the copy did not start', async () => {
    const copy = await readPod(api, copyPath);
    if (copy === null) throw new Error('somebody else has removed the copy');
    const state = statusOf(copy, container)?.state;
    if (copy.status.phase === 'Failed' || state?.terminated)
      throw new Error(
        `the copy failed (${copy.status.reason ?? state?.terminated?.reason}); its image needs sh and sleep`,
      );
    return state?.running !== undefined;
  });
}
