import type { Workload } from '../inventory.ts';
import { phrase } from '../messages/language.ts';
import { type Statement, templated } from '../statement.ts';
import type { RecordedChange } from './recorded-change.ts';

/** Why a change cannot be undone. Engines and the core share the wording. */
export const undoRefusals = {
  own: phrase('the agent made it; `homeostat outstanding ls` lists what the agent can give back'),
  takenBack: phrase('it has been taken back'),
  overwritten: phrase('its fields have been written again since'),
  kind: phrase('the agent does not write objects of the kind {0}'),
  creation: phrase('the agent deletes nothing that was created, except a new restriction'),
  credential: phrase('it would restore a credential'),
  incomplete: phrase('its earlier values were not kept in full'),
  dataStore: phrase('{0} holds data, which its earlier version may no longer be able to read'),
  system: phrase('{0} is a system namespace, or the agent’s own'),
  operator: phrase('an operator program manages the object, and would change it again'),
  marked: phrase('a `homeostat.dev/` mark or a setting of its volumes forbids it'),
  hostFile: phrase('an undo does not write files on the host; restore {0}, and restart its container'),
  switchedOff: phrase('recreating containers is off; set `rollback: true` in the settings of the integration'),
  volumes: phrase('it changed which volumes are mounted'),
  protection: phrase('the undo would remove a protection, which needs `limits.undoProtections: true` in the policy'),
} as const;

/** Null if the change can be undone now, as far as the policy permits. */
export function whyNotUndoable({ ended, whyNot }: RecordedChange): Statement | null {
  if (ended === undefined) return whyNot ?? null;
  return templated(ended.how === 'taken-back' ? undoRefusals.takenBack : undoRefusals.overwritten);
}

/** The danger of undoing the upgrade of a workload that holds data, which only an approver may accept; null for any other change. */
export function dataRiskOfUndo({ traits, entity }: RecordedChange, workloads: readonly Workload[]): Statement | null {
  const isUpgradeOfStore = traits.includes('version') && entity.kind === 'workload' && ownsData(entity.id, workloads);
  return isUpgradeOfStore ? templated(undoRefusals.dataStore, entity.id) : null;
}

/** The limit of the policy that bounds an undo. */
export interface UndoLimits {
  readonly undoProtections?: boolean | undefined;
}

/** The same, under a policy with these limits. */
export function whyNotPermitted(change: RecordedChange, limits: UndoLimits): Statement | null {
  const isForbidden = change.protection && !limits.undoProtections;
  return whyNotUndoable(change) ?? (isForbidden ? templated(undoRefusals.protection) : null);
}

/** A folder that several workloads write to is a place of exchange, and not in one program's own format. */
function ownsData(workloadId: string, workloads: readonly Workload[]): boolean {
  const { isDataStore, dataVolumes = [], role, domainId } = workloads.find(({ id }) => id === workloadId) ?? {};
  const isShared = (volume: string) =>
    workloads.filter((other) => other.domainId === domainId && other.dataVolumes?.includes(volume)).length > 2;
  return isDataStore === true || (role !== 'worker' && role !== 'gateway') || !dataVolumes.every(isShared);
}
