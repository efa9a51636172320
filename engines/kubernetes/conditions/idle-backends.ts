import { locateFields } from './field-paths.ts';
import type { DiagnosisGraph } from './graph.ts';
import type { ObjectReference } from './references.ts';
import { serviceBackendsOf } from './services.ts';
import type { CachedKubeObject, DiagnosedService } from './shapes.ts';
import { desiredPodCountOf, isPodReady } from './workloads.ts';

/** Whether a route's backend is meant to get no traffic: a canary of weight 0, or a preview between releases. */
export function isIdleBackend(
  graph: DiagnosisGraph,
  route: CachedKubeObject,
  { to, pointer }: ObjectReference,
): boolean {
  if (to.kind !== 'Service') return false;
  const annotations = Object.entries(route.metadata.annotations ?? {});
  // The prefix of ingress-nginx's annotations is configurable.
  const setting = (name: string) => annotations.find(([key]) => key.endsWith(`/${name}`))?.[1];
  if (setting('canary') === 'true')
    return Number(setting('canary-weight') ?? 0) === 0 && !setting('canary-by-header') && !setting('canary-by-cookie');
  const backend = locateFields(route, 'spec.rules.backendRefs.name').find((one) => one.pointer === pointer);
  if (backend !== undefined) return backend.parent.weight === 0;
  const stem = /^(.+)-(preview|standby)$/.exec(to.name)?.[1];
  if (stem === undefined) return false;
  const backendsOf = (name: string) => {
    const service = graph.find<DiagnosedService>({ ...to, name });
    return service ? serviceBackendsOf(graph, service) : [];
  };
  const own = backendsOf(to.name);
  if (own.length === 0 || own.some(({ workload }) => desiredPodCountOf(workload) > 0)) return false;
  // A name alone proves nothing: `link-preview` may be a service of its own. A preview runs the same program.
  const programs = (all: typeof own) =>
    all
      .flatMap(({ workload }) => locateFields(workload, 'object|children.declared.spec.containers.image'))
      .map(({ value }) => String(value).replace(/[:@][^/]*$/, ''));
  const live = ['', '-active', '-stable', '-primary']
    .flatMap((suffix) => backendsOf(stem + suffix))
    .filter(({ pods }) => pods.some(isPodReady));
  return programs(own).every((one) => programs(live).includes(one));
}
