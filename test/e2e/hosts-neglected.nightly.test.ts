import { execFileSync } from 'node:child_process';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { type AgentProcess, startAgent } from './fixture/agent.ts';
import { type ExampleHosts, startHosts } from './fixture/hosts.ts';
import { until } from './fixture/until.ts';
import { relayDebianMirror } from './hosts-patches/debian-mirror.ts';
import { directHostsEngine, packageCall } from './hosts-patches/direct-engine.ts';
import { startRollout, untilRolloutEnded } from './hosts-patches/rollout.ts';

/*
 * Debian 12 and 13 without any security update since their last point release. The mirror of host-1 has none of the
 * installed versions, as after a long neglect. Each test continues from the one before.
 */

const subnet = '172.28.207';
let hosts: ExampleHosts;
let agent: AgentProcess | undefined;
let mirror: Awaited<ReturnType<typeof relayDebianMirror>>;
let before: string;
let rollback: string[];

const linesOf = async (host: number, script: string) => (await hosts.exec(host, script)).split('\n').filter(Boolean);
const pendingOn = (host: number) => linesOf(host, "apt-get -s dist-upgrade | sed -n '/^Inst [^ ]* \\[/p'");
/** Versions, and the type, mode, owner, link target and content of the programs and libraries. */
const fingerprint = () =>
  hosts.exec(
    1,
    `dpkg-query -W; dpkg --audit; cd /usr; find bin sbin lib -printf '%p %M %u %g %l\\n' | sort | md5sum
    find bin sbin lib -type f -print0 | sort -z | xargs -0 md5sum | md5sum`,
  );
const addSource = (host: number, source: string) =>
  hosts.exec(host, `echo 'deb ${mirror.url}${source} main' >>/etc/apt/sources.list; apt-get -qq --error-on=any update`);

beforeAll(async () => {
  hosts = await startHosts({ name: 'e2e-neglected', subnet, debian: [12, 13] });
  mirror = await relayDebianMirror(`${subnet}.1`);
  // This machine's apt knows whether its mirror is a snapshot.
  const expiry = execFileSync('apt-config', ['dump', 'Acquire::Check-Valid-Until'], { encoding: 'utf8' });
  for (const host of [1, 2]) await hosts.exec(host, `echo '${expiry}' >/etc/apt/apt.conf.d/mirror`);
  await addSource(1, '-security bookworm-security');
  await addSource(2, '-security trixie-security');
  await addSource(2, ' trixie');
  hosts.configure((settings) => delete settings.reboot);
  // The defaults, except for the two waiting times.
  hosts.site.changePolicy((policy) => Object.assign(policy, { patching: { minAge: '0s', soak: '10s' } }));
  await hosts.setUp();
  before = await fingerprint();
  rollback = (await directHostsEngine(hosts).packages()).updates.map(
    (one) => `${one.package}=${one.candidate}=${one.installed}`,
  );
}, 900_000);
afterAll(async () => {
  await agent?.stop();
  mirror?.close();
  await hosts?.down();
});

test('one rollout patches them, and every stale service is reported', { retry: 0, timeout: 1_200_000 }, async () => {
  const { site } = hosts;
  const pending = [await pendingOn(1), await pendingOn(2)];
  expect(pending[0]).not.toEqual([]);
  agent = await startAgent(site);
  await agent.untilReady();
  const isListed = async () =>
    JSON.parse((await site.cli('patch', 'ls', '--cached')).stdout || '{}').patches?.length === pending.flat().length;
  await until('the updates are listed', 180_000, isListed, site.timeline, 4_000);

  const rollout = await untilRolloutEnded(site, await startRollout(site), 900_000);
  await agent.stop();

  expect(rollout.state, JSON.stringify(rollout)).toBe('succeeded');
  for (const host of [1, 2]) {
    expect(await pendingOn(host)).toEqual([]);
    const stale = await linesOf(host, "needrestart -b -r l | sed -n 's/^NEEDRESTART-SVC: \\(.*\\.service\\)$/\\1/p'");
    const { staleUnits } = await directHostsEngine(hosts, host).packages();
    console.info(`host-${host}: ${pending[host - 1]!.length} updates; needrestart: ${stale}; reported: ${staleUnits}`);
    expect(staleUnits).toEqual(expect.arrayContaining(stale));
  }
});

test('the rebuilt packages restore the host as it was', { retry: 0, timeout: 600_000 }, async () => {
  expect(await fingerprint()).not.toBe(before);
  expect(await directHostsEngine(hosts).act(packageCall('node.patch', ...rollback))).toEqual({
    status: 'ok',
    detail: expect.any(String),
  });
  expect(await fingerprint()).toBe(before);
});

test('doctor warns of unattended-upgrades once it is on, and of the rollback that it undid', {
  retry: 0,
  timeout: 600_000,
}, async () => {
  const engine = directHostsEngine(hosts);
  await addSource(1, ' bookworm');
  await hosts.exec(
    1,
    `DEBIAN_FRONTEND=noninteractive NEEDRESTART_SUSPEND=1 apt-get -qy --no-install-recommends install unattended-upgrades
    sed -i /bookworm/d /etc/apt/sources.list; echo 'Unattended-Upgrade::Origins-Pattern { "l=Shop"; };' >/etc/apt/apt.conf.d/shop`,
  );
  await hosts.publish('good');
  for (const change of ['shop=1.0=1.1', 'shop=1.1=1.0'])
    expect(await engine.act(packageCall('node.patch', change))).toMatchObject({ status: 'ok' });
  expect((await engine.packages()).otherUpdaters).toEqual([]);

  await hosts.exec(
    1,
    'systemctl unmask apt-daily-upgrade.timer; systemctl enable apt-daily-upgrade.timer; unattended-upgrade',
  );

  const { stdout } = await hosts.site.cli('doctor');
  expect(stdout).toContain('systemctl disable --now apt-daily-upgrade.timer');
  expect(stdout).toContain('shop=1.1');
});
