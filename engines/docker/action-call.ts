import type Docker from 'dockerode';
import type { ContainerInspectInfo } from 'dockerode';
import type { ActionCall, EngineActionResponse } from '../../agent/ports.ts';
import { refusedActionResponse, unknownActionResponse } from '../../model/actions/action-answer.ts';
import { allowedMs } from '../../model/deadline.ts';
import type { EntityRef } from '../../model/entity.ts';
import type { Preflight } from '../shared/preflight.ts';
import { dockerErrorMessage, dockerErrorStatus } from './client.ts';
import {
  containerGenerationOf,
  containerInstanceIdOf,
  containerVersionOf,
  containerWorkloadIdOf,
} from './container.ts';
import { ContainerInspections } from './container-inspections.ts';
import { desiredReplicasOf } from './inventory.ts';
import type { ContainerLifecycles } from './lifecycles.ts';
import type { RemovedContainers } from './removed-containers.ts';

/** The state of one action call while it runs. */
export interface DockerActionCall<Spec extends ActionCall['spec'] = ActionCall['spec']>
  extends Pick<ActionCall, 'latencyMs' | 'whyNotWrite' | 'isCanary' | 'isReturn'> {
  readonly docker: Docker;
  /** The `key=value` label of the cluster's containers. Containers without it are never touched. */
  readonly label: string;
  readonly actionId: ActionCall['actionId'];
  readonly spec: Spec;
  /**
   * Identifies the target's state when the plan was made; the action is refused if it has changed. A number for an
   * instance, `<desired>@<version>` for a workload.
   */
  readonly generation: string | null;
  readonly startedAtMs: number | null | undefined;
  readonly removed: Pick<RemovedContainers, 'of' | 'missed'>;
  readonly lifecycles: ContainerLifecycles;
  /** What the collector has read. Without it, every container is inspected. */
  readonly inspections?: ContainerInspections | undefined;
  /** The files that were last seen copied into a workload's containers, and whether a deploy has changed one. */
  readonly copiesOf: (workloadId: string) => { readonly paths: readonly string[]; readonly haveChanged: boolean };
  /** Deadline for sending requests, in Unix ms. After it, another agent process may have taken over as leader. */
  readonly notAfterMs: number;
  /**
   * Aborts when the call times out. The timer can fire late if the process was suspended, so `notAfterMs` is checked
   * too.
   */
  readonly signal: AbortSignal;
  /** Set if the call must change nothing, not even what the integration remembers. */
  readonly preflight?: Preflight | undefined;
  /** Number of mutating requests sent so far. */
  readonly sent: { count: number };
}

/**
 * Sends one mutating request, unless the call has timed out. The request is counted before it is sent, because a
 * request that fails may still have taken effect.
 */
export async function sendDockerMutation<Value>(call: DockerActionCall, request: () => Promise<Value>): Promise<Value> {
  call.signal.throwIfAborted();
  if (Date.now() > call.notAfterMs) throw new Error('the action timed out before the request was sent');
  const refusal = call.whyNotWrite?.(call.sent.count > 0);
  if (refusal) throw new Error(refusal);
  call.sent.count += 1;
  return request();
}

/** Whether to begin with another container: the reads before its first write must fit into the call. */
export const hasTimeForContainer = ({ latencyMs = 0, notAfterMs }: DockerActionCall): boolean =>
  Date.now() + allowedMs(10_000, latencyMs, 5) < notAfterMs;

export const resumableResponse = (progress: string): EngineActionResponse => ({
  status: 'partial',
  detail: `in progress: ${progress}`,
  resumable: true,
});

/** Ignores HTTP 304, which the engine returns if the container is already in the requested state. */
export function ignoreDockerNotModified(error: unknown): void {
  if (dockerErrorStatus(error) !== 304) throw error;
}

/**
 * Converts a failed Docker request to an action result. The result is `refused` only if nothing can have changed: no
 * request was sent, or the only request got a 4xx. Otherwise the result is `unknown`.
 */
export function dockerErrorToActionResponse(error: unknown, call: DockerActionCall): EngineActionResponse {
  const status = dockerErrorStatus(error);
  if (call.sent.count === 0) return refusedActionResponse(dockerErrorMessage(error));
  const isRejected = call.sent.count === 1 && status !== null && status < 500;
  return isRejected
    ? refusedActionResponse(`the engine refused: ${dockerErrorMessage(error)}`)
    : unknownActionResponse(dockerErrorMessage(error));
}

type Targeted = { readonly spec: { readonly target: EntityRef } };

/** The workload of an action whose target is no instance. */
export const targetWorkloadIdOf = ({ spec }: Targeted) => spec.target.id.replace(/^Workload\//, '');

type ContainerAccess = Pick<DockerActionCall, 'docker' | 'label' | 'signal' | 'inspections'>;

/** Reads the cluster's containers: those of the targets afresh, and the others only if they have changed. */
export function readContainers(
  { docker, label, signal, inspections = new ContainerInspections() }: ContainerAccess,
  targets: readonly EntityRef[],
): Promise<ContainerInspectInfo[]> {
  inspections.expireEntities(targets);
  return inspections.read(docker, label, signal);
}

/** The container of each instance. Those of the call's target are read afresh. */
export async function readMembers(
  call: ContainerAccess & Pick<DockerActionCall, 'lifecycles'> & Targeted,
): Promise<ContainerInspectInfo[]> {
  const { target } = call.spec;
  const own = target.kind === 'instance' ? target : ({ kind: 'workload', id: targetWorkloadIdOf(call) } as const);
  return call.lifecycles.membersOf(await readContainers(call, [own]));
}

/**
 * Returns a refusal if any of the containers is shutting down, otherwise null. A shutdown may have begun after the
 * guard's check.
 */
export function refuseIfContainerTerminating(
  call: DockerActionCall,
  containers: readonly ContainerInspectInfo[],
): EngineActionResponse | null {
  const found = containers.find((container) => call.lifecycles.graceEndsAtMs(container, Date.now()) !== null);
  return found === undefined
    ? null
    : refusedActionResponse(`${containerInstanceIdOf(found)} is shutting down within its grace period`);
}

/**
 * Finds the container that an action targets. Returns a refusal if it is missing, ambiguous or has changed since
 * planning.
 */
export async function findTargetContainer(
  call: DockerActionCall,
): Promise<ContainerInspectInfo | EngineActionResponse> {
  const { id } = call.spec.target;
  const containers = await readMembers(call);
  const found = containers.filter((container) => containerInstanceIdOf(container) === id);
  if (found.length === 0) return refusedActionResponse(`there is no instance ${id} with ${call.label}`);
  if (found.length > 1) return refusedActionResponse(`${found.length} containers have the instance id ${id}`);
  const [container] = found as [ContainerInspectInfo];
  const generation = containerGenerationOf(container);
  const seen = call.generation ?? generation;
  return seen === generation
    ? container
    : refusedActionResponse(`${id} has changed since the plan was made: its generation is ${generation}, not ${seen}`);
}

/**
 * Finds the containers of the workload that an action targets, oldest first. Returns a refusal if the workload is
 * missing or has changed since planning.
 * @param minContainers pass 0 to accept a workload whose containers were all removed
 */
export async function findTargetWorkloadContainers(
  call: DockerActionCall,
  minContainers: 0 | 1 = 1,
  members?: readonly ContainerInspectInfo[],
): Promise<readonly ContainerInspectInfo[] | EngineActionResponse> {
  const { id } = call.spec.target;
  const containers = members ?? (await readMembers(call));
  const own = containers.filter((container) => containerWorkloadIdOf(container) === id);
  const missed = call.removed.missed(containers).filter((container) => containerWorkloadIdOf(container) === id);
  const newest = own.at(-1) ?? missed[0];
  if (newest === undefined || own.length < minContainers)
    return refusedActionResponse(`there is no workload ${id} with ${call.label}`);
  const generation = `${desiredReplicasOf(own, missed)}@${containerVersionOf(newest)}`;
  const seen = call.generation ?? generation;
  return seen === generation
    ? own
    : refusedActionResponse(`${id} has changed since the plan was made: it is at ${generation}, not ${seen}`);
}

export function isEngineActionResponse(found: object): found is EngineActionResponse {
  return 'status' in found && 'detail' in found;
}
