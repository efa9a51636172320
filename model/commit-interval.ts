/** Lag younger than this may only be waiting for the next commit. One missed commit and a late poll are allowed for. */
export function commitOverdueMs(intervalMs: number): number {
  return Math.max(30_000, 2 * intervalMs + 10_000);
}
