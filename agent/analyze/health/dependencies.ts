import { memoizeWeakById } from '../../../model/collections/memoize.ts';
import type { RankedCause } from '../../../model/incident.ts';
import type { Signal } from '../../../model/signal.ts';
import type { Statement } from '../../../model/statement.ts';
import { workloadsNeededBy } from '../../monitor/dependencies.ts';
import type { Topology } from '../../monitor/topology.ts';
import { servicesBehind, withAllCallees } from '../services/service-graph.ts';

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
      signal: signals.find(
        ({ severity, entity }) =>
          severity === 'critical' && entity.kind === 'instance' && topology.instances.get(entity.id)?.workloadId === id,
      ),
      measured: measure?.(id) ?? null,
    }))
    .filter(({ id, signal, measured }) => signal !== undefined || measured !== null || blamedIds.includes(id))
    .sort((a, b) => placeOf(a) - placeOf(b));
}
