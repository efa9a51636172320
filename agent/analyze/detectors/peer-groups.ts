import { hasSameItems } from '../../../model/collections/same-data.ts';
import type { EntityKind } from '../../../model/entity.ts';
import type { Instance } from '../../../model/inventory.ts';
import { type MetricDefinition, wellKnownMetrics } from '../../../model/telemetry/metrics.ts';
import { findSeries, type SeriesId, type SeriesStore } from '../../monitor/series-store.ts';
import type { AnalysisContext } from '../signals/finding.ts';
import { peersMin, peerWarmUpMs, warmedUpInstanceIds } from './peer-levels.ts';

export interface ComparedMetric extends NonNullable<MetricDefinition['peers']> {
  readonly metric: string;
  readonly bad: MetricDefinition['bad'];
}

export const instanceMetrics = comparedBy('instance');
export const nodeMetrics = comparedBy('node');

function comparedBy(kind: 'instance' | 'node'): ComparedMetric[] {
  return Object.entries(wellKnownMetrics).flatMap(([metric, { bad, peers }]) =>
    peers?.of.includes(kind) ? [{ metric, bad, ...peers }] : [],
  );
}

/** The series of one metric among the instances of a workload, or among the nodes. */
export interface PeerGroup {
  readonly kind: EntityKind;
  readonly compared: ComparedMetric;
  readonly ids: readonly SeriesId[];
}

/** Groups that are valid until the next instance has warmed up. */
interface TimedGroups {
  readonly groups: readonly PeerGroup[];
  readonly fromMs: number;
  readonly untilMs: number;
}

interface WorkloadGroups extends TimedGroups {
  readonly members: readonly Instance[];
  /** The metrics that a member has no series of. No other new series can belong to these groups. */
  readonly lacking: readonly string[];
}

export interface PeerGroups extends TimedGroups {
  /** All groups are valid while these are unchanged. */
  readonly inputs: readonly unknown[];
  /** While these are unchanged, only the workloads whose instances changed are grouped again. */
  readonly workloadInputs: readonly unknown[];
  readonly seriesVersion: number;
  readonly byWorkload: ReadonlyMap<string, WorkloadGroups>;
}

const isValidAt = ({ fromMs, untilMs }: TimedGroups, nowMs: number): boolean => nowMs >= fromMs && nowMs < untilMs;

export function currentPeerGroups(context: AnalysisContext, known: PeerGroups | null): PeerGroups {
  const {
    inventory: { workloads, instances, nodes },
    monitor: { series },
    topology,
    nowMs,
  } = context;
  const inputs = [workloads, instances, nodes, series.names.version];
  if (known !== null && hasSameItems(known.inputs, inputs) && isValidAt(known, nowMs)) return known;
  const measured = instanceMetrics.filter(({ metric }) => series.names.hasMetric(metric));
  const workloadInputs = [series.names.removals, ...measured];
  const reusable = known !== null && hasSameItems(known.workloadInputs, workloadInputs) ? known.byWorkload : null;
  const hasNewSeries = (metric: string) => series.names.lastAddedTo(metric) > (known?.seriesVersion ?? 0);
  const byWorkload = new Map<string, WorkloadGroups>();
  const groups: PeerGroup[] = [];
  let untilMs = Number.POSITIVE_INFINITY;
  for (const { id } of workloads) {
    const members = topology.instancesOfWorkload.get(id) ?? [];
    let own = reusable?.get(id);
    if (!own || !isValidAt(own, nowMs) || !hasSameItems(own.members, members) || own.lacking.some(hasNewSeries)) {
      const { groups, lacking } = groupsOf(series, 'instance', warmedUpInstanceIds(context, id), measured);
      own = { groups, lacking, members, fromMs: nowMs, untilMs: nextWarmedUpAtMs(members, nowMs) };
    }
    byWorkload.set(id, own);
    groups.push(...own.groups);
    untilMs = Math.min(untilMs, own.untilMs);
  }
  const ready = nodes.filter(({ state }) => state === 'ready').map(({ id }) => id);
  groups.push(...groupsOf(series, 'node', ready, nodeMetrics).groups);
  return { groups, inputs, workloadInputs, seriesVersion: series.names.version, byWorkload, fromMs: nowMs, untilMs };
}

function groupsOf(
  series: SeriesStore,
  kind: EntityKind,
  members: readonly string[],
  metrics: readonly ComparedMetric[],
) {
  const groups: PeerGroup[] = [];
  const lacking: string[] = [];
  for (const compared of members.length > peersMin ? metrics : []) {
    const ids = members.map((id) => findSeries(series, { kind, id }, compared.metric)).filter((id) => id !== null);
    if (ids.length < members.length) lacking.push(compared.metric);
    // Queried peers must not make an outlier of an engine's series.
    for (const alike of Map.groupBy(ids, (id) => series.isQueried[id]).values())
      if (alike.length > peersMin) groups.push({ kind, compared, ids: alike });
  }
  return { groups, lacking };
}

function nextWarmedUpAtMs(instances: readonly Instance[], nowMs: number): number {
  let atMs = Number.POSITIVE_INFINITY;
  for (const { startedAtMs } of instances)
    if (startedAtMs !== null && nowMs - startedAtMs < peerWarmUpMs) atMs = Math.min(atMs, startedAtMs + peerWarmUpMs);
  return atMs;
}
