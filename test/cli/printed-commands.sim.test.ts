import { readFileSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { startApi } from '../../api/server.ts';
import { apiTokenFilePath, ensureApiTokenFile } from '../../api/tokens.ts';
import { startingPolicyText } from '../../cli/commands/init/starting-policy.ts';
import { incidentsView } from '../../views/incident.ts';
import { webUiRoutes } from '../../web/routes.ts';
import { createApiConfig } from '../api/fixture.ts';
import { type Night, playNight } from '../views/bad-night.ts';
import { createCliTestBench } from './fixture.ts';

/* One night with three faults, read without a terminal and with a configuration that only `--config` finds. */

const bench = createCliTestBench();
let night: Night;
let afterCommand = async () => {};
let server: Awaited<ReturnType<typeof startApi>>;

beforeAll(async () => {
  renameSync(join(bench.folder, 'homeostat.yaml'), join(bench.folder, 'night.yaml'));
  bench.write('policy.yaml', startingPolicyText('ask', 'night', 'UTC'));
  night = await playNight('three-faults', 19, { policy: join(bench.folder, 'policy.yaml') });
  ensureApiTokenFile(bench.folder);
  server = await startApi({
    webUi: webUiRoutes,
    config: createApiConfig(bench.folder),
    agent: { ...night.api, submit: (request) => night.api.submit(request).finally(afterCommand) },
    clock: night,
  });
  server.announce();
});

afterAll(async () => {
  await server.close();
  await bench.remove();
});

async function paste(line: string, input = ''): Promise<string> {
  const { exitCode, stdout, stderr } = await bench.run(line.replaceAll("'", '"'), {}, input);
  expect.soft(exitCode, `${line}\n${stderr}`).toBe(0);
  expect.soft(stdout, line).not.toMatch(/homeostat .*\b(INCIDENT|DECISION|REASON|TEXT)\b/);
  if (!line.includes('--all')) expect.soft(stdout, line).not.toMatch(/\w\(target\b|\w\.\w+ = /);
  return stdout;
}

const run = (line: string, input = '') => paste(`${line} --config night.yaml`, input);

const commandsIn = (text: string) =>
  [...text.matchAll(/homeostat (.*?(?:--config \S+yaml|$))/gm)].map(([, line = '']) => line);

const screens = ['status', 'approvals', 'forecast', 'ask "what should I do?"', 'ask "why is orders slow?"'];

/** Follows every printed command, and those that it prints. Returns the ones that would change the plans. */
async function followCommands(): Promise<string[]> {
  const incidents = [...night.api.knowledge().incidents.keys()].map((id) => `incident show ${id}`);
  const lines = new Set([...screens, ...incidents].map((line) => `${line} --config night.yaml`));
  const changesPlans = (line: string) => /^(approve|reject|reoffer|resume|plan propose(?!.*--dry-run))/.test(line);
  for (const line of lines) if (!changesPlans(line)) for (const next of commandsIn(await paste(line))) lines.add(next);
  return [...lines].filter(changesPlans);
}

function waiting(action: string): string {
  const { id = 'none' } =
    [...night.api.knowledge().decisions.values()].find(
      ({ plan, approval }) => approval?.state === 'requested' && plan.steps[0]?.action.name === action,
    ) ?? {};
  return id;
}

test('old figures carry their time', async () => {
  const evidence = (await run('incident show 3 --all')).split('\n').filter((line) => /^ +\+ .* MiB/.test(line));
  expect(evidence).not.toEqual([]);
  for (const line of evidence) expect(line).toMatch(/\(as of \d\d:\d\d UTC\)/);
  const status = await run('status');
  expect(status).toMatch(/higher than before the rollout \(as of /);
  expect(status).not.toContain('orders will reach the limit');
});

test('a viewer is offered only what a viewer may run', async () => {
  const tokens = readFileSync(apiTokenFilePath(bench.folder), 'utf8');
  bench.write('tokens.json', tokens.replaceAll('local"', 'visitor"'));
  const [changes, chat] = [await followCommands(), await run('chat', 'status\napprovals\nwhat should I do?')];
  bench.write('tokens.json', tokens);
  expect(changes).toEqual([]);
  expect(chat).toContain('needs approval by someone else');
  expect(chat).not.toMatch(/(approve|reject) D-/);
});

test('every screen prints the same approval of the risky plan, and it works', async () => {
  const approvals = (await followCommands()).filter((line) =>
    line.startsWith(`approve ${waiting('workload.rollback')} `),
  );
  expect(approvals).toEqual([expect.stringContaining('--confirm')]);
  for (const line of approvals) for (const next of commandsIn(await paste(line))) await paste(next);
});

test('the repaired deploy stays in the list, and the other incidents keep their subjects', async () => {
  await night.playTo(21.5);
  expect(incidentsView(night.api.knowledge(), night.nowMs())).toMatchObject([
    { id: 'INC-0002', headline: 'orders misses its SLO; broker-3 hung', resolvedAtMs: null },
    { id: 'INC-0003', headline: expect.stringContaining('gateway-1'), resolvedAtMs: null },
    { id: 'INC-0001', headline: 'orders misses its SLO; A deploy of worker went wrong', resolution: 'recovered' },
  ]);
});

test('the ways out of a hold and of a rejection work', async () => {
  await run(`reject ${waiting('instance.restart')}`);
  await run('pause gateway-1 --for 1h --why debugging');
  await night.playTo(21.7);
  const changes = await followCommands();
  const wanted = ['resume', 'reoffer'].map((verb) => changes.find((line) => line.startsWith(verb)) ?? verb);
  const exitCodes = [];
  for (const line of wanted) exitCodes.push((await bench.run(line)).exitCode);
  expect(exitCodes, wanted.join('\n')).toEqual([0, 6]);
});

test('what chat suggests can be sent in chat', async () => {
  const suggested = [...(await run('chat', 'what should I do?')).matchAll(/ {2}→ (.*)/g)].map(([, line]) => line);
  expect(suggested).not.toEqual([]);
  // `chat` follows an approved plan to its end, and the night's clock moves only when the test moves it.
  afterCommand = async () => {
    const approved = [...night.api.knowledge().decisions.values()].filter((one) => one.approval?.state === 'approved');
    const isOpen = ({ id }: (typeof approved)[number]) => night.api.knowledge().decisions.get(id)!.outcome === null;
    for (let minute = 22; minute < 60 && approved.some(isOpen); minute++) await night.playTo(minute);
  };
  for (const line of suggested) expect(await run('chat', line)).toMatch(/approved|To confirm|^(D|INC)-/);
});
