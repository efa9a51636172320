import type { ContainerInspectInfo, EndpointSettings } from 'dockerode';
import type { ActionAnswer } from '../../agent/ports.ts';
import type { ActionSpec } from '../../model/actions.ts';
import {
  type Call,
  findInstance,
  ignoreAlreadyDone,
  isAnswer,
  ok,
  partial,
  refused,
  refuseTerminating,
  send,
  unknown,
} from './call.ts';
import {
  addressOf,
  declaredNetwork,
  engineTimeMs,
  instanceIdOf,
  isNetworkAttached,
  label,
  stateOf,
} from './container.ts';
import { engineStatus } from './engine.ts';
import { pastEvents } from './past-events.ts';

type Spec<Name extends ActionSpec['name']> = Extract<ActionSpec, { name: Name }>;

/** The engine counts grace in whole seconds; a shorter one than asked would cut work off. */
const graceSeconds = (graceMs: number): number => Math.ceil(graceMs / 1_000);

/** Leaves the instance running with a new start time, whatever it was doing before. */
export async function restartInstance(call: Call<Spec<'instance.restart'>>): Promise<ActionAnswer> {
  const found = await findInstance(call);
  if (isAnswer(found)) return found;
  const refusal = refuseTerminating(call, [found]);
  if (refusal !== null) return refusal;
  const container = call.docker.getContainer(found.Id);
  const was = stateOf(found);
  // Compose or an operator started it after the guard read its facts: that new process is not the one to kill.
  const isNew = call.startedAtMs !== undefined && call.startedAtMs !== engineTimeMs(found.State.StartedAt);
  if (isNew && found.State.Status === 'running') return ok(`${instanceIdOf(found)} already ${describe(found)}`);
  if (was === 'stopped') await send(call, () => container.start({ abortSignal: call.signal })).catch(ignoreAlreadyDone);
  else await call.lifecycles.whileRestarting(found, () => stopAndStart(call, found));
  const now = await container.inspect({ abortSignal: call.signal });
  return ok(`${instanceIdOf(now)} was ${was}, ${describe(now)}`);
}

async function stopAndStart(call: Call<Spec<'instance.restart'>>, { Id, State }: ContainerInspectInfo): Promise<void> {
  const container = call.docker.getContainer(Id);
  if (State.Paused) {
    // A frozen process hears no polite signal: the grace would pass in vain, and thawed it would go on with stale work.
    await send(call, () => container.kill({ signal: 'SIGKILL', abortSignal: call.signal }));
    await container.wait({ condition: 'not-running', abortSignal: call.signal });
    await send(call, () => container.start({ abortSignal: call.signal })).catch(ignoreAlreadyDone);
  } else
    await send(call, () => container.restart({ t: graceSeconds(call.spec.params.graceMs), abortSignal: call.signal }));
}

export async function startInstance(call: Call<Spec<'instance.start'>>): Promise<ActionAnswer> {
  const found = await findInstance(call);
  if (isAnswer(found)) return found;
  const container = call.docker.getContainer(found.Id);
  if (found.State.Paused) await send(call, () => container.unpause({ abortSignal: call.signal }));
  else await send(call, () => container.start({ abortSignal: call.signal })).catch(ignoreAlreadyDone);
  return ok(`${instanceIdOf(found)} ${describe(await container.inspect({ abortSignal: call.signal }))}`);
}

export async function stopInstance(call: Call<Spec<'instance.stop'>>): Promise<ActionAnswer> {
  const found = await findInstance(call);
  if (isAnswer(found)) return found;
  const refusal = refuseTerminating(call, [found]);
  if (refusal !== null) return refusal;
  const container = call.docker.getContainer(found.Id);
  const t = graceSeconds(call.spec.params.graceMs);
  await send(call, () => container.stop({ t, abortSignal: call.signal })).catch(ignoreAlreadyDone);
  const now = await container.inspect({ abortSignal: call.signal });
  const words = `${instanceIdOf(now)} ${describe(now)}`;
  return now.State.Running ? unknown(`${words}: it was started externally in the meantime`) : ok(words);
}

/** Attaches the declared network again, with the address that the container had where that is known. */
export async function reconnectInstance(
  call: Call<Spec<'instance.reconnect-network'>>,
  lastAddressOf: (instanceId: string) => string | null,
): Promise<ActionAnswer> {
  const found = await findInstance(call);
  if (isAnswer(found)) return found;
  const id = instanceIdOf(found);
  const network = declaredNetwork(found);
  if (network === null) return refused(`${id} has no network of its own`);
  if (isNetworkAttached(found)) return ok(`${id} is already connected to ${network}`);
  const address = found.Config.Labels[label.address] ?? lastAddressOf(id);
  const connect = (EndpointConfig: EndpointSettings): Promise<unknown> =>
    send(call, () => call.docker.getNetwork(network).connect({ Container: found.Id, EndpointConfig }));
  if (address === null) await connect({});
  else
    await connect({ IPAMConfig: { IPv4Address: address } }).catch((error) => {
      // A network that chose its own subnet hands out addresses itself and takes no wish.
      if (engineStatus(error) !== 400) throw error;
      return connect({});
    });
  const now = await call.docker.getContainer(found.Id).inspect({ abortSignal: call.signal });
  return ok(`${id} is reconnected to ${network}, with address ${addressOf(now) ?? 'no address yet'}`);
}

/**
 * Whether a restart took effect: the engine's start time is later than the intent, even if it ended again. A process that
 * was stopped for it and never started again was left half way. Should the engine still be about to start it, a second
 * start changes nothing.
 */
export async function readBackRestart(call: Call, intendedAtMs: number): Promise<ActionAnswer> {
  const found = await findInstance(call);
  if (isAnswer(found)) return found;
  const { State } = found;
  const words = `${instanceIdOf(found)} ${describe(found)}`;
  const isSince = (text: string): boolean => (engineTimeMs(text) ?? 0) >= intendedAtMs;
  const seenAtMs = call.startedAtMs;
  // The engine's clock against itself; the caller's clock only where no process was seen before.
  const hasStarted = seenAtMs == null ? isSince(State.StartedAt) : engineTimeMs(State.StartedAt) !== seenAtMs;
  if (!State.Paused && hasStarted) return ok(words);
  const ranBefore = seenAtMs === undefined ? isSince(State.FinishedAt) : seenAtMs !== null;
  if (!State.Running && ranBefore) return partial(`${words}; the container was stopped but not restarted`);
  if (await isStopping(call, found, intendedAtMs))
    return unknown(`${words}; the container has since received a stop signal`);
  return refused(words);
}

/** Whether somebody sent it a signal after the intent that it has not died of yet: a restart that is under way. */
async function isStopping(call: Call, { Id }: ContainerInspectInfo, intendedAtMs: number): Promise<boolean> {
  const filters = { container: [Id], event: ['kill', 'die'] };
  const events = await pastEvents(call.docker, filters, intendedAtMs, call.signal);
  return events.at(-1)?.Action === 'kill';
}

export async function readBackState(call: Call, wanted: 'running' | 'stopped'): Promise<ActionAnswer> {
  const found = await findInstance(call);
  if (isAnswer(found)) return found;
  const { Running, Paused } = found.State;
  const words = `${instanceIdOf(found)} ${describe(found)}`;
  return (wanted === 'running' ? Running && !Paused : !Running) ? ok(words) : refused(words);
}

export async function readBackNetwork(call: Call): Promise<ActionAnswer> {
  const found = await findInstance(call);
  if (isAnswer(found)) return found;
  const words = `${instanceIdOf(found)} on ${declaredNetwork(found) ?? 'no network of its own'}`;
  return isNetworkAttached(found) ? ok(`${words}: attached`) : refused(`${words}: not attached`);
}

function describe({ State }: ContainerInspectInfo): string {
  if (State.Paused) return 'is paused';
  return State.Running
    ? `has been running since ${State.StartedAt}`
    : `is ${State.Status} with exit code ${State.ExitCode}`;
}
