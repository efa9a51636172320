import { execFile, execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { dockerActuator } from '../../engines/docker/docker-actuator.ts';
import { applied, declared } from '../custom-actions/fixture.ts';
import { canRun } from '../servers/availability.ts';
import { createSite, startAgent } from './fixture/agent.ts';
import { programPath } from './fixture/program.ts';
import { until } from './fixture/until.ts';

const id = `own-${process.pid}`;
const label = `homeostat.cluster=${id}`;
const docker = (...args: string[]) => execFileSync('docker', args, { encoding: 'utf8' }).trim();

function startContainer(): void {
  const image = execFileSync(join(import.meta.dirname, '../../examples/docker-cluster/build-image'), {
    encoding: 'utf8',
  }).trim();
  const script = 'trap "echo reloaded" HUP; while :; do sleep 1; done';
  docker(
    'run',
    '-d',
    '--name',
    id,
    '--restart=unless-stopped',
    '--network',
    'none',
    '-l',
    label,
    '-l',
    'homeostat.workload=app',
    image,
    'sh',
    '-c',
    script,
  );
  onTestFinished(() => void docker('rm', '--force', id));
}

test.runIf(canRun('docker'))('commands and signals reach a real container', { timeout: 240_000 }, async () => {
  startContainer();
  const run = (keys: object) => {
    const { actuator, spec } = declared({ name: 'fix', workload: 'app', ...keys });
    return applied(actuator(dockerActuator({ label })), spec('fix', 'app'));
  };
  expect(await run({ exec: ['echo', '$HOME;'] })).toMatchObject({ status: 'ok', evidence: ['$HOME;'] });
  expect(await run({ exec: ['sh', '-c', 'id -u; pwd; exit 3'], user: '7', workdir: '/proc' })).toMatchObject({
    status: 'partial',
    evidence: ['7', '/proc'],
  });
  expect(await run({ exec: ['missing'] })).toMatchObject({ status: 'partial' });
  expect(await run({ exec: ['seq', '300000'] })).toMatchObject({ status: 'ok' });
  expect(await run({ exec: ['sleep', '60'], timeout: '3s' })).toMatchObject({ status: 'unknown' });
  expect(await run({ signal: 'SIGHUP' })).toMatchObject({ status: 'ok' });
  await until('the signal is handled', 30_000, () => docker('logs', id) === 'reloaded');
  process.kill(Number(docker('inspect', '-f', '{{.State.Pid}}', id)), 'SIGKILL');
  await until(
    'its restart policy still applies',
    30_000,
    () => docker('inspect', '-f', '{{.RestartCount}}', id) === '1',
  );
});

test.runIf(canRun('docker'))(
  'an agent that is killed during a command does not repeat it',
  { timeout: 240_000 },
  async () => {
    startContainer();
    const actions = [
      {
        name: 'slow',
        workload: 'app',
        exec: ['sh', '-c', 'echo ran >/proc/1/fd/1; sleep 60'],
        effects: [],
        timeout: '8s',
      },
    ];
    const site = await createSite(
      { id, subnet: '', container: (name) => name },
      (policy) =>
        Object.assign(policy, {
          people: { oncall: { users: ['token:local'], role: 'admin' } },
          approval: { ownRequest: true },
          limits: { personQuiet: '0s' },
          rules: [{ id: 'own', effect: 'ask', actions: ['custom.slow'], why: 'test' }],
        }),
      (config) => Object.assign(config, { slos: [], integrations: [{ kind: 'docker' }], actions }),
    );
    const start = async () => {
      const agent = await startAgent(site, { program: ['cli/main.ts', 'run'] });
      onTestFinished(agent.kill);
      await agent.untilReady(90_000);
      return agent;
    };
    const cli = (...args: string[]) =>
      new Promise((done) =>
        execFile(process.execPath, [programPath('cli/main.ts'), ...args, '--config', site.config], done),
      );
    const first = await start();
    expect(await cli('plan', 'propose', '--step', 'custom.slow:app')).toMatchObject({ code: 6 });
    const { decisionId, planHash } = await site.untilRecord('plan', 30_000, ({ kind }) => kind === 'proposal');
    const approving = cli('approve', decisionId, '--plan', planHash);
    await until('the command has begun', 60_000, () => docker('logs', id) !== '', site.timeline);
    await Promise.all([first.kill(), approving]);
    await start();
    expect(await site.untilRecord('outcome', 90_000, (outcome) => outcome.decisionId === decisionId)).toMatchObject({
      result: 'error',
    });
    expect(docker('logs', id)).toBe('ran');
  },
);
