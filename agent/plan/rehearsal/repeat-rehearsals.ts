import { isPageOnlyPlan, type Plan, type Rehearsal } from '../../../model/plan.ts';
import { statement } from '../../../model/statement.ts';
import { minuteMs } from '../../../model/time.ts';
import { twinResolutionMs } from '../../guard/rehearsed.ts';
import { currentRehearsals } from '../../knowledge/current-rehearsals.ts';
import { openIncidents } from '../../knowledge/incident-queries.ts';
import type { Knowledge } from '../../knowledge/knowledge.ts';
import type { StepLog } from '../../step-log.ts';
import type { AgentStateForPlanner } from '../planner-scope.ts';
import type { RepeatedRehearsal } from '../planner-state.ts';
import { withOneCostOfWaiting } from './cost-of-waiting.ts';
import { isContradictedBy } from './divergence.ts';
import { discardUnreliableRehearsal } from './stale-rehearsal.ts';
import { askTwin } from './twin-requests.ts';

const checkEveryMs = 5_000;
/** The twin has one thread, and new decisions wait for it. */
const plansAtOnceMax = 5;
/** After so many wrong rehearsals in a row, the next is shown only once one has held. */
const missesMax = 2;
/** While the twin cannot repeat a rehearsal, one that holds is kept for this long. */
const keptForMs = 3 * minuteMs;

/** Rehearses waiting plans again, and publishes what their cards may say. It journals nothing and changes no plan. */
export function repeatRehearsals(agent: AgentStateForPlanner, log: StepLog, nowMs: number): void {
  const { options, knowledge, planner } = agent;
  if (!options.rehearses || !options.someoneCanAnswer) return;
  const { repeats } = planner;
  const hasNews = storeAnswer(agent) || repeats.decisionNumber !== knowledge.lastDecisionNumber;
  if (!hasNews && Math.abs(nowMs - repeats.checkedAtMs) < checkEveryMs) return;
  repeats.checkedAtMs = nowMs;
  repeats.decisionNumber = knowledge.lastDecisionNumber;
  repeats.waiting = waitingPlans(knowledge).map(
    (plan) => repeats.waiting.find((known) => known.plan === plan) ?? firstRehearsal(agent, plan),
  );
  const checked = repeats.waiting.map((entry) => ({ ...entry, rehearsal: checkedRehearsal(agent, entry, nowMs) }));
  for (const { plan, atMs, rehearsal } of withOneCostOfWaiting(checked))
    currentRehearsals.set(plan, { atMs, rehearsal });
  requestDue(agent, log, nowMs);
}

/** The plans that ask for approval, and the latest of each kind that an open incident has not run. */
function waitingPlans(knowledge: Knowledge): Plan[] {
  const ofIncidents = openIncidents(knowledge).flatMap(({ decisionIds }) => {
    const all = decisionIds.flatMap((id) => knowledge.decisions.get(id) ?? []);
    const keyOf = ({ steps }: Plan) => steps.map(({ action }) => `${action.name} ${action.target.id}`).join();
    return [...new Map(all.map((decision) => [keyOf(decision.plan), decision])).values()];
  });
  const asking = knowledge.decisions.values().filter(({ approval }) => approval?.state === 'requested');
  return [...new Set([...asking, ...ofIncidents])]
    .filter(({ actions, outcome }) => actions.size === 0 && outcome === null)
    .filter(({ approval }) => !['superseded', 'withdrawn', 'rejected'].includes(approval?.state ?? ''))
    .map(({ plan }) => plan)
    .filter((plan) => plan.rehearsal.status !== 'none' && !isPageOnlyPlan(plan));
}

function firstRehearsal({ planner }: AgentStateForPlanner, plan: Plan): RepeatedRehearsal {
  const lostMs = planner.sloLostAtPlanMs.get(plan.decisionId) ?? null;
  return {
    plan,
    atMs: plan.atMs,
    triedAtMs: plan.atMs,
    rehearsal: plan.rehearsal,
    lostMs,
    isContradicted: false,
    misses: 0,
  };
}

function storeAnswer({ planner: { repeats } }: AgentStateForPlanner): boolean {
  if (repeats.asked === null) return false;
  const { lostMs, request } = repeats.asked;
  const { askedAtMs: atMs, plans, rehearsals } = request;
  if (rehearsals === null) return false;
  repeats.asked = null;
  repeats.waiting = repeats.waiting.map((entry) => {
    const rehearsal = rehearsals[plans.indexOf(entry.plan)];
    if (rehearsal === undefined) return entry;
    const holds = entry.rehearsal.status === 'rehearsed' && !entry.isContradicted && atMs - entry.atMs < keptForMs;
    if (holds && rehearsal.status !== 'rehearsed') return { ...entry, triedAtMs: atMs };
    const misses = entry.isContradicted ? entry.misses + 1 : 0;
    return { ...entry, atMs, triedAtMs: atMs, lostMs, rehearsal, isContradicted: false, misses };
  });
  return true;
}

function checkedRehearsal(agent: AgentStateForPlanner, entry: RepeatedRehearsal, nowMs: number): Rehearsal {
  const { plan, rehearsal, lostMs, atMs } = entry;
  if (rehearsal.status !== 'rehearsed') return rehearsal;
  entry.isContradicted ||=
    lostMs !== null && isContradictedBy(rehearsal, agent.analysis.slo.lostMs - lostMs, nowMs - atMs);
  if (entry.isContradicted || entry.misses >= missesMax)
    return { status: 'cannot-rehearse', why: statement('rehearsal-outdated') };
  if (Math.abs(rehearsal.spared[1]) < twinResolutionMs && revertsYoungVersion(agent, entry))
    return { status: 'cannot-rehearse', why: statement('new-version-unmeasured') };
  const planning = agent.planner.byIncident.get(plan.incidentId);
  return planning && agent.knowledge.incidents.has(plan.incidentId)
    ? discardUnreliableRehearsal(agent, planning, plan, rehearsal, nowMs)
    : rehearsal;
}

/** In its first minute, a version's metrics still hold the work of the one before, and understate its harm. */
function revertsYoungVersion({ monitor }: AgentStateForPlanner, { plan, atMs }: RepeatedRehearsal): boolean {
  const id = plan.steps.find(({ action }) => action.name === 'workload.rollback')?.action.target.id;
  return (
    id !== undefined &&
    monitor.events.some(
      ({ name, entity, observedAtMs }) =>
        name === 'workload.deployed' && entity.id === id && atMs - observedAtMs < minuteMs,
    )
  );
}

/** Every minute at first, and every five once a plan has waited for long and its rehearsals hold. */
function isDue({ plan, triedAtMs, isContradicted }: RepeatedRehearsal, nowMs: number): boolean {
  const everyMs = isContradicted ? 0 : Math.min(5 * minuteMs, (nowMs - plan.atMs) / 15);
  return Math.abs(nowMs - triedAtMs) >= Math.max(minuteMs, everyMs);
}

function requestDue(agent: AgentStateForPlanner, log: StepLog, nowMs: number): void {
  const { repeats } = agent.planner;
  if (repeats.asked !== null && Math.abs(nowMs - repeats.asked.request.askedAtMs) < minuteMs) return;
  if (!repeats.waiting.some((entry) => isDue(entry, nowMs))) return;
  // Plans that are half due come along, so that they share a snapshot from now on.
  const oldest = repeats.waiting
    .filter(({ triedAtMs }) => Math.abs(nowMs - triedAtMs) >= minuteMs / 2)
    .toSorted((a, b) => a.triedAtMs - b.triedAtMs)
    .slice(0, plansAtOnceMax)
    .map(({ plan }) => plan);
  const request = askTwin(agent, log, 'waiting', oldest, nowMs);
  repeats.asked = request && { request, lostMs: agent.analysis.slo.lostMs };
}
