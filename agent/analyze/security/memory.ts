import { z } from 'zod';
import type { SecurityDetector } from './detector.ts';

/* What a restart must not forget, or every user would be a stranger and every destination new. Only vouched events. */

export const memoryKey = 'security baseline';
const entriesMax = 5_000;

const schema = z.object({
  logins: z.array(z.tuple([z.string(), z.object({ atMs: z.number(), accounts: z.array(z.string()) })])),
  requests: z.array(z.string()),
  destinations: z.array(z.string()),
});

export function memoryText({ vouched: { guessing, requests, egress } }: SecurityDetector): string {
  return JSON.stringify({
    logins: guessing.known.entries().slice(-entriesMax),
    requests: requests.seen
      .entries()
      .slice(-entriesMax)
      .map(([key]) => key),
    destinations: egress.knownKeys().slice(-entriesMax),
  } satisfies z.input<typeof schema>);
}

/** A text that cannot be read costs the baseline, and no more. */
export function restoreMemory({ vouched: { guessing, requests, egress } }: SecurityDetector, text: string): void {
  let kept: z.output<typeof schema> | undefined;
  try {
    kept = schema.safeParse(JSON.parse(text)).data;
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error;
  }
  for (const [address, { atMs, accounts }] of kept?.logins ?? [])
    for (const account of accounts) guessing.learn(address, account, atMs);
  for (const key of kept?.requests ?? []) requests.seen.set(key, true);
  for (const key of kept?.destinations ?? []) egress.accept(key);
}
