import type { ActionSpec } from '../../model/actions.ts';
import { phrase } from '../../model/messages/language.ts';
import { templated } from '../../model/statement.ts';
import { withdrawApproval } from '../guard/approvals.ts';
import { awaitPreflight } from '../guard/asking.ts';
import { decideVerdictWithoutHints } from '../guard/decide.ts';
import { evaluatePlan } from '../guard/guard.ts';
import { blockedAddressesOn } from '../guard/limits/containment.ts';
import { wronglyBlockedAddresses } from '../guard/owner-logins.ts';
import type { Decision } from '../knowledge/knowledge.ts';
import { changeKeyOf, outstandingChanges } from '../knowledge/outstanding.ts';
import type { StepLog } from '../step-log.ts';
import { giveBackPlan } from './give-back-plan.ts';
import { announceApprovalRequest } from './reminders.ts';
import type { GiveBackContext } from './state.ts';

const triesMax = 3;

/** Yields the decisions that end a block early, because its address has logged in elsewhere with a known key. */
export function* liftWrongBlocks(context: GiveBackContext, log: StepLog): Generator<Decision> {
  const { agent, topology, nowMs } = context;
  const { knowledge, giveBack: state } = agent;
  const wanted = new Set<Decision['id']>();
  for (const change of outstandingChanges(knowledge)) {
    const addresses = wronglyBlockedAddresses(change, agent.analysis.security.ownerLogins).filter((one) =>
      blockedAddressesOn(change.spec.target.id, topology.inventory).includes(one),
    );
    if (addresses.length === 0) continue;
    const action = { name: 'traffic.unblock-address', target: change.spec.target, params: { addresses } } as ActionSpec;
    const tries = [...knowledge.decisions.values()].filter(
      ({ plan }) =>
        plan.kind === 'give-back' &&
        plan.atMs >= change.changedAtMs &&
        changeKeyOf(plan.steps[0]!.action) === changeKeyOf(action),
    );
    const last = tries.at(-1);
    if (last !== undefined && isWaiting(last)) {
      wanted.add(last.id);
      if (!agent.executions.has(last.id)) yield last;
    }
    // Approvers are asked once.
    if (last !== undefined && (last.outcome === null || last.approval !== null || tries.length >= triesMax)) continue;
    const plan = giveBackPlan(
      context,
      change,
      action,
      templated(phrase('the address has logged in with a key that was known before the block')),
    );
    if (evaluatePlan(agent, plan, 'apply', nowMs, undefined, decideVerdictWithoutHints)!.effect === 'deny') continue;
    if (awaitPreflight(agent, log, plan, nowMs)) continue;
    log.note(plan);
    const decision = knowledge.decisions.get(plan.decisionId)!;
    wanted.add(decision.id);
    yield decision;
    if (decision.approval !== null) announceApprovalRequest(log, plan);
  }
  for (const id of state.lifting.difference(wanted)) {
    const approval = knowledge.decisions.get(id)?.approval;
    if (approval?.state === 'requested')
      log.note(withdrawApproval(approval, nowMs, templated(phrase('the request is out of date'))));
  }
  state.lifting = wanted;
}

const isWaiting = ({ outcome, approval }: Decision) =>
  outcome === null && (approval?.state === 'requested' || approval?.state === 'approved');
