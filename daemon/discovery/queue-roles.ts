import type { StackQueue, StackService } from './stack.ts';

const workerName = /worker|consumer|processor/i;

/** Without their endings, so that `resizer` matches `resize`. */
const wordsOf = (name: string): string[] =>
  (
    name
      .replace(/^.*\//, '')
      .toLowerCase()
      .match(/[a-z]{3,}/g) ?? []
  ).map((word) => word.replace(/s$/, '').replace(/(?<=.{3})(er?|or|ing)$/, ''));

/**
 * Tells a queue's consumers from the other clients of its broker. The agent scales and restarts consumers, so it names
 * none if several services fit equally well.
 */
export function inferQueueRoles(
  queueId: string,
  broker: string | undefined,
  services: readonly StackService[],
  { exporter = '', finishers = [] }: { readonly exporter?: string; readonly finishers?: readonly string[] } = {},
): Pick<StackQueue, 'consumers' | 'producers'> {
  const own = services.filter(({ id, isInfrastructure }) => id !== broker && !isInfrastructure);
  const clients = own.filter(({ dependsOn }) => broker !== undefined && dependsOn.includes(broker));
  // A broker's address may be in a secret, which leaves it without known clients.
  const namespace = broker?.replace(/[^/]*$/, '') ?? '';
  const possible = clients.length > 0 ? clients : own.filter(({ id }) => id.startsWith(namespace));
  const isCalled = ({ id, requests }: StackService) => requests || own.some(({ dependsOn }) => dependsOn.includes(id));
  // What exports a queue's depth may also export the totals of the whole queue, without doing any of its work.
  const finishing = possible.filter(
    ({ id }) => finishers.includes(id) && id !== exporter && id.startsWith(exporter.replace(/[^/]*$/, '')),
  );
  const candidates =
    [
      possible.filter(({ isWorker, name }) => isWorker || workerName.test(name)),
      finishing,
      clients.length > 1 ? clients.filter((client) => !isCalled(client)) : [],
      // Without an engine, the job that reports on the workers stands for them.
      services.filter(({ isWorker, isManaged }) => isWorker && !isManaged),
    ].find((found) => found.length > 0) ?? [];
  const namesakes = candidates.filter(({ name }) => wordsOf(name).some((word) => wordsOf(queueId).includes(word)));
  const told = candidates.filter(({ queueHints }) => queueHints?.includes(queueId));
  const counting = candidates.filter((candidate) => finishing.includes(candidate));
  const consumers = [candidates, told, namesakes, counting].find((found) => found.length === 1) ?? [];
  const producers = clients.filter((client) => !candidates.includes(client));
  return { consumers: consumers.map(({ id }) => id), producers: producers.map(({ id }) => id) };
}
