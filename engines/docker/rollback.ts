import { setTimeout as sleep } from 'node:timers/promises';
import type { ContainerInspectInfo } from 'dockerode';
import type { ActionAnswer } from '../../agent/ports.ts';
import type { ActionSpec } from '../../model/actions.ts';
import {
  type Call,
  findWorkload,
  ignoreAlreadyDone,
  isAnswer,
  ok,
  partial,
  refused,
  refuseTerminating,
  send,
} from './call.ts';
import { cloneOf, furtherNetworksOf, whyNotCloned } from './clone.ts';
import { instanceIdOf, label, stateOf, stopTimeoutMsOf, versionOf } from './container.ts';
import { engineWords } from './engine.ts';
import { desiredOf } from './inventory.ts';
import { isReplaceable, type VersionHistory } from './versions.ts';

type RollbackCall = Call<Extract<ActionSpec, { name: 'workload.rollback' }>>;

/** Docker's own default. */
const stopTimeoutMsDefault = 10_000;
/** Left of the call after a container's grace period, to remove it and start its replacement, ms. */
const replaceMs = 6_000;
/** Left of the call for its answer, ms. */
const answerMs = 3_000;
const pollMs = 500;

const graceMsOf = (container: ContainerInspectInfo): number => stopTimeoutMsOf(container) ?? stopTimeoutMsDefault;

/**
 * Recreates the containers of a workload as they were under a version, one at a time, each when the one before is healthy.
 * Docker has no controller that would carry on, so a call does what fits into its time and asks to be sent again.
 */
export async function rollBack(call: RollbackCall, versions: VersionHistory | undefined): Promise<ActionAnswer> {
  if (versions === undefined) return refused('rollbacks are off; set rollback: true in the docker integration');
  const own = await findWorkload(call);
  if (isAnswer(own)) return own;
  const { toVersion } = call.spec.params;
  const outdated = own.filter((container) => versionOf(container) !== toVersion);
  const why = outdated.map((one) => whyNotReplaced(call, one, versions)).find((one) => one !== null);
  const refusal = why === undefined ? refuseTerminating(call, outdated) : refused(why);
  if (refusal !== null) return refusal;
  let last = own.findLast((container) => versionOf(container) === toVersion)?.Id;
  // Those that do not serve go first: replacing them costs no capacity.
  const inTurn = outdated.toSorted((a, b) => Number(isHealthy(a)) - Number(isHealthy(b)));
  for (const [done, container] of inTurn.entries()) {
    const progress = `${inTurn.length - done} of ${own.length} containers are not at ${toVersion} yet`;
    const before = last === undefined ? null : await settled(call, last);
    if (before !== null && !isHealthy(before) && stateOf(before) !== 'starting')
      return (done === 0 ? refused : partial)(`${instanceIdOf(before)} is not healthy at ${toVersion}; ${progress}`);
    const hasTime = Date.now() + graceMsOf(container) + replaceMs < call.notAfterMs;
    if (!hasTime || (before !== null && !isHealthy(before)))
      return { status: 'partial', detail: `in progress: ${progress}`, resumable: true };
    const replaced = await replace(call, container, versions.templateOf(container, toVersion)!, desiredOf(own));
    if (isAnswer(replaced)) return replaced;
    last = replaced.id;
  }
  return ok(`all ${own.length} containers of ${call.spec.target.id} are at ${toVersion}`);
}

/** The longest grace period that fits into one call, ms. */
const graceMsMax = 12_000;

function whyNotReplaced(call: RollbackCall, container: ContainerInspectInfo, versions: VersionHistory): string | null {
  const id = instanceIdOf(container);
  const template = versions.templateOf(container, call.spec.params.toVersion);
  if (template === undefined)
    return `no container settings are recorded for ${id} at version ${call.spec.params.toVersion}`;
  if (!isReplaceable(container)) return `${id} has a stateful role or an anonymous volume`;
  if (container.HostConfig.AutoRemove) return `${id} is removed by the engine when it stops (--rm)`;
  if (graceMsOf(container) > graceMsMax) return `the stop timeout of ${id} is over ${graceMsMax / 1_000} s`;
  const why = instanceIdOf(template) === id ? null : whyNotCloned(template);
  return why === null ? null : `${id} cannot be cloned from ${instanceIdOf(template)}: ${why}`;
}

function isHealthy(container: ContainerInspectInfo): boolean {
  return stateOf(container) === 'running' && container.State.Health?.Status !== 'unhealthy';
}

/** A container once it has finished starting, or as it is when the call's time is nearly over. */
async function settled(call: Call, id: string): Promise<ContainerInspectInfo> {
  for (;;) {
    const found = await call.docker.getContainer(id).inspect({ abortSignal: call.signal });
    if (stateOf(found) !== 'starting' || Date.now() + answerMs > call.notAfterMs) return found;
    await sleep(pollMs);
  }
}

/** Where the replacement cannot be started, the container is put back as it was. */
async function replace(
  call: Call,
  current: ContainerInspectInfo,
  template: ContainerInspectInfo,
  desired: number,
): Promise<{ readonly id: string } | ActionAnswer> {
  // Throws before anything is stopped where the image has been pruned.
  await call.docker.getImage(imageOf(template)).inspect();
  const old = call.docker.getContainer(current.Id);
  const t = Math.ceil(graceMsOf(current) / 1_000);
  await send(call, () => old.stop({ t, abortSignal: call.signal })).catch(ignoreAlreadyDone);
  await send(call, () => old.remove({ abortSignal: call.signal }));
  try {
    return await recreate(call, current, template, desired);
  } catch (error) {
    await recreate(call, current, current, desired);
    return partial(`${instanceIdOf(current)} did not start at ${versionOf(template)}: ${engineWords(error)}`);
  }
}

/** A tag may have moved since. Without a version label the tag is the version, and has to stay. */
function imageOf({ Config, Image }: ContainerInspectInfo): string {
  return label.version in Config.Labels ? Image : Config.Image;
}

async function recreate(call: Call, current: ContainerInspectInfo, template: ContainerInspectInfo, desired: number) {
  const name = instanceIdOf(current);
  const { Labels = {}, ...options } = cloneOf(template, { name, actionId: call.actionId, desired });
  // A scale-in may remove only what a scale-out has added.
  if (!(label.createdBy in current.Config.Labels)) delete Labels[label.createdBy];
  const same = { Labels, Image: imageOf(template), name: current.Name.slice(1) };
  const container = await send(call, () =>
    call.docker.createContainer({ ...options, ...same, abortSignal: call.signal }),
  );
  try {
    for (const [network, EndpointConfig] of furtherNetworksOf(template, name))
      await send(call, () => call.docker.getNetwork(network).connect({ Container: container.id, EndpointConfig }));
    await send(call, () => container.start({ abortSignal: call.signal }));
  } catch (error) {
    await container.remove({ force: true });
    throw error;
  }
  return { id: container.id };
}

/** Counts the containers that are at the version. */
export async function readBackRollback(call: RollbackCall): Promise<ActionAnswer> {
  const own = await findWorkload({ ...call, generation: null });
  if (isAnswer(own)) return own;
  const { toVersion } = call.spec.params;
  const done = own.filter((container) => versionOf(container) === toVersion).length;
  const words = `${done} of ${own.length} containers are at ${toVersion}`;
  if (done === own.length) return ok(words);
  return done === 0 ? refused(words) : { status: 'partial', detail: words, resumable: true };
}
