import { describe, expect, test } from 'vitest';
import { knowledgeRetentionMs } from '../../agent/knowledge/knowledge.ts';
import type { FeedbackLabel } from '../../model/incidents/feedback-labels.ts';
import { calibrationView, feedbackView } from '../../views/feedback.ts';
import { incidentView } from '../../views/incident.ts';
import { type RunningAgent, startAgent } from './fixture.ts';

const minuteMs = 60_000;

function runAgent(faults: string, minutes: number, mode: 'observe' | 'autonomous' = 'observe'): RunningAgent {
  const agent = startAgent({ faults: `[${faults}]`, mode });
  agent.runForMs(minutes * minuteMs);
  return agent;
}
const slow = (at: number, factor = 2.2, minutes = 1) =>
  `{ at: ${at}m, kind: slow-node, target: node-6, factor: ${factor}, lasts: ${minutes}m }`;
const skew = (at: number, minutes = 1, offset = 5) =>
  `{ at: ${at}m, kind: clock-skew, target: node-6, offset: ${offset}s, lasts: ${minutes}m }`;
const crash = (at: number) => `{ at: ${at}m, kind: instance-crash, target: worker-3 }`;

const giveFeedback = (agent: RunningAgent, label: FeedbackLabel, userId = 'unix:maria') =>
  agent.submit(userId, { type: 'feedback', incidentId: 'INC-0001', says: label, cause: null, why: 'the backup' });
const known = (agent: RunningAgent) => agent.shell.agent.knowledge;
const incidents = (agent: RunningAgent) => [...known(agent).incidents.values()];
const last = (agent: RunningAgent) => incidentView(known(agent), incidents(agent).at(-1)!.id, 0)!;

describe('not an incident', () => {
  test('feedback on a resolved incident suppresses the same signal shape, even after a restart, until it is undone', () => {
    const agent = runAgent([slow(3), slow(9), slow(13)].join(), 6);
    expect(incidents(agent)).toMatchObject([{ state: 'resolved' }]);
    expect(giveFeedback(agent, 'not-an-incident').message).toMatch(
      /work\.duration opens no incident \(values up to [\d.]+ ms, 5 min/,
    );
    agent.restart(1_000);
    agent.runForMs(6 * minuteMs);
    expect(incidents(agent)).toHaveLength(1);
    expect(last(agent).timeline.at(-1)!.text).toBe('feedback of unix:maria: Not an incident (the backup)');
    expect(feedbackView(known(agent), agent.world.clock.nowMs() + knowledgeRetentionMs).feedback).toEqual([]);

    expect(giveFeedback(agent, 'undo').ok).toBe(true);
    expect(giveFeedback(agent, 'undo')).toMatchObject({ code: 'FEEDBACK_UNKNOWN' });
    agent.runForMs(2 * minuteMs);
    expect(incidents(agent)).toHaveLength(2);
  });

  test.each([
    ['goes farther', skew(6, 1, 10), 1],
    ['lasts longer', skew(6, 10), 6],
    ['is elsewhere', skew(6).replace('node-6', 'node-5'), 1],
    ['is dead', '{ at: 6m, kind: node-crash, target: node-6 }', 1],
  ])('resolves an open incident at once, but a later fault that %s opens another', (_, fault, minutes) => {
    const agent = runAgent([skew(3), fault].join(), 3.8);
    expect(last(agent).resolvedAtMs).toBeNull();
    giveFeedback(agent, 'not-an-incident');
    expect(last(agent).state).toBe('resolved');
    agent.runForMs(2 * minuteMs);
    expect(incidents(agent)).toHaveLength(1);
    agent.runForMs(minutes * minuteMs);
    expect(incidents(agent).length).toBeGreaterThan(1);
  });

  test('mistaken feedback does not stop a new incident from opening before the SLO burns', () => {
    const agent = runAgent(slow(3, 3, 5), 3.8);
    expect(giveFeedback(agent, 'not-an-incident').ok).toBe(true);
    agent.runForMs(minuteMs);
    expect(last(agent)).toMatchObject({ id: 'INC-0002', severity: 2 });
    expect(last(agent).openedAtMs).toBeLessThan(agent.ofType('signal').find(({ kind }) => kind === 'slo-burn')!.atMs);
  });

  test.each([
    ['missing', crash(1)],
    ['quorum-at-risk', [1, 2].map((n) => crash(1).replace('worker-3', `broker-${n}`)).join()],
    ['slo-burn', '{ at: 1m, kind: load-surge, target: orders, factor: 6 }'],
  ])('is refused while a %s signal is active', (kind, faults) => {
    const agent = runAgent(faults, 3);
    expect(incidents(agent)[0]!.signalIds.join()).toContain(kind);
    expect(giveFeedback(agent, 'not-an-incident')).toMatchObject({ ok: false, code: 'FEEDBACK_OUTAGE' });
    expect(incidents(agent)[0]!.resolvedAtMs).toBeNull();
  });
});

test('wrong-cause feedback excludes the cause now and next time, until it is undone', () => {
  const agent = runAgent([slow(3), slow(6, 2.2, 3)].join(), 3.8);
  expect(giveFeedback(agent, 'wrong-cause', 'unix:eve')).toMatchObject({ code: 'COMMAND_NOT_ALLOWED' });
  expect(last(agent).causes[0]!.kind).toBe('slow-node');
  giveFeedback(agent, 'wrong-cause');
  expect(last(agent).causes).toEqual([]);
  agent.runForMs(3 * minuteMs);
  const abstained = 'unix:maria said that INC-0001 was not slow-node of node-6';
  expect(last(agent)).toMatchObject({ id: 'INC-0002', diagnosis: { abstained } });
  giveFeedback(agent, 'undo');
  agent.runForMs(10_000);
  expect(last(agent).causes[0]!.kind).toBe('slow-node');
});

test("wrong-cause feedback supersedes the approval request for that cause's remediation", () => {
  const agent = startAgent({ faults: `[${crash(1)}]`, restart: 'ask' });
  agent.runForMs(80_000);
  giveFeedback(agent, 'wrong-cause');
  expect(agent.ofType('approval').map(({ state }) => state)).toEqual(['requested', 'superseded']);
  expect(giveFeedback(agent, 'wrong-cause')).toMatchObject({ code: 'FEEDBACK_NO_CAUSE' });
});

test.each<FeedbackLabel>(['not-an-incident', 'wrong-cause'])(
  "%s counts against a cause's calibration, but dead workers are still restarted",
  (label) => {
    const agent = runAgent([crash(1), crash(4)].join(), 3, 'autonomous');
    const record = () => calibrationView(known(agent)).kinds[0];
    expect(record()).toMatchObject({ kind: 'instance-crash', probability: null, held: 0, cases: 0 });
    giveFeedback(agent, label);
    expect(record()).toMatchObject({ held: 0, cases: 1 });
    agent.runForMs(3 * minuteMs);
    expect(agent.effects()).toEqual(['instance.restart worker-3', 'instance.restart worker-3']);
  },
);

test('after five cases the sixth has a probability of being real, and one for its cause once operators give feedback', () => {
  const faults = [1, 2, 3, 4, 5, 6].map((n) => crash(n).replace('worker-3', `worker-${n}`));
  const agent = runAgent(faults.join(), 6.5, 'autonomous');
  const crashes = incidents(agent).slice(0, 6);
  const chances = (of: 'real' | 'cause') =>
    crashes.map(({ id }) => incidentView(known(agent), id, 0)!.chances[of]?.probability);
  expect(chances('real')).toEqual([null, null, null, null, null, 0.86]);
  expect(chances('cause')).toEqual([null, null, null, null, null, null]);
  for (const { id } of crashes)
    agent.submit('unix:maria', { type: 'feedback', incidentId: id, says: 'right', cause: null, why: 'seen' });
  expect(chances('cause')).toEqual([null, null, null, null, null, 0.86]);
});
