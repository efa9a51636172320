import { execFile, execFileSync } from 'node:child_process';
import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, onTestFailed, onTestFinished, test } from 'vitest';
import type { IntegrationContext } from '../../agent/integration.ts';
import type { ActionCall, Actuator, EngineActionResponse } from '../../agent/ports.ts';
import { pathResolverFor } from '../../config/resolve-path.ts';
import { hostsActuator } from '../../engines/hosts/actuator.ts';
import { openHostsEngine } from '../../engines/hosts/engine.ts';
import { hostsIntegration } from '../../engines/hosts/integration.ts';
import { canRun } from '../servers/availability.ts';
import { type AgentProcess, openSite, startAgent } from './fixture/agent.ts';
import { docker } from './fixture/docker.ts';
import { type ExampleHosts, startHosts } from './fixture/hosts.ts';
import { until } from './fixture/until.ts';

/**
 * Installs a unit template that runs while /run/broken-INSTANCE is absent and exits with 143 on SIGTERM, like a JVM.
 * The instance `loop` has no start limit.
 */
const addTemplate = `cat >/etc/systemd/system/job@.service <<'END'
[Service]
ExecStart=/bin/sh -c 'test ! -e /run/broken-%i || exit 3; trap "exit 143" TERM; sleep 1d & wait'
Restart=on-failure
END
mkdir /etc/systemd/system/job@loop.service.d
printf '[Unit]\\nStartLimitIntervalSec=0\\n[Service]\\nRestartSec=3\\n' >/etc/systemd/system/job@loop.service.d/loop.conf
systemctl daemon-reload; systemctl start job@limited job@stopped job@loop`;

describe.runIf(canRun('docker', 'hosts'))('systemd hosts over SSH', () => {
  let hosts: ExampleHosts;
  let agent: AgentProcess;

  beforeAll(async () => {
    hosts = await startHosts({ name: 'e2e-hosts', subnet: process.env.HOMEOSTAT_SUBNET ?? '172.28.140' });
    await hosts.exec(3, addTemplate);
    hosts.configure((settings) => {
      settings.interval = '2s';
      (settings.units as unknown[]).push({ name: 'job@*', hosts: ['host-3'], role: 'storage', actions: ['restart'] });
    });
    hosts.site.changePolicy(({ limits }) => {
      Object.assign(limits, {
        targetsAtOnce: 5,
        keepHealthy: { worker: 1, storage: 0 },
        storm: { unhealthyOver: '100%', atLeast: 10 },
      });
    });
  }, 600_000);

  afterEach(() => onTestFailed(() => console.error(agent?.timeline())));

  afterAll(async () => {
    await agent?.stop();
    await hosts?.down();
  });

  const actionsOn = (id: string) =>
    agent.records('action').filter(({ spec, state }) => spec.target.id === id && state === 'intended');
  const show = (host: number, unit: string, property: string) =>
    hosts.exec(host, `systemctl show -P ${property} ${unit}`);

  async function expectOneRestart(id: string): Promise<void> {
    const { decisionId } = await until(`an action on ${id}`, 120_000, () => actionsOn(id)[0] ?? null);
    const outcome = await agent.untilRecord('outcome', 120_000, (found) => found.decisionId === decisionId);
    expect(outcome).toMatchObject({ result: 'succeeded' });
    expect(actionsOn(id).map(({ spec }) => spec.name)).toEqual(['instance.restart']);
  }

  test('doctor reports an outdated forced command, a missing one and a changed host key', async () => {
    const knownHosts = join(hosts.folder, 'known_hosts');
    const known = readFileSync(knownHosts, 'utf8');
    const otherKey = readFileSync(join(hosts.folder, 'key.pub'), 'utf8').trim();
    writeFileSync(knownHosts, known.replace(/ .*/, ` ${otherKey}`));
    await hosts.exec(2, 'rm /usr/local/sbin/homeostat-command');
    const { stdout } = await hosts.site.cli('doctor');
    writeFileSync(knownHosts, known);
    await hosts.setUp();
    expect(stdout).toContain('host-1: its host key has changed');
    expect(stdout).toContain('host-2: the forced command did not run');
    expect(stdout).toContain('host-3: its forced command is outdated');
  });

  test('the forced command refuses every request that is not configured', async () => {
    const options = [
      '-F',
      'none',
      '-i',
      join(hosts.folder, 'key'),
      '-o',
      `UserKnownHostsFile=${hosts.folder}/known_hosts`,
    ];
    const exitCodeOf = (request: string) =>
      new Promise((resolve) => {
        const args = [...options, '-nT', `homeostat@${hosts.address(3)}`, ...(request === '' ? [] : [request])];
        execFile('ssh', args, (error) => resolve(error?.code ?? 0));
      });
    const run = await show(3, 'shop', 'InvocationID');
    const refused = [
      ...['', 'id', 'stop ssh.service', 'stop shop.service ssh.service', 'stop shop.service; id', 'stop $(id)'],
      ...['stop job@limited.service', 'restart job@*.service none', `restart shop.service ${'0'.repeat(32)}`],
      `reboot ${'0'.repeat(36)}`,
    ];
    for (const request of refused) expect(await exitCodeOf(request), request).toBe(77);
    expect(await exitCodeOf('start shop.service')).toBe(0);
    expect(await show(3, 'shop', 'InvocationID')).toBe(run);
  });

  test('through an inventory and a jump host, a restart and a reboot happen once and are read back', async () => {
    const adminKey = `${hosts.folder}/admin`;
    execFileSync('ssh-keygen', ['-q', '-t', 'ed25519', '-N', '', '-f', adminKey]);
    await hosts.exec(
      1,
      `mkdir -p /root/.ssh; echo '${readFileSync(`${adminKey}.pub`, 'utf8').trim()}' >/root/.ssh/authorized_keys`,
    );
    const jump = `Host jump\n HostName ${hosts.address(1)}\n User root\n IdentityFile ${adminKey}`;
    writeFileSync(`${hosts.folder}/ssh_config`, `UserKnownHostsFile ${hosts.folder}/known_hosts\n${jump}\n`);
    const variables = `ansible_host=${hosts.address(2)} ansible_user=homeostat ansible_ssh_private_key_file=key`;
    writeFileSync(`${hosts.folder}/inventory`, `[web]\nb ${variables} ansible_ssh_common_args='-J jump'\n`);
    const settings = hostsIntegration.settings.parse({
      inventory: 'inventory',
      sshConfig: 'ssh_config',
      reboot: true,
      units: ['shop'],
    });
    const context = {
      clock: { nowMs: Date.now },
      pathOf: pathResolverFor(hosts.folder),
      kept: { read: () => null, write: () => {} },
    };
    // Opens a new engine for each call, as after an agent crash.
    const ask = async (use: (actuator: Actuator, done: (answer: EngineActionResponse) => void) => void) => {
      const engine = await openHostsEngine(settings, context as unknown as IntegrationContext);
      return (
        await new Promise<EngineActionResponse>((done) => use(hostsActuator(engine.features), done)).finally(
          engine.close,
        )
      ).status;
    };
    const callOf = (name: string, kind: string, id: string, startedAtMs?: number) =>
      ({
        actionId: 'D-1.1',
        spec: { name, target: { kind, id }, params: { graceMs: 0 } },
        startedAtMs,
        timeoutMs: 90_000,
      }) as unknown as ActionCall;
    const startedAtMs =
      1_000 * Number(await hosts.exec(2, 'date -d "$(systemctl show -P ExecMainStartTimestamp shop)" +%s'));
    const restart = callOf('instance.restart', 'instance', 'b/shop.service', startedAtMs);
    const longAgoMs = Date.now() - 120_000;
    expect(await ask((actuator, done) => actuator.readBack(restart, longAgoMs, done))).toBe('refused');
    expect(await ask((actuator, done) => actuator.apply(restart, done))).toBe('ok');
    const run = await show(2, 'shop', 'InvocationID');
    expect(await ask((actuator, done) => actuator.readBack(restart, longAgoMs, done))).toBe('ok');
    expect(await ask((actuator, done) => actuator.apply(restart, done))).toBe('ok');
    expect(await show(2, 'shop', 'InvocationID')).toBe(run);

    const bootId = () => hosts.exec(2, 'cat /proc/sys/kernel/random/boot_id');
    const [reboot, before, intendedAtMs] = [callOf('node.reboot', 'node', 'b'), await bootId(), Date.now()];
    expect(await ask((actuator, done) => actuator.readBack(reboot, intendedAtMs, done))).toBe('unknown');
    expect(await ask((actuator, done) => actuator.apply(reboot, done))).toBe('ok');
    expect(await bootId()).not.toBe(before);
    expect(await ask((actuator, done) => actuator.readBack(reboot, intendedAtMs, done))).toBe('ok');
  });

  test('a crashed, a hung and a start-limited unit each recover, and a stopped one stays stopped', async () => {
    await hosts.exec(1, "sed -i 's/^Restart=.*/Restart=no/' /lib/systemd/system/shop.service; systemctl daemon-reload");
    // A retry must find neither the first attempt's agent, nor its actions, nor its faults.
    await agent?.stop();
    for (const file of readdirSync(hosts.site.stateDir)) rmSync(join(hosts.site.stateDir, file), { recursive: true });
    await hosts.exec(1, 'systemctl start shop');
    await hosts.exec(2, 'systemctl start shop; systemctl kill -s CONT shop');
    await hosts.exec(3, 'systemctl reset-failed; systemctl start job@limited job@stopped');
    agent = await startAgent(openSite(hosts.site.config, hosts.site.stateDir, join(hosts.folder, 'policy.yaml')));
    await agent.untilReady();
    await hosts.exec(3, 'systemctl stop job@stopped');
    await hosts.exec(1, 'systemctl kill -s KILL shop');
    await hosts.exec(2, 'systemctl kill -s STOP shop');
    await hosts.exec(
      3,
      `touch /run/broken-limited; kill -9 $(systemctl show -P MainPID job@limited)
      until systemctl -q is-failed job@limited; do sleep 0.2; done; rm /run/broken-limited`,
    );
    await Promise.all(
      ['host-1/shop.service', 'host-2/shop.service', 'host-3/job@limited.service'].map(expectOneRestart),
    );
    for (const host of [1, 2])
      expect(await hosts.exec(host, 'busybox wget -qO- http://127.0.0.1:8080/')).toBe('shop 1.0');
    expect(await show(3, 'job@limited', 'ActiveState')).toBe('active');
    expect(await show(3, 'job@stopped', 'ActiveState')).toBe('failed');
    expect(actionsOn('host-3/job@stopped.service')).toEqual([]);
  });

  test('a paused host is reported unreachable and left alone, while a crash loop on another host is remediated', async () => {
    agent ??= await startAgent(hosts.site);
    await agent.untilReady();
    const before = actionsOn('host-1/shop.service').length;
    docker('pause', hosts.container(1));
    onTestFinished(() => void docker('unpause', hosts.container(1)));
    // After the third failure systemd waits an hour.
    await hosts.exec(
      3,
      `touch /run/broken-loop; kill -9 $(systemctl show -P MainPID job@loop)
      until [ $(systemctl show -P NRestarts job@loop) -ge 3 ]; do sleep 0.2; done
      echo RestartSec=1h >>/etc/systemd/system/job@loop.service.d/loop.conf; systemctl daemon-reload
      until [ $(systemctl show -P SubState job@loop) = auto-restart ]; do sleep 0.2; done; rm /run/broken-loop`,
    );
    await until('host-1 is reported', 120_000, () =>
      JSON.stringify(agent.records('diagnosis')).includes('host-unreachable'),
    );
    await until('job@loop runs', 120_000, async () => (await show(3, 'job@loop', 'ActiveState')) === 'active');
    expect(actionsOn('host-3/job@loop.service')).toHaveLength(1);
    expect(JSON.stringify(agent.records('diagnosis'))).not.toContain('node-crash');
    expect(actionsOn('host-1/shop.service')).toHaveLength(before);
    expect(JSON.stringify(agent.records('plan'))).not.toContain('node.reboot');
  });
});
