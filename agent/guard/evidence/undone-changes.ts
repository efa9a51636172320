import { actionDoes } from '../../../model/actions.ts';
import type { RecordedChange } from '../../../model/changes/recorded-change.ts';
import { findRecordedChange } from '../../../model/changes/revertible-change.ts';
import { memoizeWeak } from '../../../model/collections/memoize.ts';
import type { FieldChange } from '../../../model/conditions/condition.ts';
import { phrase } from '../../../model/messages/language.ts';
import { secondMs } from '../../../model/time.ts';
import { rolloutsOf } from '../../analyze/services/symptoms.ts';
import { policyHashOf } from '../../policy/policy-reader.ts';
import { changesRevertedBy } from '../limits/reverts.ts';
import {
  allMet,
  type ConditionResult,
  type ConditionTest,
  type EvidenceCase,
  sawHappen,
  unobserved,
} from './evidence-case.ts';

/** A deploy stops the old process before the engine shows the new one. */
export const stopTakesMs = 15 * secondMs;

/** A change that a plan takes back, whether by a rollback or by an undo. */
export interface UndoneChange {
  readonly targetId: string;
  readonly workloadIds: readonly string[];
  /** When the state that would return ended, and when the present one took effect. NaN if that was not seen. */
  readonly atMs: number;
  readonly effectAtMs: number;
  readonly fields: readonly FieldChange[];
  /** The version that it deployed, if it is a release. */
  readonly version: string | null;
  readonly recorded: RecordedChange | undefined;
}

/** A changed file or ConfigMap takes effect when a workload loads it. */
export const effectAtMsOf = ({ entity, atMs, loads }: RecordedChange): number =>
  Math.max(atMs, ...(entity.kind === 'resource' ? loads.map((load) => load.atMs) : []));

/** When a workload got a new version or configuration. Before this process began, the journal and the engine's history tell. */
export function rolloutTimesOf(given: EvidenceCase, id: string): number[] {
  const { monitor, journal, facts, topology } = given;
  const earlier = [
    ...journal.changesMade
      .values()
      .filter(({ entity, kind }) => entity.id === id && ['deploy', 'config'].includes(kind)),
    ...facts.history.filter(({ target, name }) => target.id === id && actionDoes(name, 'workload', 'changes-spec')),
    ...(topology.inventory.recordedChanges ?? []).filter(
      ({ entity, traits }) => entity.id === id && !traits.includes('replicas') && !traits.includes('cosmetic'),
    ),
  ].map(({ atMs }) => atMs);
  return [
    ...earlier.filter((atMs) => !sawHappen(monitor, atMs)),
    ...rolloutsOf(given, id).map(({ observedAtMs }) => observedAtMs),
  ];
}

export const undoneChangesOf = memoizeWeak((given: EvidenceCase): UndoneChange[] =>
  given.targets.map(({ action, entity: { id }, sets: { version, revert } }) => {
    const { inventory, workloads } = given.topology;
    const present = workloads.get(id)?.version ?? null;
    if (revert === undefined) {
      const deploys = rolloutsOf(given, id);
      // An engine's events may name a version differently.
      const last = workloads.get(id)?.previousVersion === version ? deploys.at(-1) : undefined;
      const deploy = deploys.findLast(({ attributes }) => `${attributes.previous}` === version) ?? last;
      const atMs = deploy?.observedAtMs ?? Number.NaN;
      const fields = workloads.get(id)?.rollbacks?.find(({ toVersion }) => toVersion === version)?.fields ?? [];
      return { targetId: id, workloadIds: [id], atMs, effectAtMs: atMs, fields, version: present, recorded: undefined };
    }
    const recorded = findRecordedChange(inventory, id, revert.changeId);
    const atMs = recorded?.atMs ?? Number.NaN;
    return {
      targetId: id,
      workloadIds: changesRevertedBy(action, inventory)[0]?.affectedIds ?? [],
      atMs,
      effectAtMs: recorded ? effectAtMsOf(recorded) : Number.NaN,
      fields: recorded?.fields ?? [],
      version: recorded?.traits.includes('version') ? present : null,
      recorded,
    };
  }),
);

export const ofEachChange =
  (test: (change: UndoneChange, given: EvidenceCase) => ConditionResult): ConditionTest =>
  (given) =>
    allMet(
      undoneChangesOf(given).map((change) =>
        Number.isNaN(change.atMs)
          ? unobserved(phrase('the change of {0} was not recorded'), change.targetId)
          : test(change, given),
      ),
    );

/** A digest for each version and value that the plan takes away. */
export const undoneStatesOf = (given: EvidenceCase): string[] =>
  undoneChangesOf(given).flatMap(({ targetId, version, fields }) =>
    [...(version === null ? [] : [version]), ...fields.map(({ path, after }) => `${path}=${after}`)].map((state) =>
      policyHashOf(`${targetId} ${state}`),
    ),
  );

/** When the process of the agent began that watched a change take effect: this one, or an earlier one that saw the workloads start. */
export function watchedSinceMsOf(
  { workloadIds, effectAtMs }: UndoneChange,
  { monitor, journal }: EvidenceCase,
): number | undefined {
  if (sawHappen(monitor, effectAtMs)) return monitor.beganAtMs ?? undefined;
  // An engine's event and its history date one change a little differently.
  const starts = journal
    .kept()
    .flatMap((fact) =>
      fact.kind === 'watched-start' && Math.abs(fact.changedAtMs - effectAtMs) <= stopTakesMs ? fact : [],
    );
  return workloadIds.every((id) => starts.some((start) => start.id === id)) ? starts[0]?.sinceMs : undefined;
}
