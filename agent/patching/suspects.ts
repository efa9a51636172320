import { packageVersionKey, type RolloutId } from '../../model/patching/rollout.ts';
import type { PatchingContext } from './state.ts';

/** A package update that was rolled back together with others, and so may be harmless itself. */
export interface RetryableRolledBackUpdate {
  readonly versions: ReadonlySet<string>;
  readonly harmedIn: RolloutId;
  /**
   * The host on which the batch caused harm. The retry starts there, because other hosts may not run the affected
   * software.
   */
  readonly canary: string;
}

/**
 * Package updates that were rolled back together and may be retried one at a time to find the culprit, most urgent
 * first. This is allowed only if just one host was harmed, and it was restored. The last remaining update is taken to
 * be the culprit and stays blocked.
 */
export function retryableRolledBackUpdates({
  agent: { knowledge },
  inventory,
}: PatchingContext): RetryableRolledBackUpdate[] {
  const { badVersions, rollouts } = knowledge;
  const pending = (inventory.hostPackages ?? []).flatMap(({ updates }) => updates);
  const blocked = pending
    .filter((one) => badVersions.has(packageVersionKey(one)))
    .sort((a, b) => b.priority - a.priority);
  return [...Map.groupBy(blocked, ({ sourcePackage }) => sourcePackage).values()].flatMap((siblings) => {
    const versions = new Set(siblings.map(packageVersionKey));
    const [id, ...moreIds] = new Set([...versions].map((key) => badVersions.get(key)!));
    const rollout = rollouts.get(id!);
    if (moreIds.length > 0 || rollout?.state !== 'rolled-back' || rollout.suspectOf !== undefined) return [];
    const [canary, ...moreHosts] = rollout.hosts.filter(({ state }) => state === 'rolled-back');
    const isAnotherBlocked = rollout.badVersions.some((key) => !versions.has(key) && badVersions.has(key));
    if (canary === undefined || moreHosts.length > 0 || !isAnotherBlocked) return [];
    return { versions, harmedIn: rollout.id, canary: canary.nodeId };
  });
}
