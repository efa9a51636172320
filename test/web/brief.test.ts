import { join } from 'node:path';
import { assert, beforeAll, expect, test } from 'vitest';
import { mcpToolResult } from '../../api/mcp/result.ts';
import { mcpTools } from '../../api/mcp/tools.ts';
import { Conversation } from '../../chatops/conversation.ts';
import { messagePlainText } from '../../chatops/message.ts';
import { terminalTurn } from '../../chatops/terminal-turn.ts';
import { packageRoot } from '../../daemon/agent-files.ts';
import type { Brief } from '../../model/plans/brief.ts';
import { localViews } from '../../tui/local-views.ts';
import { readView } from '../../tui/read-view.ts';
import { briefScreenLines } from '../../tui/view-model/brief-screen.ts';
import { wantedView, withLiveView } from '../../tui/view-model/live-views.ts';
import { navigate } from '../../tui/view-model/navigate.ts';
import { lineText } from '../../tui/view-model/text.ts';
import { initialUiState, navigateToRoute } from '../../tui/view-model/ui-state.ts';
import { ownerReadAccess } from '../../views/investigation.ts';
import { publicReadAccess } from '../../views/query/read-access.ts';
import { fakeAgent, serveApi } from '../api/fixture.ts';
import { createTestView, recordedUiSnapshot } from '../tui/fixture.ts';
import { type Night, onCall, playNight } from '../views/bad-night.ts';

const id = 'INC-0001';
let night: Night;
let brief: Brief;
let firstFact: string;

beforeAll(async () => {
  night = await playNight(join(packageRoot(), 'sim/scenarios/hostile-text.yaml'), 9);
  const found = night.api.brief(id, ownerReadAccess);
  assert(found);
  brief = found;
  firstFact = /^\[1\] .{20}/m.exec(brief.text)?.[0] ?? assert.fail(brief.text);
});

test('the API and the web UI give the brief only to a caller who may read logs', async () => {
  const api = await serveApi({ agent: { ...fakeAgent(), brief: night.api.brief } });
  try {
    const asOwner = { authorization: `Bearer ${api.token.secret}` };
    expect(await (await api.get(`/v1/incidents/${id}/brief`, asOwner)).json()).toEqual(brief);
    expect((await api.get('/v1/incidents/INC-0999/brief', asOwner)).status).toBe(404);
    expect((await api.get(`/v1/incidents/${id}/brief`)).status).toBe(401);
    expect(await (await api.get(`/stories/${id}`)).text()).toContain(`href="/stories/${id}/brief"`);
    expect(await (await api.get(`/stories/${id}/brief`, asOwner)).text()).toContain('WORKLOADS');
    expect(await (await api.get(`/stories/${id}/brief`)).text()).not.toContain('WORKLOADS');
  } finally {
    await api.close();
  }
});

test('a reader whose rights do not mention inspecting may inspect only as an admin', () => {
  const operator = { id: 'a', mayRead: (entity: { readonly kind: string } | null) => entity?.kind !== 'resource' };
  const note = 'they need the right to inspect';
  expect(night.api.brief(id, operator)?.text).toContain(note);
  expect(night.api.brief(id, { id: 'b', mayRead: () => true })?.text).not.toContain(note);
});

test('the MCP tool returns every line, however long the menu is', async () => {
  const menu = Array.from({ length: 70 }, (_, index) => `M${index + 1} restart it`).join('\n');
  const text = `${brief.text}\nMENU\n${menu}\n`;
  const result = await mcpTools.brief?.run((async () => ({ ...brief, text })) as never, { incident: id } as never);
  const [content] = mcpToolResult(result ?? {}).content;
  assert(content?.type === 'text');
  expect(JSON.parse(content.text).sections.flat()).toEqual(text.split('\n').filter(Boolean));
});

test('in the TUI, a key on the incident screen opens its brief', async () => {
  const view = createTestView({ columns: 100 });
  const opened = navigate(
    navigateToRoute(initialUiState(), { screen: 'incident', id }),
    'go-brief',
    recordedUiSnapshot(),
    view,
  );
  const request = wantedView(opened);
  assert(request);
  const lines = briefScreenLines(
    withLiveView(opened, request, await readView(localViews(night.api), request)),
    view,
  ).map(lineText);
  expect(lines.join('\n')).toContain(firstFact);
  expect(Math.max(...lines.map(({ length }) => length))).toBeLessThanOrEqual(100);
});

test.each([
  [ownerReadAccess, true],
  [publicReadAccess('viewer'), false],
])('chat gives the brief to the asker alone, if they may read logs: %j', async (reader, isShown) => {
  const sent = { toAll: '', toAsker: '' };
  const note = (to: keyof typeof sent) => async (message: Parameters<typeof messagePlainText>[0]) => {
    sent[to] += messagePlainText(message);
  };
  const turn = terminalTurn(night.api, { person: onCall, conversation: 'a', language: 'en' }, async () => {});
  await new Conversation(night.api, night, {}).answer(
    { ...turn, toAll: note('toAll'), toAsker: note('toAsker'), reader: async () => reader },
    `brief ${id}`,
  );
  expect([sent.toAll, sent.toAsker.includes(firstFact)]).toEqual(['', isShown]);
});
