import type { ActionSpec } from '../../model/actions.ts';
import type { ClusterSnapshot } from '../../model/simulation/cluster-snapshot.ts';
import { type Statement, statement } from '../../model/statement.ts';
import { requestMetrics, type Slo } from '../../model/telemetry/slo.ts';
import { restOfStep, servedShare } from './advance.ts';
import type { SimulatedClusterState } from './branch.ts';
import {
  callPathOf,
  isHeldByDependency,
  isWorkloadDown,
  membersOf,
  removesReplicas,
  workloadOfTarget,
} from './dependencies.ts';
import type { FlowModel, TwinRequestSlo } from './flow-model.ts';
import { TwinMetricHistory } from './history.ts';
import { breaksChain, measureHop } from './request-chain.ts';
import { readRequestIndicator, replicaFactorNeeded } from './request-indicator.ts';
import type { SampledScenario } from './sampled-scenario.ts';
import { hasJustGoneDown } from './unseen-outages.ts';

export const isRequestSlo = ({ entity, events, metric, direction }: Slo): boolean =>
  entity.kind === 'workload' && direction === 'below' && (events !== undefined || requestMetrics.includes(metric));

/** Adds the SLOs on errors and latency for which the twin can tell what a plan does. */
export function withRequestSlos(
  model: FlowModel,
  snapshot: ClusterSnapshot,
  actions: readonly ActionSpec[],
): FlowModel {
  const slos = snapshot.slos.filter(isRequestSlo);
  if (slos.length === 0) return model;
  const scope = { model, snapshot, history: new TwinMetricHistory(snapshot) };
  const requests = slos.flatMap((slo) => modelRequestSlo(scope, slo, actions) ?? []);
  const instances = model.instances.map((instance) =>
    requests.some(({ revertedId }) => revertedId === instance.workloadId)
      ? { formerPerStep: instance.healthyPerStep, ...instance }
      : instance,
  );
  return { ...model, requests, instances };
}

interface Scope {
  readonly model: FlowModel;
  readonly snapshot: ClusterSnapshot;
  readonly history: TwinMetricHistory;
}

function modelRequestSlo(scope: Scope, slo: Slo, actions: readonly ActionSpec[]): TwinRequestSlo | null {
  const { model, snapshot, history } = scope;
  const { inventory } = model;
  const { value, isViolated } = readRequestIndicator(history, slo);
  const isMet = !isViolated && !Number.isNaN(value);
  const isDown = (id: string) => isWorkloadDown(inventory, id);
  const isDoubted = (id: string) => isMet && id !== slo.entity.id && hasJustGoneDown(snapshot, history, id);
  // A dependency that is down while requests succeed is not needed.
  const path = callPathOf(inventory, slo.entity.id).filter(
    (id) =>
      membersOf(model.instances, id).length > 0 && (id === slo.entity.id || !isMet || !isDown(id) || isDoubted(id)),
  );
  const own = actions.filter(({ target }) => path.includes(workloadOfTarget(inventory, target) ?? ''));
  // How much room the replicas have left is unknown.
  if (own.some((action) => removesReplicas(inventory, action))) return null;
  const hops = path.flatMap((id) => measureHop(model, history, id) ?? []);
  const base = {
    slo,
    value,
    hops,
    isTargeted: own.length > 0,
    needs: path.filter((id) => !isDoubted(id)).map((id) => membersOf(model.instances, id)),
    mayNeed: path.filter(isDoubted).map((id) => membersOf(model.instances, id)),
    lags: isMet && path.some(isDown),
    fault: null,
  };
  const revertedId = own.find(({ name }) => name === 'workload.rollback')?.target.id;
  if (path.some(isDown)) return { ...base, revertedId };
  if (!isViolated) return isMet ? base : null;
  const fault = faultOf(scope, slo, own);
  return fault && { ...base, fault, revertedId };
}

/** What the history says would end a violation, of the things that the plan does; null if it does not say. */
function faultOf(
  { model, snapshot, history }: Scope,
  slo: Slo,
  actions: readonly ActionSpec[],
): TwinRequestSlo['fault'] {
  const lasting = { servers: [], freshMin: 1, assumption: statement('violation-lasts', { slo: slo.id }) };
  const [action] = actions;
  const id = action && workloadOfTarget(model.inventory, action.target);
  if (action === undefined || id === undefined) return lasting;
  const servers = membersOf(model.instances, id);
  const endsWith = (freshMin: number, assumption: Statement) => ({ servers, freshMin, assumption });
  const deployedStep = snapshot.changes?.findLast(
    ({ kind, workloadId }) => kind === 'deployed' && workloadId === id,
  )?.step;
  const factor = replicaFactorNeeded(history, slo, id);
  const isHeld = isHeldByDependency(model.inventory, history, id);
  switch (action.name) {
    case 'workload.rollback': {
      // Replacing an only replica fails requests before the engine reports the new version.
      const before = [0, 6].map((back) =>
        readRequestIndicator(history, slo, (deployedStep ?? oldestStartStep(snapshot, id)) - back),
      );
      const known = before.filter(({ value }) => !Number.isNaN(value));
      if (known.length === 0) return null;
      return known.every(({ isViolated }) => isViolated)
        ? lasting
        : endsWith(servers.filter((i) => !model.instances[i]?.isAdded).length, statement('former-version-works'));
    }
    case 'workload.scale': {
      const working = servers.filter((i) => model.instances[i]!.works).length;
      if (factor === null || isHeld) return isHeld ? lasting : null;
      const replicas = Math.ceil(factor * working);
      return endsWith(replicas - working, statement('replicas-needed', { workload: id, replicas }));
    }
    case 'instance.restart': {
      const beganWithRelease =
        deployedStep !== undefined && Math.abs(readRequestIndicator(history, slo).metStep - deployedStep) <= 6;
      if (isHeld || beganWithRelease || factor !== null) return lasting;
      const restarted = servers.filter((i) => actions.some(({ target }) => target.id === model.instances[i]!.id));
      return endsWith(restarted.length, statement('next-attempt-works'));
    }
    default:
      return null;
  }
}

function oldestStartStep({ inventory, atMs, steps, stepMs }: ClusterSnapshot, id: string): number {
  const starts = inventory.instances.flatMap(({ workloadId, startedAtMs }) =>
    workloadId === id ? (startedAtMs ?? []) : [],
  );
  return steps - Math.ceil((atMs - Math.min(atMs, ...starts)) / stepMs);
}

/** The share of a time step in which a request SLO is violated. */
export function violatedShare(
  request: TwinRequestSlo,
  { upFromMs }: SimulatedClusterState,
  fromMs: number,
  stepMs: number,
  { timeoutMs, unseen }: SampledScenario,
): number {
  const { fault, lags } = request;
  if (lags && fromMs + stepMs <= unseen.forMs) return 0;
  if (request.hops.length > 0 && breaksChain(request, upFromMs, fromMs + stepMs / 2, timeoutMs)) return 1;
  const served = servedShare(request.needs, upFromMs, fromMs, stepMs);
  const maybeServed = unseen.stopsRequests ? servedShare(request.mayNeed, upFromMs, fromMs, stepMs) : 1;
  const cured = fault === null ? 1 : restOfStep(curedFromMs(fault, upFromMs), fromMs, stepMs);
  return 1 - Math.min(served, maybeServed, cured);
}

/** When enough fresh instances are up to end a fault. An instance that has run all along is up from 0. */
function curedFromMs({ servers, freshMin }: NonNullable<TwinRequestSlo['fault']>, upFromMs: Float64Array): number {
  const freshMs: number[] = [];
  for (const i of servers) if (upFromMs[i]! > 0) freshMs.push(upFromMs[i]!);
  if (freshMs.length < freshMin) return Number.POSITIVE_INFINITY;
  return freshMs.sort((a, b) => a - b)[freshMin - 1] ?? Number.POSITIVE_INFINITY;
}
