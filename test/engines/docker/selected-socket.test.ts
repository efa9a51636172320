import { hash } from 'node:crypto';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { findComposeProjects } from '../../../engines/docker/compose-projects.ts';
import { selectedDockerSocket } from '../../../engines/docker/selected-socket.ts';

test('a remote context is reported, and does not select the local engine', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'docker-config-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const [meta, Host] = [join(folder, 'contexts/meta', hash('sha256', 'prod')), 'ssh://prod.invalid'];
  mkdirSync(meta, { recursive: true });
  writeFileSync(join(meta, 'meta.json'), JSON.stringify({ Endpoints: { docker: { Host } } }));
  expect(selectedDockerSocket({ DOCKER_CONFIG: folder, DOCKER_CONTEXT: 'prod' })).toBe(Host);
  expect(await findComposeProjects(Host, folder)).toEqual({ whyNone: expect.stringContaining('Docker context') });
});
