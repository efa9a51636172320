import { flatMap } from '../../../model/collections/flat-map.ts';
import type { EntityRef } from '../../../model/entity.ts';
import type { PartitionCounts, ReplicaGroup } from '../../../model/inventory.ts';
import type { ClusterEvent, EventName } from '../../../model/observation.ts';
import { type Statement, statement } from '../../../model/statement.ts';
import type { AnalysisContext, Finding } from '../signals/finding.ts';
import { reportedConditions } from './conditions.ts';

/** Current leader and recent leader changes of each replica group. */
export type LeaderHistory = Map<string, { leaderId: string | null; readonly changes: LeaderChange[] }>;

interface LeaderChange {
  readonly atMs: number;
  /** The previous leader, if the group was left leaderless; null if another member took over directly. */
  readonly lostBy: string | null;
}

const flapWindowMs = 180_000;
const flapChanges = 3;

export function findNodesDown(context: AnalysisContext): Finding[] {
  return flatMap(context.inventory.nodes, (node): Finding[] => {
    if (node.isUnreachable || node.transition || (node.state !== 'not-ready' && node.state !== 'unknown')) return [];
    const instances = context.topology.instancesOfNode.get(node.id)?.length ?? 0;
    const explanation = statement(node.state === 'unknown' ? 'node-unseen' : 'node-not-ready', { instances });
    const entity = { kind: 'node', id: node.id } as const;
    // An empty node is only a warning, because operators drain a node before rebooting it.
    const severity = node.state === 'not-ready' && instances > 0 ? 'critical' : 'warning';
    return [
      { kind: 'node-down', entity, metric: null, sinceMs: null, score: 10, severity, model: 'inventory', explanation },
    ];
  });
}

/** Warning if one more lost member would stop writes; critical if writes have stopped. */
export function findQuorumAtRisk(context: AnalysisContext, history: LeaderHistory): Finding[] {
  return flatMap(context.inventory.replicaGroups, (group): Finding[] => {
    const status = quorumStatusOf(group);
    if (status === null || isElecting(group, history, context.nowMs) || isReportedAsLoss(group, context)) return [];
    const { lost, explanation } = status;
    const severity = lost ? 'critical' : 'warning';
    const entity = { kind: 'replica-group', id: group.id } as const;
    const finding = { kind: 'quorum-at-risk', entity, metric: null, sinceMs: null, model: 'inventory' } as const;
    return [{ ...finding, score: lost ? 10 : 5, severity, explanation }];
  });
}

/** With every member online, data that the engine counts as lost has an incident of its own, which names it. */
function isReportedAsLoss({ id, members, partitions }: ReplicaGroup, { monitor }: AnalysisContext): boolean {
  if (!partitions?.offline || partitions.readOnly > 0 || !members.every(({ online }) => online)) return false;
  return reportedConditions(monitor, 'engine').some(
    ({ condition: { entity, loss } }) =>
      entity.kind === 'replica-group' && entity.id === id && (loss?.count ?? 0) >= partitions.offline,
  );
}

/** A group of healthy members elects a leader within this time. */
const electionMs = 10_000;

/** One short election is routine. Repeated ones are reported as flapping. */
function isElecting(group: ReplicaGroup, history: LeaderHistory, nowMs: number): boolean {
  const change = history.get(group.id)?.changes.at(-1);
  return (
    change !== undefined &&
    Math.abs(nowMs - change.atMs) < electionMs &&
    group.members.every(({ online }) => online) &&
    quorumStatusOf({ ...group, leaderless: true })?.lost !== true
  );
}

/** Why a replica group is degraded and whether writes have stopped; null if it is healthy. */
type QuorumStatus = { readonly lost: boolean; readonly explanation: Statement } | null;

function quorumStatusOf(group: ReplicaGroup): QuorumStatus {
  if (group.hiddenBy !== undefined)
    return { lost: true, explanation: statement('state-hidden', { detail: group.hiddenBy }) };
  return group.partitions === undefined ? groupStatus(group) : partitionStatus(group.partitions);
}

function groupStatus({ members, quorum, minInSync, leaderId, leaderless = false }: ReplicaGroup): QuorumStatus {
  const inSync = members.filter((member) => member.online && member.inSync).length;
  const needed = Math.max(quorum, minInSync);
  const lost = (leaderId === null && !leaderless) || inSync < needed;
  if (!lost && (inSync > needed || inSync === members.length)) return null;
  const leader = leaderless ? {} : { leader: leaderId };
  const explanation = statement('members-in-sync', { inSync, members: members.length, quorum: needed, ...leader });
  return { lost, explanation };
}

function partitionStatus(partitions: PartitionCounts): QuorumStatus {
  const { underReplicated, readOnly, offline } = partitions;
  if (underReplicated + readOnly + offline === 0) return null;
  return { lost: offline + readOnly > 0, explanation: statement('partitions-ill', partitions) };
}

export function findLeaderFlapping(context: AnalysisContext, history: LeaderHistory): Finding[] {
  return flatMap(context.inventory.replicaGroups, (group): Finding[] => {
    const changes = recordLeader(context, history, group);
    if (changes.length < flapChanges) return [];
    const explanation = statement('leader-lost', { times: changes.length, overMs: flapWindowMs });
    const entity = { kind: 'replica-group', id: group.id } as const;
    const sinceMs = changes[0]!.atMs;
    return [
      {
        kind: 'leader-flapping',
        entity,
        metric: null,
        sinceMs,
        score: changes.length,
        severity: 'critical',
        model: 'inventory',
        explanation,
      },
    ];
  });
}

function recordLeader(context: AnalysisContext, history: LeaderHistory, group: ReplicaGroup): readonly LeaderChange[] {
  const known = history.get(group.id);
  if (known === undefined) {
    history.set(group.id, { leaderId: group.leaderId, changes: [] });
    return [];
  }
  // Count a leader change only if the group had a leader, so that a loss and the following election count once.
  if (known.leaderId !== null && group.leaderId !== known.leaderId)
    known.changes.push({ atMs: context.nowMs, lostBy: group.leaderId === null ? known.leaderId : null });
  known.leaderId = group.leaderId;
  const fromMs = Math.max(context.nowMs - flapWindowMs, lastRestartAtMs(context, known.changes));
  while (known.changes.length > 0 && known.changes[0]!.atMs < fromMs) known.changes.shift();
  return known.changes;
}

/**
 * Returns the latest time at which a member restarted after losing leadership; 0 if none did. Leader changes before
 * that time are ignored.
 */
function lastRestartAtMs({ topology }: AnalysisContext, changes: readonly LeaderChange[]): number {
  const starts = changes.flatMap(({ atMs, lostBy }) => {
    const startedAtMs = topology.instances.get(lostBy ?? '')?.startedAtMs ?? 0;
    return startedAtMs > atMs ? [startedAtMs] : [];
  });
  return Math.max(0, ...starts);
}

/** True if the group lost its leader at least twice recently, and the lost leader was this member every time. */
export function keepsLosingLeadership(history: LeaderHistory, groupId: string, memberId: string): boolean {
  const losers = (history.get(groupId)?.changes ?? []).flatMap(({ lostBy }) => lostBy ?? []);
  return losers.length >= 2 && losers.every((id) => id === memberId);
}

// How long a change remains a possible cause; a version that leaks memory takes a while to show it.
const changeRetentionMs = 3_600_000;
const changes: Readonly<Partial<Record<EventName, Statement>>> = {
  'workload.deployed': statement('deployed'),
  'config.changed': statement('configured'),
  'person.acted': statement('person-acted'),
  'workload.scaled': statement('scaled'),
  'node.cordoned': statement('cordoned'),
};

/** Reports the changes of the last hour. They are not faults themselves, but often cause one. */
export function findChanges(context: AnalysisContext): Finding[] {
  const latest = new Map<string, ClusterEvent>();
  for (const event of context.monitor.events) {
    if (changes[event.name] === undefined || event.observedAtMs < context.nowMs - changeRetentionMs) continue;
    latest.set(`${event.name} ${event.entity.kind}/${event.entity.id}`, event);
  }
  return [...latest.values()].map((event) => changeFinding(context, event));
}

/** Detector name on findings that report operators or automations overriding each other's changes. */
export const conflictingChangesDetectorName = 'by-turns';
const conflictWindowMs = 600_000;
const alternationsMin = 3;

/** Reports a change as `info`, or as a warning if several actors keep overriding each other's changes to the entity. */
function changeFinding(context: AnalysisContext, event: ClusterEvent): Finding {
  const { name, entity, observedAtMs: sinceMs } = event;
  const actors = name === 'person.acted' ? alternatingActors(context, entity) : [];
  const one = { kind: 'changed', entity, metric: name, sinceMs } as const;
  if (actors.length < alternationsMin) {
    return { ...one, score: 1, severity: 'info', model: 'events', explanation: changes[name]! };
  }
  const details = { text: [...new Set(actors)], times: actors.length, overMs: conflictWindowMs };
  const explanation = statement('changed-by-turns', details);
  return { ...one, score: actors.length, severity: 'warning', model: conflictingChangesDetectorName, explanation };
}

/** Who recently acted on an entity, in order, with consecutive repeats removed. */
function alternatingActors({ monitor, nowMs }: AnalysisContext, entity: EntityRef): readonly string[] {
  const actors = monitor.events
    .filter((event) => event.name === 'person.acted' && event.observedAtMs >= nowMs - conflictWindowMs)
    .filter(({ entity: on }) => on.kind === entity.kind && on.id === entity.id)
    .map(({ attributes }) => String(attributes.person ?? 'somebody'));
  return actors.filter((actor, i) => actor !== actors[i - 1]);
}
