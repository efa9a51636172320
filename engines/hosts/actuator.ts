import type { ActionCall, Actuator, EngineActionResponse } from '../../agent/ports.ts';
import type { ActionName } from '../../model/actions.ts';
import { actionDeduplicator } from '../shared/action-deduplicator.ts';
import { preflightOf } from '../shared/preflight.ts';
import type { HostActionHandler, RunningHostFeature } from './feature.ts';
import { HostFailure } from './feature.ts';
import { hostsSourceName } from './source.ts';

const resultFromError =
  (status: 'refused' | 'unknown') =>
  ({ message }: Error): EngineActionResponse => ({ status, detail: message });

export function hostsActuator(features: readonly RunningHostFeature[]): Actuator {
  const handlers = new Map(
    features.flatMap(({ actions = {} }) => Object.entries(actions) as [ActionName, HostActionHandler<ActionName>][]),
  );
  const once = actionDeduplicator();
  const begin = (call: ActionCall) => {
    const handler = handlers.get(call.spec.name);
    if (handler === undefined) throw new Error(`${call.spec.name} is not configured for these hosts`);
    return [handler, { ...call, signal: AbortSignal.timeout(call.timeoutMs) }] as const;
  };
  const prepare = async (call: ActionCall) => {
    const [handler, request] = begin(call);
    const send = await handler.prepare(request);
    request.signal.throwIfAborted();
    return send;
  };
  const apply = (call: ActionCall) =>
    prepare(call).then((send) => send().catch(resultFromError('unknown')), resultFromError('refused'));
  const readBack = async (call: ActionCall, intendedAtMs: number) => {
    const [handler, request] = begin(call);
    return handler.readBack(request, intendedAtMs);
  };
  return {
    name: hostsSourceName,
    actions: new Set(handlers.keys()),
    apply: (call, done) => void once.run(call.actionId, () => apply(call)).then(done),
    preflight: preflightOf((call, { stopBeforeWrite }) =>
      prepare(call).then(stopBeforeWrite, (error) =>
        resultFromError(error instanceof HostFailure ? 'unknown' : 'refused')(error),
      ),
    ),
    readBack: (call, intendedAtMs, done) =>
      void readBack(call, intendedAtMs).catch(resultFromError('unknown')).then(done),
  };
}
