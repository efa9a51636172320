import type { NodeGroup, NodeGroupMember } from '../../model/capacity/node-group.ts';
import type { ActionHistoryEntry } from './track-record.ts';

export const actionsOnNodeGroup = (
  history: readonly ActionHistoryEntry[],
  { id }: Pick<NodeGroup, 'id'>,
): ActionHistoryEntry[] => history.filter(({ target }) => target.kind === 'node-group' && target.id === id);

/**
 * For providers that cannot tag machines: a machine counts as created by the agent if it appears this soon after a
 * `node-group.grow` action. `skewMs` allows for clock skew.
 */
const [createdWithinMs, skewMs] = [5 * 60_000, 30_000];

export function isNodeCreatedByAgent(
  member: NodeGroupMember,
  group: NodeGroup,
  history: readonly ActionHistoryEntry[],
): boolean {
  const { createdBy, createdAtMs } = member;
  if (createdBy !== undefined || createdAtMs === null) return createdBy !== undefined;
  return actionsOnNodeGroup(history, group).some(
    ({ name, atMs }) =>
      name === 'node-group.grow' && createdAtMs > atMs - skewMs && createdAtMs < atMs + createdWithinMs,
  );
}
