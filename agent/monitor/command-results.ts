import type { CommandObservation } from '../../model/observation.ts';
import { sum } from '../../model/statistics.ts';
import { probeNameOf, probeSliPrefix, type Sli } from '../../model/telemetry/sli.ts';
import { secondMs } from '../../model/time.ts';

/** What one accepted probe, inspection or gauge has shown. */
export interface CommandResults {
  last: CommandObservation;
  /** An inspection's newest healthy outputs, oldest first. The last may have been taken before a fault was noticed. */
  healthy: readonly CommandObservation[];
  /** A gauge's readings of the last ten minutes in its present instance, oldest first. */
  readings: readonly { readonly atMs: number; readonly used: number; readonly isClimb: boolean }[];
  /** When the first of a probe's failures since its last pass ended. */
  failingSinceMs: number | null;
  /** Why a probe's failures say nothing of the application: its program is `missing`, or counted `work-is-good`. */
  suspicion: 'missing' | 'work-is-good' | null;
}

type Results = { readonly commands: ReadonlyMap<string, CommandResults> };

export const resultsOfSli = ({ commands }: Results, sli: Sli): CommandResults | undefined =>
  sli.isCommand ? commands.get(probeNameOf(sli)) : undefined;

/** Whether this is the name of a command probe's SLI, and no run of that probe is known. */
export const isUnknownProbe = ({ commands }: Results, sliName: string | null): boolean =>
  sliName?.startsWith(probeSliPrefix) === true && !commands.has(sliName.slice(probeSliPrefix.length));

/** A shorter run does not show in the median of an instance's CPU samples. */
const longRunMs = 8 * secondMs;

/** The cores that an instance uses for the agent's own probes, as their last runs show. */
export function coresOfProbesIn({ commands }: Results, instanceId: string, nowMs: number): number {
  const cores = [...commands.values()].map(({ last: { probe, cpuMs = 0, startedAtMs, observedAtMs, ...run } }) => {
    const tookMs = observedAtMs - startedAtMs;
    if (!probe || run.instanceId !== instanceId || nowMs - observedAtMs > probe.nextWithinMs) return 0;
    // A probe with long pauses is mostly not running.
    return tookMs >= longRunMs && 5 * tookMs >= probe.nextWithinMs ? cpuMs / tookMs : 0;
  });
  return sum(cores);
}

/** Counters, ids and times differ between any two runs. */
export const shapeOfLine = (line: string): string => line.replace(/\d+/g, '0').replace(/\s+/g, ' ');

/** Whether two outputs differ in more than their numbers and the order of their lines. */
export function hasOtherWords(a: readonly string[], b: readonly string[]): boolean {
  const shapesOf = (lines: readonly string[]) => new Set(lines.filter((line) => line.trim() !== '').map(shapeOfLine));
  return shapesOf(a).symmetricDifference(shapesOf(b)).size > 0;
}
