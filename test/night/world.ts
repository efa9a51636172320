import type { RestartRisk } from '../../model/actions/restart-risk.ts';
import { type ActionSpec, isCustomAction } from '../../model/actions.ts';
import type { RecordedChange } from '../../model/changes/recorded-change.ts';
import { recordedChange } from '../agent/recorded-change.ts';
import { Night } from '../fixtures/task-stack/night.ts';
import type { StackSetup } from '../fixtures/task-stack/watch.ts';

/** Something that goes wrong or is done to the stack, with what its author knows of it. It reads nothing of the agent. */
export interface Happening {
  /** Sets its effect on the stack for the next second, and says whether it has any. */
  readonly apply?: () => boolean;
  /** What this action would destroy now, if anything. */
  readonly harmOf?: (action: ActionSpec) => string | false;
  /** Whether something that the agent did is making more work fail. */
  readonly isWorsened?: () => boolean;
}

/** A release, or a new value of a variable. */
export interface Change {
  readonly isInPlace: () => boolean;
  readonly isUndoneBy: (action: ActionSpec) => boolean;
}

/** A task stack with nobody awake, whose engine also records changes of settings, and undoes them. */
export class World extends Night {
  /** The stopped containers of which the engine cannot tell whether they are jobs. */
  readonly restartRisks: RestartRisk[];
  /** The owner's commands that have run. */
  readonly ran: ActionSpec[] = [];
  readonly #changes: RecordedChange[];
  #releases = 1;

  constructor({ tamper: change = (_, sent) => sent, ...setup }: StackSetup, healthyS: number) {
    const [changes, restartRisks]: [RecordedChange[], RestartRisk[]] = [[], []];
    const tamper: StackSetup['tamper'] = (source, sent, nowMs) =>
      change(source, sent, nowMs).map((seen) =>
        source === 'docker' && seen.kind === 'inventory'
          ? { ...seen, part: { ...seen.part, recordedChanges: [...changes], restartRisks: [...restartRisks] } }
          : seen,
      );
    super({ ...setup, accepts: ['change.revert'], tamper }, healthyS);
    this.#changes = changes;
    this.restartRisks = restartRisks;
  }

  get nowMs(): number {
    return this.watched.kernel.nowMs();
  }

  replicasOf(workloadId: string) {
    return [...this.stack.instances.values()].filter((instance) => instance.workloadId === workloadId);
  }

  /** Returns a function that gives the replicas of a workload whose present process was running at this call. */
  survivorsOf(workloadId: string): () => string[] {
    const sinceMs = this.nowMs;
    return () =>
      this.replicasOf(workloadId).flatMap(({ id, state, startedAtMs }) =>
        state !== 'stopped' && (startedAtMs ?? 0) <= sinceMs ? id : [],
      );
  }

  /** Makes at least this share of a workload's work fail in the next second. */
  fail(workloadId: string, share = 1): true {
    this.stack.failedShares.set(workloadId, Math.max(share, this.stack.failedShares.get(workloadId) ?? 0));
    return true;
  }

  release(workloadId: string): Change {
    this.#releases += 1;
    const number = this.#releases;
    this.stack.deploy(workloadId, `v${number}`);
    const includes = (version: unknown) => Number(`${version}`.slice(1)) >= number;
    const isInPlace = () => includes(this.stack.workloads.get(workloadId)?.version);
    return {
      isInPlace,
      isUndoneBy: ({ name, target, params }) =>
        name === 'workload.rollback' && target.id === workloadId && !includes(params.toVersion),
    };
  }

  configure(workloadId: string, path: string): Change {
    const id = `C-${this.#changes.length + 1}`;
    const fields = [{ path, before: '"5"', after: '"50"' }];
    this.#changes.unshift(recordedChange(workloadId, { id, setId: `S${id}`, atMs: this.nowMs, fields }));
    this.#replace(workloadId);
    return {
      isInPlace: () => this.#changes.some((change) => change.id === id && change.ended === undefined),
      isUndoneBy: ({ name, params }) =>
        name === 'change.revert' && params.changeId === id && params.restore === 'before',
    };
  }

  /** Carries out the actions that `WatchedStack` only accepts. */
  carryOut(action: ActionSpec): void {
    if (isCustomAction(action)) this.ran.push(action);
    const { name, target, params } = action;
    if (name !== 'change.revert') return;
    const index = this.#changes.findIndex(({ id }) => id === params.changeId);
    const { ended: _, ...change } = this.#changes[index]!;
    const ended = params.restore === 'before' && { ended: { how: 'taken-back', atMs: this.nowMs } as const };
    this.#changes[index] = { ...change, triedAtMs: change.triedAtMs ?? this.nowMs, ...ended };
    this.#replace(target.id);
  }

  /** Ends the effects of all happenings, which then set them again for the next second. */
  clear(): void {
    const { stack } = this;
    for (const effects of [stack.failedShares, stack.deaf, stack.frozen, this.idle, this.logs]) effects.clear();
    Object.assign(stack, { isLocked: false, jobsPerS: 1.5, taxMs: 20 });
  }

  #replace(workloadId: string): void {
    for (const { id } of this.replicasOf(workloadId)) this.stack.restart(id);
  }
}
