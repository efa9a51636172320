import { commandHash, type ListedCommand } from '../../config/commands/acceptance.ts';
import { type CommandOf, type Commands, isForDrafting } from '../../config/commands/schema.ts';
import { memoizeWeak } from '../../model/collections/memoize.ts';
import type { CommandObservation } from '../../model/observation.ts';
import { minuteMs, secondMs } from '../../model/time.ts';

/** A probe, an inspection or a gauge, with its defaults. */
export interface Reading {
  readonly list: CommandObservation['list'];
  readonly entry: CommandOf<'probes'>;
  readonly hash: string;
  readonly timeoutMs: number;
  /** From one start to the next. Inspections have a schedule of their own. */
  readonly everyMs: number;
}

/** A probe that hangs has failed twice within 15 + 20 + 20 s of the harm. */
const defaults = {
  probes: { timeoutMs: 20 * secondMs, everyMs: 15 * secondMs },
  inspections: { timeoutMs: 5 * secondMs, everyMs: Infinity },
  gauges: { timeoutMs: 5 * secondMs, everyMs: minuteMs },
};

/** Null for a repair. */
export function readingOf(listed: ListedCommand): Reading | null {
  if (listed.kind === 'repairs') return null;
  const entry = listed.entry as CommandOf<'probes'>;
  const { timeout: timeoutMs = defaults[listed.kind].timeoutMs, every: everyMs = defaults[listed.kind].everyMs } =
    entry;
  return { list: listed.kind, entry, hash: commandHash(listed), timeoutMs, everyMs };
}

/** What the running agent runs. */
export const readingsIn = memoizeWeak((commands: Commands): Reading[] =>
  (['probes', 'inspections', 'gauges'] as const).flatMap((kind) =>
    commands[kind].flatMap((entry) => (isForDrafting(entry) ? [] : (readingOf({ kind, entry }) ?? []))),
  ),
);

/** A probe that polls is waiting for a job, of which an answered request says nothing. */
export function workOfProbe({ work, exec }: Reading['entry']): 'requests' | 'jobs' {
  const text = exec.join(' ');
  return work ?? (/\b(curl|wget)\b/.test(text) && !/\b(sleep|while|until|git)\b/.test(text) ? 'requests' : 'jobs');
}
