import { z } from 'zod';
import type { Integration, IntegrationContext } from '../../agent/integration.ts';
import { phrase } from '../../model/words/language.ts';
import { kubeSettings } from '../kube-resources.ts';
import { polled } from '../polled.ts';

const settings = z.object({
  kubeconfig: kubeSettings.shape.kubeconfig.describe(
    'of the management cluster; default `KUBECONFIG`, `~/.kube/config`, or the service account of the agent’s pod',
  ),
  context: kubeSettings.shape.context,
  cluster: z.string().min(1).describe('name of the Cluster object whose nodes the agent watches'),
  namespace: z.string().min(1).default('default').describe('namespace of that object'),
});

export type ClusterApiSettings = z.output<typeof settings>;

const open = async (given: ClusterApiSettings, context: IntegrationContext) =>
  (await import('./cluster-api.ts')).openClusterApi(given, context);

export const clusterApiIntegration: Integration<typeof settings> = {
  kind: 'cluster-api',
  means: phrase('the MachineDeployments and MachinePools of one Cluster API cluster as node groups'),
  needs: phrase('permission to list its Cluster API resources in the management cluster; to act, to patch them'),
  settings,
  example: { kubeconfig: '~/.kube/management', cluster: 'prod', namespace: 'clusters' },
  trust: 'engine',
  owns: ['node-group'],
  actions: ['node-group.grow', 'node-group.remove-node', 'node-group.set-floor'],
  ...polled('cluster-api', open),
};
