import type { ActionParams } from './action-params.ts';
import type { EntityKind, EntityRef } from './entity.ts';
import { phrase } from './words/language.ts';

export type ActionName = keyof ActionParams;

/** One action bound to a target. */
export type ActionSpec = {
  [Name in ActionName]: { readonly name: Name; readonly target: EntityRef; readonly params: ActionParams[Name] };
}[ActionName];

/** `safe` has no effect on service; `low` takes one replaceable part; `high` moves state or many parts; `severe` may lose data or cannot be undone. */
export type RiskClass = 'safe' | 'low' | 'high' | 'severe';

/**
 * Whether an action is there to give back nodes, instances, readers or jobs that can work, or to take some. Whom it
 * interrupts meanwhile is told by its blast radius.
 */
export type Capacity = 'gives' | 'takes' | 'neither';

export interface ActionKind {
  readonly targetKind: EntityKind;
  readonly risk: RiskClass;
  /** null: its count says so, beside what there is (`capacityOf` of the guard). */
  readonly capacity: Capacity | null;
  /** As somebody would tell it once it is done, with `*` for its target. */
  readonly done: string;
  /** The action that undoes this one, or null with the reason why none is needed or possible. */
  readonly inverse: ActionName | null;
  readonly inverseReason: string | null;
  /** Whether an inverse exists or none is needed: mode `guarded` acts alone only on these. */
  readonly reversible: boolean;
  /** What a second call with the same key does. */
  readonly idempotency: string;
  /** A person approves it, whatever the mode and the rules. */
  readonly alwaysAsks?: true;
  /** False: neither the simulator nor the twin knows what it does. `on-layouts`: they do where an engine tells its layout. */
  readonly simulated?: false | 'on-layouts';
}

const none = (reason: string, reversible: boolean) => ({ inverse: null, inverseReason: reason, reversible });
const inverse = (name: ActionName) => ({ inverse: name, inverseReason: null, reversible: true });

/** The whole catalogue. */
export const actionCatalogue: Readonly<Record<ActionName, ActionKind>> = {
  'instance.restart': {
    targetKind: 'instance',
    risk: 'low',
    capacity: 'gives',
    done: phrase('Restarted *'),
    ...none(phrase('a restart needs no undo; queues redeliver unacknowledged messages'), true),
    idempotency: 'repeated only if the instance still has the generation and start time of the intent',
  },
  'instance.stop': {
    targetKind: 'instance',
    risk: 'low',
    capacity: 'takes',
    done: phrase('Stopped *'),
    ...inverse('instance.start'),
    idempotency: 'stopping a stopped instance changes nothing',
  },
  'instance.start': {
    targetKind: 'instance',
    risk: 'low',
    capacity: 'gives',
    done: phrase('Started *'),
    ...inverse('instance.stop'),
    idempotency: 'starting a running instance changes nothing',
  },
  'instance.reconnect-network': {
    targetKind: 'instance',
    risk: 'low',
    capacity: 'gives',
    done: phrase('Reconnected * to its network'),
    ...none(phrase('reattaching only restores the declared network'), true),
    idempotency: 'connecting a connected instance changes nothing',
  },
  'workload.scale': {
    targetKind: 'workload',
    risk: 'low',
    capacity: null,
    done: phrase('Scaled *'),
    ...inverse('workload.scale'),
    idempotency: 'sets an absolute count',
  },
  'workload.set-resources': {
    targetKind: 'workload',
    risk: 'high',
    capacity: 'neither',
    done: phrase('Changed the limits of *'),
    ...inverse('workload.set-resources'),
    idempotency: 'sets absolute limits',
  },
  'workload.rollback': {
    targetKind: 'workload',
    risk: 'high',
    capacity: 'neither',
    done: phrase('Rolled * back'),
    ...inverse('workload.rollback'),
    idempotency: 'sets an absolute version',
  },
  'workload.restart': {
    targetKind: 'workload',
    risk: 'high',
    capacity: 'neither',
    done: phrase('Began a rolling restart of *'),
    ...none(phrase('the same version runs afterwards; members are replaced at the pace of a rollout'), true),
    idempotency: 'one rollout for each action id',
    simulated: false,
  },
  'workload.pause-rollout': {
    targetKind: 'workload',
    risk: 'low',
    capacity: 'neither',
    done: phrase('Paused the rollout of *'),
    ...inverse('workload.resume-rollout'),
    idempotency: 'pausing a paused rollout changes nothing',
    simulated: false,
  },
  'workload.resume-rollout': {
    targetKind: 'workload',
    risk: 'high',
    capacity: 'neither',
    done: phrase('Resumed the rollout of *'),
    ...inverse('workload.pause-rollout'),
    idempotency: 'resuming a rollout that is not paused changes nothing',
    simulated: false,
  },
  'workload.set-autoscaler': {
    targetKind: 'workload',
    risk: 'low',
    capacity: null,
    done: phrase('Changed the autoscaler bounds of *'),
    ...inverse('workload.set-autoscaler'),
    idempotency: 'sets absolute bounds',
    simulated: false,
  },
  'node.cordon': {
    targetKind: 'node',
    risk: 'safe',
    capacity: 'takes',
    done: phrase('Cordoned *'),
    ...inverse('node.uncordon'),
    idempotency: 'cordoning a cordoned node changes nothing',
  },
  'node.uncordon': {
    targetKind: 'node',
    risk: 'safe',
    capacity: 'gives',
    done: phrase('Uncordoned *'),
    ...inverse('node.cordon'),
    idempotency: 'uncordoning an open node changes nothing',
  },
  'node.drain': {
    targetKind: 'node',
    risk: 'high',
    capacity: 'takes',
    done: phrase('Drained *'),
    ...none(phrase('moved instances stay where they went; uncordon reopens the node'), true),
    idempotency: 'draining an empty node changes nothing',
  },
  'node.reboot': {
    targetKind: 'node',
    risk: 'severe',
    capacity: 'gives',
    done: phrase('Rebooted *'),
    ...none(phrase('a reboot cannot be taken back'), false),
    idempotency: 'repeated only if the boot id of the intent still holds',
  },
  'node.park': {
    targetKind: 'node',
    risk: 'high',
    capacity: 'takes',
    done: phrase('Parked *'),
    ...inverse('node.unpark'),
    idempotency: 'parking a parked node changes nothing',
  },
  'node.unpark': {
    targetKind: 'node',
    risk: 'safe',
    capacity: 'gives',
    done: phrase('Unparked *'),
    ...inverse('node.park'),
    idempotency: 'unparking a running node changes nothing',
  },
  'replica.transfer-leader': {
    targetKind: 'replica-group',
    risk: 'high',
    capacity: 'neither',
    done: phrase('Moved the leader of *'),
    ...none(phrase('any in-sync member may lead; moving back would only repeat the pause'), true),
    idempotency: 'does nothing when the leader is no longer the one named',
  },
  'replica.rebalance': {
    targetKind: 'replica-group',
    risk: 'severe',
    capacity: 'neither',
    done: phrase('Rebalanced *'),
    ...none(phrase('data movement takes hours and is not reversed'), false),
    idempotency: 'joins a running rebalance',
  },
  'queue.pause-consumer': {
    targetKind: 'queue',
    risk: 'high',
    capacity: 'takes',
    done: phrase('Paused the consumer of *'),
    ...inverse('queue.resume-consumer'),
    idempotency: 'pausing a paused consumer changes nothing',
  },
  'queue.resume-consumer': {
    targetKind: 'queue',
    risk: 'low',
    capacity: 'gives',
    done: phrase('Resumed the consumer of *'),
    ...inverse('queue.pause-consumer'),
    idempotency: 'resuming a running consumer changes nothing',
  },
  'queue.quarantine-message': {
    targetKind: 'queue',
    risk: 'high',
    capacity: 'neither',
    done: phrase('Quarantined a message of *'),
    ...none(phrase('the message is kept in quarantine, from where a person puts it back'), true),
    idempotency: 'a message is moved once',
  },
  'job.restart': {
    targetKind: 'job',
    risk: 'low',
    capacity: 'gives',
    done: phrase('Restarted *'),
    ...none(phrase('a job starts again from its last checkpoint'), true),
    idempotency: 'repeated only if the attempt of the intent still holds',
  },
  'job.stop': {
    targetKind: 'job',
    risk: 'high',
    capacity: 'takes',
    done: phrase('Stopped *'),
    ...inverse('job.restart'),
    idempotency: 'stopping a stopped job changes nothing',
  },
  'storage.reclaim': {
    targetKind: 'node',
    risk: 'severe',
    capacity: 'neither',
    done: phrase('Freed disk space on *'),
    ...none(phrase('deleted files are gone; only declared paths qualify'), false),
    idempotency: 'reclaiming an empty path changes nothing',
  },
  'storage.enlarge': {
    targetKind: 'instance',
    risk: 'severe',
    capacity: 'neither',
    done: phrase('Enlarged a volume of *'),
    ...none(phrase('a volume cannot shrink, and is paid for from now on'), false),
    idempotency: 'sets an absolute size',
    simulated: false,
  },
  'traffic.shed': {
    targetKind: 'workload',
    risk: 'high',
    capacity: 'neither',
    done: phrase('Shed load on *'),
    ...inverse('traffic.shed'),
    idempotency: 'sets an absolute ratio',
  },
  'instance.drain': {
    targetKind: 'instance',
    risk: 'high',
    capacity: 'takes',
    done: phrase('Took * out of service'),
    ...inverse('instance.undrain'),
    idempotency: 'draining what is drained changes nothing',
    simulated: 'on-layouts',
  },
  'instance.undrain': {
    targetKind: 'instance',
    risk: 'low',
    capacity: 'gives',
    done: phrase('Returned * to service'),
    ...inverse('instance.drain'),
    idempotency: 'an instance that is in service stays in service',
    simulated: 'on-layouts',
  },
  'instance.decommission': {
    targetKind: 'instance',
    risk: 'severe',
    capacity: 'takes',
    done: phrase('Began to move all data off *'),
    ...none(phrase('data movement takes hours and is not reversed'), false),
    idempotency: 'joins a move that is under way',
    simulated: 'on-layouts',
  },
  'replica.elect-preferred': {
    targetKind: 'replica-group',
    risk: 'low',
    capacity: 'neither',
    done: phrase('Elected the preferred leaders of *'),
    ...none(phrase('only in-sync preferred replicas are elected'), true),
    idempotency: 'a preferred leader that already leads is kept',
    simulated: 'on-layouts',
  },
  'traffic.limit-client': {
    targetKind: 'replica-group',
    risk: 'high',
    capacity: 'neither',
    done: phrase('Set the quota of a client of *'),
    ...inverse('traffic.limit-client'),
    idempotency: 'sets an absolute quota',
    simulated: false,
  },
  'job.rescale': {
    targetKind: 'job',
    risk: 'high',
    capacity: 'neither',
    done: phrase('Rescaled *'),
    ...inverse('job.rescale'),
    idempotency: 'sets an absolute parallelism',
    simulated: 'on-layouts',
  },
  'job.restore': {
    targetKind: 'job',
    risk: 'severe',
    capacity: 'gives',
    done: phrase('Restored * from its last savepoint'),
    ...none(phrase('output since that savepoint is written again'), false),
    idempotency: 'one run for each action id',
    simulated: 'on-layouts',
  },
  'job.enlarge': {
    targetKind: 'job',
    risk: 'low',
    capacity: 'gives',
    done: phrase('Ran * again with more memory'),
    ...none(phrase('the job had failed; the extra memory applies to this run only'), true),
    idempotency: 'refused once it runs',
    simulated: 'on-layouts',
  },
  'job.move': {
    targetKind: 'job',
    risk: 'low',
    capacity: 'neither',
    done: phrase('Moved * to another queue'),
    ...inverse('job.move'),
    idempotency: 'sets an absolute queue',
    simulated: false,
  },
  'job.kill': {
    targetKind: 'job',
    risk: 'severe',
    capacity: 'takes',
    done: phrase('Killed *'),
    ...none(phrase('work that it had not yet written is lost'), false),
    idempotency: 'killing a finished job changes nothing',
    alwaysAsks: true,
    simulated: false,
  },
  'person.page': {
    targetKind: 'cluster',
    risk: 'safe',
    capacity: 'neither',
    done: phrase('Paged the on-call'),
    ...none(phrase('a page changes nothing in the cluster'), true),
    idempotency: 'one page per incident and reason',
  },
};

/** What the simulator can do in every cluster. */
export const simulatedActions = (Object.keys(actionCatalogue) as ActionName[]).filter(
  (name) => actionCatalogue[name].simulated === undefined,
);

/**
 * What was done of an action that was left half way, and what takes that back: a restart that nobody ended is a stop, and
 * the start is what is left of it. Null where no half is an action by itself.
 */
export function halfOf(action: ActionSpec): { readonly action: ActionSpec; readonly undo: ActionSpec } | null {
  if (action.name !== 'instance.restart') return null;
  const { target, params } = action;
  return { action: { name: 'instance.stop', target, params }, undo: { name: 'instance.start', target, params: {} } };
}

/** Whether all that actions do is to call a person, which changes nothing in the cluster. */
export function onlyCall(actions: readonly ActionSpec[]): boolean {
  return actions.length > 0 && actions.every(({ name }) => name === 'person.page');
}
