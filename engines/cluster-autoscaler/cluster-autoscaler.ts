import { z } from 'zod';
import type { IntegrationContext } from '../../agent/integration.ts';
import type { NodeGroupMember } from '../../model/capacity/node-group.ts';
import { HeadroomReserver, type NodeGroupPlacement, taintsShape } from '../shared/kube-headroom.ts';
import {
  createKubeNodeGroupEngine,
  kubeQuantitiesShape,
  medianNodeSize,
  parseKubeTimeMs,
} from '../shared/kube-node-groups.ts';
import { KubeResourceClient, kubeObjectMetaShape } from '../shared/kube-resources.ts';
import type { PolledEngine } from '../shared/polled-engine.ts';
import type { ClusterAutoscalerSettings } from './settings.ts';

const nodeShape = z.object({
  metadata: kubeObjectMetaShape,
  spec: z.object({ providerID: z.string().optional(), taints: taintsShape }).prefault({}),
  status: z.object({ allocatable: kubeQuantitiesShape }).prefault({}),
});

/**
 * Opens the Cluster Autoscaler integration. It does not query the cloud, so it sees only nodes that have joined the
 * cluster.
 */
export function openClusterAutoscaler(
  { groups, placeholders, ...access }: ClusterAutoscalerSettings,
  context: IntegrationContext,
): PolledEngine {
  const kube = new KubeResourceClient({ ...access, namespaces: [] }, context);
  const headroom = new HeadroomReserver(kube, placeholders, 'cluster-autoscaler', context.clock);
  const placements = (signal: AbortSignal) =>
    Promise.all(
      Object.entries(groups).map(
        async ([id, { nodeSelector, max, tolerate, nodeSize }]): Promise<NodeGroupPlacement> => {
          const labelSelector = Object.entries(nodeSelector)
            .map((pair) => pair.join('='))
            .join();
          const nodes =
            (await kube.list({ apiVersion: 'v1', plural: 'nodes' }, nodeShape, { signal, labelSelector })) ?? [];
          const members = nodes.map(memberOf);
          const group = {
            id,
            desired: members.filter(({ state }) => state === 'running').length,
            min: 0,
            max,
            nodeSize: medianNodeSize(nodeSize ? [nodeSize] : nodes.map(({ status }) => status.allocatable)),
            zones: [...new Set(members.flatMap(({ zone }) => zone ?? []))],
            quotaLeft: null,
            pricePerHour: null,
            startMs: null,
            canPark: false,
            members,
          };
          return { group, nodeSelector, taints: tolerate.map((key) => ({ key })) };
        },
      ),
    );
  return createKubeNodeGroupEngine(
    {
      groups: async (signal) => headroom.groups(await placements(signal), signal),
      findings: (signal) => headroom.findings(signal),
      actions: { 'node-group.reserve': headroom.reserve(placements) },
    },
    context,
  );
}

function memberOf({ metadata, spec }: z.output<typeof nodeShape>): NodeGroupMember {
  const isLeaving =
    metadata.deletionTimestamp !== undefined || spec.taints.some(({ key }) => key === 'ToBeDeletedByClusterAutoscaler');
  return {
    id: metadata.name,
    names: [metadata.name],
    ...(spec.providerID && { providerId: spec.providerID }),
    zone: metadata.labels['topology.kubernetes.io/zone'] ?? null,
    state: isLeaving ? 'terminating' : 'running',
    createdAtMs: parseKubeTimeMs(metadata.creationTimestamp),
  };
}
