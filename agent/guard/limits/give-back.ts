import { containmentSubjectsOf } from '../../../model/actions/containment-subjects.ts';
import { scaledValueOf } from '../../../model/actions/workload.ts';
import { type ActionSpec, settingsOf } from '../../../model/actions.ts';
import { lastingChangeOf, type OutstandingChange } from '../../../model/changes/outstanding-change.ts';
import { workloadHoldsData } from '../../../model/cluster/stored-data.ts';
import { entityKey, isSameEntity } from '../../../model/entity.ts';
import { phrase } from '../../../model/messages/language.ts';
import { containmentKindLiftedBy } from '../../../model/security/containment-kinds.ts';
import { templated } from '../../../model/statement.ts';
import type { GuardCheck } from '../../../model/verdict.ts';
import { changeKeyOf } from '../../knowledge/outstanding.ts';
import { topologyOf } from '../../monitor/topology.ts';
import { failedCheck, passedCheck } from '../check.ts';
import type { GuardContext } from '../guard-input.ts';
import { wronglyBlockedAddresses } from '../owner-logins.ts';

/** Lets a plan give back only what the agent itself has changed, and most of that only with an approval. */
export function checkGiveBack(context: GuardContext): GuardCheck[] {
  return context.actions.map((action) => {
    const fail = (effect: 'deny' | 'ask', template: string) =>
      failedCheck('giveBack', effect, 'GUARD_GIVE_BACK', templated(template, action.target.id));
    if (containmentKindLiftedBy(action.name) === 'block')
      return liftsOnlyWrongBlocks(action, context)
        ? passedCheck(
            'giveBack',
            templated(phrase('the address has logged in with a key that was known before the block')),
          )
        : fail('deny', phrase('a block on {0} ends early only after a login with a key that was known before it'));
    const change = context.facts.ledger?.get(`${changeKeyOf(action)}`);
    if (change?.endedAtMs !== null) return fail('deny', phrase('the agent has no such outstanding change on {0}'));
    const denial = whyDenied(change, action, context);
    if (denial !== null) return fail('deny', denial);
    const question = whyAsked(change, context);
    if (question !== null) return fail('ask', question);
    return passedCheck('giveBack', templated(phrase('it gives back what {0} changed'), change.decisionIds[0]!));
  });
}

function liftsOnlyWrongBlocks(action: ActionSpec, { facts: { ledger, ownerLogins } }: GuardContext): boolean {
  if (ledger === undefined || ownerLogins === undefined) return false;
  const cleared = [...ledger.values()]
    .filter(({ spec }) => isSameEntity(spec.target, action.target))
    .flatMap((change) => wronglyBlockedAddresses(change, ownerLogins));
  return containmentSubjectsOf(action).every((address) => cleared.includes(address));
}

function whyDenied(change: OutstandingChange, action: ActionSpec, context: GuardContext): string | null {
  const { facts } = context;
  const { spec, restore } = change;
  if (change.class === 'containment' || facts.underInvestigation?.has(entityKey(spec.target)))
    return phrase('{0} is contained, or suspected of an intrusion');
  if (
    lastingChangeOf(spec)!.isInForce?.(spec.target.id, topologyOf(facts.inventory), spec.params) === false &&
    !isPartlyGivenBack(spec, action, context)
  )
    return phrase('{0} no longer has the value that the agent set');
  const isAllowed = restore !== null && leadsBack(action, spec, restore);
  return isAllowed ? null : phrase('it does not lead back to what the owner of {0} declared');
}

/** An engine may remove one replica per call. The counts on the way are then this plan's own. */
function isPartlyGivenBack(from: ActionSpec, action: ActionSpec, { facts, plan }: GuardContext): boolean {
  const workload = topologyOf(facts.inventory).workloads.get(action.target.id);
  const [most, least] = [from, action].map((spec) => settingsOf(spec).replicas);
  if (workload === undefined || most === undefined || least === undefined) return false;
  const last = facts.history.findLast(({ target }) => isSameEntity(target, action.target));
  return last?.decisionId === plan.decisionId && scaledValueOf(workload) >= least && scaledValueOf(workload) < most;
}

function leadsBack(action: ActionSpec, from: ActionSpec, declared: ActionSpec): boolean {
  const { replicas } = settingsOf(action);
  if (replicas === undefined) return JSON.stringify(action) === JSON.stringify(declared);
  return replicas >= settingsOf(declared).replicas! && replicas < settingsOf(from).replicas!;
}

function whyAsked(change: OutstandingChange, { facts, policy }: GuardContext): string | null {
  const { target } = change.spec;
  if (change.predatesLedger) return phrase('{0} was changed before the upgrade, and its owner may rely on that');
  if (change.planKind === 'proposal') return phrase('the change of {0} came from a proposal');
  if (!['cordon', 'shed-load', 'replicas'].includes(change.class))
    return phrase('only cordons, shed load and replicas without data are given back unattended');
  if (change.class === 'replicas' && workloadHoldsData(topologyOf(facts.inventory).workloads.get(target.id)))
    return phrase('the replicas of {0} may hold data');
  const isWorkedOn = facts.history.some(
    (one) => one.by === 'person' && one.atMs >= change.sinceMs && isSameEntity(one.target, target),
  );
  if (change.class === 'cordon' && isWorkedOn) return phrase('an operator has worked on {0} since it was cordoned');
  return policy.giveBack ? null : phrase('the policy does not set `giveBack: true`');
}
