import { isInstanceReady } from '../../../model/inventory.ts';
import type { NamedReference, ReferencesAfter } from '../../../model/plans/state-after.ts';
import { type Statement, statement } from '../../../model/statement.ts';
import type { GuardCheck } from '../../../model/verdict.ts';
import { indexInventory } from '../../monitor/inventory-index.ts';
import { failedCheck, passedCheck } from '../check.ts';
import { affectedIds } from '../effects.ts';
import type { GuardContext } from '../guard-input.ts';
import { changesRevertedBy } from '../limits/reverts.ts';
import { replacedInstances } from './evictions.ts';

/** Whether every reference still resolves after a revert, rollback or patch, and for each replaced instance. */
export function checkReferences(context: GuardContext): GuardCheck[] {
  const { actions, effects, facts } = context;
  const { workloads } = indexInventory(facts.inventory);
  const ready = replacedInstances(context).filter(isInstanceReady);
  const serving = new Set(ready.map(({ workloadId }) => workloadId));
  const ofReverts = actions
    .flatMap((action) => changesRevertedBy(action, facts.inventory))
    .flatMap(({ entity: { kind, id }, after }) =>
      after === undefined
        ? []
        : [...referenceChecks(after, kind !== 'workload' || serving.has(id)), ...readersNote(id, after.readers)],
    );
  const ofRollbacks = effects.flatMap(({ entity: { id }, sets: { version } }) => {
    const workload = workloads.get(id);
    if (version === undefined || workload?.afterRollback === undefined) return [];
    return version === workload.previousVersion
      ? referenceChecks(workload.afterRollback, serving.has(id))
      : unknownCheck(id, statement('version-unchecked', { workload: id, version }), serving.has(id));
  });
  const patches = effects.flatMap(({ isTarget, sets: { fields } }) => (isTarget && fields) || []);
  const ofPatches = patches.flatMap(({ patch, restore }) => (restore === 'after' ? referenceChecks(patch, true) : []));
  const revertedIds = [
    ...affectedIds(effects, 'workload', 'reverts'),
    ...patches.flatMap(({ patch }) => patch.rolledIds),
  ];
  // A ready instance has read its configuration already, but its replacement of the same version would not start.
  const ofReplacements = ready
    .filter(
      ({ workloadId: id, version }) =>
        !revertedIds.includes(id) && [null, workloads.get(id)?.version].includes(version),
    )
    .flatMap(({ workloadId }) => workloads.get(workloadId)?.missingReferences ?? [])
    .map((reference) => danglingCheck(reference, 'reference-dangles'));
  return [...ofReverts, ...ofRollbacks, ...ofPatches, ...ofReplacements];
}

function referenceChecks({ dangling, unchecked }: ReferencesAfter, isServing: boolean): GuardCheck[] {
  return [
    ...dangling.map((one) => danglingCheck(one, 'reference-would-dangle')),
    ...unchecked.map((one) => unknownCheck(subjectOf(one), statement('reference-unchecked', one), isServing)),
  ];
}

const subjectOf = ({ from }: NamedReference): string => from.replace(' ', '/');

function danglingCheck(reference: NamedReference, code: 'reference-dangles' | 'reference-would-dangle'): GuardCheck {
  const name = `stateAfter.reference.${subjectOf(reference)}`;
  return failedCheck(name, 'deny', 'GUARD_DANGLING_REFERENCE', statement(code, reference));
}

/** What is unknown is only mentioned if nothing that works is at stake, so that it never keeps a workload down. */
function unknownCheck(subject: string, why: Statement, isServing: boolean): GuardCheck {
  const name = `stateAfter.unchecked.${subject}`;
  return isServing ? failedCheck(name, 'ask', 'GUARD_STATE_UNKNOWN', why) : passedCheck(name, why);
}

function readersNote(object: string, readers: readonly string[]): GuardCheck[] {
  return readers.length === 0 ? [] : [passedCheck('stateAfter.readers', statement('read-by', { object, readers }))];
}
