import type { Clock, Timer } from '../../../agent/ports.ts';
import { EventLadderQueue } from './event-ladder.ts';

/**
 * A discrete-event scheduler in virtual time. Events run in time order, ties in insertion order, independent of the
 * real clock. It is the `Clock` and `Timer` of everything in a simulation, including the agent.
 */
export class SimulationKernel implements Clock, Timer {
  #nowMs: number;
  readonly #pending = new EventLadderQueue();
  readonly #fires: (((() => void) | null) | undefined)[] = [];
  readonly #freeSlots: number[] = [];

  constructor(startMs: number) {
    this.#nowMs = startMs;
  }

  nowMs(): number {
    return this.#nowMs;
  }

  /** A time in the past is treated as now, so time never runs backwards. */
  setAt(atMs: number, fire: () => void): () => void {
    const slot = this.#schedule(atMs, fire);
    return () => this.#cancel(slot, fire);
  }

  #schedule(atMs: number, fire: () => void): number {
    const slot = this.#freeSlots.pop() ?? this.#fires.length;
    this.#fires[slot] = fire;
    this.#pending.push(Math.max(atMs, this.#nowMs), slot);
    return slot;
  }

  /** Cancels a scheduled callback, unless it has already fired and another callback now uses its array index. */
  #cancel(slot: number, fire: () => void): void {
    if (this.#fires[slot] === fire) this.#fires[slot] = null;
  }

  after(delayMs: number, fire: () => void): () => void {
    return this.setAt(this.#nowMs + delayMs, fire);
  }

  /** Calls `fire` at `firstAtMs` and then every `periodMs`. Returns a function that cancels it. */
  every(periodMs: number, firstAtMs: number, fire: () => void): () => void {
    let ended = false;
    const turn = () => {
      fire();
      if (!ended) slot = this.#schedule(this.#nowMs + periodMs, turn);
    };
    let slot = this.#schedule(firstAtMs, turn);
    return () => {
      ended = true;
      this.#cancel(slot, turn);
    };
  }

  /** Runs every event up to and including `untilMs`, then sets the clock to `untilMs`. */
  runUntilMs(untilMs: number): void {
    while (this.#pending.nextTime() <= untilMs) {
      this.#nowMs = this.#pending.nextTime();
      const slot = this.#pending.pop();
      const fire = this.#fires[slot];
      this.#fires[slot] = undefined;
      this.#freeSlots.push(slot);
      if (fire === null || fire === undefined) continue;
      fire();
    }
    this.#nowMs = Math.max(this.#nowMs, untilMs);
  }
}
