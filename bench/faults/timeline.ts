/** The values that something took, oldest first. */
export type Timeline<Value> = [atMs: number, value: Value][];

export function noteChange<Value>(timeline: Timeline<Value>, atMs: number, value: Value): void {
  if (JSON.stringify(timeline.at(-1)?.[1]) !== JSON.stringify(value)) timeline.push([atMs, value]);
}

export const valueAt = <Value>(timeline: Timeline<Value>, atMs: number): Value | undefined =>
  timeline.findLast(([sinceMs]) => sinceMs <= atMs)?.[1];
