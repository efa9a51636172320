import type { ContainerSubject, EngineQuerySubject } from '../../agent/integration.ts';
import type { CommandRun, ContainerCommand } from '../../model/investigation/container-command.ts';
import { type ContainerLog, type Inspection, searchedLinesMax } from '../../model/investigation/inspection.ts';
import { withoutSecrets } from '../../model/secrets/secret-patterns.ts';
import type { KubernetesApi } from '../shared/kube-api.ts';
import { connectToKubernetes, type KubeClusterAccess } from '../shared/kube-connect.ts';
import { runInContainer } from '../shared/run-in-container.ts';
import { kubeCollectionPath, withKubeSelectorQuery } from './collections.ts';
import { containerStatusesOf } from './conditions/availability.ts';
import { rolloutBlockingFields } from './conditions/workloads.ts';
import { processesOfPod } from './exec-stream.ts';
import { isConditionTrue, type KubeEvent, type Pod } from './objects.ts';
import { kubeEventLines } from './reading/object-lines.ts';
import { workloadControllerResources } from './workloads.ts';

const linesMax = 20;
const listedMax = 500;

/** Namespace and name of the object behind an entity. */
function objectOf({ kind, id, name }: EngineQuerySubject): [namespace: string | null, name: string] {
  const parts = id.split('/');
  if (kind === 'resource') return [parts.length > 2 ? parts[1]! : null, parts.at(-1)!];
  return kind === 'node' ? [null, id] : [parts[0]!, kind === 'instance' ? name : parts[1]!];
}

/** What controllers append to a workload's name for its ReplicaSets, Jobs and pods. */
const generatedSuffix = /^(-[b-df-hj-np-tv-z2-9]{6,10}|-\d{1,10})?(-[b-df-hj-np-tv-z2-9]{5})?$/;
const isPartOf = (owner: string, name: string) =>
  name.startsWith(owner) && generatedSuffix.test(name.slice(owner.length));

async function list<Item>(api: KubernetesApi, path: string, selector: string, signal: AbortSignal): Promise<Item[]> {
  return (
    (await api.request({ path: `${withKubeSelectorQuery(path, selector)}&limit=${listedMax}`, signal })) as {
      items: Item[];
    }
  ).items;
}

/**
 * An object's events and, for a workload or Job, the warnings of its ReplicaSets and pods. The server retains events
 * for an hour. Warnings come last, so that they survive truncation to the newest lines.
 */
export async function recentKubeEvents(
  access: KubeClusterAccess,
  subject: EngineQuerySubject,
  signal: AbortSignal,
): Promise<string[]> {
  const api = await connectToKubernetes(access);
  const [namespace, name] = objectOf(subject);
  const [lines, holds] = await Promise.all([
    eventLinesOf(api, { namespace, name }, subject.kind === 'workload' || subject.kind === 'job', signal),
    subject.kind === 'workload' ? rolloutBlockLines(api, namespace, name, signal) : [],
  ]);
  return [...lines, ...holds];
}

export async function eventLinesOf(
  api: KubernetesApi,
  { kind, namespace, name }: { readonly kind?: string; readonly namespace: string | null; readonly name: string },
  hasParts: boolean,
  signal: AbortSignal,
): Promise<string[]> {
  const path = kubeCollectionPath('events', namespace);
  const [own, warnings] = await Promise.all([
    list<KubeEvent>(api, path, `involvedObject.name=${name}${kind ? `,involvedObject.kind=${kind}` : ''}`, signal),
    hasParts ? list<KubeEvent>(api, path, `type=Warning,involvedObject.name!=${name}`, signal) : [],
  ]);
  const all = [...own, ...warnings.filter(({ involvedObject }) => isPartOf(name, involvedObject.name))];
  return [false, true].flatMap((isWarning) =>
    kubeEventLines(
      all.filter(({ type }) => (type === 'Warning') === isWarning),
      name,
    ).slice(-linesMax),
  );
}

/** Lists the spec fields that pause or partition a workload's rollout. Kubernetes emits no event for these. */
async function rolloutBlockLines(
  api: KubernetesApi,
  namespace: string | null,
  name: string,
  signal: AbortSignal,
): Promise<string[]> {
  const objects = await Promise.all(
    workloadControllerResources.map((kind) =>
      api.request({ path: kubeCollectionPath(kind, namespace, name), signal }).catch(() => null),
    ),
  );
  return objects.flatMap(rolloutBlockingFields).map(({ path, value }) => `${name} ${path}: ${value}`);
}

/**
 * The log tail of each container that has run, failing ones last. A restarted container also gets its previous run and
 * termination message.
 */
export async function recentPodLogs(
  access: KubeClusterAccess,
  subject: EngineQuerySubject,
  signal: AbortSignal,
): Promise<string[]> {
  const api = await connectToKubernetes(access);
  const path = kubeCollectionPath('pods', ...objectOf(subject));
  const pod = (await api.request({ path, signal })) as Pod;
  const linesOf = async (name: string, previous: boolean) => {
    const query = `container=${name}&previous=${previous}&tailLines=${linesMax}&limitBytes=65536`;
    const text = await api.text({ path: `${path}/log?${query}`, signal });
    return withoutSecrets(text)
      .split('\n')
      .flatMap((line) => (line === '' ? [] : `${name}${previous ? ' (previous)' : ''}: ${line}`));
  };
  const written = containerStatusesOf(pod)
    .filter(({ containerID }) => containerID !== undefined)
    .sort((a, b) => Number(b.ready) - Number(a.ready))
    .map(async ({ name, state, lastState }) => {
      const hasRestarted =
        state?.running !== undefined &&
        lastState?.terminated !== undefined &&
        !isConditionTrue(pod.status.conditions, 'Ready');
      const left = (state?.terminated ?? lastState?.terminated)?.message;
      return [
        // The kubelet may have removed the log of the previous run already.
        ...(hasRestarted ? await linesOf(name, true).catch(() => []) : []),
        ...(await linesOf(name, false)),
        ...(left ? [`${name} (terminationMessage): ${withoutSecrets(left.trim())}`] : []),
      ];
    });
  return (await Promise.all(written)).flat();
}

const searchedBytesMax = 8 * 2 ** 20;

/** The logs of a pod's containers since a time, each with its previous run. */
export async function podLogsSince(
  access: KubeClusterAccess,
  subject: EngineQuerySubject,
  fromMs: number,
  signal: AbortSignal,
): Promise<Inspection<ContainerLog>> {
  const api = await connectToKubernetes(access);
  const path = kubeCollectionPath('pods', ...objectOf(subject));
  const pod = (await api.request({ path, signal })) as Pod;
  const { creationTimestamp = '' } = pod.metadata;
  const gaps =
    Date.parse(creationTimestamp) > fromMs ? [`any pod before ${subject.name}, created ${creationTimestamp}`] : [];
  const bounds = `timestamps=true&sinceTime=${new Date(fromMs).toISOString()}&tailLines=${searchedLinesMax}&limitBytes=${searchedBytesMax}`;
  const found: ContainerLog[] = [];
  for (const { name, state, lastState, restartCount } of containerStatusesOf(pod)) {
    if (restartCount > 1) gaps.push(`older runs of ${name}, which the node does not keep`);
    // While a container waits to restart, its current log is that of the previous run.
    const runs = lastState?.terminated === undefined ? [false] : state?.waiting ? [true] : [true, false];
    for (const previous of runs) {
      const container = previous ? `${name}, previous run` : name;
      try {
        const text = await api.text({ path: `${path}/log?container=${name}&previous=${previous}&${bounds}`, signal });
        // The kubelet reports a log that it has removed with the status 200.
        if (/^\D/.test(text)) throw new Error(text);
        if (Buffer.byteLength(text) >= searchedBytesMax)
          gaps.push(`the newest lines of ${container}; ask for fewer minutes`);
        found.push({ container, lines: text.split(/\r?\n/).filter(Boolean) });
      } catch (error) {
        gaps.push(`${container}: ${(error as Error).message}`);
      }
    }
  }
  return { found, gaps };
}

export async function execInPod(
  access: KubeClusterAccess,
  subject: ContainerSubject,
  command: ContainerCommand,
  signal: AbortSignal,
): Promise<CommandRun> {
  const api = await connectToKubernetes(access);
  const podPath = kubeCollectionPath('pods', ...objectOf(subject));
  return runInContainer(processesOfPod(api, podPath, subject.container ?? ''), command, signal);
}
