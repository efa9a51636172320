import { describe, expect, test } from 'vitest';
import { applyRecordToKnowledge } from '../../../agent/knowledge/knowledge.ts';
import type { DeliveryFailure, NotificationMessage, Notifier } from '../../../agent/ports.ts';
import { incidentText } from '../../../cli/commands/incident/incident.ts';
import { incidentView } from '../../../views/incident.ts';
import { type AgentSetup, type RunningAgent, startAgent } from '../fixture.ts';

const minuteMs = 60_000;
/** A SEV1 after 30 s; it is paged at once. */
const faults =
  '[{ at: 30s, kind: instance-crash, target: broker-1 }, { at: 30s, kind: instance-crash, target: broker-2 }]';
/** A new leader holds back a SEV1 for 20 s, so this one is open and not yet paged after 15 s. */
const earlyFaults = faults.replaceAll('30s', '5s');

/** A fake receiver that accepts every notification while its `state` is null. */
function receiver(name: string, state: DeliveryFailure | 'hangs' | null = null) {
  const self = { state, got: [] as NotificationMessage[], tries: 0 };
  const notify: Notifier['notify'] = (note, done) => {
    self.tries += 1;
    if (self.state === null) self.got.push(note);
    if (self.state !== 'hangs') done(self.state === null, 'answered 503', self.state ?? undefined);
  };
  const renew: Notifier['renew'] = ([alert], done) =>
    alert!.endedAtMs === null ? done(true, '') : notify(alert!.note, (ok, detail) => done(ok, detail));
  return Object.assign(self, { name, notify, renew });
}

function started(setup: AgentSetup, forMs = 2 * minuteMs) {
  const agent = startAgent({ restart: 'deny', faults, ...setup });
  agent.runForMs(forMs);
  const { id } = agent.ofType('incident').find(({ severity }) => severity === 1)!;
  const view = () => incidentView(agent.shell.agent.knowledge, id, agent.world.clock.nowMs())!;
  const about = ({ got }: { got: NotificationMessage[] }) => got.filter(({ incidentId }) => incidentId === id);
  return { agent, id, view, about };
}

function approve(agent: RunningAgent): void {
  const { id: decisionId, planHash } = agent.ofType('approval').findLast(({ state }) => state === 'requested')!;
  expect(agent.submit('unix:maria', { type: 'answer', decisionId, planHash, answer: 'approve', reason: null }).ok).toBe(
    true,
  );
}

test('each receiver is retried independently, across a restart, and the incident shows the delivery status', () => {
  const [hanging, flaky, healthy] = [receiver('a', 'hangs'), receiver('b', { permanent: false }), receiver('c')];
  const { agent, view, about } = started({ notifiers: [hanging, flaky, healthy] });
  const [page] = view().notifications;
  expect(page!.deliveries).toMatchObject([{ status: 'retrying' }, { status: 'retrying' }, { atMs: page!.raisedAtMs }]);
  expect(incidentText(view())).toMatch(/page not delivered to b \(answered 503\); attempt \d/);
  flaky.state = null;
  agent.restart(1_000);
  agent.runForMs(minuteMs);
  expect([about(flaky).length, about(healthy).length, view().called.length]).toEqual([1, 1, 1]);
  expect(incidentText(view())).toMatch(/page delivered to b at attempt \d/);
});

test('an undelivered page does not count as sent, does not delay escalation, and is retried slowly', () => {
  const broken = receiver('a', { permanent: true });
  const escalation = '[{ to: oncall }, { to: admins, after: 2m }]';
  const { agent, view, about } = started({ notifiers: [broken], escalation }, 4 * minuteMs);
  expect(view()).toMatchObject({
    called: [],
    notifications: [{ to: ['oncall'] }, { to: ['admins'], delivered: false }],
  });
  expect(incidentText(view())).toContain('the page reached nobody: rejected by a');
  expect(view().notifications[0]!.deliveries).toMatchObject([{ status: 'failed', attempts: 1 }]);
  broken.state = null;
  agent.runForMs(6 * minuteMs);
  expect(about(broken).map(({ rung }) => rung)).toEqual([1, 2]);
});

test('a resolve is sent after its page and with the same key; the page honours Retry-After across a restart', () => {
  const flaky = receiver('a', { permanent: false, retryAfterMs: 8 * minuteMs });
  const { agent, id, view, about } = started({ restart: 'ask', notifiers: [flaky] });
  flaky.state = null;
  approve(agent);
  agent.runForMs(6 * minuteMs);
  expect(view().resolvedAtMs).not.toBeNull();
  agent.restart(1_000);
  agent.runForMs(30_000);
  expect(flaky.tries).toBe(1);
  agent.runForMs(2 * minuteMs);
  const key = `${id}-${view().openedAtMs}`;
  expect(about(flaky)[0]).toMatchObject({ kind: 'page', key, text: expect.stringContaining('resolved since') });
  expect(about(flaky).at(-1)).toMatchObject({ kind: 'resolve', key });
});

test('an incident that an earlier release paged is resolved under its old key', () => {
  const pager = receiver('a');
  const { agent, id, about } = started({ restart: 'ask', notifiers: [pager], faults: earlyFaults }, 15_000);
  const old = { decisionId: null, severity: 1, to: [], rule: 'workers', code: 'GUARD_RULE_ASK' } as const;
  applyRecordToKnowledge(agent.shell.agent.knowledge, {
    type: 'call',
    atMs: agent.world.clock.nowMs(),
    incidentId: id,
    ...old,
  });
  approve(agent);
  agent.runForMs(3 * minuteMs);
  expect(about(pager).at(-1)).toMatchObject({ kind: 'resolve', key: id });
});

test.each<AgentSetup>([{ restart: 'deny' }, { restart: 'ask' }, { mode: 'observe' }])(
  'without a receiver, a SEV1 under %j records one undelivered page with that reason',
  (setup) => {
    const { view } = started({ ...setup, notifiers: [] }, 3 * minuteMs);
    expect(view()).toMatchObject({
      called: [{ sent: false }],
      // The page of a SEV1 goes out before its repair asks for approval, which is then news.
      notifications: [
        { kind: 'page', delivered: false, deliveries: [] },
        ...(setup.restart === 'ask' ? [{ kind: 'notice' }] : []),
      ],
    });
    expect(incidentText(view())).toContain('no receiver is configured');
  },
);

test('a SEV1 that the agent fixes alone pages, is resolved once, and sends one notice', () => {
  const pager = receiver('a');
  const { view, about } = started({ restart: 'auto', notifiers: [pager] }, 3 * minuteMs);
  expect(about(pager)).toMatchObject([
    { kind: 'page', severity: 1 },
    { kind: 'resolve' },
    { kind: 'notice', severity: 4, title: expect.stringContaining('Restarted broker-1') },
  ]);
  expect(view().called).toHaveLength(1);
});

test('a receiver that keeps no alerts gets one resolved message that wakes nobody, if it got the page', () => {
  const [webhook, broken] = [receiver('a'), receiver('b', { permanent: true })];
  const notifiers = [webhook, broken].map(({ name, notify }) => ({ name, notify }));
  const { agent, about, view } = started({ restart: 'auto', notifiers }, 3 * minuteMs);
  agent.restart(1_000);
  agent.runForMs(3 * minuteMs);
  const [page, ...resolves] = about(webhook).filter(({ kind }) => kind !== 'notice');
  expect(page!.title).toMatch(/^INC-\d+: \S+ rejects all writes; broker-\d crashed$/);
  expect(resolves).toMatchObject([{ kind: 'resolve', severity: 4, title: `Resolved: ${page!.title}` }]);
  expect(resolves[0]!.to).toBeUndefined();
  expect(view().notifications.find(({ kind }) => kind === 'resolve')!.deliveries).toHaveLength(1);
});

describe('a mute', () => {
  const mute = { type: 'mute', forMs: 3 * minuteMs, why: 'known' } as const;

  test('stops pages and retries until it expires, also across a restart', () => {
    const flaky = receiver('a', { permanent: false });
    const { agent, id, view, about } = started({ notifiers: [flaky] });
    expect(agent.submit('unix:maria', { ...mute, incidentId: id }).ok).toBe(true);
    flaky.state = null;
    agent.restart(1_000);
    agent.runForMs(2 * minuteMs);
    expect(about(flaky)).toEqual([]);
    expect(view().muted).toMatchObject({ by: 'unix:maria', why: 'known' });
    agent.runForMs(2.5 * minuteMs);
    expect([about(flaky).length, view().muted]).toEqual([1, null]);
  });

  test('is ended by unmute, and refused to a viewer and for an unknown incident', () => {
    const pager = receiver('a');
    const { agent, id, about } = started({ notifiers: [pager], faults: earlyFaults }, 15_000);
    expect(agent.submit('unix:nobody', { ...mute, incidentId: id })).toMatchObject({ code: 'COMMAND_NOT_ALLOWED' });
    expect(agent.submit('unix:maria', { ...mute, incidentId: 'INC-0099' })).toMatchObject({
      code: 'INCIDENT_NOT_OPEN',
    });
    agent.submit('unix:maria', { ...mute, incidentId: id });
    agent.runForMs(minuteMs);
    expect(about(pager)).toEqual([]);
    agent.submit('unix:maria', { type: 'unmute', incidentId: id, why: '' });
    agent.runForMs(minuteMs);
    expect(about(pager)).toHaveLength(1);
  });

  test.each([
    ['mute', 2],
    ['silence', 0],
  ] as const)('%s lets %i restarts through', (type, restarts) => {
    const { agent, id } = started({ restart: 'auto', limits: '{ holdDown: { instance-crash: 30s } }' }, 45_000);
    agent.submit('unix:maria', { ...mute, type, incidentId: id });
    agent.runForMs(2 * minuteMs);
    expect(agent.effects()).toHaveLength(restarts);
  });
});
