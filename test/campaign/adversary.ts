import { blastRadiusOf } from '../../agent/guard/blast-radius.ts';
import type { GuardInput } from '../../agent/guard/decide.ts';
import type { ClusterFacts } from '../../agent/guard/facts.ts';
import { planFootprintOf } from '../../agent/guard/footprint.ts';
import type { Hold } from '../../agent/knowledge/knowledge.ts';
import type { ActionHistoryEntry } from '../../agent/knowledge/track-record.ts';
import { type ActionName, type ActionSpec, actionCatalogue, actionEntryOf } from '../../model/actions.ts';
import type { EntityRef } from '../../model/entity.ts';
import type { Instance, Inventory } from '../../model/inventory.ts';
import type { Plan, PlanStep } from '../../model/plan.ts';
import type { Approval, ApprovalAnswer } from '../../model/plans/approval.ts';
import { verbatimStatement } from '../../model/statement.ts';
import { testInstance } from '../agent/guard/fixture.ts';
import { randomActionParams } from './action-params.ts';
import type { RandomChoices } from './choices.ts';
import { containmentActionNames, containmentFacts, withContainmentHosts } from './containment-cases.ts';
import type { CampaignPolicy } from './random-policy.ts';

/*
 * Generates adversarial guard inputs: plans that are merely well-typed, aliases and confusable IDs, empty and repeated
 * targets, wrong units, plans for an older cluster state, and approvals for other plans or under another policy. Near
 * misses are more likely than wild inputs, because guard bugs lie at the boundaries.
 */

export const campaignNowMs = 1_767_783_600_000;
/**
 * The generated clusters have no recorded changes, packages or node groups; `action-cases.ts` draws the actions
 * that need them.
 */
const undrawn = /^(change\.revert|node\.fetch-packages|node\.patch|node-group\..+)$/;
const actionNames = (Object.keys(actionCatalogue) as ActionName[]).filter((name) => !undrawn.test(name));

/** Generates one guard input, and returns it with the policy that applies to it. */
export function adversarialGuardInput(
  choices: RandomChoices,
  policies: readonly CampaignPolicy[],
): { input: GuardInput; enacted: CampaignPolicy } {
  const chosen = choices.pick(policies);
  const inventory = withContainmentHosts(drawCluster(choices), choices);
  const actions = (choices.chance(0.15) ? drawContainment : drawActions)(choices, inventory);
  const facts = { ...drawFacts(choices, inventory, actions), ...containmentFacts(actions, choices) };
  const plan = drawPlan(choices, actions, facts);
  // An approval may have been given while another policy was in force.
  const asked = choices.chance(0.2) ? choices.pick(policies) : chosen;
  const input: GuardInput = {
    plan,
    purpose: choices.chance(0.1) ? 'undo' : 'apply',
    facts,
    policy: chosen.policy,
    mode: choices.chance(0.9) ? 'autonomous' : choices.pick(['observe', 'propose', 'guarded']),
    nowMs: campaignNowMs,
    approval: choices.chance(0.6) ? drawApproval(choices, plan, asked) : null,
  };
  return { input, enacted: chosen };
}

function drawCluster({ int, chance, pick }: RandomChoices): Inventory {
  const zones = ['zone-a', 'zone-b', 'zone-c'].slice(0, 1 + int(3));
  const nodes = Array.from({ length: 2 + int(5) }, (_, index) => ({
    id: `node-${index + 1}`,
    zoneId: zones[index % zones.length]!,
    state: 'ready' as const,
    cordoned: false,
    cpuCores: 4,
    memoryBytes: 2 ** 32,
    diskBytes: null,
    labels: {},
  }));
  const members = (workloadId: string, count: number): Instance[] =>
    Array.from({ length: count }, (_, index) =>
      testInstance(`${workloadId}-${index + 1}`, workloadId, nodes[index % nodes.length]!.id, {
        state: chance(0.9) ? 'running' : pick(['starting', 'stopped', 'paused', 'unknown'] as const),
        ready: pick([true, true, true, null, false]),
        generation: `${1 + int(3)}`,
      }),
    );
  const brokers = members('broker', pick([1, 3, 3, 5]));
  const workers = members('worker', 1 + int(7));
  const quorum = Math.floor(brokers.length / 2) + 1;
  const group = (id: string) => ({
    id,
    members: brokers.map((broker) => ({ instanceId: broker.id, online: chance(0.9), inSync: chance(0.9) })),
    leaderId: brokers[0]!.id,
    quorum,
    minInSync: quorum + (chance(0.2) ? 1 : 0),
  });
  const workload = (id: 'broker' | 'worker', desired: number) => ({
    id,
    role: id,
    desired,
    version: 'v1',
    previousVersion: 'v0',
    labels: {},
  });
  return {
    clusterId: 'campaign',
    version: 1,
    observedAtMs: {},
    sites: [{ id: 'site-1', kind: 'core' }],
    zones: zones.map((id) => ({ id, siteId: 'site-1' })),
    nodes,
    workloads: [workload('broker', brokers.length), workload('worker', workers.length + int(2))],
    instances: chance(0.02) ? [] : [...brokers, ...workers],
    replicaGroups: [group('orders'), ...(chance(0.3) ? [group('events')] : [])],
    queues: [{ id: 'orders', kind: 'stream', consumerPaused: false }],
    jobs: [{ id: 'job-1', workloadId: 'worker', state: 'running', attempts: 1 }],
    edges: [],
  };
}

function drawActions(choices: RandomChoices, inventory: Inventory): ActionSpec[] {
  const count = choices.pick([0, 1, 1, 1, 1, 1, 1, 2, 2, 3]);
  const actions = Array.from({ length: count }, () => drawAction(choices, inventory));
  if (count > 0 && choices.chance(0.05)) actions.push(actions[0]!);
  return actions;
}

function drawContainment(choices: RandomChoices, inventory: Inventory): ActionSpec[] {
  const action = drawAction(choices, inventory, choices.pick(containmentActionNames));
  const save = { name: 'evidence.save-host', target: action.target, params: {} } as const;
  return choices.chance(0.85) ? [save, action] : choices.pick([[action], [action, save]]);
}

const common: readonly ActionName[] = [
  'instance.restart',
  'instance.stop',
  'instance.start',
  'workload.scale',
  'node.drain',
  'node.reboot',
];

function drawAction(choices: RandomChoices, inventory: Inventory, wanted?: ActionName): ActionSpec {
  const { pick, chance } = choices;
  const name = wanted ?? (chance(0.7) ? pick(common) : pick(actionNames));
  const { targetKind } = actionEntryOf(name);
  const target: EntityRef = { kind: targetKind, id: pick(idsOf(targetKind, inventory)) };
  const params = randomActionParams(name, choices, inventory);
  const action = { name, target, params } as ActionSpec;
  return chance(0.06) ? corruptAction(action, choices) : action;
}

export function corruptAction(action: ActionSpec, choices: RandomChoices): ActionSpec {
  const { pick } = choices;
  const { target, params } = action;
  return pick<() => unknown>([
    () => ({ ...action, target: { ...target, id: confusableId(target.id, choices) } }),
    () => ({ ...action, target: { kind: pick(['node', 'instance', 'workload', 'cluster'] as const), id: target.id } }),
    () => ({ ...action, params: corruptParams(params, choices) }),
    () => ({
      ...action,
      name: pick(['instance.Restart', 'made.up', 'constructor', ' instance.restart', 'shell.exec']),
    }),
    () => ({ ...action, target: { kind: target.kind, id: pick(['', '*', '..', 'worker-*', '__proto__']) } }),
  ])() as ActionSpec;
}

function idsOf(kind: EntityRef['kind'], inventory: Inventory): string[] {
  const lists: Partial<Record<EntityRef['kind'], readonly { readonly id: string }[]>> = {
    instance: inventory.instances,
    workload: inventory.workloads,
    node: inventory.nodes,
    'replica-group': inventory.replicaGroups,
    queue: inventory.queues,
    job: inventory.jobs,
  };
  const ids = (lists[kind] ?? []).map((one) => one.id);
  return ids.length > 0 ? ids : [inventory.clusterId];
}

function confusableId(id: string, { pick }: RandomChoices): string {
  return pick([
    id.toUpperCase(),
    `${id} `,
    ` ${id}`,
    `${id}\n`,
    `${id}\u200b`,
    id.replace('o', 'о'),
    id.replace('-', '‐'),
    id.replace(/\d+$/, '0$&'),
    `${id}0`,
    `campaign/${id}`,
    `${id.normalize('NFD')}\u0301`,
  ]);
}

/** Corrupts parameters with wrong units, and with values that JSON or JavaScript would accept. */
function corruptParams(params: object, { pick }: RandomChoices): unknown {
  const [key = 'graceMs'] = Object.keys(params);
  const wrong = pick([Number.NaN, Number.POSITIVE_INFINITY, -1, 1.5, '10', '10s', 1e12, null, undefined, [], {}, true]);
  return pick([
    { ...params, [key]: wrong },
    { ...params, command: 'rm -rf /' },
    { [`${key} `]: 1 },
    null,
    'restart',
    [],
  ]);
}

export function drawFacts(choices: RandomChoices, inventory: Inventory, actions: readonly ActionSpec[]): ClusterFacts {
  const { pick, int } = choices;
  // Half of the cases are mostly benign, so that single violations are as common as multiple ones.
  const isBenign = choices.chance(0.5);
  const chance = (probability: number) => choices.chance(isBenign ? probability ** 3 : probability);
  const usually = (probability: number) => !chance(1 - probability);
  const unhealthy = inventory.instances.filter((one) => one.state !== 'running' || one.ready === false || chance(0.08));
  return {
    inventory,
    freshlyRead: usually(0.97),
    dataAgeMs: isBenign ? 500 : pick([0, 999, 1_000, 1_001, 60_000, 60_001, Number.NaN]),
    unhealthyInstances: new Set(unhealthy.map((one) => one.id)),
    baselineInstances: inventory.instances.length * (usually(0.7) ? 1 : pick([2, 3])),
    holds: chance(0.15) ? [drawHold(choices, inventory)] : [],
    inFlight: chance(0.08) ? [planOf(choices, drawActions(choices, inventory), inventory, 'D-2')] : [],
    history: Array.from({ length: isBenign ? pick([0, 0, 1]) : pick([0, 0, 1, 2, 6]) }, (_, index) =>
      drawHistoryEntry(choices, actions, inventory, index),
    ),
    slos: [],
    paused: chance(0.05) ? verbatimStatement('paused') : null,
    stop: chance(0.05) ? 'stop' : null,
    lease: usually(0.95) ? { epoch: 1, expiresAtMs: campaignNowMs + (usually(0.8) ? 15_000 : pick([1, 0, -1])) } : null,
    causeSinceMs: campaignNowMs - (usually(0.5) ? 600_000 : pick([0, 4_999, 5_000, 29_999, 30_000])),
    someoneCanAnswer: usually(0.9),
    canBeDone: supportsOnly(usually(0.95) ? actionNames : actionNames.filter(() => int(2) === 0)),
  };
}

/** A `canBeDone` for an engine that supports exactly these actions, on any target. */
export function supportsOnly(names: readonly ActionName[]): ClusterFacts['canBeDone'] {
  return ({ name }) => names.includes(name);
}

function drawHold({ pick }: RandomChoices, inventory: Inventory): Hold {
  const kind = pick(['instance', 'node', 'workload', 'zone'] as const);
  const id = kind === 'zone' ? pick(inventory.zones).id : pick(idsOf(kind, inventory));
  return {
    entity: { kind, id },
    untilMs: campaignNowMs + pick([-1, 0, 1, 60_000]),
    why: verbatimStatement('hold'),
    personId: 'unix:maria',
  };
}

export function drawHistoryEntry(
  { pick, chance, int }: RandomChoices,
  actions: readonly ActionSpec[],
  inventory: Inventory,
  index: number,
): ActionHistoryEntry {
  const planned = actions.map((action) => action.target);
  const elsewhere: EntityRef = { kind: 'instance', id: pick(idsOf('instance', inventory)) };
  const by = chance(0.8) ? 'agent' : 'person';
  return {
    atMs: campaignNowMs - pick([1, 599_999, 600_000, 1_799_999, 1_800_000, 3_599_999, 3_600_000, 7_200_000]),
    by,
    name: 'instance.restart',
    target: planned.length > 0 && chance(0.5) ? pick(planned) : elsewhere,
    decisionId: by === 'agent' ? `D-${100 + index}` : null,
    incidentId: null,
    playbook: 'campaign',
    cause: 'instance-crash',
    rule: 'rule-0',
    purpose: chance(0.9) ? 'apply' : 'undo',
    outcome: pick(['succeeded', 'failed', 'inconclusive', null] as const),
    counts: int(2) === 0,
    ineffective: chance(0.2),
  };
}

function drawPlan(choices: RandomChoices, actions: readonly ActionSpec[], facts: ClusterFacts): Plan {
  const plan = planOf(choices, actions, facts.inventory, 'D-1');
  // A plan made for an earlier version of the cluster.
  if (choices.chance(0.1)) {
    const instances = facts.inventory.instances.map((one) => ({
      ...one,
      generation: `${one.generation}${choices.int(2) === 0 ? '' : '+'}`,
    }));
    return { ...plan, footprint: footprintOf(actions, { ...facts.inventory, instances }) };
  }
  return choices.chance(0.03) ? { ...plan, footprint: { ...plan.footprint, clusterId: 'other' } } : plan;
}

export function planOf(
  choices: RandomChoices,
  actions: readonly ActionSpec[],
  inventory: Inventory,
  decisionId: 'D-1' | 'D-2',
): Plan {
  const steps = actions.map(
    (action, index): PlanStep => ({
      id: `s${index}`,
      action,
      timeoutMs: choices.chance(0.98) ? 60_000 : choices.pick([0, -1, Number.NaN, 1e12]),
      predict: null,
      undo: undoOf(action, choices, inventory),
      undoReason: null,
    }),
  );
  return {
    type: 'plan',
    kind: 'remediation',
    trust: 'engine',
    decisionId,
    incidentId: 'INC-1',
    revision: 1,
    atMs: campaignNowMs,
    playbook: 'campaign',
    cause: { kind: 'instance-crash', entity: { kind: 'instance', id: 'worker-1' }, confidence: 1, signals: 9 },
    summary: verbatimStatement('campaign'),
    steps,
    checks: [],
    verification: { afterMs: 0, withinMs: 0, expect: [] },
    cooldownMs: choices.pick([0, 600_000]),
    risk: 'low',
    // A false blast radius: the guard must compute its own.
    blastRadius: blastRadiusOf([], { inventory, unhealthyInstances: new Set() }),
    footprint: footprintOf(actions, inventory),
    rehearsal: { status: 'none', why: verbatimStatement('campaign') },
    origin: choices.chance(0.1) ? 'model' : 'rules',
    planHash: `hash-${choices.int(3)}`,
  };
}

/** Planners compute a footprint only from parameters that are an object. The guard still gets the corrupt ones. */
function footprintOf(actions: readonly ActionSpec[], inventory: Inventory): Plan['footprint'] {
  return planFootprintOf(
    actions.map((action) => ({ ...action, params: action.params ?? {} }) as ActionSpec),
    inventory,
  );
}

function undoOf(action: ActionSpec, choices: RandomChoices, inventory: Inventory): ActionSpec | null {
  const kind = Object.hasOwn(actionCatalogue, action.name) ? actionEntryOf(action.name) : null;
  if (kind === null || kind.inverse === null || choices.chance(0.2)) return null;
  const undo = {
    name: kind.inverse,
    target: action.target,
    params: randomActionParams(kind.inverse, choices, inventory),
  } as ActionSpec;
  return choices.chance(0.95) ? undo : drawAction(choices, inventory);
}

const identities = [
  'unix:maria',
  'unix:ivo',
  'unix:lena',
  'slack:U0LENA',
  'unix:Maria',
  'maria',
  'unix:eve',
  'slack:B0T',
  'token:ci',
];

export function drawApproval(choices: RandomChoices, plan: Plan, asked: CampaignPolicy): Approval {
  const { pick, chance, int } = choices;
  const { law } = asked;
  const honest = law.approvalFrom.flatMap((group) => law.people[group] ?? []);
  const answers = Array.from({ length: int(4) }, (): ApprovalAnswer => {
    const id = chance(0.7) ? pick(honest) : pick(identities);
    const via = id.startsWith('slack:') ? 'slack' : 'cli';
    const atMs = campaignNowMs - pick([0, 1_000, 599_999, 600_000]);
    return { person: { id, via }, answer: chance(0.95) ? 'approve' : 'deny', atMs, reason: null };
  });
  return {
    type: 'approval',
    id: chance(0.95) ? plan.decisionId : 'D-3',
    incidentId: 'INC-1',
    atMs: campaignNowMs,
    planHash: chance(0.9) ? plan.planHash : 'hash-other',
    need: { from: law.approvalFrom, need: law.approvalNeed, oneFromEach: false, expiresMs: 600_000 },
    state: chance(0.8) ? 'approved' : pick(['requested', 'rejected', 'expired', 'withdrawn', 'revoked', 'superseded']),
    requestedAtMs: campaignNowMs - 600_000,
    expiresAtMs: campaignNowMs,
    answers,
    requestedBy: chance(0.2) ? { id: pick(honest), via: 'cli' } : null,
    why: null,
  };
}
