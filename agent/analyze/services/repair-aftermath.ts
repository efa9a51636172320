import type { CauseKind } from '../../../model/incident.ts';

/** Causes that are what is left when nothing else explains a service's symptoms. */
export const causesByElimination: readonly CauseKind[] = [
  'failing-service',
  'slow-service',
  'slow-sink',
  'traffic-lost',
];
/** This long after a start, the samples are those of the new replica. */
export const measuredAfterMs = 90_000;
/** Rates are averages, so they show the whole of a change only after this long. */
export const settlesMs = 75_000;
