import { Cron, CronDate } from 'croner';
import { t } from '../../model/messages/language.ts';

/** A time window in which the policy is stricter. */
export interface PolicyWindow {
  readonly id: string;
  readonly effect: 'deny' | 'ask';
  readonly why: string;
  /** A cron window spares pages only if it says so, because an unchanged policy must not permit more. */
  readonly sparesPages?: true;
  /**
   * The occurrence of the window that contains the given time, or null. Both ends are in Unix ms; the end is exclusive.
   */
  readonly spanAt: (nowMs: number) => { readonly fromMs: number; readonly toMs: number } | null;
}

export interface RecurringWindow extends Pick<PolicyWindow, 'spanAt'> {
  /** The first occurrence of the window that begins after the given time. */
  readonly nextSpan: (afterMs: number) => { readonly fromMs: number; readonly toMs: number };
}

export type CompiledCronWindow =
  ({ readonly ok: true } & RecurringWindow) | { readonly ok: false; readonly message: string };

/**
 * Compiles a cron expression into spans of `durationMs`. Daylight saving time shifts a span's start but never its
 * length.
 */
export function compileCronWindow(cron: string, durationMs: number, zone: string): CompiledCronWindow {
  try {
    const begins = new Cron(cron, { timezone: zone, mode: '5-part', paused: true });
    if (begins.nextRun(isoUtc(0)) === null) return { ok: false, message: t`never matches a date` };
    const nextSpan = (afterMs: number) => {
      const fromMs = begins.nextRun(isoUtc(afterMs))?.getTime() ?? Number.POSITIVE_INFINITY;
      return { fromMs, toMs: fromMs + durationMs };
    };
    return { ok: true, spanAt: cachedSpanAt(begins, durationMs), nextSpan };
  } catch (error) {
    if (error instanceof Error) return { ok: false, message: error.message.split('. ')[0]! };
    throw error;
  }
}

/**
 * Finds the window occurrence that contains a time. The result is cached until the window next opens or closes, because
 * every verdict needs it and a cron search is slow.
 */
function cachedSpanAt(begins: Cron, durationMs: number): PolicyWindow['spanAt'] {
  let known: { fromMs: number; untilMs: number; span: { fromMs: number; toMs: number } | null } | null = null;
  return (nowMs) => {
    if (known !== null && nowMs >= known.fromMs && nowMs < known.untilMs) return known.span;
    // The window is open if it last opened less than its duration ago.
    const fromMs = begins.nextRun(isoUtc(nowMs - durationMs))?.getTime() ?? Number.POSITIVE_INFINITY;
    const span = fromMs <= nowMs ? { fromMs, toMs: fromMs + durationMs } : null;
    known = { fromMs: span?.fromMs ?? nowMs, untilMs: span?.toMs ?? fromMs, span };
    return span;
  };
}

/** Whether an IANA zone name is known on this machine. */
export function isKnownTimeZone(zone: string): boolean {
  try {
    new Intl.DateTimeFormat('en', { timeZone: zone });
    return true;
  } catch (error) {
    if (error instanceof RangeError) return false;
    throw error;
  }
}

/**
 * Parses `2026-03-03T10:00` as local time in the zone, or a time with `Z` or an offset as given; null for anything
 * else.
 */
export function parseInstantMs(text: string, zone: string): number | null {
  const match = /^(\d{4}-\d\d-\d\dT\d\d:\d\d)(:\d\d)?(Z|[+-]\d\d:\d\d)?$/.exec(text);
  if (match === null) return null;
  const [, minutes, seconds = ':00', offset] = match;
  try {
    if (offset === undefined) return new CronDate(`${minutes}${seconds}`, zone).getTime();
    return new CronDate(`${minutes}${seconds}Z`, 'UTC').getTime() - offsetMs(offset);
  } catch (error) {
    // The library throws on an invalid date.
    if (error instanceof Error) return null;
    throw error;
  }
}

function offsetMs(offset: string): number {
  if (offset === 'Z') return 0;
  const sign = offset.startsWith('-') ? -1 : 1;
  return sign * (Number(offset.slice(1, 3)) * 3_600_000 + Number(offset.slice(4, 6)) * 60_000);
}

// Uses the Swedish locale because it formats dates as ISO 8601. `Date` is not allowed in the agent's deterministic
// core.
const utcFormat = new Intl.DateTimeFormat('sv-SE', { timeZone: 'UTC', dateStyle: 'short', timeStyle: 'medium' });

/** Formats a time for the cron library: ISO 8601 in UTC, in whole seconds. */
export function isoUtc(atMs: number): string {
  return `${utcFormat.format(atMs).replace(' ', 'T')}Z`;
}
