import { phrase } from '../../../model/messages/language.ts';
import type { AgentPaths } from '../../../model/refusals/host-control.ts';
import { containerImageBaseName, programsInCommand } from '../../shared/instance-profile.ts';
import type { KubernetesApi } from '../../shared/kube-api.ts';
import { assertConfined, assertKnownHosts, refusedStep } from '../../shared/written/refused-step.ts';
import { kubeCollectionPath } from '../collections.ts';
import type { DiagnosisGraph } from '../conditions/graph.ts';
import { declaredPodSpecOf } from '../conditions/workloads.ts';
import { readOwnNamespace } from '../own-namespace.ts';
import { systemNamespace } from '../patch/allowed-fields.ts';
import { type PodContainer, type PodSpec, podHostAccessOf } from '../pod-setup.ts';

/** What the checks of a written step read with. */
export interface KubeStepAccess {
  readonly api: KubernetesApi;
  readonly signal: AbortSignal;
  readonly graph: DiagnosisGraph;
  readonly agentPaths?: AgentPaths | undefined;
}

const problems = {
  namespace: phrase('{0} is a system namespace or that of the agent. A person must repair what runs there'),
  container: phrase('{0} has no such container. Name one of these: {1}'),
};

export const allContainersOf = (spec: PodSpec): PodContainer[] => [...spec.containers, ...(spec.initContainers ?? [])];

export function containerNamed(spec: PodSpec, name: string | undefined, owner: string): PodContainer {
  const all = allContainersOf(spec);
  const found = all.find((one) => one.name === name);
  if (found) return found;
  throw refusedStep('WRITTEN_INVALID', problems.container, owner, all.map((one) => one.name).join(', '));
}

/**
 * @param id `NAMESPACE/NAME`
 * @param target an init container counts only if the step is for it, since the others have ended
 */
export function assertPodConfined(
  { agentPaths }: KubeStepAccess,
  id: string,
  spec: PodSpec,
  target?: PodContainer,
): void {
  const [namespace = ''] = id.split('/');
  if (namespace === readOwnNamespace() || systemNamespace.test(namespace))
    throw refusedStep('WRITTEN_NOT_CONFINED', problems.namespace, namespace);
  const containers = allContainersOf(spec).filter(
    (one) => spec.containers.includes(one) || one.restartPolicy === 'Always' || one === target,
  );
  const programs = containers.flatMap(({ image = '', command = [], args = [] }) => [
    containerImageBaseName(image),
    ...programsInCommand([...command, ...args]),
  ]);
  assertConfined(id, { ...podHostAccessOf({ ...spec, containers }), programs }, agentPaths);
}

/** The application is the namespace, and the Services that the agent watches. */
export function assertHostsOfNamespace({ api, signal, graph }: KubeStepAccess, namespace: string, text: string) {
  const pods = graph.all('pods', namespace).map(({ metadata }) => metadata);
  const members = pods.flatMap(({ name, labels }) =>
    labels?.['statefulset.kubernetes.io/pod-name'] ? `${name}.` : [],
  );
  const services = graph.all('services').flatMap(({ metadata: { name, namespace: own } }) => {
    const qualified = ['', '.svc', '.svc.cluster.local'].map((domain) => `${name}.${own}${domain}`);
    if (own !== namespace) return qualified;
    return ['', ...members].flatMap((member) => [name, ...qualified].map((host) => member + host));
  });
  const specs = graph.workloadsIn(namespace).map((one) => JSON.stringify(declaredPodSpecOf(one).spec));
  return assertKnownHosts(text, [...services, ...pods.map(({ name }) => name), ...specs], async () => {
    const list = await api.request({ path: kubeCollectionPath('configmaps', namespace), signal });
    return (list as { items: { data?: Record<string, string> }[] }).items.flatMap(({ data = {} }) =>
      Object.values(data),
    );
  });
}
