import { expect, test } from 'vitest';
import { strandedInstancesOn } from '../../../../agent/guard/state-after/stranded.ts';
import type { LabelRule, Placement, SpreadRule, Taint } from '../../../../model/cluster/placement.ts';
import type { ClusterNode, Instance } from '../../../../model/inventory.ts';
import { testCluster, testInstance } from '../fixture.ts';

const node = (id: string, more: Partial<ClusterNode> = {}, taints: Taint[] = []): ClusterNode => ({
  ...testCluster().nodes[0]!,
  id,
  labels: { host: id, zone: 'z', size: '4' },
  scheduling: { name: id, allocatable: { cpu: 0.3, pods: 9 }, taints },
  ...more,
});
const pod = (app: string, nodeId: string, placement: Partial<Placement> = {}, more: Partial<Instance> = {}) =>
  testInstance(app, app, nodeId, {
    labels: { app },
    placement: { namespace: 'shop', requests: { pods: 1 }, ...placement },
    ...more,
  });
const web = (placement?: Partial<Placement>, more?: Partial<Instance>) => pod('web', 'a', placement, more);
const rule = (key: string, operator: LabelRule['operator'], ...values: string[]) => [{ key, operator, values }];
const peers = (app: string, topologyKey = 'host', namespaces: string[] | null = ['shop']) => [
  { topologyKey, namespaces, labels: rule('app', 'In', app) },
];
const spread = (more: Partial<SpreadRule> = {}) => ({
  spread: [{ ...peers('web')[0]!, maxSkew: 1, minDomains: 1, honorsSelector: true, honorsTaints: false, ...more }],
});
const cpu = (cores: number) => ({ requests: { cpu: cores, pods: 1 } });
const tainted = [node('b', {}, [{ key: 'gpu', value: 'yes', effect: 'NoSchedule' }])];
const two = [node('b'), node('c')];
const onlyB = [rule('metadata.name', 'In', 'b')];
const peer = pod('web', 'b');

const cases: [string, string, Instance[], ClusterNode[]?][] = [
  ['no constraint', '', [web()]],
  ['a local volume', 'local-volume', [web({}, { localVolume: 'pv' })]],
  ['a pinned instance', '', [web(cpu(9), { pinned: true })]],
  ['a terminating instance', '', [web(cpu(9), { state: 'terminating' })]],
  ['a placeholder', '', [web({ ...cpu(9), isExpendable: true })]],
  ['an engine without a scheduler', '', [testInstance('web', 'web', 'a')], []],
  ['a constraint that cannot be checked', 'unchecked', [web({ unchecked: 'resourceClaims' })]],
  [
    'only unusable nodes',
    'no-node',
    [web()],
    [node('b', { cordoned: true }), node('c', { state: 'not-ready' }), testCluster().nodes[0]!],
  ],
  ['a selector for its own node', 'selector', [web({ nodes: [rule('host', 'In', 'a')] })]],
  ['a second term that matches', '', [web({ nodes: [rule('host', 'In', 'a'), ...onlyB] })]],
  [
    'every operator met',
    '',
    [
      web({
        nodes: [
          [
            rule('size', 'Gt', '3'),
            rule('size', 'Lt', '5'),
            rule('x', 'NotIn', '1'),
            rule('x', 'DoesNotExist'),
            rule('host', 'Exists'),
          ].flat(),
        ],
      }),
    ],
  ],
  [
    'no operator met',
    'selector',
    [
      web({
        nodes: [
          rule('size', 'Gt', '4'),
          rule('size', 'Lt', '4'),
          rule('host', 'NotIn', 'b'),
          rule('host', 'DoesNotExist'),
          rule('x', 'Exists'),
        ],
      }),
    ],
  ],
  ['one volume in another zone', 'volume', [web({ volumeNodes: [onlyB, [rule('zone', 'In', 'y')]] })]],
  ['a volume in the same zone', '', [web({ volumeNodes: [[rule('zone', 'In', 'z')]] })]],
  [
    'tolerations for other taints',
    'taint',
    [web({ tolerations: [{ key: 'x' }, { key: 'gpu', value: 'no' }, { effect: 'NoExecute' }] })],
    tainted,
  ],
  ['a tolerated taint', '', [web({ tolerations: [{ key: 'x' }, { key: 'gpu' }] })], tainted],
  ['a taken host port', 'host-port', [web({ hostPorts: ['80'] }), peer, pod('db', 'b', { hostPorts: ['80'] })]],
  ['a free host port', '', [web({ hostPorts: ['80'] }), pod('db', 'b', { hostPorts: ['81'] })]],
  ['affinity to what stays behind', 'affinity', [web({ affinity: peers('db') }), pod('db', 'a', {}, { pinned: true })]],
  ['affinity to nothing', 'affinity', [web({ affinity: peers('db') })]],
  ['affinity to what moves later', '', [web({ affinity: peers('db') }), pod('db', 'a')]],
  ['affinity to itself', '', [web({ affinity: peers('web') })]],
  ['affinity to a replica that stays behind', 'affinity', [web({ affinity: peers('web') }), web({}, { pinned: true })]],
  ['affinity by a label that no node has', 'affinity', [web({ affinity: peers('web', 'rack') })]],
  ['its own anti-affinity', 'anti-affinity', [web({ antiAffinity: peers('web') }), peer]],
  [
    'the anti-affinity of another',
    'anti-affinity',
    [web(), pod('db', 'b', { antiAffinity: peers('web', 'zone', null) })],
    two,
  ],
  ['anti-affinity and a spare node', '', [web({ antiAffinity: peers('web') }), peer], two],
  ['anti-affinity in another namespace', '', [web({ antiAffinity: peers('web', 'host', ['other']) }), peer]],
  ['anti-affinity by a label that no node has', '', [web({ antiAffinity: peers('web', 'rack') }), peer]],
  ['a spread that counts the drained node', 'spread', [web(spread()), peer]],
  ['a skew at its maximum', '', [web(spread({ maxSkew: 2 })), peer]],
  ['a spread of other instances', '', [pod('db', 'a', spread()), peer]],
  ['a spread that honors taints', '', [web(spread({ honorsTaints: true })), peer]],
  ['too few domains', 'spread', [web(spread({ honorsTaints: true, minDomains: 2 })), peer]],
  ['a spread that honors the selector', '', [web({ ...spread(), nodes: onlyB }), peer]],
  ['a spread that ignores the selector', 'spread', [web({ ...spread({ honorsSelector: false }), nodes: onlyB }), peer]],
  ['a spread by a label that no node has', 'spread', [web(spread({ topologyKey: 'rack' }))]],
  ['exactly enough room', '', [web(cpu(0.1)), pod('db', 'b', cpu(0.2)), peer]],
  ['one millicore too little', 'room', [web(cpu(0.101)), pod('db', 'b', cpu(0.2))]],
  ['room for each but not for both', 'room', [web(cpu(0.2)), web(cpu(0.2))]],
  ['room that spreading fragments', 'room', [web(cpu(0.1)), web(cpu(0.1)), web(cpu(0.3))], two],
  ['room that a placeholder gives up', '', [web(cpu(0.3)), pod('db', 'b', { ...cpu(0.3), isExpendable: true })]],
  ['a resource that no node has', 'room', [web({ requests: { gpu: 1 } })]],
];

test.each(cases)('a drain with %s meets the obstacle "%s"', (_, obstacle, instances, others = [node('b')]) => {
  const stranded = strandedInstancesOn(['a'], testCluster({ nodes: [node('a'), ...others], instances }));
  expect(stranded.map((one) => one.obstacle).join()).toBe(obstacle);
});

test('a prediction is reused only for the same nodes', () => {
  const inventory = testCluster({ nodes: [node('a'), node('b')], instances: [web()] });
  expect(strandedInstancesOn(['a'], inventory)).toBe(strandedInstancesOn(['a'], inventory));
  expect(strandedInstancesOn(['a', 'b'], inventory)).toMatchObject([{ obstacle: 'no-node' }]);
});
