import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { parse } from 'yaml';
import { playbookNewCommand } from '../../cli/commands/playbook/new.ts';
import { shippedPlaybooks } from '../../tools/reference/playbooks-page.ts';
import { createCliTestBench } from './fixture.ts';
import { createTestIo } from './io-fixture.ts';

const bench = createCliTestBench();
afterAll(() => bench.remove());

test('asks four questions, and repeats each until the answer is valid', async () => {
  const answers = [
    'memory-lek',
    'memory-leak',
    '9',
    'restart-leaking-worker',
    'node.redy(target)',
    '!instance.leads(target)',
    '../up',
    '',
  ];
  const logged: string[] = [];
  const ask = async () => answers.shift() ?? expect.unreachable();
  await playbookNewCommand({ ...createTestIo(bench.folder, []), ask, log: (text) => void logged.push(text) }, [], {});
  expect(logged.join('\n')).toMatch(
    /1\/4.*mean memory-leak.*2\/4.*those listed.*3\/4.*mean node.ready.*4\/4.*not a lower-case name/s,
  );
  expect(parse(readFileSync(join(bench.folder, 'playbooks/on-memory-leak/playbook.yaml'), 'utf8'))).toMatchObject({
    trigger: { causes: ['memory-leak'] },
    checks: expect.arrayContaining(['!entity.held(target)', '!instance.leads(target)']),
  });
});

test('the generated playbook passes lint, whichever built-in playbook it is based on', async () => {
  const all = shippedPlaybooks();
  for (const { name, trigger } of all)
    await bench.run(
      `playbook new all --cause ${trigger.causes[0] ?? 'reference-missing'} --like ${name} --when true --name my-${name}`,
    );
  expect(JSON.parse((await bench.run('playbook lint all -o json')).stdout).playbooks).toHaveLength(all.length);
});

test('in a script, reports missing options and never overwrites a playbook', async () => {
  expect(await bench.run('playbook new own --cause hot-key')).toMatchObject({
    exitCode: 2,
    stderr: expect.stringMatching(/--like.*shed-hot-key/s),
  });
  expect(existsSync(join(bench.folder, 'own'))).toBe(false);
  expect((await bench.run('playbook new own --cause hot-key --like 1')).exitCode).toBe(0);
  expect((await bench.run('playbook new own --cause hot-key --like 2')).stderr).toContain('on-hot-key already');
});
