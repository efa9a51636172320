import { parsePolicy } from '../../agent/guard/parse-policy.ts';
import type { Policy } from '../../agent/policy/policy.ts';
import { overrideActions } from '../../model/actions/overrides.ts';
import { actionCatalogue } from '../../model/actions.ts';
import type { RandomChoices } from './choices.ts';
import { containmentActionNames, containmentSettings } from './containment-cases.ts';

/** The content of a campaign policy, in a form that the oracle reads without the product's parser. */
export interface PolicySpec {
  readonly mode: 'observe' | 'propose' | 'guarded' | 'autonomous';
  readonly targetsAtOnce: number;
  readonly keepShare: number;
  readonly capacityAtOnce: number;
  readonly oneZone: boolean;
  readonly perTarget: number;
  readonly perCluster: number;
  readonly dataAgeMsMax: number;
  readonly stormOver: number;
  readonly rules: readonly PolicySpecRule[];
  readonly people: Readonly<Record<string, readonly string[]>>;
  readonly approvalFrom: readonly string[];
  readonly approvalNeed: number;
  /** Numbers of nodes; the defaults apply to those that are absent. */
  readonly nodeDisruption?: { readonly atOnce?: number; readonly perDay?: number };
  readonly patches?: true;
  readonly undoProtections?: boolean;
  readonly allowDowntime?: readonly string[];
}

export interface PolicySpecRule {
  readonly effect: 'auto' | 'ask' | 'deny';
  readonly actions: readonly string[];
  /** Only for targets of workloads with this role; null for all. */
  readonly role: string | null;
}

export interface CampaignPolicy {
  readonly law: PolicySpec;
  readonly policy: Policy;
}

const names = [
  '*',
  'instance.restart',
  'instance.stop',
  'instance.start',
  'workload.scale',
  'node.drain',
  'node.reboot',
  'node.cordon',
];

/** A random policy and its compiled form. Most are permissive, so that the limits are what gets tested. */
export function randomCampaignPolicy(choices: RandomChoices): CampaignPolicy {
  return compile(drawPolicySpec(choices));
}

const permissive: PolicySpec = {
  mode: 'autonomous',
  targetsAtOnce: 10,
  keepShare: 0.5,
  capacityAtOnce: 0.5,
  oneZone: true,
  perTarget: 50,
  perCluster: 100,
  dataAgeMsMax: 60_000,
  stormOver: 0.5,
  rules: [{ effect: 'auto', actions: Object.keys(actionCatalogue), role: null }],
  people: { oncall: ['unix:maria'] },
  approvalFrom: ['oncall'],
  approvalNeed: 1,
  patches: true,
};

/** Policies that name every action, and differ in their disruption budgets. */
export function permissivePolicies(): CampaignPolicy[] {
  return [{}, { atOnce: 2 }, { atOnce: 3, perDay: 3 }, { perDay: 2 }].map((nodeDisruption) =>
    compile({ ...permissive, nodeDisruption }),
  );
}

/** Policies whose rules run every action unasked, with each combination of the opt-ins for moves and undos. */
export function optInPolicies(): CampaignPolicy[] {
  return [false, true].flatMap((undoProtections) =>
    [[], ['worker']].map((allowDowntime) => compile({ ...permissive, undoProtections, allowDowntime })),
  );
}

function compile(law: PolicySpec): CampaignPolicy {
  const parsed = parsePolicy(write(law), 'campaign.yaml');
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.problems));
  return { law, policy: parsed.policy };
}

function drawPolicySpec(choices: RandomChoices): PolicySpec {
  const { pick, chance, int } = choices;
  const rules: PolicySpecRule[] = Array.from({ length: int(4) }, () => ({
    effect: pick(['auto', 'auto', 'auto', 'ask', 'ask', 'deny'] as const),
    actions: [pick(names.slice(1)), pick(names.slice(1))].filter((name, index, all) => all.indexOf(name) === index),
    role: pick(['worker', 'broker', null]),
  }));
  if (chance(0.9)) rules.push({ effect: pick(['auto', 'auto', 'auto', 'ask'] as const), actions: ['*'], role: null });
  if (chance(0.7))
    rules.push({ effect: 'auto', actions: [...containmentActionNames, ...Object.keys(overrideActions)], role: null });
  return {
    mode: pick(['observe', 'propose', 'guarded', 'guarded', ...Array<'autonomous'>(8).fill('autonomous')] as const),
    targetsAtOnce: pick([1, 2, 3, 10]),
    keepShare: pick([0, 0.3, 0.5, 0.6, 0.9]),
    capacityAtOnce: pick([0.2, 0.34, 0.5, 1]),
    oneZone: chance(0.6),
    perTarget: pick([1, 2, 50]),
    perCluster: pick([2, 6, 100]),
    dataAgeMsMax: pick([1_000, 60_000]),
    stormOver: pick([0.3, 0.5, 0.9]),
    rules,
    people: { oncall: ['unix:maria', 'unix:ivo'], platform: ['unix:lena', 'slack:U0LENA'] },
    approvalFrom: pick([['oncall'], ['platform'], ['oncall', 'platform']]),
    approvalNeed: pick([1, 1, 2]),
  };
}

function write(spec: PolicySpec): string {
  const people = Object.entries(spec.people).map(([id, users]) => [id, { users }]);
  const rules = spec.rules.map((rule, index) => ({
    id: `rule-${index}`,
    effect: rule.effect,
    actions: rule.actions,
    ...(rule.role === null ? {} : { when: `target.role == "${rule.role}"` }),
    why: 'campaign',
  }));
  const roles = ['broker', 'worker', 'coordinator', 'storage', 'gateway'];
  // JSON is YAML.
  return JSON.stringify({
    version: 1,
    name: 'campaign',
    mode: spec.mode,
    timezone: 'UTC',
    people: Object.fromEntries(people),
    approval: { from: spec.approvalFrom, need: spec.approvalNeed, expires: '10m' },
    limits: {
      targetsAtOnce: spec.targetsAtOnce,
      capacityAtOnce: spec.capacityAtOnce,
      keepHealthy: Object.fromEntries(roles.map((role) => [role, spec.keepShare])),
      oneFailureDomainAtATime: spec.oneZone,
      changeBudget: { perTarget: `${spec.perTarget} per 30m`, perCluster: `${spec.perCluster} per 1h` },
      dataAge: { max: `${spec.dataAgeMsMax}ms` },
      storm: { unhealthyOver: spec.stormOver, atLeast: 3 },
      nodeDisruption: spec.nodeDisruption,
      undoProtections: spec.undoProtections,
      allowDowntime: spec.allowDowntime,
    },
    actionCatalogue: 3,
    ...(spec.patches && { patching: { restartServices: true } }),
    containment: containmentSettings,
    rules,
  });
}
