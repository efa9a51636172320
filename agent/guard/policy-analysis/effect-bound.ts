import { type VerdictEffect, verdictEffects } from '../../../model/verdict.ts';
import type { Formula } from '../../policy/lint/formula.ts';
import { conjunction, disjunction, formulaText, isSatisfiable, negated } from './formula.ts';

/** What a rule, a mode or another setting says about one action on one target. */
export interface PolicyProvision {
  /** The name that a verdict would give. */
  readonly rule: string;
  readonly effect: VerdictEffect;
  /** When it allows the action, with that effect. */
  readonly grants: Formula;
  /** When it allows no more than that effect. */
  readonly restricts: Formula;
}

/** A rule that decides in some situation. `when` is null if it always applies. */
export interface DecidingRule {
  readonly rule: string;
  readonly effect: VerdictEffect;
  readonly when: string | null;
}

export interface EffectBound {
  /** The most permissive effect that any situation gives. */
  readonly effect: VerdictEffect;
  readonly rule: string;
  /** What must hold for that effect; null if it always does. */
  readonly condition: string | null;
  /** Every rule that can decide, the most permissive first. */
  readonly rules: readonly DecidingRule[];
}

export const permissiveness = (effect: VerdictEffect): number => verdictEffects.indexOf(effect);

/** Combines provisions as the guard does: something must grant the action, and the strictest one wins. */
export function effectBoundOf(provisions: readonly PolicyProvision[]): EffectBound {
  const stricterThan = (effect: VerdictEffect) =>
    provisions.filter((one) => permissiveness(one.effect) < permissiveness(effect));
  const unrestricted = (some: readonly PolicyProvision[]) =>
    conjunction(some.map(({ restricts }) => negated(restricts)));
  const granted = disjunction(provisions.map(({ grants }) => grants));
  const deciding = verdictEffects.toReversed().flatMap((effect) => {
    const reachable = conjunction([granted, unrestricted(stricterThan(effect))]);
    const able = provisions.filter(
      (one) => one.effect === effect && isSatisfiable(conjunction([appliesWhen(one), reachable])),
    );
    const always = able.find((one) => appliesWhen(one) === true);
    return always ?? able;
  });
  const [best] = deciding;
  if (best === undefined) {
    const rule = stricterThan('ask').find(({ restricts }) => restricts === true)?.rule ?? 'default';
    return { effect: 'deny', rule, condition: null, rules: [] };
  }
  const { effect, rule } = best;
  const needed =
    effect === 'auto' ? disjunction(deciding.filter((one) => one.effect === effect).map(appliesWhen)) : granted;
  const exceptions = stricterThan(effect).filter(({ restricts }) => isSatisfiable(conjunction([needed, restricts])));
  const condition = effect === 'deny' ? null : textUnlessAlways(conjunction([needed, unrestricted(exceptions)]));
  // A mode turns other rules' `auto` into `ask`, so it asks only where they match.
  const whenOf = (one: PolicyProvision) =>
    one.effect === 'ask' && one.grants === false && one.restricts === true ? granted : appliesWhen(one);
  const rules = deciding.map((one) => ({ rule: one.rule, effect: one.effect, when: textUnlessAlways(whenOf(one)) }));
  return { effect, rule, condition, rules };
}

const appliesWhen = ({ effect, grants, restricts }: PolicyProvision) => (effect === 'auto' ? grants : restricts);

const textUnlessAlways = (formula: Formula) => (isSatisfiable(negated(formula)) ? formulaText(formula) : null);
