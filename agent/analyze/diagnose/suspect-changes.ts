import type { EventName } from '../../../model/observation.ts';
import type { Signal } from '../../../model/signal.ts';
import { minuteMs } from '../../../model/time.ts';
import { changeShowsWithinMs } from '../incidents/timing.ts';
import type { ServiceScope } from '../services/readings.ts';
import { measuredAfterMs } from '../services/repair-aftermath.ts';
import { rolloutSeenWithinMs, rolloutsOf } from '../services/symptoms.ts';

/** A release or a setting that a workload got, on any engine. */
export interface WorkloadChange {
  readonly cause: 'bad-deploy' | 'config-error';
  readonly event: EventName;
  readonly atMs: number;
}

/** For each kind of symptom: how long after it a change may be dated, and how long a change may take to show in it. */
const windows = {
  instance: { slackMs: 5_000, withinMs: changeShowsWithinMs },
  gradual: { slackMs: 5_000, withinMs: Infinity },
  work: { slackMs: rolloutSeenWithinMs, withinMs: changeShowsWithinMs },
  /** Logs and counters, with nothing measured to compare. */
  unmeasured: { slackMs: rolloutSeenWithinMs, withinMs: 2 * measuredAfterMs },
  /** A backlog takes time to reach an SLO, which may be at risk from an earlier fault. */
  slo: { slackMs: Infinity, withinMs: 15 * minuteMs },
};

export interface Onset {
  readonly sinceMs: number;
  readonly of: keyof typeof windows;
}

/** The changes of a workload that came at the right time to have caused a symptom, the latest first. */
export function suspectChangesOf(
  scope: Pick<ServiceScope, 'monitor'>,
  workloadId: string,
  { sinceMs, of }: Onset,
): WorkloadChange[] {
  const { slackMs, withinMs } = windows[of];
  return workloadChangesOf(scope, workloadId).filter(
    ({ atMs }) => atMs <= sinceMs + slackMs && atMs >= sinceMs - withinMs,
  );
}

/** The latest first. */
export const workloadChangesOf = (scope: Pick<ServiceScope, 'monitor'>, workloadId: string): WorkloadChange[] =>
  rolloutsOf(scope, workloadId)
    .map(
      ({ name, observedAtMs }): WorkloadChange => ({
        cause: name === 'config.changed' ? 'config-error' : 'bad-deploy',
        event: name,
        atMs: observedAtMs,
      }),
    )
    .reverse();

export const onsetOfSignal = ({ kind, sinceMs }: Signal): Onset => ({
  sinceMs,
  of: kind === 'trend-to-limit' || kind === 'killed-for-memory' ? 'gradual' : 'instance',
});
