import type { Collector, FreshFactsRequest, FreshFactsResponse } from '../../agent/ports.ts';

type Waiting = { readonly request: FreshFactsRequest; readonly done: (answer: FreshFactsResponse) => void };

/**
 * Serves all the requests of one step of the control loop with one read, so that a hundred plans do not each read the engine.
 * The read begins after all of them were made, and so is fresh for each. Only the first gets its events and log lines.
 */
export function sharingReads(readFacts: Collector['readFacts']): Collector['readFacts'] {
  const waiting: Waiting[] = [];
  const read = (all: readonly Waiting[]) => {
    const entities = all.flatMap(({ request }) => request.entities);
    const timeoutMs = Math.min(...all.map(({ request }) => request.timeoutMs));
    readFacts({ entities, timeoutMs }, (answer) => {
      const repeated = answer.ok
        ? {
            ...answer,
            observations: answer.observations.filter(({ kind }) => kind === 'inventory' || kind === 'metric'),
          }
        : answer;
      for (const [index, { done }] of all.entries()) done(index === 0 ? answer : repeated);
    });
  };
  return (request, done) => {
    if (waiting.push({ request, done }) === 1) queueMicrotask(() => read(waiting.splice(0)));
  };
}
