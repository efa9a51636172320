import { minuteMs } from './time.ts';

/** An engine that needs longer than this for one request counts as unreachable. */
export const requestMsMax = minuteMs;
/** The most that an engine's latency adds to any one deadline. */
const addedMsMax = 15 * minuteMs;
/** The next request may be slower than the slowest that was measured. */
const headroom = 2;

/** How many requests, one after another, each kind of work is given time for. */
export const requestsIn = { read: 4, preflight: 8, action: 20 } as const;

/**
 * The time to allow for work on an engine.
 * @param baseMs the time that it gets on an engine that answers at once
 * @param latencyMs the engine's slowest recent request; 0 if it answers at once
 * @param requests how many the work sends one after another
 */
export function allowedMs(baseMs: number, latencyMs: number, requests: number): number {
  return baseMs + Math.min(addedMsMax, requests * Math.min(requestMsMax, headroom * latencyMs));
}

/** Nothing listens at the engine's address. That is an outage, which waiting does not end. */
export const showsEngineDown = (error: string): boolean => /\b(ECONNREFUSED|ENOENT)\b/.test(error);
