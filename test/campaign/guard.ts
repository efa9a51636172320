import { performance } from 'node:perf_hooks';
import { ActionCoverage, catalogueActions } from './action-coverage.ts';
import { actionGenerators } from './action-generators.ts';
import { randomPolicies, runActionRound, runGuardRound, runOfferRound } from './guard-round.ts';
import { offerKinds } from './offer-cases.ts';
import { runProvenRound } from './proven-round.ts';
import { optInPolicies, permissivePolicies } from './random-policy.ts';
import { campaignArguments, reportCampaign } from './report.ts';

/*
 * Fuzzes the guard with adversarial plans: `npm run campaign -- guard --count N [--seed S]`. Every allowed plan is
 * checked by an oracle that shares no code with the guard. Reproduce a failure with `--count 1 --seed` and its seed.
 * Odd seeds draw any plan, and even seeds go through the catalogue action by action. Every fifth seed also draws a
 * move and the undo of a change set, and a plan with evidence under an autonomous preset.
 */

const policies = 400;

const { count, seed } = campaignArguments(10_000);
const enacted = randomPolicies(policies, 1);
const permissive = permissivePolicies();
const optIns = optInPolicies();
const drawable = catalogueActions.filter((name) => name in actionGenerators);
const coverage = new ActionCoverage();
const tally = { auto: 0, ask: 0, deny: 0 };
const offers = { drawn: 0, passed: 0 };
const failures: string[] = [];
const startedMs = performance.now();
for (let next = seed; next < seed + count; next++) {
  const round =
    next % 2 === 0
      ? runActionRound(next, drawable.at((next / 2) % drawable.length)!, permissive)
      : runGuardRound(next, enacted);
  coverage.add(round);
  tally[round.effect] += 1;
  if (round.broken.length > 0) failures.push(`seed ${round.seed}: ${round.broken.join('; ')}`);
  for (const kind of next % 5 === 0 ? offerKinds : []) {
    const { effect, broken } = runOfferRound(next, kind, optIns);
    offers.drawn += 1;
    if (effect === 'auto') offers.passed += 1;
    if (broken.length > 0) failures.push(`seed ${next}, ${kind}: ${broken.join('; ')}`);
  }
}
let proven = 0;
for (let next = 5 * Math.ceil(seed / 5); next < seed + count; next += 5) {
  const { effect, broken } = runProvenRound(next, optIns);
  if (effect === 'auto') proven += 1;
  if (broken.length > 0) failures.push(`seed ${next}, with evidence: ${broken.join('; ')}`);
}
if (count >= 1_000 && proven === 0) failures.push('the autonomous presets granted nothing');
failures.unshift(...coverage.gaps(count / 2 / drawable.length));
const seconds = ((performance.now() - startedMs) / 1000).toFixed(1);
const counts = `${tally.auto} passed, ${tally.ask} asked, ${tally.deny} denied`;
const actions = `${coverage.covered} of ${catalogueActions.length} actions both passed and denied`;
const offered = `${offers.passed} of ${offers.drawn} further moves and undos passed`;
reportCampaign(
  'campaign:guard',
  count,
  failures,
  `${counts}, ${actions}, ${offered}, ${proven} granted on evidence, ${policies + permissive.length + optIns.length} policies, ${seconds} s`,
);
