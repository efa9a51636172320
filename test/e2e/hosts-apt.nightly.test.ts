import { execFile } from 'node:child_process';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { type ExampleHosts, startHosts } from './fixture/hosts.ts';
import { until } from './fixture/until.ts';
import { directHostsEngine, packageCall } from './hosts-patches/direct-engine.ts';
import { type DebPackage, holdDpkgLockScript, publishDebs, slowPostinst } from './hosts-patches/repository.ts';

let hosts: ExampleHosts;
let engine: ReturnType<typeof directHostsEngine>;
const exec = (script: string) => hosts.exec(1, script);
const versions = (...names: string[]) => exec(`dpkg-query -W -f '\${Version} ' ${names.join(' ')}`);
const answer = (status: string, detail: string) => ({ status, detail: expect.stringContaining(detail) });

const app = (version: string, depends: string): DebPackage => ({
  name: 'app',
  version,
  control: [`Depends: ${depends}`],
  files: {
    'etc/edited.conf': version,
    'etc/plain.conf': version,
    'DEBIAN/conffiles': '/etc/edited.conf\n/etc/plain.conf',
  },
});
const tool = (version: string): DebPackage => ({
  name: 'tool',
  version,
  files: {
    'usr/bin/tool': `#!/bin/sh\n# ${version}\nsleep infinity`,
    'lib/systemd/system/tool.service': '[Service]\nExecStart=/usr/bin/tool',
    'DEBIAN/postinst': slowPostinst,
  },
});
const kernel = (version: string): DebPackage[] => [
  { name: `linux-image-${version}-amd64`, version, files: { [`boot/vmlinuz-${version}`]: '' } },
  { name: 'linux-image-amd64', version, control: [`Depends: linux-image-${version}-amd64`] },
];
const plain = (version: string) => ['pinned', 'gone', 'rival', 'mirrored'].map((name) => ({ name, version }));

beforeAll(async () => {
  hosts = await startHosts({ name: 'e2e-apt', subnet: '172.29.111' });
  hosts.configure((settings) => {
    Object.assign(settings, { units: ['shop', 'tool'], packages: { install: ['host-1'], lockTimeout: '1s' } });
  });
  await hosts.setUp();
  await publishDebs(
    hosts,
    [app('1', 'lib'), { name: 'lib', version: '1:1~a' }, tool('1'), ...kernel('1'), ...plain('1')],
    [1],
  );
  await exec(`apt-get -qy install app tool linux-image-amd64 pinned gone rival mirrored; apt-mark hold pinned; apt-get clean
    echo mine >/etc/edited.conf; systemctl start tool; rm /boot/vmlinuz-1 /var/lib/installs`);
  const rival = { name: 'rival', version: '2', control: ['Conflicts: shop'] };
  const newer = [app('2', 'lib (>= 1:2), extra'), { name: 'lib', version: '1:2' }, { name: 'extra', version: '1' }];
  rmSync(join(hosts.folder, 'repo/stable-security/gone_1_all.deb'));
  await publishDebs(hosts, [...newer, tool('2'), ...kernel('2'), ...plain('2'), rival], [1]);
  engine = directHostsEngine(hosts);
}, 600_000);
afterAll(() => hosts?.down());

test('updates are listed with their units; those that are held or would remove a package are marked', async () => {
  const { updates, isRebootDue, staleUnits, refreshError } = await engine.packages();
  expect({ isRebootDue, staleUnits, refreshError }).toEqual({ isRebootDue: false, staleUnits: [], refreshError: null });
  expect(Object.fromEntries(updates.map((one) => [one.package, one]))).toMatchObject({
    tool: { installed: '1', candidate: '2', units: ['tool.service'], security: true, held: false },
    'linux-image-amd64': { isKernel: true, needsReboot: true, held: false },
    pinned: { held: true },
    rival: { held: true },
  });
});

test.each([
  ['pinned=1=2', 'pinned is held'],
  ['gone=7=2', 'gone is at 1, neither 7 nor 2'],
  ['gone=1=9', "in none of the host's repositories"],
  ['rival=1=2', 'remove'],
  ['/tmp/x.deb=1=2', 'not NAME=FROM=TO'],
])('%s is refused', async (change, why) => {
  expect(await engine.act(packageCall('node.patch', change))).toEqual(answer('refused', why));
  expect(await versions('pinned', 'gone', 'rival', 'shop')).toBe('1 1 1 1.0');
});

test('a host that `install` does not select allows no command that changes packages', async () => {
  const request = "/usr/local/sbin/homeostat-command 'packages-start install k D-1.1 shop=1.0=1.1' 2>&1; echo $?";
  expect(await hosts.exec(2, request)).toBe('refused: packages-start is not allowed\n77');
});

test('a held package lock refuses the patch and names the lock holder', async () => {
  await exec(holdDpkgLockScript);
  const refused = await engine.act(packageCall('node.patch', 'gone=1=2'));
  await exec('systemctl stop lock');
  expect(refused).toEqual(answer('refused', 'another program holds the package lock (perl (pid'));
});

test('a fetch is refused without a mirror; a fetched patch and its rollback include dependencies', async () => {
  expect(await engine.act(packageCall('node.fetch-packages', 'app=1=2'))).toEqual(answer('ok', '3 packages fetched'));
  await exec('mount -t tmpfs none /repo');
  expect(await engine.act(packageCall('node.fetch-packages', 'mirrored=1=2'))).toEqual(
    answer('refused', 'mirror is unreachable'),
  );
  const { status, detail } = await engine.act(packageCall('node.patch', 'app=1=2'));
  expect([status, detail]).toEqual(['ok', expect.stringContaining('(lib 1:1~a -> 1:2)')]);
  expect(detail).toContain('replaced: /etc/plain.conf; local configuration kept: /etc/edited.conf');
  expect(await engine.act(packageCall('node.patch', 'app=2=1'))).toMatchObject({ status: 'ok' });
  expect(await versions('app', 'extra', 'lib')).toBe('1 1 1:1~a');
  expect(await exec('cat /etc/edited.conf; apt-mark showauto app lib extra')).toBe('mine\nextra\nlib');
  expect((await engine.packages(true)).refreshError).toContain('Failed to fetch');
  await exec('umount /repo');
  expect((await engine.packages(true)).refreshError).toBeNull();
});

test('a version that no repository has any more is rebuilt', async () => {
  expect(await engine.act(packageCall('node.fetch-packages', 'gone=1=2'))).toEqual(
    answer('ok', 'installed files: gone'),
  );
  expect((await engine.packages()).fetched).toContainEqual({ package: 'gone', version: '1' });
});

test('a job installs once however often it is sent, and the unit still running old code is reported as stale', async () => {
  const call = packageCall('node.patch', 'tool=1=2');
  expect(await engine.send(call, 0)).toEqual(answer('refused', 'has no package job'));
  await exec('touch /run/slow');
  expect(await engine.send(call)).toMatchObject({ status: 'unknown' });
  expect(await engine.send(packageCall('node.patch', 'gone=1=2'))).toEqual(answer('refused', 'is still running'));
  // As while systemd re-executes, `systemctl` gives no answer.
  const ask =
    'mount --bind /bin/false /bin/systemctl; /usr/local/sbin/homeostat-command "packages-job $(cat /var/lib/homeostat/packages/last) 0"';
  expect(await exec(`unshare -m sh -c '${ask}'`)).toContain('\trunning\t');
  await exec('rm /run/slow');
  expect([await engine.act(call), await engine.act(call)]).toMatchObject([{ status: 'ok' }, { status: 'ok' }]);
  expect(await exec('cat /var/lib/installs')).toBe('tool');
  expect(await engine.packages()).toMatchObject({ staleUnits: ['tool.service'], job: { actionId: call.actionId } });
  await exec('systemctl restart tool');
  expect((await engine.packages()).staleUnits).toEqual([]);
});

test('a kernel update installs under a new package name and makes a reboot due', async () => {
  expect(await engine.act(packageCall('node.patch', 'linux-image-amd64=1=2'))).toEqual(
    answer('ok', 'linux-image-2-amd64'),
  );
  expect((await engine.packages()).isRebootDue).toBe(true);
});

test('a job interrupted by a reboot reads back as partial, blocks other patches, and can be rolled back', async () => {
  await publishDebs(hosts, [tool('3')], [1]);
  await exec('rm -f /run/installing; touch /run/slow');
  const call = packageCall('node.patch', 'tool=2=3');
  expect(await engine.send(call)).toMatchObject({ status: 'unknown' });
  await until('dpkg runs', 60_000, async () => (await exec('ls /run')).includes('installing'));
  await promisify(execFile)('docker', ['restart', '-t', '0', hosts.container(1)]);
  expect(await engine.result(call)).toEqual(answer('partial', 'interrupted'));
  expect(await engine.packages()).toMatchObject({ interrupted: expect.arrayContaining(['tool']), isRebootDue: false });
  expect(await engine.act(packageCall('node.patch', 'gone=1=2'))).toEqual(answer('refused', 'dpkg --configure -a'));
  expect(await engine.act(packageCall('node.patch', 'tool=3=2'))).toMatchObject({ status: 'ok' });
  expect([await versions('tool'), await exec('dpkg --audit')]).toEqual(['2', '']);
});
