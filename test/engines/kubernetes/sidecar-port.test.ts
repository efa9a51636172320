import { expect, test } from 'vitest';
import { DiagnosisGraph } from '../../../engines/kubernetes/conditions/graph.ts';
import { logExcerptOf } from '../../../engines/kubernetes/conditions/log-lines.ts';
import { diagnoseKubeService } from '../../../engines/kubernetes/conditions/services.ts';
import { appPodStatus, webController, webPod } from './failing-workload.ts';
import { objectMeta, secondsAgo } from './objects.ts';
import { snapshotOfRecording } from './recorded.ts';

/** Why a Service with these ports is blamed for its callers' errors. */
function reasonOf(ports: number[], container: string, listening: string, declared = [3306]) {
  const containers = [
    { name: 'app', image: 'mariadb:10.11', ports: declared.map((containerPort) => ({ containerPort })) },
    { name: 'exporter', image: 'mysqld-exporter:1' },
  ];
  const objects = {
    services: [
      { metadata: objectMeta('web'), spec: { selector: { app: 'web' }, ports: ports.map((port) => ({ port })) } },
    ],
    statefulsets: [webController({ containers })],
    pods: [webPod('web-0', { containers }, appPodStatus(true))],
  };
  const recording = JSON.parse(JSON.stringify({ nowMs: Date.parse(secondsAgo(0)), objects, logs: {} }));
  const log = { container, listening, errors: [], last: [], matches: [] };
  const graph = new DiagnosisGraph(Object.assign(snapshotOfRecording(recording), { logsOf: () => [log] }));
  return diagnoseKubeService(graph, recording.objects.services[0], 'failing')?.reason;
}

test.each([
  ['exporter', undefined],
  ['app', 'TargetPortMismatch'],
])('callers fail, and container %s listens on another port than that of the Service: %s', (container, reason) => {
  expect(reasonOf([3306], container, 'msg="Listening on" address=[::]:9104')).toBe(reason);
});

test('an undeclared port is wrong only if it leaves a declared one without traffic', () => {
  expect(reasonOf([3306, 33060], 'app', 'listening on :3306')).toBeUndefined();
  expect(reasonOf([33060], 'app', 'listening on :3306')).toBe('TargetPortMismatch');
});

test('a server with two ports is not said to lack one because it logs the other', () => {
  expect(reasonOf([3306, 33060], 'app', 'listening on :3306', [3306, 33060])).toBeUndefined();
  expect(reasonOf([3306, 33060], 'app', 'listening on :3307', [3306, 33060])).toBe('TargetPortMismatch');
});

test('a line about a listener does not replace the port on which a server listens', () => {
  const lines = ['listening on :3306', 'added listener for client 10.0.0.7:51234'];
  const request = { namespace: 'shop', pod: 'web-0', container: 'app', previous: false } as never;
  const { listening } = logExcerptOf(request, lines.map((line) => `${secondsAgo(5)} ${line}`).join('\n'), 0);
  expect(listening).toBe(lines[0]);
});
