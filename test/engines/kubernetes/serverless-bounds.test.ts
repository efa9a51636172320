import { expect, test } from 'vitest';
import type { DesiredField } from '../../../engines/kubernetes/fields.ts';
import { kedaMinReplicasOf } from '../../../engines/kubernetes/serverless/keda.ts';
import { scaledObjectBoundsEdit, scaledObjectFloorEdit } from '../../../engines/kubernetes/serverless/keda-bounds.ts';
import { knativeMinReplicasOf } from '../../../engines/kubernetes/serverless/knative.ts';
import { objectMeta } from './objects.ts';

const prefixed = (prefix: string, values: object) =>
  Object.fromEntries(Object.entries(values).map(([key, value]) => [`${prefix}/${key}`, value]));
const revision = (own: object, labels = {}) =>
  ({ metadata: objectMeta('fn', { annotations: prefixed('autoscaling.knative.dev', own), labels }) }) as never;
const config = (data: object = {}, version = 'devel') =>
  ({ metadata: objectMeta('config', { labels: { 'app.kubernetes.io/version': version } }), data }) as never;
const scaledObject = (spec: object, own: object = {}, conditions: object = {}) =>
  ({
    metadata: objectMeta('fn', { annotations: prefixed('autoscaling.keda.sh', own) }),
    spec,
    status: { conditions: Object.entries(conditions).map(([type, status]) => ({ type, status })) },
  }) as never;

function write(object: object, fields: readonly DesiredField[]): void {
  for (const { at, to } of fields)
    Reflect.set(
      at.slice(0, -1).reduce<object>((inner, key) => Reflect.get(inner, `${key}`), object),
      `${at.at(-1)}`,
      to,
    );
}

test.each([
  [{}, {}, 0, null, undefined],
  [{ minScale: '2', 'min-scale': '1', maxScale: '7' }, { 'min-scale': '3' }, 1, 7, undefined],
  [{ 'min-scale': '0', 'max-scale': '0' }, { 'min-scale': '3', 'max-scale': '5' }, 0, null, undefined],
  [{ 'activation-scale': '3' }, { 'max-scale': '5' }, 0, 3, undefined],
  [{}, { 'enable-scale-to-zero': 'false' }, 1, null, undefined],
  [{ class: 'hpa.autoscaling.knative.dev' }, {}, 1, null, undefined],
  [{ maxScale: '5' }, { 'max-scale-limit': '5' }, 0, 5, undefined],
  [{ maxScale: '6' }, { 'max-scale-limit': '5' }, 0, 6, 'invalid'],
  [{ maxScale: '0' }, { 'max-scale-limit': '5' }, 0, null, 'invalid'],
  [{ initialScale: '0' }, { 'allow-zero-initial-scale': 'true' }, 0, null, undefined],
  [{ initialScale: '0' }, {}, 0, null, 'invalid'],
  [{ 'min-scale': 'two' }, {}, 0, null, 'invalid'],
])('a Revision with %j under %j has the bounds %s..%s, blocked: %s', (own, defaults, ...expected) => {
  const { ownerMin, max, blocked } = knativeMinReplicasOf(revision(own), config(defaults));
  expect([ownerMin, max, blocked]).toEqual(expected);
});

test('a Revision in no Route has no minimum', () => {
  const retired = revision({ 'min-scale': '2' }, { 'serving.knative.dev/routingState': 'reserve' });
  expect(knativeMinReplicasOf(retired, config())).toMatchObject({ ownerMin: 0, isUnreachable: true });
});

test('only a release before 1.21 is outdated', () => {
  const versions = ['v0.26.0', '1.9.2', '1.20.9', '1.21.0', '2.0', 'devel', '20260101-abc'];
  const isOutdated = (version: string) =>
    knativeMinReplicasOf(revision({}), config({}, version)).blocked === 'outdated';
  expect(versions.filter(isOutdated)).toEqual(versions.slice(0, 3));
});

test.each([
  [{}, {}],
  [{ minScale: '00' }, {}],
  [{ minScale: '4', 'min-scale': '0' }, {}],
  [{}, { minScale: '5' }],
  [{ minScale: '0' }, { 'min-scale': '2' }],
])('a Revision with %j, whose owner adds %j during a warm-up, ends with just those', (own, added) => {
  const object = revision(own);
  const read = () => knativeMinReplicasOf(object, config());
  for (const to of [1, 2]) write(object, read().fieldsFor(to));
  Object.assign(Reflect.get(object as object, 'metadata').annotations, prefixed('autoscaling.knative.dev', added));
  expect(read().isOverridden ?? false).toBe(Object.keys(added).length > 0);
  write(object, read().fieldsFor(0));
  expect(object).toEqual(revision({ ...own, ...added }));
});

test('a warm-up that release 0.2 began is restored', () => {
  const object = revision({ minScale: '2', 'homeostat-warm-up': '{"from":0,"to":2}' });
  write(object, knativeMinReplicasOf(object, config()).fieldsFor(0));
  expect(object).toEqual(revision({ minScale: '0' }));
});

test.each([
  [{ paused: 'false' }, { Active: 'False' }, 0, false, undefined],
  [{ 'paused-scale-in': 'yes' }, { Active: 'True' }, 0, true, 'paused'],
  [{ 'force-activation': 'true' }, { Active: 'True' }, 1, undefined, undefined],
  [{}, { Active: 'False', Ready: 'True', Fallback: 'True' }, 0, undefined, 'not-ready'],
  [{}, { Active: 'False', Ready: 'False' }, 0, undefined, 'not-ready'],
])('a ScaledObject with %j and %j has the minimum %s, traffic: %s, blocked: %s', (own, conditions, ...expected) => {
  const { ownerMin, isActive, blocked } = kedaMinReplicasOf(scaledObject({}, own, conditions))!;
  expect([ownerMin, isActive, blocked]).toEqual(expected);
});

test('a ScaledObject returns to its owner’s bounds, or keeps those that they set meanwhile', () => {
  for (const meanwhile of [{}, { minReplicaCount: 7, maxReplicaCount: 100 }]) {
    const found = { path: '', object: scaledObject({ minReplicaCount: 2 }) };
    expect(() => scaledObjectFloorEdit(found, 101)).toThrow(/maxReplicaCount 100/);
    expect(() => scaledObjectBoundsEdit(found, null, 1)).toThrow(/minimum of 2/);
    for (const to of [8, 100]) write(found.object, scaledObjectFloorEdit(found, to).fields);
    write(found.object, scaledObjectBoundsEdit(found, null, 120).fields);
    expect(found.object).toMatchObject({ spec: { minReplicaCount: 100, maxReplicaCount: 120 } });
    Object.assign(Reflect.get(found.object as object, 'spec'), meanwhile);
    write(found.object, scaledObjectFloorEdit(found, 5).fields);
    write(found.object, scaledObjectBoundsEdit(found, null, 100).fields);
    expect(found.object).toEqual(scaledObject({ minReplicaCount: 2, ...meanwhile }));
  }
});
