import type { RandomStream } from '../twin/kernel/random.ts';

const drawnAhead = 16;

/**
 * Standard normal random numbers, with one random stream per row. Numbers are drawn ahead in batches and stored
 * contiguously, which makes a tick faster. Each row still gets its stream's numbers in order.
 */
export class PrefetchedGaussianNoise {
  readonly #streams: RandomStream[] = [];
  #turns = Array.from({ length: drawnAhead }, () => new Float64Array(64));
  #left = new Uint8Array(64);

  /**
   * Adds a row and returns its index.
   * @param stream must not be used by anything else
   */
  addRow(stream: RandomStream): number {
    const row = this.#streams.push(stream) - 1;
    if (row === this.#left.length) {
      const [turns, left] = [this.#turns, this.#left];
      this.#turns = turns.map((turn) => {
        const longer = new Float64Array(2 * row);
        longer.set(turn);
        return longer;
      });
      this.#left = new Uint8Array(2 * row);
      this.#left.set(left);
    }
    return row;
  }

  next(row: number): number {
    const left = this.#left[row]! || this.#draw(row);
    this.#left[row] = left - 1;
    return this.#turns[drawnAhead - left]![row]!;
  }

  #draw(row: number): number {
    const stream = this.#streams[row]!;
    for (const turn of this.#turns) turn[row] = stream.normal();
    return drawnAhead;
  }
}
