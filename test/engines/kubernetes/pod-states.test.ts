import { expect, test } from 'vitest';
import { appPodSpec, appPodStatus, diagnoseObjects, webController, webPod } from './failing-workload.ts';
import { inventoryOfObjects, objectMeta, secondsAgo, waitingPodStatus } from './objects.ts';

test.each([
  [4, 8, 5, 'crash-looping'],
  [4, 60, 100, 'crash-looping'],
  [4, 8, 31, 'running'],
  [1, 8, 5, 'running'],
  [9, 7_200, 5, 'running'],
])('a ready pod with %i restarts, which last ran %i s and is up for %i s, is %s', (restartCount, ranS, upS, state) => {
  const status = appPodStatus(true, {
    restartCount,
    state: { running: { startedAt: secondsAgo(upS) } },
    lastState: { terminated: { exitCode: 1, startedAt: secondsAgo(upS + ranS), finishedAt: secondsAgo(upS) } },
  });
  expect(inventoryOfObjects({ pods: [webPod('web-0', appPodSpec(), status)] }).instances?.[0]?.state).toBe(state);
});

const notFound = 'MountVolume.SetUp failed for volume "conf" : configmap "ledger" not found';

test.each([
  ['is over once its ConfigMap is created', notFound, 30, 5, []],
  ['is over if it only timed out', 'Unable to attach or mount volumes: unmounted volumes=[conf]', 30, 5, []],
  ['stands if it recurs', notFound, 5, 30, ['volume-unavailable']],
  ['of another volume stands', 'MountVolume.SetUp failed for volume "data" : no path', 30, 5, ['volume-unavailable']],
  ['does not explain a pod that never starts afterwards', notFound, 400, 300, ['replicas-unavailable']],
])('a mount error %s', (_, message, errorAgoS, createdAgoS, types) => {
  const spec = appPodSpec({}, { volumes: [{ name: 'conf', configMap: { name: 'ledger' } }] });
  const involvedObject = { kind: 'Pod', namespace: 'shop', name: 'web-0' };
  const { conditions } = diagnoseObjects({
    statefulsets: [webController(spec)],
    pods: [webPod('web-0', spec, waitingPodStatus('ContainerCreating'))],
    configmaps: [{ metadata: objectMeta('ledger', { creationTimestamp: secondsAgo(createdAgoS) }) }],
    events: [
      {
        metadata: objectMeta('mount'),
        involvedObject,
        type: 'Warning',
        reason: 'FailedMount',
        message,
        lastTimestamp: secondsAgo(errorAgoS),
      },
    ],
  });
  expect(conditions.map(({ type }) => type)).toEqual(types);
});
