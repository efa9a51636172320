import { canonicalIpAddress } from '../../model/security/address.ts';
import type { AccountChange, LoginFailure, SecurityEvent } from '../../model/security/event.ts';

/*
 * The program names under which sshd logs. Its messages can contain a fake address, because a client can choose a user
 * name such as `x from 192.0.2.9 port 1`. The patterns below therefore match the whole message, to find the address
 * that sshd itself wrote.
 */

export const sshdProgramNames = ['sshd', 'sshd-session', 'sshd-auth'];
export const accountToolProgramNames = ['useradd', 'usermod', 'gpasswd', 'passwd', 'chpasswd'];

/**
 * Longer login failure messages are ignored. sshd truncates at 1,024 characters, which could cut off the real address
 * and leave a fake one at the end.
 */
const messageCharsMax = 1_000;
const nameCharsMax = 64;

const user = '(?<invalid>(?:invalid|illegal) user )?(?<account>.*)';
const peer = String.raw`(?<address>\S+) port (?<port>\d{1,5})`;
const preauthUser = '(?:authenticating|(?<invalid>invalid)) user (?<account>.*)';
const pamFields = String.raw`logname=\S* uid=\d+ euid=\d+ tty=\S* ruser=\S* rhost=(?<address>\S+)(?: +user=(?<account>.*))?`;

const failures = (
  [
    ['attempt', `Failed password for ${user} from ${peer}(?: ssh2)?`],
    ['challenge', `Failed keyboard-interactive(?:/pam|/bsdauth)? for ${user} from ${peer}(?: ssh2)?`],
    ['pam', String.raw`(?:(?<module>pam_\w{1,20})\(sshd:auth\): )?authentication failure; ${pamFields}`],
    ['pam-more', String.raw`(?:PAM )?(?<count>\d{1,3}) more authentication failures?; ${pamFields}`],
    [
      'challenge-error',
      String.raw`error: PAM: (?:[Aa]uthentication (?:failure|failed|error)|Permission denied|User not known[a-z ]*?) for ${user} from (?<address>\S+)`,
    ],
    [
      'connection',
      String.raw`(?<invalid>Invalid|Illegal) user (?<account>.*) from (?<address>\S+)(?: port (?<port>\d{1,5}))?`,
    ],
    // sshd treats an account that AllowUsers or a similar option excludes as invalid.
    ['connection', String.raw`(?<invalid>User) (?<account>\S+) from (?<address>\S+) not allowed because [A-Za-z' ]+`],
    ['connection', String.raw`(?:Connection (?:closed|reset) by|Disconnected from) ${preauthUser} ${peer} \[preauth\]`],
    [
      'exhausted',
      String.raw`error: maximum authentication attempts exceeded for ${user} from ${peer} ssh2(?: \[preauth\])?`,
    ],
    ['exhausted', String.raw`Disconnecting ${preauthUser} ${peer}: Too many authentication failures \[preauth\]`],
    // Match a failed public key login only if it has no certificate and the user name has no spaces. The client
    // controls both, and could put a fake address in them.
    [
      'key',
      String.raw`Failed publickey for (?<invalid>invalid user )?(?<account>\S*) from ${peer} ssh2(?:: [\w-]+ [\w:+/=]+)?`,
    ],
  ] as const
).map(([line, pattern]) => ({ line, pattern: new RegExp(`^${pattern}$`) }));

/**
 * Matches a successful login. The account name can be trusted, because the account exists. Text after the key's
 * fingerprint, such as a certificate's ID, may be client-controlled, and is ignored.
 */
const accepted = new RegExp(
  String.raw`^Accepted (?<method>\S+) for (?<account>.+?) from ${peer}(?: ssh2: [\w-]+ (?<key>\w+:[\w:+/=]{1,100}))?(?:[ ,]|$)`,
);

/** Before OpenSSH 7.5, the last line of a connection names no user. */
const ended = /^(?:Connection (?:closed|reset) by|Disconnected from) (\S+)(?: port (\d{1,5}))? \[preauth\]$/;

function peerOf(written: string): string | null {
  return canonicalIpAddress(written) ?? (/^(?=.*[a-z])[\w.-]{1,253}$/i.test(written) ? written.toLowerCase() : null);
}

function loginEvent(message: string, pid: string | null): SecurityEvent | null {
  const success = accepted.exec(message)?.groups;
  if (success !== undefined) {
    const address = peerOf(success.address!);
    const [account, method, port] = [success.account!.slice(0, nameCharsMax), success.method!, Number(success.port)];
    const key = method === 'publickey' ? success.key : undefined;
    return address === null
      ? null
      : { type: 'login-success', address, port, pid, account, method, ...(key && { key }) };
  }
  if (message.length > messageCharsMax) return null;
  for (const { line, pattern } of failures) {
    const found = pattern.exec(message)?.groups;
    if (found !== undefined) return failureOf(line, found, pid);
  }
  const [, written = '', port] = ended.exec(message) ?? [];
  const address = canonicalIpAddress(written);
  return address === null ? null : { type: 'connection-end', address, port: port ? Number(port) : null, pid };
}

function failureOf(line: LoginFailure['line'], found: Record<string, string>, pid: string | null): LoginFailure | null {
  const address = peerOf(found.address!);
  if (address === null) return null;
  const account = found.account?.slice(0, nameCharsMax) ?? null;
  const port = found.port === undefined ? null : Number(found.port);
  // The account exists if the message names it and does not call it invalid. PAM omits the names of unknown accounts.
  const accountExists = account !== null && found.invalid === undefined;
  const written = { line, count: Number(found.count ?? 1), ...(found.module && { module: found.module }) };
  return { type: 'login-failure', address, port, pid, account, accountExists, ...written };
}

const accountChanges: readonly (readonly [AccountChange['change'], RegExp])[] = [
  ['created', /^new user: name=(?<account>[^\s,]+), UID=(?<uid>\d+)(?:.*?, shell=(?<shell>[^\s,]*))?/i],
  ['added-to-group', /^add [`'](?<account>[^\s']+)' to group [`'](?<group>[^\s']+)'$/],
  ['added-to-group', /^user (?<account>\S+) added by \S+ to group (?<group>\S+)$/],
  ['password-changed', /^(?:pam_unix\(\w+:chauthtok\): )?password changed for (?<account>\S+)$/],
];

function accountEvent(message: string): AccountChange | null {
  const root = /^change user '(?<account>[^\s']+)' UID from '\d+' to '0'$/.exec(message)?.groups;
  const type = 'account-change';
  if (root) return { type, change: 'added-to-group', account: root.account!, group: 'root', uid: 0, shell: null };
  for (const [change, pattern] of accountChanges) {
    const found = pattern.exec(message)?.groups;
    if (found === undefined) continue;
    const { account, group = null, uid, shell = null } = found;
    return { type, change, account: account!.slice(0, nameCharsMax), group, uid: uid ? Number(uid) : null, shell };
  }
  return null;
}

function sudoEvent(message: string): SecurityEvent | null {
  const [, account, fields, command] = /^(\S+) : (.*?)COMMAND=(.*)$/.exec(message) ?? [];
  if (account === undefined) return null;
  // sudo logs the reason for a refusal before the first field.
  const isRefused = !/^[A-Z]+=/.test(fields!);
  return { type: 'sudo', account: account.slice(0, nameCharsMax), command: command!.slice(0, 200), isRefused };
}

/** The event in one message of sshd, sudo or an account tool; null for every other message. */
export function parseAuthEvent(program: string, message: string, pid: string | null): SecurityEvent | null {
  if (sshdProgramNames.includes(program)) return loginEvent(message.trim(), pid);
  if (accountToolProgramNames.includes(program)) return accountEvent(message.trim().slice(0, messageCharsMax));
  return program === 'sudo' ? sudoEvent(message.trim().slice(0, messageCharsMax)) : null;
}
