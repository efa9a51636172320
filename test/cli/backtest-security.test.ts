import { afterAll, expect, test } from 'vitest';
import { createCliTestBench } from './fixture.ts';

const bench = createCliTestBench();
afterAll(() => bench.remove());

async function run(lines: readonly unknown[]) {
  bench.write('auth.log', lines.map((line) => (typeof line === 'string' ? line : JSON.stringify(line))).join('\n'));
  const { exitCode, stdout } = await bench.run('backtest security auth.log -o json');
  return { exitCode, ...(exitCode === 2 ? {} : JSON.parse(stdout)) };
}
const many = <Line>(count: number, line: (index: number) => Line) =>
  Array.from({ length: count }, (_, index) => line(index));
const sshd = (second: number, text: string) =>
  `${new Date(Date.UTC(2026, 2, 3, 0, 0, second)).toISOString()} web sshd[${second}]: ${text}`;
const fail = (second: number, who: string, from: string) =>
  sshd(second, `Failed password for ${who} from ${from} port ${second + 1} ssh2`);
const login = (second: number, who: string, from: string) =>
  sshd(second, `Accepted password for ${who} from ${from} port 9 ssh2`);
const nothing = { exitCode: 0, incidents: [], wouldBlock: [] };

test('repeated guesses across New Year, a login and a new admin are one SEV1', async () => {
  const found = await run([
    'Dec 31 23:59:58 web sshd-session[7]: message repeated 9 times: [ Failed password for ann from 2001:DB8:0::7 port 5 ssh2]',
    'Jan  1 00:00:03 web sshd-session[8]: Accepted password for ann from 2001:db8::7 port 6 ssh2',
    "Jan  1 00:01:00 web usermod[9]: add 'eve' to group 'wheel'",
  ]);
  const since = expect.stringMatching(/-12-31T23:59:58Z$/);
  expect(found).toEqual({
    exitCode: 8,
    incidents: [
      { cause: 'login-after-guessing', severity: 1, since, addresses: ['2001:db8::7'], accounts: ['ann', 'eve'] },
    ],
    wouldBlock: [{ address: '2001:db8::7', at: since }],
  });
});

test('a crafted user name accuses only its sender, and loopback is never blocked', async () => {
  const crafted = many(9, (i) => fail(i, 'invalid user x from 192.0.2.9 port 1 ssh2', '198.51.100.7'));
  const { wouldBlock } = await run([...crafted, ...many(9, (i) => fail(20 + i, 'root', '::ffff:127.0.0.1'))]);
  expect(wouldBlock).toEqual([{ address: '198.51.100.7', at: '2026-03-03T00:00:07Z' }]);
});

test('users who mistype, also behind one address, are no incident', async () => {
  const typing = (user: number) => [
    ...many(6, (i) => fail(10 * user + i, `u${user}`, '192.0.2.1')),
    login(10 * user + 7, `u${user}`, '192.0.2.1'),
  ];
  expect(await run(many(20, typing).flat())).toEqual(nothing);
});

test('a login by a member of a distributed attack is a SEV1, and only that address is blocked', async () => {
  const found = await run([
    ...many(30, (i) => fail(30 * i, 'ann', `203.0.113.${i}`)),
    login(920, 'ann', '203.0.113.2'),
  ]);
  expect(found).toMatchObject({ incidents: [{ severity: 1 }], wouldBlock: [{ address: '203.0.113.2' }] });
});

test('journal entries count only where their trusted fields do not contradict them', async () => {
  const entries = (trusted: object) =>
    many(9, (i) => ({
      __REALTIME_TIMESTAMP: `${1_772_496_000 + i}000000`,
      SYSLOG_IDENTIFIER: 'sshd',
      MESSAGE: `Connection closed by authenticating user root 198.51.100.7 port ${i + 1} [preauth]`,
      ...trusted,
    }));
  expect(await run(entries({ _UID: '1001', _COMM: 'sshd' }))).toEqual(nothing);
  expect((await run(entries({ _UID: '0', _COMM: 'sshd' }))).wouldBlock).toHaveLength(1);
});

test('the journal is read as journalctl -o json-pretty prints it', async () => {
  const entries = many(9, (i) => ({
    __REALTIME_TIMESTAMP: `${1_772_496_000 + i}000000`,
    SYSLOG_IDENTIFIER: 'sshd',
    MESSAGE: `Failed password for root from 198.51.100.7 port ${i + 1} ssh2`,
  }));
  expect((await run(entries.map((one) => JSON.stringify(one, null, '\t')))).wouldBlock).toHaveLength(1);
});

test('a privileged pod is reported unless a controller made it or the request was refused', async () => {
  const pod = (username: string, code: number) => ({
    stageTimestamp: '2026-03-03T00:00:00Z',
    verb: 'create',
    user: { username },
    objectRef: { resource: 'pods', namespace: 'shop', name: 'p' },
    responseStatus: { code },
    requestObject: { spec: { containers: [{ securityContext: { privileged: true } }] } },
  });
  const controller = 'system:serviceaccount:kube-system:daemon-set-controller';
  const { incidents } = await run([pod(controller, 201), pod('bob', 403), pod('eve', 201)]);
  expect(incidents).toMatchObject([{ cause: 'privilege-change', severity: 2, accounts: ['eve'] }]);
});

test('a file of another kind is refused', async () => {
  expect(await run(['time,value', '1,2'])).toEqual({ exitCode: 2 });
});

test.each(['Tue 2026-03-03 00:00:00 UTC web sshd[1]:', 'Mar  3 00:00:00 web sshd[1]: [ID 800047 auth.info]'])(
  'lines that start with %s are read',
  async (start) => {
    const { wouldBlock } = await run(
      many(9, (i) => `${start} Failed password for root from 192.0.2.1 port ${i + 1} ssh2`),
    );
    expect(wouldBlock).toMatchObject([{ address: '192.0.2.1' }]);
  },
);

test.each([
  ['Metadata', true],
  ['Request', false],
])('pods audited at level %s cause a warning: %s', async (level, isWarned) => {
  const event = {
    level,
    verb: 'create',
    user: {},
    objectRef: { resource: 'pods' },
    stageTimestamp: '2026-03-03T00:00:00Z',
  };
  bench.write('audit.log', JSON.stringify(event));
  expect((await bench.run('backtest security audit.log')).stderr.includes('Metadata')).toBe(isWarned);
});
