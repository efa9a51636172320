import type { ReportedCondition } from '../../../model/conditions/condition.ts';
import type { EntityRef } from '../../../model/entity.ts';
import { entityKey } from '../../../model/entity.ts';
import type { SignalNumbers } from '../../../model/incidents/signal-numbers.ts';
import type { Inventory } from '../../../model/inventory.ts';
import type { Signal, SignalKind } from '../../../model/signal.ts';
import type { Statement } from '../../../model/statement.ts';
import type { Slo } from '../../../model/telemetry/slo.ts';
import type { Monitor } from '../../monitor/monitor.ts';
import type { Topology } from '../../monitor/topology.ts';
import type { BaselineExclusions } from './exclusions.ts';

/** One detector's result in one tick. Consecutive findings with the same id make up a signal. */
export interface Finding {
  readonly kind: SignalKind;
  readonly entity: EntityRef;
  readonly metric: string | null;
  /** When the anomaly began; if null, the tick in which it was first found is used. */
  readonly sinceMs: number | null;
  readonly score: number;
  readonly severity: Signal['severity'];
  readonly model: string;
  readonly explanation: Statement;
  readonly numbers?: SignalNumbers;
  readonly trust?: Signal['trust'];
  readonly harm?: true;
  readonly condition?: ReportedCondition;
  readonly stop?: Signal['stop'];
}

/** The inputs available to every detector. */
export interface AnalysisContext {
  readonly monitor: Monitor;
  readonly inventory: Inventory;
  readonly topology: Topology;
  readonly slos: readonly Slo[];
  readonly nowMs: number;
  /** Absent if incidents are not tracked. */
  readonly exclusions?: BaselineExclusions | undefined;
}

/**
 * Builds a condition's signal id from its source and key only. The id is thus stable when the condition's type, entity
 * or explanation changes.
 */
export function conditionSignalId({ source, key }: Pick<ReportedCondition, 'source' | 'key'>): string {
  return `condition:${source}/${key}`;
}

export function signalIdOf(finding: Finding): string {
  const metric = finding.metric === null ? '' : `:${finding.metric}`;
  const trust = finding.trust === undefined ? '' : ` (${finding.trust})`;
  if (finding.condition !== undefined) return `${conditionSignalId(finding.condition)}${trust}`;
  return `${finding.kind}:${entityKey(finding.entity)}${metric}${trust}`;
}

/** Removes the ` (queried)` or ` (pushed)` suffix from a signal id. */
export function withoutTrustSuffix(signalId: string): string {
  return signalId.endsWith(')') ? signalId.replace(/ \((queried|pushed)\)$/, '') : signalId;
}
