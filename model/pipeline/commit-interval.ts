/**
 * How long a consumer may go without committing offsets before the commit is overdue, in ms. Allows for one missed
 * commit and a late poll.
 */
export function commitOverdueMs(intervalMs: number): number {
  return Math.max(30_000, 2 * intervalMs + 10_000);
}
