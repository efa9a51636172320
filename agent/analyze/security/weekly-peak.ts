import { dayMs } from '../../../model/time.ts';

/** The highest value of the last seven days and of today, so that a weekly job is part of the baseline. */
export class WeeklyPeak {
  readonly #byDay = new Map<number, number>();

  add(value: number, atMs: number): void {
    const today = Math.floor(atMs / dayMs);
    if (!this.#byDay.has(today))
      for (const day of this.#byDay.keys()) if (Math.abs(today - day) > 7) this.#byDay.delete(day);
    this.#byDay.set(today, Math.max(value, this.#byDay.get(today) ?? 0));
  }

  /** Each day's peak, as arguments for `add`. */
  entries(): [value: number, atMs: number][] {
    return [...this.#byDay].map(([day, value]) => [value, day * dayMs]);
  }

  get value(): number {
    return Math.max(0, ...this.#byDay.values());
  }
}
