import { expect, test } from 'vitest';
import { type AlertLabels, alertSubjectOf, areEntityLabels } from '../../model/alerts/alert-subject.ts';
import { indexEntityNames } from '../../model/cluster/entity-names.ts';
import { entityKey } from '../../model/entity.ts';
import { testCluster } from './guard/fixture.ts';
import { ReportHarness } from './report-harness.ts';

const { instances, nodes, workloads } = testCluster();
/** A pod as the Kubernetes engine lists it: its id is its replica slot in the workload, and nodes have no addresses. */
const pod = (workloadId: string, name: string, nodeId: string, claim?: string) => {
  const volumes = claim === undefined ? [] : [{ id: claim, bytes: 1 }];
  return { ...instances[0]!, id: `${workloadId}-1`, workloadId, name, nodeId, volumes };
};
const pods = [
  pod('shop/db', 'db-0', 'n1', 'data'),
  pod('staging/db', 'db-0', 'n2', 'data'),
  pod('shop/cart', 'cart-x', 'n1'),
  pod('mon/kube-state-metrics', 'kube-state-metrics-x', 'n1'),
  pod('mon/node-exporter', 'node-exporter-x', 'n2'),
  pod('mon/cluster-stats', 'cluster-stats-x', 'n1'),
];
const names = indexEntityNames(
  {
    instances: pods,
    nodes: ['n1', 'n2'].map((id) => ({ ...nodes[0]!, id })),
    workloads: pods.map(({ workloadId: id }) => ({ ...workloads[0]!, id })),
    jobs: [{ id: 'shop/report-1', workloadId: 'shop/report-1', state: 'failed', attempts: 1 }],
  },
  [],
);

const ksm = { job: 'kube-state-metrics', namespace: 'mon', pod: 'kube-state-metrics-x', instance: '10.1.0.1:8080' };
const nodeExporter = { job: 'node-exporter', namespace: 'mon', pod: 'node-exporter-x', instance: '10.0.0.2:9100' };
const kubelet = { job: 'kubelet', node: 'n2', instance: '10.0.0.2:10250' };
const renamed = { job: 'stats', namespace: 'mon', pod: 'cluster-stats-x' };

test.each<[string, AlertLabels, string | null]>([
  ['a pod whose name is in two namespaces', { namespace: 'staging', pod: 'db-0' }, 'instance/staging/db-1'],
  ['a pod that only another namespace has', { namespace: 'staging', pod: 'cart-x' }, 'instance/staging/cart-x'],
  [
    'a pod with its workload and node',
    { namespace: 'shop', pod: 'cart-x', deployment: 'cart', node: 'n1' },
    'instance/shop/cart-1',
  ],
  ['a replaced pod', { namespace: 'shop', pod: 'cart-7d9f8c6b5-x2x4z', node: 'n1' }, 'workload/shop/cart'],
  ['a replaced pod of no known workload', { namespace: 'staging', pod: 'cart-1' }, 'instance/staging/cart-1'],
  ['an exported pod', { ...ksm, exported_namespace: 'shop', exported_pod: 'db-0' }, 'instance/shop/db-1'],
  ['an exported namespace', { ...ksm, exported_namespace: 'shop', deployment: 'cart' }, 'workload/shop/cart'],
  ['an exported node', { ...ksm, node: 'n1', exported_node: 'n2' }, 'node/n2'],
  ['the node on which the exporter runs', { ...ksm, node: 'n1' }, 'node/n1'],
  ["the exporter's own pod", { ...ksm, uid: 'u', node: 'n1' }, 'instance/mon/kube-state-metrics-1'],
  ["the exporter's target", ksm, 'instance/mon/kube-state-metrics-1'],
  ['a namespace', { ...ksm, namespace: 'shop' }, null],
  ['an unknown Deployment', { ...ksm, namespace: 'shop', deployment: 'new', node: 'n1' }, 'workload/shop/new'],
  ['a Job', { ...ksm, namespace: 'shop', job_name: 'report-1' }, 'job/shop/report-1'],
  ['a node, from an exporter of any name', { ...renamed, node: 'n2' }, 'node/n2'],
  ['a claim', { ...kubelet, namespace: 'shop', persistentvolumeclaim: 'data' }, 'instance/shop/db-1'],
  ["a host, by its exporter's pod", nodeExporter, 'node/n2'],
  [
    "node-exporter's own pod",
    { ...ksm, pod: 'node-exporter-x', container: 'node-exporter', uid: 'u' },
    'instance/mon/node-exporter-1',
  ],
  ['a topic', { job: 'kafka-exporter', namespace: 'mon', pod: 'node-exporter-x', topic: 'orders' }, 'queue/orders'],
])('resolves the subject of an alert about %s', (_, labels, subject) => {
  const found = alertSubjectOf(labels, names);
  expect(found && entityKey(found.entity)).toBe(subject);
});

test("a silence matches a workload by its own name, not by its autoscaler's name", () => {
  expect(areEntityLabels({ namespace: 'shop', deployment: 'cart' })).toBe(true);
  expect(areEntityLabels({ namespace: 'shop', horizontalpodautoscaler: 'cart' })).toBe(false);
});

test('an inhibited alert is recorded, and opens an incident only once it is no longer inhibited', () => {
  const harness = new ReportHarness().watch(5);
  const alert = harness.alert({ alertname: 'Filling', namespace: 'shop', persistentvolumeclaim: 'data' });
  harness.send('queried', harness.alerts([{ ...alert, isSuppressed: true }], [])).watch(60);
  expect([harness.agent.knowledge.alerts.size, harness.incidents()]).toEqual([1, []]);
  harness.send('queried', harness.alerts([alert], [])).watch(60);
  expect(harness.incidents().map(({ entity }) => entity.id)).toEqual(['PersistentVolumeClaim/shop/data']);
});
