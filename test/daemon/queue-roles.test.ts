import { expect, test } from 'vitest';
import { inferQueueRoles } from '../../daemon/discovery/queue-roles.ts';
import type { StackService } from '../../daemon/discovery/stack.ts';
import { queuesIn } from '../../engines/shared/instance-profile.ts';

const client = (name: string, command = '', variables: string[] = []) =>
  ({
    id: name,
    name,
    dependsOn: ['broker'],
    queueHints: queuesIn([command], variables).queues,
  }) as unknown as StackService;

test.each([
  ['a flag', [client('a', 'celery worker -Q mail,resize'), client('b', 'celery worker --queues=pdf')], ['a']],
  ['a variable', [client('a', '', ['OUTPUT_QUEUE=resize']), client('b', '', ['INPUT_QUEUE=resize'])], ['b']],
  ['its name', [client('resizer'), client('uploader')], ['resizer']],
  ['nothing if two fit', [client('a', '', ['QUEUE=resize']), client('b', '', ['QUEUE=resize'])], []],
])('a consumer is told by %s', (_, services, consumers) => {
  expect(inferQueueRoles('resize', 'broker', services).consumers).toEqual(consumers);
});

test('no other value is kept', () => {
  expect(queuesIn(['run --password hunter2'], ['QUEUE=amqp://app:hunter2@broker', 'TOKEN_QUEUE=hunter2'])).toEqual({});
});

test('without a broker, the consumer is the one that counts finished jobs and does not export the queue', () => {
  const services = ['shop/api', 'shop/mailer', 'other/batch'].map((name) => client(name));
  const hints = { exporter: 'shop/api', finishers: services.map(({ id }) => id) };
  expect(inferQueueRoles('outbox', undefined, services, hints).consumers).toEqual(['shop/mailer']);
});
