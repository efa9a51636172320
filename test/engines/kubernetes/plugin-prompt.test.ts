import { mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { connectToKubernetes } from '../../../engines/shared/kube-connect.ts';

test.each([true, false])("a credential plugin's sign-in prompt is shown if a person waits: %s", async (isAttended) => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'plugin-'));
  const [kubeconfig, name] = [join(folder.path, 'config'), `user-${isAttended}`];
  const exec = { command: 'sh', args: ['-c', 'echo enter the code ABCD >&2; exit 1'] };
  const config = {
    'current-context': name,
    contexts: [{ name, context: { cluster: name, user: name } }],
    clusters: [{ name, cluster: { server: 'https://127.0.0.1:2' } }],
    users: [{ name, user: { exec } }],
  };
  writeFileSync(kubeconfig, JSON.stringify(config));
  const written = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  onTestFinished(() => written.mockRestore());
  const api = await connectToKubernetes({ kubeconfig }, isAttended);
  await expect(api.request({ path: '/version', signal: new AbortController().signal })).rejects.toThrow('ABCD');
  expect(written.mock.calls.join().includes('ABCD')).toBe(isAttended);
});
