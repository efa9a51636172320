import { expect, test } from 'vitest';
import { kubeCollectionNames } from '../../../engines/kubernetes/collections.ts';
import { gateAdvice } from '../../../engines/kubernetes/conditions/advice/gate.ts';
import { adviceCases, drainingMachine, type Manifest } from './advice-cases.ts';
import { adviceObjects, expectAdvice } from './expect-advice.ts';
import { diagnoseRecording, loadRecording } from './recorded.ts';

const time = '2026-03-07T12:00:00Z';
const stored = ({ metadata, ...rest }: Manifest) =>
  ({
    ...rest,
    metadata: {
      ...metadata,
      uid: `${rest.kind}/${metadata.namespace}/${metadata.name}`,
      creationTimestamp: time,
      ...(metadata.finalizers && { deletionTimestamp: time }),
    },
  }) as never;

function diagnose(unreadable?: string) {
  const objects = kubeCollectionNames
    .filter((name) => name !== unreadable)
    .map((name) => [name, adviceObjects.filter(({ collection }) => collection === name).map(stored)]);
  const recording = { nowMs: Date.parse(time) + 600_000, objects: Object.fromEntries(objects), logs: {} };
  return diagnoseRecording(recording, { custom: [stored(drainingMachine)] });
}
const found = diagnose();

test.each(adviceCases)('%s prints kubectl %s', (namespace, verb, fact) => {
  expectAdvice(found, namespace, verb, fact);
});

test('a draining machine keeps its finalizer, and the finding says what it waits for', () => {
  expectAdvice(found, 'machines', 'describe', 'shop/db-0');
});

test('a patch is withheld if the other users of its object cannot be read', () => {
  expectAdvice(diagnose('cronjobs'), 'misspelled-pvc', 'describe', 'image-cache');
});

test('a log line gets no command printed that grants access to Secrets', () => {
  const recorded = loadRecording('faulty-cluster');
  const logs = JSON.parse(JSON.stringify(recorded.logs).replaceAll('configmaps', 'secrets'));
  const denied = diagnoseRecording({ ...recorded, logs }).find(({ type }) => type === 'rbac-denied');
  expect(denied?.fix?.command).toContain('describe');
});

test('a rule that does not describe its change gets no command printed that writes', () => {
  const fix = { text: 'a', command: ['kubectl', '-n', 'get', 'delete', 'job/a'] };
  expect(gateAdvice(null as never, { fix } as never).fix).toEqual({ text: 'a' });
});
