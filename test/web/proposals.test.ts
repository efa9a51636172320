import { copyFileSync } from 'node:fs';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { apiTokenFilePath, readApiTokenFile } from '../../api/tokens.ts';
import { sendCommandToDaemon } from '../../tui/api-client.ts';
import { reduceCommandResult, reduceKeyPress } from '../../tui/view-model/reduce.ts';
import type { UiSnapshot } from '../../tui/view-model/ui-snapshot.ts';
import { initialUiState } from '../../tui/view-model/ui-state.ts';
import { type CliTestBench, createCliTestBench } from '../cli/fixture.ts';
import { createTestView, recordedUiSnapshot, screenText } from '../tui/fixture.ts';
import { noKeepAliveHeaders, startTestSite, type TestSite } from './site.ts';

/*
 * The CLI, web UI and TUI tests share one real agent and run in order. The rule-based plan D-1 awaits approval from the
 * start.
 */

let site: TestSite;
let bench: CliTestBench;
beforeAll(async () => {
  site = await startTestSite({ scenario: 'crash' });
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

const read = async (path: string) => (await fetch(site.url + path, { headers: noKeepAliveHeaders })).text();
const scale = { action: 'workload.scale', target: 'workload/worker', value: '+1' };

test('the CLI lists and completes candidate actions, and a dry run records nothing', async () => {
  const { moves } = JSON.parse((await bench.run('plan moves 1 -o json')).stdout);
  expect(moves[0]).toMatchObject({ id: 'A1', target: 'instance/worker-3', effect: 'ask' });
  expect((await bench.run('__complete bash plan propose 1 --step A')).stdout).toMatch(/^A1\tinstance\./);
  const dry = await bench.run('plan propose 1 --step A1 --dry-run');
  expect(dry.exitCode).toBe(0);
  expect(dry.stdout).toContain(`next: homeostat plan propose INC-0001 --step ${moves[0].action}:instance/worker-3`);
  expect(site.knowledge.decisions.size).toBe(1);
});

test.each([
  ['plan propose 1', 2, '--step is missing'],
  ['plan propose 1 --step A99', 2, 'no move A99'],
  ['plan propose 1 --step workload.scale:wroker:+1', 2, 'worker'],
  ['plan propose 1 --step workload.scale:worker:lots', 2, 'valid values'],
  ['plan propose 9 --step A1', 3, 'INC-0009'],
  ['plan propose 1 --step instance.stop:broker-1 --dry-run', 5, 'DENY'],
  ['plan draft 1', 1, 'llm'],
])('%s exits with %i', async (line, code, expectedText) => {
  const { exitCode, stdout, stderr } = await bench.run(line);
  expect([exitCode, stdout + stderr]).toEqual([code, expect.stringContaining(expectedText)]);
});

test('a proposal exits with 6, and approving its incident lists both decisions', async () => {
  const { exitCode, stdout } = await bench.run(
    'plan propose 1 --step workload.scale:worker:+1 --why "<b>trust me" -o json',
  );
  expect([exitCode, JSON.parse(stdout)]).toMatchObject([
    6,
    {
      decisionId: 'D-2',
      effect: 'ask',
      rehearsal: { status: expect.any(String) },
      approver: { callerMayApprove: false },
    },
  ]);
  const ambiguous = await bench.run('approve INC-1');
  expect([ambiguous.exitCode, ambiguous.stderr]).toEqual([
    2,
    expect.stringMatching(/approve D-1.*approve D-2.*token:local/s),
  ]);
  expect((await bench.run('why D-2')).stdout).toMatch(/proposed by token:local.*unverified: "<b>trust me"/s);
  expect((await bench.run('incident show 1')).stdout).toMatch(
    /To do +D-1.*approve INC-0001(?!.*homeostat approve).*D-2.*proposed by token:local.*by someone else/s,
  );
});

test('the web UI has a card for each decision, with the reason escaped and outside the dialogs', async () => {
  const page = await read('/stories/INC-0001');
  expect(page.match(/id="need-D-\d"/g)).toEqual(['id="need-D-1"', 'id="need-D-2"']);
  expect(page).toContain('&lt;b&gt;trust me');
  const dialogs = page.match(/<template.*?<\/template>/gs)!.join('');
  expect(dialogs).toContain('proposed by token:local');
  expect(dialogs).not.toContain('trust me');
});

test('the web UI accepts a rehearsal only from an authenticated, same-origin caller', async () => {
  const [path, body] = ['/stories/INC-0001/rehearsal', { steps: [scale] }];
  expect(await (await site.asToken(path, body)).text()).toContain('/v1/incidents/INC-0001/proposals');
  expect((await site.asToken(path, body, { origin: 'http://elsewhere.example' })).status).toBe(403);
  expect((await site.asToken(path, body, { authorization: '' })).status).toBe(401);
});

/**
 * Connects the TUI's reducer and client to the test site. Returns a function that presses keys and returns the screen.
 */
function openTui() {
  const known = readApiTokenFile(site.folder);
  const connection = { address: () => site.url, token: () => (known.ok ? known.tokens[0]!.secret : null) };
  const [recorded, view] = [recordedUiSnapshot(), createTestView()];
  const nowMs = [...site.knowledge.decisions.values()].at(-1)!.plan.atMs + 1_000;
  const uiSnapshot: UiSnapshot = { ...recorded, knowledge: site.knowledge, rows: [], nowMs };
  let ui = initialUiState();
  return async (...keys: string[]) => {
    for (const key of keys) {
      const { ui: next, effect } = reduceKeyPress(ui, key, uiSnapshot, view);
      const command = effect?.type === 'submit' || effect?.type === 'query' ? effect.command : null;
      ui = command === null ? next : reduceCommandResult(next, await sendCommandToDaemon(connection, command), command);
    }
    return screenText(uiSnapshot, ui, view);
  };
}

test('the TUI answers the decision of the selected row, and shows the other one', async () => {
  const press = openTui();
  const dialog = await press('j', 'a');
  expect(dialog).toMatch(/plan D-2.*also open \(n\): D-1.*proposed by token:local.*Not now/s);
  expect(await press('esc', 'n', 'a')).toMatch(/plan D-1.*also open \(n\): D-2.*Not now/s);
});

test('the TUI shows the verdict, then proposes the selected action with the chosen value', async () => {
  const press = openTui();
  expect(await press('p', '/', ...'workload.scale', 'enter', 'v', 'enter', 'p')).toMatch(
    /verdict: ASK.*\[> Not now <\]/s,
  );
  expect(site.knowledge.decisions.size).toBe(2);
  expect(await press('tab', 'enter', ...'more', 'enter')).toContain('D-3 is waiting for another approver');
  const [step] = site.knowledge.decisions.get('D-3')!.plan.proposal!.steps;
  expect(step).toMatchObject({ action: 'workload.scale', value: '+2' });
});

test('the TUI mutes an incident, and the web UI then offers to resume it', async () => {
  await openTui()('M', 'tab', 'enter', ...'known', 'enter');
  expect(site.knowledge.controls.at(-1)).toMatchObject({ event: 'muted', person: { via: 'tui' } });
  // Request another language, because the daemon briefly caches a screen that was slow to render.
  expect(await read('/stories/INC-0001?lang=ko')).toContain('/v1/incidents/INC-0001/resume');
});

test('an order in the TUI opens its card, which the web UI shows too', async () => {
  expect(await openTui()(':', ...'restart worker-1', 'enter')).toMatch(/plan D-4.*Restart worker-1/s);
  expect(await read('/plans/D-4')).toContain('Restart worker-1');
});

test('an order in the web UI only opens the dialog that proposes it', async () => {
  const before = site.knowledge.decisions.size;
  const reply = await (await site.asToken('/page/ask', { text: 'scale worker by 1' })).text();
  expect(reply).toContain('/v1/proposals');
  expect(reply).toContain(encodeURIComponent(JSON.stringify([scale])));
  expect(site.knowledge.decisions.size).toBe(before);
});

test('the console reports the end of an order once, and names the order that it leaves open', async () => {
  const lines = ['reject D-4 because not now', 'restart worker-2', 'reject D-5 because not now', 'restart worker-4'];
  const { exitCode, stdout, stderr } = await bench.run('chat -o json', {}, lines.join('\n'));
  const replies = stdout
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line));
  expect(replies.filter(({ message }) => message === 'restart worker-2').map(({ reply }) => reply)).toEqual([
    expect.stringContaining('D-5 waits for approval'),
    expect.stringMatching(/^D-5 rejected.*not now/s),
  ]);
  expect([exitCode, stderr.trim()]).toEqual([0, 'D-6 is still open; see: homeostat why D-6']);
});
