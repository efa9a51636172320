import { type Rollout, type RolloutId, versionKey } from '../../model/rollout.ts';

/** What is known of patch rollouts. */
export interface Rollouts {
  /** Oldest first, each with all its hosts. Only the last one can be active. */
  readonly rollouts: Map<RolloutId, Rollout>;
  /** The rollout in which a `package=version` did harm. */
  readonly badVersions: Map<string, RolloutId>;
}

/** Long enough for the reports of a quarter. */
const keptMs = 90 * 24 * 3_600_000;

export function rememberRollout({ rollouts, badVersions }: Rollouts, record: Rollout): void {
  const known = rollouts.get(record.id);
  const changed = new Map(record.hosts.map((host) => [host.nodeId, host]));
  const hosts = known?.hosts.map((host) => changed.get(host.nodeId) ?? host) ?? record.hosts;
  rollouts.set(record.id, { ...record, hosts });
  // A bad version is cleared by an operator's retry, and a suspect by succeeding alone.
  if (record.suspectOf === undefined ? known === undefined : record.state === 'succeeded')
    for (const update of hosts.flatMap(({ updates }) => updates)) badVersions.delete(versionKey(update));
  for (const key of record.badVersions) badVersions.set(key, record.id);
  for (const { id, state, endedAtMs } of rollouts.values()) {
    const isOld = state === 'superseded' || record.atMs - (endedAtMs ?? record.atMs) > keptMs;
    if (id !== record.id && isOld) rollouts.delete(id);
  }
}

export function lastRollout({ rollouts }: Pick<Rollouts, 'rollouts'>): Rollout | null {
  return [...rollouts.values()].at(-1) ?? null;
}
