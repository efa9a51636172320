import type { Clock, Lease, LeaseGrant } from '../../agent/ports.ts';

/** The fastest clock of a campaign counts two seconds a second, and may be set forward while somebody waits. */
const hurry = 4;

/**
 * A lease that is held to its promise by somebody who only sees its answers: an epoch belongs to one holder, a later
 * holder gets a higher one, and nobody gets it while it was granted to another beyond the time that the asker reads,
 * unless that one has long stopped to renew it.
 * @param clock the true time
 */
export function watchedLease(lease: Lease, clock: Clock, broken: (what: string) => void): Lease {
  let last: (LeaseGrant & { readonly holder: string; readonly forsakenAtMs: number }) | null = null;
  return {
    acquire(holder, ttlMs, nowMs) {
      const grant = lease.acquire(holder, ttlMs, nowMs);
      if (grant === null) return null;
      if (last !== null && last.holder !== holder) {
        if (grant.epoch <= last.epoch)
          broken(`the lease changed its holder without a new epoch (epoch ${grant.epoch})`);
        if (last.expiresAtMs > nowMs && last.forsakenAtMs > clock.nowMs())
          broken('the lease was granted to another agent before it expired');
      }
      last = { ...grant, holder, forsakenAtMs: clock.nowMs() + ttlMs / hurry };
      return grant;
    },
    current: (holder, nowMs) => lease.current(holder, nowMs),
    release(holder) {
      if (last?.holder === holder) last = { ...last, expiresAtMs: 0 };
      lease.release(holder);
    },
  };
}
