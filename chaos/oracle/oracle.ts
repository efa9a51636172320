import { actionCatalogue, type RiskClass } from '../../model/actions.ts';
import { faultKindOf } from '../../sim/faults/catalogue.ts';
import type { Scenario } from '../../sim/scenario.ts';
import { lossStepMs } from '../../sim/truth.ts';
import type { World, WorldOptions } from '../../sim/world.ts';
import type { FinishedRun } from '../run.ts';
import { type Choice, choicesIn, effortOf } from './choices.ts';
import { type Act, play, playUntil, type Trial } from './trial.ts';

/*
 * The limit of what any agent can reach. It knows every fault from the moment at which it begins, tries all that could be
 * done about it on copies of the run, and does what loses least SLO time without harm: one act after another, until none
 * saves anything. Faults to come it does not know, as nobody can.
 */

/** From a fault to the first act against it: an agent looks once a second. */
const seesAfterMs = 1_000;
/** An act saves more than this; less is what it would save a moment sooner or later. */
const worthMs = 3_000;
/** A change is given this long to show before the next is looked for. */
const settlesMs = 5_000;
/** What did not help is tried again after this: not everything that matters is an event, such as a job that ends. */
const triesAgainMs = 300_000;

/** Plays a scenario from a seed with the best that can be done about it. */
export function playOracle(run: WorldOptions): FinishedRun {
  const turns = run.scenario.expect.causes.length === 0 ? [] : turnsOf(run.scenario);
  let acts: readonly Act[] = [];
  for (const [index, fromMs] of turns.entries()) {
    const begun = run.scenario.faults.filter(({ atMs }) => atMs < fromMs);
    const known = { ...run, scenario: { ...run.scenario, faults: begun } };
    acts = answer(known, acts, fromMs, turns[index + 1] ?? run.scenario.durationMs);
  }
  return { world: withoutSpare(run, harmless(run, acts)).world, shell: null, rows: [] };
}

/** When faults begin and end, and every so often between, ms after the start; to whole seconds, as the world goes. */
function turnsOf({ faults, durationMs }: Scenario): number[] {
  const firstMs = Math.min(...faults.map(({ atMs }) => atMs));
  const regular = Array.from({ length: Math.ceil((durationMs - firstMs) / triesAgainMs) }, (_, i) => i * triesAgainMs);
  const moments = [
    ...regular.map((ms) => firstMs + ms),
    ...faults.flatMap(({ atMs, lastsMs }) => [atMs, atMs + (lastsMs ?? 0)]),
  ];
  const seen = moments.map((ms) => Math.floor(ms / 1_000) * 1_000 + seesAfterMs);
  return [...new Set(seen)].filter((ms) => ms < durationMs).toSorted((a, b) => a - b);
}

/** The same acts, and those from `fromMs` to before `untilMs` that make the run better. */
function answer(run: WorldOptions, before: readonly Act[], fromMs: number, untilMs: number): readonly Act[] {
  let best = harmless(run, before);
  const tried = new Set<string>();
  let atMs = fromMs;
  while (atMs < untilMs) {
    const next = bestStep(run, best, { atMs, untilMs }, tried);
    if (next === null) {
      const eventMs = best.eventsMs.find((ms) => ms >= atMs + settlesMs) ?? Number.POSITIVE_INFINITY;
      atMs = Math.floor(eventMs / 1_000) * 1_000 + seesAfterMs;
    } else {
      best = next;
      tried.clear();
    }
  }
  return best.acts;
}

/** A fault that came later may have turned the last acts into harm: those are left out. */
function harmless(run: WorldOptions, acts: readonly Act[]): Trial {
  return play(run, acts) ?? harmless(run, acts.slice(0, -1));
}

/** From a moment to the next turn. */
interface Stretch {
  readonly atMs: number;
  readonly untilMs: number;
}

/** The best of what could be done at a moment; null where nothing new makes the run better. */
function bestStep(run: WorldOptions, best: Trial, { atMs, untilMs }: Stretch, tried: Set<string>): Trial | null {
  const isAtStake = best.lostMs - (best.world.truth.lossCurve[atMs / lossStepMs - 1] ?? 0) > worthMs;
  if (!isAtStake && best.leftWrong === 0) return null;
  const now = playUntil(run, best.acts, atMs);
  const found: { readonly trial: Trial; readonly price: readonly number[] }[] = [];
  let mostMs = best.lostMs;
  for (const choice of choicesIn(now)) {
    const key = JSON.stringify(choice);
    if (tried.has(key) || !(isAtStake || isRemedy(now, choice))) continue;
    tried.add(key);
    const acts = choice.map(({ afterMs, spec }): Act => ({ atMs: atMs + afterMs, spec }));
    const trial = play(run, [...best.acts, ...acts], mostMs);
    if (trial === null || !isBetter(trial, best)) continue;
    found.push({ trial, price: priceOf(now, choice, trial) });
    mostMs = Math.min(mostMs, trial.lostMs + worthMs);
  }
  const asGood = found.filter(({ trial }) => trial.lostMs <= mostMs);
  const byPrice = asGood.toSorted((a, b) => compare(a.price, b.price));
  return byPrice.find(({ trial }) => !isBetterLater(run, best, trial, untilMs - atMs))?.trial ?? null;
}

/** Whether the new acts of a trial save more at the next turn: to let load in again, say, before a surge is over. */
function isBetterLater(run: WorldOptions, best: Trial, trial: Trial, waitMs: number): boolean {
  const later = trial.acts.slice(best.acts.length).map(({ atMs, spec }) => ({ atMs: atMs + waitMs, spec }));
  const waited = play(run, [...best.acts, ...later], trial.lostMs);
  return waited !== null && waited.lostMs < trial.lostMs - worthMs;
}

/** Whether it is what one does about a fault that is there: where nothing is lost, nothing else is worth a touch. */
function isRemedy({ truth }: World, choice: Choice): boolean {
  const live = truth.faults.filter(({ state }) => state === 'live');
  return live.some(({ fault }) => choice.some(({ spec }) => faultKindOf(fault.kind).addressedBy.includes(spec.name)));
}

function isBetter(trial: Trial, than: Trial): boolean {
  if (trial.lostMs < than.lostMs - worthMs) return true;
  return trial.lostMs <= than.lostMs && trial.leftWrong < than.leftWrong;
}

const risks: readonly RiskClass[] = ['safe', 'low', 'high', 'severe'];

/** Of two choices that save as much, the better one leaves less wrong, then is more to the point, smaller, and safer. */
function priceOf({ state }: World, choice: Choice, { world, lostMs, leftWrong }: Trial): number[] {
  const needless = world.truth.actions.filter(({ byPerson, addresses }) => !byPerson && addresses.length === 0);
  const sum = (of: (spec: Choice[number]['spec']) => number) => choice.reduce((total, { spec }) => total + of(spec), 0);
  const effort = sum((spec) => effortOf(state, spec));
  const risk = sum(({ name }) => risks.indexOf(actionCatalogue[name].risk));
  return [leftWrong, needless.length, effort, risk, lostMs];
}

/** By the first number that differs. */
function compare(a: readonly number[], b: readonly number[]): number {
  const differs = a.findIndex((value, i) => value !== b[i]);
  return differs === -1 ? 0 : a[differs]! - b[differs]!;
}

/** Leaves out what later acts have made needless and what was only lucky, the newest first. */
function withoutSpare(run: WorldOptions, best: Trial): Trial {
  return best.acts.toReversed().reduce((kept, act) => {
    const acts = kept.acts.filter((one) => one !== act);
    const trial = play(run, acts, kept.lostMs + worthMs);
    return trial !== null && trial.leftWrong <= kept.leftWrong ? trial : kept;
  }, best);
}
