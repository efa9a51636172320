import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { type ExampleHosts, startHosts } from './fixture/hosts.ts';
import { directHostsEngine, packageCall } from './hosts-patches/direct-engine.ts';
import { type DebPackage, publishDebs } from './hosts-patches/repository.ts';

let hosts: ExampleHosts;
let engine: ReturnType<typeof directHostsEngine>;
const exec = (script: string) => hosts.exec(1, script);
const patch = (...changes: string[]) => engine.act(packageCall('node.patch', ...changes));
const answer = (status: string, detail: string) => ({ status, detail: expect.stringContaining(detail) });

const configuration = ['etc/edited.conf', 'etc/deleted.conf', 'etc/plain.conf'];
const debsOf = (version: string): DebPackage[] => [
  {
    name: 'gone',
    version,
    files: {
      ...Object.fromEntries([...configuration, 'lib/gone/a b', 'usr/bin/gone'].map((path) => [path, version])),
      'DEBIAN/conffiles': configuration.map((path) => `/${path}`).join('\n'),
      'DEBIAN/postinst': `#!/bin/sh\necho ${version} >/run/configured`,
    },
  },
  { name: 'lost', version, control: [`Depends: base (>= ${version})`] },
  { name: 'kernel', version, files: { [`boot/vmlinuz-${version}`]: '' } },
  ...['base', 'other', 'passed'].map((name) => ({ name, version })),
];

describe.each([12, 13] as const)('Debian %d', (release) => {
  beforeAll(async () => {
    hosts = await startHosts({ name: 'e2e-debian', subnet: '172.28.206', debian: [release] });
    await publishDebs(hosts, [...debsOf('1'), { name: 'fixed', version: '2' }], [1]);
    // Without its list of files, `lost` cannot be rebuilt.
    await exec(`set -e; NEEDRESTART_SUSPEND=1 apt-get -qy install gone lost kernel other passed fixed; apt-get clean
      rm /var/lib/dpkg/info/lost.list /etc/deleted.conf; echo mine >/etc/edited.conf
      dpkg-divert --local --rename /usr/bin/gone; echo wrapper >/usr/bin/gone`);
    for (const name of ['gone', 'lost']) rmSync(join(hosts.folder, `repo/stable-security/${name}_1_all.deb`));
    await publishDebs(hosts, debsOf('2'), []);
    await publishDebs(
      hosts,
      ['passed', 'fixed'].map((name) => ({ name, version: '3' })),
      [],
      'stable',
    );
    // apt notices a new index only by whole seconds.
    await exec('rm -r /var/lib/apt/lists/*; apt-get -qq update');
    engine = directHostsEngine(hosts);
  }, 600_000);
  afterAll(() => hosts?.down());

  test('an ordinary version is a security update if it passes a fix that is not installed', async () => {
    const { updates, otherUpdaters, releaseLock } = await engine.packages();
    expect(Object.fromEntries(updates.map((one) => [one.package, one]))).toMatchObject({
      passed: { candidate: '3', security: true, urgency: 'medium' },
      fixed: { candidate: '3', security: false },
    });
    expect([otherUpdaters, releaseLock]).toEqual([[], undefined]);
  });

  test('a rebuilt package restores its files, and local changes survive the rollback and the next patch', async () => {
    for (const [from, to] of ['12', '21', '12']) {
      expect(await patch(`gone=${from}=${to}`)).toEqual(answer('ok', '1 packages'));
      const own = await exec('cat /etc/plain.conf /lib/gone/* /usr/bin/gone.distrib /run/configured');
      expect(own.split('\n')).toEqual([to, to, to, to]);
      expect(await exec('cat /etc/edited.conf /etc/deleted.conf /usr/bin/gone; readlink /lib')).toBe(
        'mine\nwrapper\nusr/lib',
      );
    }
  });

  test('a package without a rollback keeps only itself and what it needs from going back', async () => {
    expect(await engine.act(packageCall('node.fetch-packages', 'lost=1=2', 'other=1=2'))).toEqual({
      status: 'ok',
      detail: '3 packages fetched; no rollback: base lost',
    });
    expect((await engine.packages()).fetched).toContainEqual({ package: 'other', version: '1' });
    expect(await patch('lost=1=2', 'other=1=2')).toEqual(answer('ok', '3 packages'));
    expect(await patch('other=2=1')).toEqual(answer('ok', '1 packages'));
    expect(await exec('apt-get -qq check && dpkg-query -W base lost other | cut -f2')).toBe('2\n2\n1');
  });

  test('a kernel is refused until /boot has room for its initramfs', async () => {
    await exec('mount -t tmpfs -o size=10m none /boot; head -c 6m /dev/zero >/boot/initrd.img-1');
    expect(await patch('kernel=1=2')).toEqual(answer('refused', '/boot has 4 MiB free and needs 7 MiB'));
    await exec('mount -o remount,size=13m /boot');
    expect(await patch('kernel=1=2')).toEqual(answer('ok', '1 packages'));
  });

  test('a default release that hides the security suite makes the list incomplete', async () => {
    await exec(`echo 'APT::Default-Release "stable";' >/etc/apt/apt.conf.d/release`);
    expect(await hosts.site.cli('patch', 'ls')).toMatchObject({
      code: 8,
      stderr: expect.stringContaining('APT::Default-Release'),
    });
    await exec(`echo 'APT::Default-Release "/^stable(|-security)$/";' >/etc/apt/apt.conf.d/release`);
    expect((await engine.packages()).releaseLock).toBeUndefined();
  });
});
