import { mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { loadKubeconfig } from '../../engines/shared/load-kubeconfig.ts';

test('a list of kubeconfigs is merged as kubectl does it', async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'kubeconfig-'));
  const list = (...names: string[]) => names.map((name) => join(folder.path, name)).join(':');
  for (const name of ['a', 'b', 'with:colon']) {
    const clusters = [{ name: 'main', cluster: { server: `https://${name[0]}.invalid` } }];
    const contexts = [{ name, context: { cluster: 'main', user: 'me' } }];
    writeFileSync(list(name), JSON.stringify({ clusters, contexts, 'current-context': name }));
  }
  writeFileSync(list('user'), JSON.stringify({ users: [{ name: 'me', user: { 'client-key': 'key' } }] }));
  writeFileSync(list('empty'), '');
  const merged = await loadKubeconfig(list('absent', 'empty', 'user', 'b', 'a'));
  expect([merged.currentContext, merged.getCurrentCluster()?.server, merged.getCurrentUser()?.keyFile]).toEqual([
    'b',
    'https://b.invalid',
    list('key'),
  ]);
  expect((await loadKubeconfig(list('with:colon'))).currentContext).toBe('with:colon');
  await expect(loadKubeconfig(list('absent', 'gone'))).rejects.toThrow('ENOENT');
});
