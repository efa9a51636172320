import { afterEach, beforeEach, expect, test } from 'vitest';
import { type CliTestBench, createCliTestBench } from './fixture.ts';

let bench: CliTestBench;
beforeEach(() => {
  bench = createCliTestBench();
});
afterEach(() => bench.remove());

test('replies to each line as the local operator, and exits with 0 at the end of input', async () => {
  const agent = await bench.serve();
  const input = `aprove 1\n\n${'x'.repeat(99_000)}\npause\r\nyes\nlang ko\npause`;
  const { exitCode, stdout } = await bench.run('chat -o json', {}, input);
  const replies = stdout
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line).reply);
  expect([exitCode, replies.length]).toEqual([0, 6]);
  expect(replies.at(-1)).toMatch(/[가-힣]/);
  // The second pause was left unconfirmed, and another session cannot confirm it.
  await bench.run('chat', {}, 'yes');
  expect(agent.submitted).toMatchObject([{ person: { id: 'token:local' }, command: { type: 'pause' } }]);
});

test('fails without a running agent', async () => {
  expect(await bench.run('chat', {}, 'status')).toMatchObject({ exitCode: 1, stdout: '' });
});
