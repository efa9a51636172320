import { join } from 'node:path';
import { assert, beforeAll, expect, test, vi } from 'vitest';
import { Conversation } from '../../chatops/conversation.ts';
import { type ChatMessage, messagePlainText } from '../../chatops/message.ts';
import { terminalTurn } from '../../chatops/terminal-turn.ts';
import { incidentText } from '../../cli/commands/incident/incident.ts';
import { packageRoot } from '../../daemon/agent-files.ts';
import { localViews } from '../../tui/local-views.ts';
import { readView } from '../../tui/read-view.ts';
import { incidentScreenLines } from '../../tui/view-model/incident-screen.ts';
import { wantedView, withLiveView } from '../../tui/view-model/live-views.ts';
import { lineText } from '../../tui/view-model/text.ts';
import { initialUiState, navigateToRoute } from '../../tui/view-model/ui-state.ts';
import type { IncidentView } from '../../views/incident.ts';
import { ownerReadAccess } from '../../views/investigation.ts';
import type { NewLogLine } from '../../views/new-log-lines.ts';
import { publicReadAccess } from '../../views/query/read-access.ts';
import { fakeAgent, serveApi } from '../api/fixture.ts';
import { createTestView, recordedUiSnapshot } from '../tui/fixture.ts';
import { type Night, onCall, playNight } from '../views/bad-night.ts';
import { deniedRecords, incident } from '../views/records.ts';

const id = 'INC-0001';
let night: Night;
let newLogLines: readonly NewLogLine[];
let text: string;

beforeAll(async () => {
  night = await playNight(join(packageRoot(), 'sim/scenarios/hostile-text.yaml'), 9);
  newLogLines = night.api.newLogLines(id, ownerReadAccess);
  assert(newLogLines[0]);
  text = newLogLines[0].text;
});

test('the journal holds no quoted line', () => {
  expect(JSON.stringify([...night.api.rows(0)])).not.toContain(JSON.stringify(text).slice(1, -1));
});

test('the API, the CLI and the web UI quote the lines as text, only to a caller who may read logs', async () => {
  const hostile = { entity: 'instance/a', atMs: 0, isError: true, text: '<script>alert(1)</script>' };
  const abnormal = { ...hostile, series: 'sent_total', isRate: true, baseline: 4.1234, value: 0, score: 9 };
  const api = await serveApi({
    agent: {
      ...fakeAgent(),
      newLogLines: (_, reader) => (reader.mayRead(null) ? [hostile] : []),
      abnormalSeries: (_, reader) => (reader.mayRead(null) ? [abnormal] : []),
    },
  });
  try {
    const asOwner = { authorization: `Bearer ${api.token.secret}` };
    const view = (await (await api.get(`/v1/incidents/${id}`, asOwner)).json()) as IncidentView;
    expect(incidentText(view)).toContain(`instance/a > ${hostile.text}`);
    expect(await (await api.get(`/stories/${id}`, asOwner)).text()).toContain('&lt;script&gt;alert(1)');
    for (const shown of [incidentText(view), await (await api.get(`/stories/${id}`, asOwner)).text()])
      expect(shown).toContain('sent_total is 0/s; baseline 4.12/s');
    for (const path of ['/', '/v1/status']) expect(await (await api.get(path, asOwner)).text()).toContain('alert(1)');
    for (const path of [`/v1/incidents/${id}`, `/stories/${id}`, '/', '/v1/status'])
      expect(await (await api.get(path)).text()).not.toContain('alert(1)');
  } finally {
    await api.close();
  }
});

test('the TUI quotes the lines', async () => {
  const opened = navigateToRoute(initialUiState(), { screen: 'incident', id });
  const request = wantedView(opened);
  assert(request);
  const read = await readView({ ...localViews(night.api), incident: async () => ({ newLogLines }) }, request);
  const view = createTestView({ columns: 400 });
  const lines = incidentScreenLines(id, recordedUiSnapshot(), withLiveView(opened, request, read), 99, view);
  expect(lines.map(lineText).join('\n')).toContain(text);
});

test.each([
  [ownerReadAccess, true],
  [publicReadAccess('viewer'), false],
])('chat quotes the lines to the asker alone, if they may read logs: %j', async (reader, isQuoted) => {
  const sent = { toAll: '', toAsker: '' };
  const note = (to: keyof typeof sent) => async (message: ChatMessage) => {
    sent[to] += messagePlainText(message);
  };
  const turn = terminalTurn(night.api, { person: onCall, conversation: 'a', language: 'en' }, async () => {});
  await new Conversation(night.api, night, {}).answer(
    { ...turn, toAll: note('toAll'), toAsker: note('toAsker'), reader: async () => reader },
    `incident ${id}`,
  );
  expect([sent.toAll.includes(id), sent.toAll.includes(text), sent.toAsker.includes(text)]).toEqual([
    true,
    false,
    isQuoted,
  ]);
});

test('the home page reads the lines of the leading incident only', async () => {
  const lesser = { ...incident, id: 'INC-0002', severity: 4, decisionIds: [] } as const;
  const read = vi.fn((_: string) => []);
  const api = await serveApi({ agent: { ...fakeAgent([...deniedRecords, lesser]), newLogLines: read } });
  await api
    .get('/')
    .then((response) => response.text())
    .finally(() => api.close());
  expect(read.mock.calls.map(([asked]) => asked)).toEqual([id]);
});
