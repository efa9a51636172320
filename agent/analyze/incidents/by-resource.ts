import { type EntityRef, entityKey, isSameEntity } from '../../../model/entity.ts';
import { exhaustionOfSignal } from '../../../model/prediction/signal.ts';
import type { Signal } from '../../../model/signal.ts';
import type { Topology } from '../../monitor/topology.ts';
import type { SignalGroup } from './group-signals.ts';
import type { IncidentRegistry, TrackedIncident } from './incident-registry.ts';

/*
 * Each resource that runs out has an incident of its own, so that a harmless or distant prediction never hides another. The
 * replicas of a workload share one, and so does a machine with the instances that use up the same resource on it.
 */

const isPrediction = (signal: Signal): boolean => exhaustionOfSignal(signal) !== undefined;

function ownerOf({ entity }: Signal, { instances }: Topology): EntityRef {
  const workloadId = entity.kind === 'instance' ? instances.get(entity.id)?.workloadId : undefined;
  return workloadId === undefined ? entity : { kind: 'workload', id: workloadId };
}

/** Splits a group that holds several resources. Its other signals stay with the resource that has had them, or else the soonest. */
export function splitByResource({ cases }: IncidentRegistry, group: SignalGroup, topology: Topology): SignalGroup[] {
  const predictions = group.signals.filter(isPrediction).sort((a, b) => b.score - a.score);
  if (predictions.length < 2) return [group];
  const isShared = ({ metric }: Signal) =>
    group.anchor.kind === 'node' &&
    predictions.some((one) => one.metric === metric && isSameEntity(one.entity, group.anchor));
  const keyOf = (signal: Signal) =>
    `${entityKey(isShared(signal) ? group.anchor : ownerOf(signal, topology))} ${signal.metric}`;
  const parts = [...Map.groupBy(predictions, keyOf).values()];
  if (parts.length === 1) return [group];
  const others = group.signals.filter((signal) => !isPrediction(signal));
  const holdsAny = ({ signals }: TrackedIncident, wanted: readonly Signal[]) =>
    wanted.some(({ id }) => signals.has(id));
  const isOnAnchor = (part: readonly Signal[]) =>
    part.some((signal) => [signal.entity, ownerOf(signal, topology)].some((one) => isSameEntity(one, group.anchor)));
  const host =
    parts.find((part) => cases.values().some((tracked) => holdsAny(tracked, part) && holdsAny(tracked, others))) ??
    parts.find(isOnAnchor) ??
    parts[0];
  return parts.flatMap((signals): SignalGroup[] => {
    if (signals === host && others.length > 0) return [{ ...group, signals: [...others, ...signals] }];
    return signals.slice(0, 1).map((first) => {
      const own = signals.length > 1 ? ownerOf(first, topology) : first.entity;
      return { anchor: isOnAnchor(signals) ? group.anchor : own, signals };
    });
  });
}

/** The resources that these signals predict to run out, by their metrics. */
export const resourcesAmong = (signals: Iterable<Signal>): string[] =>
  [...new Set([...signals].filter(isPrediction).map(({ metric }) => metric ?? ''))].sort();

/** Whether an incident and a group both predict that something runs out, and not the same. */
export function hasOtherResource({ signals }: TrackedIncident, group: SignalGroup): boolean {
  const wanted = resourcesAmong(group.signals);
  const held = wanted.length === 0 ? [] : resourcesAmong(signals.values());
  return held.length > 0 && !held.some((metric) => wanted.includes(metric));
}
