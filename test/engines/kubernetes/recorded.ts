import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import type { SyncedKubeObjects } from '../../../engines/kubernetes/cluster-cache.ts';
import type { KubeCollectionName } from '../../../engines/kubernetes/collections.ts';
import { toCachedKubeObject } from '../../../engines/kubernetes/diagnosis/cached-form.ts';
import { diagnoseKubernetes } from '../../../engines/kubernetes/diagnosis/diagnose.ts';
import { DiagnosisGraph } from '../../../engines/kubernetes/diagnosis/graph.ts';
import { logExcerptOf } from '../../../engines/kubernetes/diagnosis/log-lines.ts';
import { dueLogRequests } from '../../../engines/kubernetes/diagnosis/log-requests.ts';
import type { DiagnosisSnapshot } from '../../../engines/kubernetes/diagnosis/snapshot.ts';
import { type KubernetesObject, kubeIdOf } from '../../../engines/kubernetes/objects.ts';
import type { Condition } from '../../../model/condition.ts';
import type { LogCause } from '../../../model/user-cause.ts';

/** Objects and logs recorded from a real API server. A missing collection counts as unreadable. */
export interface ClusterRecording {
  readonly nowMs: number;
  readonly objects: Partial<Record<KubeCollectionName, KubernetesObject[]>>;
  /** Log text keyed by `pod/container/previous`. */
  readonly logs: Record<string, string>;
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
