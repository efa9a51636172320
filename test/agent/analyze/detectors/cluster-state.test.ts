import { expect, test } from 'vitest';
import {
  findChanges,
  findLeaderFlapping,
  findQuorumAtRisk,
} from '../../../../agent/analyze/detectors/cluster-state.ts';
import type { AnalysisContext } from '../../../../agent/analyze/signals/finding.ts';
import { redactRecord } from '../../../../agent/knowledge/redact.ts';
import { createMonitor } from '../../../../agent/monitor/monitor.ts';
import { topologyOf } from '../../../../agent/monitor/topology.ts';
import type { ReplicaGroup } from '../../../../model/inventory.ts';
import type { ClusterEvent } from '../../../../model/observation.ts';
import type { Signal } from '../../../../model/signal.ts';
import { statement } from '../../../../model/statement.ts';
import { testCluster } from '../../guard/fixture.ts';

const members = ['a', 'b', 'c'].map((instanceId) => ({ instanceId, online: true, inSync: true }));
const group: ReplicaGroup = { id: 'orders', members, leaderId: null, quorum: 2, minInSync: 2 };
const severityOf = (more: Partial<ReplicaGroup>) => {
  const analysisContext = {
    inventory: testCluster({ replicaGroups: [{ ...group, ...more }] }),
    monitor: createMonitor({ clusterId: 'lab' }),
  } as AnalysisContext;
  return findQuorumAtRisk(analysisContext, new Map())[0]?.severity ?? 'none';
};

test('a group without a leader is critical unless it is leaderless by design', () => {
  expect(severityOf({})).toBe('critical');
  expect(severityOf({ leaderless: true })).toBe('none');
  expect(severityOf({ leaderless: true, members: members.slice(0, 1) })).toBe('critical');
});

test('a group is at risk at the larger of its quorum and its minimum in-sync count, and critical below it', () => {
  const inSync = (count: number) => members.map((member, i) => ({ ...member, inSync: i < count }));
  const led = { leaderId: 'a' };
  expect(severityOf({ ...led, members: inSync(3) })).toBe('none');
  expect(severityOf({ ...led, members: inSync(2) })).toBe('warning');
  expect(severityOf({ ...led, members: inSync(1) })).toBe('critical');
  expect(severityOf({ ...led, members: inSync(2), minInSync: 3 })).toBe('critical');
  expect(severityOf({ ...led, members: inSync(2), quorum: 1 })).toBe('warning');
});

test('an election among healthy members is reported only once it has taken 10 s', () => {
  const history = new Map();
  const severityAt = (nowMs: number, more: Partial<ReplicaGroup> = {}) => {
    const inventory = testCluster({ replicaGroups: [{ ...group, ...more }] });
    const context = { inventory, topology: topologyOf(inventory), nowMs } as AnalysisContext;
    findLeaderFlapping(context, history);
    return findQuorumAtRisk(context, history)[0]?.severity ?? 'none';
  };
  severityAt(0, { leaderId: 'a' });
  expect(severityAt(1_000)).toBe('none');
  expect(severityAt(2_000, { members: members.map((one, i) => ({ ...one, online: i > 0 })) })).toBe('critical');
  expect(severityAt(3_000, { members: members.map((one, i) => ({ ...one, inSync: i > 1 })) })).toBe('critical');
  expect(severityAt(10_999)).toBe('none');
  expect(severityAt(11_000)).toBe('critical');
});

test('a partitioned group takes the severity of its worst partition', () => {
  const healthy = { all: 12, underReplicated: 0, readOnly: 0, offline: 0 };
  expect(severityOf({ leaderless: true, partitions: healthy })).toBe('none');
  expect(severityOf({ leaderless: true, partitions: { ...healthy, underReplicated: 4 } })).toBe('warning');
  expect(severityOf({ leaderless: true, partitions: { ...healthy, offline: 1 } })).toBe('critical');
});

test("conflicting changes are reported with the actors' names, and email addresses are redacted", () => {
  const entity = { kind: 'workload', id: 'worker' } as const;
  const events = ['maria@example.org', 'cron', 'maria@example.org'].map(
    (person, i): ClusterEvent => ({
      kind: 'event',
      source: 'engine',
      observedAtMs: i,
      name: 'person.acted',
      entity,
      attributes: { person },
    }),
  );
  const [finding] = findChanges({ monitor: { events }, nowMs: 10 } as unknown as AnalysisContext);
  expect((redactRecord({ type: 'signal', ...finding } as Signal) as Signal).explanation).toEqual(
    statement('changed-by-turns', { text: ['[email]', 'cron'], times: 3, overMs: 600_000 }),
  );
});
