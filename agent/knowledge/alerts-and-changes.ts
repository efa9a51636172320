import type { FiredAlert } from '../../model/alerts/alert.ts';
import type { ChangeRecord } from '../../model/changes/change.ts';
import type { ChangeKind } from '../../model/changes/reported-change.ts';
import type { ControlRecord } from '../../model/record.ts';
import type { Statement } from '../../model/statement.ts';

/** External alerts and changes by id, in order of arrival. */
export interface AlertAndChangeKnowledge {
  readonly alerts: Map<string, FiredAlert>;
  /** Changes to the cluster, whether observed by an engine or reported externally. */
  readonly changesMade: Map<string, ChangeRecord>;
}

/** Maximum alerts, and maximum changes, held in memory (at most 10 MB). The journal has them all. */
const entriesMax = 10_000;

export function rememberAlert({ alerts }: AlertAndChangeKnowledge, alert: FiredAlert, beforeMs: number): void {
  alerts.set(alert.id, alert);
  evictOld(alerts, (one) => one.endedAtMs !== null && one.endedAtMs < beforeMs);
}

export function rememberChange({ changesMade }: AlertAndChangeKnowledge, change: ChangeRecord, beforeMs: number): void {
  changesMade.set(change.id, change);
  evictOld(changesMade, (one) => one.atMs < beforeMs);
}

function evictOld<One>(known: Map<string, One>, isOld: (one: One) => boolean): void {
  for (const [id, one] of known) {
    if (known.size <= entriesMax && !isOld(one)) return;
    known.delete(id);
  }
}

type ManualChange = Extract<Statement, { code: 'changed-by-person' }>['values']['did'];
const changeKinds: Readonly<Record<ManualChange, ChangeKind>> = {
  version: 'deploy',
  settings: 'config',
  scale: 'scale',
  restart: 'restart',
  stop: 'other',
  start: 'other',
  other: 'other',
};

/** Converts a manual change that the guard observed into the same form as a reported change. */
export function toObservedChange({ atMs, entity, person, why, versions }: ControlRecord): ChangeRecord | null {
  if (entity === null) return null;
  // Older journals store the reason as a plain string instead of a statement.
  const manualChange = typeof why === 'object' && why.code === 'changed-by-person' ? why.values.did : 'other';
  return {
    type: 'change',
    id: `seen ${atMs} ${entity.kind}/${entity.id}`,
    atMs,
    source: 'engine',
    kind: changeKinds[manualChange],
    entity,
    what: why,
    from: versions?.from ?? null,
    to: versions?.to ?? null,
    by: person?.id ?? null,
    commit: null,
    link: null,
  };
}
