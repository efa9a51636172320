import { closestMatch } from '../../../config/closest-match.ts';
import { actionRefOf } from '../../../model/actions.ts';
import type { Problem } from '../../../model/problem.ts';
import { type Statement, statement } from '../../../model/statement.ts';
import type { ApprovalNeed, GuardCheck, Verdict, VerdictEffect } from '../../../model/verdict.ts';
import { actionTypesOf, supposedCustomActions } from '../../policy/custom-actions.ts';
import { defaultExplainTime, type PolicyTestFacts, validateFactOverrides } from '../../policy/fact-overrides.ts';
import type { Policy } from '../../policy/policy.ts';
import { defaultPolicyFixture, type PolicyFixture, setFixtureFact } from '../../policy/policy-fixture.ts';
import { parseInstantMs } from '../../policy/windows.ts';
import { decideVerdict } from '../decide.ts';
import type { GuardInput } from '../guard-input.ts';
import { fixtureGuardInput } from './fixture-cluster.ts';

/** The structured result of `policy explain`, before formatting. */
export interface PolicyExplanation {
  readonly effect: VerdictEffect;
  readonly rule: string;
  readonly why: Statement;
  /** The guard's checks. A failed check without an `effect` is a denial. */
  readonly checks: readonly (Pick<GuardCheck, 'name' | 'ok' | 'why' | 'ruleToAdd'> & {
    readonly effect?: VerdictEffect;
  })[];
  readonly wouldBeAutoIf: readonly Statement[];
  readonly approval: ApprovalNeed | null;
}

export type PolicyExplainResult =
  | { readonly ok: true; readonly explanation: PolicyExplanation }
  | { readonly ok: false; readonly problems: readonly Problem[] };

/**
 * Evaluates one action on one target in a synthetic healthy cluster with some facts overridden, using the real guard.
 */
export function explainPolicyForAction(
  action: string,
  target: string,
  policy: Policy,
  set: PolicyTestFacts,
  decide = decideVerdict,
): PolicyExplainResult {
  const made = buildFixture(policy, set);
  if (!made.ok) return made;
  const type = actionRefOf(action, supposedCustomActions(policy));
  if (type === null) return { ok: true, explanation: explainUnknownAction(action, policy) };
  const input = fixtureGuardInput(made.fixture, type, target, policy);
  const facts = { ...input.facts, isWorkloadMadeUp: set['target.workload'] === undefined };
  return { ok: true, explanation: explanationOfVerdict(decide({ ...input, facts })) };
}

/** The guard input that `explainPolicyForAction` would evaluate; null if the facts or the action are invalid. */
export function guardInputForExplain(
  action: string,
  target: string,
  policy: Policy,
  set: PolicyTestFacts,
): GuardInput | null {
  const made = buildFixture(policy, set);
  const type = actionRefOf(action, supposedCustomActions(policy));
  return made.ok && type ? fixtureGuardInput(made.fixture, type, target, policy) : null;
}

export function explanationOfVerdict({
  effect,
  rule,
  why,
  checks,
  wouldBeAutoIf,
  approval,
}: Verdict): PolicyExplanation {
  return {
    effect,
    rule,
    why,
    checks: checks.map((check) => ({
      name: check.name,
      ok: check.ok,
      why: check.why,
      ...(check.ruleToAdd && { ruleToAdd: check.ruleToAdd }),
      ...(!check.ok && check.effect !== 'deny' && { effect: check.effect }),
    })),
    wouldBeAutoIf,
    approval,
  };
}

/** An action outside the catalogue gets the default denial, like any action that no rule matches. */
function explainUnknownAction(action: string, policy: Policy): PolicyExplanation {
  const near = closestMatch(
    action,
    actionTypesOf(policy).map(({ name }) => name),
  );
  const why = statement('no-such-action', { action, near });
  const checks = [{ name: 'default', ok: false, why }];
  return { effect: 'deny', rule: 'default', why, checks, wouldBeAutoIf: [], approval: null };
}

export function buildFixture(
  policy: Policy,
  set: PolicyTestFacts,
): { readonly ok: true; readonly fixture: PolicyFixture } | { readonly ok: false; readonly problems: Problem[] } {
  const problems = validateFactOverrides(set, policy.timezone);
  if (problems.length > 0) return { ok: false, problems };
  const { at = defaultExplainTime, ...facts } = set;
  const healthy = defaultPolicyFixture(policy.mode, parseInstantMs(String(at), policy.timezone)!);
  const fixture = Object.entries(facts).reduce(
    (changed, [name, value]) => setFixtureFact(changed, name, value) as PolicyFixture,
    healthy,
  );
  return { ok: true, fixture };
}
