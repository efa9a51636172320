import type { GroupMember, NodeGroup } from '../../model/node-group.ts';
import type { PastAction } from './track-record.ts';

export const actionsOnGroup = (history: readonly PastAction[], { id }: Pick<NodeGroup, 'id'>): PastAction[] =>
  history.filter(({ target }) => target.kind === 'node-group' && target.id === id);

/** A provider that cannot tag creates its machines this soon after the call, by a clock that may be a little behind. */
const [createdWithinMs, skewMs] = [5 * 60_000, 30_000];

export function isCreatedByAgent(member: GroupMember, group: NodeGroup, history: readonly PastAction[]): boolean {
  const { createdBy, createdAtMs } = member;
  if (createdBy !== undefined || createdAtMs === null) return createdBy !== undefined;
  return actionsOnGroup(history, group).some(
    ({ name, atMs }) =>
      name === 'node-group.grow' && createdAtMs > atMs - skewMs && createdAtMs < atMs + createdWithinMs,
  );
}
