import { InvertedIndex } from '../../../model/collections/inverted-index.ts';
import { type Signal, signalTraits } from '../../../model/signal.ts';
import { watchedCounterOf } from '../../../model/telemetry/watched-counter.ts';
import { slisOfWorkload } from '../../monitor/slis/sli-index.ts';
import { producersOf } from '../../monitor/topology.ts';
import type { SignalGroup } from '../incidents/group-signals.ts';
import { isInstancesOwnFault, isLoadSignal } from '../incidents/symptoms.ts';
import { onsetMsOf, sameFaultMs, sameOnsetMs } from '../incidents/timing.ts';
import { isTextSignal } from '../signals/trust.ts';
import { withPools } from './pools.ts';
import { isService, type ServiceScope } from './readings.ts';
import {
  namespaceOf,
  sendersOf,
  servicesBehind,
  taskQueuesOf,
  withAllCallees,
  withAllConnected,
} from './service-graph.ts';
import { isOutage, isServiceSymptom } from './symptoms.ts';

type Scope = Pick<ServiceScope, 'monitor' | 'topology'>;

/** What a group says: that something is broken, that a service does badly, or only that its log or load changed. */
const strengths = { fault: 2, symptom: 1, hint: 0 };

/** A service that has its own SLO and is linked to nothing keeps its own incident, as it does when that SLO burns. */
const isOfSeparateSlo = ({ monitor, topology }: Scope, { entity, metric }: Signal): boolean =>
  slisOfWorkload(monitor.work, entity.id).some(({ source, name }) => source === 'slo' && name === metric) &&
  withAllConnected(topology, [entity.id]).size === 1;

function describe(scope: Scope, group: SignalGroup) {
  const { topology } = scope;
  const strengthOf = (signal: Signal) => {
    if (isServiceSymptom(scope, signal)) return strengths.symptom;
    const isHint =
      isTextSignal(signal) || signal.kind === 'multivariate' || signal.metric === 'work.errors' || isLoadSignal(signal);
    return isHint && !isInstancesOwnFault(signal) ? strengths.hint : strengths.fault;
  };
  const services = [
    ...new Set(
      [group.anchor, ...group.signals.map(({ entity }) => entity)].flatMap((entity) =>
        servicesBehind(topology, entity),
      ),
    ),
  ];
  return {
    group,
    services,
    // What a relay counts is done by those that send to it.
    waitsFor: withPools(
      scope,
      withAllCallees(topology, [...services, ...services.flatMap((id) => sendersOf(topology, id))]),
    ),
    producers: services.flatMap((id) => taskQueuesOf(topology, id)).flatMap(({ id }) => producersOf(topology, id)),
    hasCounters:
      group.signals.some(({ metric }) => watchedCounterOf(metric) !== undefined) ||
      group.signals.every((signal) => signal.kind === 'bad-work' && !isOfSeparateSlo(scope, signal)),
    strength: Math.max(...group.signals.map(strengthOf)),
    onsetMs: onsetMsOf(group.signals),
  };
}

type Described = ReturnType<typeof describe> & {
  /** Set for counters that are connected with a measured symptom: the part of the graph in which their fault lies. */
  readonly part?: ReadonlySet<string>;
};

function withPart({ topology }: Scope, counted: Described, all: readonly Described[]): Described {
  if (!counted.hasCounters) return counted;
  const part = withAllConnected(topology, counted.services);
  const isMeasuredThere = ({ hasCounters, strength, services }: Described) =>
    !hasCounters && strength === strengths.symptom && services.some((id) => part.has(id));
  return all.some(isMeasuredThere) ? { ...counted, part } : counted;
}

const waitsFor = (caller: Described, callee: Described) => callee.services.some((id) => caller.waitsFor.has(id));
const feeds = (caller: Described, workers: Described) => workers.producers.some(({ id }) => caller.waitsFor.has(id));

/** Where only counters are known, so are few of the edges. Time and namespace then stand in for them. */
const coincides = (counted: Described, other: Described): boolean =>
  counted.hasCounters &&
  other.services.some((id) => counted.part?.has(id) ?? true) &&
  Math.abs(counted.onsetMs - other.onsetMs) <= sameOnsetMs &&
  counted.services.some((id) => other.services.map(namespaceOf).includes(namespaceOf(id)));

function belongsWith(scope: Scope, weaker: Described, other: Described): boolean {
  const isNear = Math.abs(weaker.onsetMs - other.onsetMs) <= sameFaultMs;
  const hasSymptom = [weaker, other].some(({ strength }) => strength === strengths.symptom);
  if (!hasSymptom && ![...weaker.services, ...other.services].some((id) => isService(scope, id))) return false;
  if (other.strength === strengths.fault) {
    // Neither a gap in telemetry nor a forecast holds anything up.
    const isFelt = other.group.signals.some(
      ({ kind, condition }) => signalTraits[kind].from !== 'view' && kind !== 'trend-to-limit' && !condition?.advisory,
    );
    return (
      isNear && isFelt && (waitsFor(weaker, other) || (coincides(weaker, other) && other.group.signals.some(isOutage)))
    );
  }
  if (weaker.services.some((id) => other.services.includes(id))) return true;
  if (weaker.strength === other.strength && (coincides(weaker, other) || coincides(other, weaker))) return true;
  return isNear && (waitsFor(weaker, other) || waitsFor(other, weaker) || feeds(weaker, other) || feeds(other, weaker));
}

/** The key of the groups that may belong with any other. No workload has this id. */
const anyPath = '';

/**
 * Joins the symptoms of services along dependencies and task queues, under the fault that they wait for or else under
 * the deepest of them. Two faults are never joined.
 */
export function foldAlongDependencies(groups: readonly SignalGroup[], scope: Scope): SignalGroup[] {
  const ordered = groups
    .map((group) => describe(scope, group))
    .map((described, _, all) => withPart(scope, described, all))
    .sort((a, b) => b.strength - a.strength || a.waitsFor.size - b.waitsFor.size);
  const heads = new Map<Described, Described>();
  const placed = new InvertedIndex<Described>();
  for (const next of ordered) {
    const keys = [...next.services, ...next.waitsFor, ...next.producers.map(({ id }) => id)];
    // Counters need no known path to another group.
    const near = () => (next.hasCounters ? [...heads.keys()] : placed.find([...keys, anyPath]));
    const others = next.strength === strengths.fault ? [] : near().filter((other) => belongsWith(scope, next, other));
    const related = new Set(others.flatMap((other) => heads.get(other) ?? []));
    const [first = next] = related;
    heads.set(next, first);
    placed.add(next, next.hasCounters ? [anyPath] : keys);
    if (related.size < 2) continue;
    // A symptom also connects the symptoms on either side of it.
    for (const [member, head] of heads)
      if (head.strength <= next.strength && related.has(head)) heads.set(member, first);
  }
  const folded = Map.groupBy(heads, ([, head]) => head.group);
  return groups.flatMap((group) => {
    const members = folded.get(group) ?? [];
    return members.length === 0 ? [] : { ...group, signals: members.flatMap(([member]) => member.group.signals) };
  });
}
