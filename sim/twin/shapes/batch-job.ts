import type { BatchLayout, MemberIndex } from '../../../model/cluster/layout.ts';
import { sum } from '../../../model/statistics.ts';
import type { RandomStream } from '../kernel/random.ts';
import {
  type DataPlacementSimulation,
  type LayoutActionHandlers,
  memberLivenessOf,
  type SimulatedMemberProcess,
} from './layout-model.ts';

/** Task durations are log-normal with this sigma. */
const taskSigma = 0.4;

interface Task {
  readonly stage: number;
  leftMs: number;
}

/**
 * Models a batch job as stages of tasks. A stage ends with its slowest task, and a lost worker's output is recomputed
 * if still needed.
 */
export class BatchJobModel implements DataPlacementSimulation {
  unserved = 0;
  readonly #first: BatchLayout;
  readonly #random: RandomStream;
  readonly #slots: { readonly member: MemberIndex; task: Task | null }[];
  readonly #drained = new Set<MemberIndex>();
  readonly #speeds: number[];
  /** Number of finished tasks whose output is stored, by stage and member. */
  readonly #outputs: number[][];
  #working: readonly MemberIndex[] = [];
  #state: BatchLayout['state'];
  #dueInMs: number;
  #deployLeftMs = 0;

  constructor(layout: BatchLayout, random: RandomStream) {
    const { stages, slots, shuffle, tasksDone } = layout;
    this.#first = layout;
    this.#random = random;
    this.#state = layout.state;
    this.#dueInMs = layout.dueInMs;
    this.#speeds = [...layout.speeds];
    this.#slots = slots.flatMap((length, member) => Array.from({ length }, () => ({ member, task: null })));
    this.#outputs = stages.map((tasks, stage) => {
      const done = Math.max(0, Math.min(tasks, tasksDone - sum(stages.slice(0, stage))));
      return shareOut(done, sum(shuffle) > 0 ? shuffle : slots);
    });
  }

  readonly actions: LayoutActionHandlers = {
    'job.restart': () => this.#submitAgain(),
    'job.enlarge': () => this.#submitAgain(),
    'instance.drain': (member) => {
      const successor = this.#working.find((other) => other !== member && this.#slotsOf(other) > 0);
      if (successor === undefined) return false;
      this.#drained.add(member);
      for (const held of this.#outputs) [held[successor], held[member]] = [held[successor]! + held[member]!, 0];
      this.#lose(member);
      return true;
    },
  };

  advance(processes: readonly SimulatedMemberProcess[], dtMs: number, loadFactor: number): void {
    const { works, isGivenUp } = memberLivenessOf(processes, this.#first);
    const { coordinator, speeds } = this.#first;
    this.#working = [...processes.keys()].filter(works);
    this.#dueInMs -= dtMs;
    this.#deployLeftMs -= dtMs;
    if (this.#state === 'running' && coordinator !== null && isGivenUp(coordinator)) this.#state = 'failed';
    if (this.#state === 'running' && this.#deployLeftMs <= 0) {
      for (const member of this.#working) this.#speeds[member] = speeds[member]! * processes[member]!.speed;
      for (const member of [...processes.keys()].filter(isGivenUp)) {
        this.#lose(member);
        this.#drained.delete(member);
      }
      this.#work(works, dtMs / loadFactor);
    }
    this.unserved = this.#state === 'succeeded' || (this.#state === 'running' && this.#dueInMs >= 0) ? 0 : 1;
  }

  fail(): void {
    this.#state = 'failed';
  }

  layout(): BatchLayout {
    const { members, stages } = this.#first;
    const stage = this.#openStage();
    return {
      ...this.#first,
      state: this.#state,
      dueInMs: this.#dueInMs,
      speeds: [...this.#speeds],
      slots: members.map((_, member) => this.#slotsOf(member)),
      tasksDone: sum(stages.slice(0, stage)) + sum(this.#outputs[stage] ?? []),
      shuffle: members.map((_, member) => sum(this.#outputs.slice(0, -1).map((held) => held[member]!))),
    };
  }

  #work(works: (member: MemberIndex) => boolean, dtMs: number): void {
    const { stages, taskMs } = this.#first;
    const stage = this.#openStage();
    const begun = this.#slots.filter(({ task }) => task?.stage === stage).length;
    let waiting = (stages[stage] ?? 0) - sum(this.#outputs[stage] ?? []) - begun;
    for (const slot of this.#slots.filter(({ member }) => works(member) && !this.#drained.has(member))) {
      let hasMs = dtMs * this.#speeds[slot.member]!;
      while (hasMs > 0 && (slot.task !== null || waiting-- > 0)) {
        slot.task ??= { stage, leftMs: taskMs * Math.exp(taskSigma * this.#random.normal() - taskSigma ** 2 / 2) };
        slot.task.leftMs -= hasMs;
        hasMs = -slot.task.leftMs;
        if (hasMs < 0) break;
        this.#outputs[slot.task.stage]![slot.member]!++;
        slot.task = null;
      }
    }
    if (this.#openStage() === stages.length) this.#state = 'succeeded';
  }

  /** Index of the stage to work on: the one after the last stage whose output is complete. */
  #openStage(): number {
    return this.#first.stages.findLastIndex((tasks, stage) => sum(this.#outputs[stage]!) >= tasks) + 1;
  }

  /**
   * Discards a lost worker's running tasks and intermediate output. The last stage's results survive, because they are
   * already at the driver.
   */
  #lose(member: MemberIndex): void {
    for (const held of this.#outputs.slice(0, -1)) held[member] = 0;
    for (const slot of this.#slots) if (slot.member === member) slot.task = null;
  }

  #slotsOf(member: MemberIndex): number {
    return this.#drained.has(member) ? 0 : this.#first.slots[member]!;
  }

  /** Restarts a failed job from the beginning, discarding all output. */
  #submitAgain(): boolean {
    if (this.#state !== 'failed') return false;
    for (const held of this.#outputs) held.fill(0);
    for (const slot of this.#slots) slot.task = null;
    this.#state = 'running';
    this.#deployLeftMs = this.#first.deployMs;
    return true;
  }
}

/** Integers that add up to `count`, in proportion to the weights. */
function shareOut(count: number, weights: readonly number[]): number[] {
  const upTo = (end: number) => Math.round((count * sum(weights.slice(0, end))) / (sum(weights) || 1));
  return weights.map((_, i) => upTo(i + 1) - upTo(i));
}
