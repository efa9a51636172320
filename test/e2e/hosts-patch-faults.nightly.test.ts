import { afterAll, beforeAll, expect, test } from 'vitest';
import { type AgentProcess, startAgent } from './fixture/agent.ts';
import { type ExampleHosts, startHosts } from './fixture/hosts.ts';
import { until } from './fixture/until.ts';
import { holdDpkgLockScript, publishDebs, slowPostinst } from './hosts-patches/repository.ts';
import {
  actionResultsJson,
  installedVersions,
  startRollout,
  untilRolloutEnded,
  untilUpdatePending,
} from './hosts-patches/rollout.ts';

/*
 * Injects faults during a patch rollout by the full agent. Each test publishes the next version of the package `tool`.
 */

let hosts: ExampleHosts;
let agent: AgentProcess;
let version = 0;
const onAll = (script: string) => Promise.all([1, 2, 3].map((host) => hosts.exec(host, script)));
const publish = () =>
  publishDebs(hosts, [{ name: 'tool', version: `${++version}`, files: { 'DEBIAN/postinst': slowPostinst } }]);

beforeAll(async () => {
  hosts = await startHosts({ name: 'e2e-patch-faults', subnet: '172.29.113' });
  hosts.configure((settings) => {
    settings.packages = { install: true, lockTimeout: '2s' };
  });
  await hosts.setUp();
  hosts.site.changePolicy((policy) => {
    Object.assign(policy, { patching: { minAge: '0s', soak: '1s', retries: 1, retryAfter: '5s', failureBudget: 0 } });
    policy.limits.changeBudget = { perTarget: '60 per 30m', perCluster: '200 per 1h' };
  });
  await publish();
  await onAll('NEEDRESTART_SUSPEND=1 apt-get -qy install tool');
  agent = await startAgent(hosts.site);
  await agent.untilReady();
}, 600_000);
afterAll(async () => {
  await agent?.stop();
  await hosts?.down();
});

async function prepare(script: string): Promise<void> {
  await publish();
  await onAll(`rm -f /run/installing; : >/var/lib/installs`);
  await untilUpdatePending(agent, 'tool', `${version}`);
  await onAll(script);
}

/** @returns the host on which dpkg is blocked mid-installation */
const untilInstalling = () =>
  until(
    'dpkg runs',
    120_000,
    async () => (await onAll('ls /run')).findIndex((one) => one.includes('installing')) + 1 || null,
    agent.timeline,
    2_000,
  );

async function expectInstalledOnce(id: string): Promise<void> {
  const { state, why } = await untilRolloutEnded(agent, id);
  expect(state, why).toBe('succeeded');
  expect(await installedVersions(hosts, 'tool')).toEqual([1, 2, 3].map(() => `${version}`));
  expect(await onAll('cat /var/lib/installs')).toEqual(['tool', 'tool', 'tool']);
}

test('after kill -9 during an installation the next agent finishes the rollout, and installs nothing twice', async () => {
  await prepare('touch /run/slow');
  const id = await startRollout(agent);
  await untilInstalling();
  await agent.kill();
  await onAll('rm /run/slow');
  agent = await startAgent(hosts.site);
  await expectInstalledOnce(id);
});

test('an installation outlives a lost connection, and its result is read back', async () => {
  await prepare('touch /run/slow');
  const id = await startRollout(agent);
  const host = await untilInstalling();
  await hosts.exec(
    host,
    "nft 'add table inet cut; add chain inet cut in { type filter hook input priority 0; }; add rule inet cut in tcp dport 22 reject with tcp reset'",
  );
  // The rule resets the connection at the agent's next packet. Until then, the host's answer would still arrive.
  await agent.untilRecord(
    'action',
    60_000,
    ({ spec, state, detail }) => spec.name === 'node.patch' && state === 'unknown' && detail !== null,
  );
  await onAll('rm /run/slow');
  await until(
    'dpkg ends',
    60_000,
    async () => (await hosts.exec(host, 'systemctl list-units -q "homeostat-packages-*"')) === '',
    agent.timeline,
    2_000,
  );
  await hosts.exec(host, 'nft delete table inet cut');
  await expectInstalledOnce(id);
});

test.each([
  ['a held dpkg lock', holdDpkgLockScript, 'systemctl stop lock', 'holds /var/lib/dpkg/lock-frontend'],
  ['a dead mirror', 'mount -t tmpfs none /repo', 'umount /repo', 'Failed to fetch'],
])('%s ends the rollout with its reason, and nothing is changed', async (_fault, inject, repair, reason) => {
  const before = await installedVersions(hosts, 'tool');
  await prepare(inject);
  const rollout = await untilRolloutEnded(agent, await startRollout(agent));
  await onAll(repair);
  expect(rollout.state, rollout.why).toBe('stopped');
  expect(JSON.stringify(rollout)).toContain(reason);
  expect(actionResultsJson(agent, 'node.fetch-packages') + actionResultsJson(agent, 'node.patch')).toContain(
    'nothing was changed',
  );
  expect(await installedVersions(hosts, 'tool')).toEqual(before);
  expect(hosts.account().mostDown).toBe(0);
});
