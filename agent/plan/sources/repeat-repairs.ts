import type { CustomActionDefinition, CustomValues } from '../../../model/actions/custom-action.ts';
import { declaredWorkloadId } from '../../../model/actions/custom-action-scope.ts';
import { isSameEntity } from '../../../model/entity.ts';
import type { Incident } from '../../../model/incident.ts';
import { phrase } from '../../../model/messages/language.ts';
import { patchRequestOf } from '../../../model/patches/patch-review.ts';
import { isPageOnlyPlan } from '../../../model/plan.ts';
import type { ManualRepair, MoveBasis, UndoMove } from '../../../model/plans/moves.ts';
import { isWrittenPlan } from '../../../model/plans/written-steps.ts';
import { statement, templated } from '../../../model/statement.ts';
import { dateText } from '../../../model/text.ts';
import { minuteMs } from '../../../model/time.ts';
import { resembles } from '../../knowledge/earlier-cure.ts';
import type { Decision } from '../../knowledge/knowledge-types.ts';
import { printedIdsOf } from '../../monitor/printed-ids.ts';
import type { StepLog } from '../../step-log.ts';
import type { Offer } from '../candidate.ts';
import type { Fault } from '../moves/fault.ts';
import { explainsWhy } from '../moves/workload-facts.ts';
import type { PlanDraft } from '../playbooks/bind-playbook.ts';
import { submitProposal, whyClosedToProposals } from '../proposals/admit.ts';
import { compileProposal } from '../proposals/compile.ts';
import { proposalContext } from '../proposals/context.ts';
import { submitPatchProposal } from '../proposals/patch-proposal.ts';
import { isProposalRefusal } from '../proposals/refusal.ts';
import type { AgentStateForProposals } from '../proposals/scope.ts';
import { openProposalsOf } from '../proposals/state.ts';
import { ownAttemptsOf, type Situation, situationOf } from '../situation.ts';
import { draftUndo } from './draft-choice.ts';
import { draftMove } from './draft-move.ts';
import { evidenceKindOf } from './evidence.ts';
import { submitKeptSteps } from './kept-steps.ts';
import { editOf, isByHand, type Precedent, precedentsOf } from './precedents.ts';

/* Offers what has ended the same fault before. That only orders the offers: the guard judges each as if it were new. */

const successesToAdopt = 3;

/** Repeats the repairs that the owner has kept from the same fault, and the moves that have ended it. */
export function movesFromPrecedents(situation: Situation): Offer[] {
  const { fault } = situation;
  if (fault === null) return [];
  const moves = precedentsOf(situation).flatMap((precedent) => {
    const { original } = precedent;
    if (!isByHand(original)) return [];
    const { move } = original;
    const basis = basisOf(original, precedent);
    const draft =
      move.kind === 'undo' ? draftRepeatedUndo(fault, move, original, basis) : draftMove(fault, move, basis);
    return draft === null ? [] : [{ draft }];
  });
  return [...keptRepairsFor(situation, fault), ...moves];
}

/**
 * Symptoms do not tell two faults of one service apart, so a model that has answered decides. Without any model, a kept repair
 * is more than a guess only if both diagnoses name the same cause, and that cause says why.
 */
function keptRepairsFor({ agent, incident, advice, topology }: Situation, fault: Fault): Offer[] {
  if (advice !== null) return [];
  const { knowledge, guard, options } = agent;
  return (guard.policy.customActions ?? []).toReversed().flatMap((definition) => {
    const learntFrom = definition.repair?.keptFrom;
    const workloadId = learntFrom && declaredWorkloadId(definition, topology.inventory);
    if (!learntFrom || !workloadId || !resembles(knowledge, learntFrom, incident)) return [];
    const { cause } = fault;
    const earlier = knowledge.histories.get(learntFrom)?.diagnoses.flatMap(({ causes }) => causes) ?? [];
    const isSameCause = cause !== undefined && explainsWhy(cause) && earlier.some(({ kind }) => kind === cause.kind);
    const basis: MoveBasis = {
      source: 'operator',
      why: templated(phrase('the owner kept this repair from {0}, which had the same symptoms'), learntFrom),
      learntFrom,
      ...(isSameCause && !options.advice?.plans && { isConfirmed: true }),
    };
    const move = {
      kind: 'custom',
      workloadId,
      name: definition.name,
      values: onlyValuesOf(definition, fault),
    } as const;
    const draft = draftMove(fault, move, basis);
    return draft === null ? [] : [{ draft }];
  });
}

/** The parameters that leave no choice. */
function onlyValuesOf({ params }: CustomActionDefinition, { agent, onsetMs, nowMs }: Fault): CustomValues {
  const values = Object.entries(params).flatMap(([name, parameter]) => {
    const printed = 'printedBy' in parameter ? printedIdsOf(agent.monitor, parameter, onsetMs, nowMs) : null;
    const [only, other] = new Set('oneOf' in parameter ? parameter.oneOf : printed);
    return only !== undefined && other === undefined ? [[name, only]] : [];
  });
  return Object.fromEntries(values);
}

function basisOf(repair: ManualRepair, { successes, repeatedAs }: Precedent): MoveBasis {
  const { incidentId, move, changedAtMs, isModelsChoice, hasNamedRisk } = repair;
  const record = isModelsChoice
    ? phrase('this repaired the same symptoms in {0} on {1}; successes so far: {2}')
    : phrase('an operator did this in {0} on {1}, and the same symptoms ended; successes so far: {2}');
  const adopt = phrase('to adopt it as a playbook with its policy rule: homeostat keep {0}');
  const all = [
    templated(record, incidentId, dateText(changedAtMs), successes),
    ...(repeatedAs && successes >= successesToAdopt && move.kind !== 'undo' ? [templated(adopt, repeatedAs)] : []),
  ];
  return {
    source: 'operator',
    why: statement('each', { all }),
    learntFrom: incidentId,
    // A risky repair does not stand in for the model, which must be asked so that the approver can read its warning.
    ...((successes > 1 || isModelsChoice) && !hasNamedRisk && { isConfirmed: true }),
  };
}

/** Null unless the change that the operator took back has been made again. */
function draftRepeatedUndo(
  fault: Fault,
  { entity, edit }: UndoMove,
  repair: ManualRepair,
  basis: MoveBasis,
): PlanDraft | null {
  const change = fault.topology.inventory.recordedChanges?.find(
    (found) => isSameEntity(found.entity, entity) && editOf(found) === edit,
  );
  // The operator's own repair has the same fields.
  if (!change || change.atMs <= repair.atMs || change.atMs > fault.incident.openedAtMs) return null;
  return draftUndo(fault, [change], basis);
}

/** The rules plan first, and the LLM is asked only later. */
const recallEveryMs = 20_000;

const offersMax = 3;

/** Steps after which the fault came back this soon did not help. */
const reliefMsMin = 30 * minuteMs;

/**
 * Submits the proposals among the precedents again, if nothing else is being done. They return to the proposal queue,
 * which makes their dry run and applies the limits of their first proposer.
 */
export function repeatProposals(
  agent: AgentStateForProposals,
  log: StepLog,
  open: readonly Incident[],
  nowMs: number,
): void {
  const {
    knowledge,
    proposals: { recalledAtMs },
  } = agent;
  for (const id of recalledAtMs.keys()) if (knowledge.incidents.get(id)?.resolvedAtMs !== null) recalledAtMs.delete(id);
  for (const incident of open) {
    const { id, openedAtMs } = incident;
    // An old incident is looked at less often, because each look may cost a dry run.
    if (nowMs - (recalledAtMs.get(id) ?? openedAtMs) < Math.max(recallEveryMs, (nowMs - openedAtMs) / 20)) continue;
    recalledAtMs.set(id, nowMs);
    const situation = situationOf(agent, incident, nowMs);
    if (situation === null || !wantsProposal(situation)) continue;
    if (submitKeptSteps(agent, log, situation)) continue;
    // A written repair names one table or file. The model reads it in the brief, and writes it again with the present names.
    const proposed = precedentsOf(situation).flatMap(({ original }) =>
      isByHand(original) || isWrittenPlan(original.plan) ? [] : original,
    );
    for (const attempt of proposed.slice(0, offersMax)) submitAgain(situation, log, attempt);
  }
}

function wantsProposal(situation: Situation): boolean {
  const {
    agent,
    incident: { id, trust, waitsFor },
    last,
    nowMs,
  } = situation;
  if (trust === 'pushed' || waitsFor != null || whyClosedToProposals(agent, id, nowMs) !== null) return false;
  if (mayAct(last) || openProposalsOf(agent.proposals, agent.knowledge, id).length > 0) return false;
  const offered = ownAttemptsOf(situation).filter(({ plan }) => plan.proposal?.remembered);
  // Only an offer that the cluster overtook is repeated, not one that was denied or ignored.
  return offered.length < offersMax && offered.every(({ approval }) => approval?.state === 'withdrawn');
}

/** Whether the rules' decision is running, awaiting approval, or only temporarily denied. */
function mayAct(decision: Decision | null): boolean {
  if (decision === null || decision.outcome !== null || isPageOnlyPlan(decision.plan)) return false;
  // A guess gives way to any proposal.
  if (evidenceKindOf(decision.plan) === 'guess' && decision.actions.size === 0) return false;
  return decision.verdict?.effect !== 'deny' || decision.verdict.retryAfterMs !== null;
}

function submitAgain(situation: Situation, log: StepLog, { id, plan, outcome }: Decision): void {
  const { agent, incident, nowMs } = situation;
  const context = proposalContext(agent, incident.id, nowMs);
  if (plan.proposal === undefined || outcome === null || isProposalRefusal(context)) return;
  const { source, steps } = plan.proposal;
  const proposer = { source, by: null, remembered: id };
  const unasked = { dryRun: false, caller: null };
  const patch = patchRequestOf(plan);
  if (patch !== null) {
    submitPatchProposal(agent, log, { incidentId: incident.id, patch, proposer, reason: null, ...unasked }, nowMs);
  } else if (incident.openedAtMs - outcome.atMs >= reliefMsMin) {
    const again = compileProposal(context, { steps, clears: null, reason: null }, proposer);
    if (!isProposalRefusal(again)) submitProposal(agent, { plan: again, ...unasked }, nowMs);
  }
}
