import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import type { KnownObjects } from '../../../engines/kubernetes/cluster.ts';
import type { CollectionName } from '../../../engines/kubernetes/collections.ts';
import { diagnose } from '../../../engines/kubernetes/diagnosis/diagnose.ts';
import { Graph } from '../../../engines/kubernetes/diagnosis/graph.ts';
import { kept } from '../../../engines/kubernetes/diagnosis/kept.ts';
import { excerptOf } from '../../../engines/kubernetes/diagnosis/log-lines.ts';
import { logRequests } from '../../../engines/kubernetes/diagnosis/log-requests.ts';
import type { Snapshot } from '../../../engines/kubernetes/diagnosis/snapshot.ts';
import { idOf, type KubernetesObject } from '../../../engines/kubernetes/objects.ts';
import type { Condition } from '../../../model/condition.ts';
import type { LogCause } from '../../../model/user-cause.ts';

/** Objects and logs as a real API server returned them. A collection that is absent cannot be read. */
export interface Recording {
  readonly nowMs: number;
  readonly objects: Partial<Record<CollectionName, KubernetesObject[]>>;
  /** By `pod/container/previous`. */
  readonly logs: Record<string, string>;
}

export const recording = (name: string): Recording =>
  JSON.parse(gunzipSync(readFileSync(join(import.meta.dirname, `${name}.json.gz`))).toString());

export function conditionsIn(
  { nowMs, objects: given, logs }: Recording,
  more: Partial<Snapshot> = {},
  logCauses: readonly LogCause[] = [],
): Condition[] {
  const byId = (name: string, all: KubernetesObject[]) =>
    new Map(all.map((one) => [idOf(one), kept(name as never, one)]));
  const held = new Map(Object.entries(given).map(([name, all]) => [name, byId(name, all)]));
  const objects = {
    all: (name) => [...(held.get(name)?.values() ?? [])],
    get: (name, id) => held.get(name)?.get(id),
    knows: (name) => held.has(name),
  } as KnownObjects;
  const snapshot = { objects, nowMs, custom: [], statusCauses: [], logsOf: () => [], changesOf: () => [], ...more };
  const excerpts = logRequests(new Graph(snapshot)).map((one) =>
    excerptOf(one, logs[`${one.pod}/${one.container}/${one.previous}`] ?? '', nowMs, logCauses),
  );
  const byOwner = Map.groupBy(excerpts, ({ owner }) => owner);
  return diagnose(new Graph({ ...snapshot, logsOf: (owner) => byOwner.get(owner) ?? [] }));
}
