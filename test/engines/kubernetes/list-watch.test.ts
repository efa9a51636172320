import { expect, test, vi } from 'vitest';
import { KubeListWatch, type KubeListWatchOptions } from '../../../engines/kubernetes/list-watch.ts';
import type { KubernetesObject } from '../../../engines/kubernetes/objects.ts';
import { objectMeta } from './objects.ts';

const objectAt = (name: string, resourceVersion: string) => ({ metadata: objectMeta(name, { resourceVersion }) });

test('a new list converts and reports only what has changed, and keeps the other objects', async () => {
  let items = [objectAt('same', '1'), objectAt('changed', '2'), objectAt('gone', '3')];
  const [transform, onChange, listed] = [vi.fn(structuredClone), vi.fn(), Promise.withResolvers<void>()];
  const watch = new KubeListWatch({
    api: { request: async () => ({ metadata: { resourceVersion: '9' }, items }) },
    clock: { nowMs: () => 0 },
    path: '/pods',
    isListedOnce: true,
    transform,
    onChange,
    onListed: listed.resolve,
  } as unknown as KubeListWatchOptions<KubernetesObject>);
  await listed.promise;
  const [same] = watch.objects.values();
  transform.mockClear();

  items = [objectAt('same', '1'), objectAt('changed', '4')];
  await watch.list('/pods', null, new AbortController().signal);
  expect(transform.mock.calls).toEqual([[items[1]]]);
  expect(watch.objects.values().next().value).toBe(same);
  const changes = onChange.mock.calls.map(([{ before, after }]) => [before.metadata.name, after !== null]);
  expect(changes).toEqual([
    ['changed', true],
    ['gone', false],
  ]);
});
