import type { ContainerInspectInfo, EndpointSettings } from 'dockerode';
import type { EngineActionResponse } from '../../agent/ports.ts';
import {
  okActionResponse,
  partialActionResponse,
  refusedActionResponse,
  unknownActionResponse,
} from '../../model/actions/action-answer.ts';
import type { ActionSpec } from '../../model/actions.ts';
import {
  type DockerActionCall,
  findTargetContainer,
  ignoreDockerNotModified,
  isEngineActionResponse,
  refuseIfContainerTerminating,
  sendDockerMutation,
} from './action-call.ts';
import { dockerErrorStatus } from './client.ts';
import {
  containerAddressOf,
  containerInstanceIdOf,
  containerStateOf,
  homeostatContainerLabels,
  isNetworkAttached,
  parseDockerTimeMs,
  requiredContainerNetworkOf,
} from './container.ts';
import { readDockerEventHistory } from './event-history.ts';
import { volumesDeletedOnExit } from './volumes.ts';

type Spec<Name extends ActionSpec['name']> = Extract<ActionSpec, { name: Name }>;

/** Docker takes the grace period in whole seconds. Round up, since a shorter one would interrupt work. */
const graceSeconds = (graceMs: number): number => Math.ceil(graceMs / 1_000);

function refuseIfExitDeletesData(container: ContainerInspectInfo): EngineActionResponse | null {
  const volumes = volumesDeletedOnExit(container).join(', ');
  if (volumes === '') return null;
  return refusedActionResponse(
    `${containerInstanceIdOf(container)} runs with --rm, so stopping it would delete its volumes ${volumes}`,
  );
}

/** Restarts a container, whether it is running, paused or stopped. */
export async function restartContainer(
  call: DockerActionCall<Spec<'instance.restart'>>,
): Promise<EngineActionResponse> {
  const found = await findTargetContainer(call);
  if (isEngineActionResponse(found)) return found;
  const refusal =
    refuseIfContainerTerminating(call, [found]) ?? (found.State.Paused ? refuseIfExitDeletesData(found) : null);
  if (refusal !== null) return refusal;
  const container = call.docker.getContainer(found.Id);
  const was = containerStateOf(found);
  // Skip the restart if someone else has started the container since the guard checked it, so that the new process is
  // not killed.
  const isNew = call.startedAtMs !== undefined && call.startedAtMs !== parseDockerTimeMs(found.State.StartedAt);
  if (isNew && found.State.Status === 'running')
    return okActionResponse(`${containerInstanceIdOf(found)} already ${describe(found)}`);
  await call.preflight?.stopBeforeWrite();
  if (was === 'stopped')
    await sendDockerMutation(call, () => container.start({ abortSignal: call.signal })).catch(ignoreDockerNotModified);
  else await call.lifecycles.whileRestarting(found, () => stopAndStart(call, found));
  const now = await container.inspect({ abortSignal: call.signal });
  return okActionResponse(`${containerInstanceIdOf(now)} was ${was}, ${describe(now)}`);
}

async function stopAndStart(
  call: DockerActionCall<Spec<'instance.restart'>>,
  { Id, State }: ContainerInspectInfo,
): Promise<void> {
  const container = call.docker.getContainer(Id);
  if (State.Paused) {
    // Kill a paused container at once. It cannot handle SIGTERM while paused, and unpausing it would resume stale work.
    await sendDockerMutation(call, () => container.kill({ signal: 'SIGKILL', abortSignal: call.signal }));
    await container.wait({ condition: 'not-running', abortSignal: call.signal });
    await sendDockerMutation(call, () => container.start({ abortSignal: call.signal })).catch(ignoreDockerNotModified);
  } else
    await sendDockerMutation(call, () =>
      container.restart({ t: graceSeconds(call.spec.params.graceMs), abortSignal: call.signal }),
    );
}

export async function startContainer(call: DockerActionCall<Spec<'instance.start'>>): Promise<EngineActionResponse> {
  const found = await findTargetContainer(call);
  if (isEngineActionResponse(found)) return found;
  const container = call.docker.getContainer(found.Id);
  if (found.State.Paused) await sendDockerMutation(call, () => container.unpause({ abortSignal: call.signal }));
  else
    await sendDockerMutation(call, () => container.start({ abortSignal: call.signal })).catch(ignoreDockerNotModified);
  return okActionResponse(
    `${containerInstanceIdOf(found)} ${describe(await container.inspect({ abortSignal: call.signal }))}`,
  );
}

export async function stopContainer(call: DockerActionCall<Spec<'instance.stop'>>): Promise<EngineActionResponse> {
  const found = await findTargetContainer(call);
  if (isEngineActionResponse(found)) return found;
  const refusal = refuseIfContainerTerminating(call, [found]) ?? refuseIfExitDeletesData(found);
  if (refusal !== null) return refusal;
  const container = call.docker.getContainer(found.Id);
  const t = graceSeconds(call.spec.params.graceMs);
  await sendDockerMutation(call, () => container.stop({ t, abortSignal: call.signal })).catch(ignoreDockerNotModified);
  const now = await container.inspect({ abortSignal: call.signal });
  const detail = `${containerInstanceIdOf(now)} ${describe(now)}`;
  return now.State.Running
    ? unknownActionResponse(`${detail}: it was started externally in the meantime`)
    : okActionResponse(detail);
}

/** Reconnects the declared network, with the container's previous address and aliases if known. */
export async function reconnectContainer(
  call: DockerActionCall<Spec<'instance.reconnect-network'>>,
  lastAddressOf: (instanceId: string) => string | null,
): Promise<EngineActionResponse> {
  const found = await findTargetContainer(call);
  if (isEngineActionResponse(found)) return found;
  const id = containerInstanceIdOf(found);
  const network = requiredContainerNetworkOf(found);
  if (network === null) return refusedActionResponse(`${id} has no network of its own`);
  if (isNetworkAttached(found)) return okActionResponse(`${id} is already connected to ${network}`);
  const address = found.Config.Labels[homeostatContainerLabels.address] ?? lastAddressOf(id);
  // The default bridge has no DNS, and rejects aliases.
  const Aliases = network === 'bridge' ? [] : call.lifecycles.lastAliasesOf(found);
  const connect = (settings: EndpointSettings): Promise<unknown> =>
    sendDockerMutation(call, () =>
      call.docker.getNetwork(network).connect({ Container: found.Id, EndpointConfig: { ...settings, Aliases } }),
    );
  if (address === null) await connect({});
  else
    await connect({ IPAMConfig: { IPv4Address: address } }).catch((error) => {
      // Docker rejects a requested IP address with HTTP 400 if the network has no configured subnet. Retry without the
      // address.
      if (dockerErrorStatus(error) !== 400) throw error;
      return connect({});
    });
  const now = await call.docker.getContainer(found.Id).inspect({ abortSignal: call.signal });
  return okActionResponse(
    `${id} is reconnected to ${network}, with address ${containerAddressOf(now) ?? 'no address yet'}`,
  );
}

/**
 * Checks whether a restart took effect. It did if the container started after the action was journalled, even if it has
 * exited again. If the container was stopped but not started, the result is `partial`; starting it again is harmless.
 */
export async function readBackContainerRestart(
  call: DockerActionCall,
  intendedAtMs: number,
): Promise<EngineActionResponse> {
  const found = await findTargetContainer(call);
  if (isEngineActionResponse(found)) return found;
  const { State } = found;
  const detail = `${containerInstanceIdOf(found)} ${describe(found)}`;
  const isSince = (text: string): boolean => (parseDockerTimeMs(text) ?? 0) >= intendedAtMs;
  const seenAtMs = call.startedAtMs;
  // Check whether the container has started again. Prefer comparing with its previous start time, because Docker's
  // clock may differ from the agent's.
  const hasStarted = seenAtMs == null ? isSince(State.StartedAt) : parseDockerTimeMs(State.StartedAt) !== seenAtMs;
  if (!State.Paused && hasStarted) return okActionResponse(detail);
  const ranBefore = seenAtMs === undefined ? isSince(State.FinishedAt) : seenAtMs !== null;
  if (!State.Running && ranBefore)
    return partialActionResponse(`${detail}; the container was stopped but not restarted`);
  if (await isStopping(call, found, intendedAtMs))
    return unknownActionResponse(`${detail}; the container has since received a stop signal`);
  return refusedActionResponse(detail);
}

/** Whether the container is still stopping: it was sent a signal after the action began, and has not exited yet. */
async function isStopping(
  call: DockerActionCall,
  { Id }: ContainerInspectInfo,
  intendedAtMs: number,
): Promise<boolean> {
  const filters = { container: [Id], event: ['kill', 'die'] };
  const events = await readDockerEventHistory(call.docker, filters, intendedAtMs, call.signal);
  return events.at(-1)?.Action === 'kill';
}

export async function readBackContainerState(
  call: DockerActionCall,
  wanted: 'running' | 'stopped',
): Promise<EngineActionResponse> {
  const found = await findTargetContainer(call);
  if (isEngineActionResponse(found)) return found;
  const { Running, Paused } = found.State;
  const detail = `${containerInstanceIdOf(found)} ${describe(found)}`;
  return (wanted === 'running' ? Running && !Paused : !Running)
    ? okActionResponse(detail)
    : refusedActionResponse(detail);
}

export async function readBackContainerNetwork(call: DockerActionCall): Promise<EngineActionResponse> {
  const found = await findTargetContainer(call);
  if (isEngineActionResponse(found)) return found;
  const detail = `${containerInstanceIdOf(found)} on ${requiredContainerNetworkOf(found) ?? 'no network of its own'}`;
  return isNetworkAttached(found)
    ? okActionResponse(`${detail}: attached`)
    : refusedActionResponse(`${detail}: not attached`);
}

function describe({ State }: ContainerInspectInfo): string {
  if (State.Paused) return 'is paused';
  return State.Running
    ? `has been running since ${State.StartedAt}`
    : `is ${State.Status} with exit code ${State.ExitCode}`;
}
