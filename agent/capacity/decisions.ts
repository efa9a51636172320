import { type DecisionId, type EntityKey, entityKey, type IncidentId, noIncident } from '../../model/entity.ts';
import { isPlanned, type Plan } from '../../model/plan.ts';
import type { Verdict } from '../../model/verdict.ts';
import { decideBriefly } from '../guard/decide.ts';
import { judge } from '../guard/guard.ts';
import type { Decision, Knowledge } from '../knowledge/knowledge.ts';
import { deliberationOf, type Planner } from '../plan/deliberation.ts';
import type { StepLog } from '../step-log.ts';
import { type Move, planOf } from './move.ts';
import type { Sight } from './sight.ts';

/** For so long people are not asked the same again, and the journal is not told the same refusal. */
const quietMs = 3_600_000;
const afterFailureMs = 5 * 60_000;

/** Makes decisions of moves. One that asks people gets an incident, which is where every face shows a question (docs/adr/0036). */
export class Decisions {
  /** The last one about each target. */
  readonly #last = new Map<EntityKey, DecisionId>();

  constructor({ decisions }: Knowledge) {
    for (const { id, plan } of decisions.values())
      if (isPlanned(plan)) this.#last.set(entityKey(plan.cause.entity), id);
  }

  /**
   * Decides on the first of some moves that the guard does not deny; where it denies all, the first is put on record.
   * @returns `later` where only other work is in the way
   */
  choose(sight: Sight, planner: Planner, log: StepLog, moves: readonly Move[]): Decision | 'later' | null {
    const { agent, nowMs } = sight;
    const plans = moves.map((move) => planOf(sight, move));
    if (plans.some((plan) => isAtWork(sight, this.#lastOf(sight, plan)))) return null;
    const judged = plans
      .filter((plan) => !rests(this.#lastOf(sight, plan), plan, nowMs))
      .map((plan) => ({ plan, verdict: judge(agent, plan, 'apply', nowMs, undefined, decideBriefly)! }));
    const chosen = judged.find(({ verdict }) => verdict.effect !== 'deny') ?? judged[0];
    if (chosen === undefined) return null;
    const { plan, verdict } = chosen;
    if (waitsItsTurn(verdict)) return 'later';
    const last = this.#lastOf(sight, plan);
    if (last !== undefined && isOnRecord(last, plan, verdict)) return null;
    log.note({
      ...plan,
      incidentId: verdict.effect === 'ask' ? openQuestion(agent.knowledge, planner, log, plan) : noIncident,
    });
    this.#last.set(entityKey(plan.cause.entity), plan.decisionId);
    return agent.knowledge.decisions.get(plan.decisionId)!;
  }

  /** Ends the incidents of questions that are settled, or whose change is wanted no more. */
  closeQuestions(
    { knowledge, executions }: Sight['agent'],
    log: StepLog,
    nowMs: number,
    wanted: readonly Move[],
  ): void {
    for (const [key, id] of this.#last) {
      const decision = knowledge.decisions.get(id);
      if (decision === undefined) this.#last.delete(key);
      const incident = decision && knowledge.incidents.get(decision.plan.incidentId);
      if (decision === undefined || incident?.resolvedAtMs !== null || executions.has(id)) continue;
      const { plan, approval, outcome } = decision;
      const isAsked =
        outcome === null &&
        ['requested', 'approved'].includes(approval?.state ?? 'requested') &&
        nowMs - plan.atMs < quietMs;
      if (isAsked && wanted.some((move) => stillWants(move, plan))) continue;
      log.note({ ...incident, atMs: nowMs, resolvedAtMs: nowMs, state: 'resolved' });
    }
  }

  #lastOf({ agent }: Sight, { cause }: Plan): Decision | undefined {
    return agent.knowledge.decisions.get(this.#last.get(entityKey(cause.entity)) ?? 'D-0');
  }
}

/** More members stay welcome though the forecast has moved; what takes something has to be wanted just as it was asked. */
function stillWants({ name, about, actions: [action] }: Move, { playbook, cause, steps }: Plan): boolean {
  if (`capacity-${name}` !== playbook || entityKey(about ?? action.target) !== entityKey(cause.entity)) return false;
  return (
    name === 'up' ||
    name === 'add-nodes' ||
    name === 'reserve-nodes' ||
    JSON.stringify(action.params) === JSON.stringify(steps[0]?.action.params)
  );
}

function isAtWork({ agent: { executions, knowledge } }: Sight, last: Decision | undefined): boolean {
  return (
    last !== undefined &&
    (executions.has(last.id) || knowledge.incidents.get(last.plan.incidentId)?.resolvedAtMs === null)
  );
}

/** What people did not want, or what went wrong, is not tried again at once. */
function rests(last: Decision | undefined, { playbook }: Plan, nowMs: number): boolean {
  if (last?.plan.playbook !== playbook) return false;
  const { approval, outcome, actions } = last;
  if (approval !== null && ['rejected', 'revoked', 'expired'].includes(approval.state))
    return Math.abs(nowMs - approval.atMs) < quietMs;
  return (
    outcome !== null &&
    outcome.result !== 'succeeded' &&
    actions.size > 0 &&
    Math.abs(nowMs - outcome.atMs) < afterFailureMs
  );
}

function isOnRecord({ plan, verdict }: Decision, { playbook, atMs }: Plan, { effect, rule }: Verdict): boolean {
  const isSameRefusal = effect === 'deny' && verdict?.effect === effect && verdict.rule === rule;
  return isSameRefusal && plan.playbook === playbook && Math.abs(atMs - plan.atMs) < quietMs;
}

function waitsItsTurn({ effect, checks }: Verdict): boolean {
  const passing = ['GUARD_IN_FLIGHT', 'GUARD_TARGETS_AT_ONCE', 'GUARD_COOLDOWN'];
  return effect === 'deny' && checks.every((check) => check.effect !== 'deny' || passing.includes(check.code ?? ''));
}

/** The incident under which an approval request is shown. */
export function openQuestion(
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
  deliberationOf(planner, id).current = decisionId;
  return id;
}
