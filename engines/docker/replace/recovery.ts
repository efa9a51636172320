import type { ContainerInspectInfo } from 'dockerode';
import type { ActionCall, EngineActionResponse } from '../../../agent/ports.ts';
import { minuteMs, secondMs } from '../../../model/time.ts';
import { readContainers, targetWorkloadIdOf } from '../action-call.ts';
import { dockerErrorMessage, type LazyDockerClient } from '../client.ts';
import { containerWorkloadIdOf, lastingNameOf, writingActionOf } from '../container.ts';
import type { ContainerInspections } from '../container-inspections.ts';
import { interimRoleOf } from './interim-names.ts';
import { patiently, recoverSwap, type Swap, type SwapResult, settleSwap, unfinishedSwapsIn } from './swap.ts';

const retryMs = 10 * secondMs;
/** How long a result waits for the read-back of its action. */
const resultKeptMs = 60 * minuteMs;

/** A deleted workload is the resource `Workload/ID`. */
/** Completes the replacements that a dead agent or a failing engine has left, and keeps clear of those still running. */
export class ReplacementRecovery {
  readonly #docker: LazyDockerClient;
  readonly #label: string;
  readonly #inspections: ContainerInspections | undefined;
  /** The workloads that this process is writing to, by action. */
  readonly #working = new Map<string, string>();
  /** Workloads that were written to since the present sweep began to read. */
  #touched = new Set<string>();
  #results: readonly (SwapResult & { readonly workloadId: string; readonly atMs: number })[] = [];
  #sweeping: Promise<unknown> | null = null;
  #sweptAtMs = 0;

  constructor(docker: LazyDockerClient, label: string, inspections?: ContainerInspections) {
    this.#inspections = inspections;
    this.#docker = docker;
    this.#label = label;
  }

  /** Runs an action, which may outlast its deadline. */
  async during(call: ActionCall, work: () => Promise<EngineActionResponse>): Promise<EngineActionResponse> {
    this.#working.set(call.actionId, targetWorkloadIdOf(call));
    this.#touched.add(targetWorkloadIdOf(call));
    return work().finally(() => this.#working.delete(call.actionId));
  }

  /** Whether the action itself still runs. A recovery does not count, since it may fail again and again. */
  isWriting(call: ActionCall): boolean {
    return this.#working.has(call.actionId);
  }

  /**
   * For what no action waits for.
   * @param workloadIds those with an unfinished replacement, which are read afresh
   */
  cleanUp(workloadIds: Iterable<string>, report: (problem: string) => void): void {
    if (this.#sweeping || this.#working.size > 0 || Date.now() - this.#sweptAtMs < retryMs) return;
    this.#sweep(null, [...workloadIds]).catch((error) => report(dockerErrorMessage(error)));
  }

  /**
   * Ends what an action has left unfinished.
   * @returns how the replacements of its workload were ended since `sinceMs`
   * @throws if one is still unfinished
   */
  async settle(call: ActionCall, sinceMs: number): Promise<readonly SwapResult[]> {
    // The caller of the other sweep reports its failure.
    while (this.#sweeping) await Promise.allSettled([this.#sweeping]);
    await this.#sweep(call, [targetWorkloadIdOf(call)]);
    return this.#results.filter(({ workloadId, atMs }) => workloadId === targetWorkloadIdOf(call) && atMs >= sinceMs);
  }

  #sweep(call: ActionCall | null, workloadIds: readonly string[]): Promise<void> {
    const sweeping = this.#recover(call, workloadIds).finally(() => {
      this.#sweeping = null;
      this.#sweptAtMs = Date.now();
    });
    this.#sweeping = sweeping;
    return sweeping;
  }

  async #recover(call: ActionCall | null, workloadIds: readonly string[]): Promise<void> {
    this.#touched = new Set(this.#working.values());
    const docker = await this.#docker();
    const all = await readContainers(
      { docker, label: this.#label, signal: patiently().abortSignal, inspections: this.#inspections },
      workloadIds.map((id) => ({ kind: 'workload', id })),
    );
    const end = async (swap: Swap, how: typeof recoverSwap) => {
      const first = all.find((container) => lastingNameOf(container) === swap[0]?.name);
      const workloadId = first ? containerWorkloadIdOf(first) : '';
      if (this.#touched.has(workloadId) || (call && targetWorkloadIdOf(call) !== workloadId)) return;
      if (call && !call.mayWithdraw)
        throw new Error(
          `the replacement of ${swap[0]?.name} is unfinished, and the agent is stopped or not the leader`,
        );
      const result = { ...(await how(docker, swap)), workloadId, atMs: Date.now() };
      this.#results = [...this.#results.filter(({ atMs }) => result.atMs - atMs < resultKeptMs), result];
    };
    const ends = await Promise.allSettled([
      ...unfinishedSwapsIn(all).map((swap) => end(swap, recoverSwap)),
      ...(call ? unstartedAdditions(all, call.actionId) : []).map((swap) => end(swap, settleSwap)),
    ]);
    for (const ended of ends) if (ended.status === 'rejected') throw ended.reason;
  }
}

/** The containers that an action has added and named, but not started. */
function unstartedAdditions(all: readonly ContainerInspectInfo[], actionId: string): Swap[] {
  return [...Map.groupBy(all, lastingNameOf)].flatMap(([name, [next, namesake]]) =>
    next?.State.Status === 'created' && !namesake && !interimRoleOf(next.Name) && writingActionOf(next) === actionId
      ? [[{ name, old: null, next }]]
      : [],
  );
}
