import { incidentHeadline } from '../../agent/knowledge/incident-title.ts';
import type { Knowledge } from '../../agent/knowledge/knowledge.ts';
import { type ActionName, type ActionSpec, actionEntryOf } from '../../model/actions.ts';
import { changedSettingsOf } from '../../model/changes/change-lines.ts';
import type { DescribedChange } from '../../model/changes/recorded-change.ts';
import type { Incident } from '../../model/incident.ts';
import { phrase, t, translated } from '../../model/messages/language.ts';
import { renderForDisplay } from '../../model/messages/render.ts';
import type { Plan } from '../../model/plan.ts';
import type { PlanOption } from '../../model/plans/moves.ts';
import { escapeForDisplay, formatAction } from '../../model/text.ts';

/** Any other action is shown by its name. */
const imperatives: Partial<Record<ActionName, string>> = {
  'change.revert': phrase('Revert a change of *'),
  'traffic.block-address': phrase('Block addresses on *'),
  'traffic.block-destination': phrase('Block destinations on *'),
  'traffic.shed': phrase('Shed the load on *'),
  'instance.restart': phrase('Restart *'),
  'instance.stop': phrase('Stop *'),
  'instance.start': phrase('Start *'),
  'instance.reconnect-network': phrase('Reconnect *'),
  'instance.throttle': phrase('Throttle *'),
  'instance.isolate': phrase('Isolate *'),
  'instance.drain': phrase('Drain *'),
  'instance.undrain': phrase('Return * to service'),
  'instance.decommission': phrase('Move all data off *'),
  'replica.elect-preferred': phrase('Elect the preferred leaders of *'),
  'replica.transfer-leader': phrase('Move the leader of *'),
  'replica.rebalance': phrase('Rebalance *'),
  'queue.pause-consumer': phrase('Pause the consumer of *'),
  'queue.resume-consumer': phrase('Resume the consumer of *'),
  'queue.quarantine-message': phrase('Quarantine a message of *'),
  'queue.extend-retention': phrase('Extend the retention for *'),
  'job.restart': phrase('Restart *'),
  'job.stop': phrase('Stop *'),
  'job.kill': phrase('Kill *'),
  'job.rescale': phrase('Rescale *'),
  'job.restore': phrase('Restore *'),
  'job.restart-tasks': phrase('Restart the failed tasks of *'),
  'storage.reclaim': phrase('Free disk space on *'),
  'storage.enlarge': phrase('Enlarge a volume of *'),
  'node-group.grow': phrase('Grow *'),
  'node.cordon': phrase('Cordon *'),
  'node.uncordon': phrase('Uncordon *'),
  'node.drain': phrase('Drain *'),
  'node.reboot': phrase('Reboot *'),
  'node.patch': phrase('Patch *'),
  'person.page': phrase('Page the on-call'),
  'resource.patch': phrase('Patch *'),
  'workload.scale': phrase('Scale *'),
  'workload.set-resources': phrase('Change the limits of *'),
  'workload.rollback': phrase('Roll back *'),
  'workload.restart': phrase('Restart all of * in turn'),
  'workload.pause-rollout': phrase('Pause the rollout of *'),
  'workload.resume-rollout': phrase('Resume the rollout of *'),
  'workload.set-autoscaler': phrase('Set the autoscaler of *'),
};

const namesMax = 3;

/** The title of an incident in every front end, such as `orders rejects all writes; broker-2 hung`. */
export function incidentTitle(knowledge: Knowledge, incident: Incident): string {
  return renderForDisplay(incidentHeadline(knowledge, incident));
}

/** Such as `Roll back worker v2 → v1`. Steps in a row that differ only in their target are named together. */
export function planTitle({ steps, undoes }: Pick<PlanOption, 'steps'> & Pick<Plan, 'undoes'>): string {
  if (undoes !== undefined) return escapeForDisplay(undoTitle(undoes));
  const runs: { readonly template: string; readonly targets: string[] }[] = [];
  for (const { action, undo } of steps) {
    const template = templateOf(action, undo);
    if (runs.at(-1)?.template !== template) runs.push({ template, targets: [] });
    runs.at(-1)!.targets.push(action.target.id);
  }
  const parts = runs
    .slice(0, namesMax)
    .map(({ template, targets }, index) =>
      (index === 0 ? template : template[0]!.toLowerCase() + template.slice(1)).replace('*', () => someNames(targets)),
    );
  if (runs.length > namesMax) parts.push(t`${runs.length - namesMax} more steps`);
  return escapeForDisplay(parts.join(t`, then `));
}

/** Such as `Undo the change of MAILER_URL in worker`. */
function undoTitle(changes: readonly DescribedChange[]): string {
  const targets = someNames(changes.map(({ entity }) => entity.id));
  if (changes.every(({ verb }) => verb === 'deleted')) return t`Undo the deletion of ${targets}`;
  if (changes.every(({ verb }) => verb === 'created')) return t`Undo the creation of ${targets}`;
  return t`Undo the change of ${someNames(changedSettingsOf(changes))} in ${targets}`;
}

/** Such as `Restart worker`, for an action that has no plan yet. */
export function actionTitleOn(name: ActionName, target: string): string {
  const imperative = imperatives[name];
  return imperative === undefined ? `${name} ${target}` : translated(imperative).replace('*', () => target);
}

export function someNames(names: readonly string[]): string {
  const first = names.slice(0, namesMax).join(', ');
  return names.length <= namesMax ? first : t`${first} and ${names.length - namesMax} more`;
}

function templateOf(action: ActionSpec, undo: ActionSpec | null): string {
  const imperative = imperatives[action.name];
  if (imperative === undefined) return formatAction({ ...action, target: { ...action.target, id: '*' } } as ActionSpec);
  const [before, after] = [undo?.name === action.name ? settingOf(undo) : null, settingOf(action)];
  const detail =
    after === null
      ? (actionEntryOf(action).detail?.(action.params) ?? '')
      : `${before === null ? '' : ` ${before}`} → ${after}`;
  return translated(imperative) + detail;
}

function settingOf({ name, params }: ActionSpec): string | number | null {
  if (name === 'workload.rollback') return params.toVersion.replace(/([0-9a-f]{12})[0-9a-f]{20,}/, '$1');
  return name === 'workload.scale' ? params.to : null;
}
