import { type EntityRef, entityKey } from '../../../model/entity.ts';
import type { Incident } from '../../../model/incident.ts';
import { unverifiedSources } from '../../../model/observation.ts';
import { isConditionSignal, type Signal } from '../../../model/signal.ts';
import type { CallMap } from '../../monitor/calls/call-map.ts';
import type { Monitor } from '../../monitor/monitor.ts';
import type { Topology } from '../../monitor/topology.ts';
import { blameAlongCallGraph } from '../detectors/blame-calls.ts';
import { isCallSignal } from '../diagnose/call-causes.ts';
import { foldAlongPipeline } from '../pipeline/fold-groups.ts';
import { groupLosses } from '../pipeline/losses.ts';
import { isLossSignal, isStarvedSignal } from '../pipeline/stage-signals.ts';
import { groupSignalsByCondition } from './by-condition.ts';
import { groupByIntrusion, intrusionIdOf } from './by-intrusion.ts';
import { groupSignals, type SignalGroup } from './group-signals.ts';
import { followsConsumerRollout, rolledOutWorkloadOf } from './rollout-signals.ts';
import { haveArrivalsRisen } from './symptoms.ts';

/*
 * Maximum number of open incidents based on pushed telemetry. This limit and the next two stop forged samples from
 * keeping operators or the agent busy.
 */
const pushedMax = 10;
const pushedSeverity = 3;
const pushedQuietMs = 600_000;

/**
 * Returns the topology to use for a signal. Signals from engines see only engine-reported entities. Less trusted
 * signals also see those known from telemetry.
 */
export type TopologyByTrust = (trust: Signal['trust']) => Topology;

/**
 * Groups the warning and critical signals by likely cause. Signals from engines, queried servers and pushed telemetry
 * are never mixed.
 */
export function groupSignalsByTrust(
  signals: readonly Signal[],
  topologyFor: TopologyByTrust,
  monitor: Monitor,
): SignalGroup[] {
  const actionable = signals.filter((signal) => signal.severity !== 'info');
  if (actionable.length === 0) return [];
  const alerts = actionable.filter(isCallSignal);
  return [undefined, ...unverifiedSources].flatMap((level) => {
    const own = actionable.filter(({ trust }) => trust === level);
    if (own.length === 0) return [];
    const detected = own.filter((signal) => !isConditionSignal(signal));
    const groups = groupSignals(detected, topologyFor(level), (signal) => blamedCallee(signal, alerts, monitor.calls), {
      rolledOut: (signal) => rolledOutWorkloadOf(signal, monitor, topologyFor(level)),
      hasOwnCause: (signal) =>
        haveArrivalsRisen(signal, signals, monitor) || followsConsumerRollout(signal, monitor, topologyFor(level)),
    });
    const faults = own
      .filter(isConditionSignal)
      .filter((signal) => intrusionIdOf(signal) === undefined && !isLossSignal(signal) && !isStarvedSignal(signal));
    const explained = groupSignalsByCondition(groups, faults, topologyFor(level));
    return [
      ...foldAlongPipeline(explained, own.filter(isStarvedSignal), monitor),
      ...groupLosses(own),
      ...groupByIntrusion(own),
    ];
  });
}

/**
 * Returns the service that is to blame for a call signal, which may be a callee; null for other signals or if none is
 * found.
 */
function blamedCallee(signal: Signal, alerts: readonly Signal[], calls: CallMap): EntityRef | null {
  const blamed = isCallSignal(signal) ? blameAlongCallGraph(calls, signal, alerts) : null;
  return blamed === null ? null : { kind: 'workload', id: blamed.service };
}

export function trustOfSignalGroup({ signals }: SignalGroup): Signal['trust'] {
  return signals[0]!.trust;
}

/**
 * True if these signals may open an incident. Signals from engines always may. Others may not if their entity already
 * has an open incident, or if the limit on incidents from pushed telemetry is reached.
 */
export function canOpenIncident(open: readonly Incident[], group: SignalGroup): boolean {
  const trust = trustOfSignalGroup(group);
  if (trust === undefined) return true;
  const key = entityKey(group.anchor);
  const isLoss = group.lead?.loss !== undefined;
  const isKnown = (one: Incident) =>
    entityKey(one.entity) === key && (one.title.code === 'records-lost' ? isLoss && one.trust === undefined : !isLoss);
  if (open.some(isKnown)) return false;
  return !isAtIncidentLimit(open, trust);
}

/** The signals that an incident's diagnosis may use: those at least as trusted as the incident. */
export function signalsTrustedFor({ trust: own }: Incident, signals: readonly Signal[]): readonly Signal[] {
  const lesser: readonly Signal['trust'][] =
    own === undefined ? unverifiedSources : unverifiedSources.slice(unverifiedSources.indexOf(own) + 1);
  return signals.filter(({ trust }) => trust === undefined || !lesser.includes(trust));
}

export function isAtIncidentLimit(open: readonly Incident[], trust: Signal['trust']): boolean {
  return trust === 'pushed' && open.filter((one) => one.trust === trust).length >= pushedMax;
}

export function highestAllowedSeverityOf({ trust }: Incident): Incident['severity'] {
  return trust === 'pushed' ? pushedSeverity : 1;
}

/** How long all signals must stay cleared before an incident is resolved, in ms. */
export function incidentQuietPeriodMs({ trust }: Incident): number {
  return trust === 'pushed' ? pushedQuietMs : 10_000;
}
