import { afterEach, expect, test } from 'vitest';
import { verbatimStatement } from '../../model/statement.ts';
import { createDaemonUiSource } from '../../tui/api-source.ts';
import type { TuiDataSource } from '../../tui/source.ts';
import type { UiSnapshot } from '../../tui/view-model/ui-snapshot.ts';
import { fakeAgent, type ServedApi, serveApi } from '../api/fixture.ts';

const ending: (() => Promise<void> | void)[] = [];
afterEach(async () => {
  for (const end of ending.splice(0).reverse()) await end();
});

function attach(served: () => ServedApi): TuiDataSource {
  const source = createDaemonUiSource({ address: () => served().url, token: () => served().token.secret });
  ending.push(() => source.close());
  return source;
}

/** Resolves with the first UI snapshot that satisfies `isWanted`. */
function until(source: TuiDataSource, isWanted: (uiSnapshot: UiSnapshot) => boolean): Promise<UiSnapshot> {
  return new Promise((resolve) => {
    const check = () => {
      if (!isWanted(source.snapshot())) return;
      stop();
      resolve(source.snapshot());
    };
    const stop = source.onChange(check);
    check();
  });
}

test("loads a daemon's whole journal and follows new rows", async () => {
  const served = await serveApi();
  ending.push(() => served.close());
  const source = attach(() => served);
  const first = await until(source, ({ rows, status }) => rows.length === served.agent.headSeq() && status !== null);
  expect(first.link.state).toBe('attached');
  expect(first.status?.clusterId).toBe('lab');
  expect([...first.knowledge.incidents.keys()]).toEqual([...served.agent.knowledge().incidents.keys()]);
  const incident = [...served.agent.knowledge().incidents.values()][0]!;
  served.agent.append({ ...incident, title: verbatimStatement('moved on') });
  const next = await until(
    source,
    ({ rows }) => rows.length > first.rows.length - 1 && rows.at(-1)?.seq === served.agent.headSeq(),
  );
  expect(next.knowledge.incidents.get(incident.id)?.title).toBe('moved on');
});

test('reads only the end of a long journal, and still knows what came before', async () => {
  const served = await serveApi();
  ending.push(() => served.close());
  const { agent } = served;
  const incident = [...agent.knowledge().incidents.values()][0]!;
  for (let count = 0; count < 5_100; count++) agent.append({ ...incident, title: verbatimStatement(`row ${count}`) });
  const source = attach(() => served);
  const first = await until(source, ({ rows }) => rows.length > 0);
  expect(first.rows[0]!.seq).toBe(agent.headSeq() - 4_999);
  expect(first.knowledge.incidents.get(incident.id)?.title).toBe('row 5099');
  expect([...first.knowledge.decisions.keys()]).toEqual([...agent.knowledge().decisions.keys()]);
  agent.append({ ...incident, title: verbatimStatement('moved on') });
  const next = await until(source, ({ rows }) => rows.at(-1)?.seq === agent.headSeq());
  expect(next.knowledge.incidents.get(incident.id)?.title).toBe('moved on');
});

test('reports a lost daemon, reconnects, and misses no rows', async () => {
  const agent = fakeAgent();
  let served = await serveApi({ agent });
  const source = attach(() => served);
  await until(source, ({ link, rows }) => link.state === 'attached' && rows.length === agent.headSeq());
  await served.close();
  await until(source, ({ link }) => link.state === 'lost' && link.why !== null);
  const incident = [...agent.knowledge().incidents.values()][0]!;
  agent.append({ ...incident, title: verbatimStatement('while nobody looked') });
  served = await serveApi({ agent });
  ending.push(() => served.close());
  const back = await until(
    source,
    ({ link, rows }) => link.state === 'attached' && rows.at(-1)?.seq === agent.headSeq(),
  );
  expect(back.rows.map((row) => row.seq)).toEqual(Array.from({ length: agent.headSeq() }, (_, index) => index + 1));
  expect(back.knowledge.incidents.get(incident.id)?.title).toBe('while nobody looked');
});

test("submits an approval as the TUI, and returns the daemon's refusal unchanged", async () => {
  const served = await serveApi();
  ending.push(() => served.close());
  const source = attach(() => served);
  const decision = [...served.agent.knowledge().decisions.values()].find(({ approval }) => approval !== null)!;
  const command = {
    type: 'answer' as const,
    decisionId: decision.id,
    planHash: decision.plan.planHash,
    answer: 'approve' as const,
    reason: null,
  };
  expect(await source.submit(command)).toEqual({ ok: true, message: 'done' });
  expect(served.agent.submitted[0]).toMatchObject({ person: { id: 'token:local', via: 'tui' }, command });
  served.agent.answerWith({ ok: false, code: 'APPROVAL_CLOSED', message: 'it was answered', hint: 'look' });
  expect(await source.submit(command)).toEqual({
    ok: false,
    code: 'APPROVAL_CLOSED',
    message: 'it was answered',
    hint: 'look',
  });
});

test('reports DAEMON_NOT_REACHED for a command that got no response', async () => {
  const served = await serveApi();
  const source = attach(() => served);
  await served.close();
  expect(await source.submit({ type: 'pause', why: 'move', now: false })).toMatchObject({
    ok: false,
    code: 'DAEMON_NOT_REACHED',
  });
});
