import { expect } from 'vitest';
import { listIsolatedPods } from '../../../engines/kubernetes/isolation.ts';
import type { Condition } from '../../../model/conditions/condition.ts';
import { containmentConditions } from '../../../model/security/containment.ts';
import {
  appPodSpec,
  appPodStatus,
  diagnoseObjects,
  webController,
  webPod,
} from '../../engines/kubernetes/failing-workload.ts';
import { cacheOfObjects, objectMeta, secondsAgo } from '../../engines/kubernetes/objects.ts';
import { diagnoseRecording, loadRecording, measuredCpuOf, withSteadyLog } from '../../engines/kubernetes/recorded.ts';
import { faked, type Situation, testConditions } from '../harness/condition-cases.ts';

const typesOf = (conditions: readonly Condition[]) => conditions.map(({ type }) => type);

/** In a snapshot of a real cluster, each situation has a namespace, which is found by one of its objects. */
function snapshot(file: string) {
  const recording = loadRecording(file);
  const conditions = diagnoseRecording(recording);
  const objects = Object.values(recording.objects).flat();
  return (name: string, title: string): Situation => ({
    title: `${title} (snapshot ${file})`,
    async observe() {
      const namespace = objects.find(({ metadata }) => metadata.name === name)?.metadata.namespace;
      expect(namespace).toBeDefined();
      return typesOf(conditions.filter(({ object }) => object.namespace === namespace));
    },
  });
}
const [cluster, cases, semantics] = [snapshot('faulty-cluster'), snapshot('fault-cases'), snapshot('semantics')];

const reason = 'no snapshot has it';
const written = (title: string, objects: Parameters<typeof diagnoseObjects>[0]) =>
  faked(reason, title, async () => typesOf(diagnoseObjects(objects).conditions));
const ready = (status: string, reason = '') => ({
  conditions: [{ type: 'Ready', status, reason, lastTransitionTime: secondsAgo(3_600) }],
});

const unreadyPodOn = (title: string, status: string) =>
  written(title, {
    nodes: [{ metadata: objectMeta('node-1', { namespace: undefined }), spec: {}, status: ready(status) }],
    statefulsets: [webController(appPodSpec())],
    pods: [webPod('web-0', appPodSpec(), appPodStatus(false))],
  });

const webhook = (failurePolicy: string) => {
  const webhooks = [{ name: 'gate.example', failurePolicy, clientConfig: { service: objectMeta('gone') } }];
  return written(`a webhook without its Service and with the policy ${failurePolicy}`, {
    services: [],
    validatingwebhookconfigurations: [{ metadata: objectMeta('gate', { namespace: undefined }), webhooks }],
  } as never);
};

const customResource = (title: string, spec: object) =>
  faked(reason, title, async () => {
    const custom = [
      { kind: 'Kafka', apiVersion: 'example/v1', metadata: objectMeta('a'), spec, status: ready('False', 'NoQuorum') },
    ];
    return typesOf(diagnoseRecording({ nowMs: Date.parse(secondsAgo(0)), objects: {}, logs: {} }, { custom } as never));
  });

const throttled = (line: string) =>
  faked('the throttling is recorded, the log is not', `a throttled pod that logs "${line}"`, async () => {
    const recording = withSteadyLog(loadRecording('semantics'), 'ok-busy', line);
    const conditions = diagnoseRecording(recording, await measuredCpuOf(recording, 'proxy'));
    return typesOf(conditions.filter(({ object }) => object.name === 'ok-busy'));
  });

const isolatedPod = (title: string, policyTypes: string[]) =>
  faked('only an action leaves this state', title, async () => {
    const labels = { 'homeostat.dev/isolated': 'u' };
    const pod = webPod('web-0', appPodSpec(), appPodStatus(true), { uid: 'u', labels });
    const spec = { podSelector: { matchLabels: labels }, policyTypes };
    const cache = cacheOfObjects({ networkpolicies: [{ metadata: objectMeta('homeostat-isolate-u'), spec }] });
    return typesOf(containmentConditions(listIsolatedPods(cache, [{ id: 'web-0', pod }] as never)));
  });
const isolated = isolatedPod('an isolated pod', ['Ingress', 'Egress']);
const reopened = isolatedPod('an isolated pod whose egress was opened', ['Ingress']);

const crashing = cluster('reminders', 'a container that exits at every start');
const outOfMemory = cluster('indexer', 'a container over its memory limit');
const overQuota = cluster('team-share', 'a quota that refuses pods');
const noCommand = cases('payslips', 'a command that does not exist');
const wrongPort = cluster('geocoder', 'a wrong targetPort');

testConditions('kubernetes', {
  'node-unhealthy': [unreadyPodOn('a silent node', 'Unknown'), unreadyPodOn('an unready pod on a ready node', 'True')],
  'volume-unavailable': [cluster('scans-data', 'a missing StorageClass'), cluster('spare', 'a claim that no pod uses')],
  'reference-missing': [cluster('payouts', 'a missing Secret'), cases('throttler', 'a malformed ConfigMap')],
  'quota-exceeded': [overQuota, cases('seats', 'a quota that is exactly used')],
  'admission-refused': [cases('kiosk', 'Pod Security'), overQuota],
  'webhook-unavailable': [webhook('Fail'), webhook('Ignore')],
  'rbac-denied': [cluster('switchboard', 'a Role without a verb'), semantics('doorman', 'a gateway that answers 401')],
  'pod-unschedulable': [cluster('transcoder', 'a selector for no node'), cases('gpu-driver', 'that in a DaemonSet')],
  'image-pull-failed': [cluster('avatars', 'a tag that does not exist'), noCommand],
  'container-cannot-start': [noCommand, crashing],
  'container-crashing': [crashing, cases('postbox', 'a single restart')],
  'container-oom-killed': [outOfMemory, cases('timesheets', 'a kill by a liveness probe')],
  'cpu-throttled': [throttled('WARN slow request'), throttled('INFO chunk took 9s')],
  'probe-failing': [cluster('wishlist', 'a probe of the wrong port'), semantics('pgmain', 'errors that probes cause')],
  'pod-evicted': [cases('unpacker', 'a full emptyDir'), outOfMemory],
  'deletion-stuck': [cases('drafts-disk', 'a deleted claim in use'), cases('livestream', 'a slow graceful shutdown')],
  'replicas-unavailable': [
    written('a StatefulSet that creates no pod', { statefulsets: [webController(appPodSpec())], pods: [] }),
    cases('shards', 'a partitioned update'),
  ],
  'scaled-to-zero': [cluster('seatmap', 'a dependency without replicas'), semantics('shopfront', 'a canary at rest')],
  'autoscaler-failing': [
    cluster('daytime', 'a target that does not exist'),
    written('a target that was scaled to zero', {
      statefulsets: [webController(appPodSpec(), { replicas: 0 })],
      horizontalpodautoscalers: [
        {
          metadata: objectMeta('web'),
          spec: { maxReplicas: 3, scaleTargetRef: { apiVersion: 'apps/v1', kind: 'StatefulSet', name: 'web' } },
          status: {
            conditions: [{ ...ready('False').conditions[0], type: 'ScalingActive', reason: 'ScalingDisabled' }],
          },
        },
      ],
    }),
  ],
  'errors-logged': [cases('rewards', 'a rotated password'), cases('bug-tracker', 'error words in a healthy log')],
  'status-failing': [customResource('an unready resource', {}), customResource('a suspended one', { suspend: true })],
  'service-misconfigured': [wrongPort, cases('almanac', 'a port that the pod serves without declaring it')],
  'listens-on-loopback': [semantics('quotes', 'a server bound to 127.0.0.1'), wrongPort],
  'address-wrong': [cases('invoicing', 'an address of no Service'), cases('mainframe', 'Services without selectors')],
  'network-policy-blocks': [
    cluster('baseline-b', 'a blocked caller'),
    cases('concierge', 'default deny with an allow'),
  ],
  'run-failed': [cluster('settlement', 'a CronJob whose run fails'), cluster('export', 'healthy Jobs')],
  'run-blocked': [cases('digest', 'a sidecar that never ends'), cluster('cleanup', 'a CronJob without a run')],
  'containment-active': [isolated, reopened],
  'containment-lost': [reopened, isolated],
});
