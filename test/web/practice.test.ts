import { copyFileSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { apiTokenFilePath } from '../../api/tokens.ts';
import { inLanguage, t } from '../../model/messages/language.ts';
import { formatTimeOfDay, inTimeZone } from '../../model/text.ts';
import { sendCommandToDaemon } from '../../tui/api-client.ts';
import { reduceCommandResult, reduceKeyPress } from '../../tui/view-model/reduce.ts';
import { initialUiState } from '../../tui/view-model/ui-state.ts';
import { type CliTestBench, createCliTestBench } from '../cli/fixture.ts';
import { createTestView, recordedUiSnapshot, screenText } from '../tui/fixture.ts';
import { noKeepAliveHeaders, startTestSite, type TestSite } from './site.ts';

/* One operator works through a crash. The tests share one real agent, and run in order. */

let site: TestSite;
let bench: CliTestBench;
beforeAll(async () => {
  const amend = (policy: string) => policy.replace('oidcGroup: sre, slackGroup: S0ONCALL, ', '');
  site = await startTestSite({ scenario: 'crash', amend });
  site.untilApprovalRequested();
  bench = createCliTestBench();
  copyFileSync(apiTokenFilePath(site.folder), apiTokenFilePath(bench.folder));
  const api = `api: { port: ${new URL(site.url).port} }`;
  bench.write(
    'homeostat.yaml',
    `{ version: 1, cluster: { id: lab }, stateDir: ., integrations: [{ kind: sim }], ${api} }`,
  );
});
afterAll(async () => {
  await bench.remove();
  await site[Symbol.asyncDispose]();
});

const get = (path: string, headers = {}) => fetch(site.url + path, { headers: { ...noKeepAliveHeaders, ...headers } });
const read = async (path: string, headers = {}) => (await (await get(path, headers)).text()).replaceAll('\u00a0', ' ');
/** A screen that was slow to render is cached for a while, by its address. */
const readAnew = (path: string) => read(`${path}?at=${crypto.randomUUID()}`);
const post = async (path: string, body: object, headers = {}) =>
  (await (await site.asToken(path, body, headers)).json()) as Record<string, string>;
const ask = (text: string, headers = {}) => post('/page/ask', { text }, headers);
const lastId = () => [...site.knowledge.decisions.keys()].at(-1)!;
const waitingId = () => site.untilApprovalRequested().id;

test.each([
  ['/stories?q=crashed', 'href="/stories/INC-0001"'],
  ['/entities?q=worker-3', 'id="row-workload/worker"'],
  ['/audit?q=INC-0001', 'approval requested'],
  ['/stories?q=zebra', 'id="no-match"'],
  ['/map?q=zebra', 'id="no-match"'],
  ['/forecast?q=zebra', 'id="no-match"'],
])('the search %s shows %s', async (path, expected) => {
  const page = await read(path);
  expect(page).toContain(expected);
  expect(page.includes('no-match')).toBe(path.endsWith('zebra'));
});

test('an unknown address is a screen in a browser, and a problem document for a program', async () => {
  const browser = { accept: 'text/html' };
  const answers = [await get('/nowhere', browser), await get('/nowhere'), await get('/v1/nowhere', browser)];
  expect(answers.map(({ status, headers }) => `${status} ${headers.get('content-type')!.split(';')[0]}`)).toEqual([
    '404 text/html',
    '404 application/problem+json',
    '404 application/problem+json',
  ]);
});

test('Ask wants more than spaces, and a typed answer opens the dialog of its card', async () => {
  expect((await ask('   ')).result).toContain('Type a question');
  const { dialog } = await ask('approve D-1');
  expect(dialog).toContain('action="/v1/approvals/D-1/answer"');
  const pattern = new RegExp(`^(?:${/pattern="([^"]+)"/.exec(dialog!)![1]})$`, 'v');
  expect(['INC-0001 ', ' 1', 'INC-0002'].map((typed) => pattern.test(typed))).toEqual([true, true, false]);
  expect((await ask('reject INC-0001')).dialog).toContain('value="deny"');
  expect(site.knowledge.decisions.get('D-1')!.approval!.state).toBe('requested');
});

test('without a model, no draft is offered', async () => {
  expect(await read('/stories/INC-0001/propose')).not.toContain('/drafts');
});

test('an error rate in Korean has no counter for things', () => {
  expect(inLanguage('ko', () => t`${'0 %'} errors`)).toBe('오류 0 %');
});

test('a proposal that nobody could approve is not offered, and one that was made can be rejected', async () => {
  const steps = [{ action: 'workload.scale', target: 'workload/worker', value: '+1' }];
  const { dialog } = await post('/stories/INC-0001/rehearsal', { steps });
  expect([dialog!.includes('approval.ownRequest'), dialog!.includes('/proposals')]).toEqual([true, false]);
  const { decisionId } = await post('/v1/incidents/INC-0001/proposals', { steps });
  const page = await readAnew('/stories/INC-0001');
  expect([page.includes(`open-reject-${decisionId}`), page.includes(`open-approve-${decisionId}`)]).toEqual([
    true,
    false,
  ]);
  expect((await bench.run(`reject ${decisionId}`)).exitCode).toBe(0);
});

test('the first screen says that an incident is silenced, and the audit log that the silence has ended', async () => {
  await post('/v1/incidents/INC-0001/silence', { for: '30m', why: 'by hand' });
  site.pass(2_000);
  expect(await readAnew('/')).toMatch(/repairs are muted until.*id="situation"/s);
  await post('/v1/incidents/INC-0001/resume', { why: 'done' });
  site.pass(2_000);
  expect(await readAnew('/')).not.toContain('are muted');
  expect((await read('/audit?q=silence')).match(/<div>silence[^<]*/g)).toEqual(['<div>silence ended', '<div>silenced']);
});

test('after a rejection, one key of the terminal UI leads to the card of the new offer', async () => {
  const rejected = waitingId();
  await bench.run(`reject ${rejected}`);
  site.pass(2_000);
  const { secret } = JSON.parse(readFileSync(apiTokenFilePath(site.folder), 'utf8')).tokens[0];
  const view = createTestView({ columns: 80, rows: 24 });
  const snapshot = () => {
    const nowMs = site.knowledge.decisions.get(lastId())!.approval!.atMs + 1_000;
    return { ...recordedUiSnapshot(), knowledge: site.knowledge, inventory: site.inventory(), rows: [], nowMs };
  };
  expect(screenText(snapshot(), initialUiState(), view)).toContain('r offer again');
  const { ui, effect } = reduceKeyPress(initialUiState(), 'r', snapshot(), view);
  const command = { type: 'offer-again', id: rejected } as const;
  expect(effect).toEqual({ type: 'submit', command });
  const result = await sendCommandToDaemon({ address: () => site.url, token: () => secret }, command);
  const screen = screenText(snapshot(), reduceCommandResult(ui, result, command), view);
  expect(screen).toContain(`token local asked for the repair of ${rejected} again`);
  expect([screen.includes(lastId()), screen.includes('r offer again'), waitingId()]).toEqual([true, false, lastId()]);
});

test('after a rejection, the web UI and the CLI offer the repair again, and the sole operator approves it', async () => {
  const rejected = waitingId();
  await bench.run(`reject ${rejected}`);
  site.pass(2_000);
  for (const path of ['/', '/stories/INC-0001', `/plans/${rejected}`])
    expect(await readAnew(path), path).toContain(`action="/v1/decisions/${rejected}/offer-again"`);
  expect((await bench.run(`approve ${rejected}`)).stderr).toContain(`homeostat reoffer ${rejected}`);
  const { exitCode, stdout } = await bench.run(`reoffer ${rejected}`);
  const next = /next: homeostat (approve .*)/.exec(stdout)![1]!;
  expect([exitCode, next]).toEqual([6, expect.stringContaining(lastId())]);
  expect((await bench.run(`reoffer ${rejected}`)).exitCode).toBe(1);
  expect((await bench.run(next)).exitCode).toBe(0);
  site.until(() => site.knowledge.incidents.get('INC-0001')!.resolvedAtMs);
  site.until(() => site.knowledge.decisions.get(lastId())!.outcome);
  expect(await read('/week')).toMatch(/Remediated by the agent<\/dt><dd>1 of 1/);
});

test('Ask gives times in the time zone of the footer', async () => {
  const { atMs } = site.knowledge.decisions.get(lastId())!.approval!.answers[0]!;
  const { result } = await ask(`who approved ${lastId()}?`, { cookie: 'homeostat-zone=Asia/Seoul' });
  expect(result).toContain(inTimeZone('Asia/Seoul', () => formatTimeOfDay(atMs)));
  expect(result).not.toContain(formatTimeOfDay(atMs));
});

test('a repair is no change before its own incident, but is one before the next', async () => {
  expect((await ask('what changed before INC-0001?')).result).toMatch(/^<h2>No such change[^<]*before INC-0001/);
  const first = site.knowledge.incidents.get('INC-0001')!;
  site.knowledge.incidents.set('INC-0007', {
    ...first,
    id: 'INC-0007',
    openedAtMs: first.resolvedAtMs!,
    decisionIds: [],
  });
  expect((await ask('what changed before INC-0007?')).result).toMatch(/^<h2>[^<]*Restart worker-3[^<]*before INC-0007/);
});

test('a session outlasts a restart of the agent, until its user signs out or its token is revoked', async () => {
  const signIn = async () => {
    const response = await site.asToken('/page/session', { secret: await site.ticket() });
    return { cookie: response.headers.get('set-cookie')!.split(';')[0]! };
  };
  const isSignedIn = async (session: object) => (await read('/', session)).includes('Sign out');
  const [kept, closed] = [await signIn(), await signIn()];
  await site.asToken('/page/sign-out', {}, closed);
  await site.restartApi();
  expect([await isSignedIn(kept), await isSignedIn(closed)]).toEqual([true, false]);
  const [file, tokens] = [join(site.folder, 'sessions.json'), apiTokenFilePath(site.folder)];
  const { secret } = JSON.parse(readFileSync(tokens, 'utf8')).tokens[0];
  for (const hidden of [secret, kept.cookie.split('=')[1]]) expect(readFileSync(file, 'utf8')).not.toContain(hidden);
  expect(statSync(file).mode & 0o777).toBe(0o600);
  writeFileSync(tokens, readFileSync(tokens, 'utf8').replace(secret, `${secret}-rotated`));
  expect(await isSignedIn(kept)).toBe(false);
});
