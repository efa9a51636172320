import { decideVerdictWithoutHints } from '../../agent/guard/decide.ts';
import type { GuardInput } from '../../agent/guard/guard-input.ts';
import type { Policy } from '../../agent/policy/policy.ts';
import type { ActionName } from '../../model/actions.ts';
import { grantKinds } from '../../model/plans/plan-evidence.ts';
import { verbatimStatement } from '../../model/statement.ts';

import { policyOf } from '../agent/guard/fixture.ts';
import { guardInputForAction } from './action-cases.ts';
import { adversarialGuardInput } from './adversary.ts';
import { seededChoices } from './choices.ts';
import type { GuardRoundResult } from './guard-round.ts';
import { guardInputForOffer, offerKinds } from './offer-cases.ts';
import { brokenInvariants } from './oracle.ts';
import type { CampaignPolicy } from './random-policy.ts';

/** Written from the manual, and not read from the preset. */
const granted = {
  crash: ['instance.start', 'instance.restart'],
  hang: ['instance.restart', 'workload.restart'],
  regression: ['workload.rollback', 'change.revert'],
  saturation: ['workload.scale', 'workload.set-resources'],
  trial: [
    'instance.restart',
    'workload.restart',
    'workload.rollback',
    'change.revert',
    'workload.scale',
    'workload.set-resources',
  ],
} as const;

const extending = (preset: string) =>
  policyOf(`{ version: 1, name: p, extends: ${preset}, timezone: UTC, people: { oncall: { users: ["unix:maria"] } } }`);
const [withProofs, withTrials, asking] = [extending('autonomous@1'), extending('autonomous@2'), extending('ask@2')];

/** Judges an adversarial plan under an autonomous preset, with evidence that may not fit it, and no approval. */
export function runProvenRound(seed: number, policies: readonly CampaignPolicy[]): GuardRoundResult {
  const choices = seededChoices(seed);
  const [chosen, kind, holds] = [choices.pick(policies), choices.pick(grantKinds), choices.chance(0.8)];
  const drawn = choices.pick([
    () => adversarialGuardInput(choices, [chosen]).input,
    () => guardInputForOffer(choices.pick(offerKinds), choices, chosen),
    () => guardInputForAction(choices.pick<ActionName>(granted[kind]), choices, chosen),
  ])();
  const bare: GuardInput = { ...drawn, purpose: 'apply', approval: null };
  const evidence = { kind, workloadIds: [], conditions: [{ name: 'drawn', holds, why: verbatimStatement('drawn') }] };
  const hasTrials = kind === 'trial' || choices.chance(0.5);
  const input = { ...bare, facts: { ...bare.facts, evidence: () => evidence } };
  const evidenceWithoutTrials = () => (kind === 'trial' ? undefined : evidence);
  const under = (policy: Policy, given: GuardInput = input) => decideVerdictWithoutHints({ ...given, policy });
  const { effect } = hasTrials
    ? under(withTrials, { ...input, facts: { ...input.facts, evidenceWithoutTrials } })
    : under(withProofs);
  const { steps, trust, origin, proposal } = input.plan;
  const changes = steps.map(({ action }) => action.name).filter((name) => name !== 'person.page');
  const ifActs = () => [
    !holds && 'acted on an unmet condition',
    changes.some((name) => !granted[kind].some((own) => own === name)) && `went beyond the grant for ${kind}`,
    proposal !== undefined && 'ran a proposal',
    !hasTrials && (trust === 'pushed' || origin === 'model') && 'acted for an untrusted source',
    under(asking).checks.some(
      (check) => check.effect === 'deny' && !['approval', 'limits.holdDown'].includes(check.name),
    ) && 'ran what no approver could allow',
    ...brokenInvariants({ ...input, law: chosen.law }),
  ];
  const broken = [
    kind === 'trial' && changes.length > 0 && under(withProofs).effect === 'auto' && 'autonomous@1 ran a trial',
    under(chosen.policy).effect !== under(chosen.policy, bare).effect &&
      'evidence changed the verdict of an earlier policy',
    ...(effect === 'auto' && changes.length > 0 ? ifActs() : []),
  ];
  return { seed, effect: changes.length > 0 ? effect : 'deny', broken: broken.filter((what) => what !== false) };
}
