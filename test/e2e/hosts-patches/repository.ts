import { execFile } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import type { ExampleHosts } from '../fixture/hosts.ts';

const run = promisify(execFile);
const settings = fileURLToPath(new URL('../../../examples/hosts/settings.sh', import.meta.url));

export interface DebPackage {
  readonly name: string;
  readonly version: string;
  /** Extra lines for the control file. */
  readonly control?: readonly string[];
  /** File contents by path, including maintainer scripts such as `DEBIAN/postinst`. */
  readonly files?: Readonly<Record<string, string>>;
}

/** Adds packages to a suite of the example's repository, and runs `apt-get update` on the given hosts. */
export async function publishDebs(
  hosts: ExampleHosts,
  debs: readonly DebPackage[],
  on = [1, 2, 3],
  suite = 'stable-security',
): Promise<void> {
  for (const { name, version, control = [], files } of debs) {
    const tree = mkdtempSync(join(tmpdir(), 'deb-'));
    const fields = [`Package: ${name}`, `Version: ${version}`, 'Architecture: all', 'Maintainer: t', 'Description: t'];
    for (const [path, text] of Object.entries({ 'DEBIAN/control': [...fields, ...control].join('\n'), ...files })) {
      mkdirSync(dirname(join(tree, path)), { recursive: true });
      writeFileSync(join(tree, path), `${text}\n`, { mode: text.startsWith('#!') ? 0o755 : 0o644 });
    }
    await run('chmod', ['-R', 'a+rX', tree]);
    await run('dpkg-deb', ['--root-owner-group', '-Zgzip', '-b', tree, join(hosts.folder, 'repo', suite)]);
    rmSync(tree, { recursive: true });
  }
  await run('bash', ['-ec', '. "$0"; run=$1; index_suite "$2"', settings, hosts.folder, suite]);
  await Promise.all(on.map((host) => hosts.exec(host, 'apt-get -qq update || { sleep 3; apt-get -qq update; }')));
}

/** Holds dpkg's lock as apt does, until the unit `lock` is stopped. perl-base has no `struct flock`, so it is packed here. */
export const holdDpkgLockScript = `systemd-run -q --collect -u lock perl -e 'open F, ">", "/var/lib/dpkg/lock-frontend"; fcntl F, 6, my $lock = pack("ssx4qqix4", 1, 0, 0, 0, 0) or die; sleep'
until lslocks | grep -q lock-frontend; do sleep 0.1; done`;

/** A postinst script that logs each installation to /var/lib/installs, then blocks while /run/slow exists. */
export const slowPostinst =
  '#!/bin/sh\necho "$DPKG_MAINTSCRIPT_PACKAGE" >>/var/lib/installs\nwhile [ -e /run/slow ]; do touch /run/installing; sleep 0.5; done';
