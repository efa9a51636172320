import { parsePolicy } from '../../agent/guard/parse-policy.ts';
import type { Policy } from '../../agent/policy/policy.ts';
import type { ActionName } from '../../model/actions.ts';
import type { AgentMode, VerdictEffect } from '../../model/verdict.ts';
import type { RandomStream } from '../../sim/twin/kernel/random.ts';
import type { StrictPolicyPart } from './disruption-profile.ts';

/**
 * A randomly generated policy. Its settings are repeated as plain values, so that the tests can check the guard without
 * relying on it.
 */
export interface RandomPolicy {
  readonly policy: Policy;
  readonly mode: AgentMode;
  /**
   * Whether the policy allows, denies or requires approval for each action. An action that is missing here has no rule.
   */
  readonly effects: ReadonlyMap<ActionName, VerdictEffect>;
  readonly approversNeeded: number;
  readonly perTarget: number;
  readonly perCluster: number;
  readonly manualChangeQuietMs: number;
}

/**
 * Time window of the policy's limits on the number of changes. It is longer than a test run, so the check can simply
 * count all changes in the run.
 */
const budgetWindow = '2h';

const modes = ['autonomous', 'guarded', 'propose', 'observe'] as const satisfies readonly AgentMode[];

const actionsWithRules: readonly ActionName[] = [
  'instance.restart',
  'instance.start',
  'instance.reconnect-network',
  'workload.scale',
  'workload.rollback',
  'replica.transfer-leader',
  'node.cordon',
  'node.uncordon',
  'node.drain',
  'queue.pause-consumer',
  'queue.resume-consumer',
  'traffic.shed',
];

/**
 * Generates a random policy with at most one rule per action.
 * @param strict which part of the policy is restrictive; the rest is permissive
 */
export function randomPolicy(random: RandomStream, strict: StrictPolicyPart): RandomPolicy {
  const isStrict = (part: StrictPolicyPart) => strict === part || strict === 'everything';
  const effects = new Map<ActionName, VerdictEffect>([['person.page', 'auto']]);
  for (const action of actionsWithRules) {
    const draw = random.next();
    if (strict === 'approvals') effects.set(action, 'ask');
    else if (!isStrict('effects')) effects.set(action, 'auto');
    else if (draw < 0.85) effects.set(action, draw < 0.55 ? 'auto' : draw < 0.7 ? 'ask' : 'deny');
  }
  // Jobs follow the rule for instances, because another draw would change the policy of every seed.
  if (effects.has('instance.restart')) effects.set('job.restart', effects.get('instance.restart')!);
  const mode = isStrict('mode') ? modes[random.below(modes.length)]! : 'autonomous';
  const approversNeeded = 1 + random.below(2);
  const perTarget = isStrict('budgets') ? 1 + random.below(2) : 4;
  const perCluster = isStrict('budgets') ? 1 + random.below(2) : 20;
  const text = `
version: 1
name: drawn
mode: ${mode}
timezone: UTC
giveBack: true
people:
  oncall: { users: ["unix:olga", "unix:omar"] }
  chief: { users: ["unix:chief"], role: admin }
approval: { from: [oncall], need: ${approversNeeded}, expires: ${1 + random.below(10)}m }
limits:
  targetsAtOnce: ${1 + random.below(3)}
  capacityAtOnce: ${[34, 50, 100][random.below(3)]}%
  keepHealthy: { worker: "50%", gateway: 0, broker: 2 }
  changeBudget: { perTarget: ${perTarget} per ${budgetWindow}, perCluster: ${perCluster} per ${budgetWindow} }
  recovery: { setAside: [targetsAtOnce, changeBudget] }
  dataAge: { max: ${15 + random.below(60)}s }
  personQuiet: ${random.below(3)}m
rules:
${[...effects].map(([action, effect], index) => ruleText(index, action, effect)).join('\n')}
`;
  const parsed = parsePolicy(text, 'drawn.yaml');
  if (!parsed.ok) throw new Error(parsed.problems.map((problem) => `${problem.where} ${problem.message}`).join('\n'));
  const { personQuiet: manualChangeQuietMs } = parsed.policy.limits;
  return { policy: parsed.policy, mode, effects, approversNeeded, perTarget, perCluster, manualChangeQuietMs };
}

function ruleText(index: number, action: ActionName, effect: VerdictEffect): string {
  return `  - { id: rule-${index}, effect: ${effect}, actions: [${action}], why: Drawn for this run. }`;
}
