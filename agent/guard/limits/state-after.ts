import { isStateAfterCheck } from '../../../model/plans/state-after.ts';
import { statement } from '../../../model/statement.ts';
import type { GuardCheck } from '../../../model/verdict.ts';
import { failedCheck } from '../check.ts';
import type { GuardContext } from '../guard-input.ts';
import {
  checkDeletedVolumes,
  checkEphemeralData,
  checkLayerFiles,
  checkOlderVersions,
  checkPendingDeletions,
  isUnlistedLayer,
} from '../state-after/data.ts';
import { checkEvictions, checkLostNodes, checkReplacementsStart } from '../state-after/evictions.ts';
import { checkReferences } from '../state-after/references.ts';
import { checkEarlyRollbacks } from '../state-after/rollout-outage.ts';
import { checkSources } from '../state-after/sources.ts';
import { checkStoreRestarts } from '../state-after/store-restarts.ts';
import { checkRolloutConsequences } from './rollouts.ts';

/**
 * Judges what a plan leaves behind, with one check for each consequence (docs/adr/0068). An undo returns to a state
 * that the cluster was just in, so only a loss of data stops it.
 */
export function checkStateAfter(context: GuardContext): GuardCheck[] {
  if (context.purpose === 'undo') return [...checkDeletedVolumes(context), ...checkPendingDeletions(context)];
  const found = [
    checkDeletedVolumes,
    checkPendingDeletions,
    checkEvictions,
    checkReplacementsStart,
    checkLostNodes,
    checkReferences,
    checkOlderVersions,
    checkStoreRestarts,
    checkEphemeralData,
    checkLayerFiles,
    checkSources,
    checkEarlyRollbacks,
    checkRolloutConsequences,
  ].flatMap((check) => check(context));
  return [...new Map(found.map((check) => [JSON.stringify(check), check])).values()];
}

/** Identifies the consequences among these checks that need an approval. */
export function consequencesToApprove(checks: readonly GuardCheck[]): string[] {
  return checks
    .filter((check) => check.effect === 'ask' && isStateAfterCheck(check))
    .map(({ name, why }) => `${name} ${why.code}`);
}

/**
 * An approval covers only the consequences that its request named. That a container's files are not listed just now, as
 * after a restart of the agent, withdraws no open request. It counts if they are still unknown at the answer.
 */
export function checkApprovalCovers(checks: readonly GuardCheck[], context: GuardContext): GuardCheck[] {
  const { covers, state } = context.approval ?? {};
  const telling = checks.filter((check) => state !== 'requested' || !isUnlistedLayer(check));
  const uncovered =
    covers && telling.find((check) => consequencesToApprove([check]).some((key) => !covers.includes(key)));
  if (uncovered === undefined) return [];
  return [
    failedCheck(
      'newConsequence',
      'deny',
      'GUARD_NEW_CONSEQUENCE',
      statement('new-consequence', { why: uncovered.why }),
    ),
  ];
}
