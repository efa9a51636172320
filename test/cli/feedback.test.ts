import { expect, onTestFinished, test } from 'vitest';
import { startAgent } from '../agent/fixture.ts';
import { createCliTestBench } from './fixture.ts';

test('feedback reaches the agent through the API, and an unknown cause is rejected', async () => {
  const bench = createCliTestBench();
  onTestFinished(bench.remove);
  const agent = await bench.serve();
  expect((await bench.run('feedback wrong-cause 1 --cause gremlins')).exitCode).toBe(2);
  expect((await bench.run('feedback wrong-cause 1 --cause hot-key')).exitCode).toBe(0);
  expect(agent.submitted.map(({ command }) => command)).toEqual([
    { type: 'feedback', incidentId: 'INC-0001', says: 'wrong-cause', cause: 'hot-key', why: '' },
  ]);
});

test('shows recorded feedback, and that one case is too few for calibration', async () => {
  const bench = createCliTestBench();
  onTestFinished(bench.remove);
  const agent = startAgent({ faults: '[{ at: 20s, kind: instance-crash, target: worker-3 }]' });
  agent.runForMs(25_000);
  agent.submit('unix:maria', { type: 'feedback', incidentId: 'INC-0001', says: 'right', cause: null, why: '' });
  bench.journal(agent.records);
  const calibration = await bench.run('feedback calibration');
  expect(calibration.stdout).toMatch(/cause +instance-crash +0.8-1.0 +not known yet \(1 of 5 cases\)/);
  expect((await bench.run('incident show 1')).stdout).toMatch(/^(?!.*not known yet).*feedback of unix:maria: Right/s);
});
