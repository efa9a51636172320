import { type ActionSpec, type ActionType, actionEntryOf, actionRefOf } from '../../../model/actions.ts';
import { type EntityRef, entityKey } from '../../../model/entity.ts';
import type { Inventory } from '../../../model/inventory.ts';
import { t } from '../../../model/messages/language.ts';
import type { Problem } from '../../../model/problem.ts';
import { formatAction } from '../../../model/text.ts';
import { findEntities, formatEntityCandidates } from '../../monitor/find-entities.ts';
import { indexInventory } from '../../monitor/inventory-index.ts';
import { findNodeGroupById } from '../../monitor/node-groups.ts';
import { topologyOf } from '../../monitor/topology.ts';
import type { PolicyTestFacts } from '../../policy/fact-overrides.ts';
import type { Policy } from '../../policy/policy.ts';
import type { PolicyFixture } from '../../policy/policy-fixture.ts';
import { decideVerdict, type GuardInput } from '../decide.ts';
import { type AgentStateForGuard, evaluatePlan } from '../guard.ts';
import { caseOnCluster, sampleActionOn } from './action-cases.ts';
import { buildFixture, explainPolicyForAction, explanationOfVerdict, type PolicyExplanation } from './explain.ts';
import { fixtureGuardInput, fixturePlanOf, supposedEvidence } from './fixture-cluster.ts';
import { withContainmentFixture } from './fixture-containment.ts';
import { actionTargetsKind, otherTargets, variantsOf } from './matrix-rows.ts';

export interface PolicyQuestion {
  readonly action: string;
  readonly target: string;
  /** Null for the policy in force. */
  readonly policy: Policy | null;
  readonly set: PolicyTestFacts;
}

export interface LivePolicyExplanation extends PolicyExplanation {
  /** The action as it was judged, with its target and value. */
  readonly subject: string;
  /** False if only the target's own facts come from the cluster. */
  readonly live: boolean;
  /** What it was evaluated on, as a sentence. */
  readonly basis: string;
}

export type LiveExplainResult =
  | { readonly ok: true; readonly explanation: LivePolicyExplanation }
  | { readonly ok: false; readonly problems: readonly Problem[] };

/** Facts of the supposed plan, which can be set without contradicting the cluster. */
const planFact = /^(plan|diagnosis|rehearsal|incident)\./;

/** The guard's verdict on one action now. Null if the action is unknown, or the cluster has no such target. */
export function explainOnLiveCluster(
  agent: AgentStateForGuard,
  question: PolicyQuestion,
  nowMs: number,
): LiveExplainResult | null {
  const { inventory } = agent.monitor;
  const type = actionRefOf(question.action, agent.guard.policy.customActions);
  if (inventory === null || type === null) return null;
  const [target, ...others] = targetsNamed(question.target, type, inventory);
  if (target === undefined) return null;
  if (others.length > 0) {
    const message = t`${question.target} is ambiguous: it matches ${formatEntityCandidates([target, ...others])}`;
    return { ok: false, problems: [{ code: 'ENTITY_AMBIGUOUS', message, where: 'target', hint: entityKey(target) }] };
  }
  const guard =
    question.policy === null ? agent.guard : { ...agent.guard, policy: question.policy, mode: question.policy.mode };
  const set = { at: `${new Date(nowMs).toISOString().slice(0, 16)}Z`, ...question.set };
  if (!Object.keys(question.set).every((fact) => planFact.test(fact)))
    return explainOnLikeTarget(sampleActionOn(type, target), inventory, { ...guard.policy, mode: guard.mode }, set);
  const made = buildFixture(guard.policy, set);
  if (!made.ok) return made;
  const fixture = { ...made.fixture, atMs: nowMs };
  const action = liveActionOf(type, target, fixture, inventory);
  const example = fixtureGuardInput(fixture, type, target.id, guard.policy).facts;
  const plan = fixturePlanOf(fixture, action, { ...example, inventory });
  const decide = ({ stepIds: _, ...input }: GuardInput) => {
    const facts = {
      ...input.facts,
      ...supposedEvidence(fixture, action, inventory, guard.policy),
      madeUp: 'parameters' as const,
      causeSinceMs: example.causeSinceMs,
      severity: fixture.severity,
    };
    return decideVerdict({ ...input, ...withContainmentFixture(plan, facts) });
  };
  const verdict = evaluatePlan({ ...agent, guard }, plan, 'apply', nowMs, undefined, decide)!;
  const basis = t`Evaluated now on the live cluster ${inventory.clusterId}, supposing a SEV${fixture.severity} ${fixture.cause} with confidence ${fixture.confidence}; --set changes that.`;
  return {
    ok: true,
    explanation: { ...explanationOfVerdict(verdict), subject: formatAction(action), live: true, basis },
  };
}

/** As in the matrix, a workload also stands for its instances; the first one is taken. */
function targetsNamed(text: string, type: ActionType, inventory: Inventory): EntityRef[] {
  const found = findEntities(inventory, text);
  const named =
    found.length > 0 ? found : otherTargets(inventory).filter((one) => one.id === text || entityKey(one) === text);
  const fitting = named.filter(({ kind }) => actionTargetsKind(type, kind));
  if (fitting.length > 0 || !actionTargetsKind(type, 'instance')) return fitting;
  return named
    .flatMap(
      ({ kind, id }) => (kind === 'workload' && indexInventory(inventory).instancesOfWorkload.get(id)?.[0]) || [],
    )
    .map(({ id }) => ({ kind: 'instance', id }));
}

function liveActionOf(
  type: ActionType,
  target: EntityRef,
  { to, change, bytes }: PolicyFixture,
  inventory: Inventory,
): ActionSpec {
  const { workloads, jobs } = indexInventory(inventory);
  const sized = target.kind === 'node-group' ? findNodeGroupById(inventory, target.id) : workloads.get(target.id);
  const count = to ?? (sized?.desired ?? jobs.get(target.id)?.parallelism ?? 0) + (change ?? 1);
  const { sample, fromCluster } = actionEntryOf(type);
  const action = sampleActionOn(type, target, {
    ...sample({ to: count, count, bytes }),
    ...fromCluster?.(target.id, topologyOf(inventory)),
  });
  return variantsOf(action, inventory)[0]?.[1] ?? action;
}

/** Facts such as `target.healthy` cannot be set on the live cluster, so the simulated one gets a copy of the target. */
function explainOnLikeTarget(
  action: ActionSpec,
  inventory: Inventory,
  policy: Policy,
  set: PolicyTestFacts,
): LiveExplainResult {
  const { target } = caseOnCluster(action, inventory).values;
  const copied = [
    ...(['role', 'workload', 'namespace', 'node', 'zone', 'site'] as const)
      .filter((key) => target[key] !== '')
      .map((key) => [`target.${key}`, target[key]]),
    ...('target.role' in set || target.role === '' ? [] : [['target.holdsData', target.holdsData]]),
    ...Object.entries(target.labels).map(([key, value]) => [`target.labels.${key}`, value]),
  ];
  const result = explainPolicyForAction(action.name, target.id, policy, { ...Object.fromEntries(copied), ...set });
  if (!result.ok) return result;
  const basis = t`Evaluated on a simulated healthy cluster with a copy of ${target.id}, because --set changes facts of the cluster.`;
  return {
    ok: true,
    explanation: { ...result.explanation, subject: `${action.name} ${target.id}`, live: false, basis },
  };
}
