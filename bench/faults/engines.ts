import { ComposeControls } from './compose/controls.ts';
import { automateCompose } from './compose/plain.ts';
import { type ComposeEvidence, recordCompose } from './compose/record.ts';
import { serveCompose } from './compose/serve.ts';
import { slowDownDocker } from './compose/slow.ts';
import { summarizeCompose } from './compose/summarize.ts';
import type { Engine } from './engine.ts';
import { KubernetesControls } from './kubernetes/controls.ts';
import { type KubernetesEvidence, workloadOfPod } from './kubernetes/evidence.ts';
import { clusterEnvironment, prometheusServiceUrl } from './kubernetes/example.ts';
import { kubeconfigIn, liveKubeconfig, replayKubeconfig } from './kubernetes/kubeconfig.ts';
import { automateKubernetes } from './kubernetes/plain.ts';
import { recordKubernetes } from './kubernetes/record.ts';
import { serveKubernetes } from './kubernetes/serve.ts';
import { slowDownKubernetes } from './kubernetes/slow.ts';
import { summarizeKubernetes } from './kubernetes/summarize.ts';
import type { Stack } from './stack.ts';
import type { StackCopy } from './stack-copy.ts';

const compose: Engine<ComposeEvidence> = {
  prometheusUrl: async ({ ports }, { prometheusPort }) => `http://127.0.0.1:${ports[prometheusPort]}`,
  controls: (copy) => new ComposeControls(copy),
  automatePlainly: automateCompose,
  record: recordCompose,
  serve: serveCompose,
  summarize: summarizeCompose,
  replaySource: (cluster) => ['--compose', cluster],
  liveSource: async ({ cluster }) => ['--compose', cluster],
  operatorAccess: async ({ cluster }) => ({
    variables: { COMPOSE_PROJECT_NAME: cluster },
    whereabouts: `The application is the Docker Compose project ${cluster}, and its files are in your working directory.`,
  }),
  slowDown: (_, agentFolder, delays) => slowDownDocker(agentFolder, delays),
  serviceOf: (cluster, id) => new RegExp(`${cluster}-(.+?)(-\\d+)?$`).exec(id)?.[1] ?? id,
};

const kubernetes: Engine<KubernetesEvidence> = {
  environment: clusterEnvironment,
  prometheusUrl: prometheusServiceUrl,
  controls: (copy) => new KubernetesControls(copy),
  automatePlainly: automateKubernetes,
  record: recordKubernetes,
  serve: serveKubernetes,
  summarize: summarizeKubernetes,
  // Without `--cluster`, `init` would write a random id, and no two replays would be the same.
  replaySource: (cluster, folder) => ['--kubeconfig', replayKubeconfig(cluster, folder), '--cluster', 'my-cluster'],
  liveSource: async (copy) => ['--kubeconfig', await liveKubeconfig(copy)],
  operatorAccess: async (copy) => ({
    variables: { PATH: clusterEnvironment().PATH ?? '', KUBECONFIG: await liveKubeconfig(copy) },
    whereabouts: `The application runs in the Kubernetes namespace ${copy.cluster}, for which kubectl is set up.`,
  }),
  slowDown: ({ folder }, _, delays) => slowDownKubernetes(kubeconfigIn(folder), delays),
  serviceOf: (cluster, id) => (id.includes(`${cluster}/`) ? workloadOfPod(id.replace(/.*\//, '')) : id),
};

export const engines: Readonly<Record<Stack['engine'], Engine>> = { compose, kubernetes };

/** Null if the stack has no Prometheus server. Call it once the stack is up. */
export const prometheusUrlOf = async (copy: StackCopy, stack: Stack): Promise<string | null> =>
  stack.lacksPrometheus ? null : engines[stack.engine].prometheusUrl(copy, stack);

export const initArguments = (
  source: readonly string[],
  prometheusUrl: string | null,
  folder: string,
  policy = 'ask',
): string[] => [
  ...['init', folder, '--discover', '--policy', policy, '--no-input'],
  ...(prometheusUrl === null ? [] : ['--prometheus', prometheusUrl]),
  ...source,
];

export const modelArguments = (llm: string | undefined, model: string | undefined): string[] => [
  ...(llm ? ['--llm', llm] : []),
  ...(model ? ['--model', model] : []),
];
