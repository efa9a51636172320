import type { EngineActionResponse } from '../../../agent/ports.ts';
import { refusedActionResponse, unknownActionResponse } from '../../../model/actions/action-answer.ts';
import { phrase } from '../../../model/messages/language.ts';
import type { CommandRequest, WrittenActionSpec } from '../../../model/plans/written-repair.ts';
import { refusalOfCommand } from '../../../model/refusals/written-text.ts';
import { shellQuote } from '../../../model/strings/shell-quote.ts';
import { minuteMs } from '../../../model/time.ts';
import { isBetweenCrashes } from '../../shared/between-crashes.ts';
import { KubeApiError, type KubernetesApi } from '../../shared/kube-api.ts';
import { runInContainer } from '../../shared/run-in-container.ts';
import { containerCommandOf, runsAgainResponse, writtenCommandResponse } from '../../shared/written/command-calls.ts';
import { refusedStep, stepProblems, throwIfRefused } from '../../shared/written/refused-step.ts';
import { hasKubePermission } from '../access-review.ts';
import { assertMayWrite, fetchKubeObject, type KubeActionCallOf, recordKubeEvent } from '../action-call.ts';
import type { KubeClusterWatch } from '../cluster-watch.ts';
import { kubeCollectionPath } from '../collections.ts';
import { podTemplateOf } from '../containers.ts';
import { processesOfPod } from '../exec-stream.ts';
import { execPermission } from '../permissions.ts';
import { type PodCopies, statusOf, type WholePod } from './command-copy.ts';
import { assertHostsOfNamespace, assertPodConfined, containerNamed, type KubeStepAccess } from './step-checks.ts';

type CommandCall = KubeActionCallOf<'command.run'> & KubeStepAccess;
type Watch = Pick<KubeClusterWatch, 'members' | 'objects'>;

const fixedUser = phrase('On Kubernetes a command runs as the user of its container. Name no user');
/** One or two restarts can be a normal recovery. */
const loopRestarts = 3;

async function podOf(access: KubeStepAccess, watch: Watch, slot: string) {
  const member = watch.members().find(({ id }) => id === slot);
  if (member === undefined) throw refusedStep('WRITTEN_INVALID', stepProblems.noTarget, slot);
  const { namespace = '', name } = member.pod.metadata;
  const { path, object: pod } = await fetchKubeObject<WholePod>(access, kubeCollectionPath('pods', namespace, name));
  return { member, path, pod, namespace };
}

/** Whether a container is not running, or has only just started after that many crashes. */
function isDown(pod: WholePod, container: string, restarts: number): boolean {
  const { state, restartCount = 0 } = statusOf(pod, container) ?? {};
  if (state?.running === undefined) return true;
  return restartCount >= restarts && isBetweenCrashes(0, Date.now() - Date.parse(state.running.startedAt));
}

/** @param context the kubeconfig's context, if the owner has chosen one */
export async function previewKubeCommand(
  access: KubeStepAccess,
  watch: Watch,
  { target, script, user, isReading, followsStart, ...request }: CommandRequest,
  context: string | undefined,
): Promise<WrittenActionSpec> {
  throwIfRefused(refusalOfCommand(script));
  const { member, pod, namespace } = await podOf(access, watch, target.id);
  // An injector may put its sidecar first in the pod, so the template decides.
  const main = (podTemplateOf(watch.objects(), member) ?? pod).spec.containers[0]?.name;
  const found = containerNamed(pod.spec, request.container ?? main, target.id);
  assertPodConfined(access, target.id, pod.spec, found);
  await assertHostsOfNamespace(access, namespace, script);
  const userId = found.securityContext?.runAsUser ?? pod.spec.securityContext?.runAsUser;
  if (user !== null && user !== String(userId)) throw refusedStep('WRITTEN_INVALID', fixedUser);
  const container = found.name;
  const inCopy = !followsStart && isDown(pod, container, loopRestarts);
  const place = [...(context ? ['--context', context] : []), '-n', namespace, pod.metadata.name, '-c', container];
  const command = {
    ...{ script, container, inCopy, isReading, user: null, revision: pod.metadata.uid },
    runsAs: userId === undefined ? 'the image’s user' : String(userId),
    byHand: inCopy ? null : shellQuote(['kubectl', 'exec', ...place, '--', 'sh', '-c', script]),
  };
  return { name: 'command.run', target, params: { command } };
}

/**
 * @param reviewer asks about permissions, which a preflight's own client would take for a write
 * @throws only if the command has not started
 */
export async function runKubeCommand(
  call: CommandCall,
  watch: Watch,
  copies: PodCopies,
  reviewer: KubernetesApi,
): Promise<EngineActionResponse> {
  const { target, params } = call.spec;
  const { command } = params;
  const { path, pod, namespace } = await podOf(call, watch, target.id);
  if (pod.metadata.uid !== command.revision || pod.metadata.deletionTimestamp)
    return refusedActionResponse('the pod has been replaced since the command was prepared');
  const container = containerNamed(pod.spec, command.container, target.id);
  assertPodConfined(call, target.id, pod.spec, container);
  if (!(await hasKubePermission(reviewer, { ...execPermission, namespace }, call.signal)))
    return refusedActionResponse(
      `the agent may not use pods/exec in ${namespace}; the chart grants it with writtenRepairNamespaces: [${namespace}]`,
    );
  const needsCopy = isDown(pod, container.name, command.inCopy ? 1 : Number.POSITIVE_INFINITY);
  // What is safe while a program is down, such as removing its lock file, may do harm while it runs.
  if (command.inCopy && !needsCopy && !command.isReading) return runsAgainResponse(command);
  // Starting a copy may use up the call's time. The lease and the emergency stop are still checked.
  const unhurried = () => ({ ...call, signal: AbortSignal.timeout(minuteMs), notAfterMs: Number.POSITIVE_INFINITY });
  const answer = await (needsCopy
    ? copies.run(call, pod, container, (copyPath) => runIn(unhurried(), copyPath))
    : runIn(call, path));
  if (answer.status !== 'refused') await recordKubeEvent(unhurried(), pod, 'Run an approved command');
  return answer;
}

async function runIn(call: CommandCall, podPath: string): Promise<EngineActionResponse> {
  const { command } = call.spec.params;
  assertMayWrite({ ...call, sent: { count: 0, isOpen: false } });
  try {
    const processes = processesOfPod(call.api, podPath, command.container);
    return writtenCommandResponse(await runInContainer(processes, containerCommandOf(command), call.signal), command);
  } catch (error) {
    if (error instanceof KubeApiError && error.status >= 400 && error.status < 500) throw error;
    return unknownActionResponse((error as Error).message);
  }
}
