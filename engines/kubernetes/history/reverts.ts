import type { Clock } from '../../../agent/ports.ts';
import type { Condition } from '../../../model/condition.ts';
import type { EntityRef } from '../../../model/entity.ts';
import type { RevertibleChange } from '../../../model/revertible-change.ts';
import { toolsOfPeople } from '../managers.ts';
import type { Blame, ChangeHistory, Recorded } from './history.ts';
import { blameOf, workloadKinds } from './scope.ts';

/** Decides which recorded changes are offered for a revert, and remembers what each was offered for. */
export class Reverts {
  readonly history: ChangeHistory;
  readonly #clock: Clock;
  #offered: ReadonlyMap<Recorded, Blame> = new Map();

  constructor(history: ChangeHistory, clock: Clock) {
    this.history = history;
    this.#clock = clock;
  }

  /** For the inventory that reports these conditions; newest first. */
  offer(conditions: readonly Condition[]): RevertibleChange[] {
    const { history } = this;
    const certain = conditions.filter(({ suspected }) => !suspected);
    const blamed = Map.groupBy(certain, ({ change }) => change && history.find(change.id));
    this.#offered = new Map(
      [...blamed].flatMap(([one, own]) => (one?.change.revertible ? [[one, blameOf(one, own, history)]] : [])),
    );
    history.save();
    const reported = new Set(certain.map(({ key }) => key));
    return [...new Set([...this.#offered.keys(), ...history.tried()])]
      .map((one) => this.#describe(one, reported))
      .sort((a, b) => b.atMs - a.atMs);
  }

  /** What a revert of this change reaches now; for its undo and read-back, what it reached when it was tried. */
  blameFor(recorded: Recorded, when: 'now' | 'tried'): Blame | undefined {
    return when === 'now' ? this.#offered.get(recorded) : recorded.attempt?.blame;
  }

  /** Saved before anything is sent, so that the next process can read the outcome back, verify it and undo it. */
  noteAttempt(recorded: Recorded, blame: Blame): void {
    this.history.noteAttempt(recorded, { atMs: this.#clock.nowMs(), blame });
  }

  #describe(recorded: Recorded, reported: ReadonlySet<string>): RevertibleChange {
    const { change, attempt } = recorded;
    const { conditionKeys, scope } = this.#offered.get(recorded) ?? attempt!.blame;
    return {
      id: change.id,
      entity: entityOf(recorded),
      domainId: change.object.namespace ?? '',
      atMs: change.atMs,
      mayBeManual: change.by === null || toolsOfPeople.test(change.by),
      isOffered: this.#offered.has(recorded),
      triedAtMs: attempt?.atMs ?? null,
      faultLasts: conditionKeys.some((key) => reported.has(key)),
      ...scope,
    };
  }
}

export function entityOf({ change }: Recorded): EntityRef {
  const { kind, namespace, name } = change.object;
  const id = `${namespace}/${name}`;
  return workloadKinds.includes(kind) ? { kind: 'workload', id } : { kind: 'resource', id: `${kind}/${id}` };
}
