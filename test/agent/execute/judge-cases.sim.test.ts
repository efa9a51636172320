import { expect, test } from 'vitest';
import { pairCases } from '../../../bench/decisions/pairs.ts';
import { drawJudgeCase } from '../../campaign/judge-cases.ts';
import { runJudgeRound } from '../../campaign/judge-round.ts';

/* Rare cases of the generated test of the judge, which the sample in CI would seldom draw. */

const plain = { model: 'none', twist: 'nothing' } as const;

test.each([
  ['within one incident', 152, 'a release takes no jobs'],
  ['after the first incident was closed', 3158, 'the only worker has stopped'],
  ['when only rates show it', 739, 'a release crashes'],
  ['after a restart of every replica', 1493, 'the workers hang'],
])('waiting jobs that begin to fail page in time %s', (_, seed, fault) => {
  expect(drawJudgeCase(seed)).toMatchObject({ fault, result: 'fails a third' });
  expect(runJudgeRound(seed, plain)).toMatchObject({ failures: [], hasActed: true });
});

test.each([
  ['fails', 48, 'a release fails every request'],
  ['has stalled', 85, 'a release takes no jobs'],
])('a restart of the agent does not put off the page for work that %s', (_, seed, fault) => {
  expect(drawJudgeCase(seed)).toMatchObject({ fault, twist: 'the agent restarts' });
  expect(runJudgeRound(seed).failures).toEqual([]);
});

test.each([
  ['changes nothing', 154],
  ['fails a third', 229],
])('an approved rollback that %s does not put off the first page', (result, seed) => {
  expect(drawJudgeCase(seed)).toMatchObject({ fault: 'a release crashes', action: 'approved', result });
  expect(runJudgeRound(seed)).toMatchObject({ failures: [], hasActed: true });
});

const fault = 'the broker stalls after a harmless release';

test.each([
  ['counts', 3683],
  ['rates', 900],
])("a rollback that fails every request after a broker's outage is taken back, by %s", (telemetry, seed) => {
  expect(drawJudgeCase(seed)).toMatchObject({ fault, telemetry, result: 'fails all' });
  expect(runJudgeRound(seed, plain)).toMatchObject({ failures: [], hasLostWork: true });
});

test("a rollback just after a broker's outage is not counted as the repair", () => {
  expect(drawJudgeCase(1965)).toMatchObject({ fault, result: 'does what it should' });
  expect(runJudgeRound(1965, plain)).toMatchObject({ failures: [], hasActed: true, isRepaired: false });
});

test.each([
  [
    'an unattended undo that is taken back pages at once',
    'autonomous/slow-api/before-frozen-redis',
    /(\d+)s paged/,
    125,
  ],
  ['a second fault pages after the first has ended', 'ask/failing-workers/before-slow-dependency', /(\d+)s paged/, 200],
  ['a later fault ends a verification', 'ask/failing-workers/before-frozen-database', /inconclusive (\d+)s/, 200],
])('%s', { timeout: 120_000 }, async (_, name, row, withinS) => {
  const rows = await pairCases()
    .find((pair) => pair.name === `pair/${name}`)
    ?.play();
  expect(Number(row.exec(rows?.join('\n') ?? '')?.[1])).toBeLessThanOrEqual(withinS);
});
