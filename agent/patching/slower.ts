import type { RolloutHost } from '../../model/rollout.ts';
import type { Signal } from '../../model/signal.ts';
import { type Statement, stated } from '../../model/statement.ts';
import { median } from '../analyze/live/statistics.ts';
import { findSeries } from '../monitor/series-store.ts';
import { peekWindow } from '../monitor/series-window.ts';
import type { PatchStep } from './state.ts';

const metric = 'work.duration';
const comparedMs = 10 * 60_000;
/** Times its own latency before the patch. */
const slowerBy = 1.25;

/**
 * A unit of a patched host that is slower than its peers, and than it was itself. A rollout runs at the quietest time, when
 * such a unit still keeps up and no SLO shows it. Null where none is, or where its earlier latency is unknown.
 */
export function slowerUnit(step: PatchStep, { watched, beganAtMs }: RolloutHost): Statement | null {
  const { knowledge, monitor } = step.agent;
  const isOutlier = (one: Signal) =>
    one.kind === 'peer-outlier' && one.metric === metric && one.trust !== 'pushed' && one.entity.kind === 'instance';
  for (const { entity, numbers } of knowledge.signals.values().filter(isOutlier)) {
    const series = Object.hasOwn(watched, entity.id) ? findSeries(monitor.series, entity, metric) : null;
    if (series === null || numbers === undefined || beganAtMs === null) continue;
    const before = [...peekWindow(monitor.series, series, beganAtMs - comparedMs, beganAtMs).values];
    const beforeMs = before.length === 0 ? 0 : median(before);
    if (beforeMs > 0 && numbers.value >= slowerBy * beforeMs)
      return stated('unit-slower', { unit: entity.id, factor: numbers.value / beforeMs });
  }
  return null;
}
