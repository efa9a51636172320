import { mkdirSync, mkdtempSync, writeFileSync } from 'node:fs';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { packageRoot } from '../../daemon/agent-files.ts';
import { canRun } from '../servers/availability.ts';
import { type SmallDisk, smallDisk } from '../servers/small-disk.ts';
import { type AgentProcess, freePort, openSite, startAgent } from './fixture/agent.ts';
import { until } from './fixture/until.ts';

describe.runIf(canRun('small-disk'))('an agent whose state directory is full', () => {
  const pages: string[] = [];
  let pager: Server;
  let disk: SmallDisk;
  let agent: AgentProcess;

  beforeAll(async () => {
    pager = createServer(async (request, response) => {
      for await (const chunk of request) pages.push(String(chunk));
      response.end();
    });
    await new Promise<void>((resolve) => pager.listen(0, '127.0.0.1', resolve));
    const folder = mkdtempSync(join(tmpdir(), 'e2e-full-disk-'));
    const stateDir = join(folder, 'state');
    mkdirSync(stateDir);
    disk = smallDisk(stateDir, 1_024);
    const policy = join(packageRoot(), 'sim', 'policy.yaml');
    const config = {
      version: 1,
      cluster: { id: 'full' },
      stateDir,
      policy,
      integrations: [{ kind: 'sim' }],
      api: { port: await freePort() },
      notify: { webhookUrl: `http://127.0.0.1:${(pager.address() as AddressInfo).port}/` },
    };
    const file = join(folder, 'homeostat.yaml');
    writeFileSync(file, JSON.stringify(config));
    agent = await startAgent(openSite(file, stateDir, policy));
  });

  afterAll(async () => {
    await agent?.stop();
    disk?.remove();
    pager?.close();
  });

  test('pages on-call, can still be stopped, and recovers by itself once space is free', async () => {
    await agent.untilReady();
    disk.fill();
    await until('somebody is called', 60_000, () => pages.some((page) => page.includes('JOURNAL_FULL')));
    expect(await agent.ready()).toBe(false);
    expect((await agent.cli('doctor')).stdout).toContain('free disk space');
    expect(await agent.cli('pause', '--now', '--why', 'no room')).toMatchObject({ code: 0 });

    disk.free();
    await agent.untilReady();
    await agent.untilRecord('control', 30_000, ({ event }) => event === 'stop-engaged');
    expect(await agent.cli('audit', 'verify')).toMatchObject({ code: 0 });
  });
});
