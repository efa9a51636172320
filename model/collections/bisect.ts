/** The first integer in [from, to) that passes, or else `to`. All integers above one that passes must pass too. */
export function bisect(from: number, to: number, passes: (at: number) => boolean): number {
  let [low, high] = [from - 1, to];
  while (high - low > 1) {
    const middle = (low + high) >> 1;
    if (passes(middle)) high = middle;
    else low = middle;
  }
  return high;
}
