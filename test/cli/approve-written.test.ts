import { afterEach, beforeEach, expect, test } from 'vitest';
import { fakeAgent } from '../api/fixture.ts';
import { script, writtenHash, writtenRecords } from '../views/written-records.ts';
import { type CliTestBench, createCliTestBench } from './fixture.ts';

let bench: CliTestBench;
beforeEach(() => {
  bench = createCliTestBench();
});
afterEach(() => bench.remove());

const serve = () => bench.serve(fakeAgent(writtenRecords()));

test.each(['approve --plan 5eed1234abcd', 'approve INC-0001 --plan 5eed12'])(
  '%s approves a written repair',
  async (line) => {
    const agent = await serve();
    await bench.run(line);
    expect(agent.submitted).toMatchObject([
      { command: { decisionId: 'D-1', planHash: writtenHash, answer: 'approve' } },
    ]);
  },
);

test.each([
  'approve INC-0001',
  'approve D-1',
  'approve D-1 --confirm D-1',
  'approve INC-0001 --confirm INC-0001 -o json',
  'approve --plan 0ddba11',
  'approve INC-0001 --plan 0ddba11 --confirm INC-0001',
])('%s shows the present text and sends nothing', async (line) => {
  const agent = await serve();
  const { exitCode, stderr } = await bench.run(line);
  expect([exitCode === 0, agent.submitted]).toEqual([false, []]);
  expect(stderr).toContain(`| ${script}\n`);
});

test.each(['approve', 'approve --plan 5e', 'approve INC-0001 --yes'])('%s is a usage error', async (line) => {
  const agent = await serve();
  expect([(await bench.run(line)).exitCode, agent.submitted]).toEqual([2, []]);
});

test.each(['status', 'approvals', 'incident show INC-0001', 'why INC-0001', 'ask "what do I type?"'])(
  '%s shows the whole command once, as the model’s',
  async (line) => {
    await serve();
    const { stdout } = await bench.run(line);
    expect(stdout.split(`| ${script}\n`)).toHaveLength(2);
    expect(stdout).toContain('The language model wrote this repair');
    expect(stdout).not.toContain('did not understand');
  },
);
