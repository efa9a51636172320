import { entityKey } from '../../../model/entity.ts';
import { hourMs, minuteMs } from '../../../model/time.ts';
import type { FailedConnection } from './attempts.ts';
import { RecentMap } from './recent-map.ts';

interface Run {
  firstAtMs: number;
  lastAtMs: number;
  readonly attemptsByHost: Map<string, number>;
  attemptsMax: number;
}

/**
 * Ansible works in batches of five hosts, and a wrong password delays each by a few seconds. The length bounds what a
 * guesser gains by trying each password on another host.
 */
const passwordRun = { gapMs: 10_000, runMsMax: minuteMs };
/** A key or an unknown account gains a guesser nothing, so such a run may take as long as a large fleet needs. */
const otherRun = { gapMs: 30_000, runMsMax: hourMs };
/** Hosts are polled in turn, so their lines arrive out of order. */
const runsKept = 8;

/** One command that tries an account on many hosts counts as often as it failed on any one of them. */
export class LoginFanOut {
  readonly #runs = new RecentMap<Run[]>(10_000);

  /** @returns how many of the connection's attempts were not seen on another host */
  newAttempts({ address, account, attempts, isPassword, origin: { atMs, place } }: FailedConnection): number {
    const { gapMs, runMsMax } = isPassword ? passwordRun : otherRun;
    const runs = this.#runs.use(`${address} ${account}`, () => []);
    let run = runs.find(
      ({ firstAtMs, lastAtMs }) =>
        atMs >= Math.max(firstAtMs - gapMs, lastAtMs - runMsMax) &&
        atMs <= Math.min(lastAtMs + gapMs, firstAtMs + runMsMax),
    );
    if (run === undefined) {
      run = { firstAtMs: atMs, lastAtMs: atMs, attemptsByHost: new Map(), attemptsMax: 0 };
      if (runs.push(run) > runsKept) runs.shift();
    }
    const onHost = (run.attemptsByHost.get(entityKey(place)) ?? 0) + attempts;
    const added = Math.max(0, onHost - run.attemptsMax);
    run.attemptsByHost.set(entityKey(place), onHost);
    run.attemptsMax += added;
    run.firstAtMs = Math.min(run.firstAtMs, atMs);
    run.lastAtMs = Math.max(run.lastAtMs, atMs);
    return added;
  }
}
