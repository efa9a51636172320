import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { beforeAll, describe, expect, test } from 'vitest';
import { commandHash, type ListedCommand } from '../../config/commands/acceptance.ts';
import { type Config, parseConfig } from '../../config/config.ts';
import { checkCommands, checkCommandsFile } from '../../daemon/commands/check-commands.ts';
import { tryCommand } from '../../daemon/commands/try-command.ts';
import { readCluster } from '../../daemon/read-cluster.ts';
import { dockerIntegration } from '../../engines/docker/integration.ts';
import { execInContainer } from '../../engines/docker/queries.ts';
import { commandResponse } from '../../engines/shared/instance-commands.ts';
import { type ContainerProcesses, runInContainer } from '../../engines/shared/run-in-container.ts';
import type { ContainerCommand } from '../../model/investigation/container-command.ts';
import { canRun } from '../servers/availability.ts';
import { buildBusyboxImage, busyboxImage } from '../servers/busybox-image.ts';
import { until } from './fixture/until.ts';

const docker = async (...args: string[]) => (await promisify(execFile)('docker', args)).stdout;
const project = `commands-${process.pid}`;
const [socket, kinds] = ['/var/run/docker.sock', [dockerIntegration]];
const nameOf = (service: string) => `${project}-${service}-1`;
const sh = (script: string) => ['sh', '-c', script];
const runIn = (service: string, command: ContainerCommand) =>
  execInContainer(socket, { name: nameOf(service) }, command, AbortSignal.timeout(30_000));
/** The engine lists no zombies. */
const processesIn = async (service: string) => (await docker('top', nameOf(service))).trim().split('\n').slice(2);

function accepted(kind: ListedCommand['kind'], fields: object): ListedCommand {
  const entry = { name: 'check', workload: 'app', purpose: 'a test', ...fields } as ListedCommand['entry'];
  const hash = commandHash({ kind, entry });
  return { kind, entry: { ...entry, accepted: { by: 'owner', at: '2027-01-01T00:00:00Z', hash } } };
}

describe.runIf(canRun('docker', 'example-image'))('a command in a real container', { timeout: 60_000 }, () => {
  const folder = mkdtempSync(join(tmpdir(), 'homeostat-commands-'));
  let config: Config;
  let cluster: Awaited<ReturnType<typeof readCluster>>;
  const tried = (listed: ListedCommand) => tryCommand(config, kinds, listed, cluster);

  beforeAll(async () => {
    await buildBusyboxImage();
    for (const service of ['app', 'bare']) {
      const labels = [`project=${project}`, `service=${service}`, 'container-number=1'];
      await docker(
        ...['run', '-d', '--network', 'none', '--name', nameOf(service), '--label', `watched=${project}`],
        ...labels.flatMap((label) => ['--label', `com.docker.compose.${label}`]),
        ...[busyboxImage, 'sleep', '600'],
      );
    }
    await docker('exec', nameOf('bare'), 'rm', '/bin/sh');
    const text = `version: 1\ncluster: { id: a }\npolicy: p.yaml\nstateDir: state\ncommands: commands.yaml
integrations: [{ kind: docker, label: watched=${project} }]`;
    const parsed = parseConfig(text, join(folder, 'homeostat.yaml'), { kinds });
    if (!parsed.ok) throw new Error(JSON.stringify(parsed.problems));
    config = parsed.config;
    cluster = await readCluster(config, kinds);
    return async () => {
      await docker('rm', '-f', nameOf('app'), nameOf('bare'));
      rmSync(folder, { recursive: true });
    };
  }, 120_000);

  test('that ends leaves no process, not even a zombie, and keeps its exit code', async () => {
    const run = await runIn('app', { exec: sh('echo out; printf err >&2; exit 3'), timeoutMs: 20_000 });
    expect(run).toMatchObject({ end: 'exited', code: 3, lines: ['out', 'err'], cpuMs: expect.any(Number) });
    expect(await docker('exec', nameOf('app'), 'ps', '-o', 'stat')).not.toContain('Z');
    expect(await processesIn('app')).toEqual([]);
  });

  test.each([
    ['a pipeline in a process group of its own', 'setsid sleep 100 | cat'],
    ['a stopped process', 'sleep 100 & kill -STOP $! $$'],
    ['a loop that ignores signals', 'trap "" TERM; while :; do sleep 100; done'],
    ['a stopped supervisor', 'kill -STOP 0'],
  ])('that hangs in %s is ended, and its result is unknown', async (_, script) => {
    const run = await runIn('app', { exec: sh(script), timeoutMs: 1_000 });
    expect([run.end, commandResponse(run).status]).toEqual(['timed-out', 'unknown']);
    await until('no process is left', 10_000, async () => (await processesIn('app')).length === 0);
  });

  test('is ended after a crash of the agent', async () => {
    const module = JSON.stringify(join(import.meta.dirname, '../../engines/docker/queries.ts'));
    const request = JSON.stringify([socket, { name: nameOf('app') }, { exec: ['sleep', '101'], timeoutMs: 4_000 }]);
    const script = `(await import(${module})).execInContainer(...${request}, new AbortController().signal)`;
    const agent = spawn(process.execPath, ['--input-type=module', '-e', script], { stdio: 'ignore' });
    await until('it runs', 30_000, async () => (await processesIn('app')).length > 2);
    agent.kill('SIGKILL');
    await until('no process is left', 20_000, async () => (await processesIn('app')).length === 0);
  });

  test('in an image without a shell runs as an own action, but not as a probe', async () => {
    expect(await runIn('bare', { exec: ['echo', 'a'], timeoutMs: 20_000 })).toMatchObject({ code: 0, lines: ['a'] });
    const { ok, problem } = await tried(accepted('probes', { workload: 'bare', exec: ['echo', 'a'] }));
    expect([ok, problem]).toEqual([false, expect.stringMatching(/has no sh.*HTTP probe/)]);
  });

  test('whose program is missing is refused', async () => {
    const run = await runIn('app', { exec: ['squeue'], timeoutMs: 20_000 });
    expect([run.end, commandResponse(run).status]).toEqual(['missing', 'refused']);
    const { problem } = await tried(accepted('probes', { exec: sh('squeue || exit 1') }));
    expect(problem).toMatch(/not in the image/);
  });

  const credential = `it's $HOME\n"two"`;
  const usesCredential = sh(`printf %s "$WORD" | wc -c; echo "$WORD"; cat /proc/[0-9]*/cmdline | grep -c 'HOM[E]'; :`);
  const printed = [`${credential.length}`, '[secret]', '[secret]', '0'];

  test('gets a credential as a variable, which is in no argument and is masked', async () => {
    const listed = accepted('inspections', { exec: usesCredential, credentials: { WORD: { file: 'word' } } });
    expect((await tried(listed)).problem).toMatch(/cannot read WORD/);
    writeFileSync(join(folder, 'word'), `${credential}\n`);
    expect(await tried(listed)).toEqual({ ok: true, lines: printed });
  });

  test('gets it through its input from an engine that sets no variables, as Kubernetes', async () => {
    const processes: ContainerProcesses = {
      setsVariables: false,
      async start({ exec, stdin = '' }) {
        const child = spawn('docker', ['exec', '-i', nameOf('app'), ...exec]);
        child.stdin.write(stdin);
        return async (output) => {
          child.stdout.on('data', (part) => output.write(part));
          return (await once(child, 'close'))[0];
        };
      },
    };
    const command = { exec: usesCredential, env: { WORD: credential }, timeoutMs: 20_000 };
    expect((await runInContainer(processes, command, AbortSignal.timeout(30_000))).lines).toEqual(printed);
  });

  test('runs in `doctor` only if it is an accepted probe, inspection or gauge', async () => {
    const touching = (name: string) => ({ name, exec: ['touch', `/tmp/${name}`] });
    const [repair, changed] = [accepted('repairs', touching('repair')), accepted('probes', touching('changed'))];
    const draft = { ...changed, entry: { ...changed.entry, purpose: 'another' } };
    const gauges = ['echo warning; echo 3 10', 'echo 3'].map((script, index) =>
      accepted('gauges', { name: `gauge-${index}`, exec: sh(script) }),
    );
    const probes = [accepted('probes', touching('probe')).entry, draft.entry];
    const file = { probes, gauges: gauges.map(({ entry }) => entry), repairs: [repair.entry] };
    writeFileSync(join(folder, 'commands.yaml'), JSON.stringify(file));
    const findings = [...checkCommandsFile(config), ...(await checkCommands(config, kinds))];
    expect(findings.map(({ result, what }) => `${result} ${what}`)).toEqual([
      'ok probes probe',
      'ok gauges gauge-0',
      'WARN gauges gauge-1',
    ]);
    expect([(await tried(repair)).ok, (await tried(draft)).ok]).toEqual([false, false]);
    expect(await docker('exec', nameOf('app'), 'ls', '/tmp')).toBe('probe\n');

    writeFileSync(join(folder, 'commands.yaml'), 'gauges: []\nprobes: 3\n');
    expect(checkCommandsFile(config)).toMatchObject([{ result: 'FAIL', says: expect.stringContaining('.yaml:2:') }]);
  });

  test('does not run under the emergency stop', async () => {
    mkdirSync(config.stateDir, { recursive: true });
    writeFileSync(join(config.stateDir, 'STOP'), '');
    expect((await tried(accepted('probes', { exec: ['true'] }))).problem).toMatch(/emergency stop/);
  });
});
