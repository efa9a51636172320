import type { EffectKind } from '../../../model/actions/effects.ts';
import { actionEntryOf } from '../../../model/actions.ts';
import { entityKey } from '../../../model/entity.ts';
import { phrase } from '../../../model/messages/language.ts';
import { isCapacityPlan } from '../../../model/plan.ts';
import { isChosenByModel } from '../../../model/plans/chooser.ts';
import { isWrittenAction } from '../../../model/plans/written-steps.ts';
import { type Statement, statement, templated } from '../../../model/statement.ts';
import { isSloNamed } from '../../../model/telemetry/slo.ts';
import type { TrustLevel } from '../../../model/telemetry/trust.ts';
import { type AgentMode, agentModes, type GuardCheck } from '../../../model/verdict.ts';
import { actionsBefore, agentsAttempts, onePerDecision } from '../../knowledge/attempts.ts';
import { indexInventory } from '../../monitor/inventory-index.ts';
import { failedCheck, passCheckIfPageOnly, passedCheck } from '../check.ts';
import { type Effect, hasEffect } from '../effects.ts';
import type { GuardContext } from '../guard-input.ts';
import { isWorseThanDoingNothing, unfitTwinObjects } from '../rehearsed.ts';
import { isReversible } from '../reversible.ts';
import { acceptsEvidence, evaluatePolicyRules } from '../rules.ts';
import { onlyRestoresCapacity } from '../waivers.ts';

/** The less autonomous of two modes. */
export function lessAutonomousMode(a: AgentMode, b: AgentMode): AgentMode {
  return agentModes.indexOf(a) <= agentModes.indexOf(b) ? a : b;
}

/** Checks whether the agent's mode lets it act without approval. In `observe` mode this check always denies. */
export function checkAgentMode({ plan, actions, facts, policy, mode }: GuardContext): GuardCheck {
  const ceiling = lessAutonomousMode(mode, policy.mode);
  switch (ceiling) {
    case 'observe':
      return failedCheck('mode', 'deny', 'GUARD_MODE', statement('mode-observe'));
    case 'propose':
      return failedCheck('mode', 'ask', 'GUARD_MODE', statement('mode-propose'));
    case 'guarded': {
      const final = plan.steps.find(({ action, undo }) => !isReversible(action, undo === null));
      // Mode `guarded` requires approval for irreversible actions, except in a plan that only restores lost capacity.
      // Undoing that would recreate the fault.
      if (final === undefined || onlyRestoresCapacity({ plan, actions, facts }))
        return unlessAlwaysAsked(actions, statement('mode-guarded'));
      return failedCheck('mode', 'ask', 'GUARD_MODE', statement('mode-guarded-final', { action: final.action.name }));
    }
    case 'autonomous':
      return unlessAlwaysAsked(actions, statement('mode-autonomous'));
    default:
      return ceiling satisfies never;
  }
}

function unlessAlwaysAsked(actions: GuardContext['actions'], why: Statement): GuardCheck {
  const needsApproval = actions.find(({ name }) => actionEntryOf(name).alwaysAsks);
  if (needsApproval === undefined) return passedCheck('mode', why);
  return failedCheck('mode', 'ask', 'GUARD_MODE', statement('always-asks', { action: needsApproval.name }));
}

/**
 * Requires approval for every ad hoc plan that an operator, LLM or MCP client proposed. A playbook's plan that an LLM
 * chose also needs approval, unless the policy allows that choice.
 */
export function checkPlanOrigin({ plan, policy }: GuardContext): GuardCheck {
  const { origin, playbook } = plan;
  if (plan.kind === 'proposal') return failedCheck('origin', 'ask', 'GUARD_PROPOSAL', statement('proposal-asks'));
  if (plan.move !== undefined)
    return failedCheck(
      'origin',
      'ask',
      'GUARD_PROPOSAL',
      templated(phrase('a move that no playbook made asks, unless the policy grants its evidence')),
    );
  if (!isChosenByModel(plan)) return passedCheck('origin', statement('plan-origin', { origin }));
  if (policy.modelMayChoose.has(playbook)) return passedCheck('origin', statement('model-may-choose', { playbook }));
  return failedCheck('origin', 'ask', 'GUARD_RULE_ASK', statement('model-may-not-choose', { playbook }));
}

/** A plan that an operator has asked for again is an offer, so it asks even if its fault has been proven since. */
export function checkOfferedAgain({ plan: { offeredAgain } }: GuardContext): GuardCheck[] {
  if (offeredAgain === undefined) return [];
  const why = statement('asked-for-again', { person: offeredAgain.by.id, decision: offeredAgain.decisionId });
  return [failedCheck('offeredAgain', 'ask', 'GUARD_PROPOSAL', why)];
}

/**
 * Requires approval if the plan's evidence comes from a source that is not trusted enough.
 * - Data from an engine justifies any action.
 * - Data from a metrics server that the agent queries justifies scaling, paging, and what a rule grants with
 *   `evidence: queried`.
 * - Data pushed to the agent always needs approval.
 */
export function checkEvidenceTrust(context: GuardContext): GuardCheck {
  const { plan, targets, facts } = context;
  const ask = (why: Statement) => failedCheck('evidence', 'ask', 'GUARD_EVIDENCE', why);
  const trust = neededTrust(context);
  switch (trust) {
    case 'engine':
      return passedCheck('evidence', statement('engine-speaks-for-it'));
    case 'queried': {
      if (facts.unconfirmedMeasures) return passCheckIfPageOnly(context, ask(facts.unconfirmedMeasures));
      const beyondScaling = targets.filter((target) =>
        isCapacityPlan(plan) ? !hasEffect(target, 'scales') : target.sets.replicas === undefined,
      );
      if (beyondScaling.length === 0) return passedCheck('evidence', statement('queried-may-scale'));
      if (beyondScaling.every(({ action }) => acceptsEvidence('queried', action, context)))
        return passedCheck('evidence', statement('queried-accepted'));
      return passCheckIfPageOnly(context, ask(statement('only-queried')));
    }
    case 'pushed':
      return ask(statement('only-pushed'));
    default:
      return trust satisfies never;
  }
}

/** A plan also needs queried evidence if the rules grant it only at a severity that queried signals have given it. */
function neededTrust(context: GuardContext): TrustLevel {
  const { plan, facts } = context;
  const isGranted = (given: GuardContext): boolean => evaluatePolicyRules(given).checks.every(({ ok }) => ok);
  const needsMoreThan = (severity: number | undefined): boolean =>
    severity !== undefined &&
    severity !== facts.severity &&
    isGranted(context) &&
    !isGranted({ ...context, facts: { ...facts, severity } });
  if (needsMoreThan(facts.signalSeverity)) return 'pushed';
  return plan.trust === 'engine' && needsMoreThan(facts.engineSeverity) ? 'queried' : plan.trust;
}

/** Requires approval for a plan that the twin predicts to be worse than doing nothing, or fits too badly to judge. */
export function checkRehearsal(context: GuardContext): GuardCheck {
  const { rehearsal } = context.plan;
  const rule = rehearsal.status === 'cannot-rehearse' && rehearsal.unfit && ruleThatReadsRehearsal(context);
  if (rule) {
    const effect = rule.effect === 'deny' ? 'deny' : 'ask';
    return failedCheck('rehearsal', effect, 'GUARD_REHEARSAL', statement('rule-needs-fit', { rule: rule.id }));
  }
  if (unfitTwinObjects(rehearsal))
    return failedCheck('rehearsal', 'ask', 'GUARD_REHEARSAL', statement('unfit-twin-objects'));
  if (rehearsal.status !== 'rehearsed')
    return passedCheck('rehearsal', statement('not-rehearsed', { status: rehearsal.status }));
  if (rehearsal.service !== undefined) {
    const why = statement('data-rehearsed', { awayMs: rehearsal.service.dataAwayMs });
    return isWorseThanDoingNothing(rehearsal)
      ? failedCheck('rehearsal', 'ask', 'GUARD_REHEARSAL', why)
      : passedCheck('rehearsal', why);
  }
  const [withPlanMs, doNothingMs] = [rehearsal.withPlan[1], rehearsal.doNothing[1]];
  if (withPlanMs === 0 && doNothingMs === 0) return passedCheck('rehearsal', statement('no-slo-at-stake'));
  const numbers = statement('slo-rehearsed', { withPlanMs, doNothingMs });
  if (!isWorseThanDoingNothing(rehearsal)) return passedCheck('rehearsal', numbers);
  return failedCheck('rehearsal', 'ask', 'GUARD_REHEARSAL', numbers);
}

/** Without figures, such a rule could stop restricting the plan, or begin to grant it. */
function ruleThatReadsRehearsal({ actions, policy }: GuardContext) {
  const reading = actions
    .flatMap(({ name }) => policy.rulesByAction.get(name) ?? [])
    .filter(({ clauses }) => clauses.some(({ text }) => /\brehearsal\b/.test(text)));
  return reading.find(({ effect }) => effect === 'deny') ?? reading[0];
}

/** Returns a failed check for each restricted period of the policy, such as a change freeze, that is in effect now. */
export function checkPolicyWindows(context: GuardContext): GuardCheck[] {
  const { policy, nowMs } = context;
  const open = policy.windows.flatMap((window) => {
    const span = window.spanAt(nowMs);
    if (span === null) return [];
    const leftMs = span.toMs - nowMs;
    const why = statement('window-open', { why: window.why, leftMs });
    const check = failedCheck(`windows.${window.id}`, window.effect, 'GUARD_WINDOW', why, leftMs);
    return [window.sparesPages ? passCheckIfPageOnly(context, check) : check];
  });
  return open.length > 0 ? open : [passedCheck('windows', statement('no-window-open'))];
}

/**
 * Restricts actions while an SLO's error budget is nearly spent. An SLO that is not defined counts as spent, and so does
 * one without data, unless the plan only adds.
 */
export function checkErrorBudget(context: GuardContext): GuardCheck {
  const { policy, facts } = context;
  const limit = policy.limits.errorBudget;
  if (limit === undefined) return passedCheck('limits.errorBudget', statement('no-limit'));
  const matching = facts.slos.filter(({ sloId }) => isSloNamed(sloId, limit.slo));
  // If several SLOs match the name, use the one with the least budget left.
  const [status] = matching.toSorted((a, b) => a.budgetRatio - b.budgetRatio);
  const { slo, under: minRatio } = limit;
  // Ignore an SLO whose samples are pushed to the agent. Otherwise anyone who can send samples could block all
  // remediation.
  if (status?.trust === 'pushed') {
    return passedCheck('limits.errorBudget', statement('error-budget-pushed', { slo }));
  }
  const isUnknown = matching.some(({ budgetUnknown }) => budgetUnknown) && !onlyAdds(context);
  const ratio = isUnknown ? null : (status?.budgetRatio ?? null);
  const numbers = statement('error-budget-left', { slo, ratio, minRatio });
  if (ratio !== null && ratio >= minRatio) return passedCheck('limits.errorBudget', numbers);
  return passCheckIfPageOnly(context, failedCheck('limits.errorBudget', limit.effect, 'GUARD_ERROR_BUDGET', numbers));
}

const adding: readonly EffectKind[] = [
  'starts',
  'releases',
  'reconnects',
  'costs',
  'reads',
  'prepares',
  'pages',
  'touches',
];

function onlyAdds(context: GuardContext): boolean {
  const { workloads } = indexInventory(context.facts.inventory);
  const adds = ({ entity, how, sets: { replicas } }: Effect) =>
    replicas === undefined
      ? how.every((kind) => adding.includes(kind))
      : replicas >= (workloads.get(entity.id)?.desired ?? Number.POSITIVE_INFINITY);
  return context.effects.every(adds) || onlyRestoresCapacity(context);
}

/**
 * Opens a target's circuit breaker if remediation of the same cause keeps failing or has no lasting effect. It stays
 * open until an operator resets it.
 */
export function checkCircuitBreaker({ plan, facts, policy, actions, nowMs }: GuardContext): GuardCheck {
  const { failed, ineffective, within, effect } = policy.limits.breaker;
  for (const key of new Set(actions.map(({ target }) => entityKey(target)))) {
    const latched = facts.openBreakers?.get(key);
    if (latched !== undefined) {
      const why = statement('breaker-open', { target: key, why: latched });
      return failedCheck('limits.breaker', effect, 'GUARD_BREAKER', why);
    }
    const afterMs = Math.max(nowMs - within, facts.breakerResetsAtMs?.get(key) ?? Number.NEGATIVE_INFINITY);
    const match = { ...agentsAttempts, target: key, cause: plan.cause.kind, afterMs };
    // Each written step is another text, so its failure says nothing of what the agent does by itself.
    const attempts = actionsBefore(plan, facts.history, match).filter(({ name }) => !isWrittenAction(name));
    const { length: failures } = onePerDecision(
      attempts.filter((one) => (one.outcome === 'failed' && !one.background) || one.outcome === 'error'),
    );
    // An instance may exit again during verification or just after it, which is the same fault.
    const { length: useless } = onePerDecision(
      attempts.filter((one) => one.ineffective || (one.hadEffect && one.outcome === 'failed')),
    );
    if (failures < failed && useless < ineffective) continue;
    const counts = { failed: failures, failedMax: failed, useless, uselessMax: ineffective };
    return failedCheck(
      'limits.breaker',
      effect,
      'GUARD_BREAKER',
      statement('keeps-failing', { target: key, ...counts }),
    );
  }
  return passedCheck('limits.breaker', statement('breaker-closed'));
}
