import { setTimeout as pause } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import type { KubeObjects, TestObject } from './objects.ts';

/** What a test may change while the loop runs. */
export interface KubeletBehavior {
  /** The status fields to write to a bound pod; null leaves it alone. It is asked in every round. */
  podStatus: (pod: TestObject) => object | null;
  /** Whether a node without a `Ready` condition gets one. */
  joins: (node: TestObject) => boolean;
}

/** The status of a pod whose containers all run and are ready. */
export function runningStatus({ spec }: TestObject) {
  const at = new Date().toISOString();
  const types = ['PodScheduled', 'Initialized', 'ContainersReady', 'Ready'];
  return {
    phase: 'Running',
    startTime: at,
    conditions: types.map((type) => ({ type, status: 'True', lastTransitionTime: at })),
    containerStatuses: spec.containers.map(({ name, image }: Record<string, string>) => ({
      ...{ name, image, imageID: image, ready: true, started: true, restartCount: 0 },
      state: { running: { startedAt: at } },
    })),
  };
}

async function syncNode(objects: KubeObjects, node: TestObject, behavior: KubeletBehavior): Promise<void> {
  const path = `/api/v1/nodes/${node.metadata.name}`;
  if (!behavior.joins(node)) return;
  if (!node.status.conditions?.length) {
    const at = new Date().toISOString();
    const ready = { type: 'Ready', status: 'True', reason: 'KubeletReady', lastTransitionTime: at };
    const pressures = ['Memory', 'Disk', 'PID'].map((of) => ({ ...ready, type: `${of}Pressure`, status: 'False' }));
    await objects.set(`${path}/status`, { '/status/conditions': [ready, ...pressures] });
    return;
  }
  // The node lifecycle controller, which would do this, is off, so that nodes need no heartbeat.
  const taints = node.spec.taints?.filter(({ key }: { key: string }) => key !== 'node.kubernetes.io/not-ready');
  if (taints?.length !== node.spec.taints?.length)
    await objects.set(path, { '/metadata/resourceVersion': node.metadata.resourceVersion, '/spec/taints': taints });
}

async function syncPod(objects: KubeObjects, pod: TestObject, behavior: KubeletBehavior): Promise<void> {
  const { namespace, name, deletionTimestamp, resourceVersion } = pod.metadata;
  const path = `/api/v1/namespaces/${namespace}/pods/${name}`;
  const ended = /Succeeded|Failed/.test(pod.status.phase);
  const status = { ...pod.status, ...(deletionTimestamp ? !ended && { phase: 'Failed' } : behavior.podStatus(pod)) };
  if (!isDeepStrictEqual(status, pod.status))
    await objects.set(`${path}/status`, { '/metadata/resourceVersion': resourceVersion, '/status': status });
  if (deletionTimestamp) await objects.remove(`${path}?gracePeriodSeconds=0`);
}

/** Repeats `round` until the returned function is called. A lost race with a controller is left to the next round. */
export function reconcileLoop(round: () => Promise<void>): () => Promise<void> {
  let running = true;
  const done = (async () => {
    for (; running; await pause(1_000))
      await round().catch((error) => [404, 409, 429].includes(error.status) || console.error(error));
  })();
  return () => {
    running = false;
    return done;
  };
}

/** Plays the kubelet of every node: nodes become ready, bound pods run, and deleted pods end. No container starts. */
export function playKubelet(objects: KubeObjects) {
  const behavior: KubeletBehavior = {
    podStatus: (pod) => (pod.status.phase === 'Pending' ? runningStatus(pod) : null),
    joins: () => true,
  };
  const stop = reconcileLoop(async () => {
    const nodes = await objects.list('/api/v1/nodes');
    const pods = await objects.list('/api/v1/pods?fieldSelector=spec.nodeName!=');
    await Promise.all([
      ...nodes.map((node) => syncNode(objects, node, behavior)),
      ...pods.map((pod) => syncPod(objects, pod, behavior)),
    ]);
  });
  return { behavior, stop };
}
