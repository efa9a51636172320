import { expect, test } from 'vitest';
import { containerStatusesOf } from '../../../engines/kubernetes/conditions/availability.ts';
import type { KubeEvent, Pod } from '../../../engines/kubernetes/objects.ts';
import { hourMs } from '../../../model/time.ts';
import { type ClusterRecording, diagnoseRecording, loadRecording } from './recorded.ts';

const isBackingOff = (pod: Pod) =>
  containerStatusesOf(pod).some(
    ({ restartCount, state }) => restartCount > 1 || /ImagePull/.test(state?.waiting?.reason ?? ''),
  );

/** The same cluster after an hour of back-off: of the events about such a pod, only `BackOff` is left. */
function anHourOld(given: ClusterRecording): ClusterRecording {
  const recording = structuredClone(given);
  const pods = (recording.objects.pods as Pod[]).filter(isBackingOff);
  for (const pod of pods) {
    Object.assign(pod.metadata, {
      creationTimestamp: new Date(Date.parse(pod.metadata.creationTimestamp) - hourMs).toISOString(),
    });
    for (const status of containerStatusesOf(pod))
      if (status.restartCount > 1) Object.assign(status, { restartCount: 20 });
  }
  recording.objects.events = (recording.objects.events as KubeEvent[]).filter(
    ({ reason, involvedObject }) =>
      reason === 'BackOff' || !pods.some(({ metadata }) => metadata.uid === involvedObject.uid),
  );
  return recording;
}

const causesIn = (recording: ClusterRecording) =>
  diagnoseRecording(recording)
    .map(({ object, type, field }) => `${object.namespace}/${object.name} ${type} ${field?.path}`)
    .sort();

test.each(['faulty-cluster', 'fault-cases', 'semantics'])(
  'the faults of %s keep their cause and field for an hour',
  (name) => {
    const recording = loadRecording(name);
    expect(causesIn(anHourOld(recording))).toEqual(causesIn(recording));
  },
);

const nowMs = Date.UTC(2026, 0, 1);
const ago = (seconds: number) => new Date(nowMs - 1_000 * seconds).toISOString();
const metadata = { name: 'app', namespace: 'shop', uid: 'app', creationTimestamp: ago(4_000) };
const typesOf = (objects: object) => diagnoseRecording({ nowMs, objects, logs: {} }).map(({ type }) => type);
const livenessProbe = { httpGet: { port: 80 } };

test.each<[string, object, number, number, string]>([
  ['stops cleanly at its third failed probe', { livenessProbe }, 0, 30, 'probe-failing'],
  ['ignores SIGTERM until its grace ends', { livenessProbe }, 137, 60, 'probe-failing'],
  ['gets SIGTERM after it has run for a while', { livenessProbe }, 143, 300, 'probe-failing'],
  ['outlasts its startup probe', { startupProbe: { ...livenessProbe, failureThreshold: 12 } }, 0, 120, 'probe-failing'],
  [
    'is stopped for its hook',
    { lifecycle: { postStart: { exec: { command: ['false'] } } } },
    137,
    30,
    'container-cannot-start',
  ],
  ['ends before a probe could fail', { livenessProbe }, 0, 2, 'container-crashing'],
  ['gets SIGKILL without a grace period', { livenessProbe }, 137, 30, 'container-crashing'],
  ['fails by itself', { livenessProbe }, 1, 30, 'container-crashing'],
])('without events, a container that %s is diagnosed from its last run', (_, container, exitCode, ranS, type) => {
  const lastState = { terminated: { exitCode, startedAt: ago(100 + ranS), finishedAt: ago(100) } };
  const status = {
    name: 'app',
    ready: false,
    restartCount: 20,
    state: { waiting: { reason: 'CrashLoopBackOff' } },
    lastState,
  };
  const spec = { nodeName: 'a', restartPolicy: 'Always', containers: [{ name: 'app', image: 'app', ...container }] };
  expect(typesOf({ pods: [{ metadata, spec, status: { phase: 'Running', containerStatuses: [status] } }] })).toEqual([
    type,
  ]);
});

test.each([
  [21, 900, ['status-failing']],
  [21, 1_200, []],
  [200, 900, []],
])('a warning that came %i times in an hour, last %i s ago, gives %j', (count, agoS, types) => {
  const involvedObject = { kind: 'Certificate', namespace: 'shop', name: 'app' };
  const event = {
    metadata,
    involvedObject,
    count,
    reason: 'Failed',
    firstTimestamp: ago(3_600 + agoS),
    lastTimestamp: ago(agoS),
  };
  expect(typesOf({ events: [event] })).toEqual(types);
});
