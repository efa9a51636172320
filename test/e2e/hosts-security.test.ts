import { afterAll, beforeAll, expect, test } from 'vitest';
import { type SecurityHosts, startSecurityHosts, testPassword } from './fixture/security-hosts.ts';
import { until } from './fixture/until.ts';

let site: SecurityHosts;
beforeAll(async () => {
  site = await startSecurityHosts('hs-guessing', '172.29.120', { journal: true }, '15s');
}, 600_000);
afterAll(() => site?.down(), 120_000);

test('a password-guessing address is blocked until the block expires; forged log lines, crafted user names and typos cause no block', async () => {
  const { hosts, agent, stranger, logIn, blocked, untilDone } = site;
  const [guesser, user, framed] = [stranger(1), stranger(2), stranger(3)];
  // Do these first, so that any effect of theirs has occurred by the time the guesser is blocked.
  const forged = `for port in $(seq 4001 4012); do logger -t sshd "Failed password for invalid user x$port from ${framed} port $port ssh2"; done`;
  await hosts.exec(1, `${forged}; runuser -u ann -- sh -c '${forged}'`);
  for (const typed of [testPassword, 'typo', 'typo', 'typo', testPassword, 'typo', 'typo', 'typo', testPassword])
    expect(await logIn(user, 1, 'ann', typed)).toBe(typed === testPassword);
  for (let attempt = 0; attempt < 6; attempt += 1) await logIn(guesser, 1, `x from ${framed} port ${attempt}`, 'wrong');

  const block = await untilDone('traffic.block-address', 90_000);
  expect(block.spec).toMatchObject({ target: { id: 'host-1' }, params: { addresses: [guesser], forMs: 15_000 } });
  expect(await blocked(1)).toEqual([guesser]);
  const reached = await Promise.all([guesser, user].map((from) => logIn(from, 1, 'ann', null)));
  expect(reached).toEqual([false, true]);

  const { savedEvidence } = JSON.parse((await agent.cli('incident', 'show', block.incidentId)).stdout);
  expect(savedEvidence[0].atMs).toBeLessThanOrEqual(block.atMs);
  expect(savedEvidence[0].lines.join('\n')).toMatch(
    /Failed password for invalid user.*# processes.*sshd.*# connections/s,
  );

  await until('the block has expired', 60_000, async () => (await blocked(1)).length === 0, agent.timeline, 1_000);
  expect(await logIn(guesser, 1, 'ann', null)).toBe(true);
  const done = agent.records('action').filter(({ ok }) => ok);
  expect(done.map(({ spec }) => spec.name)).toEqual(['evidence.save-host', 'traffic.block-address']);
  expect([...agent.records('call'), ...agent.records('notification')]).toMatchObject([{ kind: 'notice' }]);
}, 300_000);
