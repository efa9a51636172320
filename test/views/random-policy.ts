import { parse } from 'yaml';
import type { GuardInput } from '../../agent/guard/decide.ts';
import type { PolicyScope } from '../../agent/guard/policy-analysis/matrix.ts';
import { policyOfTeam } from '../../agent/policy/domain-policy.ts';
import { policyOfPlatform } from '../../agent/policy/platform-policy.ts';
import { type ActionName, type ActionSpec, actionCatalogue, actionEntryOf } from '../../model/actions.ts';
import type { TeamDomain } from '../../model/cluster/domain.ts';
import type { Inventory } from '../../model/inventory.ts';
import { guardInputFor, openPolicyText, policyOf, testCluster } from '../agent/guard/fixture.ts';
import type { RandomChoices } from '../campaign/choices.ts';

const comparisons = [
  'target.role == "worker"',
  'target.role in ["broker", "gateway"]',
  'target.workload != "gateway"',
  'target.namespace == "shop"',
  'target.id == "worker-2"',
  'target.id.endsWith("1")',
  'target.labels["tier"] == "db"',
  '"tier" in target.labels',
  'target.holdsData',
  'target.zone == "zone-a"',
  'target.node == "node-2"',
  'target.kind == "node"',
  'target.healthy',
  'target.state == "running"',
  'action.risk == "low"',
  'action.reversible',
  'action.capacity == "gives"',
  'plan.to >= 4.0',
  'plan.to < 4.0',
  'plan.change <= 2',
  'plan.to + plan.change > 6.0',
  'plan.bytes > 1000.0',
  'plan.origin == "person"',
  'plan.generic',
  'diagnosis.confidence >= 0.8',
  'diagnosis.confidence <= 0.8',
  'diagnosis.cause == "load-surge"',
  'diagnosis.cause in ["instance-crash", "load-surge"]',
  'rehearsal.sparedMs > 0.0',
  'rehearsal.sparedMs <= 0.0',
  'incident.severity <= 2',
  'data.ageMs < 5000',
  'cluster.id == "test"',
];
const selectors = [
  { namespace: 'shop' },
  { workload: 'g*' },
  { role: 'worker' },
  { holdsData: true },
  { holdsData: false },
  { labels: { tier: 'db' } },
  { severity: [1, 2] },
];
const modes = ['observe', 'propose', 'guarded', 'guarded', ...Array<'autonomous'>(12).fill('autonomous')] as const;

function randomCondition(choices: RandomChoices, depth: number): string {
  if (depth === 0 || choices.chance(0.4)) return choices.pick(comparisons);
  const [a, b, c] = [1, 2, 3].map(() => `(${randomCondition(choices, depth - 1)})`);
  return choices.pick([`${a} && ${b}`, `${a} || ${b}`, `!${a}`, `${a} ? ${b} : ${c}`]);
}

function randomRules(choices: RandomChoices, effects: readonly string[], count: number) {
  const { pick, chance } = choices;
  return Array.from({ length: count }, (_, index) => {
    const effect = pick(effects);
    return {
      id: `r${index}`,
      effect,
      actions: [pick(['*', '*', 'instance.*', 'workload.*', 'node.*']), pick(Object.keys(actionCatalogue))],
      ...(chance(0.7) && { when: randomCondition(choices, 2) }),
      ...(chance(0.4) && { match: { ...pick(selectors), ...(chance(0.3) && pick(selectors)) } }),
      ...(effect === 'auto' && chance(0.1) && { earned: { succeededMin: 2, lowerBound: 0.3 } }),
      why: 'drawn',
    };
  });
}

/** A random policy with wide limits, on a random cluster, sometimes under a team's and a platform's policy. */
export function randomPolicyScope(choices: RandomChoices): PolicyScope {
  const { pick, chance, int } = choices;
  const restricting = () =>
    JSON.stringify({ mode: pick(modes), timezone: 'UTC', rules: randomRules(choices, ['ask', 'deny'], 1) });
  const file = {
    ...parse(openPolicyText),
    mode: pick(modes),
    ...(chance(0.1) && { people: {}, approval: {} }),
    ...(chance(0.5) && { actionCatalogue: 3 }),
    ...(chance(0.3) && { capacity: {} }),
    ...(chance(0.3) && { patching: { windows: [{ cron: '0 2 * * *', lasts: '2h' }] } }),
    rules: randomRules(choices, ['auto', 'auto', 'auto', 'ask', 'deny'], 1 + int(6)),
  };
  const base = testCluster();
  const labelled = <Item>(item: Item) => ({ ...item, labels: chance(0.2) ? { tier: pick(['db', 'web']) } : {} });
  const team = { id: 'shop', team: 'shop', approvers: [], slos: [], policy: restricting() } as unknown as TeamDomain;
  const inventory: Inventory = {
    ...base,
    nodes: base.nodes.map(labelled),
    instances: base.instances.map(labelled),
    workloads: base.workloads.map((one) => ({
      ...labelled(one),
      domainId: pick(['shop', 'data']),
      dataVolumes: chance(0.2) ? ['pv'] : [],
    })),
    ...(chance(0.3) && { domains: [team] }),
  };
  const platformLimits = chance(0.8) ? '' : pick([restricting(), restricting(), null]);
  return {
    policy: policyOf(JSON.stringify(file)),
    mode: pick(modes),
    platformLimits,
    cluster: { inventory, canBeDone: () => true },
  };
}

/** Draws all that a cell leaves open: the incident, the plan, and the health and place of the target. */
export function randomSituation(
  { pick, chance, int }: RandomChoices,
  scope: PolicyScope,
  name: ActionName,
  target: ActionSpec['target'],
): GuardInput {
  const { policy, mode, platformLimits, cluster } = scope;
  const state = pick(['running', 'running', 'stopped'] as const);
  const instances = cluster!.inventory.instances.map((one) =>
    one.id === target.id ? { ...one, state, nodeId: `node-${1 + int(6)}` } : one,
  );
  const count = 1 + int(9);
  const params = actionEntryOf(name).sample({ to: count, count, bytes: chance(0.5) ? 2 ** 30 : null });
  const cause = {
    kind: pick(['instance-crash', 'load-surge', 'slow-node'] as const),
    entity: target,
    confidence: pick([0, 0.79, 0.8, 1]),
    signals: 2,
  };
  return guardInputFor({
    policy,
    mode,
    narrowed: (team) => policyOfTeam(policy, team),
    platform: policyOfPlatform(policy, platformLimits),
    actions: [{ name, target, params } as ActionSpec],
    plan: { cause, origin: pick(['rules', 'person'] as const) },
    facts: {
      inventory: { ...cluster!.inventory, instances },
      unhealthyInstances: new Set(target.kind === 'instance' && state === 'stopped' ? [target.id] : []),
      severity: pick([1, 2, 3, 4] as const),
      dataAgeMs: pick([0, 5_000]),
    },
  });
}
