import { readFileSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pino } from 'pino';
import { expect, onTestFinished, test } from 'vitest';
import { loadAgentFiles, packageRoot } from '../../daemon/agent-files.ts';
import { builtInIntegrations } from '../../daemon/integrations.ts';
import { startDaemon } from '../../daemon/main.ts';
import { SimulationKernel } from '../../sim/twin/kernel/kernel.ts';
import type { Overview } from '../../views/overview.ts';
import { scratchDir } from '../agent/knowledge/records.ts';
import { createApiConfig } from '../api/fixture.ts';
import { createApiCaller } from './lab.ts';

const valid = readFileSync(join(packageRoot(), 'sim/policy.yaml'), 'utf8');
const invalid = valid.replace('effect:', 'efect:');
const lowered = { holdsLease: true, mode: 'propose', policyProblem: expect.any(String) };
const restored = { holdsLease: true, mode: 'autonomous', policyProblem: null };

/** Daemons that share a state directory, each with the policy file `a` or `b`. */
function site() {
  const folder = scratchDir();
  const kernel = new SimulationKernel(Date.UTC(2030, 5, 3, 12));
  let frozenMs = 0;
  const time = {
    clock: { nowMs: () => kernel.nowMs() + frozenMs },
    timer: { setAt: (atMs: number, fire: () => void) => kernel.setAt(atMs - frozenMs, fire) },
  };
  const path = (name: string) => join(folder, name);
  let writtenAtMs = 0;
  /** File times are coarse, so this writes until the time has moved on. */
  const write = (name: string, text: string) => {
    do writeFileSync(path(name), text);
    while (statSync(path(name)).ctimeMs <= writtenAtMs);
    writtenAtMs = statSync(path(name)).ctimeMs;
  };
  for (const name of ['b', 'a']) write(name, valid);
  const start = async (name: string, whileStarting = () => {}) => {
    const config = { ...createApiConfig(path('state')), policy: path(name) };
    const loaded = loadAgentFiles({ policy: config.policy, playbooks: [] });
    if (!loaded.ok) throw new Error(JSON.stringify(loaded.problems));
    whileStarting();
    const logger = pino({ enabled: false });
    const daemon = await startDaemon({ ...loaded.files, config, logger, integrations: builtInIntegrations, time });
    onTestFinished(daemon.close);
    const call = createApiCaller(daemon.port, config.stateDir);
    const status = async () => {
      kernel.runUntilMs(kernel.nowMs() + 4_000);
      return ((await call('/v1/status')) as Overview).status;
    };
    return { status, close: daemon.close };
  };
  return { start, write, path, freeze: (ms: number) => (frozenMs += ms) };
}

test('the mode stays lowered after the process was frozen past its lease, until a valid file loads', async () => {
  const { start, write, freeze } = site();
  const agent = await start('a');
  write('a', invalid);
  expect(await agent.status()).toMatchObject(lowered);
  freeze(35_000);
  expect(await agent.status()).toMatchObject(lowered);
  write('a', valid);
  expect(await agent.status()).toMatchObject(restored);
  freeze(35_000);
  expect(await agent.status()).toMatchObject(restored);
});

test.each(['a', 'b'])('a standby with file %s takes over in the lowered mode', async (file) => {
  const { start, write } = site();
  const [leader, standby] = [await start('a'), await start(file)];
  write('a', invalid);
  expect(await leader.status()).toMatchObject(lowered);
  await leader.close();
  expect(await standby.status()).toMatchObject(lowered);
  write(file, valid);
  expect(await standby.status()).toMatchObject(restored);
});

test('a restart restores the mode with a repaired file, but not with an older copy', async () => {
  const { start, write, path } = site();
  const statusAfterStart = async (file: string, whileStarting?: () => void) => {
    const agent = await start(file, whileStarting);
    return agent.status().finally(agent.close);
  };
  write('backup', valid);
  expect(await statusAfterStart('a', () => write('a', invalid))).toMatchObject(lowered);
  expect(await statusAfterStart('b')).toMatchObject(lowered);
  renameSync(path('backup'), path('a'));
  expect(await statusAfterStart('a')).toMatchObject(restored);
  expect(await statusAfterStart('b')).toMatchObject(restored);
});

test('a deleted file lowers the mode, and a file that only lowers the mode loads', async () => {
  const { start, write, path } = site();
  const agent = await start('a');
  rmSync(path('a'));
  expect(await agent.status()).toMatchObject(lowered);
  write('a', valid.replace('mode: autonomous', 'mode: observe'));
  expect(await agent.status()).toMatchObject({ mode: 'observe', policyProblem: null });
  write('a', invalid);
  expect(await agent.status()).toMatchObject({ ...lowered, mode: 'observe' });
});

test('status names the mistakes of a reloaded policy until they are corrected', async () => {
  const { start, write } = site();
  const agent = await start('a');
  const rule = `{ id: typo, effect: deny, actions: [node.park], when: 'diagnosis.cause == "memory-leek"', why: t }`;
  write('a', valid.replace(/^rules:.*$/m, `rules:\n  - ${rule}`));
  expect(await agent.status()).toMatchObject({ ...restored, policyWarnings: [expect.stringContaining('memory-leak')] });
  write('a', valid);
  expect((await agent.status()).policyWarnings).toBeUndefined();
});
