import type { Clock } from '../../../agent/ports.ts';
import type { RevertibleChange } from '../../../model/changes/revertible-change.ts';
import type { Condition, ObjectRef } from '../../../model/conditions/condition.ts';
import type { EntityRef } from '../../../model/entity.ts';
import { interactiveToolPattern } from '../field-authors.ts';
import { KubeReconcilers } from '../sources/reconcilers.ts';
import type { KubeChangeHistory } from './change-history.ts';
import type { KubeChangeImpact, RecordedKubeChange } from './recorded.ts';
import { kubeChangeImpactOf, kubeWorkloadKinds } from './revert-scope.ts';

/** Decides which recorded changes can be proposed for a revert, and remembers the faults that each is blamed for. */
export class KubeRevertCandidates {
  readonly history: KubeChangeHistory;
  readonly reconcilers = new KubeReconcilers();
  readonly #clock: Clock;
  #offered: ReadonlyMap<RecordedKubeChange, KubeChangeImpact> = new Map();

  constructor(history: KubeChangeHistory, clock: Clock) {
    this.history = history;
    this.#clock = clock;
  }

  /**
   * The changes that could be reverted to fix these faults, plus those whose revert was already attempted, newest
   * first.
   */
  offer(conditions: readonly Condition[]): RevertibleChange[] {
    const { history } = this;
    const certain = conditions.filter(({ suspected }) => !suspected);
    const blamed = Map.groupBy(certain, ({ change }) => change && history.find(change.id));
    this.#offered = new Map(
      [...blamed].flatMap(([one, own]) => (one?.change.revertible ? [[one, kubeChangeImpactOf(one, own, this)]] : [])),
    );
    const reported = new Set(certain.map(({ key }) => key));
    return [...new Set([...this.#offered.keys(), ...history.tried()])]
      .map((one) => this.#describe(one, reported))
      .sort((a, b) => b.atMs - a.atMs);
  }

  /**
   * The faults attributed to this change and the workloads that a revert affects: currently (`now`), or as recorded
   * when the revert was attempted (`tried`).
   */
  blameFor(recorded: RecordedKubeChange, when: 'now' | 'tried'): KubeChangeImpact | undefined {
    return when === 'now' ? this.#offered.get(recorded) : recorded.attempt?.blame;
  }

  /**
   * Persists an attempt before any request is sent, so that a restarted agent can still check, verify and finish it.
   */
  noteAttempt(recorded: RecordedKubeChange, how: KubeChangeImpact | Pick<KubeChangeImpact, 'restarts'>): void {
    const atMs = this.#clock.nowMs();
    this.history.amend(
      recorded,
      'scope' in how ? { attempt: { atMs, blame: how } } : { undoAttempt: { atMs, ...how } },
    );
    this.history.save(atMs, 'now');
  }

  #describe(recorded: RecordedKubeChange, reported: ReadonlySet<string>): RevertibleChange {
    const { change, attempt, source } = recorded;
    const { conditionKeys, scope } = this.#offered.get(recorded) ?? attempt!.blame;
    return {
      id: change.id,
      entity: entityOfKubeObject(change.object),
      domainId: change.object.namespace ?? '',
      atMs: change.atMs,
      mayBeManual: change.by === null || interactiveToolPattern.test(change.by),
      isOffered: this.#offered.has(recorded),
      triedAtMs: attempt?.atMs ?? null,
      faultLasts: conditionKeys.some((key) => reported.has(key)),
      ...(source && { source: this.reconcilers.corrected(source, this.history.copyOf(change.object)) }),
      ...scope,
    };
  }
}

export function entityOfKubeObject({ kind, namespace, name }: ObjectRef): EntityRef {
  const id = `${namespace}/${name}`;
  return kubeWorkloadKinds.includes(kind) ? { kind: 'workload', id } : { kind: 'resource', id: `${kind}/${id}` };
}
