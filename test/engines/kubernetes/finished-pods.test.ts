import { expect, test } from 'vitest';
import { kubeChangeToClusterEvents } from '../../../engines/kubernetes/change-events.ts';
import { objectMeta } from './objects.ts';

test.each([
  ['Running', 'Succeeded', ['instance.removed']],
  ['Running', 'Failed', ['instance.removed']],
  ['Running', null, ['instance.removed']],
  ['Failed', null, []],
  ['Failed', 'Failed', []],
  ['Pending', 'Running', []],
])('a pod leaves the inventory once: from %s to %s gives %j', (from, to, names) => {
  const [before, after] = [from, to].map((phase) => phase && { metadata: objectMeta('a'), status: { phase } });
  const events = kubeChangeToClusterEvents('pods', { before, after } as never, () => 'shop/a');
  expect(events.map(({ name }) => name)).toEqual(names);
});
