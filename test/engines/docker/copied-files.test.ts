import { Readable } from 'node:stream';
import { expect, test } from 'vitest';
import { readCopiedFiles } from '../../../engines/docker/replace/copied-files.ts';
import { fakeContainer } from './container.ts';

/** An archive of one empty file. */
function archive(): Readable {
  const header = Buffer.alloc(512);
  header.write('file');
  header.write('00000000000\0', 124);
  header.write('0', 156);
  return Readable.from([Buffer.concat([header, Buffer.alloc(1_024)])]);
}

/** Reads the copied files of a container into which `docker cp` has brought this many. */
function readCopies(count: number, withOlder = true) {
  const paths = Array.from({ length: count }, (_, index) => `/etc/certs/${index}.pem`);
  // `docker cp` keeps the date of each file, in whole seconds.
  const stat = Buffer.from(JSON.stringify({ size: 0, mode: 0o644, mtime: '2026-01-01T00:00:00Z' })).toString('base64');
  const handle = {
    changes: async () => [
      ...['/etc', '/etc/certs'].map((Path) => ({ Path, Kind: 0 })),
      ...paths.map((Path) => ({ Path, Kind: 1 })),
    ],
    infoArchive: async () => ({ resume: () => ({ headers: { 'x-docker-container-path-stat': stat } }) }),
    getArchive: async () => archive(),
  };
  const docker = { getContainer: () => handle } as never;
  return readCopiedFiles(
    { ...fakeContainer(), Mounts: [] },
    { docker, signal: new AbortController().signal, withOlder },
  );
}

test.each([17, 256])('a replacement keeps %i files from `docker cp`', async (count) => {
  expect(await readCopies(count)).toHaveLength(count);
});

test('with more than it can keep, a replacement is refused', async () => {
  await expect(readCopies(257)).rejects.toThrow('deploy it yourself');
});

test('under another image they are left behind, however many there are', async () => {
  expect(await readCopies(257, false)).toEqual([]);
});
