import { execFile } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, type TestContext } from 'vitest';
import { startingPolicyText } from '../../../cli/commands/init/starting-policy.ts';
import { type AgentSite, createSite, startAgent } from '../fixture/agent.ts';
import { isNightly } from '../fixture/nightly.ts';
import { programPath } from '../fixture/program.ts';
import { until } from '../fixture/until.ts';

/** The job queue of `app.sh`, running on some engine with one worker. */
export interface JobQueue {
  readonly id: string;
  /** The agent's integration, which watches everything but the load. */
  readonly integration: object;
  readonly workloadId: string;
  /** The action and target with which this engine restarts the worker. */
  readonly restart: string;
  readonly exec: (role: 'worker' | 'load', ...command: string[]) => Promise<unknown>;
  readonly workerLogSince: (isoTime: string) => Promise<string>;
}

async function watch({ id, integration }: JobQueue, context: TestContext): Promise<AgentSite> {
  const site = await createSite({ id, subnet: '', container: (name) => name }, undefined, (config) =>
    Object.assign(config, { slos: [], integrations: [integration] }),
  );
  writeFileSync(join(site.config, '../policy.yaml'), startingPolicyText('autonomous@1', id, 'UTC'));
  const agent = await startAgent(site, { program: ['cli/main.ts', 'run'] });
  context.onTestFinished(agent.kill);
  context.onTestFailed(() => console.error(site.timeline()));
  await agent.untilReady(180_000);
  return site;
}

function untilWorkerLogs(queue: JobQueue, word: string, lines: number) {
  const since = new Date().toISOString();
  const count = async () => (await queue.workerLogSince(since)).split(word).length - 1;
  return until(`${lines} lines with "${word}"`, 400_000, async () => (await count()) >= lines, undefined, 5_000);
}

async function hangUntilPaged(queue: JobQueue, site: AgentSite): Promise<void> {
  await queue.exec('worker', 'touch', '/tmp/hang');
  const hungAtMs = Date.now();
  const page = await site.untilRecord('notification', 300_000, ({ kind, atMs }) => kind === 'page' && atMs > hungAtMs);
  expect(page.note.severity).toBe(2);
  const stall = site.records('signal').findLast(({ kind, harm }) => kind === 'activity-stopped' && harm);
  expect(stall?.entity).toEqual({ kind: 'workload', id: queue.workloadId });
  console.log(`paged ${Math.round((page.atMs - hungAtMs) / 1_000)} s after the hang`);
}

/** The stall rests on log lines, so even `autonomous@1` asks before it restarts the worker. */
async function approveRestart(queue: JobQueue, site: AgentSite): Promise<void> {
  const { id, planHash } = await site.untilRecord('approval', 180_000, ({ state }) => state === 'requested');
  const plan = site.records('plan').findLast(({ decisionId }) => decisionId === id);
  expect(plan?.steps.map(({ action }) => `${action.name} ${action.target.id}`)).toEqual([queue.restart]);
  const approve = ['approve', id, '--confirm', id, '--plan', planHash, '--config', site.config];
  await promisify(execFile)(process.execPath, [programPath('cli/main.ts'), ...approve]);
  await site.untilRecord('incident', 300_000, ({ resolvedAtMs }) => resolvedAtMs !== null);
}

/** Checks that a worker that hangs pages, and that one that only gets no jobs is left alone. */
export async function checkHungAndIdleWorker(queue: JobQueue, context: TestContext): Promise<void> {
  const site = await watch(queue, context);
  await untilWorkerLogs(queue, 'mailed', 110);
  await hangUntilPaged(queue, site);
  await approveRestart(queue, site);

  // The API goes on answering reads, and the worker goes on polling.
  await untilWorkerLogs(queue, 'mailed', 30);
  const idleAtMs = Date.now();
  await queue.exec('load', 'touch', '/tmp/no-orders');
  await untilWorkerLogs(queue, 'no jobs', 120);
  const since = <Row extends { atMs: number }>(rows: Row[]) => rows.filter(({ atMs }) => atMs > idleAtMs);
  expect(since(site.records('signal')).filter(({ kind }) => kind === 'activity-stopped')).toEqual([]);
  expect(since(site.records('plan'))).toEqual([]);
  if (!isNightly) return;

  // The first outage is about ten minutes old by then, and must not hide the second.
  await queue.exec('load', 'rm', '/tmp/no-orders');
  await untilWorkerLogs(queue, 'mailed', 300);
  await hangUntilPaged(queue, site);
}
