import { once } from 'node:events';
import { existsSync, mkdirSync, readdirSync, readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, onTestFinished, test } from 'vitest';
import { verbatimStatement } from '../../model/statement.ts';
import { openSqliteLease } from '../../stores/lease-sqlite.ts';
import { fakeAgent } from '../api/fixture.ts';
import {
  approved,
  deniedRecords,
  inventory,
  plan,
  recordsAfterApproval,
  recordsUntilApproval,
  verdict,
} from '../views/records.ts';
import { type CliTestBench, createCliTestBench } from './fixture.ts';

let bench: CliTestBench;
beforeEach(() => {
  bench = createCliTestBench();
});
afterEach(() => bench.remove());

test("approves the pending plan as the local token's user", async () => {
  const agent = await bench.serve();
  const { exitCode, stdout } = await bench.run('approve d-1 --plan 9c1e44 --reason "looks right" -o json');
  expect(agent.submitted).toMatchObject([
    {
      person: { id: 'token:local', via: 'cli' },
      command: { type: 'answer', decisionId: 'D-1', answer: 'approve', planHash: plan.planHash, reason: 'looks right' },
    },
  ]);
  expect(JSON.parse(stdout)).toMatchObject({ message: 'done', decision: { id: 'D-1' } });
  // The fake agent leaves the request pending, as if a second approver were required.
  expect(exitCode).toBe(6);
});

test('sources lists each data source, its dropped data and the fix', async () => {
  await bench.serve();
  const { exitCode, stdout } = await bench.run('sources');
  expect(exitCode).toBe(0);
  expect(stdout).toMatch(/^docker +engine +speaks +2 s +2 s +100 ms +10 of 12 +99 %$/m);
  expect(stdout).toContain('docker: 3 dropped: older than the retention window; reduce the delay at the sender');
  expect((await bench.run('sources --columns inventory,delay')).stdout).toMatch(/^INVENTORY +DELAY\n/);
});

test('prints a sign-in link for the web UI', async () => {
  await bench.serve();
  const link = new URL((await bench.run('web')).stdout);
  const body = JSON.stringify({ secret: link.hash.replace('#ticket=', '') });
  const headers = { 'content-type': 'application/json' };
  expect((await fetch(new URL('/page/session', link), { method: 'POST', headers, body })).status).toBe(200);
});

test('refuses to approve if the plan hash does not match', async () => {
  const agent = await bench.serve();
  expect(await bench.run('approve D-1 --plan 77b0aa')).toMatchObject({ exitCode: 1 });
  expect(await bench.run('approve D-1 --plan 9c')).toMatchObject({ exitCode: 1 });
  expect(agent.submitted).toEqual([]);
});

test('requires --plan and --confirm to approve a high-risk plan from a script', async () => {
  const agent = await bench.serve(
    fakeAgent([{ ...plan, risk: 'high' }, ...recordsUntilApproval.filter(({ type }) => type !== 'plan')]),
  );
  expect(await bench.run('approve D-1')).toMatchObject({ exitCode: 2 });
  expect(await bench.run('approve D-1 --confirm D-1')).toMatchObject({ exitCode: 2 });
  expect(await bench.run('approve D-1 --confirm D-2 --plan 9c1e44')).toMatchObject({ exitCode: 2 });
  expect(agent.submitted).toEqual([]);
  await bench.run('approve D-1 --confirm D-1 --plan 9c1e44');
  expect(agent.submitted).toHaveLength(1);
});

test('lists the pending decisions if the given id is not pending', async () => {
  await bench.serve();
  const { exitCode, stderr } = await bench.run('reject D-7');
  expect(exitCode).toBe(3);
  expect(stderr).toContain('waiting: D-1');
});

test('shows what blocks a SEV2 incident, and exits with 5 on approving a denied plan', async () => {
  const agent = await bench.serve(fakeAgent(deniedRecords));
  // The verdict said 20 s, and is 55 s old.
  const why = 'worker-3: last action 75 s ago; the cooldown is 10 min';
  const freedBy = 'another plan (homeostat plan moves INC-0001), or waiting until 2026-03-03 10:09:45 UTC';
  const approve = await bench.run('approve D-1');
  expect(approve.exitCode).toBe(5);
  expect(approve.stderr).toContain(`denied by rule cooldown: ${why}`);
  expect(approve.stderr).toContain(`to unblock: ${freedBy}`);
  expect(agent.submitted).toEqual([]);
  const status = (await bench.run('status')).stdout;
  expect(status).toContain('NEEDS YOU (1)');
  expect(status).toContain(`blocked: ${why}`);
  const blockedBy = [{ rule: 'cooldown', why, freedBy }];
  const about = { state: 'planned', severity: 2, causes: [{ kind: 'instance-crash' }], blockedBy, called: [] };
  expect(JSON.parse((await bench.run('incident ls -o json')).stdout)).toMatchObject({ incidents: [about] });
  expect(JSON.parse((await bench.run('incident show 1 -o json')).stdout)).toMatchObject(about);
});

test('approve exits with 3 for an already approved plan, even if it is still blocked', async () => {
  await bench.serve(fakeAgent([...deniedRecords, approved]));
  expect((await bench.run('approve D-1')).exitCode).toBe(3);
});

test('exits with 4 if the agent does not authorize the user', async () => {
  const agent = await bench.serve();
  agent.answerWith({ ok: false, code: 'APPROVAL_NOT_ALLOWED', message: 'not in oncall', hint: 'ask oncall' });
  const { exitCode, stdout } = await bench.run('reject D-1 -o json');
  expect(exitCode).toBe(4);
  expect(JSON.parse(stdout)).toEqual({
    error: { code: 'APPROVAL_NOT_ALLOWED', message: 'not in oncall', where: 'api', hint: 'ask oncall' },
  });
});

test.each([
  ['pause --why "db move"', { type: 'pause', why: 'db move', now: false }],
  ['resume --why "move done"', { type: 'resume', why: 'move done' }],
  [
    'pause worker-1 --for 2h --why "debugging"',
    { type: 'hold', entity: { kind: 'instance', id: 'worker-1' }, forMs: 7_200_000, why: 'debugging' },
  ],
  [
    'pause queue/orders --for 30m --why x',
    { type: 'hold', entity: { kind: 'queue', id: 'orders' }, forMs: 1_800_000, why: 'x' },
  ],
  ['resume worker-1 --why x', { type: 'release', entity: { kind: 'instance', id: 'worker-1' }, why: 'x' }],
  ['incident accept 1 --why retired', { type: 'accept', incidentId: 'INC-0001', why: 'retired' }],
  ['ack 1', { type: 'own', incidentId: 'INC-0001' }],
  ['mute 1 --for 1h --why known', { type: 'mute', incidentId: 'INC-0001', forMs: 3_600_000, why: 'known' }],
  ['resume 1 --why x', { type: 'resume-incident', incidentId: 'INC-0001', why: 'x' }],
  [
    'mute 1 --repairs --for 1h --why known',
    { type: 'silence', incidentId: 'INC-0001', forMs: 3_600_000, why: 'known' },
  ],
  ['outstanding adopt node-4 --why x', { type: 'adopt-change', change: 'node-4', why: 'x' }],
  ['outstanding give-back D-7 --why x', { type: 'give-back', change: 'D-7', why: 'x' }],
  ['breaker reset worker-2 --why x', { type: 'reset-breaker', entity: { kind: 'instance', id: 'worker-2' }, why: 'x' }],
  ['record reset restart-worker --why x', { type: 'reset-record', rule: 'restart-worker', why: 'x' }],
  [
    'models pin queue/orders:queue.depth theta --why x',
    { type: 'pin-model', series: 'queue/orders:queue.depth', model: 'theta', why: 'x' },
  ],
  [
    'models pin queue/orders:queue.depth auto --why x',
    { type: 'unpin-model', series: 'queue/orders:queue.depth', why: 'x' },
  ],
  [
    'models rollback queue/orders:queue.depth --why x',
    { type: 'roll-back-model', series: 'queue/orders:queue.depth', why: 'x' },
  ],
])('`%s` becomes one command', async (line, command) => {
  const agent = await bench.serve();
  expect(await bench.run(line)).toMatchObject({ exitCode: 0, stdout: 'done\n' });
  expect(agent.submitted.map((request) => request.command)).toEqual([command]);
});

test.each([
  ['pause orders --for 2h --why x', 2, 'replica-group/orders or queue/orders'],
  ['pause nobody --for 2h --why x', 3, 'no nobody'],
  ['pause worker-1 --for 2 --why x', 2, 'not a duration'],
  ['pause worker-1 --for 2h', 2, '--why is missing'],
  ['pause worker-1', 2, '--for is missing; nothing was paused'],
  ['pause "database move"', 3, 'no database move; nothing was paused'],
  ['pause ""', 3, 'nothing was paused'],
  ['pause --for 2h --why x', 2, 'nothing was paused'],
  ['resume "move done"', 3, 'nothing was resumed'],
  ['resume ""', 3, 'nothing was resumed'],
  ['resume node/nobody', 3, 'nothing was resumed'],
  ['resume INC-0099', 3, 'nothing was resumed'],
  ['resume orders', 2, 'replica-group/orders or queue/orders'],
  ['hold worker-1 --for 2h --why x', 2, 'did you mean homeostat pause'],
  ['release worker-1', 2, 'did you mean homeostat resume'],
  ['unmute 1', 2, 'did you mean homeostat resume'],
  ['silence 1 --for 1h --why x', 2, 'did you mean homeostat mute --repairs'],
  ['agent pause --now', 2, 'nothing was stopped'],
  ['agent pause', 2, 'did you mean homeostat pause'],
  ['incident ack 1', 2, 'did you mean homeostat ack'],
  ['decision approve D-1', 2, 'did you mean homeostat approve'],
  ['incident ack 1', 2, "unknown command 'incident ack'"],
  ['deny D-1', 2, 'did you mean homeostat reject'],
  ['pause INC-0001', 3, 'homeostat mute INC-0001 --repairs'],
  ['hold --help', 2, 'did you mean homeostat pause'],
  ['incident ack --help', 2, 'did you mean homeostat ack'],
])('rejects `%s` with exit code %i', async (line, exitCode, expectedText) => {
  const agent = await bench.serve();
  const ran = await bench.run(line);
  expect(ran.exitCode).toBe(exitCode);
  expect(ran.stderr).toContain(expectedText);
  expect(agent.submitted).toEqual([]);
});

test('pause --now names the process to kill if STOP cannot be written and no daemon responds', async () => {
  const blocked = join(bench.folder, 'state');
  mkdirSync(blocked);
  openSqliteLease(join(blocked, 'lease.db')).acquire('ops-1/4711/ab', 30_000, Date.now());
  // A directory at the file's path makes the write fail, even for root.
  mkdirSync(join(blocked, 'STOP'));
  const { exitCode, stdout } = await bench.run('pause x --now -o json', { HOMEOSTAT_STATE_DIR: blocked });
  expect(exitCode).toBe(1);
  expect(JSON.parse(stdout).error).toMatchObject({
    code: 'STOP_NOT_WRITTEN',
    where: join(blocked, 'STOP'),
    hint: expect.stringContaining('on ops-1: kill 4711'),
  });
});

test('doctor test-writes to the state directory and reports the free space', async () => {
  const ofState = async (env = {}) => {
    const { stdout } = await bench.run('doctor -o json', env);
    return JSON.parse(stdout).findings.find(({ what }: { what: string }) => what === 'state');
  };
  const left = readdirSync(bench.folder);
  expect(await ofState()).toMatchObject({ says: expect.stringMatching(/, [\d.]+(M|G|T)iB free$/) });
  expect(readdirSync(bench.folder)).toEqual(left);
  bench.write('a-file', '');
  const state = await ofState({ HOMEOSTAT_STATE_DIR: join(bench.folder, 'a-file') });
  expect(state).toMatchObject({ result: 'FAIL', fix: expect.stringContaining('free disk space') });
});

test('pause --now writes STOP without a daemon, and resume removes it', async () => {
  const stop = join(bench.folder, 'STOP');
  expect(await bench.run('pause "something is off" --now')).toMatchObject({ exitCode: 0 });
  expect(readFileSync(stop, 'utf8')).toContain('something is off');
  expect(await bench.run('resume')).toMatchObject({ exitCode: 0 });
  expect(existsSync(stop)).toBe(false);
});

test.each([
  'pause worker-1 --for 2h --now',
  'pause --now database move',
  'pause --why --now',
  'pause --now --for',
  'pause --now --dry-run -o xml --lang xx',
  'pause --now --jq "]["',
  'pause --now=true',
  'pause --NOW',
  '--no-input pause --now',
])('`%s` stops everything', async (line) => {
  const agent = await bench.serve();
  expect(await bench.run(line)).toMatchObject({ exitCode: 0 });
  expect(existsSync(join(bench.folder, 'STOP'))).toBe(true);
  expect(agent.submitted).toMatchObject([{ command: { type: 'pause', now: true } }]);
});

test.each(['pause --now --help', 'status --now pause', 'mute 1 --now'])('`%s` stops nothing', async (line) => {
  await bench.run(line);
  expect(existsSync(join(bench.folder, 'STOP'))).toBe(false);
});

test('a daemon of an earlier release is reported once, and pause --now still stops it', async () => {
  const requests: string[] = [];
  const older = createServer((request, response) => {
    requests.push(request.url!);
    response.end(JSON.stringify({ message: 'done', approvals: [], blockedBy: [] }));
  }).listen(0, '127.0.0.1');
  onTestFinished(() => void older.close());
  await once(older, 'listening');
  const env = { HOMEOSTAT_API_PORT: String((older.address() as AddressInfo).port) };
  const stopped = await bench.run('pause --now -o json', env);
  expect([JSON.parse(stopped.stdout).daemon, requests]).toEqual([true, ['/v1/pause']]);
  const { stderr } = await bench.run('approve D-1 --no-input', env);
  expect(requests.length).toBeGreaterThan(2);
  expect(stderr.match(/the daemon is an earlier release/g)).toHaveLength(1);
});

test('a command that needs the daemon explains how to start it', async () => {
  const { exitCode, stderr } = await bench.run('pause');
  expect(exitCode).toBe(1);
  expect(stderr).toContain('homeostat run --config');
});

test('status shows the overview, and map --impact shows the blast radius', async () => {
  const agent = await bench.serve();
  agent.setStatus({ refused: { otlp: { 'known-better': 3, 'too-late': 12 }, prometheus: { 'known-better': 28 } } });
  const status = await bench.run('status');
  expect(status.stdout).toContain('| dropped from otlp: 12 too-late |');
  expect(status.stdout).not.toContain('dropped from prometheus');
  expect(status.stdout).toContain('NEEDS YOU (1)');
  expect(status.stdout).toMatch(/Restart worker-3.*homeostat approve INC-0001 --plan 9c1e44/s);
  expect((await bench.run('map')).stdout).toContain('group orders: leader broker-1, 3 of 3 in sync, quorum 2');
  const impact = await bench.run('map --impact node-1');
  expect(impact.stdout).toBe(`IF node/node-1 STOPPED
  stops      broker-1, broker-2, worker-1
  workload   broker: 3 -> 1 healthy of 3
  workload   worker: 2 -> 1 healthy of 2
  group      orders: 1 in sync, LOSES its quorum of 2; loses its leader, writers wait for an election
  down with  queue/orders, workload/gateway, workload/worker
`);
  expect(JSON.parse((await bench.run('map -o json')).stdout)).toMatchObject(inventory);
});

test('gives the same output from the daemon and from its journal file', async () => {
  bench.journal([...recordsUntilApproval, ...recordsAfterApproval]);
  const fromFile = await bench.run('why D-1');
  expect(fromFile.stderr).toContain('from the journal file');
  const agent = await bench.serve();
  agent.append(...recordsAfterApproval);
  const fromDaemon = await bench.run('why D-1');
  expect(fromDaemon.stdout).toBe(fromFile.stdout);
  expect((await bench.run('incident show 1')).stdout).toContain('+ stopped with exit code 137 [E1]');
  expect((await bench.run('incident ls --open')).stdout).toBe('no incidents\n');
});

test('shows an approved plan as approved, and an unattended one as automatic', async () => {
  const why = verbatimStatement('approved by unix:maria');
  const consent = { name: 'approval', ok: true, effect: 'auto', why, code: null, retryAfterMs: null } as const;
  bench.journal(recordsUntilApproval);
  const agent = await bench.serve();
  agent.append({ ...verdict, effect: 'auto' });
  expect((await bench.run('why D-1')).stdout).toMatch(/verdict +AUTO by worker-ask/);
  agent.append(approved, { ...verdict, effect: 'auto', why, checks: [consent] });
  // The timeline also keeps the earlier verdict.
  for (const [command, automatic] of Object.entries({ 'why D-1': 0, 'incident show 1': 1 })) {
    const { stdout } = await bench.run(command);
    expect(stdout).toMatch(/(verdict +|D-1 )approved by unix:maria/);
    expect(stdout.match(/auto by/gi) ?? []).toHaveLength(automatic);
  }
});

test('audit ls shows the verdict after an approval as approved, and keeps its effect in JSON', async () => {
  const why = verbatimStatement('approved by unix:maria');
  const consent = { name: 'approval', ok: true, effect: 'auto', why, code: null, retryAfterMs: null } as const;
  bench.journal([...recordsUntilApproval, approved, { ...verdict, effect: 'auto', why, checks: [consent] }]);
  expect((await bench.run('audit ls --columns what,effect')).stdout).toMatch(/verdict +ask.*verdict +approved/s);
  const { rows } = JSON.parse((await bench.run('audit ls -o json')).stdout);
  expect(rows.at(-1)).toMatchObject({ effect: 'auto', approved: true });
});

test('status explains that a rejected policy lowered the mode, with file and line', async () => {
  const agent = await bench.serve();
  expect((await bench.run('status')).stdout).not.toContain('REFUSED');
  agent.setStatus({ mode: 'propose', policyProblem: '/etc/homeostat/policy.yaml:12:5: unknown key efect' });
  expect((await bench.run('status')).stdout).toContain(
    'POLICY REJECTED; the last valid version of lab stays in force, in mode propose:\n  /etc/homeostat/policy.yaml:12:5: unknown key efect\n',
  );
});

test('approvals shows the card, and only why --all unfolds the checks that passed', async () => {
  await bench.serve();
  const { name } = verdict.checks.find(({ ok }) => ok)!;
  expect((await bench.run('approvals')).stdout).toMatch(/^INC-0001 {2}Restart worker-3.*D-1.*approve INC-0001 --plan/s);
  expect((await bench.run('why D-1')).stdout).not.toContain(`${name}:`);
  expect((await bench.run('why D-1 --all')).stdout).toContain(`${name}:`);
});
