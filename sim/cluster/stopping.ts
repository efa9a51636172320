import { okActionResponse, partialActionResponse, refusedActionResponse } from '../../model/actions/action-answer.ts';
import { leaveConsumerGroups } from './consumers.ts';
import type { SimInstance } from './instance.ts';
import { hasLiveProcess, instanceRef, removeSimInstance, startSimInstance, terminateProcess } from './instances.ts';
import { controlPlaneReaches } from './network.ts';
import type { SimOperationCallback, SimOperationResult } from './operation-result.ts';
import { isRescheduledOnRestart, selectNodeForInstance } from './placement.ts';
import type { SimClusterState } from './state.ts';

/** Stops an instance gracefully. A hung process ignores that and is killed when the grace period ends. */
export function stopSimInstance(
  state: SimClusterState,
  instance: SimInstance,
  graceMs: number,
  then: () => void,
): void {
  instance.isStoppedOnPurpose = instance.state !== 'starting';
  if (!hasLiveProcess(instance)) return void state.kernel.after(100, then);
  const isHung = instance.state === 'paused' || state.effects.has('instance', instance.id, 'hang');
  const tookMs = isHung ? graceMs : Math.min(graceMs, state.streams.of(`stop/${instance.id}`).between(200, 1500));
  state.kernel.after(Math.round(tookMs), () => {
    if (!isHung) leaveConsumerGroups(state, instance);
    terminateProcess(state, instance, { exitCode: isHung ? 137 : 143 });
    then();
  });
}

/** The result of starting an instance: `ok` if its process is alive, `partial` if it exited again during startup. */
export function instanceStartResult(instance: SimInstance, done: string): SimOperationResult {
  return hasLiveProcess(instance) ? okActionResponse(done) : partialActionResponse('it exited again during startup');
}

export function restartSimInstance(
  state: SimClusterState,
  instance: SimInstance,
  graceMs: number,
  done: SimOperationCallback,
): void {
  stopSimInstance(state, instance, graceMs, () => {
    instance.restarts++;
    instance.isStoppedOnPurpose = false;
    leaveCordonedNode(state, instance);
    if (!startSimInstance(state, instance, () => done(instanceStartResult(instance, 'restarted'))))
      done(refusedActionResponse('the node is down'));
  });
}

/** An instance that fits nowhere else stays, as it does in a drain. */
function leaveCordonedNode(state: SimClusterState, instance: SimInstance): void {
  if (!isRescheduledOnRestart(state, instance) || state.instances.get(instance.id) !== instance) return;
  const to = controlPlaneReaches(state, instance.node) ? selectNodeForInstance(state, instance.workload) : null;
  if (to === null) return;
  instance.moveTo(to);
  instance.generation++;
}

export function retireSimInstance(state: SimClusterState, instance: SimInstance): void {
  leaveConsumerGroups(state, instance);
  terminateProcess(state, instance, { exitCode: 143 });
  removeSimInstance(state, instance);
  state.emitter.event(instanceRef(instance.id), 'instance.removed');
}
