import { execFile } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { describe, expect, test } from 'vitest';
import { startingPolicyText } from '../../cli/commands/init/starting-policy.ts';
import { canRun } from '../servers/availability.ts';
import { createSite, startAgent } from './fixture/agent.ts';
import { isNightly } from './fixture/nightly.ts';
import { until } from './fixture/until.ts';

const run = promisify(execFile);
const composeFile = join(import.meta.dirname, 'job-queue/compose.yaml');

describe.runIf(canRun('docker', 'compose', 'example-image'))('a job queue with no metrics or health check', () => {
  test('a worker that gets no jobs is left alone, and one that hangs pages', {
    timeout: 2_600_000,
  }, async (context) => {
    const id = `jobs-${process.pid}`;
    const env = { ...process.env, IMAGE: (await run('examples/docker-cluster/build-image')).stdout.trim() };
    const compose = (...args: string[]) => run('docker', ['compose', '-p', id, '-f', composeFile, ...args], { env });
    context.onTestFinished(async () => void (await compose('down', '-t', '0')), 120_000);
    await compose('up', '-d');
    const integrations = [{ kind: 'docker', label: `job-queue=${id}` }];
    const site = await createSite({ id, subnet: '', container: (name) => name }, undefined, (config) =>
      Object.assign(config, { slos: [], integrations }),
    );
    writeFileSync(join(site.config, '../policy.yaml'), startingPolicyText('autonomous', id, 'UTC'));
    const agent = await startAgent(site, { program: ['cli/main.ts', 'run'] });
    context.onTestFinished(agent.kill);
    context.onTestFailed(() => console.error(site.timeline()));
    await agent.untilReady(180_000);
    const untilWorkerLogs = (word: string, lines: number) => {
      const since = new Date().toISOString();
      const count = async () => (await compose('logs', '--since', since, 'worker')).stdout.split(word).length - 1;
      return until(`${lines} lines with "${word}"`, 400_000, async () => (await count()) >= lines, undefined, 5_000);
    };

    const hangUntilPaged = async () => {
      await compose('exec', '-T', 'worker', 'touch', '/tmp/hang');
      const hungAtMs = Date.now();
      const page = await site.untilRecord(
        'notification',
        300_000,
        ({ kind, atMs }) => kind === 'page' && atMs > hungAtMs,
      );
      expect(page.note.severity).toBe(2);
      const stall = site.records('signal').findLast(({ kind, harm }) => kind === 'activity-stopped' && harm);
      expect(stall?.entity).toEqual({ kind: 'workload', id: `${id}-worker` });
      console.log(`paged ${Math.round((page.atMs - hungAtMs) / 1_000)} s after the hang`);
    };

    await untilWorkerLogs('mailed', 110);
    await hangUntilPaged();

    // The stall rests on log lines, so even the autonomous policy asks.
    const approval = await site.untilRecord('approval', 180_000, ({ state }) => state === 'requested');
    const plan = site.records('plan').findLast(({ decisionId }) => decisionId === approval.id);
    expect(plan?.steps.map(({ action }) => `${action.name} ${action.target.id}`)).toEqual([
      `instance.restart ${id}-worker-1`,
    ]);
    await run(process.execPath, [
      'cli/main.ts',
      'approve',
      approval.id,
      '--plan',
      approval.planHash,
      '--config',
      site.config,
    ]);
    await site.untilRecord('incident', 300_000, ({ resolvedAtMs }) => resolvedAtMs !== null);

    // The API goes on answering reads, and the worker goes on polling.
    await untilWorkerLogs('mailed', 30);
    const idleAtMs = Date.now();
    await compose('exec', '-T', 'load', 'touch', '/tmp/no-orders');
    await untilWorkerLogs('no jobs', 120);
    const since = <Row extends { atMs: number }>(rows: Row[]) => rows.filter(({ atMs }) => atMs > idleAtMs);
    expect(since(site.records('signal')).filter(({ kind }) => kind === 'activity-stopped')).toEqual([]);
    expect(since(site.records('plan'))).toEqual([]);
    if (!isNightly) return;

    // The first outage is about ten minutes old by then, and must not hide the second.
    await compose('exec', '-T', 'load', 'rm', '/tmp/no-orders');
    await untilWorkerLogs('mailed', 300);
    await hangUntilPaged();
  });
});
