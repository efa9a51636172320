import { expect, test, vi } from 'vitest';
import { locateFields } from '../../../engines/kubernetes/conditions/field-paths.ts';
import { DiagnosisGraph } from '../../../engines/kubernetes/conditions/graph.ts';
import { toKubernetesInventory } from '../../../engines/kubernetes/inventory.ts';
import { objectRefOf } from '../../../engines/kubernetes/objects.ts';
import { assignPodsToReplicaSlots } from '../../../engines/kubernetes/pod-members.ts';
import { GoingBackRehearsals } from '../../../engines/kubernetes/rehearsal/going-back.ts';
import { rehearseKubeObject } from '../../../engines/kubernetes/rehearsal/rehearse.ts';
import { collectionsByKind } from '../../../engines/kubernetes/state/resolve.ts';
import { diagnoseRecording, loadRecording, snapshotOfRecording } from './recorded.ts';

const recording = loadRecording('faulty-cluster');
const [snapshot, found] = [snapshotOfRecording(recording), diagnoseRecording(recording)];
const pod = 'spec.template.spec';
const app = `${pod}.containers`;

function rehearse(object: string, path: string, value: unknown, given = snapshot) {
  const [kind, name] = object.split('/') as [string, string];
  const whole = structuredClone(
    recording.objects[collectionsByKind.get(kind)!]!.find((one) => one.metadata.name === name)!,
  );
  const [, parent, key] = /(.*)\.(.*)/.exec(path)!;
  Object.assign([locateFields(whole, parent!)[0]!.value].flat()[0]!, { [key!]: value });
  return rehearseKubeObject(new DiagnosisGraph(given), objectRefOf(kind, whole), whole);
}

const env = [{ name: 'SMTP_RELAY', value: 'mail' }];

test.each([
  ['Service/tariffs', 'spec.selector.app', 'tariffs', 'gone'],
  ['Service/tariffs', 'spec.selector.app', 'other', 'remains'],
  ['Service/geocoder', 'spec.ports.targetPort', 8417, 'gone'],
  ['Service/geocoder', 'spec.ports.targetPort', 9999, 'remains'],
  ['Service/brochure', 'spec.selector.app', 'other', 'new-finding'],
  ['Service/brochure', 'spec.ports.targetPort', 'web', 'new-finding'],
  ['Deployment/seatmap', 'spec.replicas', 1, 'gone'],
  ['Deployment/wishlist', `${app}.readinessProbe.httpGet.port`, 8080, 'needs-running'],
  ['Deployment/wishlist', `${app}.readinessProbe.httpGet.port`, 'web', 'remains'],
  ['Deployment/reminders', `${app}.env`, env, 'needs-running'],
  ['Deployment/reminders', `${app}.envFrom`, [{ configMapRef: { name: 'absent' } }], 'new-finding'],
  ['Deployment/avatars', `${app}.env`, env, 'remains'],
  ['Deployment/payouts', `${app}.env`, env, 'remains'],
  ['Deployment/payouts', `${app}.envFrom`, [], 'gone'],
  ['Deployment/newsletter', `${app}.env`, env, 'remains'],
  ['Deployment/ranker', `${app}.resources.requests.memory`, '1Gi', 'needs-running'],
  ['Deployment/ranker', `${app}.resources.requests.memory`, '64Gi', 'remains'],
  ['Deployment/transcoder', `${pod}.nodeSelector`, {}, 'needs-running'],
  ['Deployment/brochure', `${app}.env`, env, 'needs-running'],
  ['Deployment/brochure', `${pod}.nodeSelector`, { pool: 'none' }, 'new-finding'],
])('%s with %s = %j rehearses as %s', (object, path, value, verdict) => {
  expect(rehearse(object, path, value).verdict).toBe(verdict);
});

test('a change of a CronJob waits for its next run, and unreadable pods give no verdict', () => {
  expect(rehearse('CronJob/settlement', `spec.jobTemplate.${app}.env`, env).isDeferred).toBe(true);
  const blind = { ...snapshot, objects: { ...snapshot.objects, isSynced: () => false } };
  expect(rehearse('Service/tariffs', 'spec.selector.app', 'tariffs', blind).verdict).toBe('unknown');
});

const { members } = assignPodsToReplicaSlots(snapshot.objects, new Map());
const measured = { volumes: new Map(), certificates: new Map() };
const workloads = toKubernetesInventory(snapshot.objects, members, measured, snapshot.nowMs).workloads!;

test('the rollbacks of failing releases are rehearsed', () => {
  const all = new GoingBackRehearsals(() => snapshot).withRollbacks(workloads, found);
  const verdictOf = (name: string) => all.find(({ id }) => id.endsWith(name))!.rollbackRehearsal?.verdict;
  expect(['payouts', 'avatars', 'reminders'].map(verdictOf)).toEqual(['gone', 'needs-running', undefined]);
});

test('rollbacks that are rehearsed together read their namespace once, and end as each does alone', () => {
  const all = vi.fn(snapshot.objects.all);
  const counted = { ...snapshot, objects: { ...snapshot.objects, all } } as typeof snapshot;
  const releases = workloads.flatMap((one) => [one, { ...one, version: 'another' }]);
  const together = new GoingBackRehearsals(() => counted).withRollbacks(releases, found);
  const rehearsed = together.filter(({ rollbackRehearsal }) => rollbackRehearsal);
  const namespaces = new Set(rehearsed.map(({ id }) => id.split('/')[0]));
  expect(rehearsed.length).toBeGreaterThan(namespaces.size);
  expect(all.mock.calls.filter(([name]) => name === 'services')).toHaveLength(namespaces.size);
  const alone = releases.flatMap((one) => new GoingBackRehearsals(() => snapshot).withRollbacks([one], found));
  expect(together).toEqual(alone);
});

test('only the findings whose fix is certain carry a patch', () => {
  const patches = found.flatMap(({ fix }) => fix?.patch ?? []).map(({ object, set }) => [object.name, set]);
  const ofApp = (field: string, value: unknown) => [{ field: `${app}[name=app].${field}`, value }];
  expect(Object.fromEntries(patches)).toEqual({
    tariffs: [{ field: 'spec.selector', value: { app: 'tariffs' } }],
    geocoder: [{ field: 'spec.ports[0].targetPort', value: 8417 }],
    wishlist: ofApp('readinessProbe.httpGet.port', 8080),
    avatars: ofApp('image', 'docker.io/homeostat/example:1'),
    indexer: ofApp('resources.limits.memory', '74Mi'),
    ranker: ofApp('resources.requests.memory', '640Mi'),
  });
});
