import type { RecordedChange } from '../../../model/changes/recorded-change.ts';
import type { ChangeUndo } from '../../../model/changes/revertible-change.ts';
import type { Instance } from '../../../model/inventory.ts';
import { changeHistoryLimits, newLoadsOf } from '../../shared/change-sets.ts';
import type { SyncedKubeObjects } from '../cluster-cache.ts';
import type { DiagnosisGraph } from '../conditions/graph.ts';
import { agentKubeFieldManagerName } from '../field-authors.ts';
import { paceOfRevert } from '../rollout/pace-of-change.ts';
import { stateAfterRevert } from '../state/after-revert.ts';
import { protectionOf, reachOf, traitsOf } from './change-traits.ts';
import type { RecordedKubeChange } from './recorded.ts';
import { idOf, type KubeChangeSources, kubeWorkloadKinds, rollsOut, scalingOf } from './revert-scope.ts';
import { entityOfChange, restartsAfterUndo, whyKubeChangeStays } from './undo-scope.ts';

/** Lists the change history for the inventory. An entry is described again only when its namespace has changed. */
export class KubeChangeList {
  readonly #sources: KubeChangeSources;
  readonly #cluster: SyncedKubeObjects;
  readonly #graph: () => DiagnosisGraph;
  readonly #described = new WeakMap<
    RecordedKubeChange,
    { readonly version: string; readonly change: RecordedChange }
  >();
  #last: readonly RecordedChange[] = [];

  constructor(sources: KubeChangeSources, cluster: SyncedKubeObjects, graph: () => DiagnosisGraph) {
    this.#sources = sources;
    this.#cluster = cluster;
    this.#graph = graph;
  }

  /** Newest first. It is the same list as long as nothing in it has changed. */
  list(instances: readonly Instance[], nowMs: number): readonly RecordedChange[] {
    const { history, reconcilers } = this.#sources;
    const entries = history
      .entries()
      .filter(({ change }) => nowMs - change.atMs <= changeHistoryLimits.ageMs)
      .sort((a, b) => b.change.atMs - a.change.atMs)
      // A change that is being undone must not be pushed out by newer ones.
      .filter(({ undoAttempt }, index) => index < changeHistoryLimits.listed || undoAttempt);
    for (const entry of entries) this.#noteLoads(entry, instances);
    const listed = entries.map((entry) => {
      const version = `${history.versionOf(entry.change.object.namespace)} ${reconcilers.version}`;
      const known = this.#described.get(entry);
      const change = known?.version === version ? known.change : this.#describe(entry);
      this.#described.set(entry, { version, change });
      return change;
    });
    if (listed.length !== this.#last.length || listed.some((change, index) => change !== this.#last[index]))
      this.#last = listed;
    return this.#last;
  }

  #noteLoads(entry: RecordedKubeChange, instances: readonly Instance[]): void {
    const { change, loads = [], ended } = entry;
    const { history } = this.#sources;
    const workloadIds = ended ? [] : reachOf(entry, history).map(idOf);
    const more = newLoadsOf({ atMs: change.atMs, workloadIds, loads }, instances);
    if (more.length > 0) history.amend(entry, { loads: [...loads, ...more] });
  }

  #describe(entry: RecordedKubeChange): RecordedChange {
    const { history } = this.#sources;
    const { setId, verb, loads = [], ended, undoAttempt } = entry;
    const { revertible: _revertible, ...change } = entry.change;
    const whyNot = whyKubeChangeStays(entry, history.copyOf(change.object));
    const protection = protectionOf(entry);
    return {
      ...change,
      setId,
      verb,
      entity: entityOfChange(entry),
      domainId: change.object.namespace ?? '',
      traits: traitsOf(entry),
      workloadIds: reachOf(entry, history).map(idOf),
      loads,
      ...(protection && { protection }),
      ...(ended && { ended }),
      ...(change.by === agentKubeFieldManagerName && { isOwn: true }),
      ...(undoAttempt && { triedAtMs: undoAttempt.atMs }),
      ...(whyNot ? { whyNot } : (undoAttempt || !ended) && { undo: this.#undoOf(entry) }),
    };
  }

  #undoOf(entry: RecordedKubeChange): ChangeUndo {
    const { history, reconcilers } = this.#sources;
    const { change, edits, verb, source } = entry;
    const startsOwnPods = kubeWorkloadKinds.includes(change.object.kind) && (verb === 'deleted' || rollsOut(entry));
    const rolledIds = (startsOwnPods ? [change.object] : restartsAfterUndo(entry, this.#sources)).map(idOf);
    if (edits.length === 0) return { rolledIds };
    const scales = scalingOf(entry, history);
    return {
      rolledIds,
      ...(scales && { scales }),
      ...(source && { source: reconcilers.corrected(source, history.copyOf(change.object)) }),
      ...paceOfRevert(this.#graph, history, change.id),
      after: stateAfterRevert(this.#cluster, history, { change, differences: edits }, rolledIds),
    };
  }
}
