import { canonicalJson } from '../model/collections/canonical-json.ts';
import { type DecisionId, entityKey } from '../model/entity.ts';
import type { Plan } from '../model/plan.ts';
import type { JournalRow } from '../model/record.ts';
import { formatAction } from '../model/text.ts';
import { type Verdict, type VerdictEffect, verdictEffects } from '../model/verdict.ts';

/**
 * One agent's plan and verdict, in a comparison between the live agent and a shadow agent (one that decides but never
 * acts).
 */
export interface ComparedDecision {
  readonly decisionId: DecisionId;
  readonly does: string;
  readonly effect: VerdictEffect;
}

export interface ShadowDifference {
  readonly atMs: number;
  readonly cause: string;
  /** Null if that agent made no plan. */
  readonly acting: ComparedDecision | null;
  readonly shadow: ComparedDecision | null;
}

export interface ShadowComparison {
  readonly alike: number;
  readonly differences: readonly ShadowDifference[];
}

interface EvaluatedPlan {
  readonly plan: Plan;
  readonly effect: VerdictEffect;
  /** Whether the guard only postponed the plan, for example until a cooldown ends. */
  readonly waits: boolean;
  /** When the plan's incident was resolved; infinity if it is still open. */
  readonly untilMs: number;
}

/** Tolerance when matching decisions by time, since the two agents poll at different moments, ms. */
const timeToleranceMs = 120_000;

/**
 * Compares the decisions of the live agent with those of a shadow agent, which never acts. Only the first decision per
 * incident counts, since later ones depend on the live agent's actions. Postponed plans are skipped, since the fault
 * may end before they can run.
 */
export function compareShadowDecisions(
  acting: Iterable<JournalRow>,
  shadow: Iterable<JournalRow>,
  sinceMs: number,
): ShadowComparison {
  const [ours, theirs] = [evaluatedPlansIn(acting), evaluatedPlansIn(shadow)];
  const firsts = (all: EvaluatedPlan[]) =>
    [
      ...Map.groupBy(
        all.filter(({ waits }) => !waits),
        ({ plan }) => plan.incidentId,
      ).values(),
    ]
      .map(([first]) => first!)
      .filter(({ plan }) => plan.atMs >= sinceMs);
  const fromOurs = firsts(ours).map((one) => [one, counterpart(one, theirs)] as const);
  const fromTheirs = firsts(theirs).filter(
    (one) => !fromOurs.some(([, other]) => other?.plan.incidentId === one.plan.incidentId),
  );
  const pairs = [...fromOurs, ...fromTheirs.map((one) => [counterpart(one, ours), one] as const)];
  const differences = pairs
    .filter(([a, b]) => a === undefined || b === undefined || !isAlike(a, b))
    .map(([a, b]): ShadowDifference => {
      const { atMs, cause } = (a ?? b)!.plan;
      return {
        atMs,
        cause: `${cause.kind} ${cause.entity.id}`,
        acting: comparedDecisionOf(a),
        shadow: comparedDecisionOf(b),
      };
    });
  return { alike: pairs.length - differences.length, differences: differences.sort((a, b) => a.atMs - b.atMs) };
}

function evaluatedPlansIn(rows: Iterable<JournalRow>): EvaluatedPlan[] {
  const plans: Plan[] = [];
  const verdicts = new Map<DecisionId, Verdict>();
  const ends = new Map<string, number | null>();
  const waits = ({ retryAfterMs }: Verdict) => retryAfterMs !== null;
  for (const { record } of rows) {
    if (record.type === 'plan' && record.proposal === undefined) plans.push(record);
    if (record.type === 'incident') ends.set(record.id, record.resolvedAtMs);
    if (record.type !== 'verdict') continue;
    const known = verdicts.get(record.decisionId);
    if (known === undefined || waits(known)) verdicts.set(record.decisionId, record);
  }
  return plans.flatMap((plan) => {
    const verdict = verdicts.get(plan.decisionId);
    if (verdict === undefined) return [];
    const permanent = verdict.checks.filter(({ retryAfterMs }) => retryAfterMs === null);
    const effect = verdictEffects.find((one) => permanent.some((check) => check.effect === one)) ?? verdict.effect;
    return { plan, effect, waits: waits(verdict), untilMs: ends.get(plan.incidentId) ?? Number.POSITIVE_INFINITY };
  });
}

/**
 * Identifies the entity that a plan is about, in a way that matches across two agents. They may use different instance
 * ids, so an instance is identified by its workload and generation.
 */
function subjectOf({ cause, footprint, blastRadius }: Plan): string {
  const key = entityKey(cause.entity);
  return cause.entity.kind === 'instance' && blastRadius.workloads.length > 0
    ? `${blastRadius.workloads} ${footprint.targets[key]}`
    : key;
}

function counterpart(one: EvaluatedPlan, others: readonly EvaluatedPlan[]): EvaluatedPlan | undefined {
  const near = others.filter(
    ({ plan, untilMs }) =>
      subjectOf(plan) === subjectOf(one.plan) &&
      plan.atMs <= one.untilMs + timeToleranceMs &&
      one.plan.atMs <= untilMs + timeToleranceMs,
  );
  return near.find((other) => isAlike(one, other)) ?? near[0];
}

function isAlike(a: EvaluatedPlan, b: EvaluatedPlan): boolean {
  const gist = ({ plan, effect }: EvaluatedPlan) =>
    canonicalJson([
      effect,
      plan.steps.map(({ action: { name, params, target } }) => [name, params, target.kind === 'instance' || target.id]),
    ]);
  return gist(a) === gist(b);
}

function comparedDecisionOf(evaluated: EvaluatedPlan | undefined): ComparedDecision | null {
  if (evaluated === undefined) return null;
  const { plan, effect } = evaluated;
  return { decisionId: plan.decisionId, does: plan.steps.map(({ action }) => formatAction(action)).join(', '), effect };
}
