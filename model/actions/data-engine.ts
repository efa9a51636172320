import { phrase, t } from '../words/language.ts';
import { action, inverse, none } from './entry.ts';
import { instancesMax, integer, memoryBytes, name, noParams, orNull } from './parameters.ts';
import { itsGroup, itsInstance, itsWorkers, onlyStarts } from './taken.ts';

/** What only engines that manage their own members and jobs can do. */
export const dataEngineActions = {
  'instance.drain': action({
    since: 2,
    targetKind: 'instance',
    risk: 'high',
    capacity: 'takes',
    done: phrase('Took * out of service'),
    ...inverse('instance.undrain'),
    idempotency: 'draining what is drained changes nothing',
    simulated: 'on-layouts',
    ...noParams,
    takes: itsInstance,
  }),
  'instance.undrain': action({
    since: 2,
    targetKind: 'instance',
    risk: 'low',
    capacity: 'gives',
    done: phrase('Returned * to service'),
    ...inverse('instance.drain'),
    idempotency: 'an instance that is in service stays in service',
    simulated: 'on-layouts',
    ...noParams,
    takes: onlyStarts,
  }),
  'instance.decommission': action({
    since: 2,
    targetKind: 'instance',
    risk: 'severe',
    capacity: 'takes',
    done: phrase('Began to move all data off *'),
    ...none(phrase('data movement takes hours and is not reversed'), false),
    idempotency: 'joins a move that is under way',
    simulated: 'on-layouts',
    ...noParams,
    takes: itsInstance,
  }),
  'replica.elect-preferred': action({
    since: 2,
    targetKind: 'replica-group',
    risk: 'low',
    capacity: 'neither',
    done: phrase('Elected the preferred leaders of *'),
    ...none(phrase('only in-sync preferred replicas are elected'), true),
    idempotency: 'a preferred leader that already leads is kept',
    simulated: 'on-layouts',
    ...noParams,
    takes: itsGroup,
  }),
  'traffic.limit-client': action({
    since: 2,
    targetKind: 'replica-group',
    risk: 'high',
    capacity: 'neither',
    done: phrase('Set the quota of a client of *'),
    ...inverse('traffic.limit-client'),
    idempotency: 'sets an absolute quota',
    simulated: false,
    params: { clientId: name, bytesPerS: orNull(integer(1)) },
    sample: () => ({ clientId: 'client', bytesPerS: 2 ** 20 }),
    detail: ({ clientId }) => t` for ${clientId}`,
    takes: itsGroup,
    fromCluster(id, { inventory }) {
      const flood = inventory.complaints?.find(({ kind, entity }) => kind === 'client-floods' && entity.id === id);
      return flood?.kind === 'client-floods' ? { clientId: flood.clientId, bytesPerS: flood.allowedPerS } : null;
    },
    inverseParams: (_id, _cluster, params) => ({ ...params, bytesPerS: null }),
  }),
  'job.rescale': action({
    since: 2,
    targetKind: 'job',
    risk: 'high',
    capacity: 'neither',
    done: phrase('Rescaled *'),
    ...inverse('job.rescale'),
    idempotency: 'sets an absolute parallelism',
    simulated: 'on-layouts',
    params: { parallelism: integer(1, instancesMax) },
    sample: ({ to }) => ({ parallelism: to ?? 4 }),
    detail: ({ parallelism }) => t` to ${parallelism}`,
    takes: itsWorkers,
    inverseParams(id, { jobs }) {
      const parallelism = jobs.get(id)?.parallelism;
      return parallelism === undefined ? null : { parallelism };
    },
  }),
  'job.restore': action({
    since: 2,
    targetKind: 'job',
    risk: 'severe',
    capacity: 'gives',
    done: phrase('Restored * from its last savepoint'),
    ...none(phrase('output since that savepoint is written again'), false),
    idempotency: 'one run for each action id',
    simulated: 'on-layouts',
    ...noParams,
    takes: itsWorkers,
  }),
  'job.enlarge': action({
    since: 2,
    targetKind: 'job',
    risk: 'low',
    capacity: 'gives',
    done: phrase('Ran * again with more memory'),
    ...none(phrase('the job had failed; the extra memory applies to this run only'), true),
    idempotency: 'refused once it runs',
    simulated: 'on-layouts',
    params: { memoryBytes },
    sample: ({ bytes }) => ({ memoryBytes: bytes ?? 2 ** 30 }),
    takes: itsWorkers,
  }),
  'job.move': action({
    since: 2,
    targetKind: 'job',
    risk: 'low',
    capacity: 'neither',
    done: phrase('Moved * to another queue'),
    ...inverse('job.move'),
    idempotency: 'sets an absolute queue',
    simulated: false,
    params: { queue: name },
    sample: () => ({ queue: 'other' }),
    detail: ({ queue }) => t` to ${queue}`,
    takes: itsWorkers,
    fromCluster(id, { jobs }) {
      const queue = jobs.get(id)?.spareQueue;
      return queue === undefined ? null : { queue };
    },
    inverseParams(id, { jobs }) {
      const queue = jobs.get(id)?.queue;
      return queue === undefined ? null : { queue };
    },
  }),
  'job.kill': action({
    since: 2,
    targetKind: 'job',
    risk: 'severe',
    capacity: 'takes',
    done: phrase('Killed *'),
    ...none(phrase('work that it had not yet written is lost'), false),
    idempotency: 'killing a finished job changes nothing',
    alwaysAsks: true,
    simulated: false,
    ...noParams,
    takes: itsWorkers,
  }),
};
