import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { onTestFinished } from 'vitest';
import type { ActionCall, Actuator, EngineActionResponse } from '../../agent/ports.ts';
import { customActionDefinitions } from '../../config/custom-action-definitions.ts';
import { customActionsSchema } from '../../config/custom-actions.ts';
import { customActuator } from '../../daemon/custom-actions/actuator.ts';
import { type ActionSpec, actionRefOf, actionSpecOf } from '../../model/actions.ts';

/** Declares actions as the configuration would. */
export function declared(...written: object[]) {
  const declarations = customActionsSchema.parse(written);
  const definitions = customActionDefinitions(declarations);
  return {
    definitions,
    /** An id that ends in a dash and a digit is an instance's. */
    spec: (name: string, id: string, values = {}) =>
      actionSpecOf(
        actionRefOf(`custom.${name}`, definitions) ?? `custom.${name}`,
        { kind: /-\d$/.test(id) ? 'instance' : 'workload', id },
        values,
      ),
    actuator: (engine?: Pick<Actuator, 'apply'>) =>
      customActuator({ name: 'test', declarations: () => declarations, engine, pathOf: (path) => path }),
  };
}

export const callOf = (spec: ActionSpec): ActionCall => ({
  actionId: 'D-1.1',
  incidentId: 'INC-1',
  spec,
  epoch: 1,
  generation: null,
  timeoutMs: 20_000,
});

export const applied = (actuator: Actuator, spec: ActionSpec) =>
  new Promise<EngineActionResponse>((done) => actuator.apply(callOf(spec), done));

/** A server for one test, which lists what it was sent. */
export async function listen(answer: (response: ServerResponse, request: IncomingMessage) => unknown) {
  const requests: string[] = [];
  const server = createServer(async (request, response) => {
    requests.push(`${request.method} ${request.url} ${await text(request)}`.trim());
    answer(response, request);
  });
  await new Promise<void>((done) => server.listen(0, '127.0.0.1', done));
  onTestFinished(() => server.close().closeAllConnections());
  return { requests, url: `http://127.0.0.1:${(server.address() as AddressInfo).port}` };
}
