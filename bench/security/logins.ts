import { seededRandom } from '../random.ts';

/** One day of a host's auth.log with known truth. All addresses are reserved for documentation and benchmarks. */
export interface LoginDay {
  readonly lines: readonly string[];
  readonly attacks: readonly {
    readonly kind: string;
    readonly addresses: readonly string[];
    readonly sinceMs: number;
  }[];
  readonly userAddresses: ReadonlySet<string>;
}

const dayStartMs = Date.UTC(2026, 2, 3);
const names = ['admin', 'test', 'oracle', 'git', 'ubuntu', 'guest', 'pi'];

export function loginDay(seed: number): LoginDay {
  const noise = seededRandom(seed);
  const draw = (max: number) => Math.floor((Math.abs(noise()) * 1e6) % max);
  const entries: [number, string][] = [];
  let pid = 1_000;
  const attempt = (second: number, account: string, address: string, isRight = false) => {
    const peer = `from ${address} port ${2_000 + (pid++ % 60_000)}`;
    const log = (text: string) => entries.push([second, `sshd[${pid}]: ${text}`]);
    if (isRight) return log(`Accepted password for ${account} ${peer} ssh2`);
    const isUnknown = names.includes(account);
    if (isUnknown) log(`Invalid user ${account} ${peer}`);
    log(
      `pam_unix(sshd:auth): authentication failure; logname= uid=0 euid=0 tty=ssh ruser= rhost=${address}${isUnknown ? '' : `  user=${account}`}`,
    );
    log(`Failed password for ${isUnknown ? 'invalid user ' : ''}${account} ${peer} ssh2`);
    return log(
      `Connection closed by ${isUnknown ? 'invalid' : 'authenticating'} user ${account} ${peer.slice('from '.length)} [preauth]`,
    );
  };
  const userAddresses = new Set<string>();
  for (let user = 0; user < 30; user += 1) {
    // Half of the users share one NAT address.
    const address = user < 15 ? '192.0.2.1' : `192.0.2.${user}`;
    userAddresses.add(address);
    for (let login = 0; login < 8; login += 1) {
      const [second, typos] = [28_800 + draw(36_000), draw(5) === 0 ? 1 + draw(6) : 0];
      for (let typo = 0; typo <= typos; typo += 1) attempt(second + 6 * typo, `user${user}`, address, typo === typos);
    }
  }
  const attacks = shapes.map(({ kind, count, gapS, sources, account, succeeds }, index) => {
    const start = 3_600 + draw(30_000);
    const addresses = Array.from({ length: sources }, (_, one) => `198.18.${index}.${one + 1}`);
    for (let one = 0; one <= count - Number(!succeeds); one += 1)
      attempt(start + one * gapS, account ?? names[one % names.length]!, addresses[one % sources]!, one === count);
    return { kind, addresses, sinceMs: dayStartMs + 1_000 * start };
  });
  const lines = entries
    .sort((a, b) => a[0] - b[0])
    .map(([second, text]) => `${new Date(dayStartMs + 1_000 * second).toISOString()} web ${text}`);
  return { lines, attacks, userAddresses };
}

const shapes = [
  { kind: 'fast, root', count: 40, gapS: 3, sources: 1, account: 'root', succeeds: false },
  { kind: 'fast, one account', count: 40, gapS: 3, sources: 1, account: 'backup', succeeds: false },
  { kind: 'many names', count: 30, gapS: 10, sources: 1, account: null, succeeds: false },
  { kind: 'slow', count: 30, gapS: 900, sources: 1, account: 'root', succeeds: false },
  { kind: 'distributed', count: 80, gapS: 30, sources: 40, account: 'deploy', succeeds: false },
  { kind: 'then a login', count: 25, gapS: 4, sources: 1, account: 'user20', succeeds: true },
];
