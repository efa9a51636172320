import { type ActionSpec, settingsOf } from '../actions.ts';
import { findRevertibleChange } from '../changes/revertible-change.ts';
import { type EntityRef, isSameEntity } from '../entity.ts';
import type { Inventory } from '../inventory.ts';
import type { Plan, PlanStep } from '../plan.ts';
import { chooserOf } from './chooser.ts';

type UndoPlan = Pick<Plan, 'steps' | 'undoes'>;

/** The action that takes back a step of an experiment. Null if that would delete what the step has restored. */
export function returnOf({ action, undo }: PlanStep, { undoes }: UndoPlan): ActionSpec | null {
  if (action.name !== 'change.revert' || action.params.scope === undefined) return undo;
  const change = undoes?.find(({ id }) => id === action.params.changeId);
  if (change === undefined || change.verb === 'created' || change.verb === 'deleted') return null;
  if (change.fields.every(({ path }) => /^(spec|deploy)\.replicas$/.test(path))) return null;
  return { ...action, params: { ...action.params, restore: 'after' } };
}

/** Whether a plan only goes back to states that an engine has recorded, and can return from there. */
export function isExperiment(plan: UndoPlan, { workloads }: Inventory): boolean {
  const restoresRecordedState = ({ action }: PlanStep) =>
    settingsOf(action).version !== undefined
      ? workloads.some(({ id, rollbacks }) => id === action.target.id && rollbacks !== undefined)
      : settingsOf(action).revert?.restore === 'before';
  return plan.steps.every(restoresRecordedState) && plan.steps.some((step) => returnOf(step, plan) !== null);
}

/** The workload of which an experiment can change one replica alone. Replicas that share a queue or a lock affect each other. */
export function canaryWorkloadOf({ steps: [step, ...others] }: UndoPlan, inventory: Inventory): string | undefined {
  if (step?.action.target.kind !== 'workload' || others.length > 0) return undefined;
  const { id } = step.action.target;
  const workload = inventory.workloads.find((candidate) => candidate.id === id);
  if (!workload?.pace?.allowsCanary || workload.desired < 2 || workload.rollout !== undefined) return undefined;
  const { revert } = settingsOf(step.action);
  const change = revert?.scope && findRevertibleChange(inventory, id, revert);
  if (revert && (change?.rolledIds.length !== 1 || change.scales)) return undefined;
  const replicas = inventory.instances.filter(({ workloadId, state }) => workloadId === id && state !== 'terminating');
  const sharesQueue = inventory.edges.some(({ kind, from }) => kind === 'consumes-from' && from.id === id);
  // A volume that goes with its replica is that one's own.
  const sharesVolume = workload.dataVolumes?.some((volume) => !workload.deletedOnScaleIn?.includes(volume));
  const mayShareLock = workload.isSingleton || sharesVolume || replicas.some(({ unreadyByDesign }) => unreadyByDesign);
  const areAlike = replicas.every(({ version }) => version === workload.version);
  return areAlike && !sharesQueue && !mayShareLock ? id : undefined;
}

/** What an experiment has shown holds until somebody else changes its target. */
export const wasChangedSince = (target: EntityRef, sinceMs: number, { recordedChanges = [] }: Inventory): boolean =>
  recordedChanges.some(({ isOwn, atMs, entity }) => !isOwn && atMs > sinceMs && isSameEntity(entity, target));

/** The earlier login may work now, and be revoked once its rotation ends. */
export const namesLogin = ({ path }: { readonly path: string }): boolean =>
  /(user(_?name)?|client_?id|key_?id)(\]\.value|\])?$/i.test(path);

export const restoresLogin = (plan: Plan): boolean =>
  chooserOf(plan) !== 'person' && (plan.undoes ?? []).some(({ fields }) => fields.some(namesLogin));
