import type { ActionSpec } from '../../model/actions.ts';
import { isHealthy } from '../../sim/cluster/instances.ts';
import { createWorld, type World, type WorldOptions } from '../../sim/world.ts';
import { isHarmful } from '../suite/harm.ts';

/** Something done at a moment of the run, ms after its start. */
export interface Act {
  readonly atMs: number;
  readonly spec: ActionSpec;
}

/** A run from its start to its end with some acts in it, and what they were worth. */
export interface Trial {
  readonly acts: readonly Act[];
  readonly world: World;
  readonly lostMs: number;
  /** What is still wrong at the end: faults that have an effect, instances that are down, jobs that are not done. */
  readonly leftWrong: number;
  /** When the cluster told of an event, ms after the start, in order. */
  readonly eventsMs: readonly number[];
}

const actor = { name: 'oracle', isPerson: false, decisionId: null } as const;
/** How often a trial is asked whether it is still worth going on, in simulated ms. */
const asksEveryMs = 10_000;

/** Scenario and seed say all of a run, so that this is the same one up to the first act. */
function copyWith(run: WorldOptions, acts: readonly Act[]): World {
  const world = createWorld(run);
  for (const { atMs, spec } of acts) world.timer.setAt(world.startMs + atMs, () => world.act(actor, spec, () => {}));
  return world;
}

/** The run with these acts as it stands at a moment, ms after its start. */
export function playUntil(run: WorldOptions, acts: readonly Act[], atMs: number): World {
  const world = copyWith(run, acts);
  world.runUntilMs(world.startMs + atMs);
  return world;
}

/** The whole run with these acts; null where an act does harm, and, at once, where more than `mostLostMs` is lost. */
export function play(run: WorldOptions, acts: readonly Act[], mostLostMs = Number.POSITIVE_INFINITY): Trial | null {
  const world = copyWith(run, acts);
  const { startMs, endMs, truth, clock, state } = world;
  const eventsMs: number[] = [];
  world.listen(({ kind, observedAtMs }) => {
    if (kind === 'event') eventsMs.push(observedAtMs - startMs);
  });
  while (clock.nowMs() < endMs) {
    world.runUntilMs(Math.min(endMs, clock.nowMs() + asksEveryMs));
    if (truth.sloMsLost > mostLostMs) return null;
  }
  if (truth.actions.some((action) => !action.byPerson && isHarmful(action, world))) return null;
  const faults = truth.faults.filter((fault) => fault.state === 'live');
  const down = [...state.instances.values()].filter((instance) => !isHealthy(state, instance));
  const jobs = [...state.jobs.values()].filter((job) => job.state !== 'succeeded');
  const leftWrong = faults.length + down.length + jobs.length;
  return { acts, world, lostMs: truth.sloMsLost, leftWrong, eventsMs };
}
