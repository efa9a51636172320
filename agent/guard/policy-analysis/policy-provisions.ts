import { actionEntryOf, areAllPagingActions, settingsOf } from '../../../model/actions.ts';
import { t } from '../../../model/messages/language.ts';
import {
  blocksDestination,
  containmentKindAppliedBy,
  isEvidenceAction,
} from '../../../model/security/containment-kinds.ts';
import type { Statement } from '../../../model/statement.ts';
import type { AgentMode } from '../../../model/verdict.ts';
import { owningTeamOf } from '../../monitor/domains.ts';
import { indexInventory } from '../../monitor/inventory-index.ts';
import { findNodeGroupById } from '../../monitor/node-groups.ts';
import { type CapacityPolicy, capacitySettingsFor, warmUpSettingsFor } from '../../policy/capacity-schema.ts';
import { policyOfTeam } from '../../policy/domain-policy.ts';
import type { Formula } from '../../policy/lint/formula.ts';
import { nodeGroupSettings } from '../../policy/node-settings.ts';
import { isSelectedForPatching } from '../../policy/patching-schema.ts';
import { policyOfPlatform } from '../../policy/platform-policy.ts';
import type { Policy } from '../../policy/policy.ts';
import { disruptionOf } from '../disruption.ts';
import type { Guard } from '../guard.ts';
import { lessAutonomousMode } from '../limits/trust.ts';
import { type ActionCase, caseOnAnyTarget, caseOnCluster, sampleActionOn } from './action-cases.ts';
import type { PolicyProvision } from './effect-bound.ts';
import { conjunction, disjunction, negated, opaqueAtom } from './formula.ts';
import { ruleProvisions, whenRuleMatches } from './rule-provisions.ts';

export type PoliciesInForce = Pick<Guard, 'policy' | 'mode' | 'platformLimits'>;

const restriction = (rule: string, effect: 'ask' | 'deny', restricts: Formula = true): PolicyProvision => ({
  rule,
  effect,
  grants: false,
  restricts,
});

/** All that the policies say about an action, whatever the time and the health of the cluster. */
export function policyProvisions(
  { policy, mode, platformLimits }: PoliciesInForce,
  subject: ActionCase,
): PolicyProvision[] {
  const platform = policyOfPlatform(policy, platformLimits);
  const isExempt = platform === undefined || ('code' in platform && areAllPagingActions([subject.action]));
  const all = [
    ...exceptForPages(ofRulesAndMode(policy, lessAutonomousMode(mode, policy.mode), subject), subject),
    ...impliedByContainment(policy, subject),
    restriction(
      'containment.askForDestinations',
      'ask',
      blocksDestination(subject.action.name) && policy.containment.askForDestinations,
    ),
    ...ofUndoing(policy, subject),
    ...ofPatching(policy, subject),
    ...(policy.capacity === undefined ? [] : ofCapacity(policy.capacity, subject)),
    ...teamsOf(subject).flatMap((team) => onlyRestrictions(`domain.${team.id}`, policyOfTeam(policy, team), subject)),
    ...(isExempt ? [] : onlyRestrictions('platform', platform, subject)),
  ];
  const unanswerable =
    policy.approval.from.length === 0 && disjunction(all.map(({ effect, restricts }) => effect === 'ask' && restricts));
  return [...all, restriction('approval', 'deny', unanswerable)].filter(
    ({ grants, restricts }) => grants !== false || restricts !== false,
  );
}

function ofRulesAndMode(policy: Policy, mode: AgentMode, subject: ActionCase): PolicyProvision[] {
  const { name } = subject.action;
  const { reversible, alwaysAsks = false } = actionEntryOf(subject.action);
  return [
    ...(policy.rulesByAction.get(name) ?? []).flatMap((rule) => ruleProvisions(rule, subject)),
    ...(policy.suspendedBy.get(name) ?? []).map(({ rule }) =>
      restriction(`lint.${rule.id}`, 'ask', rule.effect !== 'auto' || whenRuleMatches(rule, subject)),
    ),
    restriction('mode', 'deny', mode === 'observe'),
    restriction('mode', 'ask', alwaysAsks || mode === 'propose' || (mode === 'guarded' && !reversible)),
  ];
}

/** A page needs no approval under an `ask` rule or a mode. */
function exceptForPages(provisions: PolicyProvision[], { action }: ActionCase): PolicyProvision[] {
  if (!areAllPagingActions([action])) return provisions;
  const isWaived = ({ effect, rule }: PolicyProvision) => effect === 'ask' && !/^(lint|earned)\./.test(rule);
  return provisions.map((one) => (isWaived(one) ? { ...one, effect: 'auto', restricts: false } : one));
}

function onlyRestrictions(owner: string, policy: Policy | Statement, subject: ActionCase): PolicyProvision[] {
  if ('code' in policy) return [restriction(owner, 'ask')];
  return ofRulesAndMode(policy, policy.mode, subject).map((one) => {
    const isRule = policy.rules.some(({ id }) => id === one.rule);
    return { ...one, rule: `${owner}.${isRule ? 'rule.' : ''}${one.rule}`, grants: false };
  });
}

function teamsOf({ action, inventory }: ActionCase) {
  if (inventory?.domains === undefined) return [];
  const disrupted = disruptionOf(action, inventory).instanceIds.map((id) => ({ kind: 'instance', id }) as const);
  return [...new Set([action.target, ...disrupted].flatMap((entity) => owningTeamOf(entity, inventory) ?? []))];
}

/** Saving evidence is allowed by the rule that allows the containment after it. */
function impliedByContainment(policy: Policy, { action, inventory }: ActionCase): PolicyProvision[] {
  if (!isEvidenceAction(action.name)) return [];
  return [...policy.rulesByAction].flatMap(([name, rules]) => {
    if (containmentKindAppliedBy(name) === undefined || actionEntryOf(name).targetKind !== action.target.kind)
      return [];
    const next = sampleActionOn(name, action.target);
    const subject = inventory === null ? caseOnAnyTarget(next, null) : caseOnCluster(next, inventory);
    const before = (formula: Formula) => conjunction([opaqueAtom(t`${name} follows`), formula]);
    return rules
      .filter(({ grants }) => grants.has(name))
      .flatMap((rule) => ruleProvisions(rule, subject))
      .map((one) => ({ ...one, grants: before(one.grants), restricts: before(one.restricts) }));
  });
}

/** An undo asks under any `auto` rule that does not accept proven evidence. */
function ofUndoing(policy: Policy, subject: ActionCase): PolicyProvision[] {
  const rules = policy.rulesByAction.get(subject.action.name)?.filter(({ effect }) => effect === 'auto') ?? [];
  if (settingsOf(subject.action).revert === undefined || rules.every(({ evidence }) => evidence === 'proven'))
    return [];
  const isProven = disjunction(rules.map((rule) => rule.evidence === 'proven' && whenRuleMatches(rule, subject)));
  const isUndo = opaqueAtom(t`it undoes a change set, or a person’s recent change`);
  return [restriction('recentChange', 'ask', conjunction([isUndo, negated(isProven)]))];
}

function ofPatching({ patching }: Policy, { action: { name, target }, inventory }: ActionCase): PolicyProvision[] {
  if (name === 'node.restart-services' && !patching?.restartServices) return [restriction('patching', 'deny')];
  if (name !== 'node.patch') return [];
  if (patching === undefined || (inventory !== null && !isSelectedForPatching(target.id, patching.hosts)))
    return [restriction('patching', 'deny')];
  const asks =
    patching.approval === 'always'
      ? t`it is part of a patch rollout`
      : t`the rollout updates a kernel or cannot be rolled back`;
  return [restriction('patching', 'ask', opaqueAtom(asks))];
}

/** `capacity:` binds only planned changes. A remediation may scale the same target. */
function ofCapacity(
  capacity: CapacityPolicy,
  { action: { name, target }, inventory, values }: ActionCase,
): PolicyProvision[] {
  if (inventory === null) return [];
  const group = target.kind === 'node-group' ? findNodeGroupById(inventory, target.id) : undefined;
  if (group === undefined && Number.isNaN(values.plan.to)) return [];
  const serviceId = indexInventory(inventory).workloads.get(target.id)?.serverless?.serviceId ?? '';
  const ofWorkload = () =>
    name === 'workload.keep-warm' ? warmUpSettingsFor(serviceId, capacity) : capacitySettingsFor(target.id, capacity);
  const {
    acts,
    floor = 0,
    ceiling = '',
  } = { acts: false, floor: 0, ceiling: undefined, ...(group ? nodeGroupSettings(group, capacity) : ofWorkload()) };
  const refused = acts
    ? t`planned capacity would leave ${floor}..${ceiling}`
    : t`it is planned capacity, which only recommends`;
  return [restriction('capacity', 'deny', opaqueAtom(refused))];
}
