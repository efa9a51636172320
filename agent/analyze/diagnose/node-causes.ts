import type { EntityRef } from '../../../model/entity.ts';
import { someNamesOf } from '../../../model/plans/plan-title.ts';
import type { Signal } from '../../../model/signal.ts';
import { statement } from '../../../model/statement.ts';
import { findSeries } from '../../monitor/series-store.ts';
import { readSeriesWindow } from '../../monitor/series-window.ts';
import { showsSignsOfLife } from '../../monitor/signs-of-life.ts';
import { nodesIn } from '../../monitor/topology.ts';
import { changeShowsWithinMs } from '../incidents/timing.ts';
import {
  type DiagnosisContext,
  findRaisedOrClearedSignal,
  findRaisedSignal,
  findRecentEvent,
  type Hypothesis,
  HypothesisBuilder,
} from './hypothesis.ts';
import { slowInstancesOn } from './slow-instances.ts';

const namedNodesMax = 10;

/** Hypotheses about a node or a zone. */
export function nodeHypotheses(context: DiagnosisContext): Hypothesis[] {
  const together = lostTogether(context);
  return nodeIds(context).flatMap((id) => {
    const node: EntityRef = { kind: 'node', id };
    return [
      ...[nodeCrash(context, node), nodePartition(context, node)].map(
        (outage) =>
          // It supports a crash and a partition alike.
          outage.fact(together.ids.includes(id), 0.1, together.text).hypothesis,
      ),
      slowNode(context, node),
      risingMetricHypothesis(context, node, 'disk-errors', 'disk.errors'),
      risingMetricHypothesis(context, node, 'packet-loss', 'network.errors', context.incident.entity.kind === 'zone'),
      risingMetricHypothesis(context, node, 'clock-skew', 'clock.offset'),
      thermalShutdown(context, node) ??
        risingMetricHypothesis(
          context,
          node,
          'cooling-failure',
          'temperature',
          context.incident.entity.kind === 'zone',
        ),
    ];
  });
}

/** The nodes of an incident that is about the whole cluster because they went down in several zones at once. */
function lostTogether({ incident, own }: DiagnosisContext) {
  const down = own.filter(({ kind }) => kind === 'node-down').map(({ entity }) => entity.id);
  const ids = incident.entity.kind === 'cluster' && down.length > 1 ? down : [];
  return { ids, text: statement('down-together', { count: ids.length, nodes: someNamesOf(ids, namedNodesMax) }) };
}

export function zoneHypotheses(context: DiagnosisContext): Hypothesis[] {
  const { entity } = context.incident;
  if (entity.kind !== 'zone' && entity.kind !== 'site') return [];
  const nodes = nodesIn(context.topology, entity);
  const down = nodes.filter(
    (node) => findRaisedOrClearedSignal(context, { kind: 'node', id: node.id }, 'node-down') !== undefined,
  );
  const allDown = down.length === nodes.length && nodes.length >= 2;
  const survivals = nodes.map((node) => processSurvival(context, { kind: 'node', id: node.id }));
  const ranThrough = survivals.some((survival) => survival.ranThrough);
  const ended = !ranThrough && survivals.some((survival) => survival.ended);
  const found = { some: down.length, nodes: nodes.length, of: entity.id };
  if (entity.kind === 'site') {
    return [
      new HypothesisBuilder('edge-link-loss', entity)
        .fact(allDown, 5, statement('site-down', found))
        .fact(ranThrough, 1, statement('ran-on'))
        .missing(true, statement('see-own-side', { site: entity.id })).hypothesis,
    ];
  }
  return [
    new HypothesisBuilder('zone-loss', entity)
      .fact(allDown, 6, statement('nodes-down', found))
      .fact(ranThrough, -6, statement('ran-on'))
      .missing(allDown && !ranThrough && !ended, statement('see-processes', { of: entity.id })).hypothesis,
    // A network partition looks like a zone outage from outside. It ranks below `zone-loss` unless processes are known
    // to have kept running.
    new HypothesisBuilder('partition', entity)
      .fact(allDown, 3, statement('nodes-down', found))
      .fact(allDown && ranThrough, 5, statement('ran-on'))
      .fact(ended, -4, statement('ended-with-it')).hypothesis,
    zoneWideHypothesis(context, entity, 'cooling-failure', 'temperature', 'nodes-hot'),
    zoneWideHypothesis(context, entity, 'packet-loss', 'network.errors', 'nodes-lose-packets'),
  ];
}

/** A symptom on every node of a zone points to shared infrastructure. */
function zoneWideHypothesis(
  context: DiagnosisContext,
  zone: EntityRef,
  cause: 'cooling-failure' | 'packet-loss',
  metric: string,
  what: 'nodes-hot' | 'nodes-lose-packets',
): Hypothesis {
  const nodes = nodesIn(context.topology, zone);
  const shown = nodes.flatMap(({ id }) => {
    const node: EntityRef = { kind: 'node', id };
    return (
      findRaisedSignal(context, node, 'peer-outlier', metric) ??
      findRaisedSignal(context, node, 'level-high', metric) ??
      []
    );
  });
  const all = shown.length === nodes.length && nodes.length >= 2;
  const text = statement(what, { some: shown.length, nodes: nodes.length, of: zone.id });
  return new HypothesisBuilder(cause, zone).signal(shown[0], 3).fact(all, 4, text).fact(!all, -3, text).hypothesis;
}

/** Nodes that have a signal of their own or host an instance with a signal. */
function nodeIds(context: DiagnosisContext): string[] {
  const ids = context.own.flatMap((signal) => {
    if (signal.entity.kind === 'node') return [signal.entity.id];
    if (signal.entity.kind !== 'instance') return [];
    return context.topology.instances.get(signal.entity.id)?.nodeId ?? [];
  });
  return [...new Set(ids)];
}

function nodeCrash(context: DiagnosisContext, node: EntityRef): HypothesisBuilder {
  const zone = context.incident.entity.kind === 'zone' || context.incident.entity.kind === 'site';
  const { ranThrough, ended } = processSurvival(context, node);
  return new HypothesisBuilder('node-crash', node)
    .signal(findRaisedOrClearedSignal(context, node, 'node-down'), 5)
    .fact(ranThrough, -6, statement('ran-on'))
    .fact(isHeardByPeers(context, node), -1, statement('still-heard'))
    .fact(isHeardOnlyByOutput(context, node), -1, statement('still-writing'))
    .fact(ended, 1, statement('ended-with-it'))
    .fact(zone, -4, statement('whole-place-down', { place: context.incident.entity.kind }))
    .missing(!ranThrough && !ended, statement('see-processes', { of: node.id }));
}

/** Whether the node counts as down while a replica on it is still online in its group. */
function isHeardByPeers(context: DiagnosisContext, node: EntityRef): boolean {
  const { instancesOfNode, groupsOfInstance } = context.topology;
  return (
    findRaisedSignal(context, node, 'node-down') !== undefined &&
    (instancesOfNode.get(node.id) ?? []).some(({ id }) =>
      groupsOfInstance.get(id)?.some(({ members }) => members.some((one) => one.instanceId === id && one.online)),
    )
  );
}

/** Logs and spans prove the same as a replica's peers do, so only one of the two counts. */
function isHeardOnlyByOutput(context: DiagnosisContext, node: EntityRef): boolean {
  const down = findRaisedSignal(context, node, 'node-down');
  return (
    down !== undefined &&
    showsSignsOfLife(context.monitor, node.id, down.sinceMs, context.nowMs) &&
    !isHeardByPeers(context, node)
  );
}

function anomalyOf(context: DiagnosisContext, node: EntityRef, metric: string): Signal | undefined {
  return (
    findRaisedOrClearedSignal(context, node, 'peer-outlier', metric) ??
    findRaisedOrClearedSignal(context, node, 'level-high', metric)
  );
}

/** A node that goes down while it overheats has shut itself off. The crash stays listed, so that its playbooks run. */
function thermalShutdown(context: DiagnosisContext, node: EntityRef): Hypothesis | undefined {
  const [down, hot] = [findRaisedOrClearedSignal(context, node, 'node-down'), anomalyOf(context, node, 'temperature')];
  if (down === undefined || hot?.numbers === undefined || context.incident.entity.kind === 'zone') return undefined;
  const { series } = context.monitor;
  const id = findSeries(series, node, 'temperature');
  const last = id === null ? undefined : readSeriesWindow(series, id, hot.sinceMs, down.sinceMs).values.at(-1);
  if (hot.sinceMs > down.sinceMs || (last !== undefined && last < hot.numbers.value)) return undefined;
  if (isHeardByPeers(context, node) || processSurvival(context, node).ranThrough) return undefined;
  return new HypothesisBuilder('cooling-failure', node)
    .signal(hot, 3)
    .signal(down, 2)
    .fact(true, 1.5, statement('down-while-hot')).hypothesis;
}

/** A partitioned node looks like a crashed one from outside, unless peers can still reach it. */
function nodePartition(context: DiagnosisContext, node: EntityRef): HypothesisBuilder {
  const hosted = context.topology.instancesOfNode.get(node.id) ?? [];
  const down = findRaisedOrClearedSignal(context, node, 'node-down');
  const isDown = findRaisedSignal(context, node, 'node-down') !== undefined;
  const unseen = hosted.filter((instance) => instance.state === 'unknown').length;
  const { ranThrough, ended } = processSurvival(context, node);
  const whole = context.incident.entity.kind === 'zone' || context.incident.entity.kind === 'site';
  return new HypothesisBuilder('partition', node)
    .signal(down, 2)
    .fact(isHeardByPeers(context, node), 2.5, statement('still-heard'))
    .fact(isHeardOnlyByOutput(context, node), 2.5, statement('still-writing'))
    .fact(isDown && unseen === hosted.length && hosted.length > 0, 0.4, statement('none-seen'))
    .fact(ranThrough, 4, statement('ran-on'))
    .fact(ended, -4, statement('ended-with-it'))
    .fact(whole, -4, statement('whole-place-unseen', { place: context.incident.entity.kind }))
    .missing(true, statement('see-ping', { node: node.id }));
}

/**
 * Checks whether a node's processes kept running through its outage. If they did, the node was only unreachable and did
 * not crash.
 */
function processSurvival(
  context: DiagnosisContext,
  node: EntityRef,
): { readonly ranThrough: boolean; readonly ended: boolean } {
  const down = findRaisedOrClearedSignal(context, node, 'node-down');
  const isBack = context.topology.nodes.get(node.id)?.state === 'ready';
  const hosted = context.topology.instancesOfNode.get(node.id) ?? [];
  const known = hosted.filter((one) => one.state !== 'unknown' && one.startedAtMs !== null);
  if (down === undefined || !isBack || known.length === 0) return { ranThrough: false, ended: false };
  const survivors = known.filter((one) => one.state !== 'stopped' && one.startedAtMs! < down.sinceMs);
  // One surviving process is proof that the node stayed up; newer ones may have been moved or added since.
  return { ranThrough: survivors.length > 0, ended: survivors.length === 0 };
}

function slowNode(context: DiagnosisContext, node: EntityRef): Hypothesis {
  const hosted = context.topology.instancesOfNode.get(node.id) ?? [];
  const slow = slowInstancesOn(context, node);
  const one = new HypothesisBuilder('slow-node', node);
  for (const [i, signal] of slow.entries()) one.signal(signal, i === 0 ? 3 : 1.5);
  for (const { id } of hosted) {
    const entity: EntityRef = { kind: 'instance', id };
    one.signal(findRaisedSignal(context, entity, 'level-high', 'work.duration'), 1);
    one.signal(findRaisedSignal(context, entity, 'hung'), -3);
    one.signal(findRaisedSignal(context, entity, 'missing'), -3);
  }
  // Heat or a failing disk explains the slowness, however many instances show it.
  const explained = anomalyOf(context, node, 'temperature') ?? anomalyOf(context, node, 'disk.errors');
  const support = one.hypothesis.clues.reduce((sum, { weight }) => sum + weight, 0);
  return one
    .signal(findRaisedSignal(context, node, 'node-down'), -5)
    .signal(explained, -Math.max(2.5, support - 1.5))
    .signal(findRaisedSignal(context, node, 'peer-outlier', 'network.errors'), -1.5)
    .fact(
      wasRecentlyDeployed(
        context,
        hosted.map((i) => i.workloadId),
      ),
      -1,
      statement('deployed-on-it'),
    )
    .missing(slow.length < 2, statement('see-slow-neighbour', { node: node.id })).hypothesis;
}

/** Hypothesis from one node metric that is high compared with its baseline or with the other nodes. */
function risingMetricHypothesis(
  context: DiagnosisContext,
  node: EntityRef,
  cause: 'disk-errors' | 'packet-loss' | 'clock-skew' | 'cooling-failure',
  metric: string,
  wholeZone = false,
): Hypothesis {
  const slows =
    (cause === 'disk-errors' || cause === 'cooling-failure') && anomalyOf(context, node, metric) !== undefined;
  return new HypothesisBuilder(cause, node)
    .fact(wholeZone, -4, statement('whole-zone-alike'))
    .signal(findRaisedSignal(context, node, 'peer-outlier', metric), 3)
    .signal(findRaisedSignal(context, node, 'level-high', metric), 2.5)
    .signal(slows ? slowInstancesOn(context, node)[0] : undefined, 1)
    .signal(findRaisedSignal(context, node, 'node-down'), -3).hypothesis;
}

/** Whether a deploy may be why replicas differ: some run another version, or are still warming up. */
function wasRecentlyDeployed(context: DiagnosisContext, workloadIds: readonly string[]): boolean {
  return workloadIds.some((id) => {
    const replicas = context.topology.instancesOfWorkload.get(id) ?? [];
    const differ = replicas.some(
      ({ version, startedAtMs }) => version !== replicas[0]!.version || context.nowMs - (startedAtMs ?? 0) < 180_000,
    );
    return (
      differ &&
      findRecentEvent(context, { kind: 'workload', id }, 'workload.deployed', changeShowsWithinMs) !== undefined
    );
  });
}
