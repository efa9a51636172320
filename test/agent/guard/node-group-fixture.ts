import type { NodeGroup, NodeGroupMember } from '../../../model/capacity/node-group.ts';
import type { ClusterNode } from '../../../model/inventory.ts';
import { testCluster } from './fixture.ts';

export const testNode = (id: string, more: Partial<ClusterNode> = {}): ClusterNode => ({
  ...testCluster().nodes[0]!,
  id,
  ...more,
});

export const testMember = (id: string, more: Partial<NodeGroupMember> = {}): NodeGroupMember => ({
  id,
  names: [],
  zone: null,
  state: 'running',
  createdAtMs: 0,
  ...more,
});

export const testNodeGroup = (members: readonly NodeGroupMember[], more: Partial<NodeGroup> = {}): NodeGroup => ({
  id: 'pool',
  control: { by: 'agent' },
  desired: members.length,
  min: 0,
  max: null,
  zones: [],
  canPark: true,
  nodeSize: null,
  quotaLeft: null,
  startMs: null,
  pricePerHour: null,
  members,
  ...more,
});
