import {
  type EngineActionResponse,
  okActionResponse,
  refusedActionResponse,
} from '../../model/actions/action-answer.ts';
import type { InstanceCommand } from '../../model/actions/custom-action.ts';
import type { ContainerCommand } from '../../model/investigation/container-command.ts';
import { commandResponse, runInInstances } from '../shared/instance-commands.ts';
import { KubeApiError } from '../shared/kube-api.ts';
import { type ContainerProcesses, runInContainer } from '../shared/run-in-container.ts';
import {
  ActionRefusedError,
  assertMayWrite,
  fetchKubeObject,
  type KubeActionCall,
  kubeErrorToActionResponse,
  recordKubeEvent,
} from './action-call.ts';
import type { KubeClusterWatch } from './cluster-watch.ts';
import { kubeCollectionPath } from './collections.ts';
import { podContainersOf, podTemplateOf } from './containers.ts';
import { processesOfPod } from './exec-stream.ts';
import type { Pod } from './objects.ts';

type PodWithProcesses = Pod & {
  readonly spec: { readonly hostPID?: boolean; readonly shareProcessNamespace?: boolean };
};

/** Runs an owner's command in the running pods of the target, or sends their signal there. */
export async function runInPods(
  call: KubeActionCall,
  command: InstanceCommand,
  watch: Pick<KubeClusterWatch, 'members' | 'objects'> | null,
): Promise<EngineActionResponse> {
  if (command.user ?? command.workdir) return refusedActionResponse('Kubernetes cannot set `user` or `workdir`');
  if (watch === null) return refusedActionResponse('the cluster has not been reached yet');
  const { target } = call.spec;
  const running = watch
    .members()
    .filter(({ id, workloadId }) => target.id === (target.kind === 'instance' ? id : workloadId))
    .filter(({ pod }) => pod.status.phase === 'Running' && pod.metadata.deletionTimestamp === undefined);
  return runInInstances(
    command,
    running.map((member) => {
      const { pod } = member;
      // An injector may put its sidecar first in the pod. The annotation for a default container is ignored, because no
      // annotation may redirect a command.
      const container = command.container ?? podTemplateOf(watch.objects(), member)?.spec.containers[0]?.name;
      const isNamed = container !== undefined && podContainersOf(pod).length > 1;
      return {
        id: isNamed ? `${pod.metadata.name} (container ${container})` : pod.metadata.name,
        run: () => runIn(call, pod, { ...command, container }).catch((error) => kubeErrorToActionResponse(error, call)),
      };
    }),
  );
}

/** @throws only if nothing has run */
async function runIn(call: KubeActionCall, known: Pod, command: InstanceCommand): Promise<EngineActionResponse> {
  const { namespace = '', name, uid } = known.metadata;
  const { path, object: pod } = await fetchKubeObject<PodWithProcesses>(
    call,
    kubeCollectionPath('pods', namespace, name),
  );
  if (pod.metadata.uid !== ((call.spec.target.kind === 'instance' && call.generation) || uid))
    throw new ActionRefusedError('the pod has been replaced');
  const names = pod.spec.containers.map((container) => container.name);
  if (command.container === undefined && names.length > 1)
    throw new ActionRefusedError(
      `no template shows its main container; set \`container\` to one of: ${names.join(', ')}`,
    );
  const { run, env, timeoutMs, container = names[0] ?? '' } = command;
  const processes = processesOfPod(call.api, path, container);
  const exec = (args: readonly string[]) => execute(call, processes, { exec: args, env, timeoutMs });
  const answer = await ('exec' in run ? exec(run.exec) : sendSignal(pod, run.signal, exec));
  if (answer.status !== 'refused') await recordKubeEvent(call, pod, `Run ${call.spec.name}`);
  return answer;
}

/** Kubernetes has no API for signals, so `kill` runs in the container. */
async function sendSignal(
  { spec }: PodWithProcesses,
  signal: string,
  exec: (args: readonly string[]) => Promise<EngineActionResponse>,
): Promise<EngineActionResponse> {
  if (spec.hostPID || spec.shareProcessNamespace)
    return refusedActionResponse('process 1 is not the container’s own in this pod; declare `exec` instead');
  if (signal === 'SIGKILL' || signal === 'SIGSTOP')
    return refusedActionResponse(`process 1 ignores ${signal} from within its container`);
  const args = ['kill', '-s', signal.slice('SIG'.length), '1'];
  const first = await exec(args);
  // Slim images have `kill` only as a command of their shell.
  const answer = first.status === 'refused' ? await exec(['sh', '-c', args.join(' ')]) : first;
  return answer.status === 'ok' ? okActionResponse(`sent ${signal}`) : answer;
}

async function execute(
  call: KubeActionCall,
  processes: ContainerProcesses,
  command: ContainerCommand,
): Promise<EngineActionResponse> {
  assertMayWrite(call);
  const signal = AbortSignal.timeout(command.timeoutMs);
  try {
    return commandResponse(await runInContainer(processes, command, signal));
  } catch (error) {
    if (error instanceof KubeApiError && error.status >= 400 && error.status < 500) throw error;
    const detail = signal.aborted ? `not finished within ${command.timeoutMs} ms` : (error as Error).message;
    return { status: 'unknown', detail, evidence: [] };
  }
}
