import type { ChangeRecord } from '../../../model/changes/change.ts';
import { changeKinds } from '../../../model/changes/reported-change.ts';
import { entityKey } from '../../../model/entity.ts';
import type { ClusterEvent } from '../../../model/observation.ts';
import { statement } from '../../../model/statement.ts';

/**
 * Converts an automated deploy or configuration rollout into a change record, as context for later incidents. The
 * record does not block the agent's actions. Returns null for other events; changes by operators are recorded by the
 * guard.
 */
export function changeFromRolloutEvent(
  { name, source, entity, observedAtMs, attributes }: ClusterEvent,
  nowMs: number,
): ChangeRecord | null {
  if (attributes.controller === undefined || (name !== 'workload.deployed' && name !== 'config.changed')) return null;
  const attribute = (key: string) => attributes[key]?.toString() ?? null;
  const isVersion = name === 'workload.deployed';
  const by = String(attributes.controller);
  return {
    type: 'change',
    id: `${name} ${observedAtMs} ${entityKey(entity)}`,
    atMs: Math.min(observedAtMs, nowMs),
    source,
    kind: changeKinds.find((kind) => kind === attributes.kind) ?? (isVersion ? 'deploy' : 'config'),
    entity,
    what: statement('changed-by-person', { person: by, did: isVersion ? 'version' : 'settings', target: entity.id }),
    from: attribute('previous'),
    to: attribute('version'),
    by,
    commit: attribute('commit'),
    link: null,
  };
}
