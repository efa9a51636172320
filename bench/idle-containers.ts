import { mkdtempDisposableSync, readdirSync, readFileSync, readlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { startAgentIn } from '../test/e2e/fixture/approving-owner.ts';
import { startPrivateDockerEngine } from '../test/e2e/fixture/private-docker-engine.ts';
import { buildBusyboxImage, busyboxImage } from '../test/servers/busybox-image.ts';

/** The private engine, its containerd and its shims are alone in their network namespace. */
function engineProcesses(socketPath: string, containers: number): string[] {
  const networkOf = (pid: string) => {
    try {
      return readlinkSync(`/proc/${pid}/ns/net`);
    } catch {
      return null;
    }
  };
  const own = networkOf(readFileSync(join(socketPath, '../pid'), 'utf8').trim());
  const pids = readdirSync('/proc').filter((pid) => /^\d+$/.test(pid) && networkOf(pid) === own);
  if (pids.length < containers + 2) throw new Error('the engine shares this machine’s containerd; stop that first');
  return pids;
}

/**
 * Starts a Docker Engine with idle containers `app0` and so on, and an agent from source that observes them. It needs
 * root, `dockerd` and a static `busybox`.
 * @param settings further keys of the integration
 */
export async function watchIdleContainers(opened: AsyncDisposableStack, containers: number, settings: object = {}) {
  const folder = opened.use(mkdtempDisposableSync(join(tmpdir(), 'homeostat-idle-'))).path;
  const { socketPath, docker, stop } = await startPrivateDockerEngine();
  opened.defer(stop);
  await buildBusyboxImage({ ...process.env, DOCKER_HOST: `unix://${socketPath}` });
  for (let index = 0; index < containers; index++) {
    const labels = ['project=bench', `service=app${index}`, 'container-number=1'];
    const options = labels.flatMap((label) => ['--label', `com.docker.compose.${label}`]);
    docker('run', '-d', '--network', 'none', '--name', `app${index}`, ...options, busyboxImage, 'sleep', '1000000');
  }
  const enginePids = engineProcesses(socketPath, containers);
  const write = (name: string, content: object) => writeFileSync(join(folder, name), JSON.stringify(content));
  const integrations = [{ kind: 'docker', socketPath, label: 'com.docker.compose.project=bench', ...settings }];
  const files = { policy: 'policy.yaml', commands: 'commands.yaml' };
  write('homeostat.yaml', { version: 1, cluster: { id: 'bench' }, ...files, integrations });
  write('policy.yaml', { version: 1, name: 'bench', mode: 'observe', timezone: 'UTC', rules: [] });
  write('commands.yaml', {});
  const agent = await startAgentIn(folder, join(import.meta.dirname, '../cli/main.ts'));
  opened.defer(async () => void (await agent.stop()));
  return { agent, enginePids, socketPath, docker, write };
}
