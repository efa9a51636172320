import { afterAll, beforeAll, expect, test } from 'vitest';
import type { ActionName } from '../../model/actions.ts';
import { type SecurityHosts, startSecurityHosts, testPassword } from './fixture/security-hosts.ts';
import { until } from './fixture/until.ts';

let site: SecurityHosts;
beforeAll(async () => {
  site = await startSecurityHosts('hs-contain', '172.29.121', { journal: true, cpu: true, egress: true }, '10m');
}, 600_000);
afterAll(() => site?.down(), 120_000);

async function approve(action: ActionName, about: string): Promise<void> {
  const { agent } = site;
  const isIt = (id: string) =>
    agent
      .records('plan')
      .some(
        ({ decisionId, steps }) =>
          decisionId === id &&
          steps.some((step) => step.action.name === action && JSON.stringify(step.action).includes(about)),
      );
  const isApproved = async () => {
    const last = agent.records('approval').findLast(({ id }) => isIt(id));
    return (
      last?.state === 'requested' &&
      (await agent.cli('approve', last.id, '--confirm', last.id, '--plan', last.planHash)).code === 0
    );
  };
  await until(`${action} is approved`, 90_000, isApproved, agent.timeline);
}

/** Lifts a containment as an operator would: by proposing a plan in the incident that stays open for it. */
async function lift(resource: string, action: ActionName, host: string, subject: string): Promise<void> {
  const { agent, untilDone } = site;
  const { id } = await agent.untilRecord('incident', 60_000, ({ entity }) => entity.id === resource);
  const proposed = await agent.cli('plan', 'propose', id, '--step', `${action}:${host}:${subject}`);
  expect(proposed.stdout).toContain('"ask"');
  await approve(action, subject);
  await untilDone(action, 90_000, subject);
}

/** Runs the forced command as sshd would run it for the agent. */
const command = (request: string, from = '192.0.2.7') =>
  site.hosts.exec(
    2,
    `SUDO_UID=$(id -u homeostat) SSH_CONNECTION='${from} 1 192.0.2.8 22' homeostat-command '${request}' 2>&1 | tr '\\n' ' '`,
  );

test.concurrent('a login after password guessing pages on-call, and the address is blocked, the account locked and the miner throttled; lock and throttle can be undone', async () => {
  const { hosts, agent, stranger, logIn, blocked, untilDone } = site;
  const shadow = () => hosts.exec(1, 'grep ^ann: /etc/shadow');
  await hosts.exec(1, 'chage -E 2099-01-01 ann');
  const before = await shadow();
  // Suspend the agent meanwhile, or it could block the address before the successful login.
  agent.signal('SIGSTOP');
  for (let attempt = 0; attempt < 8; attempt += 1) await logIn(stranger(1), 1, 'ann', 'wrong');
  expect(await logIn(stranger(1), 1, 'ann', testPassword).finally(() => agent.signal('SIGCONT'))).toBe(true);
  const { incidentId } = await untilDone('traffic.block-address', 90_000, stranger(1));
  expect(await blocked(1)).toEqual([stranger(1)]);
  const pages = () => JSON.stringify([...agent.records('call'), ...agent.records('notification')]);
  await until('the page', 30_000, () => pages().includes(incidentId), agent.timeline);

  expect(await shadow()).toBe(before);
  await approve('account.lock', '"ann"');
  await untilDone('account.lock', 90_000, '"ann"');
  expect([await logIn(stranger(2), 1, 'ann', null), await logIn(stranger(2), 1, 'ann', testPassword)]).toEqual([
    false,
    false,
  ]);

  await hosts.exec(1, `systemd-run -u spin -p CPUQuota=45% sh -c 'while :; do :; done'`);
  const spin = () =>
    hosts.exec(
      1,
      'systemctl show --value -p MainPID spin; cat /sys/fs/cgroup/cpu/system.slice/spin.service/cpu.cfs_quota_us /sys/fs/cgroup/system.slice/spin.service/cpu.max 2>/dev/null | cut -d" " -f1',
    );
  const [pid] = (await spin()).split('\n');
  expect((await untilDone('instance.throttle', 180_000)).incidentId).toBe(incidentId);
  expect(await spin()).toBe(`${pid}\n5000`);

  await lift('lock/host-1/ann', 'account.unlock', 'host-1', 'ann');
  expect(await shadow()).toBe(before);
  expect(await logIn(stranger(2), 1, 'ann', null)).toBe(true);
  await hosts.exec(1, 'systemctl kill -s STOP spin');
  await lift('throttle/host-1/spin.service', 'instance.unthrottle', 'host-1', 'spin.service');
  expect(await spin()).toBe(`${pid}\n45000`);
}, 600_000);

test.concurrent('a new sudoer is locked; egress to a new destination is blocked, and again after a flush', async () => {
  const { hosts, agent, blocked, untilDone } = site;
  await hosts.exec(2, 'useradd -s /bin/sh eve; usermod -aG sudo eve');
  await approve('account.lock', '"eve"');
  await untilDone('account.lock', 90_000, '"eve"');
  expect(await hosts.exec(2, 'grep ^eve: /etc/shadow | cut -d: -f8')).toBe('1');
  await lift('lock/host-2/eve', 'account.unlock', 'host-2', 'eve');
  expect(await hosts.exec(2, 'grep ^eve: /etc/shadow | cut -d: -f2,8')).toBe('!:');

  // The detector has a baseline for the host by now, so this destination counts as new.
  // A private address is never blocked, so host 3 gets one from a documentation range.
  const sink = '203.0.113.4';
  await hosts.exec(3, `ip address add ${sink}/32 dev eth0`);
  await hosts.exec(2, `ip route add ${sink}/32 dev eth0`);
  await site.transfer(2, sink);
  await approve('traffic.block-destination', sink);
  await untilDone('traffic.block-destination', 90_000, sink);
  expect(await blocked(2)).toEqual([sink]);
  await expect(hosts.exec(2, `timeout 3 busybox nc ${sink} 22 </dev/null | grep SSH`)).rejects.toThrow();

  await hosts.exec(2, 'nft flush ruleset');
  await approve('traffic.block-destination', sink);
  await until('it is blocked again', 90_000, async () => (await blocked(2)).includes(sink), agent.timeline, 1_000);
}, 600_000);

test('the forced command refuses to contain the agent, loopback, root and sshd, and can block IPv6 addresses', async () => {
  const addresses = ['192.0.2.7', '127.0.0.1', '::1', '::ffff:192.0.2.7', '192.0.2.0/24', site.hosts.address(2)];
  const others = [
    'block 0 192.0.2.9',
    'block 999999 192.0.2.9',
    'lock root',
    'lock homeostat',
    'throttle ssh.service 5',
  ];
  for (const request of [...addresses.map((one) => `block 60 ${one}`), ...others])
    expect(await command(request), request).toMatch(/refused.* 77$/);
  for (const spelling of ['2001:db8::7', '2001:0db8:0:0:0:0:0:07', '2001:db8:0::7'])
    expect(await command(`block 60 ${spelling}`, '2001:db8::7')).toContain('is the address of the agent');
  expect(await command('block 60 2001:db8::9 192.0.2.9')).toBe('done block 0');
  expect(await site.blocked(2)).toEqual(expect.arrayContaining(['2001:db8::9', '192.0.2.9']));
  expect(await command('unblock 2001:db8::9 192.0.2.9 192.0.2.10')).toBe('done unblock 0');
  expect((await site.blocked(2)).join()).not.toMatch(/2001|192/);
}, 120_000);

test('a flushed block that the agent does not reapply opens an incident', async () => {
  // Hold the host: the egress cause from an earlier test may still be active, and its next block would restore every
  // rule.
  expect(await site.agent.cli('pause', 'node/host-2', '--for', '10m', '--why', 'test')).toMatchObject({ code: 0 });
  await command('block 600 192.0.2.9');
  await site.hosts.exec(2, 'nft flush table inet homeostat');
  const lost = await site.agent.untilRecord(
    'diagnosis',
    90_000,
    ({ causes }) => `${causes[0]?.kind}` === 'containment-lost',
  );
  expect(lost.causes[0]!.entity.id).toBe('block/host-2');
}, 120_000);
