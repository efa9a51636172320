import type { Plan, Rehearsal } from '../../model/plan.ts';
import { mayCostSloTime } from '../../model/plans/rehearsed-cost.ts';
import type { ClusterSnapshot } from '../../model/simulation/cluster-snapshot.ts';
import { type Statement, statement } from '../../model/statement.ts';
import { withAddedInstances } from './added-instances.ts';
import { advanceSimulatedCluster } from './advance.ts';
import { autoscale, withAutoscalers } from './autoscalers.ts';
import { backtestFlowModel, type TwinBacktestResult } from './backtest.ts';
import { createSimulatedClusterState, ownsPartitions, type SimulatedClusterState } from './branch.ts';
import { calibrateFlowModel, type TwinCalibrationResult } from './calibrate.ts';
import { interventionsOf, type SimulatedIntervention, whyActionNotModelled } from './effects.ts';
import { withModelledFault } from './fault-models.ts';
import { whyModelDoesNotFit } from './fit.ts';
import type { FlowModel, TwinQueueSlo } from './flow-model.ts';
import { RandomStream } from './kernel/random.ts';
import { totalBacklog } from './lanes.ts';
import { type RehearsalOptions, summarizeSloLosses } from './losses.ts';
import { shareOfTimeOver } from './pool-queueing.ts';
import { withPoolRemedies } from './pool-remedies.ts';
import { whyVersionsLookAlike } from './previous-version.ts';
import { rehearseDataAndJobImpact } from './rehearse-layouts.ts';
import { isRequestSlo, violatedShare, withRequestSlos } from './request-slos.ts';
import {
  failoverTimeRangeMs,
  hasUnseenOutage,
  isSlowInstance,
  type SampledScenario,
  sampleTwinScenario,
  twinAssumedTimings,
} from './sampled-scenario.ts';

const defaultRehearsalOptions: RehearsalOptions = { samples: 30, horizonMs: 30 * 60_000 };

const efficiencyMin = 0.7;
/** A simulated run counts as recovered if all SLOs are met in this many final steps. */
const recoveredSteps = 3;

/** With the reason, if its model does not fit the measurements. */
type CheckedRehearsal = Rehearsal & { readonly misfit?: Statement };

/**
 * Rehearses each plan against doing nothing, on one model of the cluster. Pure: the result depends only on the snapshot
 * and the plans, whose hashes seed the random numbers.
 */
export function rehearsePlans(
  plans: readonly Plan[],
  snapshot: ClusterSnapshot,
  options = defaultRehearsalOptions,
): Rehearsal[] {
  const onQueues = rehearseOnFlows(plans, snapshot, options);
  const onRequests = rehearseWithoutQueues(
    plans.filter((_, i) => onQueues[i]?.status !== 'rehearsed'),
    snapshot,
    options,
  );
  const chosen = onQueues.map((first, i): CheckedRehearsal => {
    const onFlows = onRequests.get(plans[i]!) ?? first;
    const onLayouts = rehearseDataAndJobImpact(plans[i]!, snapshot, options);
    if (onFlows.status !== 'rehearsed') return onLayouts ?? onFlows;
    if (onLayouts?.status !== 'rehearsed') return onFlows;
    // Prefer the simulation of queue SLOs if it predicts any violation, unless the data engine simulation shows that
    // the plan makes data unavailable.
    const isSloAtStake = onFlows.doNothing[2] > 0 || onFlows.withPlan[2] > 0;
    return isSloAtStake && !onLayouts.service?.objects ? onFlows : onLayouts;
  });
  return chosen.map((rehearsal) => withoutUnfitFigures(rehearsal, snapshot.stepMs));
}

/** A model that does not fit is still played, because its objection to a plan must not be lost with its figures. */
function withoutUnfitFigures({ misfit, ...rehearsal }: CheckedRehearsal, stepMs: number): Rehearsal {
  if (misfit === undefined) return rehearsal;
  return { status: 'cannot-rehearse', why: misfit, unfit: { objects: mayCostSloTime(rehearsal, stepMs) } };
}

/** A queue that the twin cannot model does not keep it from rehearsing what a plan does to requests. */
function rehearseWithoutQueues(
  plans: readonly Plan[],
  snapshot: ClusterSnapshot,
  options: RehearsalOptions,
): Map<Plan, Rehearsal> {
  const { inventory, slos } = snapshot;
  if (plans.length === 0 || inventory.queues.length === 0 || !slos.some(isRequestSlo)) return new Map();
  const rehearsals = rehearseOnFlows(plans, { ...snapshot, inventory: { ...inventory, queues: [] } }, options);
  // While requests succeed, the plan's gain may lie with the queue, and only its cost would show.
  return new Map(
    rehearsals.flatMap((rehearsal, i) =>
      rehearsal.status === 'rehearsed' && rehearsal.doNothing[1] > 0 ? [[plans[i]!, rehearsal]] : [],
    ),
  );
}

/** Adds to the model what the plan's actions would do, and lists the SLOs that it then leaves out. */
function modelForPlan(measured: FlowModel, snapshot: ClusterSnapshot, plan: Plan): TwinCalibrationResult {
  const actions = plan.steps.map(({ action }) => action);
  const withPools = withPoolRemedies(measured, actions);
  if (!withPools.ok) return withPools;
  const model = withRequestSlos(
    withAutoscalers(withAddedInstances(withPools.model, plan), snapshot),
    snapshot,
    actions,
  );
  const [why] = actions.flatMap((action) => whyVersionsLookAlike(model, snapshot, action) ?? []);
  if (why !== undefined) return { ok: false, why };
  const { slos, requests } = model;
  if (slos.length === 0 && !requests.some(({ isTargeted }) => isTargeted))
    return { ok: false, why: statement('request-effect-unknown') };
  const modelled = [...slos, ...requests].map(({ slo }) => slo);
  const assumptions = [
    ...model.assumptions,
    ...(snapshot.workloadsLeftOut ? [statement('workloads-left-out', { count: snapshot.workloadsLeftOut })] : []),
    ...requests.flatMap(({ fault }) => fault?.assumption ?? []),
    ...snapshot.slos.filter((slo) => !modelled.includes(slo)).map(({ id }) => statement('slo-left-out', { slo: id })),
  ];
  return { ok: true, model: { ...model, assumptions } };
}

function rehearseOnFlows(
  plans: readonly Plan[],
  snapshot: ClusterSnapshot,
  options: RehearsalOptions,
): CheckedRehearsal[] {
  const calibrated = calibrateFlowModel(snapshot);
  if (!calibrated.ok) return plans.map(() => ({ status: 'cannot-rehearse', why: calibrated.why }));
  const backtests = new Map<FlowModel, TwinBacktestResult>();
  const baselines = new Map<Plan, Baseline>();
  return plans.map((plan): Rehearsal => {
    // Sizes of one scale-out meet the same random futures, so that they differ by their size and not by chance.
    const shared = baselines.entries().find(([larger]) => isSmallerSizeOf(plan, larger));
    if (shared !== undefined) return rehearse(plan, shared[1], options);
    const withCause = withModelledFault(calibrated.model, snapshot, plan);
    if (!withCause.ok) return { status: 'cannot-rehearse', why: withCause.why };
    const { model } = withCause;
    const unmodelled = [whyConsumersUnderperform(model)]
      .concat(plan.steps.map(({ action }) => whyActionNotModelled(action, model)))
      .find((why) => why !== null);
    if (unmodelled != null) return { status: 'cannot-rehearse', why: unmodelled };
    const backtest = backtests.get(model) ?? backtestFlowModel(snapshot, model);
    backtests.set(model, backtest);
    if (!backtest.ok) return { status: 'cannot-rehearse', why: backtest.why };
    const planned = modelForPlan(backtest.model, snapshot, plan);
    if (!planned.ok) return { status: 'cannot-rehearse', why: planned.why };
    // The plan's remedies change the workers' speeds, so the queues are tested as they were measured.
    const misfit = whyModelDoesNotFit(snapshot, { ...backtest.model, requests: planned.model.requests });
    const baseline = { ...baselineOf(plan, planned.model, options), ...(misfit && { misfit }) };
    if (plans.some((other) => other !== plan && isSmallerSizeOf(other, plan))) baselines.set(plan, baseline);
    return rehearse(plan, baseline, options);
  });
}

function isSmallerSizeOf(plan: Plan, { playbook, cause, steps }: Plan): boolean {
  if (plan.playbook !== playbook || plan.cause.kind !== cause.kind || plan.steps.length !== steps.length) return false;
  return plan.steps.every(({ action }, i) => {
    const larger = steps[i]!.action;
    if (action.name !== 'workload.scale' || larger.name !== 'workload.scale') return false;
    return action.target.id === larger.target.id && action.params.to <= larger.params.to;
  });
}

/**
 * Why the twin cannot rehearse, if consumers run far below their capacity during a backlog for a reason that it does
 * not model; otherwise null.
 */
function whyConsumersUnderperform({ queues }: FlowModel): Statement | null {
  const queue = queues.find(({ efficiency, paused }) => efficiency < efficiencyMin && !paused);
  if (queue === undefined) return null;
  return statement('readers-held-back', { queue: queue.id, ratio: queue.efficiency });
}

/**
 * Result of one simulated run: the cumulative SLO violation time after each time step, and the cluster's final state.
 */
interface BranchRun {
  readonly lostMs: Float64Array;
  readonly isSteady: boolean;
  readonly branch: SimulatedClusterState;
}

/** Sampled futures, and how each turns out if nothing is done. */
interface Baseline {
  readonly model: FlowModel;
  readonly steps: number;
  readonly scenarios: readonly SampledScenario[];
  readonly idle: readonly BranchRun[];
  readonly misfit?: Statement;
}

function baselineOf({ planHash }: Plan, model: FlowModel, { samples, horizonMs }: RehearsalOptions): Baseline {
  const steps = Math.round(horizonMs / model.stepMs);
  const random = new RandomStream(`twin/${planHash}`);
  const scenarios = Array.from({ length: samples }, () => sampleTwinScenario(model, steps, random));
  return { model, steps, scenarios, idle: scenarios.map((scenario) => simulate(model, scenario, steps, [])) };
}

function rehearse(
  plan: Plan,
  { model, steps, scenarios, idle, misfit }: Baseline,
  { samples, horizonMs }: RehearsalOptions,
): CheckedRehearsal {
  const acting = scenarios.map((scenario) => simulate(model, scenario, steps, interventionsOf(plan, model, scenario)));
  const { checkpoints, ...losses } = summarizeSloLosses(idle, acting, { stepMs: model.stepMs, horizonMs });
  return {
    status: 'rehearsed',
    ...losses,
    recoversAlone: idle.filter((run) => recovered(run, plan, model, horizonMs)).length / samples,
    horizonMs,
    checkpoints,
    assumptions: [...model.assumptions, ...assumptionsOf(model)],
    ...(misfit && { misfit }),
  };
}

function simulate(
  model: FlowModel,
  scenario: SampledScenario,
  steps: number,
  interventions: readonly SimulatedIntervention[],
): BranchRun {
  const branch = createSimulatedClusterState(model, scenario, steps);
  const lostMs = new Float64Array(steps);
  const before = new Float64Array(branch.ageMs.length);
  let next = 0;
  let lost = 0;
  let badUntil = -1;
  for (let step = 0; step < steps; step++) {
    const endMs = (step + 1) * model.stepMs;
    for (; next < interventions.length && interventions[next]!.atMs < endMs; next++)
      interventions[next]!.change(branch);
    for (let queue = 0; queue < before.length; queue++) before[queue] = branch.ageMs[queue]!;
    autoscale(model, branch, scenario, step * model.stepMs);
    advanceSimulatedCluster(model, branch, scenario, step);
    let ofQueues = 0;
    for (const slo of model.slos) ofQueues += lostShare(branch, slo, before[slo.queue]!);
    let ofRequests = 0;
    for (const slo of model.requests)
      ofRequests += violatedShare(slo, branch, step * model.stepMs, model.stepMs, scenario);
    const bad = ofQueues + ofRequests;
    if (bad > 0) badUntil = step;
    lost += bad * model.stepMs;
    lostMs[step] =
      lost === 0
        ? 0
        : Math.min(Math.max(0, lost + scenario.lossErrorMs), endMs * (model.slos.length + model.requests.length));
  }
  return { lostMs, isSteady: badUntil < steps - recoveredSteps, branch };
}

/** Fraction of a time step in which an SLO is violated. Shed requests count as violations. */
function lostShare(branch: SimulatedClusterState, slo: TwinQueueSlo, before: number): number {
  const station = branch.pools[slo.queue]?.station;
  const bad = station ? shareOfTimeOver(station, slo.of, slo.slo.bound) : badShare(branch, slo, before);
  return bad + (1 - bad) * Math.max(0, 1 - branch.loadFactor[slo.queue]!);
}

/**
 * Fraction of a time step in which the queue exceeds the SLO's threshold. The message age is interpolated linearly
 * within the step.
 */
function badShare(branch: SimulatedClusterState, { slo, queue, of }: TwinQueueSlo, before: number): number {
  if (of === 'depth') return totalBacklog(branch.lanes[queue]!) > slo.bound ? 1 : 0;
  const after = branch.ageMs[queue]!;
  if (before <= slo.bound && after <= slo.bound) return 0;
  if (before > slo.bound && after > slo.bound) return 1;
  const over = Math.max(before, after) - slo.bound;
  return over / Math.abs(after - before);
}

/** Whether doing nothing achieves the plan's goal: the SLOs are met, and the plan's targets work again. */
function recovered({ isSteady, branch }: BranchRun, plan: Plan, model: FlowModel, horizonMs: number): boolean {
  if (!isSteady) return false;
  const targets = new Set(plan.steps.map(({ action }) => `${action.target.kind}/${action.target.id}`));
  return model.instances.every((one, i) => {
    if (!targets.has(`instance/${one.id}`) && !targets.has(`node/${one.nodeId}`)) return true;
    return branch.upFromMs[i]! <= horizonMs && !(branch.growth[i]! > 0);
  });
}

function assumptionsOf(model: FlowModel): Statement[] {
  const { instances, groups, queues } = model;
  const range = ([minMs, maxMs]: readonly [number, number]) => ({ minMs, maxMs });
  const shapes = [...new Set(instances.map(({ shape }) => shape))];
  const where = (holds: boolean, assumption: Statement) => (holds ? [assumption] : []);
  return [
    statement(shapes.some(({ restartsAfterMs }) => restartsAfterMs !== null) ? 'engine-restarts' : 'down-stays-down'),
    ...where(
      instances.some(({ works, state }) => !works && state === 'unknown'),
      statement('unseen-may-return'),
    ),
    ...where(
      instances.some(({ retriedShare }) => retriedShare > 0),
      statement('failures-are-retried'),
    ),
    ...where(
      instances.some(({ link }) => link !== undefined),
      statement('packet-loss-may-end'),
    ),
    ...where(instances.some(isSlowInstance), statement('slow-may-recover')),
    ...where(
      instances.some((instance) => !instance.works && ownsPartitions(model, instance)),
      statement('partitions-move-within', range(twinAssumedTimings.sessionMs)),
    ),
    ...shapes.map(({ startMs }) => statement('start-takes', range(startMs))),
    ...where(
      model.requests.some(({ hops }) => hops.length > 0),
      statement('callers-time-out', range(twinAssumedTimings.timeoutMs)),
    ),
    ...where(hasUnseenOutage(model), statement('outage-unseen')),
    statement('plan-begins-after', range(twinAssumedTimings.delayMs)),
    ...groups.map((group) => {
      const { id, failoversMs } = group;
      return statement('leader-replaced-within', {
        group: id,
        ...range(failoverTimeRangeMs(group)),
        seen: failoversMs.length,
      });
    }),
    ...where(
      instances.some((one) => one.holdsMessages),
      statement('held-messages-move-within', range(twinAssumedTimings.handoverMs)),
    ),
    ...queues
      .filter(({ arrivals }) => arrivals.before !== arrivals.level)
      .map(({ id }) => statement('changed-load-lasts', { queue: id })),
  ];
}
