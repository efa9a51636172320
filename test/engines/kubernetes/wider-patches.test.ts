import { expect, test } from 'vitest';
import {
  diffPatchedContent,
  hasPatchedValues,
  shownPartsOf,
  toPatchedField,
  wholeDifferencesOf,
} from '../../../engines/kubernetes/patch/patch-diff.ts';
import { requestedDiff } from '../../../engines/kubernetes/patch/refused-diff.ts';
import { parsePatchText } from '../../../model/patches/parse-patch.ts';
import { patchRequestOf } from '../../../model/patches/patch-review.ts';
import type { PatchRequest } from '../../../model/patches/resource-patch.ts';
import { withoutConfigSecrets } from '../../../model/secrets/secret-patterns.ts';
import { guardInputFor } from '../../agent/guard/fixture.ts';
import { patchOfWorkload } from '../../agent/guard/patch-action.ts';
import { refusedPatches } from './patch-cases.ts';
import { patchShop } from './patchable-shop.ts';
import { neverPermittedPatches, unclearEdits, widerPatchCases } from './wider-patch-cases.ts';

const requestOf = (object: string, ...set: string[]) => parsePatchText(object, set) as PatchRequest;
const cases = Object.entries(widerPatchCases).flatMap(([kind, ofKind]) =>
  ofKind.map(([object, set]) => [[set], kind, object] as const),
);
const allEdits = widerPatchCases['file-lines'].filter((_, index) => index !== 5).map(([, set]) => set);

test.each([...cases, [allEdits, 'file-lines', 'ConfigMap/shop/files'] as const])(
  '%j is of the kind %s, and can be undone and repeated',
  (set, kind, object) => {
    const request = requestOf(object, ...set);
    const result = patchShop(request);
    if (!('after' in result)) throw new Error(JSON.stringify(result));
    const { before, after, wider } = result;
    const whole = diffPatchedContent(before, after);
    const diff = whole.flatMap((difference) => shownPartsOf(difference, wider)).map(toPatchedField);
    expect(wider).toEqual([kind]);
    expect(JSON.stringify(diff)).not.toMatch(/hunter2|padding/);
    expect([wholeDifferencesOf(before, diff), wholeDifferencesOf(after, diff)]).toEqual([whole, whole]);
    expect([before, after].map((side) => hasPatchedValues(side, { diff }, 'after'))).toEqual([false, true]);
    const again = patchRequestOf(guardInputFor({ actions: [patchOfWorkload('worker', { diff })] }).plan);
    expect(patchShop({ ...request, set: again?.set ?? [] })).toEqual(result);
  },
);

test.each([...neverPermittedPatches, ...refusedPatches.PATCH_OUT_OF_BOUNDS])(
  'no wider patch permits %s %s',
  (object, set) =>
    expect(patchShop(requestOf(object, set))).toMatchObject({
      code: 'PATCH_OUT_OF_BOUNDS',
    }),
);

test.each(unclearEdits)('%s has no single place for %s', (object, set) =>
  expect(patchShop(requestOf(object, set))).toMatchObject({ code: 'PATCH_INVALID' }),
);

test('lines are not put back into a file that has changed since', () => {
  const diff = shownPartsOf({ at: ['data', 'f'], before: 'a\nb\n', after: 'a\nc\n' }, ['file-lines']).map(
    toPatchedField,
  );
  expect(wholeDifferencesOf({ data: { f: 'x\nc\n' } }, diff)).toBeNull();
});

test('a refused diff has no secret', () => {
  expect(requestedDiff(requestOf('Secret/shop/db', 'data.url=hunter2'))).toEqual([
    { field: 'data.url', before: null, after: '"[secret]"' },
  ]);
});

test('an upstream is shown, and a proxy password is not', () => {
  expect(withoutConfigSecrets('proxy_pass http://wiki-backend:80;')).toContain('wiki-backend');
  for (const line of ['PROXY_PASS=hunter2', 'proxy_pass hunter2;', 'proxy_pass http://me:hunter2@wiki;'])
    expect(withoutConfigSecrets(line)).not.toContain('hunter2');
});
