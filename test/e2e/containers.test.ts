import { execFileSync, spawn } from 'node:child_process';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { docker } from '../contract/docker-cluster.ts';
import { canRun } from '../servers/availability.ts';
import { type AgentProcess, createSite, startAgent } from './fixture/agent.ts';
import { until } from './fixture/until.ts';

/* Runs one real agent against containers that are labelled as Docker Compose labels them. */

const id = `e2e-containers-${process.pid}`;
const nameOf = (service: string) => `${id}-${service}`;
const inspect = (service: string, field: string) => docker('inspect', '-f', `{{.State.${field}}}`, nameOf(service));
const serves = 'trap "exit 0" TERM; trap : HUP; while :; do sleep 1; done';
/** Script that fails its health check after the stop signal, and exits when the test allows it. */
const stopsSlowly =
  'rm -f /tmp/ill /tmp/done; trap "touch /tmp/ill" TERM; trap : HUP; until [ -e /tmp/done ]; do sleep 1; done';
const checked = ['--health-cmd', 'test ! -e /tmp/ill', '--health-interval', '2s', '--health-retries', '1'];
const awaits = (service: string) => `com.docker.compose.depends_on=${service}:service_completed_successfully:false`;

describe.runIf(canRun('docker', 'example-image'))('containers of a Compose project', () => {
  let image: string;
  let agent: AgentProcess;
  const actedOn = () =>
    new Set(
      agent
        .records('action')
        .flatMap(({ spec }) => (spec.name === 'person.page' ? [] : spec.target.id.slice(id.length + 1))),
    );
  const untilRestarted = (service: string) =>
    until(
      `${service} is restarted`,
      120_000,
      () => actedOn().has(service) && inspect(service, 'Status') === 'running',
      agent.timeline,
    );

  function create(
    service: string,
    script: string,
    labels: readonly string[] = [],
    flags: readonly string[] = [],
  ): void {
    const all = [
      `homeostat.cluster=${id}`,
      `com.docker.compose.project=${id}`,
      `com.docker.compose.service=${service}`,
      ...labels,
    ];
    const labelled = all.flatMap((label) => ['--label', label]);
    docker(
      'create',
      '--name',
      nameOf(service),
      '--network',
      'none',
      '--tmpfs',
      '/tmp',
      ...labelled,
      ...flags,
      image,
      'sh',
      '-c',
      script,
    );
  }

  async function untilApprovalRequested(service: string, rule: string) {
    const isFor = (decisionId: string) =>
      agent
        .records('plan')
        .some((plan) => plan.decisionId === decisionId && plan.steps[0]!.action.target.id === nameOf(service));
    const verdict = await agent.untilRecord(
      'verdict',
      120_000,
      (one) => one.effect === 'ask' && one.rule === rule && isFor(one.decisionId),
    );
    return agent.untilRecord('approval', 30_000, (one) => one.id === verdict.decisionId);
  }

  beforeAll(async () => {
    image = execFileSync(join(import.meta.dirname, '../../examples/docker-cluster/build-image'), {
      encoding: 'utf8',
    }).trim();
    create('migrate', 'true');
    create('seed', 'exit 3');
    create('app', serves, [awaits('seed')]);
    create('one-off', 'exit 1', ['com.docker.compose.oneoff=True']);
    create('task', 'exit 137', ['com.docker.swarm.task.id=a']);
    create('import', 'exit 2');
    create('report', 'until [ -e /tmp/done ]; do sleep 1; done');
    for (const service of ['db', 'web']) create(service, serves, [], ['--expose', service === 'db' ? '5432' : '80']);
    for (const service of ['broker', 'hung']) create(service, stopsSlowly, [], checked);
    docker(
      'start',
      ...['migrate', 'seed', 'one-off', 'task', 'import', 'report', 'db', 'web', 'broker', 'hung'].map(nameOf),
    );
    await until('the broker is healthy', 30_000, () => inspect('broker', 'Health.Status') === 'healthy');
    spawn('docker', ['stop', '-t', '300', nameOf('broker')], { stdio: 'ignore' });
    await until('the broker shuts down', 30_000, () => inspect('broker', 'Health.Status') === 'unhealthy');
    const site = await createSite(
      { id, subnet: '', container: nameOf },
      (policy) =>
        Object.assign(policy, {
          limits: {
            holdDown: { 'instance-hang': '5s' },
            storm: { unhealthyOver: 1 },
            changeBudget: { perTarget: '9 per 1h' },
          },
        }),
      (config) =>
        Object.assign(config, { slos: [], integrations: [{ kind: 'docker', label: `homeostat.cluster=${id}` }] }),
    );
    agent = await startAgent(site);
    await agent.untilReady();
  });
  afterAll(async () => {
    await agent?.stop();
    docker('rm', '-f', ...docker('ps', '-aq', '--filter', `label=homeostat.cluster=${id}`).split('\n'));
  });

  test('one-shots, a pause and a shutdown are left alone while a stopped and a hung service are restarted', async () => {
    docker('exec', nameOf('report'), 'touch', '/tmp/done');
    docker('pause', nameOf('db'));
    docker('stop', nameOf('web'));
    docker('kill', '-s', 'HUP', nameOf('hung'));
    docker('exec', nameOf('hung'), 'touch', '/tmp/ill');
    await untilApprovalRequested('import', 'restartRisk');
    const approval = await untilApprovalRequested('db', 'limits.restartPaused');
    await untilRestarted('web');
    await untilRestarted('hung');
    expect([...actedOn()].sort()).toEqual(['hung', 'web']);
    expect(['broker', 'db', 'app'].map((service) => inspect(service, 'Status'))).toEqual([
      'running',
      'paused',
      'created',
    ]);
    expect(
      agent.records('incident').filter(({ entity }) => /migrate|report|one-off|task|broker/.test(entity.id)),
    ).toEqual([]);

    docker('exec', nameOf('broker'), 'touch', '/tmp/done');
    await agent.cli('approve', approval.id, '--confirm', approval.id, '--plan', approval.planHash);
    await untilRestarted('db');
    await untilRestarted('broker');
  });
});
