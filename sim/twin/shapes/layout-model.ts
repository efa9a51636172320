import type { ActionName, ActionSpec } from '../../../model/actions.ts';
import type { EngineLayout, MemberIndex } from '../../../model/cluster/layout.ts';

/** The state of a member's process as seen by its engine. */
export interface SimulatedMemberProcess {
  /** Relative speed: 1 when healthy; 0 while down, hung or starting. */
  readonly speed: number;
  /**
   * How long the member has been down; infinite after a graceful shutdown, because the engine then does not wait for
   * it.
   */
  readonly goneMs: number;
}

/** Simulates how one kind of engine places its data or tasks over time. Used by both the twin and the simulator. */
export interface DataPlacementSimulation {
  /**
   * Advances the simulated engine by `dtMs`.
   * @param loadFactor load relative to the load at the start
   */
  advance(processes: readonly SimulatedMemberProcess[], dtMs: number, loadFactor: number): void;
  /** Number of unavailable partitions or blocks after the last step, or 1 for a stalled or late job. */
  readonly unserved: number;
  readonly actions: LayoutActionHandlers;
  layout(): EngineLayout;
  /** For a job: makes it fail with an internal error. */
  fail?(): void;
}

/** Engine-specific actions. Each handler gets the target member and returns whether the action was accepted. */
export type LayoutActionHandlers = Readonly<
  Partial<Record<ActionName, (member: MemberIndex, spec: ActionSpec) => boolean>>
>;

/** Whether each member is working, and whether its engine has declared it dead. */
export function memberLivenessOf(processes: readonly SimulatedMemberProcess[], { givesUpAfterMs }: EngineLayout) {
  const works = (member: MemberIndex) => (processes[member]?.speed ?? 0) > 0;
  const isGivenUp = (member: MemberIndex) => !works(member) && !(processes[member]!.goneMs < givesUpAfterMs);
  /** A string that summarizes which members are alive, so that callers can skip work while it is unchanged. */
  const fingerprint = () =>
    processes.map((_, member) => (works(member) ? '+' : isGivenUp(member) ? '-' : '?')).join('');
  return { works, isGivenUp, gist: fingerprint };
}
export type MemberLiveness = ReturnType<typeof memberLivenessOf>;
