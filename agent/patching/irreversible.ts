import {
  noRollbackReason,
  type PlannedUpdate,
  type RolloutHost,
  reversibleUpdates,
} from '../../model/patching/rollout.ts';
import type { Decision } from '../knowledge/knowledge.ts';
import { findHostPackages, hasPackageVersion } from '../monitor/hosts.ts';
import { rolloutPlanHash } from './select.ts';
import { currentRollout, type PatchingContext, setRolloutHostState, updateRollout } from './state.ts';

const installedKey = (update: PlannedUpdate) => `${update.package}=${update.installed}`;

/** The updates that the plan counts on rolling back, but whose old versions are not stored on the host. */
function unfetchedUpdates({ inventory }: PatchingContext, host: RolloutHost): PlannedUpdate[] {
  const fetched = findHostPackages(inventory, host.nodeId)?.fetched ?? [];
  return reversibleUpdates(host).filter((one) => !hasPackageVersion(fetched, one.package, one.installed));
}

/** Whether the decision's fetch has ended, and has shown that more updates lack a rollback than the plan says. */
export function hasFetchFoundIrreversible(step: PatchingContext, host: RolloutHost, { actions }: Decision): boolean {
  const job = findHostPackages(step.inventory, host.nodeId)?.job;
  if (job?.operation !== 'fetch' || job.state !== 'succeeded') return false;
  return actions.values().some(({ id }) => id === job.actionId) && unfetchedUpdates(step, host).length > 0;
}

/**
 * Adds the updates without a rollback to the plan, which then needs approval. Waiting hosts that have the same versions
 * are marked too, so that one approval covers them all.
 */
export function markIrreversibleUpdates(step: PatchingContext, host: RolloutHost): void {
  const lost = new Set(unfetchedUpdates(step, host).map(installedKey));
  const marked = (one: RolloutHost): RolloutHost[] => {
    const names = unfetchedUpdates(step, one).flatMap((update) =>
      lost.has(installedKey(update)) ? update.package : [],
    );
    const irreversible = [...(one.irreversible ?? []), ...names].sort();
    return names.length === 0 ? [] : [{ ...one, canRollBack: false, irreversible }];
  };
  const own = marked(host)[0]!;
  setRolloutHostState(step, own, 'pending', noRollbackReason(own));
  const alike = currentRollout(step).hosts.flatMap((one) => (one.state === 'pending' ? marked(one) : []));
  if (alike.length > 0) updateRollout(step, { hosts: alike });
  updateRollout(step, { planHash: rolloutPlanHash(currentRollout(step).hosts) });
}
