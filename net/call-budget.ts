import type { ApiCallBudget, Clock } from '../agent/ports.ts';

const slices = 60;
const sliceMs = 1_000;

/** Rate limit for API calls. Counts in one-second buckets over the last minute, so memory use is constant. */
export function callBudget(perMinute: number, clock: Clock): ApiCallBudget {
  const counts = new Array<number>(slices).fill(0);
  let second = 0;
  let total = 0;
  const advance = () => {
    const now = Math.floor(clock.nowMs() / sliceMs);
    for (let i = Math.max(second + 1, now - slices + 1); i <= now; i += 1) {
      total -= counts[i % slices]!;
      counts[i % slices] = 0;
    }
    // Follow a clock that was set back, or the budget would stay spent until it had caught up.
    second = second - now > 5 ? now : Math.max(second, now);
  };
  return {
    perMinute,
    take(count) {
      advance();
      if (total + count > perMinute) return false;
      counts[second % slices]! += count;
      total += count;
      return true;
    },
    used() {
      advance();
      return total;
    },
  };
}

/** A budget for less urgent calls, which are refused once this share of the whole is used. */
export function shareOfCalls(calls: ApiCallBudget, ratio: number): ApiCallBudget {
  const perMinute = Math.floor(ratio * calls.perMinute);
  return {
    perMinute,
    take: (count) => calls.used() + count <= perMinute && calls.take(count),
    used: () => calls.used(),
  };
}
