import { expect, test } from 'vitest';
import { toKubernetesInventory } from '../../../engines/kubernetes/inventory.ts';
import { assignPodsToReplicaSlots } from '../../../engines/kubernetes/pod-members.ts';
import type { LayerUsage } from '../../../engines/kubernetes/state/layers.ts';
import { KubeUsageReader } from '../../../engines/kubernetes/usage.ts';
import { KubeApiError } from '../../../engines/shared/kube-api.ts';
import { appPodStatus, crashingPodStatus, webController, webPod } from './failing-workload.ts';
import { cacheOfObjects, secondsAgo } from './objects.ts';

const nowMs = Date.parse(secondsAgo(0));
const node = { metadata: { name: 'node-1' }, status: { conditions: [{ type: 'Ready', status: 'True' }] } };
const untouched = { usedBytes: 32_768, inodesUsed: 8 };

/** Reads one pod in a cluster without a metrics API. The kubelet gives each answer in turn, and fails for null. */
async function measure(answers: readonly (LayerUsage | null)[], container = {}, status: object = appPodStatus(true)) {
  const spec = { containers: [{ name: 'app', ...container }] };
  const cluster = cacheOfObjects({ statefulsets: [webController(spec)], pods: [webPod('web-0', spec, status)] });
  const { members } = assignPodsToReplicaSlots(cluster, new Map());
  let rootfs: LayerUsage | null = null;
  const request = async ({ path }: { readonly path: string }) => {
    if (rootfs === null || !path.endsWith('/stats/summary')) throw new KubeApiError(404, 'NotFound', 'not found');
    const containers = [{ name: 'app', rootfs, memory: { time: secondsAgo(1) } }];
    const podRef = { namespace: 'shop', name: 'web-0', uid: 'web-0' };
    return { node: { nodeName: 'node-1' }, pods: [{ podRef, containers, network: { rxBytes: 700, txBytes: 300 } }] };
  };
  const reader = new KubeUsageReader({ api: { request } as never, namespaces: [], kubelets: 'proxy' });
  for (rootfs of answers) await reader.read([node as never], members, nowMs);
  const measured = { volumes: new Map(), certificates: new Map(), bareLayers: reader.bareLayers };
  const [pod] = toKubernetesInventory(cluster, members, measured, nowMs).instances ?? [];
  return { isBare: pod?.hasBareLayer === true, activity: reader.activity };
}

test.each<[string, Parameters<typeof measure>, boolean]>([
  ['holds only the folders of its mounts', [[untouched]], true],
  ['holds a small database', [[untouched, { usedBytes: 45_056, inodesUsed: 9 }]], false],
  ['holds many small files', [[{ usedBytes: 409_600, inodesUsed: 100 }]], false],
  ['is missing from the kubelet’s answer', [[{}]], false],
  ['was bare until the kubelet stopped answering', [[untouched, null]], false],
  ['is read-only', [[], { securityContext: { readOnlyRootFilesystem: true } }], true],
  ['belongs to a container that has crashed', [[], {}, crashingPodStatus('Error', 1)], true],
])('whether a layer is bare if it %s', async (_, given, isBare) => {
  expect((await measure(...given)).isBare).toBe(isBare);
});

test('the kubelet’s network figures are the I/O of a pod', async () => {
  expect((await measure([untouched])).activity).toMatchObject([{ entity: { kind: 'instance' }, ioBytes: 1_000 }]);
});
