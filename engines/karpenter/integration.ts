import { z } from 'zod';
import type { Integration, IntegrationContext } from '../../agent/integration.ts';
import { phrase } from '../../model/words/language.ts';
import { headroomSettings, nodeSizeSetting } from '../kube-headroom-settings.ts';
import { polled } from '../polled.ts';

const settings = z.object({
  ...headroomSettings,
  nodeSizes: z
    .record(z.string().min(1), nodeSizeSetting)
    .default({})
    .describe('what counts as one node, by NodePool; default the median of its nodes'),
});

export type KarpenterSettings = z.output<typeof settings>;

const open = async (given: KarpenterSettings, context: IntegrationContext) =>
  (await import('./karpenter.ts')).openKarpenter(given, context);

export const karpenterIntegration: Integration<typeof settings> = {
  kind: 'karpenter',
  means: phrase('Karpenter’s NodePools as node groups, with headroom held by placeholder pods'),
  needs: phrase(
    'permission to list NodePools, NodeClaims and events; to reserve headroom, a PriorityClass and a namespace for Jobs',
  ),
  settings,
  example: { placeholders: { namespace: 'homeostat' } },
  trust: 'engine',
  owns: ['node-group'],
  actions: ['node-group.reserve'],
  ...polled('karpenter', open),
};
