import type { EffectKind } from '../../model/actions/effects.ts';
import { type ActionSpec, actionEntryOf, settingsOf } from '../../model/actions.ts';
import { lastingChangeOf } from '../../model/changes/outstanding-change.ts';
import type { EntityRef } from '../../model/entity.ts';
import { isPreparationStep, type Plan } from '../../model/plan.ts';
import { isContainmentPlan } from '../../model/security/containment-kinds.ts';

const does = (action: ActionSpec, ...kinds: EffectKind[]) =>
  actionEntryOf(action).effects.target.some((kind) => kinds.includes(kind));
export const isScaling = (action: ActionSpec): boolean => does(action, 'scales');
export const isRollback = (action: ActionSpec): boolean => settingsOf(action).version !== undefined;
export const takesOutOfService = (action: ActionSpec): boolean =>
  does(action, 'stops', 'restricts', 'hands-over') ||
  (settingsOf(action).replicas ?? settingsOf(action).warmReplicas) === 0;

/** Whether an action only buys time or clears the way, as a cordon or a pause does. */
export const isHoldingAction = (action: ActionSpec): boolean =>
  does(action, 'pages', 'reads', 'prepares') ||
  (does(action, 'restricts', 'hands-over') && !does(action, 'evicts')) ||
  lastingChangeOf(action)?.class === 'retention' ||
  (lastingChangeOf(action)?.class === 'manual' && does(action, 'changes-spec'));

export const actionsOf = ({ steps }: Plan): ActionSpec[] =>
  steps.filter((step) => !isPreparationStep(step)).map(({ action }) => action);

export const isMachine = ({ kind }: EntityRef): boolean => kind === 'node' || kind === 'zone' || kind === 'site';

/** Whether a plan is meant to end a fault that is there now. Work leaves a failing node in steps, of which only a drain is the last. */
export function isRemedy(plan: Plan): boolean {
  const { kind, cause, prevents, proposal } = plan;
  if ((kind !== 'remediation' && kind !== 'proposal') || prevents || isContainmentPlan(plan)) return false;
  const actions = actionsOf(plan).filter((action) => !isHoldingAction(action));
  const isOfMachine = proposal === undefined && isMachine(cause.entity);
  const isCure = ({ target }: ActionSpec) =>
    !isOfMachine || target.kind === 'node' || Object.hasOwn(plan.exits ?? {}, target.id);
  return cause.kind !== 'planned-restart' && actions.some(isCure);
}
