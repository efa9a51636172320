import { sortBySimilarity } from '../../../config/closest-match.ts';
import { type ActionName, actionEntryOf, nameableActionNames } from '../../../model/actions.ts';
import { canonicalJson } from '../../../model/collections/canonical-json.ts';
import { type EntityRef, entityKey, noIncident } from '../../../model/entity.ts';
import { sanitizeLlmText } from '../../../model/investigation/reply-json.ts';
import type { Plan, Proposer } from '../../../model/plan.ts';
import { isRestartStep } from '../../../model/plans/moves.ts';
import { type Proposal, type ProposedStep, proposalStepsMax } from '../../../model/plans/proposal.ts';
import { containmentKindLiftedBy } from '../../../model/security/containment-kinds.ts';
import type { Signal } from '../../../model/signal.ts';
import { type Statement, statement, verbatimStatement } from '../../../model/statement.ts';
import { redactText } from '../../knowledge/redact.ts';
import { allEntities, findEntities } from '../../monitor/find-entities.ts';
import {
  acceptsTargetKind,
  type CandidatePlanStep,
  candidateWithoutPlaybook,
  candidateWithValue,
} from './bind-candidate.ts';
import { candidateOfferOf, candidateVariantsOf } from './candidate-actions.ts';
import { composeProposalPlan, isServiceSymptom, isTemporary } from './compose.ts';
import { contextOfTargets, type ProposalContext } from './context.ts';
import { resolveCustomStep } from './custom-moves.ts';
import { liftContainmentCandidate } from './lift-containment.ts';
import { echoedInputLengthMax, isProposalRefusal, type ProposalRefusal, proposalRefusal } from './refusal.ts';
import { leavesTooFewHealthy, restartsInTurn, verifiedByEffect, watchedAfterStart } from './requested.ts';
import { scaleRangeRefusal } from './scale-range.ts';
import { allowedActionValues } from './values.ts';

const reasonMax = 2_000;
const evidenceMax = 5;
/** Maximum number of near matches suggested in an error, and of names searched for them. */
const nearMax = 3;
const searchedMax = 2_000;

const proposable = nameableActionNames.filter((name) => name !== 'person.page');

/** Compiles an untrusted proposal into a plan, or reports its first invalid part. */
export function compileProposal(
  context: ProposalContext,
  proposal: Proposal,
  proposer: Omit<Proposer, 'reason'>,
): Plan | ProposalRefusal {
  const { steps, reason } = proposal;
  if (steps.length === 0 || steps.length > proposalStepsMax) {
    const message = statement('proposal-step-count', { count: steps.length, max: proposalStepsMax });
    return proposalRefusal('PROPOSAL_STEP_COUNT', message, listCandidatesHint(context));
  }
  if (reason !== null && reason.length > reasonMax)
    return proposalRefusal(
      'PROPOSAL_REASON_TOO_LONG',
      statement('proposal-reason-long', { length: reason.length, max: reasonMax }),
    );
  const candidates: CandidatePlanStep[] = [];
  for (const [index, step] of steps.entries()) {
    const candidate = resolveStep(context, step, candidates);
    if (!isProposalRefusal(candidate)) candidates.push(candidate);
    else
      return {
        ...candidate,
        message: statement('proposal-step', { number: index + 1, step: echo(step), why: candidate.message }),
      };
  }
  const targets = candidates.map(({ step }) => step.action.target);
  const joined = contextOfTargets(context, targets);
  if (proposer.source !== 'person' || proposer.remembered)
    return planOfCandidates(joined, candidates, proposal, proposer);
  const [only, other] = candidates;
  const restarts = (only && !other ? restartsInTurn(context, only) : []).map((step) => resolveStep(joined, step, []));
  const refused = restarts.find(isProposalRefusal);
  if (refused) return refused;
  const all = restarts.length > 0 ? restarts.flatMap((step) => (isProposalRefusal(step) ? [] : step)) : candidates;
  // A spare replica beside a leak cures nothing, and must not be undone for that.
  const isPrecaution =
    context.incident.id === noIncident &&
    proposal.clears === null &&
    all.every(({ step }) => step.action.name === 'workload.scale' || step.action.name === 'node.drain') &&
    !joined.signals.some(isServiceSymptom);
  const isByEffect = isPrecaution || joined.signals.length === 0;
  const verified = all.map((step) => {
    if (isByEffect) return watchedAfterStart(context, verifiedByEffect(context, step));
    return context.incident.id === noIncident && isRestartStep(step.step) ? watchedAfterStart(context, step) : step;
  });
  const scope = isByEffect ? { ...joined, signals: [] } : joined;
  const whole = planOfCandidates(scope, verified, proposal, proposer);
  if (restarts.length === 0 || isProposalRefusal(whole)) return whole;
  // The guard does not count on a restart to heal, so the healthy instances may have to wait for a second order.
  const leftOut = whole.blastRadius.healthyInstances;
  const unhealthy = verified.filter(({ step }) => !leftOut.includes(step.action.target.id));
  if (unhealthy.length === 0 || !leavesTooFewHealthy(context, whole)) return whole;
  const part = planOfCandidates(scope, unhealthy, proposal, { ...proposer, leftOut });
  return isProposalRefusal(part) || leavesTooFewHealthy(context, part) ? whole : part;
}

/** Builds the plan of resolved steps, with the proposer's own words reduced to plain quotations. */
export function planOfCandidates(
  context: ProposalContext,
  candidates: readonly CandidatePlanStep[],
  { clears = null, reason, evidence = [] }: Partial<Proposal>,
  proposer: Omit<Proposer, 'reason'>,
): Plan | ProposalRefusal {
  const signals = clears === null ? undefined : resolveSignals(context, clears);
  if (signals !== undefined && isProposalRefusal(signals)) return signals;
  const quote = (texts: readonly string[]) =>
    texts
      .map((text) => sanitizeLlmText(redactText(text)))
      .filter((text) => text !== '')
      .map((text) => verbatimStatement(text));
  const cited = quote(evidence.slice(0, evidenceMax));
  const words = { reason: quote([reason ?? ''])[0] ?? null, ...(cited.length > 0 && { evidence: cited }) };
  return composeProposalPlan(context, candidates, { ...proposer, ...words }, signals);
}

function echo({ action, target, value }: ProposedStep): string {
  return [action, target, ...(value === null ? [] : [value])]
    .map((part) => part.slice(0, echoedInputLengthMax))
    .join(':');
}

function listCandidatesHint({ incident }: ProposalContext): Statement {
  return incident.id === noIncident ? statement('see-incidents') : statement('see-moves', { incident: incident.id });
}

function nearest(word: string, known: readonly string[]): string[] {
  return sortBySimilarity(word.slice(0, echoedInputLengthMax), known.slice(0, searchedMax)).slice(0, nearMax);
}

export function resolveStep(
  context: ProposalContext,
  step: ProposedStep,
  earlier: readonly CandidatePlanStep[],
): CandidatePlanStep | ProposalRefusal {
  if (step.action === 'resource.patch')
    return proposalRefusal('PROPOSAL_NOT_APPLICABLE', statement('patch-is-no-step'));
  const declared = context.agent.guard.policy.customActions ?? [];
  const definition = declared.find(({ name }) => name === step.action);
  if (definition !== undefined) return resolveCustomStep(context, definition, step);
  const action = proposable.find((name) => name === step.action);
  if (action === undefined) {
    const hint = statement('nearest-names', {
      names: nearest(step.action, [...proposable, ...declared.map(({ name }) => name)]),
      next: listCandidatesHint(context),
    });
    return proposalRefusal('PROPOSAL_ACTION_UNKNOWN', statement('proposal-action-unknown'), hint);
  }
  const target = resolveTarget(context, action, step.target);
  if (isProposalRefusal(target)) return target;
  const isSame = ({ step: one }: CandidatePlanStep) =>
    one.action.name === action && entityKey(one.action.target) === entityKey(target);
  if (earlier.some(isSame))
    return proposalRefusal('PROPOSAL_STEP_REPEATED', statement('named-twice', { action, target: target.id }));
  return (containmentKindLiftedBy(action) === undefined ? resolveValue : liftContainmentCandidate)(
    context,
    action,
    target,
    step.value,
  );
}

function resolveTarget(context: ProposalContext, action: ActionName, name: string): EntityRef | ProposalRefusal {
  const { inventory } = context.topology;
  // Node groups are left to the capacity planner, whose settings a proposal would bypass.
  const found = findEntities(inventory, name).filter(({ kind }) => kind !== 'node-group');
  const [target, ...others] = found.filter((entity) => acceptsTargetKind(action, entity));
  if (target !== undefined && others.length === 0) return target;
  const { targetKind: kind } = actionEntryOf(action);
  const id = name.slice(0, echoedInputLengthMax);
  if (target !== undefined) {
    const candidates = [target, ...others].slice(0, 10).map(entityKey);
    const hint = statement('say-instead', { name: entityKey(target) });
    return proposalRefusal('PROPOSAL_TARGET_AMBIGUOUS', statement('name-ambiguous', { kind, id, candidates }), hint);
  }
  const ids = allEntities(inventory)
    .filter((one) => one.kind !== 'node-group' && acceptsTargetKind(action, one))
    .map((one) => one.id);
  const next = listCandidatesHint(context);
  const hint = ids.length === 0 ? next : statement('nearest-names', { names: nearest(name, ids), next });
  return found[0] === undefined
    ? proposalRefusal('PROPOSAL_TARGET_UNKNOWN', statement('name-unknown', { kind, id }), hint)
    : proposalRefusal(
        'PROPOSAL_TARGET_KIND',
        statement('target-of-other-kind', { action, takes: kind, given: found[0].kind }),
        hint,
      );
}

function resolveValue(
  context: ProposalContext,
  action: ActionName,
  target: EntityRef,
  value: string | null,
): CandidatePlanStep | ProposalRefusal {
  const space = allowedActionValues(action, target, context.facts);
  // A count that is asked for without an incident is meant to stay, unlike a playbook's stopgap.
  const isLasting = action === 'workload.scale' && context.incident.id === noIncident;
  const variants = candidateVariantsOf(context, action, target).filter(
    (variant) => !(isLasting && isTemporary(variant)),
  );
  const unbound = proposalRefusal(
    'PROPOSAL_NOT_APPLICABLE',
    statement('proposal-unbound', { action }),
    listCandidatesHint(context),
  );
  if (space === null) {
    if (value !== null)
      return proposalRefusal(
        'PROPOSAL_VALUE_INVALID',
        statement('takes-no-value', { action }),
        statement('say-instead', { name: `${action}:${target.id}` }),
      );
    return variants[0] ?? candidateWithoutPlaybook(context, action, target, {}, null) ?? unbound;
  }
  if (value === null && variants.length > 0) return candidateOfferOf(context, variants).variants[0];
  const params = space.parse(value ?? '');
  const plain = params && candidateWithoutPlaybook(context, action, target, params, space);
  const isPlain = ({ step }: CandidatePlanStep) =>
    plain !== null && canonicalJson(step.action) === canonicalJson(plain.step.action);
  const offered = variants.find((one) => one.value === value || isPlain(one));
  const candidate =
    offered ?? (variants[0] === undefined ? plain : candidateWithValue(context, variants[0], value ?? '', space));
  if (candidate !== null) return scaleRangeRefusal(context, candidate.step.action) ?? candidate;
  const examples = variants.length > 0 ? variants.flatMap((one) => one.value ?? []) : space.defaults;
  const hint = statement('valid-values', { ranges: space.ranges, examples });
  return proposalRefusal(
    'PROPOSAL_VALUE_INVALID',
    statement(value === null ? 'needs-value' : 'value-invalid', { action }),
    hint,
  );
}

function resolveSignals(
  { signals, incident }: ProposalContext,
  ids: readonly string[],
): readonly Signal[] | ProposalRefusal {
  const raised = signals.map(({ id }) => id);
  const unknown = ids.find((id) => !raised.includes(id));
  if (unknown === undefined && ids.length > 0) return signals.filter(({ id }) => ids.includes(id));
  const message = statement('proposal-signal-unknown', {
    id: unknown?.slice(0, echoedInputLengthMax) ?? null,
    incident: incident.id,
  });
  const next = statement('command', { command: `homeostat incident show ${incident.id}` });
  const hint = raised.length === 0 ? next : statement('nearest-names', { names: nearest(unknown ?? '', raised), next });
  return proposalRefusal('PROPOSAL_SIGNAL_UNKNOWN', message, hint);
}
