import type { DecisionId, IncidentId } from '../../model/entity.ts';
import type { Plan } from '../../model/plan.ts';
import { endingOf } from '../knowledge/attempts.ts';
import type { Decision, Knowledge } from '../knowledge/knowledge-types.ts';
import { decisionsOfStorm, repairKeyOf, runsInWaves } from '../knowledge/storms.ts';
import type { Policy } from '../policy/policy.ts';

/*
 * The plans of a storm that do the same to different targets are one repair, which runs in waves. The waves are not stored:
 * they follow from the order in which the plans began and from their outcomes, so a restarted agent finds the same ones.
 */

/** Each wave may be this many times as large as the one before. A first wave of three then reaches 129 targets in three. */
export const waveGrowth = 6;

interface WaveFailure {
  readonly atMs: number;
  readonly failed: number;
  readonly begun: number;
  /** One of the plans that did not help. */
  readonly decisionId: DecisionId;
}

export interface Wave {
  /** From 1. It starts again after a failure. */
  readonly number: number;
  readonly size: number;
  /** Whether another plan may begin. If not, most of this wave must help first. */
  readonly hasRoom: boolean;
  /** The latest wave that did not help. From then on, the repair goes on only where an approver has said so since. */
  readonly failure: WaveFailure | null;
}

interface Try {
  readonly decisionId: DecisionId;
  /** Infinite until its first action. */
  readonly beganAtMs: number;
  readonly endedAtMs: number;
  readonly result: 'open' | 'helped' | 'failed' | 'harmed';
}

interface WaveScope {
  readonly knowledge: Knowledge;
  readonly executions: { has(id: DecisionId): boolean; plans(): readonly Plan[] };
  readonly guard: { readonly policy: Pick<Policy, 'limits'> };
}

export function stormFacts(scope: WaveScope, plan: Plan) {
  const stormIdOf = (id: IncidentId) => scope.knowledge.incidents.get(id)?.stormId;
  const repairInWavesOf = (part: Plan) =>
    runsInWaves(scope.knowledge, part) ? `${stormIdOf(part.incidentId)} ${repairKeyOf(part)}` : undefined;
  return { wave: waveOf(scope, plan), stormIdOf, repairInWavesOf };
}

/** Whether a plan was last denied because its wave was full, and that is still so. The plan then needs no review. */
export function awaitsWave(scope: WaveScope, decision: Decision | null): boolean {
  if (decision?.outcome !== null || !decision.verdict?.checks.some(({ code }) => code === 'GUARD_NEXT_WAVE'))
    return false;
  const wave = waveOf(scope, decision.plan);
  const severity = scope.knowledge.incidents.get(decision.plan.incidentId)?.severity;
  return wave?.hasRoom === false && severity !== 1 && (wave.failure?.atMs ?? 0) < decision.verdict.atMs;
}

/** The wave that a plan would join; undefined if it is no part of a storm's repair, or has begun. */
function waveOf(scope: WaveScope, plan: Plan): Wave | undefined {
  const { knowledge, executions } = scope;
  if (!runsInWaves(knowledge, plan)) return undefined;
  // A plan that the planner only considers waits for nothing, or the wait would make it choose a worse one.
  const decision = knowledge.decisions.get(plan.decisionId);
  const isDecided = decision?.plan.planHash === plan.planHash;
  if (isDecided && (executions.has(decision.id) || decision.actions.size > 0)) return undefined;
  const stormId = knowledge.incidents.get(plan.incidentId)!.stormId!;
  const wave = currentWaveOf(
    triesOf(scope, stormId).get(repairKeyOf(plan)) ?? [],
    scope.guard.policy.limits.recovery.atFirst,
  );
  return isDecided ? wave : { ...wave, hasRoom: true };
}

const knownTries = new WeakMap<Knowledge, { version: string; byStorm: Map<IncidentId, Map<string, Try[]>> }>();

/** By repair, in the order in which they began. Every waiting plan asks for these in every step, so they are cached. */
function triesOf({ knowledge, executions }: WaveScope, stormId: IncidentId): Map<string, Try[]> {
  const version = `${knowledge.changes} ${executions.plans().length} ${knowledge.incidents.get(stormId)?.atMs}`;
  if (knownTries.get(knowledge)?.version !== version) knownTries.set(knowledge, { version, byStorm: new Map() });
  const { byStorm } = knownTries.get(knowledge)!;
  if (!byStorm.has(stormId)) {
    const begun = decisionsOfStorm(knowledge, stormId).filter(
      ({ id, plan, actions }) => (actions.size > 0 || executions.has(id)) && runsInWaves(knowledge, plan),
    );
    const inOrder = (all: Decision[]) => all.flatMap(tryOf).sort((a, b) => a.beganAtMs - b.beganAtMs || 0);
    const byRepair = Map.groupBy(begun, ({ plan }) => repairKeyOf(plan));
    byStorm.set(stormId, new Map([...byRepair].map(([key, all]) => [key, inOrder(all)])));
  }
  return byStorm.get(stormId)!;
}

/** A plan that was cut short, as by STOP or a restart of the agent, says nothing about the repair. It leaves its place to another. */
function tryOf(decision: Decision): Try[] {
  const { id: decisionId, outcome, actions, intendedAtMs } = decision;
  const beganAtMs = Math.min(...actions.values().map(({ id, atMs }) => intendedAtMs.get(id) ?? atMs));
  const times = { decisionId, beganAtMs, endedAtMs: outcome?.atMs ?? Infinity };
  if (outcome === null) return [{ ...times, result: 'open' }];
  if (outcome.undone === 'undo-failed' || outcome.experiment === 'worse') return [{ ...times, result: 'harmed' }];
  const ending = endingOf(decision);
  if (ending === 'interrupted' || outcome.result === 'error' || actions.size === 0) return [];
  const isUnmeasured = outcome.result === 'inconclusive' && outcome.hadEffect && outcome.undone === 'not-needed';
  return [{ ...times, result: ending !== 'failed' || isUnmeasured ? 'helped' : 'failed' }];
}

function currentWaveOf(tries: readonly Try[], firstSize: number): Wave {
  let [rest, size, number] = [tries, firstSize, 1];
  let failure: WaveFailure | null = null;
  for (;;) {
    const wave = rest.slice(0, size);
    const failed = failureOf(wave, size);
    if (failed !== null) {
      failure = failed;
      [rest, size, number] = [rest.filter((one) => one.beganAtMs > failed.atMs), firstSize, 1];
      continue;
    }
    const hasHelped = 2 * wave.filter(({ result }) => result === 'helped').length > size;
    if (wave.length < size || !hasHelped) return { number, size, hasRoom: wave.length < size, failure };
    [rest, size, number] = [rest.slice(size), size * waveGrowth, number + 1];
  }
}

/** A wave does not help once one plan has done harm, or at least two and half of those that have begun have failed. */
function failureOf(wave: readonly Try[], size: number): WaveFailure | null {
  const failures = wave
    .filter(({ result }) => result === 'failed' || result === 'harmed')
    .sort((a, b) => a.endedAtMs - b.endedAtMs);
  for (const [index, { decisionId, beganAtMs, endedAtMs, result }] of failures.entries()) {
    const atMs = Math.max(beganAtMs, endedAtMs);
    const [failed, begun] = [index + 1, wave.filter((one) => one.beganAtMs <= atMs).length];
    if (result === 'harmed' || (failed >= Math.min(2, size) && 2 * failed >= begun))
      return { atMs, failed, begun, decisionId };
  }
  return null;
}
