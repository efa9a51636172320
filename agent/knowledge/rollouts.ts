import { packageVersionKey, type Rollout, type RolloutId } from '../../model/patching/rollout.ts';

/** The part of `Knowledge` that holds patch rollouts. */
export interface RolloutKnowledge {
  /** Oldest first, each with all its hosts. Only the last one can be active. */
  readonly rollouts: Map<RolloutId, Rollout>;
  /** Maps each harmful `package=version` to the rollout in which it failed. */
  readonly badVersions: Map<string, RolloutId>;
}

/** How long finished rollouts are retained, in ms. Quarterly reports need 90 days. */
const retentionMs = 90 * 24 * 3_600_000;

export function rememberRollout({ rollouts, badVersions }: RolloutKnowledge, record: Rollout): void {
  const known = rollouts.get(record.id);
  const changed = new Map(record.hosts.map((host) => [host.nodeId, host]));
  const hosts = known?.hosts.map((host) => changed.get(host.nodeId) ?? host) ?? record.hosts;
  rollouts.set(record.id, { ...record, hosts });
  // Remove package versions from the list of harmful ones in two cases. Either an operator has started a new rollout of
  // them, or a suspected version has succeeded when rolled out alone.
  if (record.suspectOf === undefined ? known === undefined : record.state === 'succeeded')
    for (const update of hosts.flatMap(({ updates }) => updates)) badVersions.delete(packageVersionKey(update));
  for (const key of record.badVersions) badVersions.set(key, record.id);
  for (const { id, state, endedAtMs } of rollouts.values()) {
    const isOld = state === 'superseded' || record.atMs - (endedAtMs ?? record.atMs) > retentionMs;
    if (id !== record.id && isOld) rollouts.delete(id);
  }
}

export function lastRollout({ rollouts }: Pick<RolloutKnowledge, 'rollouts'>): Rollout | null {
  return [...rollouts.values()].at(-1) ?? null;
}

/** The hosts that the active rollout is patching, soaking or rolling back. */
export function hostsBeingPatched(knowledge: Pick<RolloutKnowledge, 'rollouts'>): Set<string> {
  const rollout = lastRollout(knowledge);
  const hosts = rollout?.endedAtMs === null ? rollout.hosts : [];
  return new Set(
    hosts.filter(({ state }) => ['patching', 'soaking', 'rolling-back'].includes(state)).map(({ nodeId }) => nodeId),
  );
}
