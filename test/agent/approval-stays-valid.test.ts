import { assert, expect, test } from 'vitest';
import { startAgent } from './fixture.ts';

/** A worker crashes and its restart awaits approval. A minute later a peer crashes or is removed. */
const faults = (second: string) =>
  `[{ at: 2m, kind: instance-crash, target: worker-3 }, { at: 3m, kind: ${second}, target: ${second === 'instance-crash' ? 'worker-5' : 'worker'} }]`;

test.each(['instance-crash', 'instance-removed'])(
  'an approval request survives the %s of a peer, and can still be approved',
  (second) => {
    const agent = startAgent({ restart: 'ask', faults: faults(second) });
    agent.runForMs(150_000);
    const { id: decisionId, planHash } = agent.ofType('approval').at(-1)!;
    agent.runForMs(90_000);
    const ended = agent.ofType('approval').filter(({ id, state }) => id === decisionId && state !== 'requested');
    expect(ended.map(({ state, why }) => [state, why])).toEqual([]);
    const yes = { type: 'answer' as const, decisionId, planHash, answer: 'approve' as const, reason: null };
    expect(agent.submit('unix:maria', yes)).toMatchObject({ ok: true });
    agent.runForMs(20_000);
    expect(agent.effects()).toContain('instance.restart worker-3');
  },
);

test.each([
  ['in time runs on its approval', -30_000, ['requested', 'approved'], ['instance.restart worker-3']],
  ['too late asks again', 30_000, ['requested', 'approved', 'withdrawn', 'requested'], []],
])('an approved plan whose block is lifted %s', (_, lateMs, states, effects) => {
  const agent = startAgent({ restart: 'ask', faults: '[{ at: 2m, kind: instance-crash, target: worker-3 }]' });
  agent.runForMs(150_000);
  const [request] = agent.ofType('approval');
  assert(request);
  const { id: decisionId, planHash, need } = request;
  agent.submit('unix:maria', { type: 'pause', why: 'maintenance', now: false });
  agent.submit('unix:maria', { type: 'answer', decisionId, planHash, answer: 'approve', reason: null });
  agent.runForMs(need.expiresMs + lateMs);
  agent.submit('unix:maria', { type: 'resume', why: 'done' });
  agent.runForMs(20_000);
  expect(agent.ofType('approval').map(({ state }) => state)).toEqual(states);
  expect(agent.effects()).toEqual(effects);
});

test('a request that loses one target after another is announced at once, and then only after a minute', () => {
  const hangs = ['115s', '130s', '15m'].map(
    (lasts, n) => `{ at: 2m, kind: instance-hang, target: worker-${n + 1}, lasts: ${lasts} }`,
  );
  const agent = startAgent({ restart: 'ask', faults: `[${hangs}]` });
  agent.runForMs(330_000);
  const notices = agent.ofType('notification').filter(({ note }) => note.kind === 'notice');
  const [first, last, ...others] = new Map(notices.map(({ note, raisedAtMs }) => [note.decisionId, raisedAtMs]));
  assert(first && last);
  const askedAtMs = (id: string | null) => agent.ofType('approval').find((approval) => approval.id === id)!.atMs;
  expect([first[1] - askedAtMs(first[0]), others]).toEqual([0, []]);
  expect(askedAtMs(last[0]) - first[1]).toBeLessThan(30_000);
  expect(Math.floor((last[1] - first[1]) / 1_000)).toBe(60);
});
