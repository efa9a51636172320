import type { ActionName, ActionSpec } from '../../model/actions.ts';
import type { Layout, Member } from '../../model/layout.ts';

/** A member as its engine feels it. */
export interface Process {
  /** 1 is sound; 0 while it is dead, hung or starting. */
  readonly speed: number;
  /** For how long it has not worked; infinite where it has said goodbye, for then nobody waits for it. */
  readonly goneMs: number;
}

/** The rules by which one kind of engine moves its layout on. The twin plays them from what was told, the simulator from a preset. */
export interface Shape {
  /** @param loadFactor times the work that the layout began with */
  advance(processes: readonly Process[], dtMs: number, loadFactor: number): void;
  /** What does not serve after the last step: so many partitions or blocks, or 1 for a job that stands or is late. */
  readonly unserved: number;
  readonly hands: Hands;
  layout(): Layout;
  /** Of a job: it stumbles over something of its own. */
  fail?(): void;
}

/** What only the engine can do. Each gets the member that is its target, and says whether it was taken up. */
export type Hands = Readonly<Partial<Record<ActionName, (member: Member, spec: ActionSpec) => boolean>>>;

/** Whether a member works, and whether its engine has given up on it. */
export function standingOf(processes: readonly Process[], { givesUpAfterMs }: Layout) {
  const works = (member: Member) => (processes[member]?.speed ?? 0) > 0;
  const isGivenUp = (member: Member) => !works(member) && !(processes[member]!.goneMs < givesUpAfterMs);
  /** The same for as long as no member's standing changes. */
  const gist = () => processes.map((_, member) => (works(member) ? '+' : isGivenUp(member) ? '-' : '?')).join('');
  return { works, isGivenUp, gist };
}
export type Standing = ReturnType<typeof standingOf>;

export const sumOf = (values: readonly number[]): number => values.reduce((sum, value) => sum + value, 0);
