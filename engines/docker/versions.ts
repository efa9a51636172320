import type { RollbackChange } from '../../model/changes/rollback-change.ts';
import { rollbackChangeOf } from '../shared/change-sets.ts';
import { earlierSelfOf, withEarlierSettings } from './changes/restore.ts';
import type { HostSize } from './changes/setting-table.ts';
import { definitionPath, diffSettings, type KeptContainer, restoredFieldsOf } from './changes/settings.ts';
import {
  containerInstanceIdOf,
  containerVersionOf,
  containerWorkloadIdOf,
  isContainerReplaceable,
} from './container.ts';

/** Number of versions remembered per workload: several bad releases may follow the last good one. */
const retainedVersions = 5;

interface WorkloadVersions {
  /** By version, the most recently deployed last, and then by instance. */
  readonly versions: Map<string, Map<string, KeptContainer>>;
  present: readonly KeptContainer[];
  described?: { readonly key: string; readonly rollbacks: readonly RollbackChange[] };
}

/** The container settings of each workload's last few versions, which the engine forgets when a container is replaced. */
export class ContainerVersionHistory {
  readonly #known = new Map<string, WorkloadVersions>();
  #host: HostSize = { cpuCores: 0, memoryBytes: 0 };

  /**
   * Records the settings of the current containers under their workload and version.
   * @param members the containers, oldest first
   * @param isRemembered whether to keep the history of a workload that has no containers left
   */
  record(members: readonly KeptContainer[], host: HostSize, isRemembered: (workloadId: string) => boolean): void {
    this.#host = host;
    const present = Map.groupBy(members, containerWorkloadIdOf);
    for (const id of this.#known.keys()) if (!present.has(id) && !isRemembered(id)) this.#known.delete(id);
    this.remember(members);
    for (const [id, known] of this.#known) known.present = present.get(id) ?? [];
  }

  /** @param containers oldest first; they need not exist any more */
  remember(containers: readonly KeptContainer[]): void {
    for (const container of containers) {
      const [id, version] = [containerWorkloadIdOf(container), containerVersionOf(container)];
      const known: WorkloadVersions = this.#known.get(id) ?? { versions: new Map(), present: [] };
      this.#known.set(id, known);
      const { versions } = known;
      const seen = versions.get(version) ?? new Map<string, KeptContainer>();
      versions.delete(version);
      versions.set(version, seen.set(containerInstanceIdOf(container), container));
      for (const oldest of [...versions.keys()].slice(0, -retainedVersions)) versions.delete(oldest);
    }
  }

  /**
   * The version to which a workload can be rolled back; null if there is none, or its containers must not be recreated.
   */
  previousOf(workloadId: string): string | null {
    const versions = [...(this.#known.get(workloadId)?.versions ?? [])];
    const containers = versions.slice(-2).flatMap(([, seen]) => [...seen.values()]);
    return containers.every(isContainerReplaceable) ? (versions.at(-2)?.[0] ?? null) : null;
  }

  /** What a rollback to each known version would write. Undefined while there is only one. */
  rollbacksOf(workloadId: string): readonly RollbackChange[] | undefined {
    const known = this.#known.get(workloadId);
    if (known === undefined || known.versions.size < 2) return undefined;
    const { present, versions } = known;
    const key = JSON.stringify(present.map((is) => [is.Id, is.HostConfig, Object.keys(is.NetworkSettings.Networks)]));
    if (known.described?.key === key) return known.described.rollbacks;
    const rollbacks = [...versions.keys()].map((version) => {
      const edits = present.flatMap((container) => this.#wayBack(container, version)?.edits ?? []);
      const distinct = new Map(edits.map((edit) => [JSON.stringify(edit), edit]));
      return rollbackChangeOf(version, restoredFieldsOf([...distinct.values()]));
    });
    known.described = { key, rollbacks };
    return rollbacks;
  }

  /**
   * The container with the fields that `rollbacksOf` lists.
   * @throws if there are none
   */
  rolledBack(present: KeptContainer, version: string): KeptContainer {
    const id = containerInstanceIdOf(present);
    const way = this.#wayBack(present, version);
    if (way === undefined) throw new Error(`no container settings are recorded for ${id} at version ${version}`);
    const paths = way.edits.map(({ path }) => path).filter((path) => path !== definitionPath);
    if (paths.length === 0)
      throw new Error(`${id} differs from ${version} in nothing that the engine reports; deploy that version yourself`);
    return withEarlierSettings(present, way.earlier, paths, this.#host);
  }

  #wayBack(present: KeptContainer, version: string) {
    const seen = this.#known.get(containerWorkloadIdOf(present))?.versions.get(version);
    const earlier = seen && earlierSelfOf(present, [...seen.values()]);
    return earlier && { earlier, edits: diffSettings(earlier, present, this.#host) };
  }
}
