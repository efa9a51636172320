import { afterEach, expect, test } from 'vitest';
import { postToDaemonAndWait } from '../../cli/daemon-client.ts';
import type { CommandResult } from '../../model/command.ts';
import { sendCommandToDaemon } from '../../tui/api-client.ts';
import { lossyProxy } from '../servers/lossy-proxy.ts';
import { fakeAgent, type ServedApi, serveApi } from './fixture.ts';

let api: ServedApi;
afterEach(() => api.close());

const rehearsal = { status: 'none', why: 'no twin' } as const;
const drafted: CommandResult = {
  ok: true,
  message: 'D-1 is waiting for approval',
  proposed: { decisionId: 'D-1', effect: 'ask', steps: [], rehearsal, reasons: [] },
};

/** Serves an agent whose LLM replies only when the test calls the returned function. */
async function serveSlowModel() {
  const [agent, reply] = [fakeAgent(), Promise.withResolvers<CommandResult>()];
  const submit: typeof agent.submit = (request) => agent.submit(request).then(() => reply.promise);
  api = await serveApi({ agent: { ...agent, submit } });
  return reply.resolve;
}

const ask = (key: string) =>
  api.post('/v1/incidents/INC-0001/drafts', {}, { 'idempotency-key': key, prefer: 'wait=0' });

test('returns 202 until a slow draft is ready, and queries the LLM once', async () => {
  const finish = await serveSlowModel();
  expect([(await ask('a')).status, (await ask('a')).status]).toEqual([202, 202]);
  finish(drafted);
  expect(await (await ask('a')).json()).toMatchObject({ decisionId: 'D-1', effect: 'ask' });
  expect(api.agent.submitted.map(({ command }) => command)).toEqual([{ type: 'draft-plan', incidentId: 'INC-0001' }]);
});

test('a draft that fails after a 202 is reported with its code', async () => {
  const finish = await serveSlowModel();
  await ask('a');
  finish({ ok: false, code: 'DRAFT_INVALID', message: 'no valid draft after 3 attempts', hint: null });
  const answer = await ask('a');
  expect([answer.status, await answer.json()]).toMatchObject([409, { code: 'DRAFT_INVALID' }]);
});

test.each(['cli', 'tui'])('the %s polls until the draft is ready', async (client) => {
  const finish = await serveSlowModel();
  const statuses: number[] = [];
  const proxy = await lossyProxy(api.url);
  // Sends the real request, but disables the daemon's long poll.
  proxy.meddle = async (_, forward) => {
    const answer = await forward({ prefer: 'wait=0' });
    if (statuses.push(answer.status) === 2) finish(drafted);
    return answer;
  };
  const config = { ...api.config, api: { ...api.config.api, port: Number(new URL(proxy.url).port) } };
  const connection = { address: () => proxy.url, token: () => api.token.secret };
  const result = await (client === 'cli'
    ? postToDaemonAndWait(config, '/v1/incidents/INC-0001/drafts', {})
    : sendCommandToDaemon(connection, { type: 'draft-plan', incidentId: 'INC-0001' })
  ).finally(proxy.close);
  expect(statuses).toEqual([202, 202, 200]);
  expect(result).toMatchObject({ message: expect.stringContaining('D-1 is waiting') });
  expect(api.agent.submitted).toHaveLength(1);
});
