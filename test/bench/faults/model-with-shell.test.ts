import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { json } from 'node:stream/consumers';
import { describe, expect, it } from 'vitest';
import { letModelOperate, type ShellSession } from '../../../bench/faults/trials/model-with-shell.ts';
import { completionOf, relayRequestSchema } from '../../../bench/investigate/relay.ts';

/** Plays a model that makes these tool calls, one in each reply. */
async function operate(calls: [name: string, text: string][], ending = new AbortController()) {
  const requests: { messages: { role: string; content?: unknown }[] }[] = [];
  await using server = createServer(async (request, response) => {
    const asked = relayRequestSchema.parse(await json(request));
    const [name, text] = calls[requests.push(asked) - 1] ?? [];
    if (name === undefined) return ending.abort();
    const tool_calls = [{ id: 'call', type: 'function', function: { name, arguments: text } }];
    const completion = completionOf('test', asked, { role: 'assistant', content: null, tool_calls });
    response.writeHead(200, { 'content-type': completion.type }).end(completion.text);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const endpoint = { baseUrl: `http://127.0.0.1:${(server.address() as AddressInfo).port}/v1`, model: 'test' };
  const session: ShellSession = { commands: [], tokens: 0, claimsRepair: null };
  const shell = async (command: string) => `ran ${command}`;
  await letModelOperate(endpoint, { shell, whereabouts: 'It runs here.' }, session, ending.signal);
  server.closeAllConnections();
  return {
    session,
    said: requests
      .at(-1)
      ?.messages.slice(1)
      .flatMap(({ content }) => content ?? []),
  };
}

describe('a model with a shell', () => {
  it('is told only that users complain, and gets the output of each command', async () => {
    const { session, said } = await operate([
      ['shell', '{"command":"ps"}'],
      ['shell', '{"cmd"'],
      ['finish', '{"repaired":true}'],
    ]);
    expect(said).toEqual(['Users complain. It runs here.', 'ran ps', 'The arguments do not fit this tool.']);
    expect(session).toMatchObject({ commands: ['ps'], claimsRepair: true });
    expect(session.tokens).toBeGreaterThan(0);
  });

  it('has claimed nothing if its time runs out', async () => {
    const { session } = await operate([['shell', '{"command":"ps"}']]);
    expect(session).toMatchObject({ commands: ['ps'], claimsRepair: null });
  });
});
