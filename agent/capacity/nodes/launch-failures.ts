import { exponentialBackoffMs } from '../../../model/backoff.ts';
import type { LaunchCause, NodeGroup, NodeGroupMember } from '../../../model/capacity/node-group.ts';
import type { Inventory } from '../../../model/inventory.ts';
import { type Statement, verbatimStatement } from '../../../model/statement.ts';
import { actionHistory, refusalHistory } from '../../knowledge/action-history.ts';
import type { Knowledge } from '../../knowledge/knowledge.ts';
import { actionsOnNodeGroup } from '../../knowledge/node-history.ts';
import { nodeGroupMemberPhase } from '../../monitor/node-groups.ts';
import type { NodeGroupSettings } from '../../policy/node-settings.ts';

/** A launch attempt that did not produce a node. */
export interface FailedNodeLaunch {
  readonly atMs: number;
  /** Why the launch failed; null if the journal records only that the failed machine was removed. */
  readonly cause: LaunchCause | 'unjoined' | null;
  readonly detail: Statement | null;
  /** The machine left behind by the failed launch, while it exists. */
  readonly member?: NodeGroupMember;
}

const [firstWaitMs, longestWaitMs] = [60_000, 30 * 60_000];
const rememberedMs = 4 * longestWaitMs;

/**
 * Failed launches since the last successful one, oldest first. They are read from the journal and the provider, so they
 * survive a restart.
 */
export function failedNodeLaunches(
  group: NodeGroup,
  settings: NodeGroupSettings,
  { knowledge, inventory, nowMs }: { knowledge: Knowledge; inventory: Inventory; nowMs: number },
): FailedNodeLaunch[] {
  const phaseOf = (member: NodeGroupMember) => nodeGroupMemberPhase(member, inventory, settings, nowMs);
  const left = group.members.flatMap((member): FailedNodeLaunch[] => {
    const [phase, atMs, { failure }] = [phaseOf(member), member.createdAtMs ?? 0, member];
    if (phase === 'unjoined') return [{ atMs: atMs + settings.joinWithinMs, cause: phase, detail: null, member }];
    const detail = failure === undefined ? null : verbatimStatement(failure.detail);
    return phase === 'failed' ? [{ atMs, cause: failure?.cause ?? 'creation-failed', detail, member }] : [];
  });
  const calls = actionsOnNodeGroup([...actionHistory(knowledge, nowMs), ...refusalHistory(knowledge, nowMs)], group);
  const earlier = calls.flatMap(({ atMs, playbook, launchFailure }): FailedNodeLaunch[] => {
    if (launchFailure !== undefined) return [{ atMs, ...launchFailure }];
    return playbook === 'capacity-discard-node' ? [{ atMs, cause: null, detail: null }] : [];
  });
  if (group.failure !== undefined) earlier.push({ ...group.failure, detail: verbatimStatement(group.failure.detail) });
  const worked = group.members.filter((member) => ['joined', 'unmatched'].includes(phaseOf(member)));
  const sinceMs = Math.max(nowMs - rememberedMs, ...worked.map(({ createdAtMs }) => createdAtMs ?? 0));
  return [...left, ...earlier.filter(({ atMs }) => atMs > sinceMs)].sort((a, b) => a.atMs - b.atMs);
}

/** Time of the next launch attempt, with exponential backoff. */
export function launchRetryAtMs(failed: readonly FailedNodeLaunch[]): number {
  const waitMs = exponentialBackoffMs(firstWaitMs, failed.length - 1, longestWaitMs);
  return (failed.at(-1)?.atMs ?? Number.NEGATIVE_INFINITY) + waitMs;
}
