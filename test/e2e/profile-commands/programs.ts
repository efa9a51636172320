import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect } from 'vitest';
import { commandHash, listCommands } from '../../../config/commands/acceptance.ts';
import { parseConfig } from '../../../config/config.ts';
import { tryCommand } from '../../../daemon/commands/try-command.ts';
import { draftCommands } from '../../../daemon/drafts/commands/draft-commands.ts';
import { readCluster } from '../../../daemon/read-cluster.ts';
import { dockerIntegration } from '../../../engines/docker/integration.ts';

const run = promisify(execFile);
const kinds = [dockerIntegration];

const hostedImage = `root=$(mktemp -d); cd $root; chmod 755 .; mkdir -p etc usr run/mysqld; mkdir -m 1777 tmp
for name in bin sbin lib lib64; do ln -s usr/$name $name; done
cp -a /etc/alternatives etc; cp -a /etc/java* etc || true; echo root:x:0:0::/tmp:/bin/sh >etc/passwd; echo root:x:0: >etc/group
tar -c . | docker import --change 'ENV PATH=/usr/lib/rabbitmq/bin:/usr/bin:/usr/sbin' - homeostat-test/hosted:1; rm -r $root
docker tag homeostat-test/hosted:1 homeostat-test/kafka:1`;

export type Programs = Awaited<ReturnType<typeof startPrograms>>;

/** Starts one Compose profile of real programs, and drafts their commands without a model. */
export async function startPrograms(profile: string, variables: Record<string, string> = {}) {
  const project = `commands-${profile}-${process.pid}`;
  const file = join(import.meta.dirname, 'compose.yaml');
  const compose = (...args: string[]) =>
    run('docker', ['compose', '-p', project, '-f', file, '--profile', profile, ...args], {
      env: { ...process.env, ...variables },
    });
  await run('docker', ['inspect', 'homeostat-test/kafka:1']).catch(() => run('sh', ['-ec', hostedImage]));
  await using onFailure = new AsyncDisposableStack();
  onFailure.defer(async () => void (await compose('down', '-t', '0')));
  await compose('up', '-d', '--wait');
  const integration = `{ kind: docker, label: com.docker.compose.project=${project} }`;
  const text = `version: 1\ncluster: { id: a }\npolicy: p.yaml\nintegrations: [${integration}]`;
  const parsed = parseConfig(text, 'homeostat.yaml', { kinds });
  const config = parsed.ok ? parsed.config : expect.unreachable(JSON.stringify(parsed.problems));
  const { commands, notes } = await draftCommands(config, kinds);
  expect(notes).toEqual([]);
  const cluster = await readCluster(config, kinds);
  const untried = new Set(listCommands(commands).filter(({ entry }) => entry.workload !== 'broker'));
  const all = [...untried];
  function take(name: string) {
    const listed = all.find(({ entry }) => [name, `${name}-${entry.workload}`].includes(entry.name));
    if (listed) untried.delete(listed);
    return listed ?? expect.unreachable(`${name} was not drafted`);
  }
  const inside = async (service: string, ...command: string[]) =>
    (await run('docker', ['exec', `${project}-${service}-1`, ...command])).stdout.trim();
  const cleanup = onFailure.move();
  return {
    stop: () => cleanup.disposeAsync(),
    untried: () => [...untried].map(({ entry }) => entry.name),
    shell: (service: string, script: string) => inside(service, 'sh', '-c', script),
    detach: (service: string, script: string) =>
      run('docker', ['exec', '-d', `${project}-${service}-1`, 'sh', '-c', script]),
    /** Runs a probe, an inspection or a gauge as the agent does. */
    async read(name: string) {
      const listed = take(name);
      const accepted = { by: 'test', at: new Date().toISOString(), hash: commandHash(listed) };
      const entry = { ...listed.entry, accepted };
      const { ok, lines, problem } = await tryCommand(config, kinds, { ...listed, entry }, cluster);
      return `${ok ? 'ok' : `failed (${problem})`}: ${lines.join('\n')}`;
    },
    /** @throws if the repair fails */
    async repair(name: string) {
      const { entry } = take(name);
      if ('signal' in entry && entry.signal) await compose('kill', '-s', entry.signal, entry.workload);
      else await inside(entry.workload, ...(entry.exec as string[]));
    },
  };
}
