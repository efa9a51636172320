import { actionDoes } from '../../model/actions.ts';
import { phrase } from '../../model/messages/language.ts';
import { templated } from '../../model/statement.ts';
import { secondMs } from '../../model/time.ts';
import { isWorkLost } from '../analyze/slis/bad-work.ts';
import { compareWork } from '../analyze/slis/compare-work.ts';
import { isWorkSucceeding, readSli } from '../analyze/slis/read-sli.ts';
import { isBoundedTrial } from '../guard/unattended-trials.ts';
import { type ExecutionTransitionContext, isUnattended, reasonWithDetail } from './execution.ts';
import { workScopeOf } from './experiment/readings.ts';
import { firstSuccessWithinMs } from './judge/judge.ts';
import { withReadTimeMs } from './requests.ts';
import { failExecution } from './undo.ts';

const pollMs = 2 * secondMs;
/** The replica has to start first, and its counts arrive with the next scrape. */
const startAndScrapeMs = 20 * secondMs;

/**
 * A restart ends the jobs in flight. An unattended plan that restarts running replicas because their work is lost therefore
 * goes on only once the first of them has finished some work, and fails if it does not. If nothing counts the
 * workload's own work, a bounded trial waits for the work of its application.
 * @returns whether the next step must keep waiting
 */
export function awaitFirstWork(turn: ExecutionTransitionContext): boolean {
  const { execution, context } = turn;
  const { plan, applied, goal, lastEffectAtMs } = execution;
  const [first, next] = [plan.steps[applied[0] ?? -1], plan.steps[execution.stepIndex]];
  const scope = workScopeOf(context);
  if (applied.length !== 1 || !first || !next || !goal || !scope || !isUnattended(turn)) return false;
  const [restarted, waiting] = [first, next].map(({ action }) =>
    actionDoes(action, 'instance', 'interrupts') ? goal.before.instances.get(action.target.id) : undefined,
  );
  if (restarted === undefined || waiting?.state !== 'running' || waiting.workloadId !== restarted.workloadId)
    return false;
  const lost = [...goal.badSlis.values()].filter((before) => before.sli.isTrusted && isWorkLost(before));
  const own = lost.filter(({ sli }) => sli.workloadId === restarted.workloadId);
  const decision = context.knowledge?.decisions.get(plan.decisionId);
  const harmed = own.length === 0 && decision && isBoundedTrial(decision) ? lost : own;
  const hasWorked = harmed.some((before) => {
    const after = readSli(scope, before.sli, { sinceMs: lastEffectAtMs });
    if (own.length > 0) return (after.work?.good ?? 0) > 0;
    // Other workloads add to this work too, so only a change for the better speaks for the restart.
    return isWorkSucceeding(after) || compareWork(before.work, after.work) === 'better';
  });
  if (harmed.length === 0 || hasWorked) return false;
  // Where jobs end seldom, the first one may take longer.
  const pauseMs = Math.max(...harmed.map(({ usual }) => usual.pauseMs));
  const withinMs = withReadTimeMs(Math.max(firstSuccessWithinMs, 2 * pauseMs) + startAndScrapeMs, context);
  if (context.nowMs < lastEffectAtMs + withinMs) {
    // The wait does not count against the next step's own timeout.
    execution.stepBeganAtMs = context.nowMs;
    execution.nextAtMs = context.nowMs + pollMs;
    return true;
  }
  const why = phrase('{0} has finished no work since its restart, so the other replicas were not restarted');
  failExecution(turn, { result: 'failed', why: reasonWithDetail('VERIFY_NOT_MET', templated(why, restarted.id)) });
  return true;
}
