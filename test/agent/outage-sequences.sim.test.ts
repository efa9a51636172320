import { describe, expect, test } from 'vitest';
import { type RunningAgent, startAgent } from './fixture.ts';

/* Tests consecutive outages on one running agent: state left by one outage must not prolong the next. */

const brokers = ['broker-1', 'broker-2', 'broker-3'];
const workers = [1, 2, 3, 4, 5, 6].map((n) => `worker-${n}`);
const everything = [...brokers, ...workers, 'gateway-1'];

const fault =
  (kind: string, more = '') =>
  (atS: number, ids: readonly string[]) =>
    ids.map((target) => `{ at: ${atS}s, kind: ${kind}, target: ${target}${more} }`);
const [kill, crash, hang] = [
  fault('instance-crash', ', exitCode: 137'),
  fault('instance-crash'),
  fault('instance-hang'),
];

/** The limits of the Docker example. */
const limits = `{ targetsAtOnce: 1, changeBudget: { perTarget: 2 per 30m, perCluster: 12 per 1h }, storm: { atLeast: 3 },
  breaker: { failed: 2, ineffective: 2, within: 6h }, recovery: { setAside: [storm, targetsAtOnce, changeBudget] } }`;

function play(faults: readonly string[][], untilS: number): RunningAgent {
  const agent = startAgent({ limits, faults: `[${faults.flat().join(', ')}]` });
  agent.runForMs(untilS * 1_000);
  return agent;
}

const down = ({ shell }: RunningAgent) =>
  shell.agent.monitor.inventory!.instances.filter(({ state }) => state !== 'running').map(({ id }) => id);
const openBreakers = (agent: RunningAgent) =>
  agent.ofType('control').flatMap(({ event, entity }) => (event === 'breaker-opened' ? [entity!.id] : []));
/**
 * Repeats an exit for five minutes, so that one follows each start. Crashing an instance that is down has no effect.
 */
const loop = (exit: typeof crash, ids: readonly string[], everyS = 30) =>
  Array.from({ length: 300 / everyS }, (_, i) => exit(60 + i * everyS, ids));

describe('every instance is running within 45 s of the last outage', () => {
  const one = ['worker-1'];
  test.each([
    ['after three kills in quick succession', [60, 85, 110].map((atS) => kill(atS, one)), kill, 135],
    ['after crashes that were minutes apart', [60, 190, 320].map((atS) => crash(atS, one)), crash, 450],
    ['after two outages of everything', [60, 150].map((atS) => kill(atS, everything)), kill, 240],
    [
      'after kills of all workers and all brokers',
      [kill(60, workers), kill(120, brokers), kill(180, workers)],
      kill,
      240,
    ],
    ['when it hits a start that is being verified', [kill(60, workers)], kill, 69],
  ])('%s', (_, earlier, exit, lastAtS) => {
    const agent = play([...earlier, exit(lastAtS, everything)], lastAtS + 45);
    expect(down(agent)).toEqual([]);
    expect(openBreakers(agent)).toEqual([]);
    expect(agent.ofType('outcome').filter(({ result }) => result === 'failed')).toEqual([]);
  });

  test('even if the agent was restarted in between', () => {
    const agent = play([60, 90, 120].map((atS) => kill(atS, one)).concat([kill(200, everything)]), 150);
    agent.restart(5_000);
    agent.runForMs(90_000);
    expect(down(agent)).toEqual([]);
  });
});

test('starts that are exempt from the change budget do not use it up', () => {
  const agent = play([kill(60, everything), kill(150, everything), hang(240, ['worker-2'])], 330);
  expect(agent.effects().filter((one) => one.endsWith('worker-2'))).toHaveLength(3);
});

test.each([
  ['exits', crash, 30],
  ['is killed', kill, 20],
])('an instance that %s after every start trips its breaker, and approval is requested', (_, exit, everyS) => {
  const agent = play(loop(exit, ['worker-1'], everyS), 360);
  expect(openBreakers(agent)).toEqual(['worker-1']);
  expect(agent.effects().length).toBeLessThanOrEqual(exit === crash ? 2 : 5);
  expect(down(agent)).toEqual(['worker-1']);
  expect(agent.ofType('approval')).not.toEqual([]);
});

test.each([[['worker-1']], [workers.slice(0, 3)]])(
  'the open breakers of %j do not block restarting other instances',
  (looping) => {
    const agent = play([...loop(crash, looping), kill(400, everything)], 460);
    expect(openBreakers(agent).toSorted()).toEqual(looping);
    expect(down(agent)).toEqual(looping);
  },
);

test('an outage that open breakers prolong is paged within a minute of the last start', () => {
  const agent = play([...loop(crash, workers).slice(0, 4), kill(200, everything)], 290);
  expect(down(agent)).toEqual(workers);
  expect(agent.ofType('call').filter(({ severity }) => severity <= 2)).not.toEqual([]);
});
