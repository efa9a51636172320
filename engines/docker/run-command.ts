import type { ContainerInspectInfo } from 'dockerode';
import {
  type EngineActionResponse,
  okActionResponse,
  refusedActionResponse,
} from '../../model/actions/action-answer.ts';
import type { InstanceCommand } from '../../model/actions/custom-action.ts';
import { commandResponse, runInInstances } from '../shared/instance-commands.ts';
import { runInContainer } from '../shared/run-in-container.ts';
import {
  type DockerActionCall,
  dockerErrorToActionResponse,
  findTargetContainer,
  findTargetWorkloadContainers,
  isEngineActionResponse,
  refuseIfContainerTerminating,
  sendDockerMutation,
} from './action-call.ts';
import { containerInstanceIdOf } from './container.ts';
import { processesOfContainer } from './container-processes.ts';

/** Sends an owner's signal to the running containers of the target, or runs their command there. */
export async function runInContainers(call: DockerActionCall, command: InstanceCommand): Promise<EngineActionResponse> {
  if (command.container !== undefined) return refusedActionResponse('`container` applies only to pods');
  const isInstance = call.spec.target.kind === 'instance';
  const found = await (isInstance ? findTargetContainer(call) : findTargetWorkloadContainers(call));
  if (isEngineActionResponse(found)) return found;
  const running = [found]
    .flat()
    .filter((info) => info.State.Status === 'running' && refuseIfContainerTerminating(call, [info]) === null);
  return runInInstances(
    command,
    running.map((info) => ({
      id: containerInstanceIdOf(info),
      run() {
        const own = { ...call, sent: { count: 0 } };
        return runIn(own, info, command).catch((error) => dockerErrorToActionResponse(error, own));
      },
    })),
  );
}

/** All that the shell prints if it has started and `kill` has not failed. */
const shellMark = 'signalling';

/** After any signal through its API, Docker 20.10 takes the next exit for a manual stop, and skips the restart policy. */
function needsSignalFromWithin(
  { HostConfig: { RestartPolicy, PidMode } }: ContainerInspectInfo,
  signal: string,
): boolean {
  const reachesMainProcess = !PidMode && signal !== 'SIGKILL' && signal !== 'SIGSTOP';
  return reachesMainProcess && (RestartPolicy?.Name || 'no') !== 'no';
}

async function runIn(
  call: DockerActionCall,
  info: ContainerInspectInfo,
  { run, env, user, workdir, timeoutMs }: InstanceCommand,
): Promise<EngineActionResponse> {
  const abortSignal = AbortSignal.timeout(timeoutMs);
  const container = call.docker.getContainer(info.Id);
  if ('signal' in run) {
    if (needsSignalFromWithin(info, run.signal)) {
      const exec = ['sh', '-c', `echo ${shellMark}; kill -s ${run.signal.slice('SIG'.length)} 1`];
      const answer = await runIn(call, info, { run: { exec }, instances: 'one', timeoutMs });
      if (answer.status === 'unknown') return answer;
      // The exit code does not tell, since the shell dies with a container that the signal ends.
      if ('evidence' in answer && answer.evidence?.join() === shellMark) return okActionResponse(`sent ${run.signal}`);
    }
    await sendDockerMutation(call, () => container.kill({ signal: run.signal, abortSignal }));
    return okActionResponse(`sent ${run.signal}`);
  }
  const processes = processesOfContainer(container, (request) => sendDockerMutation(call, request));
  return commandResponse(await runInContainer(processes, { ...run, env, user, workdir, timeoutMs }, abortSignal));
}
