import type { ActionCall, EngineActionResponse } from '../../../agent/ports.ts';
import { refusedActionResponse, unknownActionResponse } from '../../../model/actions/action-answer.ts';
import type { CommandRun, ContainerCommand } from '../../../model/investigation/container-command.ts';
import { type PreparedCommand, writtenCommandTimeoutMs } from '../../../model/plans/written-repair.ts';
import { withoutSecrets } from '../../../model/secrets/secret-patterns.ts';
import { secondMs } from '../../../model/time.ts';
import { actionDeduplicator } from '../action-deduplicator.ts';
import { commandResponse } from '../instance-commands.ts';
import { refusedStep, stepProblems } from './refused-step.ts';

/** It has no `env`: the credentials of accepted commands belong to those commands alone. */
export const containerCommandOf = ({ script, user }: PreparedCommand): ContainerCommand => ({
  exec: ['sh', '-c', script],
  user: user ?? undefined,
  timeoutMs: writtenCommandTimeoutMs,
  needsShell: true,
});

/** The process of a temporary container, which ends by itself even if no agent is left to remove it. */
export const idleCommand = ['sh', '-c', `sleep ${(2 * writtenCommandTimeoutMs) / secondMs}`];

export function writtenCommandResponse(run: CommandRun, { container }: PreparedCommand): EngineActionResponse {
  if (run.end === 'missing')
    return refusedActionResponse(refusedStep('WRITTEN_INVALID', stepProblems.noShell, container).message);
  // A secret may span several lines.
  const lines = run.lines.length === 0 ? [] : withoutSecrets(run.lines.join('\n')).split('\n');
  return commandResponse({ ...run, lines });
}

export const runsAgainResponse = ({ container }: PreparedCommand): EngineActionResponse =>
  refusedActionResponse(`${container} runs again, and the command was approved for the time that it could not start`);

export const ranInCopy = (answer: EngineActionResponse, ...notes: readonly string[]): EngineActionResponse => ({
  ...answer,
  detail: [answer.detail, 'it had a temporary copy of the container, which shares only its mounts', ...notes].join(
    '; ',
  ),
});

const inProgress = { status: 'unknown', detail: 'the command is still running', isInProgress: true } as const;

/** Sends each command once. It leaves nothing to read back, so only the process that sent it can know its result. */
export class CommandCalls {
  readonly #once = actionDeduplicator();

  send({ actionId, timeoutMs }: ActionCall, run: () => Promise<EngineActionResponse>): Promise<EngineActionResponse> {
    const { promise, resolve } = Promise.withResolvers<EngineActionResponse>();
    const timer = setTimeout(resolve, timeoutMs, inProgress);
    void this.#once
      .run(actionId, () => run().catch((error: Error) => unknownActionResponse(error.message)))
      .then(resolve)
      .finally(() => clearTimeout(timer));
    return promise;
  }

  readBack(call: ActionCall): Promise<EngineActionResponse> {
    return this.send(call, async () => unknownActionResponse('the agent stopped before the result arrived'));
  }
}
