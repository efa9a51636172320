import { afterAll, beforeAll, expect, test } from 'vitest';
import { startPager } from '../servers/pager.ts';
import { type SecurityHosts, startSecurityHosts } from './fixture/security-hosts.ts';
import { until } from './fixture/until.ts';

const pager = await startPager();
afterAll(() => pager.close());

let site: SecurityHosts;
beforeAll(async () => {
  site = await startSecurityHosts('hs-owner', '172.28.210', { journal: true, egress: true }, '10m', {
    debian: [12, 13],
    async beforeAgent({ hosts, stranger, logIn }) {
      hosts.configure((_settings, config) => void Object.assign(config, { notify: { webhookUrl: pager.url } }));
      hosts.site.changePolicy(
        (policy) => void Object.assign(policy, { approval: { from: ['oncall'], ownUnblock: true } }),
      );
      expect([await logIn(stranger(1), 1, 'ann', null), await logIn(stranger(4), 2, 'ann', null)]).toEqual([
        true,
        true,
      ]);
    },
  });
}, 900_000);
afterAll(() => site?.down(), 120_000);

/** Five failures suffice, but journald cannot vouch for the line of a process that has exited meanwhile. */
async function failAsRoot(from: string, host: number): Promise<void> {
  for (let time = 0; time < 9; time += 1) expect(await site.logIn(from, host, 'root', null)).toBe(false);
}

test('bastions from before the start are spared; a stranger is blocked, with a notice, until it logs in with a known key', async () => {
  const { agent, stranger, logIn, blocked, untilDone } = site;
  for (const from of [1, 4, 2]) await failAsRoot(stranger(from), 2);
  const { decisionId } = await untilDone('traffic.block-address', 90_000);
  expect(await blocked(2)).toEqual([stranger(2)]);
  expect(agent.records('notification')[0]).toMatchObject({ kind: 'notice', note: { decisionId } });
  expect((await agent.cli('why', decisionId)).stdout).toContain(stranger(2));
  expect(await logIn(stranger(2), 1, 'ann', null)).toBe(true);
  await untilDone('traffic.unblock-address', 90_000);
  expect(await logIn(stranger(2), 2, 'ann', null)).toBe(true);
}, 300_000);

test('the only operator lifts a block alone', async () => {
  const { agent, stranger, blocked, untilDone } = site;
  await failAsRoot(stranger(3), 1);
  await untilDone('traffic.block-address', 90_000, stranger(3));
  await agent.cli('plan', 'propose', '--step', `traffic.unblock-address:host-1:${stranger(3)}`);
  const { id, planHash } = await agent.untilRecord('approval', 30_000, ({ state }) => state === 'requested');
  expect(await agent.cli('approve', id, '--confirm', id, '--plan', planHash)).toMatchObject({ code: 0 });
  await untilDone('traffic.unblock-address', 120_000, stranger(3));
  expect(await blocked(1)).toEqual([]);
}, 300_000);

test('a first transfer to a private address pages, and is not blocked', async () => {
  const { agent, stranger, blocked, transfer } = site;
  await transfer(1, stranger(4));
  const { incidentId } = await agent.untilRecord(
    'diagnosis',
    90_000,
    ({ causes }) => `${causes[0]?.kind}` === 'unusual-egress',
  );
  const isPaged = () => agent.records('call').some((one) => one.incidentId === incidentId);
  await until('the page', 90_000, isPaged, agent.timeline);
  expect(await blocked(1)).toEqual([]);
}, 300_000);

test.each([1, 2])(
  'the evidence of host %i has no arguments, and no journal of another unit',
  async (host) => {
    const run = (script: string) => site.hosts.exec(host, script);
    await run(`systemd-run -u other sh -c 'sleep 600; : hunter2'; sudo X=hunter2 true hunter2 $(seq 400) hunter2`);
    const evidence = await run(`homeostat-command 'evidence shop.service'`);
    expect(evidence).toMatch(/COMMAND=\S*true.*# journal of shop.service.*other.service sh/s);
    expect(evidence).not.toContain('hunter2');
    expect(await run(`homeostat-command 'evidence other.service' || :`)).toMatch(/done evidence 77$/);
  },
  60_000,
);
