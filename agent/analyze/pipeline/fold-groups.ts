import type { Signal } from '../../../model/signal.ts';
import type { Monitor } from '../../monitor/monitor.ts';
import { type StageNode, stagesFrom } from '../../monitor/pipeline/stage-node.ts';
import type { SignalGroup } from '../incidents/group-signals.ts';
import { causeLateMs, onsetMsOf, sameFaultMs } from '../incidents/timing.ts';
import { isDry, isEngineFault, isFlowSignal, isStageFault, isStarvedSignal } from './stage-signals.ts';

/** What a stage shows when it merely gets no input. */
const starvationKinds: ReadonlySet<Signal['kind']> = new Set([
  'slo-burn',
  'job-behind',
  'job-late',
  'job-stalled',
  'level-low',
  'change-point',
]);
/** Stages that fall silent this close together are taken to have the same writer. */
const togetherMs = 10_000;
/** Rejected writes and their retries begin together, but take different times to detect. */
const retriesWithinMs = 90_000;

interface Faults {
  readonly monitor: Pick<Monitor, 'pipeline' | 'parts'>;
  readonly groups: readonly SignalGroup[];
  /** The group that holds each stage's own fault. */
  readonly at: ReadonlyMap<StageNode, SignalGroup>;
}

/**
 * Moves the backlog before a broken stage, and the starvation behind it, into that stage's group. A stage with a fault
 * of its own keeps its group.
 * @param starved signals that only ever join a group
 */
export function foldAlongPipeline(
  groups: readonly SignalGroup[],
  starved: readonly Signal[],
  monitor: Faults['monitor'],
): readonly SignalGroup[] {
  const { pipeline } = monitor;
  if (pipeline.nodes.length === 0 || groups.length === 0) return groups;
  const at = new Map<StageNode, SignalGroup>();
  for (const group of groups)
    for (const { entity } of group.signals.filter(isStageFault)) {
      const node = pipeline.nodeOf(entity);
      if (node !== undefined) at.set(node, group);
    }
  const faults = { monitor, groups, at };
  const all = [...groups, ...starved.map((signal) => ({ anchor: signal.entity, signals: [signal] }))];
  const parents = new Map<SignalGroup, SignalGroup>();
  const rootOf = (group: SignalGroup): SignalGroup => (parents.has(group) ? rootOf(parents.get(group)!) : group);
  for (const group of all) {
    const node = pipeline.nodeOf(group.anchor);
    const cause = node ? causeOf(group, node, faults) : rejectionRetriedBy(group, faults);
    if (cause !== undefined && rootOf(cause) !== group) parents.set(group, cause);
  }
  return [...Map.groupBy(all, rootOf)].flatMap(([root, members]) => {
    if (root.signals.every(isStarvedSignal)) return [];
    const joined = members.filter((one) => one !== root).flatMap(({ signals }) => signals);
    const signals = [...root.signals, ...joined];
    const lagging = root.signals.filter((one) => isLagOfBrokenReader(one, root, faults));
    const symptoms = [...joined.filter(competesAsCause), ...lagging];
    return joined.length + lagging.length === 0 ? root : { ...root, signals, symptoms };
  });
}

const competesAsCause = (signal: Signal) => isStarvation(signal) || isEngineFault(signal);

function isLagOfBrokenReader({ kind, entity }: Signal, root: SignalGroup, { monitor, at }: Faults): boolean {
  const readers = kind === 'consumer-stalled' ? (monitor.pipeline.nodeOf(entity)?.downstream ?? []) : [];
  return readers.some((one) => !one.isStore && at.get(one) === root);
}

const withholdsInput = ({ condition }: Signal) => condition?.input === 'withheld';
const isStarvation = (signal: Signal) => isFlowSignal(signal) || starvationKinds.has(signal.kind);

function causeOf(group: SignalGroup, node: StageNode, faults: Faults): SignalGroup | undefined {
  const other = (one: StageNode) => (faults.at.get(one) === group ? [] : (faults.at.get(one) ?? []));
  if (group.signals.some(withholdsInput)) return undefined;
  if (node.stage.kind === 'consumer-group') {
    const [reader] = node.downstream.filter(({ isStore }) => !isStore).flatMap(other);
    if (reader !== undefined && !knowsBetter(group, reader)) return reader;
  }
  const own = group.signals.filter(({ entity }) => faults.monitor.pipeline.nodeOf(entity) === node);
  // One partition that is withheld stops a job's watermark, although the stages before it still flow.
  const withholding = [...node.upstream, ...node.feeders()]
    .flatMap(other)
    .find(({ signals }) => signals.some(withholdsInput));
  if (withholding && own.every((one) => isStarvation(one) || one.condition?.input === 'missing')) return withholding;
  if (!own.every(isStarvation)) return undefined;
  const before = stagesFrom(
    node,
    'upstream',
    (one) => isDry(one) && stoppedAtMs(one) <= onsetOf(group, node) + causeLateMs,
  );
  const isOwnGroup = (one: StageNode) => one.stage.kind === 'consumer-group' && node.upstream.includes(one);
  const [upstream] = before.flatMap((one) => {
    const isItsLag = !node.isStore && faults.at.get(node) === group && isOwnGroup(one);
    return [other(one)].flat().filter((found) => !isItsLag || knowsBetter(found, group));
  });
  if (upstream !== undefined || !own.some((one) => isFlowSignal(one) && !isStarvedSignal(one))) return upstream;
  return brokenStoreOf(node, faults) ?? sameWriterOf(node, group, faults);
}

const isRejection = ({ condition }: Signal) => condition?.type === 'produce-rejected';

/** Brokers count rejected bytes as written, so a producer that keeps retrying looks like a runaway client. */
function rejectionRetriedBy({ signals }: SignalGroup, { monitor, at }: Faults): SignalGroup | undefined {
  const flood = signals.find(({ kind }) => kind === 'client-floods');
  if (flood === undefined || signals.some((one) => one !== flood && !starvationKinds.has(one.kind))) return undefined;
  const isOnFloodedBrokers = ({ source }: StageNode) =>
    monitor.parts.get(source)?.part.replicaGroups?.some(({ id }) => id === flood.entity.id);
  const isRetried = (one: Signal) => isRejection(one) && Math.abs(one.sinceMs - flood.sinceMs) <= retriesWithinMs;
  return at.entries().find(([node, group]) => isOnFloodedBrokers(node) && group.signals.some(isRetried))?.[1];
}

/** The brokers know why a group cannot read, such as an open transaction, and its job only shows that it stands. */
function knowsBetter({ signals }: SignalGroup, reader: SignalGroup): boolean {
  const hasReason = (one: Signal) => isEngineFault(one) && (one.condition?.confidence ?? 0) >= 0.85;
  return signals.some(hasReason) && !reader.signals.some((one) => isEngineFault(one) && !starvationKinds.has(one.kind));
}

const stoppedAtMs = ({ delivery }: StageNode) => delivery.movedAtMs ?? 0;

function onsetOf({ signals }: SignalGroup, node: StageNode): number {
  return (isDry(node) && node.delivery.movedAtMs) || onsetMsOf(signals);
}

/** The fault of the brokers that keep the stage's topics, if it began when the stage stopped. */
function brokenStoreOf(node: StageNode, { monitor, groups }: Faults): SignalGroup | undefined {
  const sources = new Set([node, ...node.upstream, ...node.downstream].map(({ source }) => source));
  const broken = [...sources]
    .flatMap((source) => monitor.parts.get(source)?.part.replicaGroups ?? [])
    .filter(({ hiddenBy, partitions }) => hiddenBy || (partitions && partitions.offline + partitions.readOnly > 0));
  const isItsSignal = ({ entity, sinceMs }: Signal) =>
    entity.kind === 'replica-group' &&
    broken.some(({ id }) => id === entity.id) &&
    Math.abs(sinceMs - stoppedAtMs(node)) <= sameFaultMs;
  return broken.length === 0 ? undefined : groups.find(({ signals }) => signals.some(isItsSignal));
}

/**
 * Brokers do not say who writes a topic. If it fell silent together with the only stage that broke then and has no known
 * output, that stage is its writer. Topics that fell silent together share one incident, at the one that rejects
 * writes if there is one.
 */
function sameWriterOf(node: StageNode, group: SignalGroup, { at }: Faults): SignalGroup | undefined {
  const hasNoWriter = (one: StageNode) => one.stage.kind === 'topic' && one.feeders().length === 0;
  if (!hasNoWriter(node)) return undefined;
  // A job's counters are read less often than the offsets of a topic.
  const lateMs = ({ stage }: StageNode) => (stage.kind === 'job' ? 30_000 : 0);
  const together = [...at.keys()].filter(
    (one) => isDry(one) && Math.abs(stoppedAtMs(one) - stoppedAtMs(node)) <= togetherMs + lateMs(one),
  );
  const readers = new Set(stagesFrom(node, 'downstream'));
  const writers = together.filter(
    (one) => !one.isStore && !readers.has(one) && one.downstream.every(({ stage }) => stage.kind === 'output'),
  );
  if (writers.length === 1) return at.get(writers[0]!);
  const rejecting = together.find((one) => !readers.has(one) && at.get(one)!.signals.some(isRejection));
  if (rejecting !== undefined) return at.get(rejecting);
  const isAlike = (one: StageNode) => hasNoWriter(one) && at.get(one)!.lead?.severity === group.lead?.severity;
  // Of two that stopped within one poll, the one that a job reads is more likely the other's origin.
  const reach = (one: StageNode) => stagesFrom(one, 'downstream').length;
  const [first] = together.filter(isAlike).sort((a, b) => stoppedAtMs(a) - stoppedAtMs(b) || reach(b) - reach(a));
  return first && at.get(first);
}
