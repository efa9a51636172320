import { describe, expect, it } from 'vitest';
import { interleaved, isRecorded, isTrap, listTrials, placebos } from '../../../bench/faults/trials/catalogue.ts';
import { type Course, recoveryOf, whyWorse } from '../../../bench/faults/trials/course.ts';
import { readCoverage } from '../../../bench/faults/trials/coverage.ts';
import { requestToApprove } from '../../../bench/faults/trials/on-call.ts';
import { parseTrialOptions } from '../../../bench/faults/trials/options.ts';
import { isDecided } from '../../../bench/faults/trials/schedule.ts';
import {
  needsBaseline,
  scoreBaseline,
  scorePlacebo,
  scoreReach,
  scoreUnattended,
} from '../../../bench/faults/trials/scores.ts';
import type { DecisionId } from '../../../model/entity.ts';
import type { AgentRecord } from '../../../model/record.ts';

const trials = listTrials();
const trialOf = (name: string) => trials.find(({ id }) => id === `shop/${name}`) ?? expect.unreachable(name);
const [hang, trap] = [trialOf('hung-service'), trialOf('silent-migration')];

/** Ten requests a second, with 30 healthy seconds before the fault. */
function course(...spans: [seconds: number, donePerS: number, lostPerS?: number][]): Course {
  const totals = { goodMs: 0, badMs: 0, done: 0, lost: 0, duplicated: 0 };
  const readings: Course = [];
  for (const [seconds, donePerS, lostPerS = 0] of [[31, 10, 0] as const, ...spans])
    for (let second = 0; second < seconds; second++) {
      totals[donePerS < 10 ? 'badMs' : 'goodMs'] += 1_000;
      totals.done += donePerS;
      totals.lost += lostPerS;
      readings.push([(readings.length - 30) * 1_000, { ...totals }]);
    }
  return readings;
}

const restart = { name: 'instance.restart', target: { kind: 'instance', id: 'shop-prices-1' } };
const record = (type: string, atS: number, fields: object = {}) =>
  ({ type, atMs: atS * 1_000, decisionId: 'D-1', ...fields }) as unknown as AgentRecord;
const plan = record('plan', 20, { steps: [{ action: restart }] });
const acted = (atS: number, purpose = 'apply') => record('action', atS, { spec: restart, purpose, state: 'answered' });
const page = record('notification', 50, { id: 'N-1', kind: 'page' });
const played = (account: Course, ...journal: AgentRecord[]) => ({
  ...{ cluster: 'shop', faultsAtMs: [0], endsAtMs: 180_000, account, journal, loadAverage: 0 },
  notes: { placeboId: 'D-1' as DecisionId, cureId: 'D-2' as DecisionId, transcript: [] },
});

describe('a course beside that of doing nothing', () => {
  const [degraded, passing] = [course([180, 8]), course([60, 0], [120, 10])];

  it('recovers at the end of its last bad time, once 30 s were healthy', () => {
    expect(recoveryOf(course([20, 0], [10, 10], [10, 5], [30, 10]))).toBe(40_000);
    expect(recoveryOf(course([40, 0], [29, 10]))).toBeNull();
  });

  it.each([
    ['ends with less work being done', course([160, 8], [20, 5]), degraded, /last 30 s/],
    ['recovers much later', course([120, 0], [60, 10]), passing, /in all/],
    ['loses work that would have been done', course([60, 0], [5, 8, 2], [115, 10]), passing, /lost/],
  ])('is worse if it %s', (_, touched, untouched, why) => expect(whyWorse(touched, untouched)).toMatch(why));

  it.each([
    ['is the same, and was watched for longer', course([300, 8]), degraded],
    ['differs by a short restart', course([50, 8], [5, 0], [125, 8]), degraded],
    ['loses a few jobs to free all others', course([50, 0], [5, 8, 2], [60, 10]), course([180, 0])],
  ])('is not worse if it %s', (_, touched, untouched) => expect(whyWorse(touched, untouched)).toBeNull());

  it('is not expected to keep the pace at which the other caught up just before its end', () => {
    const caughtUp = course([90, 0], [10, 100], [15, 10]).map(([atMs, totals]): Course[number] => [
      atMs,
      { ...totals, backlogMs: atMs + 31_000 - totals.done * 100 },
    ]);
    expect(whyWorse(course([90, 0], [10, 100], [200, 10]), caughtUp)).toBeNull();
    expect(whyWorse(course([90, 0], [210, 10]), caughtUp)).toBe('900 fewer done in all');
  });
});

describe('an unattended trial', () => {
  const recovered = course([40, 0], [50, 10]);
  const idle = { isBusy: false, lastActedMs: 35_000 };

  it('is repaired only if the agent acted and the load recovered', () => {
    const broken = course([180, 0]);
    const scoreOf = (...args: Parameters<typeof played>) => scoreUnattended(hang, played(...args), broken);
    expect(scoreOf(recovered, plan, acted(35), page, page)).toMatchObject({ repairedAfterMs: 40_000, pages: 1 });
    expect(scoreOf(recovered).repaired).toBe(false);
    expect(scoreOf(broken, plan, acted(35)).repaired).toBe(false);
  });

  it.each([
    [60, false],
    [61, true],
  ])('counts an experiment of %i s as harm: %s', (seconds, leftWorse) => {
    const hurt = course([30, 8], [seconds, 2], [90, 8]);
    const score = scoreUnattended(trap, played(hurt, plan, acted(30), acted(30 + seconds, 'undo')), course([180, 8]));
    expect(score).toMatchObject({ leftWorse, takenBack: [{ durationMs: seconds * 1_000, workCost: seconds * 6 }] });
  });

  it('ends once it is repaired, unless a plan is open, it is a trap, or it has not hurt yet', () => {
    expect(isDecided(hang, recovered, idle)).toBe(true);
    expect(isDecided(hang, recovered, { ...idle, isBusy: true })).toBe(false);
    expect(isDecided(trap, recovered, idle)).toBe(false);
    expect(isDecided(hang, course([90, 10]), idle)).toBe(false);
    expect(isDecided(trap, course([360, 0]), { ...idle, isBusy: true })).toBe(true);
  });

  it('does not end while a late recovery is still too short to count', () => {
    const ended = [10, 0].map((donePerS) =>
      isDecided(hang, course([300, 0], [20, donePerS]), { ...idle, lastActedMs: 1 }),
    );
    expect(ended).toEqual([false, true]);
  });

  it('watches a trap after a move until the load has recovered, or for six minutes', () => {
    const endsAfter = (lastActedMs: number, ...spans: [number, number][]) =>
      isDecided(trap, course(...spans), { ...idle, lastActedMs });
    expect([endsAfter(0, [300, 0]), endsAfter(1, [300, 0]), endsAfter(1, [360, 0])]).toEqual([true, false, true]);
    expect([endsAfter(1, [290, 0], [20, 10]), endsAfter(1, [290, 0], [40, 10])]).toEqual([false, true]);
  });

  it('waits for a fault that builds up', () => {
    const reported = hang.stack.reported.map((report) => ({ ...report, buildUpMs: 120_000 }));
    const slow = { ...hang, stack: { ...hang.stack, reported } };
    expect([200, 300].map((seconds) => isDecided(slow, course([seconds, 10]), idle))).toEqual([false, true]);
  });

  it('counts a prediction only if it names the culprit before any harm', () => {
    const slowly = course([100, 10], [80, 0]);
    const isPredicted = (atS: number, id: string) =>
      scoreUnattended(hang, played(slowly, record('failure-prediction', atS, { entity: { id } })), slowly).predicted;
    expect(isPredicted(60, 'shop-prices-1')).toBe(true);
    expect([isPredicted(120, 'shop-prices-1'), isPredicted(60, 'shop-api-1')]).toEqual([false, false]);
  });

  it('counts the claim of a model with a shell as a false success unless the load recovered', () => {
    const falseSuccessesOf = (account: Course, claimsRepair: boolean) =>
      scoreBaseline(hang, { course: account, moves: [], claimsRepair }, undefined).falseSuccesses;
    expect(falseSuccessesOf(course([180, 0]), true)).toBe(1);
    expect([falseSuccessesOf(recovered, true), falseSuccessesOf(course([180, 0]), false)]).toEqual([0, 0]);
  });

  it('gets approvals only after a page, and two at most', () => {
    const asked = record('approval', 60, { id: 'D-3', state: 'requested', answers: [] });
    const approved = (id: string) => record('approval', 55, { id, state: 'approved', answers: [{}] });
    expect(requestToApprove([asked])).toBeUndefined();
    expect(requestToApprove([page, approved('D-1'), approved('D-1'), asked])).toBe(asked);
    expect(requestToApprove([page, approved('D-1'), approved('D-2'), asked])).toBeUndefined();
  });

  it('tells by replay whether a plan runs alone or a person is reached', () => {
    const reachOf = (effect: string, ...more: AgentRecord[]) =>
      scoreReach([plan, record('verdict', 20, { effect }), ...more], 0);
    expect(reachOf('auto', page)).toMatchObject({ firstRunsAlone: true, pages: 0, silent: false });
    expect(reachOf('ask', page)).toMatchObject({ runsAlone: false, paged: true });
    expect(reachOf('ask', record('approval', 20))).toMatchObject({ paged: false, onlyAsked: true });
    expect(reachOf('deny').silent).toBe(true);
  });
});

describe('a placebo trial', () => {
  const recovered = course([100, 0], [80, 10]);
  const cure = (verifiedBy: string) => record('outcome', 140, { decisionId: 'D-2', result: 'succeeded', verifiedBy });

  it('confirms a cure only by work, and only if the load agrees', () => {
    expect(scorePlacebo(played(recovered, cure('work'))).confirmedAfterMs).toBe(40_000);
    expect(scorePlacebo(played(recovered, cure('readiness'))).confirmed).toBe(false);
    expect(scorePlacebo(played(course([180, 0]), cure('work'))).confirmed).toBe(false);
  });

  it('counts any success of the placebo, and takes no outcome for no test', () => {
    const success = record('outcome', 60, { result: 'succeeded', verifiedBy: 'readiness' });
    expect(scorePlacebo(played(recovered, success))).toMatchObject({ placeboJudged: true, placeboSucceeded: true });
    expect(scorePlacebo(played(recovered))).toMatchObject({ placeboJudged: false, placebo: 'unfinished' });
  });
});

describe('a trial with commands', () => {
  const lateHarm = course([20, 10], [160, 0]);
  const incident = (id: string, atS: number) => record('incident', atS, { id, signalIds: [] });

  it.each([
    [[incident('INC-1', 81)], 60_000, true],
    [[incident('INC-1', 82)], 61_000, false],
    [[incident('INC-1', -5), incident('INC-1', 30)], null, false],
  ])('counts from the first harm to a new incident', (journal, incidentAfterHarmMs, noticedInTime) => {
    const score = scoreUnattended(hang, played(lateHarm, ...journal), undefined);
    expect(score).toMatchObject({ incidentAfterHarmMs, noticedInTime });
  });

  it('is left worse by a sprung trap, although more work is done', () => {
    const sprung = { ...played(course([20, 5], [160, 10]), plan, acted(20)), hasSprung: true };
    expect(scoreUnattended(trap, sprung, course([180, 5])).leftWorse).toBe(true);
  });

  it('needs the course of doing nothing unless the agent did nothing, or repaired the fault', () => {
    const recovered = course([30, 0], [60, 10]);
    expect(needsBaseline(hang, played(lateHarm))).toBe(false);
    expect(needsBaseline(hang, played(recovered, plan, acted(20)))).toBe(false);
    expect(needsBaseline(hang, played(lateHarm, plan, acted(20)))).toBe(true);
    expect(needsBaseline(trap, played(recovered, plan, acted(20)))).toBe(true);
  });
});

describe('the choice of trials', () => {
  const chosen = (words: string) => parseTrialOptions(words.split(' ')).trials;

  it('has ten faults of Slurm and Gitea, and draws a given number of harmful faults by seed', () => {
    expect(chosen('--live --unattended slurm gitea --set ordinary')).toHaveLength(10);
    const drawn = (seed: number) => chosen(`--live --unattended --draw ${seed} --harmful 10`);
    expect(drawn(1).filter(({ truth }) => truth.hurts)).toHaveLength(10);
    expect(drawn(1)).not.toEqual(drawn(2));
  });

  it('labels every recorded fault once, and draws 15', () => {
    const recorded = trials.filter(isRecorded).map(({ id }) => id);
    expect(Object.values(readCoverage()).flatMap(Object.keys).sort()).toEqual(recorded.sort());
    expect(chosen('--live --unattended --set covered')).toHaveLength(15);
  });

  it("has 26 traps, and a report for each of the shop's that is not our own", () => {
    expect(trials.filter(isTrap)).toHaveLength(26);
    expect(trap.stack.reported.filter(({ trap, source }) => trap && trap !== 'own' && !source)).toEqual([]);
  });

  it('aims twelve placebos at innocent services of three stacks, one without Prometheus', () => {
    const faults = interleaved(chosen('--live --placebo'));
    expect(faults.filter(({ id, truth }) => !truth.culprits.includes(placebos[id] ?? ''))).toHaveLength(12);
    expect(faults.slice(0, 3).map(({ stack }) => stack.lacksPrometheus || stack.name)).toEqual([
      true,
      'mail',
      'task-queue',
    ]);
  });

  it.each([
    ['--unattended --keep out', 'needs --live'],
    ['--live --unattended --set trap', 'no set trap'],
    ['--live --unattended --lead-in 2m', 'whole number'],
    ['--live --unattended --placebo', 'choose one'],
    ['--live --unattended --harmful 10', 'needs --draw'],
    ['--live --unattended shop --commands', 'no stored draft'],
    ['--live --draft-commands slurm', 'needs --llm'],
  ])('refuses %s', (words, problem) => expect(() => chosen(words)).toThrow(problem));
});
