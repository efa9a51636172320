import { expect, test } from 'vitest';
import { incidentView } from '../../views/incident.ts';
import { type AgentSetup, type RunningAgent, startAgent } from './fixture.ts';

const brokers = ['broker-1', 'broker-2', 'broker-3'];
const workers = [1, 2, 3, 4, 5, 6].map((n) => `worker-${n}`);

function outage(ids: readonly string[], setup: AgentSetup, forS = 180, kind = 'instance-crash'): RunningAgent {
  const faults = `[${ids.map((target) => `{ at: 1m, kind: ${kind}, target: ${target} }`).join(', ')}]`;
  const agent = startAgent({ faults, ...setup });
  agent.runForMs((60 + forS) * 1_000);
  return agent;
}

/** The most targets that were being started or verified at one time. */
function mostAtOnce({ records }: RunningAgent): number {
  let [inFlight, most] = [[] as string[], 0];
  for (const record of records) {
    if (record.type === 'action' && record.state === 'intended') inFlight.push(record.decisionId);
    if (record.type === 'outcome') inFlight = inFlight.filter((id) => id !== record.decisionId);
    most = Math.max(most, inFlight.length);
  }
  return most;
}

const always = (effect: string) => `{ freeze: { cron: "* * * * *", lasts: 1h, effect: ${effect}, why: freeze } }`;

test.each<[AgentSetup, number, number]>([
  [{}, 3, 3],
  [{ windows: always('deny') }, 0, 0],
  [{ windows: always('ask') }, 0, 0],
  [{ limits: '{ targetsAtOnce: 1 }' }, 3, 1],
  [{ limits: '{ targetsAtOnce: 2 }' }, 3, 2],
  [{ limits: '{ targetsAtOnce: 1, recovery: { keep: [targetsAtOnce] } }' }, 3, 1],
  [{ limits: '{ targetsAtOnce: 1, recovery: { setAside: [targetsAtOnce] } }' }, 3, 3],
  [{ limits: '{ changeBudget: { perCluster: 1 per 1h } }' }, 1, 1],
  [{ limits: '{ changeBudget: { perCluster: 2 per 1h } }' }, 2, 2],
  [{ limits: '{ recovery: { keep: [] } }', windows: always('deny') }, 0, 0],
  [{ limits: '{ recovery: { setAside: [windows] } }', windows: always('deny') }, 3, 3],
])('three workers crash under %j: %i are started, at most %i at once', (setup, starts, atOnce) => {
  const agent = outage(workers.slice(0, 3), setup, 90);
  expect([agent.effects().length, mostAtOnce(agent)]).toEqual([starts, atOnce]);
});

test('a cluster that is completely down recovers one instance at a time, and its quorum is verified after the last broker', () => {
  const agent = outage([...brokers, ...workers, 'gateway-1'], { limits: '{ targetsAtOnce: 1 }' });
  expect(agent.effects().slice(0, 2)).toEqual(['instance.restart broker-1', 'instance.restart broker-2']);
  expect([agent.effects().length, mostAtOnce(agent)]).toEqual([10, 1]);
  expect(agent.ofType('outcome').map(({ result }) => result)).toEqual(Array(10).fill('succeeded'));
  const verifiesQuorum = (id: string) =>
    agent
      .ofType('plan')
      .findLast(({ steps }) => steps[0]!.action.target.id === id)!
      .verification.expect.includes('group.writable(target)');
  expect(brokers.map(verifiesQuorum)).toEqual([false, false, true]);
});

test('workers that hang together are restarted one by one', () => {
  const agent = outage(workers.slice(0, 3), { limits: '{ targetsAtOnce: 1 }' }, 180, 'instance-hang');
  expect([agent.effects().length, mostAtOnce(agent)]).toEqual([3, 1]);
});

test('an outage that a freeze window prolongs is paged, with the window as the reason', () => {
  const agent = outage(workers, { windows: always('deny') }, 90);
  expect(agent.ofType('call')).toMatchObject([{ rule: 'windows.freeze' }]);
});

test('without a receiver, the page for a freeze window is recorded once as not sent', () => {
  const agent = outage(workers, { windows: always('deny'), notifiers: [] }, 100);
  expect(agent.ofType('call')).toEqual([]);
  const why = expect.stringMatching(/no receiver is configured.*windows\.freeze/);
  const { called } = incidentView(agent.shell.agent.knowledge, 'INC-0001', agent.records.at(-1)!.atMs)!;
  expect(called).toMatchObject([{ person: 'nobody', why, sent: false }]);
});
