import type { BuiltInActionName } from '../../model/actions.ts';
import { phrase } from '../../model/messages/language.ts';
import type { GrantKind } from '../../model/plans/plan-evidence.ts';

/*
 * What `extends:` stands for, in the format of a policy file. A released preset never grants more, so nothing here is
 * derived from the action catalogue. To grant more, add a version.
 */

const routineActions: BuiltInActionName[] = [
  'instance.restart',
  'instance.start',
  'instance.reconnect-network',
  'workload.restart',
  'workload.rollback',
  'workload.scale',
  'workload.set-resources',
];

/** Without containment, which can lock people out, and without warm-ups and headroom, which repair nothing. */
const otherActions: BuiltInActionName[] = [
  'instance.stop',
  'instance.drain',
  'instance.undrain',
  'instance.decommission',
  'workload.pause-rollout',
  'workload.resume-rollout',
  'workload.set-autoscaler',
  'change.revert',
  'resource.patch',
  'node.cordon',
  'node.uncordon',
  'node.drain',
  'node.reboot',
  'node.park',
  'node.unpark',
  'node.fetch-packages',
  'node.patch',
  'node.restart-services',
  'node-group.grow',
  'node-group.remove-node',
  'node-group.park-node',
  'node-group.unpark-node',
  'node-group.set-floor',
  'replica.transfer-leader',
  'replica.rebalance',
  'replica.elect-preferred',
  'replica.raise-throttle',
  'replica.restore-throttle',
  'queue.pause-consumer',
  'queue.resume-consumer',
  'queue.quarantine-message',
  'queue.extend-retention',
  'queue.restore-retention',
  'job.restart',
  'job.restart-tasks',
  'job.stop',
  'job.rescale',
  'job.restore',
  'job.enlarge',
  'job.move',
  'job.kill',
  'storage.reclaim',
  'storage.enlarge',
  'traffic.shed',
  'traffic.limit-client',
];

/** They run nothing without `llm.writesRepairs`, so the presets that came before them could gain them. */
const writtenActions: BuiltInActionName[] = ['command.run', 'setting.change'];

const isRoutine = [
  '!target.holdsData',
  '(action.name != "workload.scale" || plan.to >= 1 && plan.to <= 20)',
  '(action.name != "workload.set-resources" || plan.bytes <= 4294967296.0)',
].join(' && ');

const asks = { effect: 'ask', why: phrase('An operator approves this change.') };

/** Every preset has the same ids, because a track record belongs to a rule: what is earned while asking counts later. */
const rulesWith = (routine: { effect: string; why: string }, others = [...otherActions, ...writtenActions]) => [
  { id: 'routine', ...routine, actions: routineActions, when: isRoutine },
  { id: 'beyond-routine', ...asks, actions: routineActions, when: `!(${isRoutine})` },
  { id: 'ask-first', ...asks, actions: others },
  { id: 'page', effect: 'auto', why: phrase('A page changes nothing in the cluster.'), actions: ['person.page'] },
];

const ask = {
  mode: 'propose',
  modelMoves: true,
  limits: {
    scope: 'namespace',
    allowDowntime: ['*'],
    changeBudget: { perTarget: '4 per 30m', perCluster: '30 per 1h' },
    recovery: { setAside: ['changeBudget'] },
  },
  rules: rulesWith(asks),
};

const onceEarned = {
  effect: 'auto',
  why: phrase('A bounded change of a workload without data.'),
  evidence: 'queried',
  // Five successes out of five give a lower bound of 0.57.
  earned: { succeededMin: 5, lowerBound: 0.55 },
};

const onProof = (id: string, kind: GrantKind, actions: BuiltInActionName[], why: string) => ({
  id,
  effect: 'auto',
  evidence: 'proven',
  actions,
  when: `plan.evidence == "${kind}"`,
  why,
});

const unproven = 'plan.evidence == "none"';

const autonomousRulesWith = (others?: BuiltInActionName[]) => [
  onProof(
    'start-crashed',
    'crash',
    ['instance.restart', 'instance.start'],
    phrase('It crashed, and nobody stopped or changed it.'),
  ),
  onProof(
    'restart-hung',
    'hang',
    ['instance.restart', 'workload.restart'],
    phrase('It has served, and is measured to make no progress.'),
  ),
  onProof(
    'undo-regression',
    'regression',
    ['change.revert', 'workload.rollback'],
    phrase('It was good before the change, and went bad right after it.'),
  ),
  onProof(
    'add-capacity',
    'saturation',
    ['workload.scale', 'workload.set-resources'],
    phrase('What is full gets at most double, and gives it back later.'),
  ),
  ...rulesWith(asks, others).map((rule) =>
    rule.effect === 'ask' ? { ...rule, when: [unproven, ...('when' in rule ? [rule.when] : [])].join(' && ') } : rule,
  ),
];

const boundedTrial = onProof(
  'bounded-trial',
  'trial',
  [
    'instance.restart',
    'workload.restart',
    'change.revert',
    'workload.rollback',
    'workload.scale',
    'workload.set-resources',
  ],
  phrase('Work is harmed or about to be, and this action costs little if it is wrong.'),
);

/** The preset that `init --policy autonomous` writes. */
export const autonomousPreset = 'autonomous@2';

export const presetNames = ['observe@2', 'ask@2', 'guarded@2', 'autonomous@1', 'autonomous@2'] as const;
export type PresetName = (typeof presetNames)[number];

export const presets = {
  'observe@2': { ...ask, mode: 'observe' },
  'ask@2': ask,
  'guarded@2': { ...ask, mode: 'guarded', giveBack: true, rules: rulesWith(onceEarned) },
  'autonomous@1': { ...ask, mode: 'autonomous', rules: autonomousRulesWith(otherActions) },
  'autonomous@2': { ...ask, mode: 'autonomous', rules: [boundedTrial, ...autonomousRulesWith()] },
} satisfies Record<PresetName, object>;
