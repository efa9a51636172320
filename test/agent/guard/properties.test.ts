import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { decideVerdict, type GuardInput } from '../../../agent/guard/decide.ts';
import { parsePolicy } from '../../../agent/guard/parse-policy.ts';
import { explainPolicyForAction, guardInputForExplain } from '../../../agent/guard/policy-analysis/explain.ts';
import type { Policy } from '../../../agent/policy/policy.ts';
import { settablePolicyFactNames } from '../../../agent/policy/policy-fixture.ts';
import { renderForDisplay } from '../../../model/messages/render.ts';
import { type VerdictEffect, verdictEffects } from '../../../model/verdict.ts';
import { adversarialGuardInput } from '../../campaign/adversary.ts';
import { seededChoices } from '../../campaign/choices.ts';
import { randomPolicies } from '../../campaign/guard-round.ts';
import { guardInputForOffer, type OfferKind, offerKinds } from '../../campaign/offer-cases.ts';
import { optInPolicies } from '../../campaign/random-policy.ts';
import { policyOf } from './fixture.ts';

const enacted = randomPolicies(60, 7);
const optIns = optInPolicies();
const seeds = fc.integer({ min: 1, max: 2 ** 31 });
const offer = (kind: OfferKind) =>
  fc
    .tuple(seeds, fc.constantFrom(...optIns))
    .map(([seed, chosen]) => guardInputForOffer(kind, seededChoices(seed), chosen));
const situation = fc.oneof(
  { weight: 4, arbitrary: seeds.map((seed) => adversarialGuardInput(seededChoices(seed), enacted).input) },
  ...offerKinds.map(offer),
);
const runs = { numRuns: 450, seed: 3 };

const strictness = (effect: VerdictEffect) => verdictEffects.length - verdictEffects.indexOf(effect);
const effectOf = (input: GuardInput) => decideVerdict(input).effect;

test('the order of rules, windows, holds and unhealthy instances changes nothing', async () => {
  await fc.assert(
    fc.property(situation, (input) => {
      const { policy, facts } = input;
      const reversed: Policy = {
        ...policy,
        rules: policy.rules.toReversed(),
        rulesByAction: new Map([...policy.rulesByAction].map(([name, rules]) => [name, rules.toReversed()])),
      };
      const shuffled = {
        ...facts,
        holds: facts.holds.toReversed(),
        unhealthyInstances: new Set([...facts.unhealthyInstances].reverse()),
        inventory: { ...facts.inventory, instances: facts.inventory.instances.toReversed() },
      };
      expect(effectOf({ ...input, policy: reversed, facts: shuffled })).toBe(effectOf(input));
    }),
    runs,
  );
});

test('without rules nothing passes', async () => {
  await fc.assert(
    fc.property(situation, (input) => {
      const policy: Policy = { ...input.policy, rules: [], rulesByAction: new Map() };
      expect(effectOf({ ...input, purpose: 'apply', policy })).toBe('deny');
    }),
    runs,
  );
});

test('the effect is the strictest of all checks, unless an ask was approved', async () => {
  await fc.assert(
    fc.property(situation, (input) => {
      const { effect, checks } = decideVerdict(input);
      const strictest = Math.max(...checks.map((check) => strictness(check.effect)));
      const isApproved = checks.some((check) => check.name === 'approval' && check.ok);
      expect(strictness(effect)).toBe(isApproved && strictest === strictness('ask') ? strictness('auto') : strictest);
    }),
    runs,
  );
});

test.each(offerKinds)('a %s that passes with its approval asks without it, although a rule says auto', async (kind) => {
  await fc.assert(
    fc.property(offer(kind), (input) => {
      fc.pre(effectOf(input) === 'auto');
      expect(effectOf({ ...input, approval: null })).toBe('ask');
    }),
    { ...runs, numRuns: 60 },
  );
});

test('no approval stands in for the opt-in to undo a protection', async () => {
  await fc.assert(
    fc.property(offer('change-set undo'), (input) => {
      const isProtection = input.facts.inventory.recordedChanges?.some(({ protection }) => protection);
      fc.pre(isProtection === true && !input.policy.limits.undoProtections);
      expect(effectOf(input)).toBe('deny');
    }),
    runs,
  );
});

type Worsen = (input: GuardInput) => GuardInput;

const worse: Readonly<Record<string, Worsen>> = {
  'STOP is engaged': (input) => ({ ...input, facts: { ...input.facts, stop: 'x' } }),
  'the lease is lost': (input) => ({ ...input, facts: { ...input.facts, lease: null } }),
  'data ages': (input) => ({ ...input, facts: { ...input.facts, dataAgeMs: input.facts.dataAgeMs * 2 } }),
  'the mode is lowered': (input) => ({ ...input, mode: 'observe' }),
  'a member leaves its group': (input) => {
    const replicaGroups = input.facts.inventory.replicaGroups.map((group) => ({
      ...group,
      members: group.members.map((one, index) => (index === 1 ? { ...one, online: false, inSync: false } : one)),
    }));
    const itsNode = input.facts.inventory.instances.find(({ id }) => id === 'broker-2')?.nodeId;
    const takesIt = input.plan.steps.some(
      ({ action }) => JSON.stringify(action).includes('broker-2') || action.target.id === itsNode,
    );
    // A member that is already down costs nothing, so a plan that disrupts that member may pass more easily.
    return takesIt
      ? input
      : { ...input, facts: { ...input.facts, inventory: { ...input.facts.inventory, replicaGroups } } };
  },
  'a rule denies more': (input) => {
    const never = { ...policyOf(denyAll).rules[0]! };
    const rulesByAction = new Map([...input.policy.rulesByAction].map(([name, rules]) => [name, [...rules, never]]));
    return { ...input, policy: { ...input.policy, rulesByAction } };
  },
  'the opt-ins are withdrawn': ({ policy, ...input }) => ({
    ...input,
    policy: { ...policy, limits: { ...policy.limits, undoProtections: false, allowDowntime: [] } },
  }),
  'the approval is gone': (input) => ({ ...input, approval: null }),
  'more of the budget is used': (input) => {
    const [first] = input.plan.steps;
    if (first === undefined) return input;
    const used = input.facts.history.map((prior) => ({
      ...prior,
      decisionId: `D-${Number(prior.decisionId?.slice(2) ?? 0) + 5000}` as const,
      target: first.action.target,
    }));
    return { ...input, facts: { ...input.facts, history: [...input.facts.history, ...used] } };
  },
};

const denyAll =
  'version: 1\nname: never\nmode: observe\ntimezone: UTC\nrules: [{ id: zz, effect: deny, actions: ["*"], why: t }]';

test.each(Object.entries(worse))('never loosens when %s', async (name, worsen) => {
  await fc.assert(
    fc.property(situation, (input) => {
      // Removing a rejected approval also removes the rejection, which may rightly loosen the verdict.
      fc.pre(name !== 'the approval is gone' || input.approval?.state === 'approved');
      expect(strictness(effectOf(worsen(input)))).toBeGreaterThanOrEqual(strictness(effectOf(input)));
    }),
    runs,
  );
});

test("waiting for a verdict's retry delay lifts the denial", async () => {
  await fc.assert(
    fc.property(situation, (input) => {
      const { effect, retryAfterMs, checks } = decideVerdict(input);
      if (effect !== 'deny' || retryAfterMs === null) return;
      const nowMs = input.nowMs + retryAfterMs;
      // The delay for another plan only says when to look again. It is that plan's end which lifts the denial.
      const inFlight = checks.some(({ name, ok }) => name === 'inFlight' && !ok) ? [] : input.facts.inFlight;
      const facts = { ...input.facts, inFlight, lease: { epoch: 1, expiresAtMs: nowMs + 1 } };
      expect(effectOf({ ...input, nowMs, facts, approval: null })).not.toBe('deny');
    }),
    runs,
  );
});

const policy = policyOf(`
version: 1
name: explained
mode: guarded
timezone: Europe/Berlin
people: { oncall: { users: ["unix:maria"] } }
limits: { errorBudget: { slo: orders, under: "25%" } }
windows: { night: { cron: "0 22 * * *", lasts: 8h, effect: ask, why: t } }
rules:
  - { id: workers, effect: auto, actions: [instance.restart, workload.scale], when: target.role == "worker" && diagnosis.confidence >= 0.8, why: t, earned: { succeededMin: 5, lowerBound: 0.5 } }
  - { id: brokers, effect: ask, actions: [instance.restart], when: target.role == "broker", why: t }
  - { id: protected, effect: deny, actions: ["*"], when: target.labels.keep == "true", why: t }
`);

const set = fc
  .record(
    {
      'target.role': fc.constantFrom('worker', 'broker', 'storage'),
      'target.labels.keep': fc.constantFrom('true', 'false'),
      'diagnosis.confidence': fc.constantFrom(0.5, 0.79, 0.8, 1),
      'data.ageMs': fc.constantFrom(0, 60_000, 60_001),
      'record.succeeded': fc.constantFrom(0, 4, 5),
      'errorBudget.ratio': fc.constantFrom(0.1, 0.25, 1),
      'budget.usedOnTarget': fc.constantFrom(0, 1),
      'cluster.unhealthyRatio': fc.constantFrom(0, 0.4, 0.6),
      mode: fc.constantFrom('observe', 'propose', 'guarded', 'autonomous'),
      stop: fc.boolean(),
      at: fc.constantFrom('2026-01-07T12:00', '2026-01-07T23:00'),
    },
    { requiredKeys: [] },
  )
  .map((facts) => facts as Record<string, string | number | boolean>);
const action = fc.constantFrom('instance.restart', 'workload.scale', 'node.drain', 'storage.reclaim');

test('policy explain agrees with the guard', async () => {
  await fc.assert(
    fc.property(action, set, (name, facts) => {
      const explained = explainPolicyForAction(name, 'target-1', policy, facts);
      const verdict = decideVerdict(guardInputForExplain(name, 'target-1', policy, facts)!);
      expect(explained).toMatchObject({
        ok: true,
        explanation: {
          effect: verdict.effect,
          rule: verdict.rule,
          why: verdict.why,
          wouldBeAutoIf: verdict.wouldBeAutoIf,
        },
      });
    }),
    runs,
  );
});

test('applying a wouldBeAutoIf suggestion makes the verdict auto', async () => {
  await fc.assert(
    fc.property(set, (facts) => {
      const explained = explainPolicyForAction('instance.restart', 'target-1', policy, facts);
      if (!explained.ok) throw new Error('unusable facts');
      const { effect, wouldBeAutoIf } = explained.explanation;
      if (effect === 'auto') expect(wouldBeAutoIf).toEqual([]);
      const [only] = wouldBeAutoIf;
      if (wouldBeAutoIf.length !== 1 || renderForDisplay(only) !== 'diagnosis.confidence >= 0.8') return;
      const fixed = explainPolicyForAction('instance.restart', 'target-1', policy, {
        ...facts,
        'diagnosis.confidence': 0.8,
      });
      expect(fixed).toMatchObject({ explanation: { effect: 'auto' } });
    }),
    runs,
  );
});

test('every fact that can be set is accepted with a fitting value and refused with another', () => {
  for (const name of settablePolicyFactNames) {
    const fitting = ['worker', 'instance-crash', 'rules', 'queried', 'guarded', 'none', 1, true, 'text'].some(
      (value) => explainPolicyForAction('instance.restart', 'w', policy, { [name]: value }).ok,
    );
    expect(fitting, name).toBe(true);
  }
  const wrong = explainPolicyForAction('instance.restart', 'w', policy, {
    'target.rol': 'worker',
    'diagnosis.confidence': 'high',
    stop: 'maybe',
    at: 'noon',
  });
  expect(wrong).toMatchObject({ ok: false });
  if (!wrong.ok)
    expect(wrong.problems.map((problem) => problem.where)).toEqual([
      'at',
      'target.rol',
      'diagnosis.confidence',
      'stop',
    ]);
});

test('arbitrary text is refused as a policy without throwing', async () => {
  await fc.assert(
    fc.property(fc.oneof(fc.string(), fc.json()), (text) => {
      expect(parsePolicy(text, 'noise.yaml').ok).toBe(false);
    }),
    runs,
  );
});
