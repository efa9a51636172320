import { phrase } from '../../../model/messages/language.ts';
import { kubeCollections } from '../collections.ts';
import { correctSpellingOf } from '../conditions/advice/misspelling.ts';
import { locateFields } from '../conditions/field-paths.ts';
import { objectReferencesOf } from '../conditions/references.ts';
import { serviceRoutingResources } from '../conditions/routes.ts';
import type { KubeLabels } from '../conditions/shapes.ts';
import { declaredPodSpecOf, idOfObjectRef } from '../conditions/workloads.ts';
import { objectRefOf } from '../objects.ts';
import { valueAtPath } from '../paths.ts';
import type { PatchBound, PatchToJudge } from './changed-values.ts';

const problems = {
  selector: phrase('a selector cannot be added or removed as a whole'),
  stranger: phrase('the Service is exposed, and would send traffic to a workload of another name'),
  port: phrase('the Service is exposed, and would gain a port, or reach one that its pods do not declare'),
  backend: phrase('only the port or a misspelled name of a backend in the same namespace may change'),
};

/** True also if the Ingresses cannot be read. */
function isExposed({ ref, before, graph }: PatchToJudge): boolean {
  const { type = 'ClusterIP', externalIPs } = valueAtPath(before, ['spec']) as Record<string, unknown>;
  if (type !== 'ClusterIP' || externalIPs || !graph.snapshot.objects.isSynced('ingresses', ref.namespace)) return true;
  return serviceRoutingResources
    .flatMap((name) =>
      graph.all(name).flatMap((one) => objectReferencesOf(objectRefOf(kubeCollections[name].kind, one), one)),
    )
    .some(({ to }) => idOfObjectRef(to) === idOfObjectRef(ref));
}

const stemOf = (name: string): string => name.replace(/-(svc|service|lb|http|deploy|deployment|app|server|v\d+)$/, '');

export const selectorBound: PatchBound = (_, patch) => {
  const { ref, before, after, graph } = patch;
  const selectors = [before, after].map((one) => (valueAtPath(one, ['spec', 'selector']) ?? {}) as KubeLabels);
  if (selectors.some((one) => Object.keys(one).length === 0)) return problems.selector;
  const [was = [], is = []] = selectors.map((one) =>
    graph.selected(ref.namespace!, one).map(({ workload }) => workload),
  );
  const gainsStranger = is.some((one) => !was.includes(one) && stemOf(one.ref.name) !== stemOf(ref.name));
  return gainsStranger && isExposed(patch) ? problems.stranger : null;
};

export const servicePortBound: PatchBound = ({ at, is }, patch) => {
  const count = (object: object) => ((valueAtPath(object, ['spec', 'ports']) ?? []) as unknown[]).length;
  const declared = patch.graph
    .selected(patch.ref.namespace!, (valueAtPath(patch.after, ['spec', 'selector']) ?? {}) as KubeLabels)
    .flatMap(({ workload }) => declaredPodSpecOf(workload).spec.containers)
    .flatMap((one) =>
      ['ports.containerPort|name', 'readinessProbe.httpGet|tcpSocket.port'].flatMap((path) => locateFields(one, path)),
    );
  // A port that the pod does not mention may be that of a debugger.
  const isUndeclared = at.at(-1) === 'targetPort' && is !== undefined && !declared.some(({ value }) => value === is);
  return (isUndeclared || count(patch.after) > count(patch.before)) && isExposed(patch) ? problems.port : null;
};

export const backendPortBound: PatchBound = ({ items }, { ref }) => {
  const { namespace = ref.namespace, kind = 'Service' } = items.at(-1) ?? {};
  return namespace === ref.namespace && kind === 'Service' ? null : problems.backend;
};

export const backendNameBound: PatchBound = (change, patch) => {
  const { was, is } = change;
  const names = patch.graph.all('services', patch.ref.namespace).map(({ metadata }) => metadata.name);
  const meant = typeof was === 'string' && !names.includes(was) && correctSpellingOf(was, names);
  return meant && meant === is ? backendPortBound(change, patch) : problems.backend;
};
