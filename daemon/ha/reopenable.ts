import { isDeepStrictEqual } from 'node:util';
import type { OpenIntegrationResult } from '../../agent/integration.ts';
import type { Collector, IntegrationStateStore } from '../../agent/ports.ts';
import { replaceableActuator } from '../wrap-integration.ts';

type Opened = Extract<OpenIntegrationResult, { ok: true }>;

export interface ReopenableIntegration {
  readonly opened: OpenIntegrationResult;
  /** Continues with another replica's state, as after a restart. */
  adopt(state: unknown): Promise<void>;
}

/** Opens an integration so that it can be replaced in place, because integrations read their state only once. */
export async function openReopenable(
  open: (store: IntegrationStateStore) => Promise<OpenIntegrationResult>,
  store: IntegrationStateStore,
  report: (problem: string) => void,
): Promise<ReopenableIntegration> {
  let generation = 0;
  // A replaced instance saves its state as it stops, which must not overwrite the adopted one.
  const openAs = (own: number) =>
    open({ read: store.read, write: (value) => own === generation && store.write(value) });
  const first = await openAs(generation);
  if (!first.ok) return { opened: first, adopt: async () => {} };
  let current = first;
  let listeners: Parameters<Collector['start']> | null = null;
  const collector: Collector = {
    name: first.collector.name,
    start(...given) {
      listeners = given;
      current.collector.start(...given);
    },
    stop() {
      listeners = null;
      current.collector.stop();
    },
    latencyMs: () => current.collector.latencyMs?.() ?? 0,
    readFacts: (request, done) => current.collector.readFacts(request, done),
  };
  return {
    opened: { ...delegatingTo(() => current), collector },
    async adopt(state) {
      if (state === undefined || isDeepStrictEqual(state, store.read())) return;
      store.write(state);
      const next = await openAs(++generation);
      if (!next.ok) {
        generation -= 1;
        return report(`cannot continue with the last leader's state: ${next.problems[0]?.message}`);
      }
      if (listeners !== null) current.collector.stop();
      current.close?.();
      current = next;
      if (listeners !== null) current.collector.start(...listeners);
    },
  };
}

function delegatingTo(current: () => Opened): Opened {
  const { actuator, objects } = current();
  return {
    ...current(),
    actuator: actuator && replaceableActuator(() => current().actuator!),
    ...(objects && {
      objects: { read: (...given) => current().objects!.read(...given), changes: () => current().objects!.changes() },
    }),
    close: () => current().close?.(),
  };
}
