import { execFile } from 'node:child_process';
import { appendFileSync, mkdirSync, mkdtempSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { canRun } from '../servers/availability.ts';
import { type AgentProcess, freePort, openSite, startAgent } from './fixture/agent.ts';
import { until } from './fixture/until.ts';

/* Runs examples/task-queue with its own configuration and policy, and judges each repair by the load's account. */

const example = join(import.meta.dirname, '../../examples/task-queue');
const project = `tasks${process.pid}`;
const folder = join(example, `.run-${project}`);

describe.runIf(canRun('docker', 'compose'))('the task queue', { timeout: 600_000 }, () => {
  const env: NodeJS.ProcessEnv = { ...process.env, HOMEOSTAT_CLUSTER: project };
  const script = (name: string, ...args: string[]) => promisify(execFile)(join(example, name), args, { env });
  const account = () => JSON.parse(readFileSync(join(folder, 'account.json'), 'utf8'));
  let agent: AgentProcess;

  async function untilGoodFor(goodMs: number) {
    const before = account();
    await until('the load is served', 400_000, () => account().goodMs >= before.goodMs + goodMs, agent.timeline);
  }

  beforeAll(async () => {
    for (const name of ['HTTP', 'MAILER', 'PROMETHEUS', 'ALERTMANAGER']) env[`${name}_PORT`] = `${await freePort()}`;
    await script('up');
    const config = join(folder, 'homeostat.yaml');
    appendFileSync(config, `api: { host: 127.0.0.1, port: ${await freePort()} }\n`);
    mkdirSync(join(folder, 'state'), { mode: 0o700 });
    agent = await startAgent(openSite(config, join(folder, 'state'), join(folder, 'policy.yaml')));
    await untilGoodFor(130_000);
  }, 1_200_000);

  afterAll(async () => {
    await agent?.stop();
    await script('down');
  }, 120_000);

  test.each(['nginx', 'lock', 'workers'])('the playbook for %s is the draft of its runbook', async (name) => {
    const { stdout } = await agent.cli(
      'playbook',
      'new',
      mkdtempSync(join(folder, 'new-')),
      '--from',
      join(example, `runbooks/${name}.md`),
    );
    const { file, declarations } = JSON.parse(stdout);
    expect(readFileSync(file, 'utf8')).toBe(
      readFileSync(join(folder, `playbooks/runbook-${name}/playbook.yaml`), 'utf8'),
    );
    expect(declarations).toEqual([]);
  });

  const rehearsed = { rehearsal: { status: 'rehearsed' } };
  test.each([
    ['bad-release', 'bad-deploy', { playbook: 'undo-change-set' }],
    ['table-lock', 'postgresql-lock-wait', { playbook: 'runbook-lock' }],
    ['stale-upstream', 'nginx-upstream-unreachable', { playbook: 'runbook-nginx' }],
    ['idle-workers', 'idle-consumers', { playbook: 'runbook-workers', ...rehearsed }],
    ['surge', 'load-surge', rehearsed],
  ])('%s is one incident, diagnosed as %s, and repaired after one approval', async (fault, cause, planned) => {
    const fromMs = Date.now();
    const isNew = ({ atMs }: { atMs: number }) => atMs > fromMs;
    await script('fault', fault);
    const planOf = (decision: string) => agent.records('plan').findLast(({ decisionId }) => decisionId === decision);
    // A request that rests on a log line may come first. Once the metrics give the cause, it stands only if its move is still the best.
    const isDiagnosed = () => agent.records('diagnosis').findLast(isNew)?.causes[0]?.kind === cause;
    const fits = (plan: ReturnType<typeof planOf>) =>
      plan?.cause.kind === cause || (plan?.playbook === 'undo-change-set' && isDiagnosed());
    const { id, planHash } = await agent.untilRecord(
      'approval',
      240_000,
      (request) => isNew(request) && fits(planOf(request.id)),
    );
    expect(planOf(id)).toMatchObject(planned);
    expect(await agent.cli('approve', id, '--confirm', id, '--plan', planHash)).toMatchObject({ code: 0 });
    const { result } = await agent.untilRecord('outcome', 300_000, ({ decisionId }) => decisionId === id);
    expect(result, agent.timeline()).toBe('succeeded');
    await agent.untilRecord('incident', 300_000, (incident) => isNew(incident) && incident.resolution === 'recovered');
    await untilGoodFor(20_000);
    expect(agent.records('plan').findLast(({ playbook }) => playbook === planOf(id)?.playbook)?.decisionId).toBe(id);
    expect(
      new Set(
        agent
          .records('incident')
          .filter(isNew)
          .map((incident) => incident.id),
      ).size,
      agent.timeline(),
    ).toBe(1);
  });
});
