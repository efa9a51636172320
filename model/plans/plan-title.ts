import { type ActionName, type ActionSpec, actionEntryOf, isCustomAction } from '../actions.ts';
import { changedSettingsOf } from '../changes/change-lines.ts';
import type { DescribedChange } from '../changes/recorded-change.ts';
import { isSameRelease } from '../changes/versions.ts';
import { phrase } from '../messages/language.ts';
import type { Plan } from '../plan.ts';
import { type Statement, statement, templated } from '../statement.ts';
import { formatAction } from '../text.ts';
import type { PlanOption } from './moves.ts';

/** Any other action is shown by its name. */
export const actionImperatives: Partial<Record<ActionName, string>> = {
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
  'command.run': phrase('Run a command in *'),
  'setting.change': phrase('Change a setting of *'),
  'workload.scale': phrase('Scale *'),
  'workload.set-resources': phrase('Change the limits of *'),
  'workload.rollback': phrase('Roll back *'),
  'workload.restart': phrase('Restart all of * in turn'),
  'workload.pause-rollout': phrase('Pause the rollout of *'),
  'workload.resume-rollout': phrase('Resume the rollout of *'),
  'workload.set-autoscaler': phrase('Set the autoscaler of *'),
};

const namesMax = 3;

/** The first few names, and how many more there are. */
export function someNamesOf(names: readonly string[], max = namesMax): Statement {
  const first = statement('listed', { all: names.slice(0, max) });
  return names.length <= max ? first : templated(phrase('{0} and {1} more'), first, names.length - max);
}

/** Such as `Roll back worker v2 → v1`. Steps in a row that differ only in their target are named together. */
export function planTitleOf({ steps, undoes }: Pick<PlanOption, 'steps'> & Pick<Plan, 'undoes'>): Statement {
  if (undoes !== undefined) return undoTitleOf(undoes, undoTitles);
  const runs: { readonly template: string; readonly detail: string; readonly ids: string[] }[] = [];
  for (const { action, undo } of steps) {
    const wording = wordingOf(action, undo);
    const last = runs.at(-1);
    if (last?.template === wording.template && last.detail === wording.detail) last.ids.push(action.target.id);
    else runs.push({ ...wording, ids: [action.target.id] });
  }
  const parts = runs
    .slice(0, namesMax)
    .map(({ ids, ...wording }, index) =>
      statement('action-title', { ...wording, targets: someNamesOf(ids), isFirst: index === 0 }),
    );
  if (runs.length > namesMax) parts.push(templated(phrase('{0} more steps'), runs.length - namesMax));
  return statement('in-turn', { all: parts });
}

/** What a plan has done, such as `Restarted worker-3` or `Undid the change of REDIS_URL in web`. */
export function doneTitleOf({ undoes }: Pick<Plan, 'undoes'>, done: readonly ActionSpec[]): Statement {
  if (undoes !== undefined) return undoTitleOf(undoes, undoneTitles);
  const parts = done.slice(0, namesMax).map((spec, index) => {
    const targets = someNamesOf([spec.target.id]);
    if (isCustomAction(spec)) return templated(phrase('Ran {0} on {1}'), spec.name, targets);
    const setting = spec.name === 'workload.scale' ? ` → ${spec.params.to}` : '';
    return statement('action-title', {
      template: actionEntryOf(spec).done,
      detail: setting,
      targets,
      isFirst: index === 0,
    });
  });
  if (done.length > namesMax) parts.push(templated(phrase('{0} more steps'), done.length - namesMax));
  return statement('in-turn', { all: parts });
}

const undoTitles = {
  deleted: phrase('Undo the deletion of {0}'),
  created: phrase('Undo the creation of {0}'),
  changed: phrase('Undo the change of {0} in {1}'),
};

const undoneTitles = {
  deleted: phrase('Undid the deletion of {0}'),
  created: phrase('Undid the creation of {0}'),
  changed: phrase('Undid the change of {0} in {1}'),
};

/** Such as `Undo the change of MAILER_URL in worker`. */
function undoTitleOf(
  changes: readonly DescribedChange[],
  titles: Readonly<Record<'deleted' | 'created' | 'changed', string>>,
): Statement {
  const targets = someNamesOf([...new Set(changes.map(({ entity }) => entity.id))]);
  if (changes.every(({ verb }) => verb === 'deleted')) return templated(titles.deleted, targets);
  if (changes.every(({ verb }) => verb === 'created')) return templated(titles.created, targets);
  return templated(titles.changed, someNamesOf(changedSettingsOf(changes)), targets);
}

function wordingOf(action: ActionSpec, undo: ActionSpec | null): { template: string; detail: string } {
  const template = actionImperatives[action.name];
  if (template === undefined)
    return { template: formatAction({ ...action, target: { ...action.target, id: '*' } } as ActionSpec), detail: '' };
  // The id of a change means nothing to the reader of a title.
  if (action.name === 'change.revert' && action.params.restore === 'before') return { template, detail: '' };
  const [before, after] = [undo?.name === action.name ? settingOf(undo) : null, settingOf(action)];
  if (after === null) return { template, detail: actionEntryOf(action).detail?.(action.params) ?? '' };
  if (isSameRelease(before, after)) return { template: phrase('Roll back the last deploy of *'), detail: '' };
  return { template, detail: `${before === null ? '' : ` ${before}`} → ${after}` };
}

function settingOf({ name, params }: ActionSpec): string | null {
  if (name === 'workload.rollback') return params.toVersion.replace(/([0-9a-f]{12})[0-9a-f]{20,}/, '$1');
  return name === 'workload.scale' ? String(params.to) : null;
}
