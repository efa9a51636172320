import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import type { SyncedKubeObjects } from '../../../engines/kubernetes/cluster-cache.ts';
import type { KubeCollectionName } from '../../../engines/kubernetes/collections.ts';
import { toCachedKubeObject } from '../../../engines/kubernetes/conditions/cached-form.ts';
import { diagnoseKubernetes } from '../../../engines/kubernetes/conditions/diagnose.ts';
import { DiagnosisGraph } from '../../../engines/kubernetes/conditions/graph.ts';
import { logExcerptOf } from '../../../engines/kubernetes/conditions/log-lines.ts';
import { dueLogRequests } from '../../../engines/kubernetes/conditions/log-requests.ts';
import type { DiagnosisSnapshot } from '../../../engines/kubernetes/conditions/snapshot.ts';
import type { KubeNode, Pod } from '../../../engines/kubernetes/objects.ts';
import { type KubernetesObject, kubeIdOf } from '../../../engines/kubernetes/objects.ts';
import { KubeUsageReader } from '../../../engines/kubernetes/usage.ts';
import { KubeApiError } from '../../../engines/shared/kube-api.ts';
import type { Condition } from '../../../model/conditions/condition.ts';
import type { LogCause } from '../../../model/conditions/user-cause.ts';

/** Objects and logs recorded from a real API server. A missing collection counts as unreadable. */
export interface ClusterRecording {
  readonly nowMs: number;
  readonly objects: Partial<Record<KubeCollectionName, KubernetesObject[]>>;
  /** Log text keyed by `pod/container/previous`. */
  readonly logs: Record<string, string>;
  /** The kubelet's statistics of every 15 s. */
  readonly summaries?: readonly object[];
  readonly cadvisor?: readonly string[];
}

export const loadRecording = (name: string): ClusterRecording =>
  JSON.parse(gunzipSync(readFileSync(join(import.meta.dirname, `${name}.json.gz`))).toString());

export const diagnoseRecording = (...given: Parameters<typeof snapshotOfRecording>): Condition[] =>
  diagnoseKubernetes(new DiagnosisGraph(snapshotOfRecording(...given)));

export function snapshotOfRecording(
  { nowMs, objects: given, logs }: ClusterRecording,
  more: Partial<DiagnosisSnapshot> = {},
  logCauses: readonly LogCause[] = [],
): DiagnosisSnapshot {
  const byId = (name: string, all: KubernetesObject[]) =>
    new Map(all.map((one) => [kubeIdOf(one), toCachedKubeObject(name as never, one)]));
  const held = new Map(Object.entries(given).map(([name, all]) => [name, byId(name, all)]));
  const objects = {
    all: (name) => [...(held.get(name)?.values() ?? [])],
    get: (name, id) => held.get(name)?.get(id),
    isSynced: (name) => held.has(name),
  } as SyncedKubeObjects;
  const snapshot = { objects, nowMs, custom: [], statusCauses: [], logsOf: () => [], changesOf: () => [], ...more };
  const excerpts = dueLogRequests(new DiagnosisGraph(snapshot)).map((one) =>
    logExcerptOf(one, logs[`${one.pod}/${one.container}/${one.previous}`] ?? '', nowMs, logCauses),
  );
  const byOwner = Map.groupBy(excerpts, ({ owner }) => owner);
  return { ...snapshot, logsOf: (owner) => byOwner.get(owner) ?? [] };
}

export function withSteadyLog(base: ClusterRecording, app: string, line: string): ClusterRecording {
  const text = [150, 120, 90, 60, 30, 0]
    .map((agoS) => `${new Date(base.nowMs - 1_000 * agoS).toISOString()} ${line}`)
    .join('\n');
  const pod = base.objects.pods?.find(({ metadata }) => metadata.labels?.app === app);
  const key = `${pod?.metadata.name}/app`;
  return { ...base, logs: { ...base.logs, [`${key}/false`]: text, [`${key}/true`]: text } };
}

export async function measuredCpuOf(recorded: ClusterRecording, kubelets: 'proxy' | 'direct') {
  const {
    summaries = [],
    cadvisor = [],
    objects: { pods = [] },
  } = recorded;
  let round = 0;
  const api = {
    at: (): unknown => api,
    text: async () => cadvisor[round],
    request: async ({ path }: { path: string }) =>
      path.endsWith('summary') ? summaries[round] : Promise.reject(Object.create(KubeApiError.prototype)),
  };
  const reader = new KubeUsageReader({ api: api as never, namespaces: [], kubelets });
  const nodes = (recorded.objects.nodes as KubeNode[]).filter(({ metadata }) => metadata.name === 'node-1');
  const members = pods.map((pod) => ({ id: pod.metadata.name, pod }));
  for (; round < summaries.length; round++)
    await reader.read(nodes, members as never, recorded.nowMs - 15_000 * (summaries.length - round));
  return { cpuPressureOf: (pod: Pod, name: string) => reader.cpuLimits.pressureOf(pod, name) };
}
