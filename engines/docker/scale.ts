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
import { cloneOf, furtherNetworksOf, nextName, whyNotCloned } from './clone.ts';
import { type ContainerSettings, composeLabel, instanceIdOf, label, stateOf, versionOf } from './container.ts';
import { desiredOf } from './inventory.ts';

type ScaleCall = Call<Extract<ActionSpec, { name: 'workload.scale' }>>;

/** Time for an instance that is removed to finish what it holds. */
const removalGraceSeconds = 10;

/**
 * Brings the number of containers of a workload to the one given: clones are added, and only clones are removed again.
 * What its owner created is never removed, for there is nothing to create it from afterwards. What somebody else removed
 * is made again first, as it was.
 */
export async function scaleWorkload(call: ScaleCall): Promise<ActionAnswer> {
  const own = await findWorkload(call, 0);
  if (isAnswer(own)) return own;
  const { to } = call.spec.params;
  if (to === own.length) return ok(`${call.spec.target.id} has ${to} already`);
  return to > own.length ? grow(call, own) : shrink(call, own, to);
}

async function grow(call: ScaleCall, own: readonly ContainerInspectInfo[]): Promise<ActionAnswer> {
  const { to } = call.spec.params;
  const earlier = call.removed.of(call.spec.target.id);
  const template = own.findLast((container) => stateOf(container) === 'running') ?? own.at(-1) ?? earlier[0]!;
  const present = new Set(own.map(instanceIdOf));
  const removed = earlier
    .filter((one) => isOfOneVersion(one, template) && !present.has(instanceIdOf(one)))
    .slice(0, to - own.length);
  const why = own.length + removed.length < to ? whyNotCloned(template) : null;
  if (why !== null) return refused(`${instanceIdOf(template)} cannot be cloned: ${why}`);
  const names = new Set([...own, ...removed].map(instanceIdOf));
  const declared = Math.min(to, desiredOf(own));
  const added: string[] = [];
  for (let count = own.length + 1; count <= to; count += 1) {
    const again = removed[added.length];
    const name = again === undefined ? nextName(instanceIdOf(template), names) : instanceIdOf(again);
    const desired = Math.max(declared, count);
    await addOne(call, again ?? template, { name, actionId: call.actionId, desired });
    names.add(name);
    added.push(name);
  }
  return ok(`${call.spec.target.id} has ${to}: added ${added.join(', ')}`);
}

/** An older version was removed for good. */
function isOfOneVersion(one: ContainerSettings, other: ContainerSettings): boolean {
  const hashOf = ({ Config }: ContainerSettings) => Config.Labels[composeLabel.configHash];
  return versionOf(one) === versionOf(other) && hashOf(one) === hashOf(other);
}

async function addOne(
  call: ScaleCall,
  template: ContainerSettings,
  wish: Parameters<typeof cloneOf>[1],
): Promise<void> {
  const container = await send(call, () =>
    call.docker.createContainer({ ...cloneOf(template, wish), abortSignal: call.signal }),
  );
  try {
    for (const [network, EndpointConfig] of furtherNetworksOf(template, wish.name))
      await send(call, () => call.docker.getNetwork(network).connect({ Container: container.id, EndpointConfig }));
    await send(call, () => container.start({ abortSignal: call.signal }));
  } catch (error) {
    // A clone that cannot start is no capacity: it would only be counted and restarted.
    await container.remove({ force: true });
    throw error;
  }
}

async function shrink(call: ScaleCall, own: readonly ContainerInspectInfo[], to: number): Promise<ActionAnswer> {
  const surplus = own.length - to;
  const removable = own.filter((container) => label.createdBy in container.Config.Labels).slice(-surplus);
  if (removable.length < surplus)
    return refused(
      `only ${removable.length} of the ${surplus} surplus instances were added by a scale-out and may be removed`,
    );
  const refusal = refuseTerminating(call, removable);
  if (refusal !== null) return refusal;
  for (const found of removable.toReversed()) {
    const container = call.docker.getContainer(found.Id);
    await send(call, () => container.stop({ t: removalGraceSeconds, abortSignal: call.signal })).catch(
      ignoreAlreadyDone,
    );
    await send(call, () => container.remove({ v: true, abortSignal: call.signal }));
  }
  return ok(`${call.spec.target.id} has ${to}: removed ${removable.map(instanceIdOf).join(', ')}`);
}

/** Counts the workload's containers. A count on the way to the wanted one, with clones of this very action, is half done. */
export async function readBackScale(call: ScaleCall): Promise<ActionAnswer> {
  const own = await findWorkload({ ...call, generation: null }, 0);
  if (isAnswer(own)) return own;
  const { to } = call.spec.params;
  const running = own.filter((container) => stateOf(container) === 'running' || stateOf(container) === 'starting');
  const words = `${call.spec.target.id} has ${own.length}, ${running.length} of them running`;
  if (own.length === to) return ok(words);
  const byThis = own.filter((container) => container.Config.Labels[label.createdBy] === call.actionId);
  return byThis.length > 0
    ? partial(`${words}: only ${byThis.length} of the requested containers were added`)
    : refused(words);
}
