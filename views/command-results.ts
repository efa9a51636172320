import type { Monitor } from '../agent/monitor/monitor.ts';
import { t } from '../model/messages/language.ts';
import type { CommandObservation } from '../model/observation.ts';

/** The last result of an accepted probe, inspection or gauge. */
export interface CommandRow {
  readonly name: string;
  readonly list: CommandObservation['list'];
  readonly workloadId: string;
  readonly purpose: string;
  readonly atMs: number;
  readonly result: CommandObservation['result'];
  readonly problem: string | null;
  /** The probe's failures are not taken for harm, and it waits for review. */
  readonly isSuspect: boolean;
  /** Null for a reader who may not inspect. */
  readonly lines: readonly string[] | null;
}

type Results = Pick<Monitor, 'commands'>;

/** An entry is listed once it has run. */
export const commandRows = ({ commands }: Results, mayInspect: boolean): CommandRow[] =>
  [...commands.values()].map(({ last, suspicion }) => ({
    ...{ name: last.name, list: last.list, workloadId: last.entity.id, purpose: last.purpose },
    ...{ atMs: last.observedAtMs, result: last.result, problem: last.problem ?? null },
    isSuspect: suspicion !== null,
    lines: mayInspect ? last.lines : null,
  }));

/** The probes that measure nothing now, for `status`. */
export const commandProblems = ({ commands }: Results): string[] =>
  [...commands.values()].flatMap(({ last: { list, name, result, problem = '' }, suspicion }) => {
    if (list !== 'probes' || (suspicion === null && result !== 'unknown')) return [];
    if (suspicion === null) return t`the probe ${name} counts nothing: ${problem}`;
    const why = suspicion === 'missing' ? problem : t`it fails while counted work of its kind is good`;
    return t`the probe ${name} is suspect: ${why}; run homeostat review`;
  });
