import { type ActionSpec, bringsInstanceUp } from '../../../model/actions.ts';
import { steadyMsMin } from '../../../model/outcome.ts';
import type { Plan } from '../../../model/plan.ts';
import type { WorkBefore } from '../../../model/plans/work-before.ts';
import { isContainmentPlan } from '../../../model/security/containment-kinds.ts';
import { type Signal, signalTraits } from '../../../model/signal.ts';
import { minuteMs } from '../../../model/time.ts';
import { type HealthSubject, healthOf } from '../../analyze/health/health.ts';
import { crashIntervalMs } from '../../analyze/health/replicas.ts';
import type { HealthScope } from '../../analyze/health/scope.ts';
import { workLostThrough } from '../../analyze/incidents/lost-work.ts';
import { servicesBehind, withAllCallees, withAllCallers } from '../../analyze/services/service-graph.ts';
import { showsFault } from '../../analyze/signals/meaning.ts';
import { isTextSignal } from '../../analyze/signals/trust.ts';
import { slisJudging } from '../../analyze/slis/application-state.ts';
import { slisInReach } from '../../analyze/slis/bad-work.ts';
import { readSli, type SliReading } from '../../analyze/slis/read-sli.ts';
import { changesRevertedBy } from '../../guard/limits/reverts.ts';
import { externalCauses } from '../../knowledge/relapse.ts';
import type { Topology } from '../../monitor/topology.ts';
import { actionsOf, isHoldingAction, isRemedy, isScaling, takesOutOfService } from '../plan-purpose.ts';
import { type AttemptKnowledge, symptomsOf } from './attempt-symptoms.ts';
import { workBeforeOf } from './work-before.ts';

/** What a plan has to achieve, whoever made it. It is fixed before the first action. A playbook may only demand more. */
export interface AttemptGoal extends HealthSubject {
  /** A repair must end its symptoms. Any other plan must only leave well what was well. */
  readonly isRepair: boolean;
  /** The workloads that the plan changes. */
  readonly changedIds: readonly string[];
  /** More replicas take more of each dependency, so they can harm its other callers. These are those callers. */
  readonly rivalIds?: readonly string[];
  readonly steadyMs: number;
  readonly before: Topology;
  readonly fixedAtMs: number;
  /** The SLIs that were bad then, by id. */
  readonly badSlis: ReadonlyMap<string, SliReading>;
  /** Those SLIs and the ones within the plan's reach, as the journal keeps them. */
  readonly workBefore: readonly WorkBefore[];
  /** The workloads whose requests or tasks did not go well then. */
  readonly hurtIds: readonly string[];
  /** Only log text or pushed telemetry showed the fault. */
  readonly restsOnText: boolean;
  /** The plan is meant to help, and all that it changes was ready, so that readiness shows nothing. */
  readonly needsMoreThanReadiness: boolean;
}

const steadyMsMax = 3 * minuteMs;

const unique = (ids: readonly string[]) => [...new Set(ids)];

export function attemptGoalOf(plan: Plan, scope: HealthScope, knowledge?: AttemptKnowledge): AttemptGoal {
  const { topology, nowMs } = scope;
  const { repairs, steadyMs = repairs?.steadyMs ?? plan.prevents?.watchMs ?? 0, afterwards } = plan.verification;
  const actions = actionsOf(plan);
  const changedIds = unique([
    ...(repairs?.workloadIds ?? []),
    ...actions.flatMap((action) => workloadsChangedBy(action, topology)),
  ]);
  const runs = (id: string) => (topology.workloads.get(id)?.desired ?? 0) > 0;
  const signals = knowledge === undefined ? [] : symptomsOf(plan, changedIds, scope, knowledge);
  const onsetMs = Math.min(nowMs, ...signals.map(({ sinceMs }) => sinceMs));
  const rivalIds = actions.some(isScaling)
    ? [...withAllCallers(topology, [...withAllCallees(topology, changedIds)])]
    : [];
  const fault = faultBefore(plan, { changedIds, rivalIds, signals, onsetMs }, scope, knowledge);
  const common = { changedIds, rivalIds, onsetMs, ...fault };
  // An operator may know of a fault before any signal shows it.
  const isOnHealthy =
    plan.proposal !== undefined &&
    (actions.some(takesOutOfService) || healthOf(scope, { workingIds: changedIds }).state === 'good');
  if (signals.length === 0 && repairs === undefined && (knowledge === undefined || !isRemedy(plan) || isOnHealthy)) {
    const isWell = (id: string) => healthOf(scope, { runningIds: [id], workingIds: [id] }).state === 'good';
    const wellIds =
      actions.some((action) => takesOutOfService(action) || isHoldingAction(action)) || isContainmentPlan(plan)
        ? []
        : changedIds.filter(isWell);
    const needsMoreThanReadiness = isRemedy(plan);
    return { ...common, isRepair: false, needsMoreThanReadiness, runningIds: wellIds, workingIds: wellIds, steadyMs };
  }
  const hurtIds = signals.flatMap(({ entity }) => servicesBehind(topology, entity));
  const instanceIds = actions.filter(({ name }) => bringsInstanceUp(name)).map(({ target }) => target.id);
  const wholeIds =
    repairs?.workloadIds ??
    actions
      .filter((action) => action.target.kind !== 'instance' && !isScaling(action) && !takesOutOfService(action))
      .flatMap((action) => workloadsChangedBy(action, topology));
  // A reader that its owner has scaled to zero says nothing about a repair, unless it is all that the plan is for.
  const isPatchOfIdle = repairs?.findingKeys.length === 0 && Object.keys(repairs.readyBefore ?? {}).length === 0;
  const expected = (id: string) => runs(id) || !(changedIds.some(runs) || isPatchOfIdle || repairs?.isDeferred);
  const runningIds = unique([...changedIds.filter(expected), ...hurtIds.filter(runs)]);
  return {
    ...common,
    isRepair: true,
    // The replicas themselves are judged, and a crash loop's signal outlasts it.
    signals: signals.filter((signal) => plan.verification.clears?.includes(signal.id) || !isInstanceState(signal)),
    conditionKeys: repairs?.findingKeys ?? [],
    instanceIds,
    runningIds,
    completeIds: wholeIds.filter(expected),
    workingIds: unique([...runningIds, ...hurtIds]),
    mayDrain: afterwards !== 'undo',
    steadyMs: Math.max(steadyMs, steadyMsOfRepair(plan, changedIds, scope)),
  };
}

const isInstanceState = ({ kind }: Signal) =>
  signalTraits[kind].instance !== undefined && signalTraits[kind].from === 'engine';

function workloadsChangedBy(action: ActionSpec, topology: Topology): readonly string[] {
  const readers = changesRevertedBy(action, topology.inventory).flatMap(({ affectedIds }) => affectedIds);
  return [...servicesBehind(topology, action.target), ...readers].filter((id) => topology.workloads.has(id));
}

/** A crash loop has ended once a process outlives its predecessors. What was stopped from outside gave no cause for doubt. */
function steadyMsOfRepair(plan: Plan, changedIds: readonly string[], { topology, nowMs }: HealthScope): number {
  const actions = actionsOf(plan);
  const wasKilled = ({ target }: ActionSpec) => plan.exits?.[target.id]?.kind === 'killed';
  if (
    changedIds.length === 0 ||
    externalCauses.has(plan.cause.kind) ||
    actions.every((action) => wasKilled(action) || isScaling(action))
  )
    return 0;
  // A mere start does not claim to end the crashes. The breaker counts those that follow.
  if (actions.every(({ target }) => Object.hasOwn(plan.exits ?? {}, target.id))) return steadyMsMin;
  const intervals = changedIds
    .flatMap((id) => topology.instancesOfWorkload.get(id) ?? [])
    .filter(({ id }) => actions.some(({ target }) => target.kind !== 'instance' || target.id === id))
    .map((instance) => 1.5 * crashIntervalMs(instance, nowMs));
  return Math.min(steadyMsMax, Math.max(steadyMsMin, ...intervals));
}

/** What showed the fault before the plan. */
function faultBefore(
  plan: Plan,
  {
    changedIds,
    rivalIds,
    signals,
    onsetMs,
  }: Required<Pick<AttemptGoal, 'changedIds' | 'rivalIds' | 'signals' | 'onsetMs'>>,
  scope: HealthScope,
  knowledge: AttemptKnowledge | undefined,
) {
  const raised =
    knowledge?.incidents.get(plan.incidentId)?.signalIds.flatMap((id) => knowledge.signals.get(id) ?? []) ?? [];
  const { topology, nowMs, telemetry } = scope;
  const context = telemetry?.analysis.context;
  const ids = unique([...changedIds, ...signals.flatMap(({ entity }) => servicesBehind(topology, entity))]);
  const readings = context
    ? [
        ...[...new Set([...slisInReach(context, ids, rivalIds), ...slisJudging(context, ids)])].map((sli) =>
          readSli(context, sli, { onsetMs }),
        ),
        ...workLostThrough(context, raised),
      ]
    : [];
  const instanceIds = actionsOf(plan).flatMap(({ target }) => (target.kind === 'instance' ? target.id : []));
  const wasReady =
    healthOf(scope, instanceIds.length > 0 ? { instanceIds } : { completeIds: changedIds }).state === 'good';
  const badSlis = new Map(readings.filter(({ state }) => state === 'bad').map((reading) => [reading.sli.id, reading]));
  return {
    before: topology,
    fixedAtMs: nowMs,
    badSlis,
    workBefore: context ? workBeforeOf(context, badSlis, [...changedIds, ...rivalIds], onsetMs) : [],
    hurtIds: ids.filter((id) => healthOf(scope, { workingIds: [id], onsetMs }).state === 'bad'),
    restsOnText: wasReady && !signals.some((signal) => showsFault(signal) && !isTextSignal(signal)),
    needsMoreThanReadiness: wasReady && isRemedy(plan),
  };
}
