import { readFileSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { canRun } from '../servers/availability.ts';
import { type ExampleHosts, startHosts } from './fixture/hosts.ts';

describe.runIf(canRun('docker', 'hosts'))('hosts setup on Debian 13', () => {
  let hosts: ExampleHosts;
  let key: string;
  const command = '/usr/local/sbin/homeostat-command';
  const setUp = async (host: number, user: string, before = '') => {
    hosts.configure((settings) => Object.assign(settings, { user }));
    return hosts.exec(host, before + JSON.parse((await hosts.site.cli('hosts', 'setup')).stdout).script);
  };
  const addUser = (user: string, script: string) =>
    hosts.exec(1, `useradd -mp '*' ${user}; cd ~${user}; mkdir .ssh; KEY='${key}'; ${script}; chown -R ${user} .`);
  const files = () => hosts.exec(1, `find /home /etc/sudoers.d ${command} -type f -printf '%p %T@\\n'`);

  beforeAll(async () => {
    hosts = await startHosts({ name: 'setup-hosts', subnet: '172.28.215', debian: [13], packages: ['sudo-rs'] });
    key = readFileSync(`${hosts.folder}/key.pub`, 'utf8').trim();
  }, 900_000);
  afterAll(() => hosts?.down());

  test.each([
    ['admin', 'echo "$KEY me" >.ssh/authorized_keys'],
    ['second', 'echo "no-pty $KEY" | tr " " "\\t" >.ssh/authorized_keys2'],
    [
      'central',
      'echo "$KEY" >/etc/ssh/central.keys; printf "Match User central\\nAuthorizedKeysFile /etc/ssh/%%u.keys\\n" >>/etc/ssh/sshd_config',
    ],
    [
      'directory',
      'echo "$KEY" >/etc/ssh/directory.keys; printf "Match User directory\\nAuthorizedKeysCommand /usr/bin/cat /etc/ssh/%%u.keys\\nAuthorizedKeysCommandUser nobody\\n" >>/etc/ssh/sshd_config',
    ],
    [
      'office',
      'echo "$KEY" >office; printf "Match Address 192.0.2.0/24\\nAuthorizedKeysFile .ssh/authorized_keys office\\n" >>/etc/ssh/sshd_config',
    ],
  ])('a key that already logs in as %s is refused, and nothing changes', async (user, script) => {
    await addUser(user, script);
    const before = await files();
    await expect(setUp(1, user)).rejects.toMatchObject({ code: 1, stderr: expect.stringContaining('already logs in') });
    expect(await files()).toBe(before);
  });

  test('other keys, a linked file and the rule of another account stay, also on a second run', async () => {
    await addUser('ops', 'printf "# $KEY\\nssh-ed25519 AAAA ops" >keys; ln -s ../keys .ssh/authorized_keys');
    await setUp(1, 'ops');
    await setUp(1, 'ops');
    expect((await hosts.exec(1, 'cat ~ops/keys')).split('\n')).toEqual([
      `# ${key}`,
      'ssh-ed25519 AAAA ops',
      expect.stringMatching(/^restrict,/),
    ]);
    expect(await hosts.exec(1, 'grep NOPASSWD /etc/sudoers.d/homeostat | cut -d" " -f1')).toBe('homeostat\nops');
  });

  test('while the directory of keys is down, a key needs one confirmation', async () => {
    await addUser(
      'down',
      'printf "Match User down\\nAuthorizedKeysCommand /usr/bin/false\\nAuthorizedKeysCommandUser nobody\\n" >>/etc/ssh/sshd_config',
    );
    const before = await files();
    await expect(setUp(1, 'down')).rejects.toMatchObject({ stderr: expect.stringContaining('HOMEOSTAT_KEY_IS_NEW') });
    expect(await files()).toBe(before);
    await setUp(1, 'down', 'export HOMEOSTAT_KEY_IS_NEW=1\n');
    expect(await setUp(1, 'down', 'exec 2>&1\n')).not.toContain('homeostat:');
  });

  test('what keeps the agent out, and its earlier key, are warned of', async () => {
    await addUser(
      'kept',
      `usermod -s /bin/false kept; echo 'command="${command}" ssh-ed25519 AAAA' >.ssh/authorized_keys
printf 'Match User kept,welcome\\nAllowUsers ops wel*@192.0.2.1\\nAllowGroups sudo welcome\\n' >>/etc/ssh/sshd_config`,
    );
    expect(await setUp(1, 'kept', 'exec 2>&1\n')).toMatch(/AllowUsers.*AllowGroups.*usermod.*another key/s);
    expect(await setUp(1, 'welcome', 'exec 2>&1\n')).not.toContain('homeostat:');
  });

  test('with sudo-rs the command runs, and knows the address of the agent', async () => {
    await hosts.exec(
      2,
      `rm /etc/sudoers.d/homeostat; echo '@includedir /etc/sudoers.d' >/etc/sudoers
for one in sudo visudo; do ln -s "$(command -v $one-rs)" /usr/local/sbin/$one; done`,
    );
    await setUp(2, 'fresh');
    expect(await hosts.exec(2, 'sudo --version 2>&1')).toContain('sudo-rs');
    expect(
      await hosts.exec(2, `SSH_CONNECTION=192.0.2.1 runuser -u fresh -- sudo -n ${command} 'poll system'`),
    ).toContain('client 192.0.2.1');
  });
});
