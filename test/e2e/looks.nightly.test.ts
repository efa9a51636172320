import { execFile } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { gunzipSync } from 'node:zlib';
import { beforeAll, describe, expect, test } from 'vitest';
import { startingPolicyText } from '../../cli/commands/init/starting-policy.ts';
import { canRun } from '../servers/availability.ts';
import { createSite, startAgent } from './fixture/agent.ts';
import { programPath } from './fixture/program.ts';

const run = promisify(execFile);

describe.runIf(canRun('docker', 'compose'))('without a model or Prometheus', { timeout: 600_000 }, () => {
  beforeAll(async () => {
    await run('docker', ['inspect', 'task-queue/python:bookworm']).catch(() => run('examples/task-queue/build-images'));
  }, 1_200_000);

  test.concurrent.for([
    ['lock', 'lock-held'],
    ['leak', 'connections-held'],
  ] as const)('a %s is traced to its holder', async ([fault, cause], { onTestFinished }) => {
    const id = `looks-${fault}-${process.pid}`;
    const compose = (...args: string[]) =>
      run('docker', ['compose', '-p', id, '-f', join(import.meta.dirname, 'looks/compose.yaml'), ...args]);
    onTestFinished(async () => void (await compose('down', '-t', '0')), 120_000);
    await compose('up', '-d');
    const integrations = [{ kind: 'docker', label: `com.docker.compose.project=${id}`, looks: true }];
    const site = await createSite({ id, subnet: '', container: (name) => name }, undefined, (config) =>
      Object.assign(config, { slos: [], integrations }),
    );
    writeFileSync(join(site.config, '../policy.yaml'), startingPolicyText('ask', id, 'UTC'));
    const agent = await startAgent(site, { program: ['cli/main.ts', 'run'] });
    onTestFinished(agent.kill);
    await agent.untilReady(120_000);
    const cli = (...args: string[]) =>
      run(process.execPath, [programPath('cli/main.ts'), ...args, '--config', site.config]);
    const doctor = await cli('doctor').catch((failed: { stdout: string }) => failed);
    expect(doctor.stdout).toMatch(/space, growth, reach/);
    expect(doctor.stdout).toMatch(/sessions, processes, connections, space/);

    await compose('exec', '-d', 'report', 'python3', '/client.py', fault);
    const { causes, incidentId } = await site.untilRecord(
      'diagnosis',
      240_000,
      ({ causes }) => causes[0]?.kind === (cause as string),
    );
    expect(causes[0]).toMatchObject({ entity: { id: expect.stringContaining('report') }, suspected: true });
    const plan = await site.untilRecord('plan', 120_000, ({ move }) => move !== undefined);
    expect(plan.steps.map(({ action }) => action.target.id)).toEqual([expect.stringContaining('report')]);
    await site.untilRecord('approval', 60_000, (approval) => approval.id === plan.decisionId);
    await cli('approve', plan.decisionId, '--plan', plan.planHash);
    const outcome = await site.untilRecord('outcome', 240_000, ({ decisionId }) => decisionId === plan.decisionId);
    expect(outcome.result).toBe('succeeded');
    expect(site.records('diagnosis').findLast((later) => later.incidentId === incidentId)?.causes[0]?.kind).toBe(cause);

    const file = join(site.stateDir, 'recording.gz');
    await cli('incident', 'export', incidentId, '--out', file);
    const lines = gunzipSync(readFileSync(file)).toString().split('\n');
    const looks = lines.filter((line) => line.includes('"kind":"look"')).join();
    expect(looks).toContain(cause);
    expect(looks + JSON.stringify([site.records('control'), site.records('diagnosis')])).not.toContain('placed-in');
    expect(site.records('control').map(({ event }) => event)).toContain('looked');
  });
});
