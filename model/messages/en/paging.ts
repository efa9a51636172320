import type { ReasonCode } from '../../plans/reason-codes.ts';
import { shellQuote } from '../../strings/shell-quote.ts';
import { durationText, formatDateTimeWithZone, formatPropertyOfEntity, formatTimeWithZone } from '../../text.ts';
import { phrase, t, term, translated } from '../language.ts';

/** What an operator can do about each refusal. Codes that are not listed need another plan. */
const unblockHints: Readonly<Partial<Record<ReasonCode, string>>> = {
  RECOVERY_PENDING: phrase('measured recovery, or accepting the current level'),
  GUARD_NO_RULE: phrase('a policy rule that allows it (homeostat policy matrix)'),
  GUARD_RULE_DENY: phrase('a change to that policy rule'),
  GUARD_MODE: phrase('a higher mode in the policy'),
  GUARD_STOP: 'homeostat resume',
  GUARD_PAUSED: 'homeostat resume',
  GUARD_LEASE: phrase('acquiring the lease, which another agent must release first'),
  GUARD_UNSUPPORTED_ACTION: phrase('an integration that supports the action'),
  GUARD_INVENTORY_COLLAPSED: phrase('a complete inventory of the cluster (homeostat doctor)'),
  GUARD_DATA_STALE: phrase('fresh data (homeostat doctor)'),
  GUARD_FACTS_NOT_FRESH: phrase('fresh data (homeostat doctor)'),
  GUARD_TARGETS_AT_ONCE: phrase('a higher limits.targetsAtOnce in the policy'),
  GUARD_CHANGE_BUDGET: phrase('a higher limits.changeBudget in the policy'),
  GUARD_NOT_DUE: phrase('nothing; it goes ahead when it is due'),
  GUARD_VOLUME_SIZE: phrase('a higher limits.volumeMax in the policy'),
  GUARD_PLATFORM: phrase('a change to the platform limits'),
  GUARD_DOMAIN: phrase("a change to the owning team's policy"),
  GUARD_PROPOSAL_RISK: phrase('the same proposal from an operator'),
  GUARD_UNREHEARSED: phrase('the same proposal from an operator'),
  GUARD_HELD: phrase('the end of the hold'),
  GUARD_BREAKER: phrase('a reset by an admin'),
  GUARD_IN_FLIGHT: phrase('completion of the running plan'),
  GUARD_NEXT_WAVE: phrase('nothing; it goes ahead in a later wave'),
  GUARD_NOBODY_TO_ASK: phrase('approvers in the policy'),
  APPROVAL_EXPIRED: phrase('an approval, when it is requested again'),
  GUARD_CAPACITY: phrase('another replica, or a limit for this workload under limits.workloads in the policy'),
  GUARD_QUORUM: phrase('recovery of the other members of the replica group'),
  GUARD_STORM: phrase('repair of the shared cause, or a higher limits.storm in the policy'),
  GUARD_PERSON_CHANGE: phrase('a shorter limits.personQuiet in the policy'),
  GUARD_HOLD_DOWN: phrase('a shorter limits.holdDown in the policy'),
  GUARD_WINDOW: phrase('a change to that window in the policy'),
  GUARD_NEEDS: phrase('recovery of that dependency'),
  PLAN_NONE: phrase('a new playbook, or a proposal'),
};

/** The command that goes with a hint; null if it needs a name that is not known. */
export function unblockCommand(code: ReasonCode, incident: string | null, target: string | null): string | null {
  if (code === 'GUARD_HELD') return target && `homeostat resume ${shellQuote(target)}`;
  if (code === 'GUARD_BREAKER') return target && `homeostat breaker reset ${shellQuote(target)} --why "repaired"`;
  if (code === 'APPROVAL_EXPIRED') return incident && `homeostat reoffer ${incident}`;
  if (code === 'RECOVERY_PENDING') return incident && `homeostat incident accept ${incident} --why "the new normal"`;
  return code === 'PLAN_NONE' || !(code in unblockHints) ? incident && `homeostat plan moves ${incident}` : null;
}

/** Messages for pages and other notifications. */
export const pagingMessages = {
  /**
   * Tells the operator how to unblock the agent: the approve command, or a hint for the reason code. Adds the time at
   * which the block expires, if any.
   */
  'freed-by': (it: { approve: string | null; code: ReasonCode; endsAtMs: number | null; command?: string }) => {
    const hint = translated(unblockHints[it.code] ?? phrase('another plan')) + (it.command ? ` (${it.command})` : '');
    const way = it.approve === null ? hint : `homeostat approve ${it.approve}`;
    return it.endsAtMs === null ? way : t`${way}, or waiting until ${formatDateTimeWithZone(it.endsAtMs)}`;
  },
  'merge-it': ({ url }: { url: string }) =>
    t`The target is managed in a repository. Merge or close ${url}; the agent verifies the change once it is deployed.`,
  'not-merged': ({ url }: { url: string }) => t`${url} was closed, or was not deployed within a day`,
  since: ({ what, sinceMs, forMs }: { what: string; sinceMs: number; forMs: number | null }) => {
    const time = formatTimeWithZone(sinceMs);
    return forMs === null || forMs < 1_000
      ? t`${what} (since ${time})`
      : t`${what} (for ${durationText(forMs)}, since ${time})`;
  },
  /** One step of a plan in words. `*` in the template stands for the targets. */
  'action-title': (it: { template: string; targets: string; detail: string; isFirst: boolean }) => {
    const words = translated(it.template);
    return (
      (it.isFirst ? words : words.charAt(0).toLowerCase() + words.slice(1)).replace('*', () => it.targets) + it.detail
    );
  },
  'in-turn': ({ all }: { all: readonly string[] }) => all.join(t`, then `),
  listed: ({ all }: { all: readonly string[] }) => all.join(', '),
  'agent-is-on-it': () => t`The agent is on it.`,
  'resolved-without-page': ({ incident, title, afterMs }: { incident: string; title: string; afterMs: number }) =>
    t`No action needed: SEV1 ${incident} was resolved after ${durationText(afterMs)} without a page: ${title}`,
  'incident-is-over': () => t`It is resolved.`,
  'nothing-is-done': ({ why }: { rule: string; why: string }) => t`Remediation is blocked: ${why}`,
  'plan-asks': (it: { decision: string; does: readonly string[]; rule: string; why: string }) =>
    t`${it.decision} ${it.does.join(t`, then `)} is waiting for approval: ${it.why}`,
  'plan-refused': (it: { decision: string; does: readonly string[]; rule: string; why: string }) =>
    t`${it.decision} ${it.does.join(t`, then `)} is denied by the policy: ${it.why}`,
  'freed-by-line': ({ freedBy }: { freedBy: string }) => t`To unblock: ${freedBy}`,
  'known-cause': ({ cause, of }: { cause: string; of: string }) => formatPropertyOfEntity(term(cause), of),
  'known-reason': ({ why }: { why: string }) => `- ${why}`,
  'have-in-common': (it: {
    count: number;
    node: string | null;
    version: string | null;
    exitCode: number | null;
    line: string | null;
  }) => {
    const named = {
      [term('node')]: it.node,
      [term('version')]: it.version,
      [phrase('exit code')]: it.exitCode,
      [phrase('the last line >')]: it.line,
    };
    const shared = Object.entries(named).flatMap(([name, value]) =>
      value === null ? [] : `${translated(name)} ${value}`,
    );
    return t`${it.count} are unhealthy and have in common: ${shared.join(', ')}`;
  },
  'wrote-last': ({ instance }: { instance: string }) => t`last log lines of ${instance}:`,
  /** A command for the operator to run. */
  command: ({ command }: { command: string }) => command,
  'plan-ended': (it: {
    decision: string;
    result: 'succeeded' | 'failed' | 'inconclusive' | 'error';
    undone: 'not-needed' | 'undone' | 'undo-failed';
    summary: string;
  }) => `${it.decision} ${term(it.result)}${it.undone === 'not-needed' ? '' : `, ${term(it.undone)}`}: ${it.summary}`,
  'late-effect': ({ call, action, target }: { call: string; action: string; target: string }) =>
    t`${call}: a late effect of ${action} on ${target}`,
  'late-effect-told': ({ state, detail }: { state: string; detail: string }) =>
    t`it had been recorded as ${term(state)}; the engine now reports: ${detail}`,
  'policy-refused': ({ policy, mode }: { policy: string; mode: string }) =>
    t`policy file rejected; ${policy} stays in force, in mode ${term(mode)}`,
};
