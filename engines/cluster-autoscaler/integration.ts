import { z } from 'zod';
import type { Integration, IntegrationContext } from '../../agent/integration.ts';
import { phrase } from '../../model/words/language.ts';
import { headroomSettings, nodeSizeSetting } from '../kube-headroom-settings.ts';
import { polled } from '../polled.ts';

const group = z.strictObject({
  nodeSelector: z
    .record(z.string().min(1), z.string())
    .refine((labels) => Object.keys(labels).length > 0, phrase('needs at least one label'))
    .describe('labels that its nodes have, and no others'),
  max: z.int().min(1).max(10_000).describe('its maximum size in the autoscaler'),
  tolerate: z.array(z.string().min(1)).default([]).describe('keys of its nodes’ taints'),
  nodeSize: nodeSizeSetting.optional().describe('default the median of its nodes; needed if it scales to zero'),
});

const settings = z.object({
  ...headroomSettings,
  groups: z.record(z.string().min(1), group).describe('the autoscaler’s node groups, by a name of your choice'),
});

export type ClusterAutoscalerSettings = z.output<typeof settings>;

const open = async (given: ClusterAutoscalerSettings, context: IntegrationContext) =>
  (await import('./cluster-autoscaler.ts')).openClusterAutoscaler(given, context);

export const clusterAutoscalerIntegration: Integration<typeof settings> = {
  kind: 'cluster-autoscaler',
  means: phrase('Cluster Autoscaler groups whose minimum cannot be moved, with headroom held by placeholder pods'),
  needs: phrase('permission to list nodes; to reserve headroom, a PriorityClass and a namespace for Jobs'),
  settings,
  example: { groups: { workers: { nodeSelector: { 'cloud.google.com/gke-nodepool': 'workers' }, max: 20 } } },
  trust: 'engine',
  owns: ['node-group'],
  actions: ['node-group.reserve'],
  ...polled('cluster-autoscaler', open),
};
