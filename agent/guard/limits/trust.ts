import { actionCatalogue } from '../../../model/actions.ts';
import { entityKey } from '../../../model/entity.ts';
import { isPlanned } from '../../../model/plan.ts';
import { type Statement, stated } from '../../../model/statement.ts';
import { type Check, type Mode, modes } from '../../../model/verdict.ts';
import type { PastAction } from '../../knowledge/track-record.ts';
import { passed, refused, unlessItCalls } from '../check.ts';
import { givesBack } from '../giving-back.ts';
import type { Judged } from '../guard-input.ts';
import { isWorseThanNothing } from '../rehearsed.ts';
import { setsCount } from './planned.ts';

/** The lower of two ceilings. */
export function lowerMode(a: Mode, b: Mode): Mode {
  return modes.indexOf(a) <= modes.indexOf(b) ? a : b;
}

/** Whether the mode lets the agent act alone. `observe` acts never; what it would have said is judged one mode up. */
export function checkMode({ plan, actions, facts, policy, mode }: Judged): Check {
  const ceiling = lowerMode(mode, policy.mode);
  switch (ceiling) {
    case 'observe':
      return refused('mode', 'deny', 'GUARD_MODE', stated('mode-observe'));
    case 'propose':
      return refused('mode', 'ask', 'GUARD_MODE', stated('mode-propose'));
    case 'guarded': {
      const final = plan.steps.find(({ action, undo }) => !isReversible(action.name, undo === null));
      // What brings back no more than was declared needs no undo: to take it away again would be the fault once more.
      if (final === undefined || givesBack({ plan, actions, facts }))
        return unlessAlwaysAsked(actions, stated('mode-guarded'));
      return refused('mode', 'ask', 'GUARD_MODE', stated('mode-guarded-final', { action: final.action.name }));
    }
    case 'autonomous':
      return unlessAlwaysAsked(actions, stated('mode-autonomous'));
    default:
      return ceiling satisfies never;
  }
}

function unlessAlwaysAsked(actions: Judged['actions'], why: Statement): Check {
  const grave = actions.find(({ name }) => actionCatalogue[name].alwaysAsks);
  if (grave === undefined) return passed('mode', why);
  return refused('mode', 'ask', 'GUARD_MODE', stated('always-asks', { action: grave.name }));
}

export function isReversible(name: keyof typeof actionCatalogue, hasNoUndo: boolean): boolean {
  if (!Object.hasOwn(actionCatalogue, name)) return false;
  const { inverse, reversible } = actionCatalogue[name];
  // An action that has an inverse is reversible only with that inverse stored.
  return reversible && !(inverse !== null && hasNoUndo);
}

/** A proposal always asks. So does a plan that a language model preferred, unless the policy lets a model choose that playbook. */
export function checkOrigin({ plan, policy }: Judged): Check {
  const { origin, playbook } = plan;
  if (plan.proposal !== undefined) return refused('origin', 'ask', 'GUARD_PROPOSAL', stated('proposal-asks'));
  if (origin !== 'model') return passed('origin', stated('plan-origin', { origin }));
  if (policy.modelMayChoose.has(playbook)) return passed('origin', stated('model-may-choose', { playbook }));
  return refused('origin', 'ask', 'GUARD_RULE_ASK', stated('model-may-not-choose', { playbook }));
}

/** An engine's word justifies any act, that of a server which we query only scaling and a call, a report none. */
export function checkEvidence(judged: Judged): Check {
  const { plan, actions } = judged;
  const ask = (why: Statement) => refused('evidence', 'ask', 'GUARD_EVIDENCE', why);
  switch (plan.trust) {
    case undefined:
      return passed('evidence', stated('engine-speaks-for-it'));
    case 'queried':
      if (
        actions.every((action) => action.name === 'workload.scale' || (isPlanned(plan) && setsCount(action))) ||
        (isPlanned(plan) && actions.every(({ name }) => name === 'workload.keep-warm'))
      )
        return passed('evidence', stated('queried-may-scale'));
      return unlessItCalls(judged, ask(stated('only-queried')));
    case 'pushed':
      return ask(stated('only-pushed'));
    default:
      return plan.trust satisfies never;
  }
}

/** A plan that the twin expects to be worse than doing nothing asks a person. */
export function checkRehearsal({ plan }: Judged): Check {
  const { rehearsal } = plan;
  if (rehearsal.status !== 'rehearsed')
    return passed('rehearsal', stated('not-rehearsed', { status: rehearsal.status }));
  if (rehearsal.service !== undefined) {
    const why = stated('data-rehearsed', { awayMs: rehearsal.service.dataAwayMs });
    return isWorseThanNothing(rehearsal)
      ? refused('rehearsal', 'ask', 'GUARD_REHEARSAL', why)
      : passed('rehearsal', why);
  }
  const [withPlanMs, doNothingMs] = [rehearsal.withPlan[1], rehearsal.doNothing[1]];
  if (withPlanMs === 0 && doNothingMs === 0) return passed('rehearsal', stated('no-slo-at-stake'));
  const numbers = stated('slo-rehearsed', { withPlanMs, doNothingMs });
  if (!isWorseThanNothing(rehearsal)) return passed('rehearsal', numbers);
  return refused('rehearsal', 'ask', 'GUARD_REHEARSAL', numbers);
}

/** Windows of the policy that are open now; the strictest decides. */
export function checkWindows({ policy, nowMs }: Judged): Check[] {
  const open = policy.windows.flatMap((window) => {
    const span = window.spanAt(nowMs);
    if (span === null) return [];
    const leftMs = span.toMs - nowMs;
    const why = stated('window-open', { why: window.why, leftMs });
    return [refused(`windows.${window.id}`, window.effect, 'GUARD_WINDOW', why, leftMs)];
  });
  return open.length > 0 ? open : [passed('windows', stated('no-window-open'))];
}

/** Restraint while the error budget of one SLO is nearly spent. An SLO that nobody measures counts as spent. */
export function checkErrorBudget(judged: Judged): Check {
  const { policy, facts } = judged;
  const limit = policy.limits.errorBudget;
  if (limit === undefined) return passed('limits.errorBudget', stated('no-limit'));
  const called = facts.slos.filter(({ sloId }) => `/${sloId}`.endsWith(`/${limit.slo}`));
  // Of several that are called so, the one that is worst off.
  const [status] = called.toSorted((a, b) => a.budgetRatio - b.budgetRatio);
  const { slo, under: minRatio } = limit;
  // Else whoever may send samples could hold back everything.
  if (status?.trust === 'pushed') {
    return passed('limits.errorBudget', stated('error-budget-pushed', { slo }));
  }
  const ratio = status?.budgetRatio ?? null;
  const numbers = stated('error-budget-left', { slo, ratio, minRatio });
  if (ratio !== null && ratio >= minRatio) return passed('limits.errorBudget', numbers);
  return unlessItCalls(judged, refused('limits.errorBudget', limit.effect, 'GUARD_ERROR_BUDGET', numbers));
}

/**
 * Opens where the same fix for the same cause keeps failing on a target, or succeeds without helping. Once open it
 * stays open until a person resets it, even after its window.
 */
export function checkBreaker({ plan, facts, policy, actions, nowMs }: Judged): Check {
  const { failed, ineffective, within, effect } = policy.limits.breaker;
  for (const key of new Set(actions.map(({ target }) => entityKey(target)))) {
    const latched = facts.openBreakers?.get(key);
    if (latched !== undefined) {
      const why = stated('breaker-open', { target: key, why: latched });
      return refused('limits.breaker', effect, 'GUARD_BREAKER', why);
    }
    const sinceMs = Math.max(nowMs - within, facts.breakerResetsAtMs?.get(key) ?? Number.NEGATIVE_INFINITY);
    const past = facts.history.filter(
      (one) =>
        one.by === 'agent' &&
        one.purpose === 'apply' &&
        one.atMs > sinceMs &&
        one.decisionId !== plan.decisionId &&
        one.cause === plan.cause.kind &&
        entityKey(one.target) === key,
    );
    const failures = countDecisions(past, (one) => one.outcome === 'failed' || one.outcome === 'error');
    const useless = countDecisions(past, (one) => one.ineffective);
    if (failures < failed && useless < ineffective) continue;
    const counts = { failed: failures, failedMax: failed, useless, uselessMax: ineffective };
    return refused('limits.breaker', effect, 'GUARD_BREAKER', stated('keeps-failing', { target: key, ...counts }));
  }
  return passed('limits.breaker', stated('breaker-closed'));
}

function countDecisions(past: readonly PastAction[], matches: (one: PastAction) => boolean): number {
  return new Set(past.filter(matches).map((one) => one.decisionId ?? `${one.atMs}`)).size;
}
