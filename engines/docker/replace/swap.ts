import { setTimeout as sleep } from 'node:timers/promises';
import type Docker from 'dockerode';
import type { ContainerInspectInfo } from 'dockerode';
import { minuteMs, secondMs } from '../../../model/time.ts';
import { ignoreDockerNotModified } from '../action-call.ts';
import { dockerErrorMessage, dockerErrorStatus, nullIfNotFound } from '../client.ts';
import { containerStateOf, graceMsOf, homeostatContainerLabels, lastingNameOf, writingActionOf } from '../container.ts';
import { discardContainer, type Keeping } from './discard.ts';
import { interimName, interimRoleOf } from './interim-names.ts';
import { isGuestOf } from './peers.ts';

/* Exchanges a container for its prepared successor. Every request names an id, and is safe to repeat. */

/** Bounds one request of a replacement that has begun, in place of the action's deadline. */
export const patiently = (extraMs = 0) => ({ abortSignal: AbortSignal.timeout(3 * minuteMs + extraMs) });

/** A successor runs once it has stayed up this long, and for the longer time if its health check has no result yet. */
const watchMs = { min: 2 * secondMs, max: 10 * secondMs };
const pollMs = 500;
/** A failed request may have taken effect, as a stop that is still under way. So each direction is tried again. */
const tries = { forward: 3, all: 6 };

export interface SwapPair {
  readonly name: string;
  readonly old: ContainerInspectInfo | null;
  readonly next: Pick<ContainerInspectInfo, 'Id' | 'Name'> | null;
  readonly keeping?: Keeping | undefined;
}

/** A container, followed by those in its namespaces. They are replaced together or not at all. */
export type Swap = readonly SwapPair[];

export interface SwapResult {
  /** `abandoned`: it was interrupted before the old container was stopped, and may be tried again. */
  readonly end: 'finished' | 'reversed' | 'abandoned';
  readonly detail: string;
}

/** The replacements that have begun and not ended. */
export function unfinishedSwapsIn(all: readonly ContainerInspectInfo[]): Swap[] {
  const pairs = [...Map.groupBy(all, lastingNameOf)].flatMap(([name, namesakes]): SwapPair[] => {
    const roles = Object.groupBy(namesakes, ({ Name }) => interimRoleOf(Name) ?? 'named');
    const [aside, prepared, named] = [(roles.old ?? roles.down)?.[0], roles.new?.[0], roles.named?.[0]];
    if (aside === undefined) {
      if (prepared === undefined) return [];
      // Compose finds containers by their labels, and may have kept and started this one.
      const isAdopted = named === undefined && prepared.State.Status !== 'created';
      return [isAdopted ? { name, old: prepared, next: null } : { name, old: named ?? null, next: prepared }];
    }
    // A person has deployed since. Their container stays whatever its state, and the others go once it runs.
    if (named && writingActionOf(named) === undefined)
      return named.State.Running ? [{ name, old: named, next: aside }] : [];
    const next = prepared ?? named ?? null;
    const isReturn = next !== null && homeostatContainerLabels.returned in next.Config.Labels;
    return [{ name, old: aside, next, ...(isReturn && { keeping: { copiedPaths: [] } }) }];
  });
  const hostOf = (pair: SwapPair) => pairs.find(({ old }) => old && pair.old && isGuestOf(pair.old, old)) ?? pair;
  return [...Map.groupBy(pairs, hostOf)].map(([host, group]) => [host, ...group.filter((pair) => pair !== host)]);
}

/** Ends a replacement that was interrupted. Only an old container's name proves that its successor is complete. */
export async function recoverSwap(docker: Docker, swap: Swap): Promise<SwapResult> {
  if (swap.every(({ old, next }) => old && next && interimRoleOf(old.Name))) return settleSwap(docker, swap);
  const { detail } = await settleSwap(docker, swap, 'its replacement was interrupted');
  return { end: 'abandoned', detail };
}

/**
 * Finishes a replacement, or else reverses it.
 * @param knownFailure if given, it is only reversed
 * @throws if the engine permits neither; the names then still show how far it got
 */
export async function settleSwap(docker: Docker, begun: Swap, knownFailure?: string): Promise<SwapResult> {
  const names = begun.map(({ name }) => name).join(', ');
  let failure = knownFailure;
  for (let attempt = 1; ; attempt += 1) {
    try {
      const swap = attempt === 1 ? begun : await readAgain(docker, begun);
      if (failure !== undefined) {
        const state = await reverse(docker, swap, attempt === tries.all);
        return { end: 'reversed', detail: `${names}: ${failure}; ${state}` };
      }
      failure = await startSuccessors(docker, swap);
      if (failure === undefined) return { end: 'finished', detail: `${names}: ${await removeOld(docker, swap)}` };
    } catch (error) {
      const why = dockerErrorMessage(error);
      if (attempt === tries.all) throw new Error(`the replacement of ${names} is unfinished: ${failure}; then ${why}`);
      if (attempt >= tries.forward) failure ??= why;
      await sleep(attempt * pollMs);
    }
  }
}

function readAgain(docker: Docker, swap: Swap): Promise<Swap> {
  const read = (known: SwapPair['next']) =>
    known && docker.getContainer(known.Id).inspect(patiently()).catch(nullIfNotFound);
  return Promise.all(
    swap.map(async (pair) => {
      const [old, next] = await Promise.all([read(pair.old), read(pair.next)]);
      // With the old one gone, as when another agent has finished, the successor is the one to keep.
      return pair.old && !old ? { ...pair, old: next, next: null } : { ...pair, old, next };
    }),
  );
}

const roleAsideOf = ({ Name, State }: ContainerInspectInfo) =>
  interimRoleOf(Name) ?? (State.Running && !State.Restarting ? 'old' : 'down');

async function rename(docker: Docker, container: SwapPair['next'], name: string): Promise<void> {
  if (container && container.Name !== `/${name}`)
    await docker.getContainer(container.Id).rename({ name, ...patiently() });
}

/** The engine cannot rename a container that waits for its restart, because that has no network sandbox. */
async function renameOld(docker: Docker, old: ContainerInspectInfo, name: string): Promise<void> {
  if (old.State.Restarting && old.Name !== `/${name}`) await stopGracefully(docker, old);
  await rename(docker, old, name);
}

export const startContainer = (docker: Docker, id: string) =>
  docker.getContainer(id).start(patiently()).catch(ignoreDockerNotModified);

export async function stopGracefully(docker: Docker, container: ContainerInspectInfo): Promise<void> {
  const graceMs = graceMsOf(container);
  const options = { t: Math.ceil(graceMs / secondMs), ...patiently(graceMs) };
  await docker.getContainer(container.Id).stop(options).catch(ignoreDockerNotModified);
}

/** @returns why they do not run; undefined if they do */
async function startSuccessors(docker: Docker, swap: Swap): Promise<string | undefined> {
  const pairs = swap.flatMap(({ next, ...pair }) => (next ? { ...pair, next } : []));
  if (pairs.length < swap.length) return 'somebody else removed one of its containers';
  for (const { name, old } of pairs) if (old) await renameOld(docker, old, interimName(roleAsideOf(old), name));
  for (const { name, next } of pairs) await rename(docker, next, name);
  for (const { old } of pairs.toReversed()) if (old) await stopGracefully(docker, old);
  for (const { old, next } of pairs) {
    await startContainer(docker, next.Id);
    // A container that was down is nothing to return to, and its successor may need another service's undo first.
    const why = old && roleAsideOf(old) === 'old' && (await whyNotRunning(docker, next.Id));
    if (why) return why;
  }
  return undefined;
}

async function whyNotRunning(docker: Docker, id: string): Promise<string | undefined> {
  const untilMs = Date.now() + watchMs.max;
  for (await sleep(watchMs.min); ; await sleep(pollMs)) {
    const found = await docker.getContainer(id).inspect(patiently());
    const { Running, Restarting, ExitCode, StartedAt } = found.State;
    if (!Running || Restarting) return `the new container exited with code ${ExitCode}`;
    const hasJustRestarted = found.RestartCount > 0 && Date.now() - Date.parse(StartedAt) < watchMs.min;
    if (Date.now() > untilMs) return hasJustRestarted ? 'the new container keeps exiting' : undefined;
    if (containerStateOf(found) !== 'starting' && !hasJustRestarted) return undefined;
  }
}

/** A failure here is no reason to go back, and the removal is tried again later. Volumes stay. */
async function removeOld(docker: Docker, swap: Swap): Promise<string> {
  const remove = ({ old, keeping }: SwapPair) => (old ? discardContainer(docker, old, keeping, patiently()) : []);
  const done = 'the new container is started';
  return Promise.all(swap.map(remove)).then(
    (notes) => [done, ...notes.flat()].join('; '),
    (error) => `${done}, and the old one is not removed yet: ${dockerErrorMessage(error)}`,
  );
}

/** @returns the state that it leaves, in words */
async function reverse(docker: Docker, swap: Swap, isLastTry: boolean): Promise<string> {
  // The service comes back first, also if the engine removes nothing. `v` spares every volume that was attached by name.
  const removals = await Promise.allSettled(
    swap.map(async ({ old, next }) => {
      const options = { force: true, v: old === null, ...patiently() };
      if (next) await docker.getContainer(next.Id).remove(options).catch(nullIfNotFound);
    }),
  );
  const failed = removals.find((removal) => removal.status === 'rejected');
  if (failed)
    for (const { next } of swap)
      if (next)
        await docker.getContainer(next.Id).stop(patiently()).catch(ignoreDockerNotModified).catch(nullIfNotFound);
  const states: string[] = [];
  for (const { old } of swap) states.push(old ? await restore(docker, old, isLastTry) : 'no container was added');
  if (failed) throw failed.reason;
  for (const { name, old } of swap.toReversed()) {
    if (old) await renameOld(docker, old, name);
    if (old?.State.Restarting) await startContainer(docker, old.Id);
  }
  return [...new Set(states)].join('; ');
}

async function restore(docker: Docker, old: ContainerInspectInfo, isLastTry: boolean): Promise<string> {
  const role = interimRoleOf(old.Name);
  try {
    if (role === 'old' || (role === 'down' && old.RestartCount > 0)) await startContainer(docker, old.Id);
  } catch (error) {
    if (!isLastTry || dockerErrorStatus(error) === null) throw error;
    return `the old container is kept, but does not start either: ${dockerErrorMessage(error)}`;
  }
  return roleAsideOf(old) === 'down' ? 'the old container is kept, and is down as before' : 'the old container runs';
}
