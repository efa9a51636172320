import type { Collector } from '../../agent/ports.ts';
import { requestsIn } from '../../model/deadline.ts';
import { type RepeatingTask, startRepeatingTask } from '../../net/repeat.ts';
import { EngineLatency } from '../shared/engine-latency.ts';
import type { KubernetesApi } from '../shared/kube-api.ts';
import { kubeDeadline, measuredKubeApi } from '../shared/kube-latency.ts';
import { sharingReads } from '../shared/shared-reads.ts';
import { KubeClusterWatch, type KubeClusterWatchOptions } from './cluster-watch.ts';
import { namespacesToWatch } from './namespaces.ts';
import type { Pod } from './objects.ts';
import type { PullRequestTracker } from './pull-requests.ts';

export interface KubernetesCollectorOptions
  extends Pick<KubeClusterWatchOptions, 'namespaces' | 'kubelets' | 'clock' | 'timer' | 'reverts' | 'patchTargets'>,
    Partial<
      Pick<KubeClusterWatchOptions, 'statusCauses' | 'logCauses' | 'drifts' | 'secretVersions' | 'grantedNamespaces'>
    > {
  /** Reads the kubeconfig; throws if it is unusable. */
  readonly open: () => Promise<KubernetesApi>;
  readonly pullRequests: PullRequestTracker;
}

const pollEveryMs = 2_000;
const measureEveryMs = 15_000;
const diagnoseEveryMs = 10_000;
const scaleUpEveryMs = 5_000;
const customEveryMs = 60_000;

export interface KubernetesCollector extends Collector {
  /**
   * The pod that had this instance id at the last poll, or null. An instance id stays the same when a pod is replaced.
   */
  podInSlot(slot: string): Pod | null;
  /** Null until the cluster has been reached. */
  watch(): KubeClusterWatch | null;
}

/** Watches one Kubernetes cluster through its API server: inventory, changes and resource usage. */
export function kubernetesCollector({
  open,
  pullRequests,
  statusCauses = [],
  ...options
}: KubernetesCollectorOptions): KubernetesCollector {
  const latency = new EngineLatency(options.clock);
  let watch: KubeClusterWatch | null = null;
  let rounds: RepeatingTask[] = [];

  return {
    name: 'kubernetes',
    latencyMs: () => latency.ms,
    podInSlot: (slot) => watch?.podInSlot(slot) ?? null,
    watch: () => watch,
    start(emit, report) {
      const own: RepeatingTask[] = [];
      rounds = own;
      const every = (intervalMs: number, work: () => Promise<void>) =>
        own.push(
          startRepeatingTask({ ...options, intervalMs }, () => work().catch((error: Error) => report(error.message))),
        );
      // Retry until connected: the kubeconfig may appear later.
      every(pollEveryMs, async () => {
        const api = measuredKubeApi(await open(), latency);
        const namespaces = await namespacesToWatch(api, options.namespaces, kubeDeadline(api, 10_000, requestsIn.read));
        if (rounds !== own) return;
        own[0]!.end();
        const opened = new KubeClusterWatch({
          ...options,
          api,
          emit,
          history: options.reverts.history,
          statusCauses,
          namespaces,
          isNarrowed: namespaces !== options.namespaces,
          pullRequests: () => pullRequests.all(),
        });
        watch = opened;
        every(pollEveryMs, () => opened.poll());
        every(measureEveryMs, () => opened.measure());
        every(diagnoseEveryMs, () => opened.diagnose());
        every(scaleUpEveryMs, () => opened.readScaleUps());
        every(customEveryMs, () => opened.readCustomResources());
        every(measureEveryMs, () => pullRequests.follow(api));
        every(measureEveryMs, () => options.reverts.reconcilers.follow(api));
        every(measureEveryMs, async () => options.drifts?.follow(api));
      });
    },
    stop() {
      for (const round of rounds) round.end();
      watch?.end();
      rounds = [];
      watch = null;
    },
    readFacts: sharingReads((request, done) => {
      void (watch?.readFacts(request) ?? Promise.reject(new Error('the cluster has not been reached yet'))).then(
        (snapshot) => done({ ok: true, observations: [snapshot] }),
        ({ message }: Error) => done({ ok: false, code: 'KUBERNETES_UNREACHABLE', message }),
      );
    }),
  };
}
