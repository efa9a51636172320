import type { Plan } from '../../model/plan.ts';
import type { GuardCheck, Verdict } from '../../model/verdict.ts';
import { decideVerdictWithoutHints, type GuardInput } from './decide.ts';
import { type AgentStateForGuard, evaluatePlan } from './guard.ts';
import { limitTable } from './limit-table.ts';

const momentary = limitTable.filter((limit) => limit.momentary).map(({ name }) => name);

/** A team's or the platform's check has its name before that of the limit. */
const endsByItself = ({ name, retryAfterMs }: GuardCheck): boolean =>
  retryAfterMs !== null || momentary.includes(name.replace(/^(platform|domain\.[^.]+)\./, ''));

const decideAlone = (input: GuardInput): Verdict =>
  decideVerdictWithoutHints({ ...input, facts: { ...input.facts, inFlight: [] } });

/** The denials that would remain once the running plans have finished and time has passed. */
export function lastingDenialsOf(agent: AgentStateForGuard, plan: Plan, nowMs: number): GuardCheck[] {
  const checks = evaluatePlan(agent, plan, 'apply', nowMs, undefined, decideAlone)?.checks ?? [];
  return checks.filter((check) => check.effect === 'deny' && !endsByItself(check));
}

/** Whether the verdict denies a plan that may pass later as it is. */
export function onlyHasToWait(agent: AgentStateForGuard, plan: Plan, { effect, atMs }: Verdict): boolean {
  return effect === 'deny' && lastingDenialsOf(agent, plan, atMs).length === 0;
}
