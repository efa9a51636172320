import { actionValidationError } from '../../agent/guard/parameters.ts';
import type { ActionCall, Actuator, EngineActionResponse } from '../../agent/ports.ts';
import type { DeclaredAction } from '../../config/commands/declared-actions.ts';
import { customActionDefinition } from '../../config/custom-action-definitions.ts';
import { fillParameters } from '../../config/custom-actions.ts';
import { withResolvedPaths } from '../../config/outbound.ts';
import { actionDeduplicator } from '../../engines/shared/action-deduplicator.ts';
import { type Preflight, preflightOf } from '../../engines/shared/preflight.ts';
import type { PreflightResult } from '../../model/actions/action-answer.ts';
import { refusedActionResponse, unknownActionResponse } from '../../model/actions/action-answer.ts';
import { isCustomAction } from '../../model/actions.ts';
import { resolveCredentials } from '../commands/credentials.ts';
import { sendDeclaredRequest } from './request.ts';

export interface CustomActuatorOptions {
  /** The integration that reports the targets. */
  readonly name: string;
  /** They change when the owner accepts or revokes a repair. */
  readonly declarations: () => readonly DeclaredAction[];
  /** Its own actuator, if that runs commands in instances. Without one, only requests are offered. */
  readonly engine: Pick<Actuator, 'apply' | 'preflight'> | undefined;
  readonly pathOf: (written: string) => string;
  /** A repair's credentials are relative to it; default: beside the configuration. */
  readonly commandsFile?: string | undefined;
}

/** Runs the owner's actions. A call only selects a declaration, and supplies the target and the parameters. */
export function customActuator(options: CustomActuatorOptions): Actuator {
  const { name, declarations, engine } = options;
  const once = actionDeduplicator();
  const unanswered = async () => unknownActionResponse('the agent stopped before the result arrived');
  return {
    name,
    get actions() {
      // A repair that is offered as a written one has nothing of its own to run.
      const runnable = declarations().filter(({ steps, exec }) => exec ?? !steps);
      return new Set(runnable.flatMap(({ http, name }) => ((http ?? engine) ? (`custom.${name}` as const) : [])));
    },
    apply(call, done) {
      const run = () => perform(call, options).catch((error: Error) => unknownActionResponse(error.message));
      void once.run(call.actionId, run).then(done);
    },
    preflight: preflightOf((call, preflight) => perform(call, options, preflight)),
    // A command leaves nothing to read back, so only the process that sent it can know its result.
    readBack({ actionId }, _intendedAtMs, done) {
      if (once.isInFlight(actionId))
        queueMicrotask(() => done(unknownActionResponse('the action is still in progress')));
      else void once.run(actionId, unanswered).then(done);
    },
  };
}

async function perform(
  call: ActionCall,
  { declarations, engine, pathOf, commandsFile }: CustomActuatorOptions,
  preflight?: Preflight,
): Promise<EngineActionResponse> {
  const { spec } = call;
  const declaration = declarations().find(({ name }) => `custom.${name}` === spec.name);
  if (declaration === undefined || !isCustomAction(spec)) return refusedActionResponse(`${spec.name} is not declared`);
  const definition = customActionDefinition(declaration);
  if (definition.hash !== spec.definition.hash || actionValidationError({ ...spec, definition }) !== null)
    return refusedActionResponse(`the call does not match the declaration of ${spec.name}`);
  const { http, exec = [], signal, container, user, workdir } = declaration;
  const { instances, timeoutMs } = definition;
  if (http !== undefined) {
    const body = fillParameters(http.body, (name) => spec.params.values[name]);
    await preflight?.stopBeforeWrite();
    return sendDeclaredRequest({ ...withResolvedPaths(http, pathOf), body }, timeoutMs);
  }
  if (engine === undefined) return refusedActionResponse('the integration cannot run commands');
  const args = exec.map((word) => (typeof word === 'string' ? word : String(spec.params.values[word.param])));
  const credentials = resolveCredentials(declaration.credentials, commandsFile ?? pathOf('commands.yaml'));
  if (!credentials.ok) return refusedActionResponse(credentials.problem);
  const command = {
    env: credentials.env,
    run: signal ? { signal } : { exec: args },
    container,
    user,
    workdir,
    instances,
    timeoutMs,
  };
  if (!preflight) return new Promise((resolve) => engine.apply({ ...call, command }, resolve));
  const check = engine.preflight ?? preflight.stopBeforeWrite;
  const result = await new Promise<PreflightResult>((resolve) => check({ ...call, command }, resolve));
  return result.status === 'possible' ? preflight.stopBeforeWrite() : result;
}
