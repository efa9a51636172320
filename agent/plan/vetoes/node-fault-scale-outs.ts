import { type ActionSpec, settingsOf } from '../../../model/actions.ts';
import { type EntityRef, isSameEntity } from '../../../model/entity.ts';
import { isInstanceReady } from '../../../model/inventory.ts';
import { phrase } from '../../../model/messages/language.ts';
import { templated } from '../../../model/statement.ts';
import { minuteMs } from '../../../model/time.ts';
import { changeKeyOf } from '../../knowledge/outstanding.ts';
import type { Veto } from '../candidate.ts';
import { isReducibleScaleOut } from '../candidates/smaller-sizes.ts';
import { conditionFacts, type PlaybookConditionFacts } from '../conditions/condition-facts.ts';
import { workloadInstances } from '../conditions/workload-functions.ts';
import { hasStraggler } from '../generic/suspects.ts';
import type { AgentStateForPlanner } from '../planner-scope.ts';

/** Time for a dead consumer's session to expire, and for the others to work off what it left. */
const takeOverMs = 2 * minuteMs;

/** Drops the scale-outs for a failing node whose backlog does not come from too few replicas. */
export const needlessNodeScaleOut: Veto = ({ draft }, { agent, nowMs }) => {
  const { entity } = draft.cause;
  if (entity.kind !== 'node' || !isReducibleScaleOut(agent, draft)) return null;
  const facts = conditionFacts({ monitor: agent.monitor, analysis: agent.analysis, holds: [], nowMs });
  const isNeedless = draft.steps.every(
    ({ action }) => hasStraggler(facts, action.target.id) || areStandInsTakingOver(agent, facts, action, entity),
  );
  return isNeedless ? templated(phrase('the backlog does not come from too few replicas')) : null;
};

/** Whether the node has just gone down, and the replicas that were added in expectation of that make up for it. */
function areStandInsTakingOver(
  { knowledge }: AgentStateForPlanner,
  facts: PlaybookConditionFacts,
  action: ActionSpec,
  node: EntityRef,
): boolean {
  const change = knowledge.ledger.get(`${changeKeyOf(action)}`);
  if (change?.endedAtMs !== null || change.restore === null || !isSameEntity(change.cause.entity, node)) return false;
  const down = facts.signals.find(({ kind, entity }) => kind === 'node-down' && isSameEntity(entity, node));
  if (down === undefined || down.sinceMs <= change.changedAtMs || facts.nowMs - down.sinceMs >= takeOverMs)
    return false;
  return (
    workloadInstances(facts, action.target.id).filter(isInstanceReady).length >= settingsOf(change.restore).replicas!
  );
}
