import { afterAll, beforeAll, expect, test } from 'vitest';
import { sessionCommands } from '../../api/session-commands.ts';
import { commandsOf } from '../../views/commands/table.ts';
import { noKeepAliveHeaders, startTestSite, type TestSite } from './site.ts';

let site: TestSite;
beforeAll(async () => {
  site = await startTestSite({ scenario: 'crash' });
  site.untilApprovalRequested();
});
afterAll(() => site[Symbol.asyncDispose]());

const get = (path: string) => fetch(site.url + path, { headers: noKeepAliveHeaders });
const read = async (path: string) => (await get(path)).text();

test('the API lists and shows entities, and refuses what it does not know', async () => {
  expect(JSON.parse(await read('/v1/entities?kind=instances&parent=worker&limit=1'))).toMatchObject({
    rows: [{ name: 'worker-3', cpuRatio: null }],
  });
  expect(JSON.parse(await read('/v1/entity?entity=worker-3'))).toMatchObject({
    incidents: [{ id: 'INC-0001', isOpen: true }],
  });
  const paths = ['entities?kind=pods', 'entities?parent=gone', 'entity?entity=gone', 'entity?entity=orders'];
  expect(await Promise.all(paths.map(async (path) => (await get(`/v1/${path}`)).status))).toEqual([422, 404, 404, 422]);
});

test('the map marks a degraded workload, but no edge', async () => {
  const page = await read('/map');
  expect(page).toContain('<rect class="sick"');
  expect(page).not.toContain('<path class="sick"');
});

test('the pages of the audit log hold every record once, newest first', async () => {
  for (let i = 0; i < 55; i += 1)
    await site.asToken('/v1/hold', { entity: 'node/node-1', for: '1m', why: `turn ${i}` });
  const turns = (page: string) => [...page.matchAll(/turn (\d+)/g)].map(([, turn]) => Number(turn));
  const first = await read('/audit?q=turn');
  const second = await read(`/audit?q=turn&${/before=\d+/.exec(first)![0]}`);
  expect([...turns(first), ...turns(second)]).toEqual(Array.from({ length: 55 }, (_, i) => 54 - i));
});

const type = async (text: string) =>
  (await (await site.asToken('/page/ask', { text })).json()) as { dialog?: string; result?: string };

test.each(['pause broker-2 for 2h', 'resume broker-2', 'mute 1 for 5m --repairs', 'resume 1'])(
  '`%s` changes nothing until its dialog is sent',
  async (text) => {
    const before = site.knowledge.controls.at(-1);
    const dialog = (await type(text)).dialog!;
    expect(site.knowledge.controls.at(-1)).toBe(before);
    const fields = Object.fromEntries(
      [...dialog.matchAll(/name="(\w+)" value="(.*?)"/g)].map(([, name, value]) => [name, value]),
    );
    expect((await site.asToken(/action="(.*?)"/.exec(dialog)![1]!, fields)).status).toBe(200);
    expect(site.knowledge.controls.at(-1)).not.toBe(before);
  },
);

test.each(['pause the rollout of worker', 'aprove 1', 'approve 1'])(
  '`%s` is neither offered nor taken as a question',
  async (text) => {
    expect(await type(text)).toEqual({ result: expect.stringContaining('class="warning"') });
  },
);

test('a session can send every command that the table gives to the web UI', () => {
  expect([...sessionCommands.values()]).toEqual(expect.arrayContaining(commandsOf('web').map((one) => one.type)));
});

test('a question that begins with the name of a command is answered', async () => {
  expect((await type('why is worker-3 down')).result).toMatch(/^<h2>.*worker-3/);
});
