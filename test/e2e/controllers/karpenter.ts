import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ControlPlane } from '../../servers/controllers/control-plane.ts';
import { builtController, installCrds } from '../../servers/controllers/published.ts';

/** What the kwok provider charges for one core. It writes a node's price into the label `kwokPriceLabel`. */
export const kwokCoreHour = 0.05;
export const kwokPriceLabel = 'eks-node-viewer/instance-price';
export const inNodePool = (name: string) => ({ 'karpenter.sh/nodepool': name });

const requirement = (key: string, ...values: string[]) => ({ key, operator: 'In', values });
const onDemand = requirement('karpenter.sh/capacity-type', 'on-demand');

const instanceTypes = [2, 4, 8, 16, 32, 64].map((cores) => ({
  name: `s-${cores}x`,
  architecture: 'amd64',
  operatingSystems: ['linux'],
  resources: { cpu: `${cores}`, memory: `${4 * cores}Gi`, pods: '110', 'ephemeral-storage': '20Gi' },
  offerings: [
    {
      Price: kwokCoreHour * cores,
      Available: true,
      Requirements: [onDemand, requirement('topology.kubernetes.io/zone', 'a')],
    },
  ],
}));

/** The kwok provider gives the requests of the first pods as a machine's capacity, where a cloud and a kubelet give its size. */
async function reportCapacity(plane: ControlPlane): Promise<void> {
  for (const path of ['/apis/karpenter.sh/v1/nodeclaims', '/api/v1/nodes'])
    for (const { metadata, status } of await plane.list(path)) {
      const type = instanceTypes.find(({ name }) => name === metadata.labels?.['node.kubernetes.io/instance-type']);
      if (type && status?.capacity && status.capacity.cpu !== type.resources.cpu)
        await plane.set(`${path}/${metadata.name}/status`, { '/status/capacity': type.resources });
    }
}

/** The real Karpenter with its kwok provider, which creates Node objects in place of machines. */
export async function startKarpenter(plane: ControlPlane) {
  const [program, types] = [join(builtController('karpenter'), 'bin/kwok'), join(plane.folder, 'instance-types.json')];
  writeFileSync(types, JSON.stringify(instanceTypes));
  await installCrds(plane, 'karpenter');
  await plane.post('/apis/scheduling.k8s.io/v1/priorityclasses', {
    metadata: { name: 'homeostat-headroom' },
    value: -5,
    preemptionPolicy: 'Never',
  });
  plane.play(() => reportCapacity(plane));
  plane.startController(program, ['--disable-leader-election', `--instance-types-file-path=${types}`]);
}

export function kwokNodePool(
  name: string,
  { joinsAfter = '0s', consolidationPolicy = 'WhenEmptyOrUnderutilized', limits = {} } = {},
): object[] {
  const nodeClassRef = { group: 'karpenter.kwok.sh', kind: 'KWOKNodeClass', name };
  return [
    {
      apiVersion: 'karpenter.kwok.sh/v1alpha1',
      kind: 'KWOKNodeClass',
      metadata: { name },
      spec: { nodeRegistrationDelay: joinsAfter },
    },
    {
      apiVersion: 'karpenter.sh/v1',
      kind: 'NodePool',
      metadata: { name },
      spec: {
        limits,
        disruption: { consolidationPolicy, consolidateAfter: '5s', budgets: [{ nodes: '100%' }] },
        template: { spec: { nodeClassRef, requirements: [onDemand] } },
      },
    },
  ];
}
