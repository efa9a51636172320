import type { ChangeTrait } from '../../../model/changes/recorded-change.ts';
import { phrase } from '../../../model/messages/language.ts';
import { keepsVersionOnData } from '../../../model/plans/state-after.ts';
import { statement, templated } from '../../../model/statement.ts';
import type { GuardCheck } from '../../../model/verdict.ts';
import { indexInventory } from '../../monitor/inventory-index.ts';
import { failedCheck } from '../check.ts';
import { affectedIds, hasEffect } from '../effects.ts';
import type { GuardContext } from '../guard-input.ts';
import { changesRevertedBy } from '../limits/reverts.ts';
import { replacedInstances } from './evictions.ts';

const texts = {
  written: phrase('{0} has written {1} outside its volumes, and removing that container deletes those files'),
  unlisted: phrase(
    'the files that {0} has written outside its volumes could not be listed, and removing it deletes them',
  ),
};

/** Denies a scale-in that deletes volumes. An undo may still remove the replicas that it added and that never started. */
export function checkDeletedVolumes({ effects, facts, plan, purpose }: GuardContext): GuardCheck[] {
  const { instances, workloads } = indexInventory(facts.inventory);
  const removed = affectedIds(
    effects.filter(({ isCertain }) => !isCertain),
    'instance',
    'removes',
  )
    .map((id) => instances.get(id)!)
    .filter(({ id, state }) => purpose === 'apply' || (state !== 'pending' && !plan.footprint.members.includes(id)));
  return [...new Set(removed.map(({ workloadId }) => workloadId))].flatMap((workload) => {
    const volumes = workloads.get(workload)?.deletedOnScaleIn;
    if (volumes === undefined) return [];
    const why = statement('scale-in-deletes-data', { workload, volumes });
    return failedCheck(`stateAfter.data.${workload}`, 'deny', 'GUARD_DATA_LOSS', why);
  });
}

/** Denies ending an instance, healthy or not, that is all that keeps a deleted volume. */
export function checkPendingDeletions({ effects, facts }: GuardContext): GuardCheck[] {
  const { instances } = indexInventory(facts.inventory);
  return affectedIds(effects, 'instance', 'interrupts', 'stops', 'evicts', 'removes').flatMap((instance) => {
    const volume = instances.get(instance)?.deletedOnExit;
    if (volume === undefined) return [];
    const why = statement('volume-deletion-pending', { instance, volume });
    return failedCheck(`stateAfter.data.${instance}`, 'deny', 'GUARD_DATA_LOSS', why);
  });
}

/** Asks and does not deny, because the owner chose volumes that no replacement keeps, and peers may hold copies. */
export function checkEphemeralData(context: GuardContext): GuardCheck[] {
  const { workloads } = indexInventory(context.facts.inventory);
  return replacedInstances(context).flatMap(({ workloadId: workload }) => {
    const volumes = workloads.get(workload)?.ephemeralData;
    if (volumes === undefined) return [];
    const why = statement('ephemeral-data-lost', { workload, volumes });
    return failedCheck(`stateAfter.ephemeral.${workload}`, 'ask', 'GUARD_DATA_LOSS', why);
  });
}

/** Asks before an undo or a scale-in removes a container that has written data to its own layer, or may have. */
export function checkLayerFiles({ effects, facts }: GuardContext): GuardCheck[] {
  const { instances } = indexInventory(facts.inventory);
  const reverting = new Set(effects.flatMap((effect) => (hasEffect(effect, 'reverts') ? effect.action : [])));
  const discarding = effects.filter((effect) => reverting.has(effect.action) || hasEffect(effect, 'removes'));
  return affectedIds(discarding, 'instance', 'interrupts', 'removes').flatMap((id) => {
    const files = instances.get(id)?.layerFiles;
    if (files === undefined || files?.length === 0) return [];
    const name = `stateAfter.layer.${id}`;
    if (files === null) return failedCheck(name, 'ask', 'GUARD_STATE_UNKNOWN', templated(texts.unlisted, id));
    return failedCheck(name, 'ask', 'GUARD_DATA_LOSS', templated(texts.written, id, files.join(', ')));
  });
}

/** Only another program is likely to have changed the format of stored data. */
const keepsDataFormat = (traits: readonly ChangeTrait[]): boolean =>
  !traits.includes('version') && !traits.includes('program');

/** Asks before an earlier version or configuration opens data that the current one could write to. */
export function checkOlderVersions({ effects, facts: { inventory } }: GuardContext): GuardCheck[] {
  const { workloads } = indexInventory(inventory);
  return effects.flatMap((effect) => {
    const { fields } = effect.sets;
    const [reverted] = changesRevertedBy(effect.action, inventory);
    const after = fields?.restore === 'after' ? fields.patch : reverted?.after;
    const workload = effect.entity.id;
    const isRolledBack = effect.entity.kind === 'workload' && hasEffect(effect, 'reverts');
    const ofWorkload = isRolledBack ? workloads.get(workload)?.dataVolumes : undefined;
    const volumes = (effect.isTarget && after ? after.dataVolumes : ofWorkload) ?? [];
    if (volumes.length === 0) return [];
    const traits = inventory.recordedChanges?.find(({ id }) => id === reverted?.id)?.traits;
    const why =
      traits && keepsDataFormat(traits)
        ? templated(keepsVersionOnData, workload, volumes.join(', '))
        : statement('older-version-on-data', { workload, volumes });
    return failedCheck(`stateAfter.version.${workload}`, 'ask', 'GUARD_OLDER_VERSION', why);
  });
}

export const isUnlistedLayer = ({ name, code }: GuardCheck): boolean =>
  name.startsWith('stateAfter.layer.') && code === 'GUARD_STATE_UNKNOWN';
