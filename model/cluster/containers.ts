export interface Limits {
  readonly cpuLimitCores: number | null;
  readonly memoryLimitBytes: number | null;
}

/** A container in a workload's template. A sidecar that is injected into the pods is not declared. */
export interface DeclaredContainer extends Limits {
  readonly name: string;
  /** An init container or a native sidecar. */
  readonly isInit?: true;
}

/** A container that runs for as long as its pod does. */
export interface InstanceContainer extends Limits {
  readonly name: string;
  readonly startedAtMs: number | null;
}

type Member = Limits & { readonly containers?: readonly InstanceContainer[] };

interface Cluster {
  readonly workloads: ReadonlyMap<string, { readonly containers?: readonly DeclaredContainer[] }>;
  readonly instancesOfWorkload: ReadonlyMap<string, readonly Member[]>;
}

export function containerOf(instance: Member | undefined, name: string | null): InstanceContainer | undefined {
  return instance?.containers?.find((container) => container.name === name);
}

/** The limits of a pod. It has none if any of its containers has none. */
export function totalLimitsOf(containers: readonly Limits[]): Limits {
  const total = (key: keyof Limits) => {
    const limits = containers.flatMap((container) => container[key] ?? []);
    return limits.length < Math.max(1, containers.length) ? null : limits.reduce((sum, limit) => sum + limit);
  };
  return { cpuLimitCores: total('cpuLimitCores'), memoryLimitBytes: total('memoryLimitBytes') };
}

/** The template's first container; undefined if there is no other, so that it needs no name. */
export function mainContainerOf(id: string, { workloads, instancesOfWorkload }: Cluster): string | undefined {
  const [first, second] = workloads.get(id)?.containers ?? [];
  return second || instancesOfWorkload.get(id)?.some(({ containers }) => containers) ? first?.name : undefined;
}

/** The container of this name. Without a name, the only one that is no init container. */
export function findDeclaredContainer(
  containers: readonly DeclaredContainer[] | undefined,
  name: string | undefined,
): DeclaredContainer | undefined {
  const found = containers?.filter((container) => (name === undefined ? !container.isInit : container.name === name));
  return found?.length === 1 ? found[0] : undefined;
}

/** A container's limits in each instance of a workload, which a rollout or a LimitRange may set apart from the template. */
export function runningLimitsOf(id: string, cluster: Cluster, name: string | undefined): readonly Limits[] {
  const members = cluster.instancesOfWorkload.get(id) ?? [];
  const template = cluster.workloads.get(id)?.containers;
  const declared = findDeclaredContainer(template, name);
  const wanted = name ?? declared?.name;
  if (wanted === undefined) return members;
  return members.flatMap(
    (member) => containerOf(member, wanted) ?? (wanted === template?.[0]?.name ? member : (declared ?? [])),
  );
}
