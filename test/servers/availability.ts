import { spawnSync } from 'node:child_process';
import { isNightly } from '../e2e/fixture/nightly.ts';

/** Real servers that some suites need, each with a command that succeeds if it is available. */
const probes = {
  docker: { command: ['docker', 'info'], install: 'a Docker Engine (Debian: docker.io)' },
  dockerd: { command: ['dockerd', '--version'], install: 'a Docker Engine and the rights to start another' },
  compose: { command: ['docker', 'compose', 'version'], install: 'Docker Compose 2 or newer' },
  'nats-server': { command: ['nats-server', '--version'], install: 'Debian: nats-server' },
  'example-image': {
    command: ['examples/docker-cluster/build-image'],
    install: 'Debian: nats-server busybox-static iproute2',
  },
  hosts: {
    command: ['sh', '-c', 'ssh -V && mmdebstrap --version && dpkg-deb --version'],
    install: 'Debian: openssh-client mmdebstrap',
  },
  'small-disk': {
    command: ['unshare', '--mount', 'mount', '-t', 'tmpfs', '-o', 'size=64k', 'tmpfs', '/mnt'],
    install: 'the right to mount, which root has',
  },
  prometheus: {
    command: ['sh', '-c', 'prometheus --version && prometheus-node-exporter --version'],
    install: 'Debian: prometheus prometheus-node-exporter',
  },
  redis: {
    command: ['sh', '-c', 'redis-server --version && redis-cli --version && command -v prometheus-redis-exporter'],
    install: 'Debian: redis-server prometheus-redis-exporter',
  },
  alertmanager: { command: ['prometheus-alertmanager', '--version'], install: 'Debian: prometheus-alertmanager' },
  smtp: { command: ['/usr/bin/python3', '-c', 'import aiosmtpd'], install: 'Debian: python3-aiosmtpd' },
  ntfy: { command: ['ntfy', 'serve', '--help'], install: 'conda-forge: ntfy' },
  journald: {
    command: ['sh', '-c', 'test "$(id -u)" = 0 && test -x /usr/lib/systemd/systemd-journald && journalctl --version'],
    install: 'Debian: systemd, and the rights of root',
  },
  kubernetes: {
    command: ['sh', '-c', 'test "$(id -u)" = 0 && go version && containerd --version && test -x /usr/lib/cni/bridge'],
    install: 'Go, Debian: docker.io containernetworking-plugins, and the rights of root',
  },
  java: {
    command: ['sh', '-c', 'test "$(id -u)" = 0 && javac -version && mvn -version && pip --version'],
    install: 'Debian: default-jdk-headless maven python3-pip, and the rights of root',
  },
  mlflow: { command: ['python3', '-m', 'pip', '--version'], install: 'Debian: python3-pip' },
  kerberos: {
    command: ['sh', '-c', 'command -v krb5kdc && command -v kadmin.local && krb5-config --version && g++ --version'],
    install: 'Debian: krb5-kdc krb5-admin-server libkrb5-dev g++',
  },
  pip: { command: ['python3', '-m', 'pip', '--version'], install: 'Debian: python3-pip' },
  openstack: {
    command: [
      'sh',
      '-c',
      'mariadbd --version && test -x /usr/lib/rabbitmq/bin/rabbitmq-server && jq --version && pip --version',
    ],
    install: 'Debian: mariadb-server rabbitmq-server jq python3-pip',
  },
  postgres: { command: ['sh', '-c', 'ls /usr/lib/postgresql/*/bin/initdb'], install: 'Debian: postgresql' },
  'profiled-servers': {
    command: [
      'sh',
      '-c',
      'mariadb --version && test -x /usr/sbin/mariadbd && test -x /usr/lib/rabbitmq/bin/rabbitmq-server',
    ],
    install: 'Debian: mariadb-server-core mariadb-client rabbitmq-server',
  },
  pgbouncer: { command: ['pgbouncer', '--version'], install: 'Debian: pgbouncer' },
  shells: { command: ['sh', '-c', 'zsh --version && fish --version'], install: 'Debian: zsh fish' },
  chromium: { command: ['/usr/bin/chromium', '--version'], install: 'Debian: chromium' },
  openssl: { command: ['openssl', 'version'], install: 'Debian: openssl' },
  ansible: { command: ['sh', '-c', 'command -v ansible-inventory'], install: 'Debian: ansible-core' },
  tmux: { command: ['tmux', '-V'], install: 'Debian: tmux' },
} as const;

export type RealServer = keyof typeof probes;

const root = new URL('../..', import.meta.url);

/**
 * Whether this machine can run the named servers. Use as `describe.runIf(canRun('docker'))`: if one is missing, the
 * suite is skipped and the reason printed. In CI and in a nightly run, it fails instead.
 */
export function canRun(...servers: readonly RealServer[]): boolean {
  if (process.env.HOMEOSTAT_CI === '1') return true;
  const missing = servers.filter((server) => !isAvailable(server));
  const reasons = missing.map((server) => `${server} does not run here; needs ${probes[server].install}`);
  if (isNightly && reasons.length > 0) throw new Error(reasons.join('\n'));
  // The test scripts show the console only for tests that fail.
  for (const reason of reasons) process.stderr.write(`skipped: ${reason}\n`);
  return missing.length === 0;
}

function isAvailable(server: RealServer): boolean {
  const [program, ...args] = probes[server].command;
  // Debian installs servers in sbin, which is not on a normal user's PATH.
  const env = { ...process.env, PATH: `${process.env.PATH}:/usr/sbin:/sbin` };
  return spawnSync(program, args, { cwd: root, env, stdio: 'ignore', timeout: 60_000 }).status === 0;
}
