import type { EntityRef } from '../../../model/entity.ts';
import type { Instance, Inventory } from '../../../model/inventory.ts';
import type { Signal } from '../../../model/signal.ts';
import { type Statement, statement } from '../../../model/statement.ts';
import type { AnalysisState } from '../../analyze/analysis-state.ts';
import { activeSignals } from '../../analyze/run-detectors.ts';
import type { Decision, Hold, Knowledge } from '../../knowledge/knowledge.ts';
import type { Monitor } from '../../monitor/monitor.ts';
import type { Topology } from '../../monitor/topology.ts';
import { consumersOf, topologyOf } from '../../monitor/topology.ts';

/** The data that playbook conditions can query. */
export interface PlaybookConditionFacts {
  readonly monitor: Monitor;
  readonly analysis: AnalysisState;
  readonly signals: readonly Signal[];
  readonly inventory: Inventory | null;
  readonly topology: Topology | null;
  readonly holds: readonly Hold[];
  readonly nowMs: number;
  /** The decision that is being executed, if any. */
  readonly decision?: Decision | null;
  /** Says which versions are bad. A playbook's own tests have none. */
  readonly knowledge?: Knowledge;
}

export function conditionFacts(input: {
  readonly monitor: Monitor;
  readonly analysis: AnalysisState;
  readonly holds: readonly Hold[];
  readonly nowMs: number;
  readonly decision?: Decision | null;
  readonly knowledge?: Knowledge;
  /** By default, all engine-reported and queried signals. */
  readonly signals?: readonly Signal[];
}): PlaybookConditionFacts {
  const { inventory } = input.monitor;
  const topology = inventory === null ? null : topologyOf(inventory);
  // Leave out faults that are suspected only from log text, because they must not justify an action.
  const signals = (input.signals ?? activeSignals(input.analysis)).filter(({ condition }) => !condition?.suspected);
  return { ...input, signals, inventory, topology };
}

/**
 * Thrown when a condition needs data that was not measured; the condition is then unknown rather than true or false.
 */
export class NoDataError extends Error {
  readonly why: Statement;

  constructor(why: Statement) {
    super('no data');
    this.why = why;
  }
}

/** An entity as playbook conditions see it. For a queue, `workload` is the workload that consumes it. */
export class ConditionEntity {
  readonly id: string;
  readonly kind: EntityRef['kind'];
  readonly workload: string;
  readonly node: string;

  constructor(ref: EntityRef, topology: Topology | null) {
    this.id = ref.id;
    this.kind = ref.kind;
    const instance = ref.kind === 'instance' ? topology?.instances.get(ref.id) : undefined;
    this.workload = instance?.workloadId ?? workloadOf(ref, topology);
    this.node = ref.kind === 'node' ? ref.id : (instance?.nodeId ?? '');
  }
}

function workloadOf(ref: EntityRef, topology: Topology | null): string {
  if (ref.kind === 'workload') return ref.id;
  if (topology === null) return '';
  if (ref.kind === 'queue') return consumersOf(topology, ref.id)[0]?.id ?? '';
  if (ref.kind === 'job') return topology.inventory.jobs.find((job) => job.id === ref.id)?.workloadId ?? '';
  if (ref.kind !== 'replica-group') return '';
  const member = topology.groups.get(ref.id)?.members[0]?.instanceId;
  return topology.instances.get(member ?? '')?.workloadId ?? '';
}

export function requireTopology(facts: PlaybookConditionFacts): Topology {
  if (facts.topology === null) throw new NoDataError(statement('no-inventory'));
  return facts.topology;
}

export function requireInstance(facts: PlaybookConditionFacts, id: string): Instance {
  const instance = requireTopology(facts).instances.get(id);
  if (instance === undefined) throw new NoDataError(statement('not-in-inventory', { target: id }));
  return instance;
}

export function requireJob(facts: PlaybookConditionFacts, id: string) {
  const job = requireTopology(facts).jobs.get(id);
  if (job === undefined) throw new NoDataError(statement('entity-unknown', { kind: 'job', id }));
  return job;
}

export function requireNode(facts: PlaybookConditionFacts, id: string) {
  const node = requireTopology(facts).nodes.get(id);
  if (node === undefined) throw new NoDataError(statement('entity-unknown', { kind: 'node', id }));
  return node;
}

// An argument of a condition function. The type is loose because the CEL type checker has already validated the call.
// `Number()` converts a duration to ms.
type Argument = ConditionEntity & string;

/** A function that playbook conditions can call. Numbers are doubles, and times are in ms. */
export interface ConditionFunction {
  /** For example `series.last(Entity, string): double`. */
  readonly signature: string;
  readonly means: string;
  readonly call: (facts: PlaybookConditionFacts, ...args: Argument[]) => number | boolean | string;
}
