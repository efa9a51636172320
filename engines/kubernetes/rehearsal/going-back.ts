import type { Condition, ObjectRef } from '../../../model/conditions/condition.ts';
import type { Workload } from '../../../model/inventory.ts';
import { type GraphRehearsal, unknownGraphRehearsal } from '../../../model/patches/graph-rehearsal.ts';
import type { CachedKubeObject } from '../conditions/shapes.ts';
import type { DiagnosisSnapshot } from '../conditions/snapshot.ts';
import type { KubeChangeHistory } from '../history/change-history.ts';
import { objectAtSideOfChange } from '../history/restore.ts';
import { objectRefOf } from '../objects.ts';
import { replicaSetVersionOf } from '../pod-members.ts';
import { replicaSetsByDeployment } from '../workloads.ts';
import { snapshotOfNamespace } from './changed-snapshot.ts';
import { rehearseKubeChange, rehearseKubeObject } from './rehearse.ts';

/** Each rehearsal diagnoses a namespace twice, so results are reused, and an outage of many workloads is not all rehearsed. */
const keptMs = 60_000;
const keptMax = 30;
/** A rollback is rehearsed for a Deployment that has a finding, or whose release is younger than this. */
const recentMs = 3_600_000;

/** Rehearses the reverts and rollbacks that somebody might propose, so that the inventory carries the result. */
export class GoingBackRehearsals {
  readonly #snapshot: () => DiagnosisSnapshot;
  readonly #kept = new Map<string, { readonly atMs: number; readonly rehearsal: GraphRehearsal }>();

  constructor(snapshot: () => DiagnosisSnapshot) {
    this.#snapshot = snapshot;
  }

  ofRevert(history: KubeChangeHistory, changeId: string): GraphRehearsal {
    const { change, differences } = history.find(changeId)!;
    const ref = change.object;
    return this.#once(changeId, ref, keptMax, (snapshot) =>
      rehearseKubeObject(snapshot, ref, objectAtSideOfChange(history.copyOf(ref), differences, 'before')),
    );
  }

  withRollbacks(workloads: readonly Workload[], conditions: readonly Condition[]): Workload[] {
    const { objects, nowMs } = this.#snapshot();
    const sets = replicaSetsByDeployment(objects);
    const faults = new Map(
      conditions.flatMap(({ entity, explains, type }) => [entity, ...explains].map(({ id }) => [id, type] as const)),
    );
    return workloads.map((workload) => {
      const { id, version, previousVersion, afterRollback } = workload;
      const deployment = afterRollback && objects.get('deployments', id);
      if (deployment === undefined) return workload;
      const own = sets.get(deployment.metadata.uid)!;
      if (!faults.has(id) && nowMs - Date.parse(own[0]!.metadata.creationTimestamp) > recentMs) return workload;
      const { declared } = own.find(
        (set) => replicaSetVersionOf(set) === previousVersion,
      ) as unknown as CachedKubeObject;
      const ref = objectRefOf('Deployment', deployment);
      const key = [id, version, previousVersion, faults.get(id)].join();
      const rollbackRehearsal = this.#once(key, ref, faults.has(id) ? keptMax : keptMax / 3, (snapshot) =>
        rehearseKubeChange(snapshot, ref, (cached) => ({ ...cached, declared: declared! })),
      );
      return { ...workload, rollbackRehearsal };
    });
  }

  #once(key: string, ref: ObjectRef, countMax: number, run: (snapshot: DiagnosisSnapshot) => GraphRehearsal) {
    const snapshot = this.#snapshot();
    for (const [old, { atMs }] of this.#kept) if (Math.abs(snapshot.nowMs - atMs) > keptMs) this.#kept.delete(old);
    if (!this.#kept.has(key) && this.#kept.size < countMax) {
      let rehearsal = unknownGraphRehearsal;
      try {
        rehearsal = run(snapshotOfNamespace(snapshot, ref.namespace));
      } catch {
        // A rule that throws must not block the inventory. The diagnosis reports it, and `unknown` permits nothing.
      }
      this.#kept.set(key, { atMs: snapshot.nowMs, rehearsal });
    }
    return this.#kept.get(key)?.rehearsal ?? unknownGraphRehearsal;
  }
}
