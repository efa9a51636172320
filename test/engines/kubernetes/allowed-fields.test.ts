import { expect, test } from 'vitest';
import { objectAtSideOfChange } from '../../../engines/kubernetes/history/restore.ts';
import { diffPatchedContent, fromPatchedField, toPatchedField } from '../../../engines/kubernetes/patch/patch-diff.ts';
import { demandsOfPatch, surgingAmong, workloadsOfPatch } from '../../../engines/kubernetes/patch/patch-scope.ts';
import { parsePatchText } from '../../../model/patches/parse-patch.ts';
import type { PatchRequest } from '../../../model/patches/resource-patch.ts';
import { allowedPatches, refusedPatches } from './patch-cases.ts';
import { patchShop } from './patchable-shop.ts';

function accepted(object: string, ...set: string[]) {
  const request = parsePatchText(object, set) as PatchRequest;
  const result = patchShop(request);
  if (!('after' in result)) throw new Error(JSON.stringify(result));
  return { ...result, ref: request.object, differences: diffPatchedContent(result.before, result.after) };
}

test.each(allowedPatches)('%s may get %s, and its diff leads there and back', (object, set) => {
  const { before, after, differences } = accepted(object, set);
  const stored = differences.map(toPatchedField).map(fromPatchedField);
  expect(after).not.toEqual(before);
  expect(objectAtSideOfChange(before, stored, 'after')).toEqual(after);
  expect(objectAtSideOfChange(after, stored, 'before')).toEqual(before);
});

test.each(Object.entries(refusedPatches).flatMap(([code, all]) => all.map((one) => [...one, code] as const)))(
  '%s is refused %s',
  (object, set, code) => expect(patchShop(parsePatchText(object, [set]) as PatchRequest)).toMatchObject({ code }),
);

test('an exposed Service may reach a port that its pods declare', () => {
  expect(accepted('Service/shop/web', 'selector.app=web', 'ports[0].targetPort=8080').differences).toHaveLength(2);
});

test('a value gets the type of its field', () => {
  const { differences } = accepted('Deployment/shop/web', 'env.WORKERS=8', 'readinessProbe.httpGet.port="81"');
  expect(differences.map(({ after }) => after)).toEqual(['8', 81]);
});

test('a patch demands only what it raises or adds', () => {
  const set = ['resources.limits.memory=64Mi', 'resources.requests.cpu=1500m', 'tolerations=[{"key":"spot"}]'];
  expect(demandsOfPatch(accepted('Deployment/shop/web', ...set))).toEqual({
    cpuCores: 1.5,
    memoryBytes: 0,
    storageBytes: 0,
    taints: ['spot'],
  });
  expect(demandsOfPatch(accepted('HorizontalPodAutoscaler/shop/web', 'maxReplicas=5')).autoscaler).toEqual({
    raisedTo: 5,
    ceiling: 5,
  });
});

test.each([
  [3, { maxUnavailable: '25%', maxSurge: '25%' }, ['shop/web']],
  [4, { maxUnavailable: '25%', maxSurge: '25%' }, []],
  [9, { maxUnavailable: 0, maxSurge: 1 }, ['shop/web']],
  [1, { maxUnavailable: '25%', maxSurge: 0 }, []],
  [1, undefined, []],
])('%i replicas with %j surge: %j', (replicas, rollingUpdate, ids) => {
  const metadata = { namespace: 'shop', name: 'web' };
  expect(surgingAmong([{ metadata, spec: { replicas, strategy: { rollingUpdate } } }])).toEqual(ids);
});

test.each([
  [2, ['shop/web']],
  [3, []],
])('a patch of the strategy, with %i of 3 pods updated, rolls out %j', (updatedReplicas, ids) => {
  const ref = { kind: 'Deployment', namespace: 'shop', name: 'web' };
  const before = { status: { replicas: 3, updatedReplicas } };
  const differences = [{ at: ['spec', 'strategy', 'type'], before: 'RollingUpdate', after: 'Recreate' }];
  expect(workloadsOfPatch(null as never, { ref, before, after: before, differences }).rolledIds).toEqual(ids);
});
