import type { ActionSpec } from '../../model/actions.ts';
import { hasLiveProcess } from '../../sim/cluster/instances.ts';
import { trueMetricValue } from '../../sim/cluster/measure.ts';
import type { SimWorld } from '../../sim/world.ts';

/*
 * Static thresholds with naive runbooks: an alert that has been true for a while runs its runbook, and repeats it while
 * it stays true. There is no diagnosis and no verification.
 */

/** How often the threshold rules are evaluated. One minute is typical for Prometheus alerting. */
export const thresholdRuleIntervalMs = 60_000;
const repeatMs = 15 * 60_000;
/** The typical warning threshold of node-exporter's disk rules. */
const diskUsedRatio = 0.9;
const memoryUsedRatio = 0.9;
const failedRatio = 0.05;
/**
 * Pods are evicted from an unreachable node after this time (`tolerationSeconds` of Kubernetes' default toleration),
 * ms.
 */
const nodeGoneForMs = 300_000;
/** The lag runbook suspects a release that is at most this old. */
const recentReleaseMs = 30 * 60_000;
const graceMs = 10_000;

interface Alert {
  /** Identifies the alert by rule and entity, so that each one's duration is tracked separately. */
  readonly key: string;
  readonly forMs: number;
  readonly runbook: readonly ActionSpec[];
}

/**
 * Returns a function that evaluates all rules and returns the runbook actions that are due. It tracks how long each
 * alert has been true.
 */
export function createThresholdRules(world: SimWorld): () => readonly ActionSpec[] {
  const sinceMs = new Map<string, number>();
  const ranAtMs = new Map<string, number>();
  const failures = failureRule(world);
  const rollbacks = recentReleaseRollbacks(world);
  const nodes = nodeRule(world);
  return () => {
    const nowMs = world.clock.nowMs();
    const alerts = [
      ...diskRule(world),
      ...memoryRule(world),
      ...lagRule(world, rollbacks()),
      ...nodes(),
      ...failures(),
    ];
    const firing = new Set(alerts.map(({ key }) => key));
    for (const key of sinceMs.keys()) if (!firing.has(key)) sinceMs.delete(key);
    return alerts.flatMap(({ key, forMs, runbook }) => {
      const since = sinceMs.get(key) ?? nowMs;
      sinceMs.set(key, since);
      const isDue = nowMs - since >= forMs && nowMs - (ranAtMs.get(key) ?? Number.NEGATIVE_INFINITY) >= repeatMs;
      if (!isDue) return [];
      ranAtMs.set(key, nowMs);
      return runbook;
    });
  };
}

/** A nearly full disk: clean up what may be deleted. */
function diskRule({ state }: SimWorld): Alert[] {
  return [...state.nodes.values()]
    .filter((node) => node.powered && node.diskUsedBytes > diskUsedRatio * node.spec.diskBytes)
    .map(({ id }) => ({
      key: `disk/${id}`,
      forMs: 120_000,
      runbook: [{ name: 'storage.reclaim', target: { kind: 'node', id }, params: { pathId: 'scratch' } }],
    }));
}

/** An instance is nearly out of memory: restart it before the OOM killer does. */
function memoryRule({ state }: SimWorld): Alert[] {
  return [...state.instances.values()]
    .filter((one) => hasLiveProcess(one) && one.memoryBytes > memoryUsedRatio * one.memoryLimitBytes)
    .map(({ id }) => ({ key: `memory/${id}`, forMs: 60_000, runbook: [restartOf(id)] }));
}

/** By workload, the rollback of its recent release. The return to an earlier version is no release. */
function recentReleaseRollbacks({ state, clock }: SimWorld): () => Map<string, ActionSpec> {
  const firstSeenAtMs = new Map(
    [...state.workloads.values()].map(({ id, version }) => [`${id}/${version}`, Number.NEGATIVE_INFINITY]),
  );
  return () => {
    const rollbacks = new Map<string, ActionSpec>();
    for (const { id, version, previousVersion } of state.workloads.values()) {
      const atMs = firstSeenAtMs.get(`${id}/${version}`) ?? clock.nowMs();
      firstSeenAtMs.set(`${id}/${version}`, atMs);
      if (previousVersion !== null && clock.nowMs() - atMs <= recentReleaseMs)
        rollbacks.set(id, rollbackOf(id, previousVersion));
    }
    return rollbacks;
  };
}

/** High consumer lag: roll back the consumers' recent release, or else restart them one after another. */
function lagRule({ state, slos }: SimWorld, rollbacks: ReadonlyMap<string, ActionSpec>): Alert[] {
  return slos.flatMap(({ entity, metric, bound }): Alert[] => {
    const value = entity.kind === 'queue' ? trueMetricValue(state, entity, metric) : null;
    if (value === null || value <= bound) return [];
    const consumers = [...state.instances.values()].filter((one) => one.workload.spec.consumes === entity.id);
    const undo = [...new Set(consumers.flatMap(({ workload }) => rollbacks.get(workload.id) ?? []))];
    const runbook = undo.length > 0 ? undo : consumers.map(({ id }) => restartOf(id));
    return [{ key: `lag/${entity.id}`, forMs: 300_000, runbook }];
  });
}

/** A node is down: drain it, and uncordon it once it is back. */
function nodeRule({ state }: SimWorld): () => Alert[] {
  const left = new Set<string>();
  return () =>
    [...state.nodes.values()].flatMap(({ id, powered, parked, cordoned }): Alert[] => {
      const target = { kind: 'node', id } as const;
      if (!powered && !parked) {
        left.add(id);
        const drain: ActionSpec = { name: 'node.drain', target, params: { graceMs: 0 } };
        return [{ key: `gone/${id}`, forMs: nodeGoneForMs, runbook: [drain] }];
      }
      if (!left.has(id) || !cordoned) return [];
      return [{ key: `back/${id}`, forMs: 0, runbook: [{ name: 'node.uncordon', target, params: {} }] }];
    });
}

/** A high error rate in a workload with a known previous version: roll back. */
function failureRule({ state }: SimWorld): () => Alert[] {
  const before = new Map<string, { errors: number; completed: number }>();
  return () =>
    [...state.workloads.values()].flatMap(({ id, instances, previousVersion }): Alert[] => {
      const now = { errors: sum(instances, 'errors'), completed: sum(instances, 'completed') };
      const last = before.get(id) ?? now;
      before.set(id, now);
      const errors = now.errors - last.errors;
      const ratio = errors / Math.max(1, errors + now.completed - last.completed);
      if (ratio <= failedRatio || previousVersion === null) return [];
      return [{ key: `failures/${id}`, forMs: 300_000, runbook: [rollbackOf(id, previousVersion)] }];
    });
}

function sum<Key extends string>(instances: readonly Readonly<Record<Key, number>>[], key: Key): number {
  return instances.reduce((total, one) => total + one[key], 0);
}

function rollbackOf(id: string, toVersion: string): ActionSpec {
  return { name: 'workload.rollback', target: { kind: 'workload', id }, params: { toVersion } };
}

function restartOf(id: string): ActionSpec {
  return { name: 'instance.restart', target: { kind: 'instance', id }, params: { graceMs } };
}
