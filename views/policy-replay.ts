import { type ReplayedVerdict, replayPolicy } from '../agent/guard/policy-analysis/replay.ts';
import type { Knowledge } from '../agent/knowledge/knowledge.ts';
import { recallSince } from '../agent/knowledge/recall.ts';
import type { Policy } from '../agent/policy/policy.ts';
import type { DecisionId } from '../model/entity.ts';
import type { Inventory } from '../model/inventory.ts';
import { type Rendered, renderForDisplay } from '../model/messages/render.ts';
import { type DecisionState, decisionState } from './decision.ts';

/** A past decision that gets a different verdict under the other policy. */
export interface PolicyReplayChange extends Rendered<ReplayedVerdict> {
  /** How the decision really ended, under the original policy. */
  readonly ended: DecisionState | null;
}

export interface PolicyReplayView {
  readonly decisions: number;
  readonly same: number;
  readonly changes: readonly PolicyReplayChange[];
}

/** Re-evaluates the decisions since `sinceMs` under another policy, and lists those whose verdict differs. */
export function policyReplayView(
  recent: Knowledge,
  policy: Policy,
  inventory: Inventory,
  sinceMs: number,
): PolicyReplayView {
  const knowledge = recallSince(recent, sinceMs);
  const history = [...knowledge.decisions.values()].flatMap(({ plan, verdict }) =>
    verdict === null || plan.atMs < sinceMs
      ? []
      : [{ plan, verdict, severity: knowledge.incidents.get(plan.incidentId)?.severity }],
  );
  const changed = replayPolicy(history, policy, inventory).filter(({ was, now }) => was !== now);
  const changes = changed.map((row) => ({ ...row, ended: endOf(knowledge, row.decisionId) }));
  return renderForDisplay({ decisions: history.length, same: history.length - changes.length, changes });
}

function endOf(knowledge: Knowledge, id: DecisionId): DecisionState | null {
  const decision = knowledge.decisions.get(id);
  return decision === undefined ? null : decisionState(decision);
}
