import { expect, test } from 'vitest';
import { backtestSecurity } from '../../../agent/analyze/backtest/security.ts';
import { parseSecurityLogFile } from '../../../collectors/security/file-events.ts';

const address = '2001:db8::7';
const pam = (module: string, what = `${module}(sshd:auth): authentication failure`) =>
  `${what}; logname= uid=0 euid=0 tty=ssh ruser= rhost=${address}  user=USER`;
const wrong = 'Failed password for USER from PEER ssh2';
const right = 'Accepted password for USER from PEER ssh2';
const closed = 'Connection closed by authenticating user USER PEER [preauth]';
const wrongKey = 'Failed publickey for USER from PEER ssh2: RSA SHA256:a';
const certificate =
  'Accepted publickey for USER from PEER ssh2: ED25519-CERT SHA256:b ID ann (serial 1) CA RSA SHA256:c';
const exhausted = 'error: maximum authentication attempts exceeded for USER from PEER ssh2 [preauth]';
const challenge = [
  `child ${pam('pam_unix')}`,
  `error: PAM: Authentication failure for USER from ${address}`,
  'Failed keyboard-interactive/pam for USER from PEER ssh2',
];
const answered = 'Accepted keyboard-interactive/pam for USER from PEER ssh2';
const excluded = `User USER from ${address} not allowed because not listed in AllowUsers`;
const sssd = [pam('pam_unix'), pam('pam_sss'), wrong];

let pid = 2_000;
/** Connections that go through the hosts in turn. Each logs one line a second; `#` in the user is its number. */
function connect(count: number, lines: readonly string[], { hosts = 1, at = 0, gap = 0, user = 'ann' } = {}): string[] {
  return Array.from({ length: count }, (_, index) => {
    const own = pid++;
    return lines.map((line, second) => {
      const text = line
        .replace('child ', '')
        .replace('USER', user.replace('#', `${index}`))
        .replace('PEER', `${address} port ${own}`);
      const time = new Date(Date.UTC(2026, 2, 3, 0, 0, at + index * gap + second)).toISOString();
      return `${time} web-${index % hosts} sshd-session[${line.startsWith('child') ? pid++ : own}]: ${text}`;
    });
  }).flat();
}

const judge = (logs: string[][]) => backtestSecurity(parseSecurityLogFile(logs.flat(), Date.UTC(2027, 0))!.events);
const later = { at: 600 };

test.each<[string, number, ...string[][]]>([
  ['the right password under sssd', 0, connect(30, [pam('pam_unix'), right], { hosts: 3 })],
  ['the same, keyboard-interactive', 0, connect(30, [challenge[0]!, answered], { hosts: 3 })],
  ['four typos under sssd', 4, connect(1, [...sssd, ...sssd, ...sssd, closed]), connect(1, [...sssd, right], later)],
  [
    'typos, keyboard-interactive',
    6,
    connect(2, [...challenge, ...challenge, ...challenge, closed], { gap: 20 }),
    connect(1, [answered], later),
  ],
  ['PAM’s sum after a login', 2, connect(1, [wrong, wrong, right, pam('', 'PAM 1 more authentication failure')])],
  ['a certificate after two keys', 0, connect(12, [wrongKey, wrongKey, certificate])],
  ['too many keys in the SSH agent', 12, connect(12, [wrongKey, wrongKey, exhausted], { gap: 30 })],
  ['the wrong user in batches', 40, connect(40, [closed], { hosts: 40, gap: 1, user: 'root' })],
  ['one typo on many hosts', 20, connect(20, [wrong], { hosts: 20 }), connect(20, [right], { hosts: 20, at: 30 })],
  [
    'the same by a known user',
    20,
    connect(1, [right], { at: -900 }),
    connect(20, [wrong], { hosts: 20 }),
    connect(1, [right], later),
  ],
  [
    'three runs of ssh',
    11,
    connect(3, [wrong, wrong, wrong, closed], { gap: 20 }),
    connect(1, [wrong, wrong, right], later),
  ],
  [
    'ssh-copy-id with seven keys',
    7,
    connect(7, [closed], { user: 'root' }),
    connect(1, [right], { at: 9, user: 'root' }),
  ],
  ['the wrong user on a large fleet', 300, connect(300, ['Invalid user USER from PEER'], { hosts: 300, gap: 2 })],
  ['the wrong key in a slow loop', 12, connect(12, [closed], { hosts: 12, gap: 30 })],
  ['an excluded account', 4, connect(4, [excluded, closed.replace('authenticating', 'invalid')])],
  ['one password for root short of the threshold', 4, connect(4, [wrong, closed], { user: 'root' })],
  ['a health check', 0, connect(50, ['Connection closed by PEER [preauth]'], { gap: 5 })],
])('%s: %i failures, and no incident', (_name, failed, ...logs) => {
  expect(judge(logs)).toMatchObject({ incidents: [], wouldBlock: [], logins: { failed } });
});

test.each<[string, number, ...string[][]]>([
  ['guessing under sssd', 4, connect(8, [...sssd, closed], { gap: 5 })],
  ['keyboard-interactive guessing', 4, connect(8, challenge, { gap: 5 })],
  ['guessing that only PAM logs', 4, connect(8, [pam('pam_unix')], { gap: 5 })],
  ['parallel guessing', 4, connect(8, [wrong])],
  ['guessing on all hosts at once', 4, connect(80, [wrong, closed], { hosts: 10 })],
  ['a slow walk over the hosts', 4, connect(8, [wrong, closed], { hosts: 8, gap: 11 })],
  ['an endless fast walk', 4, connect(100, [wrong, closed], { hosts: 100, gap: 5 })],
  ['spraying over the hosts', 4, connect(5, [wrong, closed], { hosts: 5, user: 'u#' })],
  ['wrong keys on OpenSSH 7.4', 4, connect(8, [wrongKey, 'Connection closed by PEER [preauth]'])],
  ['five passwords for root', 4, connect(5, [wrong, closed], { user: 'root' })],
  ['keys on all hosts, again and again', 4, connect(80, [closed], { hosts: 10, gap: 5 })],
  ['a slower walk with keys', 4, connect(8, [closed], { hosts: 8, gap: 31 })],
  ['guessing at an excluded account', 4, connect(8, [excluded])],
  ['a fourth run', 4, connect(4, [wrong, wrong, wrong, closed], { gap: 20 })],
  ['a success within one long connection', 1, connect(1, [`message repeated 9 times: [ ${wrong}]`, right])],
  ['a success after guessing', 1, connect(8, challenge), connect(1, [answered], { at: 5 })],
])('%s is a SEV%i and a block', (_name, severity, ...logs) => {
  const { incidents, wouldBlock } = judge(logs);
  expect(Math.min(...incidents.map((one) => one.severity))).toBe(severity);
  expect(wouldBlock).toMatchObject([{ address }]);
});

test('the right password after many refused keys is no break-in', () => {
  const { incidents } = judge([connect(12, [closed]), connect(1, [right], later)]);
  expect(incidents.map(({ cause }) => cause)).toEqual(['password-guessing']);
});
