import type { ActionSpec } from '../../model/actions.ts';
import type { EngineLayout, MemberIndex } from '../../model/cluster/layout.ts';
import { entityKey } from '../../model/entity.ts';
import type { CauseKind } from '../../model/incident.ts';
import type { Plan, Rehearsal } from '../../model/plan.ts';
import type { ClusterSnapshot } from '../../model/simulation/cluster-snapshot.ts';
import { type Statement, statement } from '../../model/statement.ts';
import { median, sum } from '../../model/statistics.ts';
import {
  currentDowntime,
  instancesStrandedBy,
  instancesTargetedBy,
  type MemberDowntime,
  memberDowntimeAfterAction,
  memberProcessStateAt,
  processActionEffects,
} from './downtime.ts';
import { RandomStream } from './kernel/random.ts';
import { type RehearsalOptions, summarizeSloLosses } from './losses.ts';
import { twinAssumedTimings } from './sampled-scenario.ts';
import { createLayoutModel } from './shapes/create-layout-model.ts';

/** Length of a simulation time step, shorter than any start-up time. The plan's actions are sent one per time step. */
const stepMs = 4_000;
/**
 * Maximum simulation cost, as estimated by `sizeOf`. Simulating a larger data engine would delay the plan by seconds.
 */
const sizeMax = 3_000;
/**
 * The twin objects to a plan that makes data unavailable for at least this long. A normal leader failover is shorter.
 */
const dataAwayMsMin = 10_000;
/**
 * Assumed load of an overloaded job, in multiples of its capacity. The real load cannot be measured once the job is
 * saturated.
 */
const overloadFactor = [1.1, 1.8] as const;
/**
 * Causes that the simulation of data engines can reproduce. For any other cause it shows only the plan's cost, not its
 * benefit.
 */
const shownCauses: ReadonlySet<CauseKind> = new Set([
  'instance-crash',
  'instance-hang',
  'node-crash',
  'zone-loss',
  'job-failed',
  'job-overloaded',
  'restart-loop',
]);

/** One engine's placement of data or tasks, with the plan's actions that affect it. */
interface LayoutCase {
  readonly layout: EngineLayout;
  readonly downtimes: readonly (MemberDowntime | null)[];
  readonly isOverloaded: boolean;
  readonly actions: readonly {
    readonly turn: number;
    readonly action: ActionSpec;
    readonly members: readonly MemberIndex[];
    readonly stranded: ReadonlySet<string>;
  }[];
}

/** Simulates a plan on the data and jobs that it touches, compared with doing nothing. Null if it touches none. */
export function rehearseDataAndJobImpact(
  plan: Plan,
  snapshot: ClusterSnapshot,
  options: RehearsalOptions,
): Rehearsal | null {
  const cases = (snapshot.inventory.layouts ?? []).flatMap((layout) => layoutCaseOf(layout, plan, snapshot) ?? []);
  if (cases.length === 0) return null;
  const why = whyNot(plan, cases);
  if (why !== null) return { status: 'cannot-rehearse', why };
  const { samples, horizonMs } = options;
  const steps = Math.round(horizonMs / stepMs);
  const pairs = Array.from({ length: samples }, (_, n) => simulatePair(cases, `twin/${plan.planHash}/${n}`, steps));
  const [idle, acting] = [pairs.map((pair) => pair.idle), pairs.map((pair) => pair.acting)];
  const dataAwayMs = median(pairs.map((pair) => pair.dataAwayMs));
  const taken = plan.steps.flatMap(({ action }) => instancesTargetedBy(action, snapshot.inventory));
  // If the engine already vetoes the plan, the twin adds no veto of its own. The engine's reason is more specific and
  // stays up to date.
  const isVetoed = snapshot.inventory.objections?.some(({ instanceId }) => taken.includes(instanceId)) ?? false;
  const staysDown = taken.some((id) => currentDowntime(id, snapshot, plan)?.untilMs === Number.POSITIVE_INFINITY);
  const steady = idle.filter(({ lostMs }) => lostMs.at(-1) === lostMs.at(-2) || !shownCauses.has(plan.cause.kind));
  return {
    status: 'rehearsed',
    ...summarizeSloLosses(idle, acting, { stepMs, horizonMs }),
    recoversAlone: staysDown ? 0 : steady.length / samples,
    horizonMs,
    service: { dataAwayMs, objects: dataAwayMs >= dataAwayMsMin && !isVetoed },
    assumptions: assumptionsOf(plan, cases),
  };
}

function layoutCaseOf(layout: EngineLayout, plan: Plan, snapshot: ClusterSnapshot): LayoutCase | null {
  const actions = plan.steps.flatMap(({ action }, turn) => {
    const members = instancesTargetedBy(action, snapshot.inventory)
      .map((id) => layout.members.indexOf(id))
      .filter((member) => member >= 0);
    return members.length > 0 || entityKey(action.target) === entityKey(layout.of)
      ? { turn, action, members, stranded: instancesStrandedBy(action, snapshot.inventory) }
      : [];
  });
  if (actions.length === 0) return null;
  const isOverloaded = plan.cause.kind === 'job-overloaded' && entityKey(plan.cause.entity) === entityKey(layout.of);
  return { layout, actions, isOverloaded, downtimes: layout.members.map((id) => currentDowntime(id, snapshot, plan)) };
}

function whyNot({ steps }: Plan, cases: readonly LayoutCase[]): Statement | null {
  if (sum(cases.map(({ layout }) => sizeOf(layout))) > sizeMax) return statement('layouts-too-large');
  const known = [
    processActionEffects,
    ...cases.map(({ layout }) => createLayoutModel(layout, new RandomStream('')).actions),
  ];
  const unmodelled = steps.find(({ action }) => !known.some((handlers) => action.name in handlers));
  return unmodelled === undefined
    ? null
    : statement('about', { what: unmodelled.action.name, why: statement('effect-unknown') });
}

/**
 * Approximate cost of simulating an engine's placement of data or tasks. One set of identically placed partitions costs
 * 1.
 */
function sizeOf(layout: EngineLayout): number {
  const ofMembers = 50 + 10 * layout.members.length;
  if (layout.kind === 'batch') return ofMembers + 2 * sum(layout.slots) + sum(layout.stages) / 50;
  return ofMembers + ('sets' in layout ? layout.sets.length : 0);
}

function simulatePair(cases: readonly LayoutCase[], seed: string, steps: number) {
  const idle = cases.map((layoutCase) => simulate({ ...layoutCase, actions: [] }, seed, steps));
  const acting = cases.map((layoutCase) => simulate(layoutCase, seed, steps));
  const runOf = (unserved: readonly number[][]) => {
    const lostMs = new Float64Array(steps);
    for (const step of lostMs.keys())
      lostMs[step] = (lostMs[step - 1] ?? 0) + stepMs * unserved.filter((one) => one[step]! > 0).length;
    return { lostMs };
  };
  const stepsWorse = cases.map(({ layout }, s) =>
    'sets' in layout ? acting[s]!.filter((unserved, step) => unserved > idle[s]![step]!).length : 0,
  );
  return { idle: runOf(idle), acting: runOf(acting), dataAwayMs: stepMs * Math.max(...stepsWorse) };
}

/**
 * Simulates one data engine or job, and returns the number of unavailable partitions, blocks or jobs after each time
 * step. The same seed gives the same result.
 */
function simulate({ layout, actions, isOverloaded, ...layoutCase }: LayoutCase, seed: string, steps: number): number[] {
  const random = new RandomStream(seed);
  const firstStep = Math.floor(random.between(...twinAssumedTimings.delayMs) / stepMs);
  const loadFactor = isOverloaded ? random.between(...overloadFactor) : 1;
  const startsMs = layout.members.map(() => random.between(...layout.startMs));
  const shape = createLayoutModel(layout, random);
  const downtimes = [...layoutCase.downtimes];
  return Array.from({ length: steps }, (_, step) => {
    const atMs = step * stepMs;
    const processes = downtimes.map((downtime, member) => memberProcessStateAt(atMs, downtime, startsMs[member]!));
    shape.advance(processes, stepMs, loadFactor);
    for (const { action, members, stranded } of actions.filter(({ turn }) => firstStep + turn === step)) {
      shape.actions[action.name]?.(members[0] ?? -1, action);
      for (const member of action.name in processActionEffects ? members : []) {
        const before = processes[member]!.speed > 0 ? null : downtimes[member]!;
        downtimes[member] = memberDowntimeAfterAction(
          action,
          before,
          atMs + stepMs,
          stranded.has(layout.members[member]!),
        );
      }
    }
    return shape.unserved;
  });
}

function assumptionsOf({ cause }: Plan, cases: readonly LayoutCase[]): Statement[] {
  const range = ([minMs, maxMs]: readonly [number, number]) => ({ minMs, maxMs });
  const ofEachKind = new Map(cases.map(({ layout }) => [layout.kind, layout]));
  const [least, most] = overloadFactor;
  return [
    statement(shownCauses.has(cause.kind) ? 'next-attempt-works' : 'only-cost-known'),
    statement('down-stays-down'),
    ...[...ofEachKind.values()].flatMap(({ kind, startMs, givesUpAfterMs }) => [
      statement(`service-of-${kind}`),
      statement('start-takes', range(startMs)),
      statement('given-up-after', { afterMs: givesUpAfterMs }),
    ]),
    ...(cases.some((layoutCase) => layoutCase.isOverloaded) ? [statement('overloaded-by', { least, most })] : []),
    statement('plan-begins-after', range(twinAssumedTimings.delayMs)),
  ];
}
