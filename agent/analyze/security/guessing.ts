import { entityKey } from '../../../model/entity.ts';
import { phrase } from '../../../model/messages/language.ts';
import { addressBlockExemptionOf } from '../../../model/security/address.ts';
import type { LoginSuccess } from '../../../model/security/event.ts';
import { templated } from '../../../model/statement.ts';
import { dayMs, hourMs, minuteMs } from '../../../model/time.ts';
import type { FailedConnection } from './attempts.ts';
import { LoginFanOut } from './fan-out.ts';
import {
  distinctLoginFailureValues,
  distributedGuessingFailures,
  type FailedLoginAttempt,
  guessingQuietPeriodMs,
  isGuessingFromSharedAddress,
  isPasswordGuessing,
  isPasswordSpray,
  loginFailureRetentionMs,
  loginFailuresSince,
} from './guessing-rules.ts';
import {
  createSecuritySubject,
  type IntrusionStep,
  type SecurityEventOrigin,
  sanitizeUntrustedText,
} from './intrusion-step.ts';
import { LoginKeys } from './login-keys.ts';
import { RecentMap } from './recent-map.ts';

interface AddressState {
  /** The most recent failures. */
  failures: FailedLoginAttempt[];
  /** Start and total attempts of the current guessing run; null if there is none. */
  run: { readonly sinceMs: number; attempts: number } | null;
}

/** An address from which users log in. */
export interface KnownLoginAddress {
  atMs: number;
  accounts: string[];
}

const failuresMax = { address: 32, target: 64 };
const knownMs = 30 * dayMs;
/** A user who mistypes logs in within this time. */
const retypeMs = 2 * minuteMs;
const distributedMin = { account: 12, host: 30 };

/** Detects password guessing and the logins that follow it. Verified and unverified events use separate instances. */
export class PasswordGuessingDetector {
  readonly #fanOut = new LoginFanOut();
  readonly keys = new LoginKeys();
  readonly #sources = new RecentMap<AddressState>(40_000);
  /**
   * Failed logins by account and by host, for detecting distributed guessing. Holds only addresses that are below the
   * per-address threshold.
   */
  readonly #targets = new RecentMap<FailedLoginAttempt[]>(4_000);
  /**
   * Addresses with legitimate logins. Stored apart from `#sources`, so that a flood of attacking addresses cannot evict
   * them.
   */
  readonly known = new RecentMap<KnownLoginAddress>(20_000);
  readonly #inUse = new RecentMap<true>(20_000);
  readonly #isInUse = (account: string) => this.#inUse.get(account) === true;

  get size(): number {
    return this.#sources.size + this.#targets.size + this.known.size;
  }

  /** The accounts that log in from an address; empty if it has had no legitimate login. */
  usersAt(address: string, nowMs: number): readonly string[] {
    const known = this.known.get(address);
    return known !== undefined && nowMs - known.atMs < knownMs ? known.accounts : [];
  }

  learn({ address, account, key }: Pick<LoginSuccess, 'address' | 'account' | 'key'>, atMs: number): void {
    if (key !== undefined) this.keys.learn(key, address, atMs);
    const known = this.known.use(address, () => ({ atMs, accounts: [] }));
    known.atMs = Math.max(known.atMs, atMs);
    if (!known.accounts.includes(account)) known.accounts = [...known.accounts.slice(-199), account];
    this.#inUse.set(account, true);
  }

  fail(connection: FailedConnection): IntrusionStep[] {
    const { origin, attempts: _onHost, isFirst, ...attempt } = connection;
    const [{ address }, { atMs }] = [attempt, origin];
    // Go on even if none is new, so that a guesser is reported on every host that it tries.
    const attempts = this.#fanOut.newAttempts(connection);
    const added = Array.from({ length: Math.min(attempts, failuresMax.address) }, (_, index): FailedLoginAttempt => {
      return { ...attempt, atMs, isFirst: isFirst && index === 0, isForgiven: false };
    });
    const source = this.#sources.use(address, () => ({ failures: [], run: null }));
    source.failures = [...loginFailuresSince(source.failures, atMs - loginFailureRetentionMs), ...added]
      .sort((a, b) => a.atMs - b.atMs)
      .slice(-failuresMax.address);
    const users = this.usersAt(address, atMs);
    const isFound =
      users.length > 0
        ? isGuessingFromSharedAddress(source.failures, users, atMs)
        : isPasswordGuessing(source.failures, this.#isInUse, atMs);
    if (!isFound) {
      source.run = null;
      return users.length > 0 || attempts === 0 ? [] : this.#spread(added, origin);
    }
    source.run ??= { sinceMs: source.failures[0]!.atMs, attempts: source.failures.length - added.length };
    source.run.attempts += attempts;
    return [this.#addressStep(address, source, origin)];
  }

  /** @param isIntruder the address has broken in, so even a login with a key does not make it a user's */
  succeed(event: LoginSuccess, origin: SecurityEventOrigin, isIntruder: boolean): IntrusionStep[] {
    const { address, account } = event;
    const { atMs } = origin;
    const own = loginFailuresSince(this.#sources.get(address)?.failures ?? [], atMs - loginFailureRetentionMs);
    const step = this.#afterOwnGuesses(event, own, origin) ?? this.#afterDistributed(event, own, origin);
    if (step !== null) return [step];
    if (isIntruder) return [];
    for (const failure of own)
      if (failure.account === account || (!failure.exists && atMs - failure.atMs < retypeMs)) failure.isForgiven = true;
    this.learn(event, atMs);
    return [];
  }

  #afterOwnGuesses(
    event: LoginSuccess,
    own: readonly FailedLoginAttempt[],
    origin: SecurityEventOrigin,
  ): IntrusionStep | null {
    const { address, account, method } = event;
    const { atMs } = origin;
    const users = this.usersAt(address, atMs);
    const isKey = !/^(password|keyboard-interactive)/.test(method);
    const onAccount = own.filter((one) => one.account === account && one.isPassword);
    const lately = loginFailuresSince(onAccount, atMs - hourMs).length;
    let isFound: boolean;
    if (users.includes(account)) isFound = !isKey && lately >= 20;
    else if (users.length > 0)
      isFound = !isKey && (lately >= 10 || (lately > 0 && isGuessingFromSharedAddress(own, users, atMs)));
    // SSH keys cannot be guessed, so a key login after a few failures is probably a real user. Flag it only if the
    // address tried many accounts.
    else if (isKey) isFound = loginFailuresSince(own, atMs - hourMs).length >= 10 && isPasswordSpray(own);
    else {
      // Keys that the account refused were no guesses at its password.
      const guesses = own.filter((one) => one.isPassword || one.account !== account);
      isFound =
        isPasswordGuessing(guesses, this.#isInUse, atMs) && (onAccount.length > 0 || atMs - own.at(-1)!.atMs < dayMs);
    }
    if (!isFound) return null;
    const run = this.#sources.get(address)?.run;
    const template = phrase('{0} logged in from {1} after {2} failed attempts from that address');
    const text = templated(template, sanitizeUntrustedText(account), address, run?.attempts ?? own.length);
    const sinceMs = run?.sinceMs ?? own[0]!.atMs;
    return loginStep(event, origin, { text, sinceMs, follows: [`guessing ${address}`] }, users.length === 0);
  }

  #afterDistributed(
    event: LoginSuccess,
    own: readonly FailedLoginAttempt[],
    origin: SecurityEventOrigin,
  ): IntrusionStep | null {
    const { address, account, method } = event;
    const { atMs } = origin;
    if (this.usersAt(address, atMs).length > 0 || !/^(password|keyboard-interactive)/.test(method)) return null;
    const key = `account ${account}`;
    const failures = distributedGuessingFailures(this.#targets.get(key) ?? [], distributedMin.account, atMs);
    if (failures === null || atMs - failures.at(-1)!.atMs > guessingQuietPeriodMs(failures)) return null;
    const addresses = distinctLoginFailureValues(failures, (one) => one.address);
    const tookPart = own.some((one) => atMs - one.atMs > retypeMs);
    // Require more evidence for root, because root is under constant guessing on any public host.
    if (
      !tookPart &&
      account === 'root' &&
      distinctLoginFailureValues(loginFailuresSince(failures, atMs - hourMs), (one) => one.address).length < 15
    )
      return null;
    const template = phrase('{0} logged in from the new address {1} after {2} failed attempts from {3} addresses');
    const text = templated(template, sanitizeUntrustedText(account), address, failures.length, addresses.length);
    const follows = [key, `host ${entityKey(origin.place)}`, ...addresses].map((one) => `guessing ${one}`);
    // Block the address only if it took part in the guessing; otherwise it may be the owner, and the on-call decides.
    return loginStep(event, origin, { text, sinceMs: failures[0]!.atMs, follows }, tookPart);
  }

  #addressStep(address: string, { failures, run }: AddressState, origin: SecurityEventOrigin): IntrusionStep {
    const accounts = distinctLoginFailureValues(failures, ({ account }) => account);
    const isBlockable = this.usersAt(address, origin.atMs).length === 0 && addressBlockExemptionOf(address) === null;
    // A name that does not exist may be a password that was typed too early, so it is not recorded.
    const existing = distinctLoginFailureValues(failures, ({ account, exists }) => (exists ? account : null)).slice(
      0,
      3,
    );
    const text =
      existing.length === 0
        ? templated(phrase('{0} failed logins from {1}, for accounts that do not exist'), run!.attempts, address)
        : templated(
            phrase('{0} failed logins from {1}, for {2}'),
            run!.attempts,
            address,
            sanitizeUntrustedText(existing.join(', ')),
          );
    return {
      ...guessingStep(address, failures, origin),
      severity: run!.attempts >= 20 && this.#isTargeted(failures) ? 3 : 4,
      sinceMs: run!.sinceMs,
      text,
      addresses: [address],
      accounts,
      subjects: isBlockable ? [createSecuritySubject(origin, 'address', address)] : [],
    };
  }

  /** Whether only real, active accounts were tried, which a random scanner would not know. */
  #isTargeted(failures: readonly FailedLoginAttempt[]): boolean {
    return failures.every(
      ({ account, isPassword }) => isPassword && account !== null && account !== 'root' && this.#isInUse(account),
    );
  }

  /** Handles distributed guessing. No single address has failed more often than a user might, so none is blocked. */
  #spread(added: readonly FailedLoginAttempt[], origin: SecurityEventOrigin): IntrusionStep[] {
    const { account, exists } = added[0]!;
    const targets = [
      ...(account === null ? [] : [[`account ${account}`, distributedMin.account] as const]),
      [`host ${entityKey(origin.place)}`, distributedMin.host] as const,
    ].map(([key, attemptsMin]) => {
      const retained = this.#targets.use(key, () => []);
      if (retained.push(...added) > failuresMax.target) retained.splice(0, retained.length - failuresMax.target);
      return { key, kept: retained, attemptsMin };
    });
    for (const { key, kept: retained, attemptsMin } of targets) {
      const failures = distributedGuessingFailures(retained, attemptsMin, origin.atMs);
      if (failures === null) continue;
      const addresses = distinctLoginFailureValues(failures, ({ address }) => address);
      const text =
        key.startsWith('account') && exists
          ? templated(
              phrase('{0} failed logins for {1} from {2} addresses'),
              failures.length,
              sanitizeUntrustedText(account!),
              addresses.length,
            )
          : templated(phrase('{0} failed logins from {1} addresses'), failures.length, addresses.length);
      const severity = key.startsWith('account') && this.#isTargeted(failures) ? 3 : 4;
      const accounts = distinctLoginFailureValues(failures, (one) => one.account);
      return [{ ...guessingStep(key, failures, origin), severity, text, addresses, accounts, subjects: [] }];
    }
    return [];
  }
}

function guessingStep(
  of: string,
  failures: readonly FailedLoginAttempt[],
  { place, atMs, vouched }: SecurityEventOrigin,
) {
  const [sinceMs, untilMs] = [failures[0]!.atMs, atMs + guessingQuietPeriodMs(failures)];
  return {
    place,
    atMs,
    vouched,
    key: `guessing ${of}`,
    cause: 'password-guessing',
    sinceMs,
    untilMs,
    links: [],
  } as const;
}

function loginStep(
  { address, account }: LoginSuccess,
  origin: SecurityEventOrigin,
  found: Pick<IntrusionStep, 'text' | 'sinceMs' | 'follows'>,
  isGuesser: boolean,
): IntrusionStep {
  const blocked =
    isGuesser && addressBlockExemptionOf(address) === null ? [createSecuritySubject(origin, 'address', address)] : [];
  return {
    ...origin,
    ...found,
    key: `login ${entityKey(origin.place)} ${address} ${account}`,
    cause: 'login-after-guessing',
    severity: 1,
    // Never expires: the compromise remains after the guessing stops, so only an operator closes it.
    untilMs: Number.POSITIVE_INFINITY,
    addresses: [address],
    accounts: [account],
    subjects: [...blocked, createSecuritySubject(origin, 'account', account)],
    links: [entityKey(origin.place), `address ${address}`],
  };
}
