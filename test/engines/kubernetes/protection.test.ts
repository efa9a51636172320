import { expect, test } from 'vitest';
import type { ActionSpec } from '../../../model/actions.ts';
import { act, answer, cluster } from '../../agent/guard/fixture.ts';
import { ago, inventoryOf, named, ownedBy, running, waiting } from './objects.ts';

interface Given {
  readonly metadata?: object;
  readonly spec?: object;
  readonly status?: object;
  readonly nodeAnnotations?: object;
  readonly job?: object;
}

/** A StatefulSet with one ready pod, and `shop/app-1` as given. */
function seen({ metadata, spec, status = running(false), nodeAnnotations, job }: Given) {
  const pod = (name: string, more?: object) => ({
    metadata: named(name, { ...ownedBy('StatefulSet', 'app'), ...more }),
    spec: { nodeName: 'n', containers: [], restartPolicy: 'Always' },
    status: running(true),
  });
  const own = pod('app-1', metadata);
  return inventoryOf({
    pods: [pod('app-0'), { ...own, spec: { ...own.spec, ...spec }, status }],
    nodes: [{ metadata: { name: 'n', annotations: nodeAnnotations }, spec: {}, status: {} }],
    jobs: job ? [{ metadata: named('batch'), spec: {}, status: {}, ...job }] : [],
  });
}

const annotated = (key: string, value: string) => ({ metadata: { annotations: { [key]: value } } });
const ofJob = { metadata: ownedBy('Job', 'batch'), spec: { restartPolicy: 'Never' } };
const idempotent = { metadata: named('batch', annotated('homeostat.dev/idempotent', 'true').metadata) };
const doNotDisrupt = annotated('karpenter.sh/do-not-disrupt', 'true');

test.each<[string, Given, string?]>([
  ['of a StatefulSet', {}],
  ['of an operator that keeps it running', { metadata: ownedBy('StrimziPodSet', 'kafka') }],
  ['of a Job', { ...ofJob, job: {} }, 'NOT_REPEATABLE'],
  ['of a Job that cannot be read', ofJob, 'NOT_REPEATABLE'],
  ['of an idempotent Job', { ...ofJob, job: idempotent }],
  [
    'of an idempotent Job without retries',
    { ...ofJob, job: { ...idempotent, spec: { backoffLimit: 0 } } },
    'NOT_REPEATABLE',
  ],
  ['without a controller', { metadata: { ownerReferences: [] } }, 'NOT_REPEATABLE'],
  ['of a workflow', { metadata: ownedBy('Workflow', 'etl'), spec: { restartPolicy: 'OnFailure' } }, 'NOT_REPEATABLE'],
  ['marked do-not-disrupt', doNotDisrupt, 'DO_NOT_DISRUPT'],
  ['marked do-not-evict', annotated('karpenter.sh/do-not-evict', 'true'), 'DO_NOT_DISRUPT'],
  ['marked not safe to evict', annotated('cluster-autoscaler.kubernetes.io/safe-to-evict', 'false'), 'DO_NOT_DISRUPT'],
  ['marked safe to evict', annotated('cluster-autoscaler.kubernetes.io/safe-to-evict', 'true')],
  ['on a node marked do-not-disrupt', { nodeAnnotations: doNotDisrupt.metadata.annotations }, 'DO_NOT_DISRUPT'],
  ['that is terminating', { metadata: { deletionTimestamp: ago(-20) } }, 'TERMINATING'],
])('the objection to evicting an unready pod %s', (_, given, code) => {
  expect(seen(given).objections!.find(({ instanceId }) => instanceId === 'shop/app-1')?.code).toBe(code);
});

const actions: Readonly<Record<string, ActionSpec>> = {
  restart: act('instance.restart', 'shop/app-1'),
  drain: act('node.drain', 'n'),
  reboot: act('node.reboot', 'n'),
  'scale-in': act('workload.scale', 'shop/app', { to: 1 }),
  'scale-out': act('workload.scale', 'shop/app', { to: 3 }),
  rollout: act('workload.set-resources', 'shop/app', { cpuCores: 1, memoryBytes: 2 ** 30 }),
};

test.each<[string, Given, string]>([
  ['nothing', {}, ''],
  ['do-not-disrupt', doNotDisrupt, 'restart drain reboot scale-in rollout'],
  [
    'do-not-disrupt in a crash loop',
    { ...doNotDisrupt, status: waiting('CrashLoopBackOff') },
    'restart drain reboot scale-in',
  ],
  [
    'scale-down-disabled',
    { nodeAnnotations: { 'cluster-autoscaler.kubernetes.io/scale-down-disabled': 'true' } },
    'drain reboot',
  ],
  ['its grace period', { metadata: { deletionTimestamp: ago(-20) } }, 'restart'],
])('what the guard refuses for an unready pod protected by %s', (_, given, expected) => {
  const { nodes = [], workloads = [], instances = [], objections = [] } = seen(given);
  const inventory = cluster({
    nodes,
    workloads,
    instances,
    objections: objections.map((one) => ({ ...one, by: 'k' })),
  });
  const facts = { inventory, unhealthyInstances: new Set(['shop/app-1']) };
  const isRefused = (name: string) =>
    /^deny (objections|terminating)$/.test(answer({ actions: [actions[name]!], facts }));
  expect(Object.keys(actions).filter(isRefused).join(' ')).toBe(expected);
});
