import { type RolloutId, versionKey } from '../../model/rollout.ts';
import type { PatchStep } from './state.ts';

/** The pending versions of one source package that were rolled back together with others, so that it may be innocent. */
export interface Suspect {
  readonly versions: ReadonlySet<string>;
  readonly harmedIn: RolloutId;
  /** The host that showed the harm. Another one may not run what the update breaks. */
  readonly canary: string;
}

/**
 * Those that may be tried alone, the most pressing first. A retry may repeat the harm, so it is made only where one host
 * showed it and was restored. The last of a batch whose others all proved innocent is the culprit, and stays blocked.
 */
export function suspectsOf({ agent: { knowledge }, inventory }: PatchStep): Suspect[] {
  const { badVersions, rollouts } = knowledge;
  const pending = (inventory.hostPackages ?? []).flatMap(({ updates }) => updates);
  const blocked = pending.filter((one) => badVersions.has(versionKey(one))).sort((a, b) => b.priority - a.priority);
  return [...Map.groupBy(blocked, ({ sourcePackage }) => sourcePackage).values()].flatMap((siblings) => {
    const versions = new Set(siblings.map(versionKey));
    const [id, ...moreIds] = new Set([...versions].map((key) => badVersions.get(key)!));
    const rollout = rollouts.get(id!);
    if (moreIds.length > 0 || rollout?.state !== 'rolled-back' || rollout.suspectOf !== undefined) return [];
    const [canary, ...moreHosts] = rollout.hosts.filter(({ state }) => state === 'rolled-back');
    const isAnotherBlocked = rollout.badVersions.some((key) => !versions.has(key) && badVersions.has(key));
    if (canary === undefined || moreHosts.length > 0 || !isAnotherBlocked) return [];
    return { versions, harmedIn: rollout.id, canary: canary.nodeId };
  });
}
