import { hasSameItems } from '../../../model/collections/same-data.ts';
import { median, quantile, sum } from '../../../model/statistics.ts';
import { badRatioOf, sumWork, totalWork } from '../../../model/telemetry/sli.ts';
import { minuteMs } from '../../../model/time.ts';
import type { WorkPeriod } from '../../monitor/slis/work-history.ts';
import { failingAbove } from '../services/symptoms.ts';

export interface UsualWork {
  /** NaN without a past. */
  readonly badRatio: number;
  readonly perMs: number;
  /** The rate of the good work alone, which failures cannot raise. */
  readonly goodPerMs: number;
  /** Work that comes in batches pauses for this long again and again. */
  readonly pauseMs: number;
}

/** Fewer events say little of their share of failures. */
const stretchEventsMin = 50;

/** Joins steps into stretches of a minute or more, each with at least this much work. A shorter rest is left out. */
function stretchesOf(steps: readonly WorkPeriod[], eventsMin: number): WorkPeriod[] {
  const stretches: WorkPeriod[] = [];
  let open = { fromMs: steps[0]?.fromMs ?? 0, toMs: 0, good: 0, bad: 0 };
  for (const { toMs, good, bad } of steps) {
    open.toMs = toMs;
    open.good += good;
    open.bad += bad;
    if (toMs - open.fromMs < minuteMs || totalWork(open) < eventsMin) continue;
    stretches.push(open);
    open = { fromMs: toMs, toMs, good: 0, bad: 0 };
  }
  return stretches.length === 0 && totalWork(open) > 0 ? [open] : stretches;
}

/** By the newest step, since many ticks ask about the same ones. */
const known = new WeakMap<WorkPeriod, { readonly steps: readonly WorkPeriod[]; readonly usual: UsualWork }>();

/** What these steps show as normal. A fault may have begun among them, so the better stretches count. */
export function usualWorkOf(steps: readonly WorkPeriod[]): UsualWork {
  const newest = steps.at(-1);
  const cached = newest && known.get(newest);
  if (cached && hasSameItems(cached.steps, steps)) return cached.usual;
  for (const step of steps) known.delete(step);
  const usual = measure(steps);
  if (newest) known.set(newest, { steps, usual });
  return usual;
}

/** Work that fails is tried again, and is caught up in the next minute. Beside that pace, a recovery would look like a stall. */
function withoutRetries(minutes: readonly WorkPeriod[], calmMax: number): readonly WorkPeriod[] {
  const fails = (minute: WorkPeriod | undefined) => minute !== undefined && badRatioOf(minute) >= calmMax;
  const calm = minutes.filter((minute, index) => !fails(minute) && !fails(minutes[index - 1]));
  return calm.some((minute) => totalWork(minute) > 0) ? calm : minutes;
}

function measure(steps: readonly WorkPeriod[]): UsualWork {
  const busy = steps.filter((step) => totalWork(step) > 0);
  const [first, last] = [busy[0], busy.at(-1)];
  if (first === undefined || last === undefined) return { badRatio: Number.NaN, perMs: 0, goodPerMs: 0, pauseMs: 0 };
  const stretches = stretchesOf(busy, stretchEventsMin);
  const ratios = stretches.map(badRatioOf);
  const calmMax = failingAbove(ratios.length < 10 ? Math.min(...ratios) : quantile(ratios, 0.1));
  const minutes = withoutRetries(
    stretchesOf(steps.slice(steps.indexOf(first), steps.lastIndexOf(last) + 1), 0),
    calmMax,
  );
  const lengthMs = ({ fromMs, toMs }: WorkPeriod) => Math.max(1_000, toMs - fromMs);
  const pausesMs = busy.map(({ fromMs }, index) => fromMs - (busy[index - 1]?.toMs ?? fromMs)).filter((ms) => ms > 0);
  return {
    badRatio: badRatioOf(sumWork(stretches.filter((stretch) => badRatioOf(stretch) < calmMax))) || 0,
    perMs:
      median(minutes.map((minute) => totalWork(minute) / lengthMs(minute))) ||
      totalWork(sumWork(minutes)) / sum(minutes.map(lengthMs)),
    goodPerMs: median(minutes.map((minute) => minute.good / lengthMs(minute))),
    // One or two pauses may have been outages.
    pauseMs: pausesMs.sort((a, b) => b - a)[2] ?? 0,
  };
}
