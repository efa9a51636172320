import type { ChangeCheck } from '../../../model/changes/change-check.ts';
import type { RecordedChange } from '../../../model/changes/recorded-change.ts';
import type { Signal } from '../../../model/signal.ts';
import { dayMs } from '../../../model/time.ts';
import type { StoredModelState } from '../predict/models/live-forecasts.ts';
import { recentMs, type ServiceScope } from '../services/readings.ts';
import { measuredAfterMs } from '../services/repair-aftermath.ts';
import { compareChange } from './compare-change.ts';

const storedKey = 'change-checks';
const checkEveryMs = 10_000;
/** Later faults are incidents, whose diagnosis weighs the change among other suspects. */
const watchedMs = 2 * measuredAfterMs;

/** Checks every recorded change after it takes effect. A check pages nobody: harm is for the detectors to raise. */
export class ChangeChecks {
  readonly byChangeId: Map<string, ChangeCheck>;
  #checkedAtMs = 0;

  constructor(stored?: ReadonlyMap<string, string>) {
    this.byChangeId = parseChecks(stored?.get(storedKey) ?? '[]');
  }

  /** @returns the state to store, if a check has ended */
  update(scope: ServiceScope, raised: () => readonly Signal[]): StoredModelState | null {
    const { topology, monitor, nowMs } = scope;
    if (Math.abs(nowMs - this.#checkedAtMs) < checkEveryMs) return null;
    this.#checkedAtMs = nowMs;
    let hasEnded = false;
    for (const change of topology.inventory.recordedChanges ?? []) {
      const { id, workloadIds, ended, traits } = change;
      const effectAtMs = effectTimeOf(change);
      const known = this.byChangeId.get(id);
      const last = known?.effectAtMs === effectAtMs ? known : undefined;
      const hasPast = effectAtMs >= (monitor.beganAtMs ?? nowMs) + recentMs;
      const isFinal = ended !== undefined || nowMs - effectAtMs > watchedMs;
      if (last?.isFinal || (last === undefined && (isFinal || !hasPast || traits.includes('cosmetic')))) continue;
      // What follows harm is mostly its repair.
      const found =
        last && (isFinal || last.result === 'harmful') ? last : compareChange(scope, workloadIds, effectAtMs, raised());
      // Harm after good work is a fault of its own.
      const isOvertaken =
        last !== undefined && found.result === 'harmful' && ['same', 'better', 'differs'].includes(last.result);
      this.byChangeId.set(id, { ...(isOvertaken ? last : found), effectAtMs, isFinal: isFinal || isOvertaken });
      hasEnded ||= isFinal || isOvertaken;
    }
    for (const [id, { effectAtMs }] of this.byChangeId) if (nowMs - effectAtMs > dayMs) this.byChangeId.delete(id);
    return hasEnded
      ? { key: storedKey, text: JSON.stringify([...this.byChangeId].filter(([, { isFinal }]) => isFinal)) }
      : null;
  }
}

/** A workload's own change takes effect at once. A setting that it reads may do so only when it next starts. */
export const effectTimeOf = ({ entity, atMs, loads }: RecordedChange): number =>
  entity.kind === 'workload' ? atMs : Math.max(atMs, ...loads.map((load) => load.atMs));

/** Checks are only shown, so damaged ones are dropped. */
function parseChecks(text: string): Map<string, ChangeCheck> {
  try {
    return new Map(JSON.parse(text));
  } catch {
    return new Map();
  }
}
