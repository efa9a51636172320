import type { RandomStream } from '../../sim/twin/kernel/random.ts';

/**
 * The faults that one random chaos test injects into the agent's own processes. Each test enables only about half of
 * the fault kinds. With all of them, the agent would rarely get to act (Groce et al., "Swarm testing", ISSTA 2012).
 */
export interface DisruptionProfile {
  /** Number of agent processes, which compete for the leader lease. */
  readonly members: number;
  /**
   * Probability of a crash while an action is written to the journal. The next three fields are the same for a slow
   * disk (`stall`), a lease takeover (`usurp`) and the kill switch (`stop`). Other journal writes use a tenth of each
   * probability.
   */
  readonly crash: number;
  readonly stall: number;
  readonly usurp: number;
  readonly stop: number;
  /** Probability that an action sent to the cluster, or its response, is lost. */
  readonly lostCalls: number;
  readonly pausesAtMost: number;
  readonly meddlingsAtMost: number;
  /** Probability that an operator vetoes a plan as soon as it appears. */
  readonly objections: number;
  readonly clocks: 'right' | 'off' | 'wild';
  /** Share of the injected faults that a playbook can remediate. */
  readonly mendable: number;
  /** The part of the policy that is restrictive; the rest is as permissive as possible. */
  readonly strict: StrictPolicyPart;
  /** Whether workers crash one after another, so that the agent always has something to fix. */
  readonly crashesInARow: boolean;
  /** Whether the engine's instance list loses most of its entries early in the run. */
  readonly collapse: boolean;
  /** Whether most of the cluster goes down at once. */
  readonly outage: boolean;
}

const strictParts = ['nothing', 'budgets', 'mode', 'approvals', 'effects', 'everything'] as const;
export type StrictPolicyPart = (typeof strictParts)[number];

export function randomDisruptionProfile(random: RandomStream): DisruptionProfile {
  const collapse = random.next() < 0.2;
  const maybe = (chance: number) => (random.next() < 0.5 ? chance * random.next() : 0);
  return {
    members: random.next() < 0.7 ? 2 : 1 + random.below(4),
    crash: maybe(0.4),
    stall: maybe(0.6),
    usurp: maybe(0.6),
    stop: maybe(0.4),
    lostCalls: maybe(0.6),
    pausesAtMost: random.below(2) * 5,
    meddlingsAtMost: random.below(2) * 5,
    objections: maybe(0.8),
    clocks: (['right', 'right', 'off', 'wild'] as const)[random.below(4)]!,
    mendable: random.next(),
    // Tests that hide most of the inventory get a permissive policy more often. They only prove something if the agent
    // is allowed to act.
    strict: collapse && random.next() < 0.5 ? 'nothing' : strictParts[random.below(strictParts.length)]!,
    crashesInARow: random.next() < 0.25,
    collapse,
    // Keep this random draw last. Moving it up would change the other values generated from each seed.
    outage: random.next() < 0.15,
  };
}
