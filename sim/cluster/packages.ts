import type { PackageJob } from '../../model/patching/patch.ts';
import type { SimulationKernel } from '../twin/kernel/kernel.ts';
import type { FaultEffects } from './effects.ts';
import type { SimInstance } from './instance.ts';
import type { PackageRelease, PackageSpec, PackagesSpec } from './package-spec.ts';

/*
 * Simulates OS packages. In a cluster with packages, each instance is a service pinned to its host, and runs the
 * versions that were installed when it started.
 */

/** Version by package name. Immutable, so that a process can keep the versions that it loaded. */
type Versions = ReadonlyMap<string, number>;

export interface SimHost {
  installed: Versions;
  booted: Versions;
  boots: number;
  /** The versions that were installed when each instance started. */
  readonly loaded: Map<string, Versions>;
  readonly fetched: Map<string, Set<number>>;
  job: PackageJob | null;
}

export interface SimPackages {
  readonly specs: readonly PackageSpec[];
  /** All releases in the repository, including future ones. */
  releases: readonly PackageRelease[];
  /** Releases that the repository no longer offers. */
  withdrawn: readonly PackageRelease[];
  readonly hosts: ReadonlyMap<string, SimHost>;
}

export function createSimPackages({ packages, releases }: PackagesSpec, nodes: readonly { id: string }[]): SimPackages {
  const first = new Map(packages.map(({ name }) => [name, 1]));
  const host = (): SimHost => ({
    installed: first,
    booted: first,
    boots: 1,
    loaded: new Map(),
    fetched: new Map(),
    job: null,
  });
  return { specs: packages, releases, withdrawn: [], hosts: new Map(nodes.map(({ id }) => [id, host()])) };
}

/** The published releases of a package that are newer than what the host has, oldest first. */
export function newerPackageReleases(
  { releases, withdrawn }: SimPackages,
  host: SimHost,
  name: string,
  nowMs: number,
): PackageRelease[] {
  return releases
    .filter((one) => one.package === name && one.publishedAtMs <= nowMs && one.version > host.installed.get(name)!)
    .filter((one) => !withdrawn.includes(one))
    .sort((a, b) => a.version - b.version);
}

/** Returns the version of a package that an instance runs, which may be older than the installed one. */
export function runningPackageVersion(host: SimHost, instanceId: string, { name, needsReboot }: PackageSpec): number {
  return (needsReboot ? host.booted : (host.loaded.get(instanceId) ?? host.booted)).get(name)!;
}

export function instancesUsingPackage(instances: Iterable<SimInstance>, { workloads }: PackageSpec): SimInstance[] {
  return [...instances].filter(({ workloadId }) => workloads.includes(workloadId));
}

/** Instances that run outdated code until they are restarted. */
export function instancesRunningOldPackages(
  { specs }: SimPackages,
  host: SimHost,
  instances: Iterable<SimInstance>,
): SimInstance[] {
  return [...instances].filter(({ id, workloadId }) =>
    specs.some(
      (spec) =>
        !spec.needsReboot &&
        spec.workloads.includes(workloadId) &&
        runningPackageVersion(host, id, spec) !== host.installed.get(spec.name),
    ),
  );
}

export function isRebootDue({ specs }: SimPackages, { booted, installed }: SimHost): boolean {
  return specs.some(({ name, needsReboot }) => needsReboot && booted.get(name) !== installed.get(name));
}

/**
 * Records the package versions that a starting process loads. Applies the defects of those versions, and clears the
 * defects of earlier ones.
 */
export function loadPackagesOnProcessStart(
  packages: SimPackages,
  instance: SimInstance,
  effects: FaultEffects,
  kernel: SimulationKernel,
): void {
  const { id, nodeId, workloadId, starts } = instance;
  const host = packages.hosts.get(nodeId)!;
  const entity = { kind: 'instance', id } as const;
  host.loaded.set(id, host.installed);
  for (const spec of packages.specs.filter(({ workloads }) => workloads.includes(workloadId))) {
    const cause = `package/${spec.name}`;
    effects.clear(entity, 'livesMs', cause);
    effects.clear(entity, 'slowdown', cause);
    const version = runningPackageVersion(host, id, spec);
    const defect = packages.releases.find((one) => one.package === spec.name && one.version === version)?.defect;
    if (defect?.kind === 'crash') effects.set(entity, 'livesMs', cause, defect.afterMs);
    if (defect?.kind === 'slow') effects.set(entity, 'slowdown', cause, defect.factor);
    if (defect?.kind === 'leak')
      kernel.after(defect.afterMs, () => {
        if (instance.starts === starts) effects.set(entity, 'leakBytesPerMs', cause, defect.bytesPerMs);
      });
  }
}
