import type { Profile } from '../../config/profile.ts';
import { recognize } from '../../config/profile-recognition.ts';
import { idNamed } from '../../model/cluster/entity-alias.ts';
import type { TopologyEdge } from '../../model/cluster/topology-edge.ts';
import type { InventoryPart } from '../../model/inventory.ts';
import type { InstanceWithNetworkProfile } from './match-members.ts';

/** The configuration's `dependencies`: for a workload, those that it needs, all by any of their names. */
export type DeclaredDependencies = Readonly<Record<string, readonly string[]>>;

/** The declared dependencies whose two names mean one workload each in these parts. */
export function declaredEdges(declared: DeclaredDependencies, parts: readonly InventoryPart[]): TopologyEdge[] {
  return Object.entries(declared).flatMap(([name, needed]) =>
    needed.flatMap((other): TopologyEdge | [] => {
      const [from, to] = [name, other].map((written) => idNamed(parts, 'workload', written));
      if (from === undefined || to === undefined || from === to) return [];
      const kind = 'workload';
      return { kind: 'depends-on', from: { kind, id: from }, to: { kind, id: to }, source: 'configuration' };
    }),
  );
}

const wordsOf = (names: readonly string[]): string[] =>
  names
    .flatMap((name) => name.toLowerCase().match(/[a-z]{4,}/g) ?? [])
    .filter((word) => word !== 'prometheus' && word !== 'exporter');

/**
 * Marks the edge from each exporter to the one dependency that it is named after: `mysqld_exporter` watches what runs or
 * is called `mysql`. Failing that, the exporter of a server watches its one dependency that is no other known server.
 * An edge alone is too little, since Celery's exporter connects to Redis and reports on the workers.
 */
export function exporterEdges(
  edges: readonly TopologyEdge[],
  instances: readonly InstanceWithNetworkProfile[],
  profiles: readonly Profile[] = [],
): TopologyEdge[] {
  const isExporter = (program: string) => program.includes('exporter') && /[-_]exporter\b/.test(program);
  const cluesOf = new Map<string, InstanceWithNetworkProfile['profile']>();
  for (const { instance, profile } of instances) cluesOf.set(instance.workloadId, profile);
  const isOfExporter = (id: string) => isExporter(id) || isExporter(cluesOf.get(id)?.programs[0] ?? '');
  const servers = profiles.filter(({ embedded, exporter }) => exporter !== undefined && !embedded);
  const serversIn = (id: string) => recognize(servers, cluesOf.get(id) ?? {}).map(({ name }) => name);
  const calls = edges.filter(
    ({ from, to }) => from.kind === 'workload' && to.kind === 'workload' && isOfExporter(from.id),
  );
  return [...Map.groupBy(calls, ({ from }) => from.id)].flatMap(([id, own]) => {
    // The first program is the main image; an exporter that is only a sidecar already belongs to its workload.
    const [image = '', executable = ''] = cluesOf.get(id)?.programs ?? [];
    const subjects = wordsOf([image, executable].filter(isExporter));
    const isSubject = (names: readonly string[]) =>
      wordsOf(names).some((word) => subjects.some((subject) => word.startsWith(subject) || subject.startsWith(word)));
    const named = own.filter(({ to }) =>
      isSubject([...(cluesOf.get(to.id)?.programs ?? []), ...serversIn(to.id), to.id.replace(/^.*[-/]/, '')]),
    );
    const mayGuess = named.length === 0 && isSubject(servers.map(({ name }) => name));
    const found = mayGuess ? own.filter(({ to }) => serversIn(to.id).length === 0) : named;
    const isSole = new Set(found.map(({ to }) => to.id)).size === 1;
    return isSole ? found.map((edge) => ({ ...edge, exportsMetrics: true as const })) : [];
  });
}
