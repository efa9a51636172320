import { dayMs, hourMs, minuteMs } from './step.ts';

/** One failed login attempt. */
export interface Failure {
  readonly atMs: number;
  readonly address: string;
  /** Null: PAM does not name an account that does not exist. */
  readonly account: string | null;
  readonly exists: boolean;
  /** Otherwise only a failed connection was logged, as for a wrong key. */
  readonly isPassword: boolean;
  /** A login from the same address has shown that it was a typing error. */
  isForgiven: boolean;
}

/** Whether somebody has logged in to the account legitimately. */
export type IsInUse = (account: string) => boolean;

export const failuresKeptMs = 7 * dayMs;

export function since(failures: readonly Failure[], fromMs: number): Failure[] {
  return failures.filter(({ atMs, isForgiven }) => atMs >= fromMs && !isForgiven);
}

export function distinct<Value>(failures: readonly Failure[], of: (failure: Failure) => Value | null): Value[] {
  return [...new Set(failures.map(of))].filter((value) => value !== null);
}

/** A user has one account, and perhaps misspells it. A scanner tries many, most of which do not exist. */
export function isSpray(failures: readonly Failure[]): boolean {
  const accounts = distinct(failures, ({ account }) => account).length;
  const wild = distinct(failures, ({ account, exists }) => (!exists || account === 'root' ? account : null)).length;
  return accounts >= 5 || (accounts >= 3 && wild >= 3);
}

/**
 * Whether the failures of an address without a legitimate login are guessing. ssh asks three times, so a user who tries
 * twice fails six times: five failures are enough only where no user would make them.
 */
export function isGuessing(failures: readonly Failure[], isInUse: IsInUse, nowMs: number): boolean {
  if (failures.length < 5) return false;
  const today = since(failures, nowMs - dayMs);
  const blind = today.filter(({ account }) => account === null || (account === 'root' && !isInUse(account)));
  if (blind.length >= 5 || (today.length >= 5 && isSpray(today))) return true;
  const accounts = distinct(today, ({ account }) => account);
  const mayBeOwner = accounts.length === 1 && isInUse(accounts[0]!);
  return today.length >= (mayBeOwner ? 10 : 8) || since(failures, nowMs - failuresKeptMs).length >= 20;
}

/** Behind an address that users share, only a burst against accounts that nobody uses from there stands out. */
export function isGuessingAmongUsers(failures: readonly Failure[], users: readonly string[], nowMs: number): boolean {
  const foreign = since(failures, nowMs - 10 * minuteMs).filter(({ account }) => !users.includes(account ?? ''));
  return foreign.length >= 20;
}

/** The recent failures, if they come from so many addresses that a limit per address misses them. */
export function distributed(failures: readonly Failure[], attemptsMin: number, nowMs: number): Failure[] | null {
  if (failures.length < attemptsMin) return null;
  for (const [windowMs, factor] of [
    [hourMs, 1],
    [dayMs, 2],
  ] as const) {
    const recent = since(failures, nowMs - windowMs);
    const addresses = distinct(recent, ({ address }) => address).length;
    if (recent.length >= factor * attemptsMin && addresses >= (factor * attemptsMin) / 3) return recent;
  }
  return null;
}

/** A slow attack is not over between two of its attempts. */
export function quietAfterMs(failures: readonly Failure[]): number {
  const gapMs = (failures.at(-1)!.atMs - failures[0]!.atMs) / Math.max(1, failures.length - 1);
  return Math.min(6 * hourMs, Math.max(10 * minuteMs, 3 * gapMs));
}
