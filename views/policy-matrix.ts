import { type PolicyCell, type PolicyScope, policyCells } from '../agent/guard/policy-analysis/matrix.ts';
import { type MoveOutlook, serviceOutlooks } from '../agent/guard/policy-analysis/service-outlook.ts';
import { changedPolicySettings, type PolicySettingChange } from '../agent/guard/policy-analysis/setting-changes.ts';
import { unknownClusterNames } from '../agent/policy/lint/cluster-names.ts';
import type { Policy } from '../agent/policy/policy.ts';
import { lintPolicy } from '../agent/policy/policy-reader.ts';
import { t, term } from '../model/messages/language.ts';
import { type Rendered, renderForDisplay } from '../model/messages/render.ts';
import { formatDateTimeWithZone } from '../model/text.ts';
import type { AgentMode, VerdictEffect } from '../model/verdict.ts';

export interface PolicyMatrixCell extends PolicyCell {
  /** The effect under the current policy, if the compared file changes it. */
  readonly was: VerdictEffect | null;
  /** Set if the effect stays, but under another condition. Null if there was none. */
  readonly wasCondition?: string | null;
}

/** What a policy permits, by target and action. Every front end shows this. */
export interface PolicyMatrixView {
  readonly cells: readonly PolicyMatrixCell[];
  /** The everyday moves on each workload. Absent if no agent was asked. */
  readonly services?: readonly Rendered<MoveOutlook>[];
  /** Null if no agent was asked, and the rows stand for any target of a role or kind. */
  readonly cluster: string | null;
  readonly policy: { readonly name: string; readonly hash: string; readonly mode: AgentMode };
  /** Null unless a file was compared with the current policy. */
  readonly settings: readonly PolicySettingChange[] | null;
  readonly notes: readonly string[];
  readonly warnings: readonly string[];
}

/** @param candidate a policy to show instead of the current one, with what it would change */
export function policyMatrixView(current: PolicyScope, candidate: Policy | null, nowMs: number): PolicyMatrixView {
  // Loading a valid file also ends a lowered mode.
  const shown = candidate === null ? current : { ...current, policy: candidate, mode: candidate.mode };
  const before = policyCells(current);
  const cells = (candidate === null ? before : policyCells(shown)).map((cell, index): PolicyMatrixCell => {
    const { effect, condition } = before[index]!;
    if (effect !== cell.effect) return { ...cell, was: effect };
    return { ...cell, was: null, ...(condition !== cell.condition && { wasCondition: condition }) };
  });
  const { policy, mode } = shown;
  return renderForDisplay({
    cells,
    services: serviceOutlooks(shown),
    cluster: current.cluster?.inventory.clusterId ?? null,
    policy: { name: policy.name, hash: policy.hash, mode },
    settings:
      candidate === null || candidate === current.policy ? null : changedPolicySettings(current.policy, candidate),
    notes: notesOf(shown, nowMs),
    warnings: [
      ...lintPolicy(policy, policy.name),
      ...(current.cluster ? unknownClusterNames(policy, current.cluster.inventory) : []),
    ].map(({ message, hint }) => (hint ? `${message}; ${hint}` : message)),
  });
}

function notesOf({ policy, mode }: PolicyScope, nowMs: number): string[] {
  const windows = policy.windows.map(({ id, effect, why, spanAt }) => {
    const span = spanAt(nowMs);
    return span === null
      ? t`During window ${id}: ${term(effect)}. ${why}`
      : t`Window ${id} is open until ${formatDateTimeWithZone(span.toMs)}: ${term(effect)}. ${why}`;
  });
  return [
    ...(mode === policy.mode
      ? []
      : [t`The mode is lowered from ${term(policy.mode)} until a valid policy file loads.`]),
    ...windows,
    t`A cell is the most that the policy permits. Limits, windows and holds can still refuse an action.`,
  ];
}
