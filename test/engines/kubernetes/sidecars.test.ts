import { describe, expect, test } from 'vitest';
import { createAnalysis } from '../../../agent/analyze/analysis-state.ts';
import { ingestObservations } from '../../../agent/monitor/ingest.ts';
import { createMonitor } from '../../../agent/monitor/monitor.ts';
import { conditionFacts, requireTopology } from '../../../agent/plan/conditions/condition-facts.ts';
import { bindPlaybookStep } from '../../../agent/plan/playbooks/bind-playbook.ts';
import { allowedActionValues } from '../../../agent/plan/proposals/values.ts';
import { loadPlaybooks } from '../../../daemon/agent-files.ts';
import { assignPodsToReplicaSlots } from '../../../engines/kubernetes/pod-members.ts';
import { runInPods } from '../../../engines/kubernetes/run-command.ts';
import { KubeUsageReader } from '../../../engines/kubernetes/usage.ts';
import { lastingChangeOf } from '../../../model/changes/outstanding-change.ts';
import { changeLines } from '../../../views/approval-card/changes.ts';
import { planFor } from '../../agent/guard/fixture.ts';
import { callOf, declared } from '../../custom-actions/fixture.ts';
import { appPodStatus, crashingPodStatus, webController, webPod } from './failing-workload.ts';
import { cacheOfObjects, inventoryOfObjects, secondsAgo } from './objects.ts';

const mib = 2 ** 20;
const nowMs = Date.parse(secondsAgo(0));
const web = { kind: 'workload', id: 'shop/web' } as const;
const limited = (name: string, memory: string) => ({ name, resources: { limits: { cpu: '1', memory } } });
const [app, proxy, shipper] = [limited('app', '256Mi'), limited('proxy', '1Gi'), limited('shipper', '64Mi')];

interface Spec {
  readonly containers: readonly { readonly name: string }[];
  readonly initContainers?: readonly { readonly name: string }[];
}

const alone = { containers: [app] };
const injected = { containers: [proxy, app] };
const beside = { containers: [app, shipper] };
const native = { ...alone, initContainers: [{ ...shipper, restartPolicy: 'Always' }] };
const init = { ...alone, initContainers: [shipper] };

function objectsOf(template: Spec, spec: Spec, killed = '') {
  const statusOf = ({ name }: { name: string }) => ({
    ...(name === killed ? crashingPodStatus('OOMKilled', 137) : appPodStatus(true)).containerStatuses[0],
    name,
  });
  const status = {
    ...appPodStatus(killed === ''),
    containerStatuses: spec.containers.map(statusOf),
    initContainerStatuses: spec.initContainers?.map(statusOf),
  };
  return { statefulsets: [webController(template)], pods: [webPod('web-0', spec, status)] };
}

function factsOf(...given: Parameters<typeof objectsOf>) {
  const monitor = createMonitor({ clusterId: 'test' });
  const part = inventoryOfObjects(objectsOf(...given));
  ingestObservations(monitor, nowMs, [{ kind: 'inventory', source: 'kubernetes', observedAtMs: nowMs, part }]);
  return conditionFacts({ monitor, analysis: createAnalysis(), holds: [], nowMs });
}

describe('raising a memory limit', () => {
  const loaded = loadPlaybooks([]);
  const playbook = (loaded.ok ? loaded.playbooks : []).find(({ name }) => name === 'raise-memory-limit');
  function stepFor(...given: Parameters<typeof objectsOf>) {
    if (!playbook?.steps[0]) throw new Error('the playbook is missing');
    const facts = factsOf(...given);
    return bindPlaybookStep(playbook, playbook.steps[0], web, false, requireTopology(facts), facts);
  }

  test.each<[string, Spec, Spec, string, number]>([
    ['the app beside an injected proxy', alone, injected, 'app', 256],
    ['the app beside a proxy without a limit', alone, { containers: [{ name: 'proxy' }, app] }, 'app', 256],
    ['a declared sidecar', beside, beside, 'shipper', 64],
    ['a native sidecar', native, native, 'shipper', 64],
    ['an init container', init, init, 'shipper', 64],
  ])('changes and restores only that of %s', (_, template, spec, container, mebibytes) => {
    const step = stepFor(template, spec, container);
    expect(step?.action.params).toEqual({ container, cpuCores: null, memoryBytes: 1.5 * mebibytes * mib });
    expect(step?.undo?.params).toEqual({ container, cpuCores: null, memoryBytes: mebibytes * mib });
  });

  test('is not planned for an injected sidecar', () => expect(stepFor(alone, injected, 'proxy')).toBeNull());

  test('is undone to the template’s value, not to that of an outdated pod', () => {
    const step = stepFor({ containers: [limited('app', '200Mi')] }, alone, 'app');
    expect(step?.undo?.params).toEqual({ cpuCores: null, memoryBytes: 200 * mib });
  });

  test('names the container on the card', () => {
    const plan = { ...planFor([]), steps: [stepFor(beside, beside, 'shipper') ?? []].flat() };
    expect(changeLines({ inventory: null } as never, plan)).toEqual([
      'workload.set-resources shop/web (container shipper): memory 64 MiB → 96 MiB',
    ]);
  });

  test.each([
    ['shipper', 64, true],
    ['shipper', 256, false],
    ['app', 320, false],
    ['gone', 256, false],
  ])('of %s to %i MiB is in force: %s', (container, mebibytes, expected) => {
    const params = { container, cpuCores: null, memoryBytes: mebibytes * mib };
    const cluster = requireTopology(factsOf(beside, beside));
    expect(lastingChangeOf({ name: 'workload.set-resources' })?.isInForce?.(web.id, cluster, params)).toBe(expected);
  });

  test.each([
    ['512Mi', 'app'],
    ['shipper=96Mi', 'shipper'],
    ['shipper=512Mi', undefined],
    ['other=512Mi', undefined],
  ])('by the value %s means the container %s', (value, container) => {
    expect(allowedActionValues('workload.set-resources', web, factsOf(beside, beside))?.parse(value)?.container).toBe(
      container,
    );
  });
});

test('a pod’s limit includes its native sidecars, but no other init container', () => {
  const limits = [native, init].map(
    (spec) => inventoryOfObjects(objectsOf(spec, spec)).instances?.[0]?.memoryLimitBytes,
  );
  expect(limits).toEqual([320 * mib, 256 * mib]);
});

test('memory is sampled for each container', async () => {
  const objects = objectsOf(alone, injected);
  const containers = Object.entries({ app: '9Mi', proxy: '2Mi' }).map(([name, memory]) => ({
    name,
    usage: { memory },
  }));
  const items = [{ metadata: objects.pods[0]?.metadata, timestamp: secondsAgo(1), containers }];
  const api = { request: async ({ path }: { path: string }) => ({ items: path.endsWith('pods') ? items : [] }) };
  const { members } = assignPodsToReplicaSlots(cacheOfObjects(objects), new Map());
  const samples = await new KubeUsageReader({ api: api as never, namespaces: [], kubelets: 'none' }).read(
    [],
    members,
    nowMs,
  );
  expect(samples.map(({ attributes, value }) => [attributes?.part, value / mib])).toEqual([
    [undefined, 11],
    ['app', 9],
    ['proxy', 2],
  ]);
});

describe('a command', () => {
  const spec = declared({ name: 'fix', workload: web.id, exec: ['true'] }).spec('fix', web.id);

  test.each([
    ['runs in the template’s first container', {}, undefined, ['app']],
    ['runs in the container that it names', {}, 'proxy', ['proxy']],
    ['runs nowhere if no template shows the main container', { statefulsets: [] }, undefined, []],
  ])('%s', async (_, changes, container, expected) => {
    const objects = { ...objectsOf(alone, injected), ...changes };
    const cluster = cacheOfObjects(objects);
    const entered: (string | null)[] = [];
    const api = {
      request: async () => objects.pods[0],
      async webSocket({ path }: { path: string }) {
        entered.push(new URLSearchParams(path.split('?')[1]).get('container'));
        throw new Error('no kubelet');
      },
    };
    const call = { ...callOf(spec), api, notAfterMs: Infinity, sent: { count: 0, isOpen: false } };
    const watch = { objects: () => cluster, members: () => assignPodsToReplicaSlots(cluster, new Map()).members };
    await runInPods(call as never, { run: { exec: ['true'] }, instances: 'all', timeoutMs: 1_000, container }, watch);
    expect(entered).toEqual(expected);
  });

  test('names its container on the card', () => {
    expect(changeLines(factsOf(alone, injected) as never, planFor([spec])).join()).toContain('container: app');
  });
});
