import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { type ExampleHosts, startHosts } from './fixture/hosts.ts';
import { directHostsEngine, packageCall } from './hosts-patches/direct-engine.ts';

/* Uses Debian's builds of dnf 4, dnf 5 and rpm, with a separate rpm database and repository. */

let hosts: ExampleHosts;
let engine: ReturnType<typeof directHostsEngine>;
const exec = (script: string) => hosts.exec(1, script);
const versions = (names: string) => exec(`rpm -q --qf '%{EVR} ' ${names}`);
const answer = (status: string, detail: string) => ({ status, detail: expect.stringContaining(detail) });

const prepare = String.raw`set -e
mkdir -p /etc/rpm /etc/yum.repos.d /etc/dnf/vars /etc/dnf/plugins /srv/rpms
rm -f /etc/dnf/libdnf5-plugins/local.conf; command -v dnf || ln -s dnf5 /usr/bin/dnf
printf '[main]\ninstallonly_limit=2\n' >/etc/dnf/dnf.conf
echo '%_dbpath /var/lib/rpm' >/etc/rpm/macros; echo 1 >/etc/dnf/vars/releasever
printf '[test]\nname=test\nbaseurl=http://127.0.0.1:8081\ngpgcheck=0\nretries=1\n' >/etc/yum.repos.d/test.repo
printf '[main]\nenabled=1\nlocklist=/etc/dnf/plugins/versionlock.list\n' >/etc/dnf/plugins/versionlock.conf
: >/etc/dnf/plugins/versionlock.list; printf '[main]\nenabled=0\n' >/etc/dnf/plugins/local.conf
build() {
  printf '%s\n' "Name: $1" "Version: $2" 'Release: 1' 'Summary: t' 'License: MIT' 'BuildArch: noarch' "$3" %description t %install \
    "mkdir -p %{buildroot}/etc; echo $2 >%{buildroot}/etc/$1-$4.conf" %files "%config(noreplace) /etc/$1-$4.conf" >/tmp/spec
  rpmbuild --quiet -bb -D '_rpmdir /srv/rpms' -D '__os_install_post %{nil}' /tmp/spec
}
for v in 1 2; do
  build app $v "Requires: lib = 1:$v" own; build lib $v 'Epoch: 1' own; build pinned $v '' own; build other $v '' own; build kernel $v '' $v
  build zero $v 'Epoch: 0' own; build lost $v "Requires: base >= $v" own; build base $v '' own; build user $v "Requires: lost >= $v" own
done
build kernel 0 '' 0; build app 1.5 '' own; build rival 1 '' own; build rival 2 'Obsoletes: victim' own; build victim 1 '' own
cat >/tmp/updateinfo.xml <<END
<updates><update type="security" status="final"><id>T-1</id><title>t</title><severity>Important</severity>
<references><reference id="CVE-2099-0001" type="cve" href=""/></references><pkglist><collection>
<package name="app" epoch="0" version="1.5" release="1" arch="noarch"><filename>app-1.5-1.noarch.rpm</filename></package>
</collection></pkglist></update></updates>
END
(cd /srv/rpms/noarch; rpm -i kernel-0-* zero-1-* lost-1-* base-1-* user-1-* rival-1-* victim-1-*; rm lost-1-*)
createrepo_c -q /srv/rpms; modifyrepo_c /tmp/updateinfo.xml /srv/rpms/repodata
systemd-run -u mirror busybox httpd -f -p 8081 -h /srv/rpms
until busybox wget -qO/dev/null http://127.0.0.1:8081/repodata/repomd.xml; do sleep 0.2; done
dnf -q -y install app-1 pinned-1 other-1 kernel-1; dnf -q versionlock add pinned; echo mine >/etc/app-own.conf`;

describe.each([
  { dnf: 4, debian: [12], packages: ['dnf', 'dnf-plugins-core', 'rpm', 'createrepo-c'] },
  { dnf: 5, debian: [13], packages: ['dnf5/sid', 'rpm/sid', 'createrepo-c/sid'] },
] as const)('dnf $dnf', ({ debian, packages }) => {
  beforeAll(async () => {
    hosts = await startHosts({ name: 'e2e-dnf', subnet: '172.29.112', debian, packages });
    await exec(prepare);
    hosts.configure((settings) => {
      settings.packages = { install: true, manager: 'dnf' };
    });
    await hosts.setUp();
    engine = directHostsEngine(hosts);
  }, 900_000);
  afterAll(() => hosts?.down());

  test('the advisory of a version that an update passes ranks it, and a version lock holds one', async () => {
    const { updates, refreshError } = await engine.packages();
    expect(refreshError).toBeNull();
    expect(Object.fromEntries(updates.map((one) => [one.package, one]))).toMatchObject({
      app: {
        installed: '1-1',
        candidate: '2-1',
        security: true,
        urgency: 'high',
        cves: ['CVE-2099-0001'],
        held: false,
      },
      lib: { installed: '1:1-1', security: false },
      pinned: { held: true },
      kernel: { isKernel: true, candidate: '2-1' },
    });
    expect(await engine.act(packageCall('node.patch', 'pinned=1-1=2-1'))).toEqual(answer('refused', 'held'));
  });

  test("a kernel is installed beside the old one, and the one beyond the host's limit is removed", async () => {
    expect(await engine.act(packageCall('node.patch', 'kernel=1-1=2-1'))).toMatchObject({ status: 'ok' });
    expect(await versions('kernel')).toBe('1-1 2-1');
  });

  test('a package with epoch 0 is patched and rolled back', async () => {
    const { installed, candidate } = (await engine.packages()).updates.find((one) => one.package === 'zero')!;
    expect(await engine.act(packageCall('node.patch', `zero=${installed}=${candidate}`))).toEqual(
      answer('ok', '1 packages'),
    );
    expect(await engine.act(packageCall('node.patch', `zero=${candidate}=${installed}`))).toEqual(
      answer('ok', '1 packages'),
    );
  });

  test('an update that obsoletes another package, or lacks a required signature, is refused', async () => {
    expect(await engine.act(packageCall('node.patch', 'rival=1-1=2-1'))).toEqual(
      answer('refused', 'remove a package: victim'),
    );
    await exec('sed -i s/gpgcheck=0/gpgcheck=1/ /etc/yum.repos.d/test.repo');
    const unsigned = await engine.act(packageCall('node.patch', 'other=1-1=2-1'));
    await exec('sed -i s/gpgcheck=1/gpgcheck=0/ /etc/yum.repos.d/test.repo');
    expect(unsigned).toEqual({ status: 'refused', detail: expect.stringMatching(/GPG|PGP|sign/i) });
  });

  test('a version that the mirror lost keeps only itself and what it needs from going back', async () => {
    expect((await engine.packages()).irreversible).toEqual(['lost']);
    expect(await engine.act(packageCall('node.fetch-packages', 'user=1-1=2-1', 'zero=1-1=2-1'))).toEqual(
      answer('ok', 'no rollback: base lost user'),
    );
    const changes = ['base', 'lost', 'user', 'zero'].map((name) => `${name}=1-1=2-1`);
    expect(await engine.act(packageCall('node.fetch-packages', ...changes))).toEqual({
      status: 'ok',
      detail: '4 packages fetched; no rollback: base lost',
    });
    expect(await engine.act(packageCall('node.patch', ...changes))).toEqual(answer('ok', '4 packages'));
    expect(await engine.act(packageCall('node.patch', 'user=2-1=1-1', 'zero=2-1=1-1'))).toEqual(
      answer('ok', '2 packages'),
    );
    expect(await versions('base lost user zero')).toBe('2-1 2-1 1-1 0:1-1');
  });

  test('a host that calls itself Amazon Linux is locked unless it follows `latest`', async () => {
    await exec('echo ID=amzn >>/etc/os-release');
    expect((await engine.packages()).releaseLock).toEqual({ release: '1', setting: '/etc/dnf/vars/releasever' });
    await exec('echo latest >/etc/dnf/vars/releasever');
    expect((await engine.packages()).releaseLock).toBeUndefined();
  });

  test('a fetch is refused without a mirror; a fetched patch and its rollback include a dependency', async () => {
    expect(await engine.act(packageCall('node.fetch-packages', 'app=1-1=2-1'))).toEqual({
      status: 'ok',
      detail: '2 packages fetched',
    });
    await exec('systemctl stop mirror');
    expect(await engine.act(packageCall('node.fetch-packages', 'other=1-1=2-1'))).toEqual(
      answer('refused', 'mirror is unreachable'),
    );
    expect(await engine.act(packageCall('node.patch', 'app=1-1=2-1'))).toEqual(answer('ok', 'kept: /etc/app-own.conf'));
    expect(await versions('app lib')).toBe('2-1 1:2-1');
    expect(await engine.act(packageCall('node.patch', 'app=2-1=1-1'))).toMatchObject({ status: 'ok' });
    expect([await versions('app lib'), await exec('cat /etc/app-own.conf')]).toEqual(['1-1 1:1-1', 'mine']);
    expect(await engine.packages(true)).toMatchObject({
      refreshError: expect.stringContaining('Failed'),
      interrupted: [],
    });
  });
});
