import { memoizeWeakById } from '../../../model/collections/memoize.ts';
import type { RankedCause } from '../../../model/incident.ts';
import { isInstanceReady } from '../../../model/inventory.ts';
import type { Signal } from '../../../model/signal.ts';
import { type Statement, statement } from '../../../model/statement.ts';
import type { Knowledge } from '../../knowledge/knowledge-types.ts';
import { workloadsNeededBy } from '../../monitor/dependencies.ts';
import { replicasOf, type Topology } from '../../monitor/topology.ts';
import type { ServiceScope } from '../services/readings.ts';
import { servicesBehind, withAllCallees } from '../services/service-graph.ts';
import { isOutage } from '../services/symptoms.ts';
import { unreachedUntilMs } from '../services/unanswered.ts';
import { signalsAbout } from '../signals/signal-index.ts';

/** What the caller trusts to show a fault. Only what is given counts. */
export interface FaultEvidence {
  /** A critical one on a replica of the dependency counts. */
  readonly signals?: readonly Signal[];
  /** Diagnosed causes, of which one may lie in the dependency. */
  readonly causes?: readonly RankedCause[];
  /** Says why the dependency is unwell now; null if it is not. */
  readonly measure?: (workloadId: string) => Statement | null;
  /** Follows only declared dependencies, and only one step, instead of all calls. */
  readonly isDeclaredOnly?: true;
}

interface FaultyDependency {
  readonly id: string;
  readonly signal: Signal | undefined;
  readonly measured: Statement | null;
}

const declaredBy = memoizeWeakById((topology: Topology, id) =>
  workloadsNeededBy(topology, id).map((needed) => needed.id),
);

function firstCriticalSignalOf(topology: Topology, workloadId: string, signals: readonly Signal[]): Signal | undefined {
  return replicasOf(topology, [{ id: workloadId }])
    .flatMap(({ id }) => signalsAbout(signals, { kind: 'instance', id }))
    .filter(({ severity }) => severity === 'critical')
    .sort((a, b) => signals.indexOf(a) - signals.indexOf(b))[0];
}

/** The workloads at fault among those that these wait for: by the order of their signals, or else the nearest first. */
export function faultyDependencies(
  topology: Topology,
  workloadIds: readonly string[],
  { signals = [], causes = [], measure, isDeclaredOnly }: FaultEvidence,
): FaultyDependency[] {
  const ids = isDeclaredOnly
    ? workloadIds.flatMap((id) => declaredBy(topology, id))
    : [...withAllCallees(topology, workloadIds)].filter((id) => !workloadIds.includes(id));
  const blamedIds = causes.flatMap(({ entity }) => servicesBehind(topology, entity));
  const placeOf = ({ signal }: FaultyDependency) => (signal ? signals.indexOf(signal) : signals.length);
  return ids
    .map((id) => ({
      id,
      signal: firstCriticalSignalOf(topology, id, signals),
      measured: measure?.(id) ?? null,
    }))
    .filter(({ id, signal, measured }) => signal !== undefined || measured !== null || blamedIds.includes(id))
    .sort((a, b) => placeOf(a) - placeOf(b));
}

/** An instance that finishes less than it used to, with no work waiting and no busy peer, may just be getting none. */
const mayBeIdle = ({ explanation }: Signal): boolean =>
  explanation.code === 'finishes-nothing' &&
  typeof explanation.values.due !== 'string' &&
  explanation.values.due.code === 'past-finished';

/** A replica that has never started, as in a stuck rollout, takes nothing from callers while most of the others go on serving. */
function waitsBesideServing({ kind, entity, sinceMs }: Signal, topology: Topology): boolean {
  if (kind !== 'pending') return false;
  return servicesBehind(topology, entity).some((id) => {
    const serving = replicasOf(topology, [{ id }]).filter(
      (replica) => isInstanceReady(replica) && (replica.startedAtMs ?? Infinity) <= sinceMs,
    );
    return 2 * serving.length > (topology.workloads.get(id)?.desired ?? Infinity);
  });
}

export interface DependencyOutage {
  readonly why: Statement;
  /** When all dependencies were known to be back; infinity while one is still down. */
  readonly untilMs: number;
}

/**
 * Describes an outage of a dependency at any time since `sinceMs`, even one that has ended; null if there was none. Only
 * the engine and the dependency's exporter count, because a faulty caller can make the dependency's own requests fail.
 */
export function dependencyOutageSince(
  scope: ServiceScope,
  knowledge: Pick<Knowledge, 'signals' | 'clearedSignals'> | undefined,
  workloadIds: readonly string[],
  sinceMs: number,
): DependencyOutage | null {
  // A replica that has been down for long, such as a job that has ended, was not needed for the work in between.
  const signals = [...(knowledge?.signals.values() ?? []), ...(knowledge?.clearedSignals.values() ?? [])].filter(
    (signal) =>
      isOutage(signal) &&
      !mayBeIdle(signal) &&
      signal.trust !== 'pushed' &&
      (signal.clearedAtMs ?? signal.sinceMs) >= sinceMs &&
      !waitsBesideServing(signal, scope.topology),
  );
  const measure = (service: string) =>
    unreachedUntilMs(scope, service, sinceMs) === null ? null : statement('exporter-unanswered', { service });
  const faulty = faultyDependencies(scope.topology, workloadIds, { signals, measure });
  const [first] = faulty;
  if (first === undefined) return null;
  const ends = faulty.flatMap(({ id }) => [
    unreachedUntilMs(scope, id, sinceMs) ?? sinceMs,
    ...signals
      .filter(({ entity }) => servicesBehind(scope.topology, entity).includes(id))
      .map(({ clearedAtMs }) => clearedAtMs ?? Infinity),
  ]);
  const why = statement('about', { what: first.id, why: first.measured ?? first.signal?.explanation ?? '' });
  return { why, untilMs: Math.max(...ends) };
}
