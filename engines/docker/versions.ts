import type { ContainerInspectInfo } from 'dockerode';
import { instanceIdOf, roleOf, versionOf, workloadIdOf } from './container.ts';

/** The current version and the one before it. */
const versionsKept = 2;

type ByInstance = Map<string, ContainerInspectInfo>;

/**
 * How the containers of each workload were created under its last two versions. The engine forgets a container that is
 * replaced. This is kept in memory only, so a restarted agent cannot roll back a rollout that finished before it started.
 */
export class VersionHistory {
  /** By workload, then by version; the version that was the newest last comes last. */
  readonly #known = new Map<string, Map<string, ByInstance>>();

  /** @param members oldest first @param isRemembered whether a workload without containers may still get new ones */
  note(members: readonly ContainerInspectInfo[], isRemembered: (workloadId: string) => boolean): void {
    const present = Map.groupBy(members, workloadIdOf);
    for (const id of this.#known.keys()) if (!present.has(id) && !isRemembered(id)) this.#known.delete(id);
    for (const [id, own] of present) {
      const versions = this.#known.get(id) ?? new Map<string, ByInstance>();
      this.#known.set(id, versions);
      for (const container of own) {
        const version = versionOf(container);
        const seen: ByInstance = versions.get(version) ?? new Map();
        versions.delete(version);
        versions.set(version, seen.set(instanceIdOf(container), container));
      }
      for (const version of [...versions.keys()].slice(0, -versionsKept)) versions.delete(version);
    }
  }

  /** The version to which a workload can be rolled back; null where there is none, or its containers must not be recreated. */
  previousOf(workloadId: string): string | null {
    const versions = [...(this.#known.get(workloadId) ?? [])];
    const containers = versions.flatMap(([, seen]) => [...seen.values()]);
    return containers.every(isReplaceable) ? (versions.at(-2)?.[0] ?? null) : null;
  }

  /** The same instance as it was under a version, or else one of its peers. */
  templateOf(current: ContainerInspectInfo, version: string): ContainerInspectInfo | undefined {
    const seen = this.#known.get(workloadIdOf(current))?.get(version);
    return seen?.get(instanceIdOf(current)) ?? seen?.values().next().value;
  }
}

/** Stateless by its role, and without an anonymous volume, which a new container would not get. */
export function isReplaceable(container: ContainerInspectInfo): boolean {
  const hasAnonymousVolume = container.Mounts.some(
    ({ Type, Name }) => Type === 'volume' && /^[0-9a-f]{64}$/.test(Name ?? ''),
  );
  return ['worker', 'gateway'].includes(roleOf(container)) && !hasAnonymousVolume;
}
