import { describe, expect, test } from 'vitest';
import type { Incident } from '../../../model/incident.ts';
import { renderStatement } from '../../../model/messages/render-statement.ts';
import { statement } from '../../../model/statement.ts';
import { incidentView } from '../../../views/incident.ts';
import { itemsNeedingOperator } from '../../../views/needs-you.ts';
import { type RunningAgent, startAgent } from '../fixture.ts';

/** Two of three brokers crash after two minutes, so the queue loses its quorum: a SEV1 incident. */
const quorumLost =
  '[{ at: 2m, kind: instance-crash, target: broker-1 }, { at: 2m, kind: instance-crash, target: broker-2 }]';

const sev1IncidentOf = (agent: RunningAgent): Incident =>
  agent.ofType('incident').find(({ severity }) => severity === 1)!;
const pagesAbout = (agent: RunningAgent, { id }: Incident) =>
  agent.ofType('call').filter((one) => one.incidentId === id);
const secondsUntil = (atMs: number, { atMs: sinceMs }: Incident) => (atMs - sinceMs) / 1_000;

describe('a SEV1 incident whose plan the guard denies', () => {
  test('pages within a minute, naming the denying rule and how to unblock it', () => {
    const agent = startAgent({ restart: 'deny', faults: quorumLost });
    agent.runForMs(5 * 60_000);
    const incident = sev1IncidentOf(agent);
    const [page] = pagesAbout(agent, incident);
    expect(page).toMatchObject({ to: ['oncall'], severity: 1, rule: 'workers', code: 'GUARD_RULE_DENY' });
    expect(secondsUntil(page!.atMs, incident)).toBeLessThan(60);
    const note = agent.notes.find(({ incidentId }) => incidentId === incident.id)!;
    expect(note.text).toContain('Repair: Restart broker-1, broker-2');
    expect(note.text).toContain('may not run this repair: workers are replaceable');
    expect(note.text).toContain('To unblock: a change to that policy rule\nRule: workers');
  });

  test('pages once, even across a restart, and again after an hour', () => {
    const agent = startAgent({ restart: 'deny', faults: quorumLost });
    agent.runForMs(3 * 60_000);
    for (const [awayMs, pageCount] of [[1_000, 1] as const, [60 * 60_000, 2] as const]) {
      agent.restart(awayMs);
      agent.runForMs(2 * 60_000);
      expect(pagesAbout(agent, sev1IncidentOf(agent))).toHaveLength(pageCount);
    }
  });

  test('is listed as needing attention in the views, with what blocks it', () => {
    const agent = startAgent({ restart: 'deny', faults: quorumLost });
    agent.runForMs(5 * 60_000);
    const incident = sev1IncidentOf(agent);
    const { knowledge } = agent.shell.agent;
    const nowMs = agent.world.clock.nowMs();
    const freedBy = renderStatement(statement('freed-by', { approve: null, code: 'GUARD_RULE_DENY', endsAtMs: null }));
    const blockedBy = { rule: 'workers', why: 'workers are replaceable', freedBy };
    expect(itemsNeedingOperator(knowledge, nowMs)).toMatchObject([
      {
        id: 'D-1',
        incidentId: incident.id,
        severity: 1,
        does: ['instance.restart broker-1', 'instance.restart broker-2'],
        question: null,
        blockedBy,
      },
    ]);
    expect(incidentView(knowledge, incident.id, nowMs)).toMatchObject({
      severity: 1,
      blockedBy: [blockedBy],
      called: [{ person: 'oncall', acknowledgedAtMs: null }],
    });
  });

  test('escalates to the next group until an operator acknowledges', () => {
    const escalation = '[{ to: oncall }, { to: admins, after: 5m }, { to: oncall, after: 5m }]';
    const agent = startAgent({ restart: 'deny', faults: quorumLost, escalation });
    agent.runForMs(10 * 60_000);
    const incident = sev1IncidentOf(agent);
    const [first, second, ...others] = pagesAbout(agent, incident);
    expect([first!.to, second!.to, others]).toEqual([['oncall'], ['admins'], []]);
    expect(second!.atMs - first!.atMs).toBeLessThan(5.2 * 60_000);
    expect(agent.notes.map(({ rung, to }) => [rung, to])).toEqual([
      [1, [{ group: 'oncall' }]],
      [2, [{ group: 'admins' }]],
    ]);
    expect(agent.submit('unix:maria', { type: 'own', incidentId: incident.id }).ok).toBe(true);
    agent.runForMs(10 * 60_000);
    expect(pagesAbout(agent, incident)).toHaveLength(2);
    const nowMs = agent.world.clock.nowMs();
    const { called, timeline } = incidentView(agent.shell.agent.knowledge, incident.id, nowMs)!;
    expect(called).toMatchObject([
      { person: 'oncall', acknowledgedAtMs: expect.any(Number), acknowledgedBy: 'unix:maria' },
      { person: 'admins', acknowledgedAtMs: expect.any(Number), acknowledgedBy: 'unix:maria' },
    ]);
    expect(timeline.filter(({ text }) => text === 'acknowledged by unix:maria')).toHaveLength(1);
  });

  test('is owned by the operator who acknowledged the page in the paging tool', () => {
    const agent = startAgent({
      restart: 'deny',
      faults: quorumLost,
      escalation: '[{ to: oncall }, { to: admins, after: 5m }]',
    });
    agent.runForMs(5 * 60_000);
    const incident = sev1IncidentOf(agent);
    for (let i = 0; i < 2; i += 1) {
      agent.shell.push({ type: 'taken', incidentId: incident.id, by: 'pagerduty:Maria Lopez' });
      agent.runForMs(5 * 60_000);
    }
    expect(pagesAbout(agent, incident)).toHaveLength(1);
    const ownerRecords = agent.ofType('control').filter(({ event }) => event === 'owned');
    expect(ownerRecords).toMatchObject([
      { incidentId: incident.id, person: { id: 'pagerduty:Maria Lopez', via: 'pager' } },
    ]);
  });

  test('cannot be approved, and the attempt returns how to unblock it', () => {
    const agent = startAgent({ restart: 'deny', faults: quorumLost });
    agent.runForMs(5 * 60_000);
    const { decisionId, planHash } = agent.ofType('plan')[0]!;
    const answer = { type: 'answer' as const, decisionId, planHash, answer: 'approve' as const, reason: null };
    expect(agent.submit('unix:maria', answer)).toEqual({
      ok: false,
      code: 'APPROVAL_REFUSED',
      message: renderStatement(
        statement('decision-refused', {
          decision: 'D-1',
          rule: 'workers',
          why: statement('quoted', { text: 'workers are replaceable' }),
        }),
      ),
      hint: renderStatement(
        statement('freed-by-hint', {
          freedBy: statement('freed-by', { approve: null, code: 'GUARD_RULE_DENY', endsAtMs: null }),
        }),
      ),
    });
  });

  test('retries the page until a receiver accepts it', () => {
    let isDelivered = false;
    const agent = startAgent({ restart: 'deny', faults: quorumLost, delivers: () => isDelivered });
    agent.runForMs(10 * 60_000);
    expect(pagesAbout(agent, sev1IncidentOf(agent))).toEqual([]);
    isDelivered = true;
    agent.runForMs(30_000);
    expect(pagesAbout(agent, sev1IncidentOf(agent))).toHaveLength(1);
  });

  test('sends no further page while it is silenced', () => {
    const escalation = '[{ to: oncall }, { to: admins, after: 5m }]';
    const agent = startAgent({ restart: 'deny', faults: quorumLost, escalation });
    agent.runForMs(130_000);
    const { id: incidentId } = sev1IncidentOf(agent);
    expect(agent.submit('unix:maria', { type: 'silence', incidentId, forMs: 600_000, why: 'known' }).ok).toBe(true);
    agent.runForMs(9 * 60_000);
    expect(agent.ofType('call')).toHaveLength(1);
    agent.runForMs(90_000);
    expect(agent.ofType('call')).toHaveLength(2);
  });
});

test('one dead worker sends no page, even if the policy denies its restart', () => {
  const agent = startAgent({ restart: 'deny' });
  agent.runForMs(10 * 60_000);
  expect(agent.ofType('verdict').at(-1)).toMatchObject({ effect: 'deny', rule: 'workers' });
  expect(agent.notes).toEqual([]);
  expect(itemsNeedingOperator(agent.shell.agent.knowledge, agent.world.clock.nowMs())).toEqual([]);
});

describe('an unanswered approval request', () => {
  const approvalRequests = (agent: RunningAgent) =>
    agent.ofType('approval').filter(({ state, answers }) => state === 'requested' && answers.length === 0);

  test('is renewed while the fault persists, and each escalation page names the current request', () => {
    const escalation = '[{ to: oncall }, { to: admins, after: 5m }]';
    const agent = startAgent({ restart: 'ask', faults: quorumLost, escalation });
    agent.runForMs(10 * 60_000);
    const expired = agent.ofType('approval').filter(({ state }) => state === 'expired');
    expect(expired).toHaveLength(2);
    const [first, second] = agent.ofType('call');
    expect(approvalRequests(agent).map(({ id }) => id)).toEqual(
      expect.arrayContaining([first!.decisionId, second!.decisionId]),
    );
    expect(second!.decisionId).not.toBe(first!.decisionId);
  });

  test('is renewed only after half an hour if the incident is not SEV1 or SEV2', () => {
    const agent = startAgent({ restart: 'ask' });
    agent.runForMs(34 * 60_000);
    expect(approvalRequests(agent)).toHaveLength(1);
    agent.runForMs(4 * 60_000);
    expect(approvalRequests(agent)).toHaveLength(2);
    expect(agent.notes).toEqual([]);
  });

  test('is not renewed after a denial, and sends no further page', () => {
    const agent = startAgent({ restart: 'ask', faults: quorumLost });
    agent.runForMs(3 * 60_000);
    const { id: decisionId, planHash } = approvalRequests(agent).at(-1)!;
    const no = { type: 'answer' as const, decisionId, planHash, answer: 'deny' as const, reason: null };
    expect(agent.submit('unix:maria', no).ok).toBe(true);
    const [asked, called] = [approvalRequests(agent).length, agent.ofType('call').length];
    agent.runForMs(10 * 60_000);
    expect([approvalRequests(agent).length, agent.ofType('call').length]).toEqual([asked, called]);
  });
});

describe('receivers that track alert state', () => {
  test('get one alert per incident, renewed every minute and resolved with the incident', () => {
    const agent = startAgent({ restart: 'ask', faults: quorumLost });
    agent.runForMs(6 * 60_000);
    const { id } = sev1IncidentOf(agent);
    const renewed = agent.renewals.flat();
    expect(new Set(renewed.map(({ note }) => note.incidentId))).toEqual(new Set([id]));
    expect(renewed.every(({ endedAtMs }) => endedAtMs === null)).toBe(true);
    expect(renewed.length).toBeGreaterThanOrEqual(3);
    const { id: decisionId, planHash } = agent.ofType('approval').findLast(({ state }) => state === 'requested')!;
    const yes = { type: 'answer' as const, decisionId, planHash, answer: 'approve' as const, reason: null };
    expect(agent.submit('unix:maria', yes).ok).toBe(true);
    agent.runForMs(7 * 60_000);
    const ended = agent.ofType('incident').findLast((incident) => incident.id === id)!;
    expect(ended.state).toBe('resolved');
    expect(agent.renewals.find((alerts) => alerts[0]?.endedAtMs === ended.resolvedAtMs)).toBeDefined();
  });
});
