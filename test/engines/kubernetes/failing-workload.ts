import { diagnoseKubernetes, kubeDiagnosisWarnings } from '../../../engines/kubernetes/conditions/diagnose.ts';
import { DiagnosisGraph } from '../../../engines/kubernetes/conditions/graph.ts';
import { conditionLines } from '../../../model/conditions/condition-lines.ts';
import { objectMeta, ownedBy, runningPodStatus, secondsAgo } from './objects.ts';
import { type ClusterRecording, snapshotOfRecording } from './recorded.ts';

export const appPodSpec = (container: object = {}, more: object = {}) => ({
  containers: [{ name: 'app', image: 'web:1', ...container }],
  ...more,
});

export const webController = (podSpec: object, spec: object = {}, status: object = {}) => ({
  metadata: objectMeta('web'),
  spec: {
    replicas: 1,
    selector: { matchLabels: { app: 'web' } },
    template: { metadata: { labels: { app: 'web' } }, spec: podSpec },
    ...spec,
  },
  status,
});

export const webPod = (name: string, spec: object, status: object, metadata: object = {}) => ({
  metadata: objectMeta(name, { labels: { app: 'web' }, ...ownedBy('StatefulSet', 'web'), ...metadata }),
  spec: { nodeName: 'node-1', ...spec },
  status,
});

export function appPodStatus(isReady: boolean, container: object = {}) {
  const status = runningPodStatus(isReady, 3_600, 3_600);
  return { ...status, containerStatuses: [{ ...status.containerStatuses[0], name: 'app', ...container }] };
}

export const crashingPodStatus = (reason = 'Error', exitCode = 1) =>
  appPodStatus(false, {
    restartCount: 9,
    state: { waiting: { reason: 'CrashLoopBackOff' } },
    lastState: { terminated: { reason, exitCode, startedAt: secondsAgo(40), finishedAt: secondsAgo(10) } },
  });

/** Diagnoses objects in their cached form. `line` is the log of pod `web-0`. */
export function diagnoseObjects(objects: Partial<Record<keyof ClusterRecording['objects'], object[]>>, line = '') {
  const log = line && `${secondsAgo(11)} ${line}`;
  const logs = { 'web-0/app/true': log, 'web-0/app/false': log };
  const recording = JSON.parse(JSON.stringify({ nowMs: Date.parse(secondsAgo(0)), objects, logs }));
  const graph = new DiagnosisGraph(snapshotOfRecording(recording));
  const conditions = diagnoseKubernetes(graph);
  return {
    conditions,
    warnings: kubeDiagnosisWarnings(graph),
    text: conditions.flatMap((one) => conditionLines(one)).join('\n'),
  };
}
