import { z } from 'zod';
import { tryParseJson } from '../../../model/strings/json.ts';
import type { SecurityDetector } from './detector.ts';
import { WeeklyPeak } from './weekly-peak.ts';

/*
 * Key under which the security baseline is saved in the model store. Without a saved baseline, every user and
 * destination would look new after a restart.
 */

export const securityBaselineKey = 'security baseline';
const entriesMax = 5_000;

const times = z.array(z.tuple([z.string(), z.number()])).default([]);

const schema = z.object({
  logins: z.array(z.tuple([z.string(), z.object({ atMs: z.number(), accounts: z.array(z.string()) })])),
  requests: z.array(z.string()),
  destinations: z.array(z.string()),
  keys: times,
  privilegedRuns: times,
  egressPeaks: z.array(z.tuple([z.string(), z.array(z.tuple([z.number(), z.number()]))])).default([]),
});

export function serializeSecurityBaseline({ vouched: { guessing, requests, egress } }: SecurityDetector): string {
  return JSON.stringify({
    logins: guessing.known.entries().slice(-entriesMax),
    requests: requests.seen
      .entries()
      .slice(-entriesMax)
      .map(([key]) => key),
    destinations: egress.knownKeys().slice(-entriesMax),
    keys: guessing.keys.knownSinceMs.entries().slice(-entriesMax),
    privilegedRuns: requests.lastRunAtMs.entries().slice(-entriesMax),
    egressPeaks: egress.peaks
      .entries()
      .slice(-entriesMax)
      .map(([host, peak]) => [host, peak.entries()]),
  } satisfies z.input<typeof schema>);
}

/** Loads the saved security baseline into the detector. Corrupt data is ignored. */
export function restoreSecurityBaseline(
  { vouched: { guessing, requests, egress } }: SecurityDetector,
  text: string,
): void {
  const stored = schema.safeParse(tryParseJson(text)).data;
  for (const [address, { atMs, accounts }] of stored?.logins ?? [])
    for (const account of accounts) guessing.learn({ address, account }, atMs);
  for (const [key, atMs] of stored?.keys ?? []) guessing.keys.knownSinceMs.set(key, atMs);
  for (const [key, atMs] of stored?.privilegedRuns ?? []) requests.lastRunAtMs.set(key, atMs);
  for (const [host, days] of stored?.egressPeaks ?? [])
    for (const day of days) egress.peaks.use(host, () => new WeeklyPeak()).add(...day);
  for (const key of stored?.requests ?? []) requests.seen.set(key, true);
  for (const key of stored?.destinations ?? []) egress.accept(key);
}
