import { expect, test } from 'vitest';
import { diffKubeFields } from '../../../engines/kubernetes/history/diff.ts';
import type { WorkloadController } from '../../../engines/kubernetes/objects.ts';
import { releaseFieldsOf } from '../../../engines/kubernetes/rollout/canary-hold.ts';
import {
  isPaceSuperseded,
  paceFieldsOf,
  strategyPaceOf,
  withDeclaredStrategy,
} from '../../../engines/kubernetes/rollout/strategy.ts';
import { breaksClientSideMerge } from '../../../engines/kubernetes/sources/deployer.ts';
import { isQuotaFullFor } from '../../../engines/kubernetes/state/replacement.ts';

const deploymentAt = (revision: number, note?: unknown) =>
  ({
    metadata: { annotations: { 'deployment.kubernetes.io/revision': `${revision}`, 'homeostat.dev/paced': note } },
    spec: { replicas: 4, strategy: { rollingUpdate: { maxSurge: '25%', maxUnavailable: note ? 0 : '25%' } } },
  }) as unknown as WorkloadController;

test('a slowed pace is for one rollout, and the next gets the owner’s', () => {
  const call = { actionId: 'D-1.1', incidentId: 'INC-0001' } as const;
  const [pace, note] = paceFieldsOf('Deployment', deploymentAt(4), { ...call, unavailableMax: 0 }).map(({ to }) => to);
  expect(pace).toBe(0);
  expect([4, 5, 6].map((revision) => isPaceSuperseded(deploymentAt(revision, note)))).toEqual([false, false, true]);
  expect(paceFieldsOf('Deployment', deploymentAt(6, note), call).map(({ to }) => to)).toEqual(['25%', undefined]);
});

test.each([
  [4, 1],
  [1, 3],
])('a DaemonSet with %i of 4 ready pods available replaces %i at once', (numberAvailable, atOnce) => {
  const spec = { minReadySeconds: 30, updateStrategy: { rollingUpdate: { maxUnavailable: 1 } } };
  const daemons = { metadata: {}, spec, status: { desiredNumberScheduled: 4, numberReady: 4, numberAvailable } };
  expect(strategyPaceOf('DaemonSet', daemons as never)).toMatchObject({ atOnce, slowest: atOnce });
});

test.each([
  ['pods', '4', '4', true],
  ['pods', '5', '4', false],
  ['requests.memory', '1Gi', '900Mi', true],
  ['limits.memory', '1Gi', '896Mi', false],
])('a quota of %s: %s with %s used blocks a surge: %s', (key, hard, used, isFull) => {
  const controller = { declared: { spec: { containers: [{ resources: { limits: { memory: '128Mi' } } }] } } };
  const quota = { spec: { hard: { [key]: hard } }, status: { used: { [key]: used } } };
  expect(isQuotaFullFor(controller as never, quota as never)).toBe(isFull);
});

test.each([
  ['http', true],
  [undefined, false],
])('renumbering a port named %s breaks a client-side apply: %s', (name, breaks) => {
  const specWith = (containerPort: number) => ({
    containers: [{ name: 'app', ports: [{ ...(name && { name }), containerPort }] }],
  });
  expect(breaksClientSideMerge(diffKubeFields(specWith(80), specWith(8080)))).toBe(breaks);
});

/** A Deployment with `maxSurge: 1` and `maxUnavailable: 0`, and with the notes of a canary that this manager wrote. */
function notedBy(manager: string, spec: object = {}): WorkloadController {
  const annotations = {
    'homeostat.dev/canary': 'surge 25% ready 0 after 4 by D-7.1 for INC-3',
    'homeostat.dev/paced': '25% to 0 after 4 by D-7.1 for INC-3',
  };
  const noted = { 'f:homeostat.dev/canary': {}, 'f:homeostat.dev/paced': {} };
  return {
    metadata: { annotations, managedFields: [{ manager, fieldsV1: { 'f:metadata': { 'f:annotations': noted } } }] },
    spec: { replicas: 4, strategy: { rollingUpdate: { maxSurge: 1, maxUnavailable: 0 } }, ...spec },
  } as unknown as WorkloadController;
}

function restoredFieldsOf(controller: WorkloadController) {
  const call = { actionId: 'D-7.1', incidentId: 'INC-3' } as const;
  const fields = [...paceFieldsOf('Deployment', controller, call), ...releaseFieldsOf(controller)];
  return Object.fromEntries(fields.map(({ at, to }) => [at.at(-1), to]));
}

const removedNotes = { 'homeostat.dev/canary': undefined, 'homeostat.dev/paced': undefined };

test('notes that `kubectl rollout undo` has revived are removed, and the owner’s strategy stays', () => {
  const revived = notedBy('kubectl');
  expect(restoredFieldsOf(revived)).toStrictEqual(removedNotes);
  expect(withDeclaredStrategy(revived)).toEqual(revived);
});

test.each([
  ['the agent wrote its notes', notedBy('homeostat'), {}],
  ['a backup has restored a hold', notedBy('velero', { minReadySeconds: 300 }), { minReadySeconds: undefined }],
])('the noted strategy returns if %s', (_, controller, more) => {
  expect(restoredFieldsOf(controller)).toStrictEqual({
    ...removedNotes,
    maxSurge: '25%',
    maxUnavailable: '25%',
    ...more,
  });
});
