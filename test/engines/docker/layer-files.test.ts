import type Docker from 'dockerode';
import { expect, test } from 'vitest';
import { LayerFiles } from '../../../engines/docker/layer-files.ts';
import { composeContainer } from './container.ts';

const folderMode = 2 ** 31;
const [web, other] = [composeContainer('web'), composeContainer('other')].map((one) => ({ ...one, Mounts: [] }));

/** An engine whose containers have written these paths. Only `web` has an earlier version. */
function engineWith(written: string[] | Error) {
  const state = { written, nowMs: Date.parse('2026-01-05T08:00:10Z'), listed: [] as string[] };
  const getContainer = (id: string) => ({
    async changes() {
      state.listed.push(id);
      if (state.written instanceof Error) throw state.written;
      return state.written.map((Path) => ({ Path, Kind: 1 }));
    },
    async infoArchive({ path }: { path: string }) {
      const stat = btoa(JSON.stringify({ size: 1, mode: path.includes('.') ? 0 : folderMode }));
      return { resume: () => ({ headers: { 'x-docker-container-path-stat': stat } }) };
    },
  });
  const layers = new LayerFiles(
    async () => ({ getContainer }) as unknown as Docker,
    { nowMs: () => state.nowMs },
    undefined,
    { previousOf: (id) => (id === 'shop-web' ? 'i:0' : null) },
  );
  const all = [web!, other!];
  return { state, layers, all, files: () => layers.factsAmong(all)(web!).layerFiles };
}

const { signal } = new AbortController();

test.each([
  [['/app', '/app/data', '/app/data/orders.sqlite', '/tmp', '/tmp/a.bin'], ['/app/data/orders.sqlite']],
  [['/app', '/app/uploads', '/app/server.pid', '/tmp', '/tmp/a.bin'], []],
  [new Error('not supported'), null],
])('of %j, the inventory reports %j', async (written, reported) => {
  const { layers, all, files, state } = engineWith(written);
  expect(files()).toBeNull();
  await layers.listDue(all, signal);
  expect([files(), state.listed]).toEqual([reported, ['shop-web-1']]);
});

test('a file that is newer than the last listing is found before an action', async () => {
  const { layers, all, files, state } = engineWith([]);
  await layers.listDue(all, signal);
  state.written = ['/orders.db'];
  await layers.listDue(all, signal);
  expect(files()).toEqual([]);
  await layers.listNow(all, ['shop-web'], signal);
  expect(files()).toEqual(['/orders.db']);
});

test.each([
  [10_000, []],
  [120_000, null],
])('if the listing before an action times out, one that is %i ms old gives %j', async (ageMs, reported) => {
  const { layers, all, files, state } = engineWith([]);
  await layers.listDue(all, signal);
  Object.assign(state, { written: new Error('aborted'), nowMs: state.nowMs + ageMs });
  await layers.listNow(all, ['shop-web'], AbortSignal.abort());
  expect(files()).toEqual(reported);
});
