import { expect, test } from 'vitest';
import { DiagnosisGraph } from '../../../engines/kubernetes/conditions/graph.ts';
import { dueLogRequests } from '../../../engines/kubernetes/conditions/log-requests.ts';
import { appPodStatus, webController, webPod } from './failing-workload.ts';
import { secondsAgo } from './objects.ts';
import { snapshotOfRecording } from './recorded.ts';

const nowMs = Date.parse(secondsAgo(0));
const spec = { containers: [{ name: 'app' }] };
const pods = ['web-0', 'web-1'].map((name) => webPod(name, spec, appPodStatus(true)));

test.each([
  ['still flows', [7, 5, 3, 1], []],
  ['has just fallen silent', [21, 19, 17, 15], ['web-1', 'web-0']],
  ['has a line a minute', [210, 150, 90, 30], []],
  ['has long been silent', [306, 304, 302, 300], []],
])('the pods that are read 10 s after a log that %s', (_, linesAgoS, due) => {
  const text = linesAgoS.map((agoS) => `${secondsAgo(agoS)} job done\n`).join('');
  const logs = { 'web-0/app/false': text, 'web-1/app/false': text };
  const snapshot = snapshotOfRecording({
    nowMs,
    objects: { statefulsets: [webController(spec)], pods },
    logs,
  } as never);
  const graph = new DiagnosisGraph({ ...snapshot, nowMs: nowMs + 10_000 });
  expect(dueLogRequests(graph).map(({ pod }) => pod)).toEqual(due);
});
