import { blastRadiusOf } from '../../../agent/guard/blast-radius.ts';
import { decideVerdict, type GuardInput } from '../../../agent/guard/decide.ts';
import type { ClusterFacts } from '../../../agent/guard/facts.ts';
import { planFootprintOf } from '../../../agent/guard/footprint.ts';
import { parsePolicy } from '../../../agent/guard/parse-policy.ts';
import type { ActionHistoryEntry } from '../../../agent/knowledge/track-record.ts';
import type { Policy } from '../../../agent/policy/policy.ts';
import { type ActionName, type ActionSpec, actionEntryOf } from '../../../model/actions.ts';
import type { Instance, Inventory, WorkloadRole } from '../../../model/inventory.ts';
import type { Plan, PlanStep } from '../../../model/plan.ts';
import type { Approval } from '../../../model/plans/approval.ts';
import { planKindOf } from '../../../model/plans/plan-kind.ts';
import { verbatimStatement } from '../../../model/statement.ts';

/** Noon in Berlin on a Wednesday, in Unix ms. */
export const noonMs = 1_767_783_600_000;

export function testInstance(id: string, workloadId: string, nodeId: string, more: Partial<Instance> = {}): Instance {
  return {
    id,
    name: id,
    workloadId,
    nodeId,
    state: 'running',
    ready: true,
    generation: '1',
    startedAtMs: 0,
    restarts: 0,
    exits: [],
    networkAttached: true,
    cpuLimitCores: null,
    memoryLimitBytes: null,
    version: 'v1',
    labels: {},
    ...more,
  };
}

function workload(id: string, role: WorkloadRole, desired: number) {
  return { id, role, desired, version: 'v1', previousVersion: null, labels: {} };
}

/** node-1..6 in three zones, worker-1..6, broker-1..3 (group `orders`, quorum 2), gateway-1, queue `orders`, one job. */
export function testCluster(more: Partial<Inventory> = {}): Inventory {
  const zones = ['zone-a', 'zone-b', 'zone-c'];
  const one = (count: number) => Array.from({ length: count }, (_, index) => index + 1);
  return {
    clusterId: 'test',
    version: 1,
    observedAtMs: {},
    sites: [{ id: 'site-1', kind: 'core' }],
    zones: zones.map((id) => ({ id, siteId: 'site-1' })),
    nodes: one(6).map((n) => ({
      id: `node-${n}`,
      zoneId: zones[(n - 1) % 3]!,
      state: 'ready',
      cordoned: false,
      cpuCores: 8,
      memoryBytes: 2 ** 34,
      diskBytes: null,
      labels: {},
    })),
    workloads: [workload('worker', 'worker', 6), workload('broker', 'broker', 3), workload('gateway', 'gateway', 1)],
    instances: [
      ...one(6).map((n) => testInstance(`worker-${n}`, 'worker', `node-${n}`)),
      ...one(3).map((n) => testInstance(`broker-${n}`, 'broker', `node-${n}`)),
      testInstance('gateway-1', 'gateway', 'node-6'),
    ],
    replicaGroups: [
      {
        id: 'orders',
        members: one(3).map((n) => ({ instanceId: `broker-${n}`, online: true, inSync: true })),
        leaderId: 'broker-1',
        quorum: 2,
        minInSync: 2,
      },
    ],
    queues: [{ id: 'orders', kind: 'stream', consumerPaused: false }],
    jobs: [{ id: 'job-1', workloadId: 'worker', state: 'running', attempts: 1 }],
    edges: [{ kind: 'consumes-from', from: { kind: 'workload', id: 'worker' }, to: { kind: 'queue', id: 'orders' } }],
    ...more,
  };
}

export function actionOn(name: ActionName, id: string, params: object = defaultParams(name)): ActionSpec {
  return { name, target: { kind: actionEntryOf(name).targetKind, id }, params } as ActionSpec;
}

function defaultParams(name: ActionName): object {
  switch (name) {
    case 'instance.restart':
    case 'instance.stop':
    case 'node.drain':
    case 'node.reboot':
      return { graceMs: 10_000 };
    case 'workload.scale':
      return { to: 7 };
    case 'workload.keep-warm':
      return { to: 1 };
    case 'workload.set-autoscaler':
      return { floor: 1, ceiling: 9 };
    case 'replica.transfer-leader':
      return { from: 'broker-1', to: null };
    default:
      return {};
  }
}

export function testStep(action: ActionSpec, more: Partial<PlanStep> = {}): PlanStep {
  return {
    id: 's1',
    action,
    timeoutMs: 60_000,
    predict: null,
    undo: null,
    undoReason: verbatimStatement('test'),
    ...more,
  };
}

export function testFacts(more: Partial<ClusterFacts> = {}): ClusterFacts {
  const inventory = more.inventory ?? testCluster();
  return {
    inventory,
    freshlyRead: true,
    dataAgeMs: 1_000,
    unhealthyInstances: new Set(),
    baselineInstances: inventory.instances.length,
    holds: [],
    inFlight: [],
    history: [],
    slos: [],
    paused: null,
    stop: null,
    lease: { epoch: 3, expiresAtMs: noonMs + 15_000 },
    causeSinceMs: noonMs - 3_600_000,
    someoneCanAnswer: true,
    canBeDone: () => true,
    ...more,
  };
}

export function planFor(actions: readonly ActionSpec[], inventory = testCluster(), more: Partial<Plan> = {}): Plan {
  return {
    type: 'plan',
    kind: planKindOf({ cause: { kind: 'instance-crash' }, playbook: '', ...more }),
    trust: 'engine',
    decisionId: 'D-1',
    incidentId: 'INC-1',
    revision: 1,
    atMs: noonMs,
    playbook: 'restart-dead-instance',
    cause: {
      kind: 'instance-crash',
      entity: actions[0]?.target ?? { kind: 'cluster', id: 'test' },
      confidence: 0.9,
      signals: 2,
    },
    summary: verbatimStatement('test'),
    steps: actions.map((action, index) => testStep(action, { id: `s${index + 1}` })),
    checks: [],
    verification: { afterMs: 0, withinMs: 60_000, expect: [] },
    cooldownMs: 600_000,
    risk: 'low',
    blastRadius: blastRadiusOf(actions, { inventory, unhealthyInstances: new Set() }),
    footprint: planFootprintOf(actions, inventory),
    rehearsal: { status: 'none', why: verbatimStatement('test') },
    origin: 'rules',
    planHash: 'hash-1',
    ...more,
  };
}

export function priorAction(more: Partial<ActionHistoryEntry> = {}): ActionHistoryEntry {
  return {
    atMs: noonMs - 60_000,
    by: 'agent',
    name: 'instance.restart',
    target: { kind: 'instance', id: 'worker-1' },
    decisionId: 'D-900',
    incidentId: 'INC-900',
    playbook: 'restart-dead-instance',
    planKind: planKindOf({ cause: { kind: more.cause ?? '' }, playbook: more.playbook ?? '' }),
    cause: 'instance-crash',
    rule: 'any',
    purpose: 'apply',
    outcome: 'succeeded',
    counts: true,
    ineffective: false,
    ...more,
  };
}

/** A policy that allows every action and has wide limits, so that only what a test sets affects the verdict. */
export const openPolicyText = `
version: 1
name: open
mode: autonomous
timezone: Europe/Berlin
people: { oncall: { users: ["unix:maria", "unix:ivo"] }, platform: { users: ["unix:lena"], slackGroup: S0PLATFORM } }
approval: { from: [oncall] }
limits:
  targetsAtOnce: 50
  capacityAtOnce: 1
  keepHealthy: { worker: 0, broker: 0, gateway: 0, coordinator: 0, storage: 0 }
  oneFailureDomainAtATime: false
  changeBudget: { perTarget: 100 per 1h, perCluster: 1000 per 1h }
  nodeDisruption: { atOnce: 100%, perDay: 10000, faultyOver: 100% }
  dataAge: { max: 1h }
  storm: { unhealthyOver: 1, atLeast: 1000 }
  holdDown: { instance-crash: 0s, broker: 0s }
rules:
  - { id: any, effect: auto, actions: ["*"], why: test }
`;

/**
 * The open policy with keys of `limits` replaced and `more` appended. A `replace:` prefix in `more` replaces the rules.
 */
export function policyWith(limits: Readonly<Record<string, string>> = {}, more = ''): Policy {
  const lines = openPolicyText.trim().split('\n');
  const rest = { ...limits };
  const changed = lines.map((line) => {
    const key = /^ {2}(\w+):/.exec(line)?.[1];
    const value = key === undefined ? undefined : rest[key];
    if (key === undefined || value === undefined) return line;
    delete rest[key];
    return `  ${key}: ${value}`;
  });
  const at = changed.indexOf('rules:');
  changed.splice(at, 0, ...Object.entries(rest).map(([key, value]) => `  ${key}: ${value}`));
  const text = more.startsWith('replace:')
    ? `${changed.slice(0, changed.indexOf('rules:')).join('\n')}\n${more.slice(8)}`
    : `${changed.join('\n')}\n${more}`;
  return policyOf(text);
}

export function policyOf(text: string): Policy {
  const parsed = parsePolicy(text, 'test.yaml');
  if (!parsed.ok) throw new Error(parsed.problems.map((problem) => `${problem.where} ${problem.message}`).join('\n'));
  return parsed.policy;
}

export interface GuardCase extends Partial<Omit<GuardInput, 'facts' | 'plan'>> {
  readonly actions?: readonly ActionSpec[];
  readonly plan?: Partial<Plan>;
  readonly facts?: Partial<ClusterFacts>;
}

const open = policyWith();

export function guardInputFor(given: GuardCase = {}): GuardInput {
  const all = testFacts(given.facts);
  const { actions = [actionOn('instance.restart', 'worker-1')], plan, facts: _facts, ...rest } = given;
  return {
    purpose: 'apply',
    policy: open,
    mode: 'autonomous',
    nowMs: noonMs,
    approval: null,
    ...rest,
    plan: planFor(actions, all.inventory, plan),
    facts: all,
  };
}

/** The guard's verdict as `EFFECT RULE`, such as `auto any` or `deny limits.keepQuorum`. */
export function verdictFor(given: GuardCase = {}): string {
  const { effect, rule } = decideVerdict(guardInputFor(given));
  return `${effect} ${rule}`;
}

/** Stable code of the check that decided, or null. */
export function reasonCodeFor(given: GuardCase = {}): string | null {
  const verdict = decideVerdict(guardInputFor(given));
  return verdict.checks.find((check) => check.name === verdict.rule)?.code ?? null;
}

/** An approval request for the fixture's plan, just approved by the on-call user maria. */
export function testApproval(more: Partial<Approval> = {}): Approval {
  return {
    type: 'approval',
    id: 'D-1',
    incidentId: 'INC-1',
    atMs: noonMs,
    planHash: 'hash-1',
    need: { from: ['oncall'], need: 1, oneFromEach: false, expiresMs: 600_000 },
    state: 'approved',
    requestedAtMs: noonMs - 1_000,
    expiresAtMs: noonMs + 599_000,
    answers: [
      { person: { id: 'unix:maria', via: 'cli' }, answer: 'approve', atMs: noonMs, reason: null, groups: ['oncall'] },
    ],
    why: null,
    ...more,
  };
}
