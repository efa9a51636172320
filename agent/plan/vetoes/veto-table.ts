import { phrase } from '../../../model/messages/language.ts';
import type { Plan } from '../../../model/plan.ts';
import { templated } from '../../../model/statement.ts';
import type { Dropped } from '../options.ts';
import type { AgentStateForPlanner } from '../planner-scope.ts';
import type { PlanDraft } from '../playbooks/bind-playbook.ts';
import {
  deferDrainsForLeaderTransfer,
  deferScaleOutsForReplacement,
  deferStartsAwaitingDependencies,
} from '../ranking/ready-first.ts';
import { withoutStopgapConflicts } from '../stopgap.ts';
import { withoutNeedlessNodeScaleOuts } from './node-fault-scale-outs.ts';
import { withoutRacingRollback } from './racing-rollback.ts';
import { withoutRecentFailures } from './recent-failures.ts';
import { withoutRepeatedlyFailedPlans } from './retry-limits.ts';
import { withRollbackReserve } from './rollback-reserve.ts';
import { withoutDuplicateRollback } from './shared-rollback.ts';
import { withoutUselessScaleOuts } from './useless-scale-outs.ts';
import { withoutRevertsOfVictims } from './victims.ts';

/** The reason that operators see, and the candidates to which it does not apply. */
type Veto<Draft> = readonly [
  why: string,
  spares: (agent: AgentStateForPlanner, drafts: readonly Draft[], nowMs: number) => readonly PlanDraft[],
];

/** Why a candidate cannot help, whatever its source. */
export const cannotHelp: readonly Veto<PlanDraft>[] = [
  [phrase('the backlog does not come from too few replicas'), withoutNeedlessNodeScaleOuts],
  [phrase('an earlier scale-out did not raise the throughput'), withoutUselessScaleOuts],
  [
    phrase('it has failed before, or returns to a version that was rolled back'),
    ({ knowledge, monitor }, drafts) => withoutRepeatedlyFailedPlans(knowledge, drafts, monitor.events),
  ],
  [
    phrase('it has just failed'),
    ({ knowledge, monitor }, drafts, nowMs) =>
      withoutRecentFailures(knowledge.decisions.values(), monitor.events, drafts, nowMs),
  ],
  [phrase('a rollback is already running'), ({ knowledge }, drafts) => withoutDuplicateRollback(knowledge, drafts)],
  [phrase('a deploy is still running'), ({ monitor }, drafts, nowMs) => withoutRacingRollback(monitor, drafts, nowMs)],
  [phrase('it does not remove the diagnosed cause'), withoutRevertsOfVictims],
  [phrase('a temporary measure still occupies its target'), withoutStopgapConflicts],
  [phrase('the rest of the change budget is kept for a rollback'), withRollbackReserve],
];

/** Why a candidate must follow another that the guard permits. */
export const mustFollow: readonly Veto<Plan>[] = [
  [phrase('its dependencies are started first'), deferStartsAwaitingDependencies],
  [phrase('the leader is moved first'), deferDrainsForLeaderTransfer],
  [phrase('the replicas on the failing node are replaced first'), deferScaleOutsForReplacement],
];

export function withoutVetoed<Draft extends PlanDraft>(
  vetoes: readonly Veto<Draft>[],
  {
    agent,
    dropped,
    nowMs,
  }: { readonly agent: AgentStateForPlanner; readonly dropped: Dropped; readonly nowMs: number },
  drafts: readonly Draft[],
): readonly Draft[] {
  return vetoes.reduce(
    (left, [why, spares]) =>
      left.length === 0 ? left : dropped.keep(left, spares(agent, left, nowMs), templated(why)),
    drafts,
  );
}
