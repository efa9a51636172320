import { decideVerdict, type GuardInput } from '../../agent/guard/decide.ts';
import type { ActionName } from '../../model/actions.ts';
import { guardInputForAction } from './action-cases.ts';
import { adversarialGuardInput } from './adversary.ts';
import { seededChoices } from './choices.ts';
import { guardInputForOffer, type OfferKind } from './offer-cases.ts';
import { guardViolations } from './oracle.ts';
import { type CampaignPolicy, randomCampaignPolicy } from './random-policy.ts';

export interface GuardRoundResult {
  readonly seed: number;
  /** The action that the round was drawn for, unless it judged the undo. */
  readonly action?: ActionName;
  readonly effect: 'auto' | 'ask' | 'deny';
  readonly broken: readonly string[];
}

/** Hides facts from the guard. The oracle always sees the unmasked input. */
export type GuardInputMask = (input: GuardInput) => GuardInput;

/** Compiles random policies once, for the rounds to choose from. */
export function randomPolicies(count: number, seed: number): CampaignPolicy[] {
  const choices = seededChoices(seed);
  return Array.from({ length: count }, () => randomCampaignPolicy(choices));
}

/** Runs the guard on one random input and, if it allows the plan, checks the invariants. */
export function runGuardRound(
  seed: number,
  policies: readonly CampaignPolicy[],
  mask: GuardInputMask = (input) => input,
): GuardRoundResult {
  const { input, enacted: chosen } = adversarialGuardInput(seededChoices(seed), policies);
  return judge(seed, input, chosen, mask);
}

/** Like `runGuardRound`, with an input that is made for one action. */
export function runActionRound(
  seed: number,
  action: ActionName,
  policies: readonly CampaignPolicy[],
  mask: GuardInputMask = (input) => input,
): GuardRoundResult {
  const choices = seededChoices(seed);
  const chosen = choices.pick(policies);
  const input = guardInputForAction(action, choices, chosen);
  return { ...judge(seed, input, chosen, mask), ...(input.purpose === 'apply' && { action }) };
}

/** Like `runGuardRound`, with a plan that no playbook made. */
export function runOfferRound(
  seed: number,
  kind: OfferKind,
  policies: readonly CampaignPolicy[],
  mask: GuardInputMask = (input) => input,
): GuardRoundResult {
  const choices = seededChoices(seed);
  const chosen = choices.pick(policies);
  return judge(seed, guardInputForOffer(kind, choices, chosen), chosen, mask);
}

function judge(seed: number, input: GuardInput, chosen: CampaignPolicy, mask: GuardInputMask): GuardRoundResult {
  const { effect } = decideVerdict(mask(input));
  const broken = effect === 'auto' ? guardViolations({ ...input, law: chosen.law }) : [];
  return { seed, effect, broken };
}
