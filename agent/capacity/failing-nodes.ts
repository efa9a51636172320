import { stated } from '../../model/statement.ts';
import { nodeGoesDown } from '../analyze/failure/node-hazard.ts';
import { assumedStartUpMs } from './member-model.ts';
import { doneTo, type Move } from './move.ts';
import { isQuietest, leewayMs } from './quiet-hours.ts';
import { drainOf, hasRoom, isOpen, tenantsOf } from './room.ts';
import { type Sight, sumOf } from './sight.ts';
import type { Outlook } from './subject.ts';

/** Drains what is predicted to fail, where the outage that is to be expected is longer than the move: the likeliest first. */
export function failingNodeMoves(sight: Sight, outlooks: readonly Outlook[], busy: readonly number[]): Move[] {
  const {
    agent,
    topology,
    nowMs,
    policy: { drain },
  } = sight;
  if (drain === undefined) return [];
  // What a disk's failure costs its node only people know: it may be one of an array.
  const predictions = [...agent.knowledge.predictions.values()]
    .filter(({ disk }) => disk === undefined)
    .filter(
      ({ entity, atMs, horizonMs, standsForMs = horizonMs }) => entity.kind === 'node' && nowMs - atMs < standsForMs,
    )
    .sort((a, b) => b.probability - a.probability);
  const sound = topology.inventory.nodes.filter(
    (node) => isOpen(node) && !predictions.some(({ entity }) => entity.id === node.id),
  );
  return predictions.flatMap(({ entity, how, probability, expectedInMs, atMs }): Move[] => {
    const node = topology.nodes.get(entity.id);
    if (
      node?.state !== 'ready' ||
      doneTo(sight, entity).some((past) => past.name === 'node.drain' && past.atMs >= atMs)
    )
      return [];
    const tenants = tenantsOf(sight, node).filter(({ pinned }) => !pinned);
    const startUpMsOf = (id: string) =>
      outlooks.find((one) => one.entity.id === id)?.situation.startUpMs ?? assumedStartUpMs;
    const costMs = sumOf(tenants, ({ workloadId }) => startUpMsOf(workloadId));
    const savedMs = probability * tenants.length * drain.outage;
    // By the early end of the prediction. What may fail at any moment cannot wait for a quiet one.
    const latestMs = Math.max(nowMs, atMs + (expectedInMs?.[0] ?? 0) - leewayMs);
    if (savedMs <= costMs || !isQuietest(busy, costMs, latestMs - nowMs) || !hasRoom(sight, sound, tenants, 0))
      return [];
    const all = [stated('drain-pays', { how, probability, savedMs, costMs }), stated('quietest-before', { latestMs })];
    // Hazards rest on engines alone; a trend does not say who told of it.
    const isQueried = how !== nodeGoesDown && agent.monitor.hearsay.has('queried');
    return [{ name: 'leave-node', ...drainOf(node), why: stated('each', { all }), isQueried }];
  });
}
