import { dayMs, hourMs, minuteMs } from '../../../model/time.ts';

export interface FailedLoginAttempt {
  readonly atMs: number;
  readonly address: string;
  /** Null if PAM does not log the name, as for an account that does not exist. */
  readonly account: string | null;
  readonly exists: boolean;
  /** False if only a failed connection was logged, as for a wrong key. */
  readonly isPassword: boolean;
  /** The first attempt of its connection. */
  readonly isFirst: boolean;
  /** The connection reached `MaxAuthTries`. */
  readonly ranOutOfTries: boolean;
  /** A later login from the same address showed that this was a typo. */
  isForgiven: boolean;
}

/** Whether the account has had a legitimate login. */
export type IsAccountInUse = (account: string) => boolean;

export const loginFailureRetentionMs = 7 * dayMs;

/** How often the ssh client asks for the password in one connection, by default. */
export const passwordPrompts = 3;

export function loginFailuresSince(failures: readonly FailedLoginAttempt[], fromMs: number): FailedLoginAttempt[] {
  return failures.filter(({ atMs, isForgiven }) => atMs >= fromMs && !isForgiven);
}

export function distinctLoginFailureValues<Value>(
  failures: readonly FailedLoginAttempt[],
  of: (failure: FailedLoginAttempt) => Value | null,
): Value[] {
  return [...new Set(failures.map(of))].filter((value) => value !== null);
}

/**
 * True if the failed logins target many accounts, as a scanner's do. A real user tries only one account, perhaps
 * misspelled.
 */
export function isPasswordSpray(failures: readonly FailedLoginAttempt[]): boolean {
  const accounts = distinctLoginFailureValues(failures, ({ account }) => account).length;
  const suspicious = distinctLoginFailureValues(failures, ({ account, exists }) =>
    !exists || account === 'root' ? account : null,
  ).length;
  return accounts >= 5 || (accounts >= 3 && suspicious >= 3);
}

/** A person who ran ssh up to three times, or whose SSH agent holds more keys than the server lets it try. */
function isUserError(failures: readonly FailedLoginAttempt[]): boolean {
  const connections = failures.filter(({ isFirst }) => isFirst).length;
  if (connections <= 3 && failures.length <= connections * passwordPrompts) return true;
  return failures.every((one) => one.ranOutOfTries && !one.isPassword && one.exists && one.account !== 'root');
}

/**
 * True if the failed logins from an unknown address look like password guessing. A real user who runs ssh twice fails
 * six times, so the usual threshold is higher. Five failures suffice only for scanner patterns.
 */
export function isPasswordGuessing(
  failures: readonly FailedLoginAttempt[],
  isInUse: IsAccountInUse,
  nowMs: number,
): boolean {
  if (failures.length < 5) return false;
  const today = loginFailuresSince(failures, nowMs - dayMs);
  if (loginFailuresSince(failures, nowMs - loginFailureRetentionMs).length >= 20) return true;
  if (today.length >= 5 && isPasswordSpray(today)) return true;
  if (isUserError(today)) return false;
  // ssh-copy-id tries each key in a connection of its own, and on a new host that is often as root.
  const blind = today.filter(
    ({ account, exists, isPassword }) =>
      account === null || (account === 'root' && (isPassword || !exists) && !isInUse(account)),
  );
  if (blind.length >= 5) return true;
  const accounts = distinctLoginFailureValues(today, ({ account }) => account);
  const mayBeOwner = accounts.length === 1 && isInUse(accounts[0]!);
  return today.length >= (mayBeOwner ? 10 : 8);
}

/**
 * For an address that legitimate users share, only a burst against accounts never used from there counts as guessing.
 */
export function isGuessingFromSharedAddress(
  failures: readonly FailedLoginAttempt[],
  users: readonly string[],
  nowMs: number,
): boolean {
  const foreign = loginFailuresSince(failures, nowMs - 10 * minuteMs).filter(
    ({ account }) => !users.includes(account ?? ''),
  );
  return foreign.length >= 20;
}

/**
 * Returns the recent failures if they are spread over enough addresses to evade a per-address limit; otherwise null.
 */
export function distributedGuessingFailures(
  failures: readonly FailedLoginAttempt[],
  attemptsMin: number,
  nowMs: number,
): FailedLoginAttempt[] | null {
  if (failures.length < attemptsMin) return null;
  for (const [windowMs, factor] of [
    [hourMs, 1],
    [dayMs, 2],
  ] as const) {
    const recent = loginFailuresSince(failures, nowMs - windowMs);
    const addresses = distinctLoginFailureValues(recent, ({ address }) => address).length;
    if (recent.length >= factor * attemptsMin && addresses >= (factor * attemptsMin) / 3) return recent;
  }
  return null;
}

/**
 * Returns how long without attempts ends a guessing attack. It grows with the gaps between attempts, so that a slow
 * attack stays open.
 */
export function guessingQuietPeriodMs(failures: readonly FailedLoginAttempt[]): number {
  const gapMs = (failures.at(-1)!.atMs - failures[0]!.atMs) / Math.max(1, failures.length - 1);
  return Math.min(6 * hourMs, Math.max(10 * minuteMs, 3 * gapMs));
}
