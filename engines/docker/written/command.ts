import type Docker from 'dockerode';
import type { ContainerInspectInfo } from 'dockerode';
import type { EngineActionResponse } from '../../../agent/ports.ts';
import { refusedActionResponse } from '../../../model/actions/action-answer.ts';
import { phrase } from '../../../model/messages/language.ts';
import type { CommandRequest, WrittenActionSpec } from '../../../model/plans/written-repair.ts';
import { refusalOfCommand } from '../../../model/refusals/written-text.ts';
import { shellQuote } from '../../../model/strings/shell-quote.ts';
import { isBetweenCrashes } from '../../shared/between-crashes.ts';
import { runInContainer } from '../../shared/run-in-container.ts';
import { containerCommandOf, runsAgainResponse, writtenCommandResponse } from '../../shared/written/command-calls.ts';
import { refusedStep, stepProblems, throwIfRefused } from '../../shared/written/refused-step.ts';
import {
  type DockerActionCall,
  dockerErrorToActionResponse,
  findTargetContainer,
  isEngineActionResponse,
  refuseIfContainerTerminating,
  sendDockerMutation,
} from '../action-call.ts';
import { dockerErrorMessage } from '../client.ts';
import { containerInstanceIdOf, lastingNameOf, loopRestarts, writingActionOf } from '../container.ts';
import { processesOfContainer } from '../container-processes.ts';
import { patiently } from '../replace/swap.ts';
import { runInCopy } from './command-copy.ts';
import { hasShell, isReadable, readTextFile } from './container-files.ts';
import {
  assertContainerConfined,
  assertHostsOfApplication,
  type DockerPreview,
  type WrittenStepOptions,
} from './step-checks.ts';
import type { TemporaryContainers } from './temporary-containers.ts';

type CommandSpec = Extract<WrittenActionSpec, { name: 'command.run' }>;

const noUser = phrase('{0} has no such user. Name one of its users, or none for the container’s own');

const revisionOf = ({ Id }: ContainerInspectInfo): string => Id.slice(0, 12);
const isDown = ({ State }: ContainerInspectInfo): boolean => !State.Running || State.Restarting;
const hasJustStarted = ({ State }: ContainerInspectInfo): boolean =>
  !State.Paused && isBetweenCrashes(0, Date.now() - Date.parse(State.StartedAt));

export async function previewDockerCommand(
  preview: DockerPreview,
  { target, script, user, isReading, followsStart }: CommandRequest,
): Promise<CommandSpec> {
  throwIfRefused(refusalOfCommand(script));
  const found = preview.members.find((member) => containerInstanceIdOf(member) === target.id);
  if (found === undefined || target.kind !== 'instance')
    throw refusedStep('WRITTEN_INVALID', stepProblems.noTarget, target.id);
  assertContainerConfined(found, preview);
  await assertHostsOfApplication(preview, script);
  const container = lastingNameOf(found);
  if (isReadable(found) && !(await hasShell(preview, found)))
    throw refusedStep('WRITTEN_INVALID', stepProblems.noShell, container);
  if (user !== null && !(await hasUser(preview, found, user))) throw refusedStep('WRITTEN_INVALID', noUser, container);
  const inCopy = !followsStart && (isDown(found) || (found.RestartCount >= loopRestarts && hasJustStarted(found)));
  const exec = ['docker', 'exec', ...(user === null ? [] : ['--user', user]), container, 'sh', '-c', script];
  const command = {
    ...{ script, container, user, inCopy, isReading },
    runsAs: user ?? (found.Config.User || 'root'),
    revision: revisionOf(found),
    byHand: inCopy ? null : shellQuote(exec),
  };
  return { name: 'command.run', target, params: { command } };
}

/** If its list of users cannot be read, the engine decides when the command starts. */
async function hasUser(preview: DockerPreview, container: ContainerInspectInfo, user: string): Promise<boolean> {
  const [, name] = /^(\w[\w.-]{0,31})(?::\w[\w.-]{0,31})?$/.exec(user) ?? [];
  if (name === undefined) return false;
  if (/^\d+$/.test(name) || !isReadable(container)) return true;
  const users = await readTextFile(preview, container, '/etc/passwd').catch(() => null);
  return users?.text.split('\n').some((line) => line.startsWith(`${name}:`)) ?? true;
}

const decisionOf = (actionId: string | undefined) => actionId?.split('.')[0];

export async function runDockerCommand(
  call: DockerActionCall<CommandSpec>,
  temporaries: TemporaryContainers,
  options: WrittenStepOptions,
): Promise<EngineActionResponse> {
  const { command } = call.spec.params;
  const found = await findTargetContainer({ ...call, generation: null });
  if (isEngineActionResponse(found)) return found;
  // An earlier step of the same repair may have created it again, with another variable.
  if (revisionOf(found) !== command.revision && decisionOf(writingActionOf(found)) !== decisionOf(call.actionId))
    return refusedActionResponse(`${command.container} has been replaced since the command was prepared`);
  assertContainerConfined(found, options);
  if (found.State.Paused) return refusedActionResponse(`${command.container} is paused; start it first`);
  const refusal = refuseIfContainerTerminating(call, [found]);
  if (refusal !== null) return refusal;
  const stillCrashes = hasJustStarted(found) && (found.RestartCount > 0 || temporaries.wasReleased(found));
  const needsCopy = isDown(found) || (command.inCopy && stillCrashes);
  // What is safe while a program is down, such as removing its lock file, may do harm while it runs.
  if (command.inCopy && !needsCopy && !command.isReading) return runsAgainResponse(command);
  await call.preflight?.stopBeforeWrite();
  if (!needsCopy) return runIn(call, call.docker.getContainer(found.Id));
  // Stopping the original may use up the call's time. The lease and the emergency stop are still checked.
  const unhurried = () => ({ ...call, signal: patiently().abortSignal, notAfterMs: Number.POSITIVE_INFINITY });
  return runInCopy(call, found, temporaries, (copy) => runIn(unhurried(), copy)).catch((error) =>
    refusedActionResponse(`the command did not start in a temporary copy: ${dockerErrorMessage(error)}`),
  );
}

/** Never rejects. Only the request that starts the command counts as sent. */
function runIn(given: DockerActionCall<CommandSpec>, container: Docker.Container): Promise<EngineActionResponse> {
  const call = { ...given, sent: { count: 0 } };
  const { command } = call.spec.params;
  const processes = processesOfContainer(container, (request) => sendDockerMutation(call, request));
  return runInContainer(processes, containerCommandOf(command), call.signal).then(
    (run) => writtenCommandResponse(run, command),
    (error) => dockerErrorToActionResponse(error, call),
  );
}
