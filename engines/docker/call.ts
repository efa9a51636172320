import type Docker from 'dockerode';
import type { ContainerInspectInfo } from 'dockerode';
import type { ActionAnswer, ActionCall } from '../../agent/ports.ts';
import { generationOf, instanceIdOf, versionOf, workloadIdOf } from './container.ts';
import { engineStatus, engineWords } from './engine.ts';
import { desiredOf, readContainers } from './inventory.ts';
import type { Lifecycles } from './lifecycles.ts';
import type { RemovedContainers } from './removed.ts';

/** One call while it is being carried out. */
export interface Call<Spec extends ActionCall['spec'] = ActionCall['spec']> {
  readonly docker: Docker;
  /** `key=value` that the cluster's containers carry; none without it is touched. */
  readonly label: string;
  readonly actionId: ActionCall['actionId'];
  readonly spec: Spec;
  /** As the footprint of a plan writes it: the number of an instance, `<desired>@<version>` of a workload. */
  readonly generation: string | null;
  readonly startedAtMs: number | null | undefined;
  readonly removed: Pick<RemovedContainers, 'of' | 'missed'>;
  readonly lifecycles: Lifecycles;
  /** Unix time in ms after which nothing more is sent to the engine, for the lease may be another's by then. */
  readonly notAfterMs: number;
  /** Ends with the call's time. A process that was stopped and woken may hear of it too late, hence `notAfterMs`. */
  readonly signal: AbortSignal;
  /** Requests that change something and have left. */
  readonly sent: { count: number };
}

/**
 * Sends one changing request, unless the call's time is over. Counts it before it leaves: once it has, only the
 * engine can tell what happened.
 */
export async function send<Value>(call: Call, request: () => Promise<Value>): Promise<Value> {
  call.signal.throwIfAborted();
  if (Date.now() > call.notAfterMs) throw new Error('the action timed out before the request was sent');
  call.sent.count += 1;
  return request();
}

export const ok = (detail: string): ActionAnswer => ({ status: 'ok', detail });
export const refused = (detail: string): ActionAnswer => ({ status: 'refused', detail });
export const partial = (detail: string): ActionAnswer => ({ status: 'partial', detail });
export const unknown = (detail: string): ActionAnswer => ({ status: 'unknown', detail });

/** Status 304 of the engine: it is so already. */
export function ignoreAlreadyDone(error: unknown): void {
  if (engineStatus(error) !== 304) throw error;
}

/**
 * What a failed request means for the whole call: refused only where it is certain that nothing changed, which is when
 * nothing was sent, or one request was and the engine turned it down (4xx). After its own failure (5xx) only a look at
 * the engine tells.
 */
export function answerOfError(error: unknown, call: Call): ActionAnswer {
  const status = engineStatus(error);
  if (call.sent.count === 0) return refused(engineWords(error));
  const turnedDown = call.sent.count === 1 && status !== null && status < 500;
  return turnedDown ? refused(`the engine refused: ${engineWords(error)}`) : unknown(engineWords(error));
}

async function readMembers({ docker, label, signal, lifecycles }: Call): Promise<ContainerInspectInfo[]> {
  return lifecycles.membersOf(await readContainers(docker, label, signal));
}

/** The refusal where one of them is shutting down, which may have begun after the guard read its facts; else null. */
export function refuseTerminating(call: Call, containers: readonly ContainerInspectInfo[]): ActionAnswer | null {
  const found = containers.find((container) => call.lifecycles.graceEndsAtMs(container, Date.now()) !== null);
  return found === undefined ? null : refused(`${instanceIdOf(found)} is shutting down within its grace period`);
}

/** The container of an instance of this cluster, or the refusal. */
export async function findInstance(call: Call): Promise<ContainerInspectInfo | ActionAnswer> {
  const { id } = call.spec.target;
  const containers = await readMembers(call);
  const found = containers.filter((container) => instanceIdOf(container) === id);
  if (found.length === 0) return refused(`there is no instance ${id} with ${call.label}`);
  if (found.length > 1) return refused(`${found.length} containers have the instance id ${id}`);
  const [container] = found as [ContainerInspectInfo];
  const generation = generationOf(container);
  const seen = call.generation ?? generation;
  return seen === generation
    ? container
    : refused(`${id} has changed since the plan was made: its generation is ${generation}, not ${seen}`);
}

/**
 * The containers of a workload, oldest first, or the refusal.
 * @param least how many it must have left: one that has lost its last is a workload all the same to who makes it again
 */
export async function findWorkload(
  call: Call,
  least: 0 | 1 = 1,
): Promise<readonly ContainerInspectInfo[] | ActionAnswer> {
  const { id } = call.spec.target;
  const containers = await readMembers(call);
  const own = containers.filter((container) => workloadIdOf(container) === id);
  const missed = call.removed.missed(containers).filter((container) => workloadIdOf(container) === id);
  const newest = own.at(-1) ?? missed[0];
  if (newest === undefined || own.length < least) return refused(`there is no workload ${id} with ${call.label}`);
  const generation = `${desiredOf(own, missed)}@${versionOf(newest)}`;
  const seen = call.generation ?? generation;
  return seen === generation
    ? own
    : refused(`${id} has changed since the plan was made: it is at ${generation}, not ${seen}`);
}

export function isAnswer(found: object): found is ActionAnswer {
  return 'status' in found && 'detail' in found;
}
