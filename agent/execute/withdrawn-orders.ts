import { settingsOf } from '../../model/actions.ts';
import { fitsWithin } from '../../model/cluster/resources.ts';
import { entityKey } from '../../model/entity.ts';
import { phrase } from '../../model/messages/language.ts';
import type { Plan } from '../../model/plan.ts';
import { templated } from '../../model/statement.ts';
import type { Executions } from './execution.ts';
import { stopAfterStep } from './executor.ts';

/** Stops the plans that wait for more nodes than a new plan still asks for, so that they do not fail and page. */
export function stopWithdrawnOrders(executions: Executions, plan: Plan): void {
  const why = templated(phrase('{0} lowered the order before its nodes were ready'), plan.decisionId);
  for (const other of executions.plans().filter(({ verification }) => verification.background))
    if (entityKey(other.cause.entity) === entityKey(plan.cause.entity) && asksForLess(plan, other))
      stopAfterStep(executions, other.decisionId, why);
}

function asksForLess(plan: Plan, earlier: Plan): boolean {
  const [room, before] = [plan, earlier].map(({ steps }) => settingsOf(steps[0]!.action).headroom);
  return room && before ? !fitsWithin(before, room) : nodesAskedBy(plan) < nodesAskedBy(earlier);
}

function nodesAskedBy({ steps }: Plan): number {
  const { nodeFloor, reservedNodes } = settingsOf(steps[0]!.action);
  return nodeFloor ?? reservedNodes ?? Number.POSITIVE_INFINITY;
}
