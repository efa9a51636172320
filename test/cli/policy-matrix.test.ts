import { readFileSync } from 'node:fs';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { runReadOnlyChatCommand } from '../../chatops/chat-commands.ts';
import { messagePlainText } from '../../chatops/message.ts';
import type { PolicyMatrixView } from '../../views/policy-matrix.ts';
import { fakeAgent } from '../api/fixture.ts';
import { startTestSite, type TestSite } from '../web/site.ts';
import { createCliTestBench } from './fixture.ts';

const policy = readFileSync('sim/policy.yaml', 'utf8');
const bench = createCliTestBench();
let site: TestSite;
const live = (line: string) => bench.run(`policy ${line} --config live.yaml`);
const json = async (line: string) => JSON.parse((await live(`${line} -o json`)).stdout);

beforeAll(async () => {
  site = await startTestSite({ amend: () => policy, mode: 'autonomous' });
  bench.write('policy.yaml', policy);
  bench.write('new.yaml', policy.replace('id: wide\n    effect: ask', 'id: wide\n    effect: auto'));
  bench.write(
    'live.yaml',
    `{ version: 1, cluster: { id: lab }, stateDir: ${site.folder}, integrations: [{ kind: sim }], api: { port: ${new URL(site.url).port} } }`,
  );
});
afterAll(() => Promise.all([site[Symbol.asyncDispose](), bench.remove()]));

test('shows the live cluster, and what a file would change on it', async () => {
  const { cells }: PolicyMatrixView = await json('matrix worker');
  expect(cells[0]).toMatchObject({
    target: 'worker',
    action: 'instance.restart',
    effect: 'auto',
    rule: 'restart-replaceable',
    was: null,
  });
  expect((await json('matrix pause-consumer --policy new.yaml')).cells).toMatchObject([
    { target: 'queue/orders', effect: 'auto', was: 'ask' },
  ]);
  expect((await live('matrix --policy new.yaml -o markdown')).stdout).toContain('| `queue/orders` | ask -> AUTO');
  expect((await live('matrix nothing')).exitCode).toBe(3);
  expect((await live('lint -o markdown')).exitCode).toBe(2);
  expect((await site.asToken('/v1/policy/compare', { policy: 'rules: 1' })).status).toBe(422);
});

test.each(['', '--base policy.yaml --config live.yaml'])('compares files without an agent: %s', async (more) => {
  const { stdout } = await bench.run(`policy matrix --policy new.yaml -o json ${more}`);
  expect(JSON.parse(stdout)).toMatchObject({ cluster: null, settings: [{ key: 'rules.wide.effect' }] });
});

test('explains on the live cluster, unless the question needs a simulated one', async () => {
  expect(await json('explain instance.restart worker')).toMatchObject({ live: true, effect: 'auto' });
  expect(await json('explain instance.restart gateway-1')).toMatchObject({ live: true, rule: 'limits.keepHealthy' });
  expect(await json('explain instance.restart gateway-1 --simulated')).toMatchObject({ effect: 'auto' });
  expect(await json('explain workload.scale worker --set plan.to=30')).toMatchObject({ live: true, rule: 'default' });
  expect(await json('explain instance.restart broker-1 --set target.healthy=false')).toMatchObject({
    live: false,
    rule: 'restart-dead-broker',
  });
  expect(await json('explain instance.restart worker-99')).not.toHaveProperty('live');
  expect((await live('explain instance.restart worker-1 --set plan.too=1')).exitCode).toBe(2);
});

test('the rule that explain prints can be pasted', async () => {
  const question = 'explain workload.scale worker --set plan.to=30';
  const [line] = /^ {2}- \{.*$/m.exec((await live(question)).stdout)!;
  bench.write('pasted.yaml', policy.replace('\nrules:\n', `\nrules:\n${line}\n`));
  expect(await json(`${question} --policy pasted.yaml`)).toMatchObject({ effect: 'ask' });
  expect(await json('explain workload.scale worker --policy pasted.yaml')).toMatchObject({ effect: 'auto' });
});

test('the web UI and chat show the matrix', async () => {
  const page = await (await fetch(`${site.url}/policy?q=broker`)).text();
  expect([page.includes('restart-dead-broker'), page.includes('restart-replaceable')]).toEqual([true, false]);
  expect(messagePlainText(runReadOnlyChatCommand(fakeAgent(), 'policy', 'instance.restart', 0))).toContain(
    'instance.restart: auto by any',
  );
});
