import { type DecisionId, type EntityKey, entityKey, type IncidentId, noIncident } from '../../model/entity.ts';
import { isCapacityPlan, type Plan } from '../../model/plan.ts';
import type { Verdict } from '../../model/verdict.ts';
import { awaitPreflight } from '../guard/asking.ts';
import { decideVerdictWithoutHints } from '../guard/decide.ts';
import { evaluatePlan } from '../guard/guard.ts';
import { onlyAwaitsNodes } from '../guard/limits/nodes.ts';
import type { Decision, Knowledge } from '../knowledge/knowledge.ts';
import { incidentPlanningOf, type Planner } from '../plan/planner-state.ts';
import type { StepLog } from '../step-log.ts';
import type { CapacityContext } from './capacity-context.ts';
import { type PlannedCapacityChange, planForCapacityChange } from './planned-change.ts';

/** Minimum time before the same approval request is repeated or the same denial is journaled again. */
const repeatAfterMs = 3_600_000;
const afterFailureMs = 5 * 60_000;

/**
 * Turns planned capacity changes into decisions. Opens an incident for each decision that needs approval, because the
 * UIs list approval requests by incident (docs/adr/0036).
 */
export class CapacityDecisions {
  /** The latest decision for each target. */
  readonly #last = new Map<EntityKey, DecisionId>();
  /** Decisions whose approval incident may be open. One that waits for nodes need not be its target's latest. */
  readonly #asked = new Set<DecisionId>();

  constructor({ decisions }: Knowledge) {
    for (const { plan } of decisions.values()) if (isCapacityPlan(plan)) this.#remember(plan);
  }

  #remember({ cause, decisionId }: Plan): void {
    this.#last.set(entityKey(cause.entity), decisionId);
    this.#asked.add(decisionId);
  }

  /**
   * Makes a decision from the first of the alternative changes that the guard does not deny. If all are denied, the
   * first is journaled anyway.
   * @returns `later` if only other running plans or a cooldown block the change, or its engine is still checking it
   */
  choose(
    context: CapacityContext,
    planner: Planner,
    log: StepLog,
    changes: readonly PlannedCapacityChange[],
  ): Decision | 'later' | null {
    const { agent, nowMs } = context;
    const plans = changes.map((change) => planForCapacityChange(context, change));
    if (plans.some((plan) => isInProgress(context, this.#lastOf(context, plan)))) return null;
    const evaluated = plans
      .filter((plan) => !isBackingOff(this.#lastOf(context, plan), plan, nowMs))
      .map((plan) => ({
        plan,
        verdict: evaluatePlan(agent, plan, 'apply', nowMs, undefined, decideVerdictWithoutHints)!,
      }));
    const chosen = evaluated.find(({ verdict }) => verdict.effect !== 'deny') ?? evaluated[0];
    if (chosen === undefined) return null;
    const { plan, verdict } = chosen;
    if (isTransientDenial(verdict) || awaitPreflight(agent, log, plan, nowMs)) return 'later';
    const last = this.#lastOf(context, plan);
    if (last !== undefined && isRepeatedDenial(last, plan, verdict)) return null;
    log.note({
      ...plan,
      incidentId: verdict.effect === 'ask' ? openApprovalIncident(agent.knowledge, planner, log, plan) : noIncident,
    });
    this.#remember(plan);
    return agent.knowledge.decisions.get(plan.decisionId)!;
  }

  /**
   * Resolves each incident that was opened to ask for approval of a capacity change, once the request is no longer
   * pending or the change is no longer needed.
   */
  closeApprovalIncidents(
    { knowledge, executions }: CapacityContext['agent'],
    log: StepLog,
    nowMs: number,
    wanted: readonly PlannedCapacityChange[],
  ): void {
    for (const [key, id] of this.#last) if (!knowledge.decisions.has(id)) this.#last.delete(key);
    for (const id of this.#asked) {
      const decision = knowledge.decisions.get(id);
      const incident = decision && knowledge.incidents.get(decision.plan.incidentId);
      if (decision === undefined || incident?.resolvedAtMs !== null) this.#asked.delete(id);
      if (decision === undefined || incident?.resolvedAtMs !== null || executions.has(id)) continue;
      const { plan, approval, outcome } = decision;
      const isPending =
        outcome === null &&
        ['requested', 'approved'].includes(approval?.state ?? 'requested') &&
        nowMs - plan.atMs < repeatAfterMs;
      if (isPending && wanted.some((change) => isStillWanted(change, plan))) continue;
      log.note({ ...incident, atMs: nowMs, resolvedAtMs: nowMs, state: 'resolved' });
    }
  }

  #lastOf({ agent }: CapacityContext, { cause }: Plan): Decision | undefined {
    return agent.knowledge.decisions.get(this.#last.get(entityKey(cause.entity)) ?? 'D-0');
  }
}

/**
 * Whether a plan that awaits approval still matches a needed change. A scale-up matches even if the count has changed;
 * any other change must have the same parameters.
 */
function isStillWanted(
  { name, about, actions: [action] }: PlannedCapacityChange,
  { playbook, cause, steps }: Plan,
): boolean {
  if (`capacity-${name}` !== playbook || entityKey(about ?? action.target) !== entityKey(cause.entity)) return false;
  return (
    name === 'up' ||
    name === 'add-nodes' ||
    name === 'reserve-nodes' ||
    JSON.stringify(action.params) === JSON.stringify(steps[0]?.action.params)
  );
}

function isInProgress({ agent, topology, nowMs }: CapacityContext, last: Decision | undefined): boolean {
  if (last === undefined || onlyAwaitsNodes(last.plan, agent, topology.inventory, nowMs)) return false;
  return agent.executions.has(last.id) || agent.knowledge.incidents.get(last.plan.incidentId)?.resolvedAtMs === null;
}

/** A change that was not approved, or that failed, is not retried immediately. */
function isBackingOff(last: Decision | undefined, { playbook }: Plan, nowMs: number): boolean {
  if (last?.plan.playbook !== playbook) return false;
  const { approval, outcome, actions } = last;
  if (approval !== null && ['rejected', 'revoked', 'expired'].includes(approval.state))
    return Math.abs(nowMs - approval.atMs) < repeatAfterMs;
  return (
    outcome !== null &&
    outcome.result !== 'succeeded' &&
    actions.size > 0 &&
    !(outcome.result === 'failed' && last.plan.verification.background) &&
    Math.abs(nowMs - outcome.atMs) < afterFailureMs
  );
}

function isRepeatedDenial({ plan, verdict }: Decision, { playbook, atMs }: Plan, { effect, rule }: Verdict): boolean {
  const isSameRefusal = effect === 'deny' && verdict?.effect === effect && verdict.rule === rule;
  return isSameRefusal && plan.playbook === playbook && Math.abs(atMs - plan.atMs) < repeatAfterMs;
}

function isTransientDenial({ effect, checks }: Verdict): boolean {
  const transientCodes = ['GUARD_IN_FLIGHT', 'GUARD_TARGETS_AT_ONCE', 'GUARD_COOLDOWN'];
  return (
    effect === 'deny' && checks.every((check) => check.effect !== 'deny' || transientCodes.includes(check.code ?? ''))
  );
}

/** Opens the incident under which an approval request is shown. */
export function openApprovalIncident(
  knowledge: Knowledge,
  planner: Planner,
  log: StepLog,
  { atMs, summary: title, cause: { entity }, decisionId }: Plan,
): IncidentId {
  const id: IncidentId = `INC-${String(knowledge.lastIncidentNumber + 1).padStart(4, '0')}`;
  log.note({
    type: 'incident',
    id,
    atMs,
    openedAtMs: atMs,
    resolvedAtMs: null,
    state: 'planned',
    severity: 4,
    title,
    entity,
    signalIds: [],
    decisionIds: [decisionId],
  });
  incidentPlanningOf(planner, id).current = decisionId;
  return id;
}
