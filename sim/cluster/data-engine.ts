import { okActionResponse, refusedActionResponse } from '../../model/actions/action-answer.ts';
import type { ActionSpec } from '../../model/actions.ts';
import { entityKey } from '../../model/entity.ts';
import type { RandomStreams } from '../twin/kernel/random.ts';
import { createLayoutModel } from '../twin/shapes/create-layout-model.ts';
import type { SimulatedMemberProcess } from '../twin/shapes/layout-model.ts';
import { isRunningAndNotHung } from './instances.ts';
import { controlPlaneReaches } from './network.ts';
import type { SimOperationResult } from './operation-result.ts';
import type { EngineSpec } from './spec.ts';
import type { SimClusterState, SimEngine } from './state.ts';
import { serviceTimeMultiplierOf } from './work.ts';

/* A data engine that stores data or runs a job on the cluster's instances, and is affected by their faults. */

/** 128 + SIGTERM (15). */
const sigtermExitCode = 143;

export function createSimEngine(spec: EngineSpec, streams: RandomStreams, nowMs: number): SimEngine {
  const { layout } = spec;
  return {
    spec,
    shape: createLayoutModel(layout, streams.of('data-engine')),
    members: layout.members.map((id) => ({ id, works: true, isDrained: false, heardAtMs: nowMs, joinsAtMs: 0 })),
    attempts: 1,
  };
}

export function advanceSimEngine(
  state: SimClusterState,
  { spec, shape, members }: SimEngine,
  dtMs: number,
  loadFactor: number,
): void {
  const { of, startMs, kind } = spec.layout;
  const nowMs = state.kernel.nowMs();
  const processes = members.map((member): SimulatedMemberProcess => {
    const instance = state.instances.get(member.id);
    if (instance === undefined || instance.state === 'stopped' || instance.state === 'starting')
      member.joinsAtMs = nowMs + state.streams.of(`join/${member.id}`).between(...startMs);
    const runs =
      instance?.networkAttached === true &&
      isRunningAndNotHung(state, instance) &&
      controlPlaneReaches(state, instance.node);
    member.works = runs && nowMs >= member.joinsAtMs;
    if (member.works) {
      member.heardAtMs = nowMs;
      return { speed: 1 / serviceTimeMultiplierOf(state, instance!), goneMs: 0 };
    }
    const hasExitedGracefully = instance?.exits.some(
      ({ atMs, code }) => code === sigtermExitCode && atMs >= member.heardAtMs,
    );
    return { speed: 0, goneMs: hasExitedGracefully ? Number.POSITIVE_INFINITY : nowMs - member.heardAtMs };
  });
  // Only a streaming job follows the current load, because a batch job's input is fixed before it starts.
  shape.advance(
    processes,
    dtMs,
    (kind === 'stream' ? loadFactor : 1) * state.effects.product('job', of.id, 'taskFactor'),
  );
}

export function applySimEngineAction(engine: SimEngine, spec: ActionSpec): SimOperationResult {
  const { name, target } = spec;
  const member = engine.members.findIndex(({ id }) => target.kind === 'instance' && id === target.id);
  if (member === -1 && entityKey(target) !== entityKey(engine.spec.layout.of))
    return refusedActionResponse(`there is no ${target.kind} ${target.id}`);
  const hadFailed = simEngineJobState(engine) === 'failed';
  if (!engine.shape.actions[name]?.(member, spec))
    return refusedActionResponse(`${name} is not possible in the current state`);
  if (member !== -1) engine.members[member]!.isDrained = name !== 'instance.undrain';
  if (hadFailed && simEngineJobState(engine) !== 'failed') engine.attempts++;
  return okActionResponse('applied');
}

export function simEngineJobState({ shape }: SimEngine) {
  const layout = shape.layout();
  return 'state' in layout ? layout.state : null;
}
