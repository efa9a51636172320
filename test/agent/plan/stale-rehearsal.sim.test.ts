import { describe, expect, test } from 'vitest';
import { currentRehearsalOf } from '../../../agent/knowledge/current-rehearsals.ts';
import { rehearsalDivergenceOf } from '../../../agent/plan/rehearsal/divergence.ts';
import { attachAgentToSimulation } from '../../../chaos/run.ts';
import { loadDemoAgentFiles } from '../../../cli/commands/demo/demo.ts';
import type { Interval80, Plan, Rehearsal } from '../../../model/plan.ts';
import type { JournalRow } from '../../../model/record.ts';
import { statement } from '../../../model/statement.ts';
import { rehearsePlans } from '../../../sim/twin/rehearse.ts';
import { approvalsView } from '../../../views/approvals.ts';
import { rehearsalText } from '../../../views/record-line.ts';
import { worldOf } from '../../sim/world-of.ts';

const minuteMs = 60_000;
type Rehearsed = Extract<Rehearsal, { status: 'rehearsed' }>;

/** A rehearsal in which each branch loses a constant share of the time. */
function losing(idleShare: number, planShare: number): Rehearsed {
  const exactly = (ms: number): Interval80 => [ms, ms, ms];
  const checkpoints = [1, 2, 5, 10, 30].map((minutes) => {
    const afterMs = minutes * minuteMs;
    return { afterMs, doNothing: exactly(idleShare * afterMs), withPlan: exactly(planShare * afterMs) };
  });
  const { afterMs: horizonMs, doNothing, withPlan } = checkpoints.at(-1)!;
  const spared = exactly(doNothing[1] - withPlan[1]);
  return {
    status: 'rehearsed',
    doNothing,
    withPlan,
    spared,
    recoversAlone: 0,
    horizonMs,
    checkpoints,
    assumptions: [],
  };
}

interface Setting {
  readonly fault: string;
  /** The scripted rehearsal at a given minute of the run; null uses the real twin. */
  readonly rehearsalAt: (minute: number) => Rehearsal | null;
  readonly someoneCanAnswer: boolean;
  readonly mode?: 'observe';
}

/** The real agent without generic mitigations, and approvers who never answer. */
function run({ fault, rehearsalAt, someoneCanAnswer, mode }: Setting, minutes: number) {
  const world = worldOf({ faults: [`at: 4m, ${fault}`] });
  const { policy, playbooks } = loadDemoAgentFiles();
  const rows: JournalRow[] = [];
  const { agent } = attachAgentToSimulation(world, {
    policy: { ...policy, genericMitigations: false, mode: mode ?? policy.mode },
    playbooks: playbooks.filter(({ name }) => ['rollback-bad-deploy', 'restart-dead-instance'].includes(name)),
    someoneCanAnswer,
    onRow: (row) => rows.push(row),
    twin: {
      rehearse(plans, clusterSnapshot, done) {
        const scripted = rehearsalAt((clusterSnapshot.atMs - world.startMs) / minuteMs);
        const answers = scripted === null ? rehearsePlans(plans, clusterSnapshot) : plans.map(() => scripted);
        world.timer.setAt(clusterSnapshot.atMs + 100, () => done(answers));
      },
    },
  });
  world.runUntilMs(world.startMs + minutes * minuteMs);
  return {
    plans: rows.flatMap(({ record }): Plan[] => (record.type === 'plan' ? [record] : [])),
    done: world.truth.actions.map(({ spec }) => spec.name).filter((name) => name !== 'person.page'),
    shown: [...agent.knowledge.decisions.values()]
      .filter(({ approval }) => approval?.state === 'requested')
      .map(({ plan }) => currentRehearsalOf(plan).rehearsal),
    asked: approvalsView(agent.knowledge, world.clock.nowMs()),
  };
}

const badConfig = 'kind: config-error, target: worker, errorRatio: 60%';
const crash = 'kind: instance-crash, target: worker-3';

describe('a measured loss', () => {
  const half = losing(0.5, 0);

  test('diverges above the next checkpoint, or below the last one, by more than a step', () => {
    expect(rehearsalDivergenceOf(half, 161_000, 3 * minuteMs)).toEqual({ boundMs: 150_000, lostMs: 161_000 });
    expect(rehearsalDivergenceOf(half, 49_000, 3 * minuteMs)).toEqual({ boundMs: 60_000, lostMs: 49_000 });
    expect(rehearsalDivergenceOf(half, 160_000, 3 * minuteMs)).toBeNull();
    expect(rehearsalDivergenceOf(half, 50_000, 3 * minuteMs)).toBeNull();
  });

  test('is not compared beyond the horizon, or with service time', () => {
    expect(rehearsalDivergenceOf(half, 0, 31 * minuteMs)).toBeNull();
    expect(rehearsalDivergenceOf({ ...half, service: { dataAwayMs: 0, objects: false } }, 0, 10 * minuteMs)).toBeNull();
  });
});

describe('a plan that waits', () => {
  const none: Rehearsal = { status: 'cannot-rehearse', why: statement('past-unknown') };

  test.each([
    ['no loss', losing(0, 0), false],
    ['no loss', losing(0, 0), true],
    ['a loss that is too small', losing(0.02, 0), false],
    ['nothing', none, false],
    ['nothing', none, true],
  ])('whose first rehearsal predicted %s is rehearsed again, and runs (%#)', (_, first, someoneCanAnswer) => {
    const { plans, done } = run(
      { fault: badConfig, rehearsalAt: (minute) => (minute < 5 ? first : null), someoneCanAnswer },
      9,
    );
    expect(plans[0]!.rehearsal).toEqual(first);
    expect(done).toEqual(['workload.rollback']);
  });

  test('is rehearsed again, with backoff, if the predicted loss does not occur', () => {
    const { plans } = run(
      { fault: crash, rehearsalAt: () => losing(1, 0), someoneCanAnswer: false, mode: 'observe' },
      12,
    );
    expect(plans.length).toBeGreaterThan(1);
    expect(plans.length).toBeLessThan(6);
  });

  test('stays as it is while the twin is right', () => {
    const { plans } = run(
      { fault: crash, rehearsalAt: () => losing(0, 0), someoneCanAnswer: false, mode: 'observe' },
      10,
    );
    expect(plans.map(({ rehearsal }) => rehearsal.status)).toEqual(['rehearsed']);
  });

  test('stays pending with its approvers if a new rehearsal would not allow it, and shows them its reason', () => {
    const { plans, asked } = run({ fault: badConfig, rehearsalAt: () => losing(0, 0), someoneCanAnswer: true }, 8);
    // Plans made during the rollout are superseded as its replicas change.
    expect(plans.at(-1)!.atMs - plans[0]!.atMs).toBeLessThan(20_000);
    expect(asked.map(({ id }) => id)).toEqual([plans.at(-1)!.decisionId]);
    expect(asked[0]!.planReason).toMatch(
      /^proposed because of the diagnosis \(config-error of .*worker, high confidence\)/,
    );
  });
});

describe('a twin that was wrong', () => {
  test('is reported as unreliable, never as finding no SLO time at risk', () => {
    const { plans } = run({ fault: badConfig, rehearsalAt: () => losing(0, 0), someoneCanAnswer: false }, 9);
    expect(plans.at(-1)!.rehearsal).toMatchObject({
      status: 'cannot-rehearse',
      why: { code: 'twin-was-wrong', values: { mostMs: 0 } },
    });
  });

  const veto = { rehearsalAt: () => losing(0.02, 0.5), someoneCanAnswer: true };

  test('vetoes nothing', () => {
    // Six workers carry this surge and five do not.
    const fault = `${crash} }\n  - { at: 1m, kind: load-surge, target: orders, factor: 1.35`;
    const { plans, done } = run({ ...veto, fault }, 14);
    expect(plans.at(-1)!.rehearsal).toMatchObject({ why: { code: 'twin-was-wrong' } });
    expect(done).toEqual(['instance.restart']);
  });

  test('keeps its veto as long as no more is lost than it predicted', () => {
    const { done, asked } = run({ ...veto, fault: crash }, 10);
    expect(done).toEqual([]);
    expect(asked).toHaveLength(1);
  });
});

test('equal losses are reported as no difference', () => {
  expect(rehearsalText(losing(0.5, 0.5))).toBe('rehearsed: no difference, SLO lost 15 min with or without the plan');
});

test('a twin that keeps predicting a loss that does not come is not quoted until it is right again', () => {
  // A plan that is rehearsed as harmful waits for approval.
  const rehearsalAt = (minute: number) => losing(minute < 7 ? 0.9 : 0, 1);
  const shownAt = (minute: number) => run({ fault: crash, rehearsalAt, someoneCanAnswer: true }, minute).shown;
  expect(shownAt(7)).toMatchObject([{ why: { code: 'rehearsal-outdated' } }]);
  expect(shownAt(9.5)).toMatchObject([{ status: 'rehearsed' }]);
});
