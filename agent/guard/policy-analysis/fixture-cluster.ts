import {
  type ActionRef,
  type ActionSpec,
  type ActionType,
  actionDoes,
  actionEntryOf,
  actionSpecOf,
  actionTypeOf,
  inverseTypeOf,
} from '../../../model/actions.ts';
import { workloadHoldsData } from '../../../model/cluster/stored-data.ts';
import type { EntityKind } from '../../../model/entity.ts';
import type { ClusterNode, Instance, Inventory, WorkloadRole } from '../../../model/inventory.ts';
import { phrase } from '../../../model/messages/language.ts';
import type { Plan } from '../../../model/plan.ts';
import { kindsProvableFor } from '../../../model/plans/plan-evidence.ts';
import { planKindOf } from '../../../model/plans/plan-kind.ts';
import { statement, verbatimStatement } from '../../../model/statement.ts';
import { servicesBehind } from '../../analyze/services/service-graph.ts';
import { type ActionHistoryEntry, trackRecordKey } from '../../knowledge/track-record.ts';
import { topologyOf } from '../../monitor/topology.ts';
import { supposedCustomActions } from '../../policy/custom-actions.ts';
import { grantsTrials } from '../../policy/grants-trials.ts';
import type { Policy } from '../../policy/policy.ts';
import { defaultPolicyFixture, type PolicyFixture } from '../../policy/policy-fixture.ts';
import { blastRadiusOf } from '../blast-radius.ts';
import { unmet } from '../evidence/evidence-case.ts';
import type { ClusterFacts } from '../facts.ts';
import { planFootprintOf } from '../footprint.ts';
import type { GuardInput } from '../guard-input.ts';
import { targetClassOf } from '../target-roles.ts';
import { defaultFixtureCount, withFixtureCapacityTarget } from './fixture-capacity.ts';
import { withContainmentFixture } from './fixture-containment.ts';
import { withFixtureSelectorFacts } from './fixture-selectors.ts';

/** Replica count of the example workload, large enough that one replica is a small share. */
const exampleReplicas = 20;

/** Builds the guard's input for a policy test or `policy explain`, using a synthetic cluster. */
export function fixtureGuardInput(given: PolicyFixture, ref: ActionRef, targetId: string, policy: Policy): GuardInput {
  const type = actionTypeOf(ref);
  // An owner's action runs only in its own workload.
  const isOwn = type.definition !== undefined && given.workload === defaultPolicyFixture(given.mode, 0).workload;
  const workload = isOwn ? type.definition?.workload || targetId : given.workload;
  const fixture = { ...given, workload, to: given.to ?? defaultFixtureCount(type.name, targetId, policy) };
  const action = actionOf(fixture, type, targetId);
  const cluster = withFixtureSelectorFacts(inventoryOf(fixture, action), fixture, action, policy);
  const inventory = withFixtureCapacityTarget(cluster, action, desiredOf(fixture));
  const facts = factsOf(fixture, action, inventory, policy);
  const plan = fixturePlanOf(fixture, action, facts);
  const record = {
    succeeded: fixture.recordSucceeded,
    failed: 0,
    lowerBound: fixture.recordLowerBound,
    demoted: fixture.recordDemoted,
  };
  const targetClass = targetClassOf(action.target, inventory);
  // If the test sets the agent's mode, treat that mode as if the policy file had set it.
  const asIf = { ...policy, mode: fixture.mode, customActions: supposedCustomActions(policy) };
  const rules = ['*', ...policy.rules.map((rule) => rule.id)];
  const effectiveRecord = new Map(rules.map((rule) => [trackRecordKey(rule, fixture.playbook, targetClass), record]));
  return {
    ...withContainmentFixture(plan, facts),
    purpose: 'apply',
    policy: asIf,
    mode: fixture.mode,
    nowMs: fixture.atMs,
    approval: null,
    effectiveRecord,
  };
}

function actionOf(fixture: PolicyFixture, type: ActionType, id: string): ActionSpec {
  const { targetKind, otherTargetKind = targetKind, sample } = actionEntryOf(type);
  // An owner's action that interrupts is judged on one instance, like a restart. So is any name but its workload's.
  const isOnInstance = type.definition?.workload !== id || actionDoes(type, 'instance', 'interrupts', 'stops');
  const kind = type.definition && isOnInstance ? otherTargetKind : targetKind;
  const count = fixture.to ?? desiredOf(fixture) + (fixture.change ?? 1);
  return actionSpecOf(type, { kind, id }, sample({ to: fixture.to, count, bytes: fixture.bytes ?? null }));
}

/** The desired replica count before the action, derived from `to` and `change` if they are set. */
function desiredOf({ to, change }: PolicyFixture): number {
  if (to === null) return exampleReplicas;
  const by = change ?? 1;
  return to >= by ? to - by : to + by;
}

function inventoryOf(fixture: PolicyFixture, action: ActionSpec): Inventory {
  const { target } = action;
  const idOf = (kind: EntityKind, other: string) => (target.kind === kind ? target.id : other);
  const workloadId = idOf('workload', fixture.workload);
  const nodeId = idOf('node', fixture.node);
  const desired = target.kind === 'workload' ? desiredOf(fixture) : exampleReplicas;
  const first = fixtureInstanceOf({ id: idOf('instance', 'member-0'), workloadId, nodeId, labels: fixture.labels });
  const peers = Array.from({ length: Math.max(0, desired - 1) }, (_, index) =>
    fixtureInstanceOf({ id: `member-${index + 1}`, workloadId, nodeId: 'node-b', labels: {} }),
  );
  const others = Array.from({ length: exampleReplicas }, (_, index) =>
    fixtureInstanceOf({ id: `other-${index}`, workloadId: 'other', nodeId: 'node-b', labels: {} }),
  );
  const workload = { version: 'current', previousVersion: 'previous' };
  const members = [first, ...peers].slice(0, 3).map((one) => ({ instanceId: one.id, online: true, inSync: true }));
  return {
    clusterId: idOf('cluster', 'example'),
    version: 1,
    observedAtMs: {},
    sites: [{ id: fixture.site, kind: 'core' }],
    zones: [
      { id: fixture.zone, siteId: fixture.site },
      { id: `${fixture.zone}-2`, siteId: fixture.site },
    ],
    nodes: [
      nodeOf(nodeId, fixture.zone, target.kind === 'node' ? fixture.labels : {}),
      nodeOf('node-b', `${fixture.zone}-2`, {}),
    ],
    workloads: [
      // A role that was not set stays empty, so that no rule about a role matches by accident.
      {
        ...workload,
        id: workloadId,
        role: fixture.role as WorkloadRole,
        desired,
        labels: target.kind === 'workload' ? fixture.labels : {},
      },
      { ...workload, id: 'other', role: 'gateway', desired: exampleReplicas, labels: {} },
    ],
    instances: desired === 0 ? others : [first, ...peers, ...others],
    replicaGroups:
      target.kind === 'replica-group'
        ? [{ id: target.id, members, leaderId: 'member-0', quorum: 2, minInSync: 2 }]
        : [],
    queues: target.kind === 'queue' ? [{ id: target.id, kind: 'stream', consumerPaused: false }] : [],
    jobs: target.kind === 'job' ? [{ id: target.id, workloadId, state: 'running', attempts: 1 }] : [],
    edges: [],
    ...changesFor(action, workloadId),
  };
}

/** Adds the object that a patch is for, or an old change so that there is something to revert. */
function changesFor(
  { name, target, params }: ActionSpec,
  workloadId: string,
): Pick<Inventory, 'revertibleChanges' | 'patchTargets'> {
  const scope = { workloadIds: [workloadId], affectedIds: [workloadId], rolledIds: [] };
  if (name === 'resource.patch') return { patchTargets: [{ entity: target, ...scope }] };
  if (name !== 'change.revert') return {};
  const state = { atMs: 0, mayBeManual: false, isOffered: true, triedAtMs: null, faultLasts: true };
  return { revertibleChanges: [{ id: params.changeId, entity: target, ...scope, ...state }] };
}

export function fixtureInstanceOf(own: Pick<Instance, 'id' | 'workloadId' | 'nodeId' | 'labels'>): Instance {
  return {
    ...own,
    name: own.id,
    state: 'running',
    ready: true,
    generation: '1',
    startedAtMs: 0,
    restarts: 0,
    exits: [],
    networkAttached: true,
    cpuLimitCores: null,
    memoryLimitBytes: null,
    version: 'current',
  };
}

function nodeOf(id: string, zoneId: string, labels: ClusterNode['labels']): ClusterNode {
  return { id, zoneId, state: 'ready', cordoned: false, cpuCores: 8, memoryBytes: 2 ** 34, diskBytes: null, labels };
}

function factsOf(fixture: PolicyFixture, action: ActionSpec, inventory: Inventory, policy: Policy): ClusterFacts {
  return {
    inventory,
    madeUp: 'cluster',
    ...supposedEvidence(fixture, action, inventory, policy),
    freshlyRead: true,
    dataAgeMs: fixture.dataAgeMs,
    severity: fixture.severity,
    unhealthyInstances: unhealthyOf(fixture, action, inventory),
    baselineInstances: inventory.instances.length,
    holds: fixture.held
      ? [
          {
            entity: action.target,
            untilMs: fixture.atMs + 3_600_000,
            why: verbatimStatement('held'),
            personId: 'unix:example',
          },
        ]
      : [],
    inFlight: [],
    history: [
      ...earlierChanges(fixture.usedOnTarget, 'target', fixture, action),
      ...earlierChanges(fixture.usedInCluster, 'cluster', fixture, action),
    ],
    slos:
      policy.limits.errorBudget === undefined
        ? []
        : [
            {
              sloId: policy.limits.errorBudget.slo,
              value: 0,
              good: true,
              badMs: 0,
              budgetRatio: fixture.errorBudgetRatio,
            },
          ],
    paused: fixture.paused ? verbatimStatement('set') : null,
    stop: fixture.stop ? 'set' : null,
    lease: fixture.lease ? { epoch: 1, expiresAtMs: fixture.atMs + 60_000 } : null,
    causeSinceMs: fixture.atMs - fixture.lastedMs,
    someoneCanAnswer: fixture.someoneCanAnswer,
    canBeDone: () => true,
  };
}

function unhealthyOf(fixture: PolicyFixture, { target }: ActionSpec, inventory: Inventory): Set<string> {
  const ids = inventory.instances.map((instance) => instance.id).filter((id) => id !== target.id);
  // Pick unhealthy instances from both ends of the list, so that they span several workloads, as in a real mass
  // failure.
  const count = Math.round(fixture.unhealthyRatio * inventory.instances.length);
  const unhealthy = Array.from({ length: Math.min(count, ids.length) }, (_, index) =>
    index % 2 === 0 ? ids[index / 2]! : ids[ids.length - (index + 1) / 2]!,
  );
  return new Set(fixture.healthy ? unhealthy : [...unhealthy, target.id]);
}

function earlierChanges(
  count: number,
  where: 'target' | 'cluster',
  fixture: PolicyFixture,
  action: ActionSpec,
): ActionHistoryEntry[] {
  return Array.from(
    { length: count },
    (_, index): ActionHistoryEntry => ({
      atMs: fixture.atMs - 1,
      by: 'agent',
      name: action.name,
      target: where === 'target' ? action.target : { kind: action.target.kind, id: `earlier-${index}` },
      decisionId: `D-${(where === 'target' ? 1_000_000 : 2_000_000) + index}`,
      incidentId: null,
      playbook: null,
      cause: null,
      rule: null,
      purpose: 'apply',
      outcome: 'succeeded',
      counts: false,
      ineffective: false,
    }),
  );
}

export function fixturePlanOf(fixture: PolicyFixture, action: ActionSpec, facts: ClusterFacts): Plan {
  const kind = actionEntryOf(action);
  const undo = inverseTypeOf(action);
  const inverse = undo && {
    ...actionOf({ ...fixture, to: desiredOf(fixture) }, undo, action.target.id),
    ...(undo.definition && { target: action.target }),
  };
  const undoReason = inverse === null ? statement('no-inverse', { action: action.name }) : null;
  return {
    type: 'plan',
    kind: planKindOf({ cause: { kind: fixture.cause }, playbook: fixture.playbook }),
    trust: fixture.evidence,
    decisionId: 'D-0',
    incidentId: 'INC-0',
    revision: 1,
    atMs: fixture.atMs,
    playbook: fixture.playbook,
    cause: { kind: fixture.cause, entity: action.target, confidence: fixture.confidence, signals: fixture.signals },
    summary: verbatimStatement(`${action.name} ${action.target.id}`),
    steps: [{ id: 'step', action, timeoutMs: 60_000, predict: null, undo: inverse, undoReason }],
    checks: [],
    verification: { afterMs: 0, withinMs: 0, expect: [] },
    cooldownMs: 0,
    risk: kind.risk,
    blastRadius: blastRadiusOf([action], facts),
    footprint: planFootprintOf([action], facts.inventory),
    rehearsal: rehearsalOf(fixture),
    origin: fixture.origin,
    planHash: 'example',
  };
}

function rehearsalOf({ recoversAlone }: PolicyFixture): Plan['rehearsal'] {
  if (recoversAlone === null) return { status: 'none', why: verbatimStatement('an example') };
  return {
    status: 'rehearsed',
    doNothing: [0, 0, 0],
    withPlan: [0, 0, 0],
    spared: [0, 0, 0],
    recoversAlone,
    horizonMs: 0,
    checkpoints: [],
    assumptions: [],
  };
}

/** The evidence that a what-if question supposes, as far as it could ever be proven for that action and target. */
export function supposedEvidence(
  { proven: kind }: PolicyFixture,
  { name, target }: ActionSpec,
  inventory: Inventory,
  policy: Policy,
): Pick<ClusterFacts, 'evidence'> {
  if (kind === 'none' || (kind === 'trial' && !grantsTrials(policy)) || !kindsProvableFor(name).includes(kind))
    return {};
  const topology = topologyOf(inventory);
  const workloadIds = servicesBehind(topology, target);
  const stores = kind === 'crash' ? [] : workloadIds.filter((id) => workloadHoldsData(topology.workloads.get(id)));
  const conditions = stores.map((id) => ({ name: 'stateless', ...unmet(phrase('{0} is a data store'), id) }));
  return { evidence: () => ({ kind, workloadIds, conditions }) };
}
