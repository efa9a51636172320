import { expect, test, vi } from 'vitest';
import { KubeListWatch, type KubeListWatchOptions } from '../../../engines/kubernetes/list-watch.ts';
import type { KubernetesObject } from '../../../engines/kubernetes/objects.ts';
import { KubeApiError, silentReason } from '../../../engines/shared/kube-api.ts';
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

test.each([
  [silentReason, null],
  ['Timeout', 'failed'],
])('a watch that ends as %s is listed again, with the error %s meanwhile', async (reason, expected) => {
  const errorAtSecondList = Promise.withResolvers<string | null>();
  let lists = 0;
  const watch: KubeListWatch<KubernetesObject> = new KubeListWatch({
    api: {
      async request() {
        if (++lists === 2) errorAtSecondList.resolve(watch.error);
        return { metadata: { resourceVersion: '9' }, items: [] };
      },
      follow: () => (lists === 1 ? Promise.reject(new KubeApiError(0, reason, 'failed')) : new Promise(() => {})),
    },
    clock: { nowMs: () => 0 },
    timer: {
      setAt(_: number, fire: () => void) {
        queueMicrotask(fire);
        return () => {};
      },
    },
    path: '/daemonsets',
  } as unknown as KubeListWatchOptions<KubernetesObject>);
  expect(await errorAtSecondList.promise).toBe(expected);
  watch.end();
});
