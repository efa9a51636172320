import type { AgentCommand, LiveGroups } from '../../model/command.ts';
import type { Operator } from '../../model/plans/approval.ts';
import type { OperatorGroup, OperatorRole } from './policy-schema.ts';

/*
 * Authorization uses the identity that the front end authenticated: `unix:maria`, `slack:U012AB`, `token:ci`,
 * `mtls:CN`. Display names can be forged and are never used.
 */

interface GroupPolicy {
  readonly people: Readonly<Record<string, OperatorGroup>>;
}

const ranks: readonly OperatorRole[] = ['viewer', 'operator', 'approver', 'admin'];

function hasRank(role: OperatorRole, needed: OperatorRole): boolean {
  return ranks.indexOf(role) >= ranks.indexOf(needed);
}

/** Whether this role may answer approval requests. */
export function canApprove(role: OperatorRole): boolean {
  return hasRank(role, 'approver');
}

/**
 * The groups that an operator belongs to, by exact identity.
 * @param live members of Slack or OpenID Connect groups; a missing group has no members, so a failed lookup denies
 * access
 */
export function groupsOfOperator(operatorId: string, policy: GroupPolicy, live: LiveGroups = new Map()): string[] {
  if (isSlackBot(operatorId)) return [];
  return Object.entries(policy.people)
    .filter(([, group]) => group.users.includes(operatorId) || isLiveMember(operatorId, group, live))
    .map(([id]) => id)
    .sort();
}

/**
 * The key under which to look up an external group's members for this operator. A Slack identity can only be in Slack
 * groups, and an OIDC identity only in OIDC groups.
 */
export function externalGroupKeyFor(operatorId: string, { slackGroup, oidcGroup }: OperatorGroup): string | undefined {
  if (operatorId.startsWith('oidc:')) return oidcGroup && `oidc:${oidcGroup}`;
  return operatorId.startsWith('slack:') ? slackGroup : undefined;
}

function isLiveMember(operatorId: string, group: OperatorGroup, live: LiveGroups): boolean {
  const key = externalGroupKeyFor(operatorId, group);
  if (key === undefined) return false;
  return live.get(key)?.has(operatorId.slice(operatorId.indexOf(':') + 1)) ?? false;
}

/** Slack user ids begin with U or W, and bot ids with B (https://api.slack.com/types/user). */
export function isSlackBot(operatorId: string): boolean {
  return operatorId.startsWith('slack:') && !/^slack:[UW][A-Z0-9]+$/.test(operatorId);
}

/**
 * Whether an identity could come from the front end that reported it. Slack and Discord ids are accepted only from that
 * platform. The policy itself never counts as an operator.
 */
export function isPlausibleIdentity(operator: Operator): boolean {
  if (operator.via === 'policy') return false;
  if (operator.via !== 'scenario' && operator.id.startsWith('discord:') !== (operator.via === 'discord')) return false;
  return operator.via === 'scenario' || operator.id.startsWith('slack:') === (operator.via === 'slack');
}

/** The highest role among an operator's groups; at least `viewer`. */
export function roleOfOperator(operator: Operator, policy: GroupPolicy, live?: LiveGroups): OperatorRole {
  if (!isPlausibleIdentity(operator)) return 'viewer';
  const roles = groupsOfOperator(operator.id, policy, live).map((group) => policy.people[group]!.role);
  return ranks.findLast((role) => roles.includes(role)) ?? 'viewer';
}

/** The minimum role for each command. Stopping the agent needs a lower role than resuming it. */
export const roleNeeded: Readonly<Record<AgentCommand['type'], OperatorRole>> = {
  'list-moves': 'viewer',
  'plan-rollout': 'viewer',
  'abort-rollout': 'operator',
  'start-rollout': 'approver',
  propose: 'operator',
  'draft-plan': 'operator',
  'offer-again': 'operator',
  pause: 'operator',
  hold: 'operator',
  silence: 'operator',
  mute: 'operator',
  unmute: 'operator',
  'resume-incident': 'operator',
  own: 'operator',
  feedback: 'operator',
  keep: 'operator',
  accept: 'operator',
  override: 'operator',
  'stop-after-step': 'operator',
  'pin-model': 'operator',
  'unpin-model': 'operator',
  'roll-back-model': 'operator',
  'adopt-change': 'operator',
  'give-back': 'approver',
  release: 'approver',
  'restart-in-turn': 'approver',
  answer: 'approver',
  revoke: 'approver',
  resume: 'approver',
  'reset-breaker': 'admin',
  'reset-record': 'admin',
};

export function canRunCommand(role: OperatorRole, command: AgentCommand['type']): boolean {
  return hasRank(role, roleNeeded[command]);
}

/** Identities listed in the given policy groups, for front ends that must name the approvers. */
export function listedApprovers(from: readonly string[], policy: GroupPolicy): string[] {
  return [...new Set(from.flatMap((id) => policy.people[id]?.users ?? []))].filter((id) => !isSlackBot(id));
}
