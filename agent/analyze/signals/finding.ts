import type { ReportedCondition } from '../../../model/condition.ts';
import type { EntityRef } from '../../../model/entity.ts';
import { entityKey } from '../../../model/entity.ts';
import type { Inventory } from '../../../model/inventory.ts';
import type { Signal, SignalKind } from '../../../model/signal.ts';
import type { SignalNumbers } from '../../../model/signal-numbers.ts';
import type { Slo } from '../../../model/slo.ts';
import type { Statement } from '../../../model/statement.ts';
import type { Monitor } from '../../monitor/monitor.ts';
import type { Topology } from '../../monitor/topology.ts';
import type { Exclusions } from './exclusions.ts';

/** What one detector says in one tick. The life of a signal is made of consecutive findings with the same id. */
export interface Finding {
  readonly kind: SignalKind;
  readonly entity: EntityRef;
  readonly metric: string | null;
  /** Where the evidence begins; null: the tick in which it was first found. */
  readonly sinceMs: number | null;
  readonly score: number;
  readonly severity: Signal['severity'];
  readonly model: string;
  readonly explanation: Statement;
  readonly numbers?: SignalNumbers;
  readonly trust?: Signal['trust'];
  readonly condition?: ReportedCondition;
}

/** What every detector may look at. */
export interface Scene {
  readonly monitor: Monitor;
  readonly inventory: Inventory;
  readonly topology: Topology;
  readonly slos: readonly Slo[];
  readonly nowMs: number;
  /** Absent where no incidents are kept. */
  readonly exclusions?: Exclusions | undefined;
}

/** By its key alone: the fault stays the same signal while its type, its entity and its explanation change. */
export function conditionId({ source, key }: Pick<ReportedCondition, 'source' | 'key'>): string {
  return `condition:${source}/${key}`;
}

export function signalIdOf(finding: Finding): string {
  const metric = finding.metric === null ? '' : `:${finding.metric}`;
  const trust = finding.trust === undefined ? '' : ` (${finding.trust})`;
  if (finding.condition !== undefined) return `${conditionId(finding.condition)}${trust}`;
  return `${finding.kind}:${entityKey(finding.entity)}${metric}${trust}`;
}

/** The id that a signal would have if an engine had told it. */
export function withoutTrust(signalId: string): string {
  return signalId.replace(/ \((queried|pushed)\)$/, '');
}
