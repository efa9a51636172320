import { type LoadForecast, loadForecastIntervalMs } from '../../agent/capacity/load-forecast.ts';
import { minuteMs } from '../../model/time.ts';
import { GuardedPlanner } from '../capacity/guarded-planner.ts';
import { ModelCluster, type ModelNode } from '../capacity/model-cluster.ts';
import {
  hpaRule,
  replayTrace,
  type ScalerScore,
  staticCount,
  type TraceRun,
  zeroScore,
} from '../capacity/simulate-scalers.ts';

const replicasPerNode = 4;

interface Controller {
  scaleReplicas(load: number | null, nowMs: number): void;
  /** Returns whether it changed anything. */
  scaleNodes(nowMs: number): boolean;
}

export interface NodeScalerCandidate extends Pick<ScalerScore, 'family' | 'setting'> {
  readonly attach: (cluster: ModelCluster, forecast: LoadForecast) => Controller;
}

/** The agent with the policy's defaults, but for the given `limits`. */
export function homeostatNodeScaler(setting: string, limits: object): NodeScalerCandidate {
  const capacity = { nodes: { mode: 'act', spendPerHour: 100, groups: { pool: { ceiling: 100 } } } };
  const attach: NodeScalerCandidate['attach'] = (cluster, forecast) =>
    new GuardedPlanner(cluster, forecast, { capacity, limits });
  return { family: 'homeostat', setting, attach };
}

/**
 * Adds nodes for pending replicas at once, and removes those that stay unneeded and are at most `usedRatio` full. It has
 * no disruption budget. Empty nodes go together; others are drained one by one, while all replicas serve.
 */
function pendingPodAutoscaler(cluster: ModelCluster, unneededMs: number, usedRatio: number): Controller['scaleNodes'] {
  /** When each number of nodes was last needed. */
  const neededAtMs: number[] = [];
  let drained: ModelNode | null = null;
  return (nowMs) => {
    const { nodes, desired } = cluster;
    const [before, needed] = [nodes.length, Math.ceil(desired / replicasPerNode)];
    if (drained !== null) cluster.remove(drained, nowMs);
    drained = null;
    cluster.grow(needed, nowMs);
    for (let count = 0; count <= needed; count++) neededAtMs[count] = nowMs;
    while (drained === null && nowMs - (neededAtMs[nodes.length] ?? 0) > unneededMs) {
      const node = nodes.reduce((a, b) => (a.replicas.length < b.replicas.length ? a : b));
      if (node.replicas.length === 0) cluster.remove(node, nowMs);
      else if (node.replicas.length <= usedRatio * replicasPerNode && cluster.serving(nowMs) === desired)
        drained = node;
      else break;
    }
    if (drained !== null) cluster.drain(drained, nowMs);
    return drained !== null || nodes.length !== before;
  };
}

function rival(
  percent: number,
  windowMinutes: number,
  unneededMinutes: number,
  usedRatio: number,
): NodeScalerCandidate {
  const attach = (cluster: ModelCluster): Controller => {
    const hpa = hpaRule(percent, windowMinutes);
    return {
      scaleReplicas: (load, nowMs) =>
        cluster.scale(hpa(cluster.desired, load === null ? null : { load, lag: 0 }, nowMs), nowMs),
      scaleNodes: pendingPodAutoscaler(cluster, unneededMinutes * minuteMs, usedRatio),
    };
  };
  return { family: 'hpa', setting: `${percent}% ${usedRatio} ${windowMinutes}m ${unneededMinutes}m`, attach };
}

export const referenceNodeScalers = [5, 15, 30, 60].flatMap((window) =>
  [10, 30, 60].flatMap((unneeded) =>
    [0.25, 0.5, 1].flatMap((used) => Array.from({ length: 16 }, (_, i) => rival(15 + 5 * i, window, unneeded, used))),
  ),
);

/** `memberHours` in its score are node-hours. A node is billed from its request until its removal. */
class NodeScalerRun implements TraceRun {
  readonly score: ScalerScore;
  readonly #cluster = new ModelCluster(staticCount, replicasPerNode);
  readonly #controller: Controller;
  #isChanging = false;

  constructor({ family, setting, attach }: NodeScalerCandidate, forecast: LoadForecast) {
    this.#controller = attach(this.#cluster, forecast);
    this.score = { family, setting, ...zeroScore };
  }

  beginCounting(): void {
    Object.assign(this.score, zeroScore);
  }

  /** Between samples, nodes are planned every minute for as long as something is changing. */
  serve(load: number, fromMs: number): void {
    const cluster = this.#cluster;
    for (let atMs = fromMs; atMs < fromMs + loadForecastIntervalMs; atMs += minuteMs) {
      cluster.schedule(atMs);
      const hasActed = (atMs === fromMs || this.#isChanging) && this.#controller.scaleNodes(atMs);
      const serving = cluster.serving(atMs);
      this.#isChanging = hasActed || serving < cluster.desired || cluster.nodes.some((one) => one.readyAtMs > atMs);
      this.score.memberHours += cluster.nodes.length / 60;
      this.score.lostMinutes += Number(load > serving);
    }
  }

  decide(load: number | null, nowMs: number): void {
    this.#controller.scaleReplicas(load, nowMs);
  }
}

export function simulateNodeScalers(
  rows: readonly number[],
  scoredFrom: number,
  contenders: readonly NodeScalerCandidate[],
): ScalerScore[] {
  return replayTrace(rows, scoredFrom, (forecast) => contenders.map((one) => new NodeScalerRun(one, forecast)));
}
