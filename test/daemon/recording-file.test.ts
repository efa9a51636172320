import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';
import { afterAll, expect, test } from 'vitest';
import { packageRoot } from '../../config/package-root.ts';
import { labelDigestOf } from '../../daemon/replay/read-labels.ts';
import { openRecording } from '../../daemon/replay/recording-file.ts';
import { createCliTestBench } from '../cli/fixture.ts';

const bench = createCliTestBench();
rmSync(join(bench.folder, 'homeostat.yaml'));
afterAll(() => bench.remove());

const whole = String(gunzipSync(readFileSync(join(packageRoot(), 'examples/recordings/bad-setting.jsonl.gz'))));
const [head = '', ...lines] = whole.trimEnd().split('\n');
const file = join(bench.folder, 'edited');
const repeated = (text: string, times: number) =>
  Buffer.concat([gzipSync(`${head}\n`), ...Array(times).fill(gzipSync(text))]);

function replay(content: string | Buffer, flags = '') {
  writeFileSync(file, content);
  return bench.run(`replay --file edited ${flags}`.trim(), { XDG_CONFIG_HOME: bench.folder });
}

test.each([
  ['more than 1000000 lines', () => repeated('\n'.repeat(2 ** 20), 240)],
  ['line 2 is longer than 64 MiB', () => repeated(' '.repeat(2 ** 20), 1_000)],
  ['line 2 has more than 4000000 values', () => repeated('{},'.repeat(2 ** 20), 2)],
  ['more than 10000000 values', () => repeated(`${'{},'.repeat(2 ** 20)}\n`, 50)],
  ['part.recordedChanges', () => whole.replaceAll('"fields":', '"gone":')],
  ['is incomplete', () => whole.replaceAll('"exits":', '"gone":')],
  ['it has 10 of its', () => [head, ...lines.slice(0, 10)].join('\n')],
  ['not a recording', () => ''],
])('a recording is refused with "%s"', async (why, content) => {
  const { exitCode, stderr } = await replay(content());
  expect(stderr.replace(/\s+/g, ' ')).toContain(why);
  expect(exitCode).toBe(2);
});

test('a recording plays after an editor deleted a line, and tells of that and of a label that the policy misses', async () => {
  const edited = [
    JSON.stringify({ ...JSON.parse(head), omittedLabels: [labelDigestOf('tier')] }),
    ...lines.toSpliced(
      lines.findIndex((line) => line.includes('"part":')),
      1,
      '',
    ),
  ];
  const rules = [
    { id: 'gold', actions: ['*'], effect: 'deny', match: { labels: { tier: 'gold' } }, why: 'Too risky.' },
  ];
  bench.write('gold.yaml', JSON.stringify({ version: 1, name: 'gold', timezone: 'UTC', extends: 'ask@2', rules }));
  const { exitCode, stdout, stderr } = await replay(`\ufeff${edited.join('\r\n')}`, '--policy gold.yaml');
  expect(exitCode, stderr).toBe(0);
  for (const text of ['CELERY_BROKER_URL', 'lacks 1 of its', 'label tier was not exported'])
    expect(stdout).toContain(text);
});

test('the placement rules in a recording of 0.5.0 become lists again', async () => {
  const placement = '"placement":{"spread":[{"topologyKey":"zone","labels":{"0":{"key":"app"}}}]},';
  writeFileSync(file, whole.replace('"instances":[{', `$&${placement}`));
  const batches = await Array.fromAsync((await openRecording(file)).batches());
  expect(batches.some((batch) => JSON.stringify(batch).includes('"labels":[{"key":"app"}]'))).toBe(true);
});
