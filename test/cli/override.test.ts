import { afterEach, beforeEach, expect, test } from 'vitest';
import type { Brake } from '../../model/command.ts';
import { type Bench, createBench } from './fixture.ts';

let bench: Bench;
beforeEach(() => {
  bench = createBench();
});
afterEach(() => bench.remove());

const brake = (state: Brake['state'], rule = 'limits.storm'): Brake => {
  return { rule, why: '8 unhealthy', state, freedBy: 'homeostat override, by platform' };
};

async function ran(line: string, ...brakes: readonly Brake[]) {
  const agent = await bench.serve();
  agent.answerWith({ ok: true, message: 'as it is', brakes });
  return { ...(await bench.run(line)), commands: agent.submitted.map(({ command }) => command) };
}

test('without a time and a reason it only looks', async () => {
  const { exitCode, stdout, commands } = await ran(
    'override 1',
    brake('liftable'),
    brake('stays', 'limits.keepQuorum'),
  );
  expect(commands).toEqual([{ type: 'override', incidentId: 'INC-0001', lift: null }]);
  expect(exitCode).toBe(0);
  expect(stdout.split('\n')).toEqual([
    'as it is',
    '  overridable   limits.storm: 8 unhealthy',
    '  enforced      limits.keepQuorum: 8 unhealthy',
    '                to unblock: homeostat override, by platform',
    '',
  ]);
});

test.each<[Brake['state'], number]>([
  ['lifted', 0],
  ['stays', 5],
  ['asks', 6],
])('where the last brake is %s it ends with %i', async (state, code) => {
  const { exitCode, stdout, commands } = await ran(
    'override INC-1 --for 30m --why real -o json',
    brake('lifted'),
    brake(state),
  );
  expect(commands).toEqual([{ type: 'override', incidentId: 'INC-0001', lift: { forMs: 1_800_000, why: 'real' } }]);
  expect(exitCode).toBe(code);
  expect(JSON.parse(stdout)).toMatchObject({ incident: 'INC-0001', brakes: [{ rule: 'limits.storm' }, { state }] });
});

test('a time without a reason is no override', async () => {
  const { exitCode, stderr, commands } = await ran('override 1 --for 30m');
  expect([exitCode, commands]).toEqual([2, []]);
  expect(stderr).toContain('--why is missing');
});
