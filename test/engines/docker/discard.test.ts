import type Docker from 'dockerode';
import type { ContainerInspectInfo } from 'dockerode';
import { expect, test } from 'vitest';
import { discardContainer } from '../../../engines/docker/replace/discard.ts';
import { composeContainer } from './container.ts';

const Id = 'a'.repeat(64);

async function discardAfterWriting(Path: string, failing?: string) {
  const calls: string[] = [];
  const answer = (name: string) => async () => {
    calls.push(name);
    if (name === failing) throw new Error('no space left on device');
  };
  const handle = {
    id: Id,
    changes: async () => [{ Path, Kind: 1 }],
    ...Object.fromEntries(['remove', 'update', 'rename', 'commit'].map((name) => [name, answer(name)])),
  };
  const docker = { getContainer: () => handle } as unknown as Docker;
  // Without the source of this bind, the file's content is not examined.
  const Mounts = [{ Type: 'bind', Source: '/srv/gone', Destination: '/mnt' }];
  const container = { ...composeContainer('api'), Id, Mounts } as ContainerInspectInfo;
  const notes = await discardContainer(
    docker,
    container,
    { copiedPaths: [] },
    { abortSignal: new AbortController().signal },
  );
  return { calls, notes };
}

test('a container that wrote data is kept, and saved as an image that the note names', async () => {
  expect(await discardAfterWriting('/app/orders.db')).toEqual({
    calls: ['update', 'rename', 'commit'],
    notes: [expect.stringContaining('homeostat-kept:aaaaaaaaaaaa')],
  });
});

test('a container that cannot be saved is still kept, and the note gives the reason', async () => {
  const { notes } = await discardAfterWriting('/app/orders.db', 'commit');
  expect(notes).toEqual([expect.stringMatching(/^homeostat-kept_.*no space left/)]);
});

test('a container that wrote only scratch is removed, and leaves no image', async () => {
  expect(await discardAfterWriting('/tmp/part')).toEqual({ calls: ['remove'], notes: [] });
});
